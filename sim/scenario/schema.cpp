// The JSON Schema of scenario files, from the same tables that the reader uses.
#include <algorithm>
#include <cassert>
#include <set>
#include <string>

#include "sim/check/config.hpp"
#include "sim/check/steps.hpp"
#include "sim/check/tolerance.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/arrivals.hpp"
#include "sim/scenario/format.hpp"
#include "sim/scenario/read_steps.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

namespace {

using Map = Value::Map;
using List = Value::List;

/// The command replaces these fields before a scenario is loaded.
constexpr std::array kOfManifests{
    format::Field{"manifests", "names",
                  "Files or folders with Kubernetes manifests, or a compose file. They give the other fields their defaults."},
    format::Field{"images", "objects", "With manifests: how images behave, as in the setting of `kubernetes`."},
    format::Field{"traces", "any", "With manifests: trace files, which give the times and calls of images, and the load."},
    format::Field{"nodes", "any", "With manifests: the number of nodes, or their count, cpu and memory. Default: enough."},
    format::Field{"load", "any",
                  "With manifests: requests a second to each Service that no other calls, or by Service. Default: 10."},
    format::Field{"actions", "objects", "With manifests: what an operator does during the run. `apply` may name files."},
    format::Field{"trial", "text", "A trial of `simulate drill`, in place of the actions, the faults and the duration."},
};

/// Of a field whose name and type come from a struct.
struct Description {
  std::string_view name;
  std::string_view doc;
};

constexpr std::array kOfWorkload{
    Description{"target", "The system that the clients call. Default: the first."},
    Description{"keys", "The number of keys in use at the same time, up to 1,000,000. Default: 5, and 1 for registers."},
    Description{"key_offset", "The number of the first key. Default: 0."},
    Description{"skew", "The exponent of the keys' Zipf distribution; YCSB uses 0.99. Default: 0, uniform."},
    Description{"writes_per_key", "After this many writes to a key, a client moves to a fresh one. Default: 0, never."},
    Description{"reads", "The share of reads. The other operations share the rest equally. Default: 50%."},
    Description{"puts", "false: no `put`."},
    Description{"cas", "false: no compare-and-set in `kv` and `cas-register`."},
    Description{"appends", "false: no `append` in `kv`."},
    Description{"deletes", "false: no `delete` in `kv`."},
    Description{"unique_values", "false: writes choose among five values. Default: each has its own."},
    Description{"think", "Closed loop: the pause between a reply and the next request. Default: 0s."},
    Description{"interval", "Open loop: the mean time between requests, a Poisson process. Default: 0s, closed loop."},
    Description{"in_flight", "Open loop: requests beyond this many open ones are dropped. Default: 16."},
    Description{"retry_after", "Without a reply, the request goes to another server after this time. Default: 200ms."},
    Description{"give_up_after", "Without a reply, the outcome stays unknown after this time. Default: 2s."},
    Description{"operations", "Each client stops after this many operations. Default: 0, no limit."},
    Description{"from", "No request begins before this time. Default: 0s."},
    Description{"until", "No request begins at or after this time. Default: the end of the run."},
    Description{"rate", "Factors of the request rate, by the time from which each applies. Default: always 1."},
};

constexpr std::array kOfLimits{
    Description{"cpu_weight", "Its share when all cores are busy, 1 to 10,000, as cpu.weight. Default: 100."},
    Description{"cpu_quota", "CPU time in each period, over all cores, as cpu.max. Default: 0s, no quota."},
    Description{"cpu_period", "The length of that period. Default: 100ms."},
    Description{"memory", "Bytes, as memory.max. Default: 0, all memory of the host."},
};

Value ref(std::string_view name) { return Map{{"$ref", Value("#/$defs/" + std::string(name))}}; }

template <NamedEnum E>
List names_of() {
  List out;
  for (const std::string& name : enum_names<E>()) out.emplace_back(name);
  return out;
}

Value type_of(std::string_view type) {
  if (type == "text") return Map{{"type", "string"}};
  if (type == "texts") return Map{{"type", "array"}, {"items", Map{{"type", "string"}}}};
  if (type == "names") return Map{{"oneOf", List{type_of("text"), type_of("texts")}}};
  if (type == "any") return Map{};
  if (type == "object") return Map{{"type", "object"}};
  if (type == "objects") return Map{{"type", "array"}, {"items", Map{{"type", "object"}}}};
  if (type == "rates") return Map{{"type", "object"}, {"additionalProperties", ref("ratio")}};
  if (type == "count") return Map{{"type", "integer"}, {"minimum", std::int64_t{0}}};
  if (type == "counts") return Map{{"type", "array"}, {"items", type_of("count")}};
  if (type == "durations") return Map{{"type", "array"}, {"items", Map{{"oneOf", List{ref("duration"), Map{{"type", "null"}}}}}}};
  if (type == "column") return Map{{"oneOf", List{type_of("text"), type_of("count")}}};
  if (type == "boolean") return Map{{"type", "boolean"}};
  if (type == "format") return Map{{"const", format::kNumber}};
  if (type == "heal") return Map{{"const", "all"}};
  if (type == "classes") return Map{{"type", "array"}, {"items", Map{{"enum", names_of<check::FaultClass>()}}}};
  if (type == "beginning") return Map{{"oneOf", List{ref("duration"), Map{{"const", "before-start"}}}}};
  if (type == "lasting") return Map{{"oneOf", List{ref("latency"), Map{{"const", "forever"}}}}};
  if (type == "call") return Map{{"oneOf", List{type_of("boolean"), type_of("text")}}};
  if (type == "grace") return Map{{"oneOf", List{ref("duration"), Map{{"type", "string"}, {"pattern", "^[0-9.]+%$"}}}}};
  if (type == "nemesis") return Map{{"oneOf", List{ref("nemesis"), type_of("default|none")}}};
  if (type == "shape") return Map{{"enum", names_of<Shape>()}};
  if (type == "effect") return Map{{"enum", names_of<DiskEffect>()}};
  if (type == "config") return Map{{"type", "object"}};
  if (type == "nodes") {
    return Map{{"oneOf", List{Map{{"type", "integer"}, {"minimum", std::int64_t{0}}},
                              Map{{"type", "array"}, {"items", Map{{"type", "string"}}}, {"minItems", std::int64_t{1}}}}}};
  }
  if (type.find('|') != std::string_view::npos) {
    List names;
    while (!type.empty()) {
      const std::size_t end = std::min(type.find('|'), type.size());
      names.emplace_back(type.substr(0, end));
      type.remove_prefix(std::min(end + 1, type.size()));
    }
    return Map{{"enum", std::move(names)}};
  }
  return ref(type);
}

Value documented(const Value& schema, std::string_view doc) {
  Map out = *schema.map();
  out.emplace_back("description", doc);
  return out;
}

void add_fields(std::span<const format::Field> fields, Map& properties, List& required) {
  for (const format::Field& field : fields) {
    properties.emplace_back(field.name, documented(type_of(field.type), field.doc));
    if (field.required) required.emplace_back(field.name);
  }
}

Value object(std::initializer_list<std::span<const format::Field>> parts) {
  Map properties;
  List required;
  for (const auto& fields : parts) add_fields(fields, properties, required);
  Map out{{"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}};
  if (!required.empty()) out.emplace_back("required", std::move(required));
  return out;
}

Value list_of(Value items) { return Map{{"type", "array"}, {"items", std::move(items)}}; }

template <class Struct>
void add_members(std::span<const Description> descriptions, Map& properties) {
  Struct defaults;
  check::detail::for_each_field(defaults, [&]<class T>(std::string_view name, const T&) {
    if (name == "kind") return;  // a scenario calls it "workload"
    const auto description = std::ranges::find(descriptions, name, &Description::name);
    assert(description != descriptions.end());
    properties.emplace_back(name, documented(type_of(check::detail::type_name<T>()), description->doc));
  });
}

Value clients() {
  Map properties;
  List required;
  add_fields(format::kClientsOnly, properties, required);
  add_members<check::Workload>(kOfWorkload, properties);
  return list_of(Map{{"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}});
}

Value limits() {
  Map properties;
  add_members<Limits>(kOfLimits, properties);
  return Map{{"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}};
}

Value workloads(const Registry& registry) {
  std::set<std::string> names;
  for (const check::SystemInfo* protocol : registry.all()) {
    const check::SystemInfo& system = *protocol;
    for (const check::WorkloadInfo& workload : system.workloads) names.insert(workload.name);
  }
  List out;
  for (const std::string& name : names) out.emplace_back(name);
  return Map{{"enum", std::move(out)}};
}

/// Which functions and arguments apply depends on the clients' target and its settings. So these are only suggestions.
Value client_steps(const Registry& registry) {
  std::set<std::string> functions;
  std::set<std::string> arguments;
  for (const check::SystemInfo* protocol : registry.all()) {
    for (const check::WorkloadInfo& workload : protocol->workloads) {
      for (const check::StepFunction& function : check::usual_grammar(workload).functions) {
        functions.insert(function.name);
        for (const check::StepArgument& argument : function.arguments) arguments.insert(argument.name);
      }
    }
  }
  Map properties;
  List required;
  add_fields(format::kStep, properties, required);
  assert(properties.front().first == "f");
  tree::put(properties.front().second, "examples", List(functions.begin(), functions.end()));
  for (const std::string& name : arguments) properties.emplace_back(name, documented(Map{}, "An argument of some functions."));
  return Map{{"type", "array"},
             {"items", Map{{"type", "object"}, {"properties", std::move(properties)}, {"required", std::move(required)}}},
             {"minItems", std::int64_t{1}},
             {"maxItems", static_cast<std::int64_t>(check::kMaxSteps)}};
}

/// What parse_duration() reads. A pattern has no flag for ignoring case. A capital M alone is ambiguous.
std::string duration_pattern() {
  constexpr std::string_view units =
      "ns|us|ms|[num]?secs?|(nano|micro|milli)s|(nano|micro|milli)?seconds?|s|min(ute)?s?|h|hrs?|hours?|d|days?";
  std::string any_case;
  bool in_class = false;
  for (const char c : units) {
    in_class = c == '[' || (in_class && c != ']');
    const std::string both{c, static_cast<char>(c - 'a' + 'A')};
    any_case += c < 'a' || c > 'z' ? std::string(1, c) : in_class ? both : "[" + both + "]";
  }
  return R"(^ *-?([0-9]*\.?[0-9]+ *()" + any_case + "|m|\u00B5s|\u03BCs) *)+$";
}

Value latency() {
  const Value duration = ref("duration");
  const auto pair = Map{{"type", "array"}, {"items", duration}, {"minItems", std::int64_t{2}}, {"maxItems", std::int64_t{2}}};
  const auto shape = [](Map properties, List required) {
    return Value(Map{{"type", "object"},
                     {"properties", std::move(properties)},
                     {"required", std::move(required)},
                     {"additionalProperties", false}});
  };
  const Value exponential = shape({{"mean", duration}, {"floor", duration}}, {"mean"});
  const Value log_normal = shape({{"median", duration}, {"sigma", ref("ratio")}}, {"median", "sigma"});
  const Value pareto = shape({{"min", duration}, {"alpha", ref("ratio")}}, {"min", "alpha"});
  Map kinds{
      {"fixed", duration}, {"uniform", Value(pair)}, {"exponential", exponential}, {"log-normal", log_normal}, {"pareto", pareto}};
  return Map{{"oneOf", List{duration, Map{{"type", "object"},
                                          {"properties", std::move(kinds)},
                                          {"additionalProperties", false},
                                          {"minProperties", std::int64_t{1}},
                                          {"maxProperties", std::int64_t{1}}}}}};
}

Value target() {
  const Value name = Map{{"type", "string"}};
  const Value random = Map{{"oneOf", List{Map{{"type", "integer"}, {"minimum", std::int64_t{1}}},
                                          Map{{"enum", List{"minority", "half", "majority", "zone"}}}}}};
  return Map{{"oneOf", List{name, list_of(name),
                            Map{{"type", "object"},
                                {"properties", Map{{"random", random}, {"role", name}, {"of", name}}},
                                {"additionalProperties", false}}}}};
}

/// The object of a system. For each protocol, it lists the settings.
Value systems(const Registry& registry) {
  Map base = *object({format::kSystem}).map();
  base.emplace_back("oneOf", List{Map{{"required", List{"nodes"}}}, Map{{"required", List{"beside"}}}});
  List cases;
  for (const check::SystemInfo* protocol : registry.all()) {
    const check::SystemInfo& system = *protocol;
    Map settings;
    for (const check::ConfigField& field : system.config)
      settings.emplace_back(field.name, documented(type_of(field.type), field.doc));
    List mutants;
    for (const check::MutantInfo& mutant : system.mutants) mutants.emplace_back(mutant.name);
    Map then{{"config", Map{{"properties", std::move(settings)}, {"additionalProperties", false}}}};
    if (!mutants.empty()) then.emplace_back("mutant", Map{{"enum", std::move(mutants)}});
    cases.emplace_back(Map{{"if", Map{{"properties", Map{{"protocol", Map{{"const", Value(system.name)}}}}}}},
                           {"then", Map{{"properties", std::move(then)}}}});
  }
  if (!cases.empty()) base.emplace_back("allOf", std::move(cases));
  return list_of(std::move(base));
}

}  // namespace

std::string scenario_schema(const Registry& registry) {
  List protocols;
  for (const std::string& name : registry.names()) protocols.emplace_back(name);
  const Value links = list_of(object({format::kLink, format::kLinkOnly}));
  Value nemesis = object({format::kNemesis});
  tree::put(nemesis, "dependentRequired/mix", List{"every"});
  Map defs{
      {"duration", Map{{"type", "string"}, {"pattern", Value(duration_pattern())}}},
      {"ratio", Map{{"oneOf", List{Map{{"type", "number"}, {"minimum", std::int64_t{0}}},
                                   Map{{"type", "string"}, {"pattern", R"(^[0-9]*\.?[0-9]+( ?(%|ppm))?$)"}}}}}},
      {"drift", Map{{"type", "string"}, {"pattern", R"(^-?[0-9]*\.?[0-9]+( ?(%|ppm))?$)"}}},
      {"latency", latency()},
      {"target", target()},
      {"protocol", Map{{"enum", std::move(protocols)}}},
      {"systems", systems(registry)},
      {"network", object({format::kLink, format::kNetworkOnly})},
      {"links", links},
      {"clocks", Map{{"type", "object"}, {"additionalProperties", object({format::kClock})}}},
      {"clients", clients()},
      {"arrivals", Map{{"oneOf", List{type_of("text"), object({format::kArrivals})}}}},
      {"steps", client_steps(registry)},
      {"workload", workloads(registry)},
      {"link", object({format::kLink})},
      {"limits", limits()},
      {"hosts", Map{{"type", "object"}, {"additionalProperties", object({format::kHost})}}},
      {"regions", Map{{"type", "object"}, {"additionalProperties", list_of(Map{{"type", "string"}})}}},
      {"zones", Map{{"type", "object"}, {"additionalProperties", list_of(Map{{"type", "string"}})}}},
      {"faults", list_of(object({format::kFaultTimes, format::kFault, format::kFaultVerbs}))},
      {"cue", object({format::kCue})},
      {"captions", list_of(object({format::kCaption}))},
      {"labels", Map{{"type", "object"}, {"additionalProperties", type_of("text")}}},
      {"chain", list_of(object({format::kChainOnly, format::kFault, format::kFaultVerbs}))},
      {"tolerance", object({format::kTolerance})},
      {"nemesis", std::move(nemesis)},
      {"mix", list_of(object({format::kMixOnly, format::kFaultTimes, format::kFault, format::kFaultVerbs}))},
      {"swarm", object({format::kSwarm})},
      {"swarm_config", Map{{"type", "object"}, {"additionalProperties", Map{{"type", "object"}}}}},
      {"maybe", object({format::kMaybe})},
      {"promises", Map{{"type", "object"}, {"additionalProperties", object({format::kPromise})}}},
      {"quantity", Map{{"type", List{"number", "string"}}}},
      {"checks", list_of(Map{{"type", "string"}})},
      {"bounds", Map{{"type", "object"}, {"additionalProperties", ref("duration")}}},
  };
  Map root{{"$schema", "https://json-schema.org/draft/2020-12/schema"}, {"title", "Faultline scenario"}};
  Value body = object({format::kScenario, kOfManifests});
  tree::put(body, "if/required", List{"manifests"});
  tree::put(body, "else/required", Value(tree::at(body, "required")));
  tree::erase(body, "required");
  root.insert(root.end(), body.map()->begin(), body.map()->end());
  root.emplace_back("$defs", std::move(defs));
  return Value(std::move(root)).to_json();
}

}  // namespace sim
