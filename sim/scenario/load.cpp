// Reads a scenario document.
#include <algorithm>
#include <set>

#include "sim/check/assertion.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/arrivals.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "sim/scenario/dependencies.hpp"
#include "sim/scenario/final_reads.hpp"
#include "sim/scenario/fixed_members.hpp"
#include "sim/scenario/judges/early_end.hpp"
#include "sim/scenario/judges/storms.hpp"
#include "sim/scenario/migration.hpp"
#include "sim/scenario/narration.hpp"
#include "sim/scenario/programs.hpp"
#include "sim/scenario/read_promises.hpp"
#include "sim/scenario/read_steps.hpp"
#include "sim/scenario/read_twins.hpp"
#include "sim/scenario/reading.hpp"
#include "sim/scenario/references.hpp"
#include "sim/scenario/step_results.hpp"
#include "sim/scenario/tolerances.hpp"
#include "sim/scenario/unknown_protocol.hpp"
#include "sim/trace/packets.hpp"

namespace sim {

using reading::check_one_line;
using reading::Errors;
using reading::kMostNodes;
using reading::Object;

namespace {

constexpr std::uint32_t kMostClients = 10'000;
constexpr std::string_view kViolationOf = "violation of ";

/// Whether the scenario has room for this many more nodes.
bool has_room(const Scenario& scenario, std::size_t count, const std::string& path, Errors& errors) {
  const std::size_t all = scenario.node_names.size() + count;
  if (all <= kMostNodes) return true;
  errors.push_back(
      {path, "there are " + std::to_string(all) + " nodes and clients up to here, expected at most " + std::to_string(kMostNodes)});
  return false;
}

void add_node(Scenario& scenario, std::vector<NodeId>& members, const std::string& name, const std::string& path, Errors& errors) {
  if (name == "any" || !scenario.add_node(name, members)) errors.push_back({path, "the name \"" + name + "\" is taken"});
}

void read_nodes(const Object& object, bool only_system, Scenario& scenario, SystemPlan& system) {
  if (object.find("beside") != nullptr) {
    reading::read_beside(object, scenario, system);
    if (!has_room(scenario, system.beside.size(), object.path("beside"), object.errors())) return;
    for (const std::string& served : system.beside)
      add_node(scenario, system.members, served + "-" + system.name, object.path("beside"), object.errors());
    return;
  }
  if (object.lacks("nodes") && object.lacks("beside"))
    object.errors().push_back({object.path(), R"("nodes" is missing: How many nodes, or a list of their names.)"});
  const Value* nodes = object.find("nodes");
  if (nodes == nullptr) return;
  const std::string path = object.path("nodes");
  if (const std::int64_t* count = nodes->integer();
      count != nullptr && *count >= (only_system ? 1 : 0) && *count <= static_cast<std::int64_t>(kMostNodes)) {
    if (!has_room(scenario, static_cast<std::size_t>(*count), path, object.errors())) return;
    const std::string stem = only_system ? "n" : system.name + "-";
    for (std::int64_t i = 1; i <= *count; ++i) add_node(scenario, system.members, stem + std::to_string(i), path, object.errors());
  } else if (const Value::List* names = nodes->list(); names != nullptr && !names->empty()) {
    if (!has_room(scenario, names->size(), path, object.errors())) return;
    for (std::size_t i = 0; i < names->size(); ++i) {
      const std::string at = path + "/" + std::to_string(i);
      if (const std::string* name = (*names)[i].text(); name != nullptr && !name->empty()) {
        check_one_line(*name, at, object.errors());
        add_node(scenario, system.members, *name, at, object.errors());
      } else {
        object.errors().push_back({at, "found " + (*names)[i].to_json() + ", expected a name"});
      }
    }
  } else {
    object.wrong("nodes", "found " + nodes->to_json() + ", expected a number from 1 to " + std::to_string(kMostNodes) +
                              " or a list of names");
  }
}

void read_system(const Value& value, const std::string& path, const Registry& registry, bool only_system, Scenario& scenario,
                 Errors& errors) {
  const Object object(value, path, {format::kSystem}, errors);
  if (!object.valid()) return;
  SystemPlan system;
  system.fsync = Latency::fixed(1_ms);
  std::string protocol;
  object.read("protocol", protocol);
  if (const Value* named = object.find("protocol"); named != nullptr && named->text() != nullptr) {
    system.protocol = registry.find(protocol);
    if (system.protocol == nullptr) object.wrong("protocol", unknown_protocol_text(protocol, registry));
  }
  system.name = protocol;
  object.read("name", system.name);
  if (system.name.empty() && object.find("name") != nullptr) object.wrong("name", "found \"\", expected a name");
  check_one_line(system.name, object.path("name"), errors);
  if (system.name == "clients") object.wrong("name", "\"clients\" is the system that the clients belong to");
  for (const SystemPlan& other : scenario.systems) {
    if (other.name == system.name)
      object.wrong("name", "the name \"" + system.name + "\" is taken, and two systems cannot share it");
  }
  object.read("fsync", system.fsync);
  object.read("cost", system.cost);
  if (const Value* limits = object.find("limits"); limits != nullptr) {
    const Errors wrong = check::read_config(system.limits, *limits, object.path("limits"));
    errors.insert(errors.end(), wrong.begin(), wrong.end());
    if (system.limits.cpu_weight == 0 || system.limits.cpu_weight > 10'000)
      errors.push_back({object.path("limits") + "/cpu_weight", "expected from 1 to 10000"});
    if (system.limits.cpu_period < 1_ms) errors.push_back({object.path("limits") + "/cpu_period", "expected at least 1ms"});
  }
  read_nodes(object, only_system, scenario, system);
  for (const char* key : {"fsync", "cost", "limits"}) {
    const bool nodeless = value.find("nodes") != nullptr && *value.find("nodes") == Value(std::int64_t{0});
    if (nodeless && value.find(key) != nullptr) object.wrong(key, "a system without nodes gets this from the one that starts it");
  }
  reading::check_stated_tolerance(object, system.members.size());
  reading::read_names(object, "through", system.through);
  if (system.protocol != nullptr) reading::read_mutant(object, *system.protocol, system.mutant);
  const Value* mutant = object.find("mutant");
  system.mutant_hidden = mutant != nullptr && mutant->text() != nullptr && mutant->text()->starts_with('#');
  if (const Value* config = object.find("config"); config != nullptr) system.config = *config;
  if (system.protocol == nullptr) return;
  const std::size_t earlier_errors = errors.size();
  reading::check_settings(system, object.path("config"), errors);
  if (errors.size() == earlier_errors) reading::admit(*system.protocol, system.config, scenario, object.path("config"), errors);
  scenario.systems.push_back(std::move(system));
}

void read_systems(const Value& value, const Registry& registry, Scenario& scenario, Errors& errors) {
  const Value::List* systems = value.list();
  if (systems == nullptr || systems->empty()) {
    errors.push_back({"/systems", "found " + value.to_json() + ", expected a list of systems"});
    return;
  }
  for (std::size_t i = 0; i < systems->size(); ++i) {
    read_system(reading::with_programs((*systems)[i], *systems), "/systems/" + std::to_string(i), registry, systems->size() == 1,
                scenario, errors);
  }
}

/// The workload of the group's clients. Default: the first workload of their system.
void read_workload(const Object& object, ClientPlan& group) {
  if (group.protocol == nullptr || group.protocol->workloads.empty()) return;
  std::string name = group.protocol->workloads.front().name;
  object.read("workload", name);
  std::vector<std::string> names;
  for (const check::WorkloadInfo& info : group.protocol->workloads) {
    names.push_back(info.name);
    if (info.name == name) group.kind = &info;
  }
  if (group.kind == nullptr)
    return object.wrong("workload",
                        "unknown workload \"" + name + "\" of " + group.protocol->name + ", " + expected_one_of(name, names));
  group.workload.kind = group.kind->kind;
  const bool one_key = group.workload.kind == check::WorkloadKind::reg || group.workload.kind == check::WorkloadKind::cas_register;
  if (one_key) group.workload.keys = 1;
}

/// Checks the times of clients and their request rates.
void check_times(const check::Workload& workload, bool leaves, Time end, const std::string& path, Errors& errors) {
  if (workload.from > Duration{} && Time{} + workload.from >= end && end > Time{})
    errors.push_back({path + "/from", to_text(workload.from) + " is not before the end of the run, at " + to_text(end)});
  if (leaves && workload.until <= workload.from)
    errors.push_back({path + "/until", to_text(workload.until) + " is not after \"from\", " + to_text(workload.from)});
  const bool paced = workload.think > Duration{} || workload.interval > Duration{};
  for (const auto& [time, times] : workload.rate) {
    if (times == Ratio{} || times == Ratio::one() || paced) continue;
    errors.push_back({path + "/rate", R"(without "think" or "interval" clients ask as fast as they can: it needs one of them)"});
    return;
  }
}

/// Whether the field belongs to the group itself and not to its workload.
bool is_own(std::string_view key) {
  return std::any_of(format::kClientsOnly.begin(), format::kClientsOnly.end(),
                     [&](const format::Field& field) { return field.name == key; });
}

/// Removes and reports fields that belong neither to the group nor to its workload. "workload" sets the workload's kind.
void refuse_unknown(Value::Map& settings, const std::string& path, Errors& errors) {
  std::vector<std::string> known;
  known.reserve(format::kClientsOnly.size());
  for (const format::Field& field : format::kClientsOnly) known.emplace_back(field.name);
  const check::Workload workload;
  check::detail::for_each_field(workload, [&](std::string_view name, const auto&) {
    if (name != "kind") known.emplace_back(name);
  });
  std::erase_if(settings, [&](const auto& member) {
    if (std::find(known.begin(), known.end(), member.first) != known.end()) return false;
    errors.push_back(
        {path + "/" + member.first, "unknown field \"" + member.first + "\", " + expected_one_of(member.first, known)});
    return true;
  });
}

/// Splits the object of a client group into the group's fields and the workload's settings.
void read_group(const Value& value, const std::string& path, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr) {
    errors.push_back({path, "found " + value.to_json() + ", expected an object"});
    return;
  }
  ClientPlan group;
  Value::Map own;
  Value::Map settings;
  for (const auto& [key, member] : *value.map()) (is_own(key) ? own : settings).emplace_back(key, member);
  const Value own_value{std::move(own)};
  const Object object(own_value, path, {format::kClientsOnly}, errors);
  std::uint32_t count = 1;
  object.read("count", count);
  object.read("near", group.near);
  reading::read_names(object, "through", group.through);
  if (count == 0 || count > kMostClients)
    object.wrong("count", "found " + std::to_string(count) + ", expected from 1 to " + std::to_string(kMostClients));
  refuse_unknown(settings, path, errors);
  if (!scenario.systems.empty()) group.workload.target = scenario.systems.front().name;
  if (const Value* target = value.find("target"); target != nullptr && target->text() != nullptr)
    group.workload.target = *target->text();
  if (const SystemPlan* target = reading::find_system(scenario, group.workload.target)) group.protocol = target->protocol;
  read_workload(object, group);
  const Errors wrong = check::read_config(group.workload, Value(std::move(settings)), path);
  errors.insert(errors.end(), wrong.begin(), wrong.end());
  check_times(group.workload, value.find("until") != nullptr, scenario.duration, path, errors);
  if (group.workload.reads > Ratio::one()) {
    errors.push_back({path + "/reads", "found " + to_text(group.workload.reads) + ", expected at most 100%"});
  }
  if (group.workload.keys == 0 || group.workload.keys > 1'000'000) errors.push_back({path + "/keys", "expected from 1 to 1000000"});

  if (group.protocol == nullptr) {
    const std::vector<std::string> names = reading::system_names(scenario);
    if (!names.empty())
      errors.push_back(
          {path + "/target", "unknown system \"" + group.workload.target + "\", " + expected_one_of(group.workload.target, names)});
    return;
  }
  if (group.protocol->workloads.empty()) {
    const std::string hint =
        group.protocol->intercepts ? R"(: "target" names the system behind a proxy, and "through" the proxy)" : "";
    errors.push_back({path + "/target", "the protocol " + group.protocol->name + " has no clients" + hint});
    return;
  }
  if (group.kind == nullptr) return;
  if (!has_room(scenario, count, path + "/count", errors)) return;
  std::size_t already = 0;
  for (const ClientPlan& other : scenario.clients) already += other.members.size();
  for (std::uint32_t i = 1; i <= std::min(count, kMostClients); ++i)
    add_node(scenario, group.members, "c" + std::to_string(already + i), path, errors);
  read_steps(value, path, scenario, group, errors);
  if (value.find("arrivals") != nullptr && value.find("steps") == nullptr)
    read_arrivals(value, path, scenario.duration, group, errors);
  scenario.clients.push_back(std::move(group));
}

void read_clients(const Value& value, Scenario& scenario, Errors& errors) {
  const Value::List* groups = value.list();
  if (groups == nullptr) {
    errors.push_back({"/clients", "found " + value.to_json() + ", expected a list of groups of clients"});
    return;
  }
  for (std::size_t i = 0; i < groups->size(); ++i) read_group((*groups)[i], "/clients/" + std::to_string(i), scenario, errors);
}

void read_texts(const Object& object, std::string_view key, std::vector<std::string>& into) {
  const Value* texts = object.find(key);
  if (texts != nullptr && !check::detail::read(into, *texts).empty())
    object.wrong(key, "found " + texts->to_json() + ", expected a list of texts");
}

void read_duration(const Object& object, Scenario& scenario) {
  Duration duration{};
  object.read("duration", duration);
  if (object.find("duration") != nullptr && duration <= Duration{}) object.wrong("duration", "expected more than 0s");
  scenario.duration = Time{} + duration;
  Duration quiet = std::min(5_s, duration / 2);
  object.read("quiet", quiet);
  if (quiet > duration)
    object.wrong("quiet", to_text(quiet) + " is longer than the duration, " + to_text(duration) +
                              ": make the run longer, or `quiet` shorter");
  scenario.faults_stop = scenario.duration - std::min(quiet, duration);
  object.read("ends_when_decided", scenario.ends_when_decided);
  object.read("storm_limit", scenario.storm_limit);
  if (scenario.storm_limit < verdicts::kMinStormLimit)
    object.wrong("storm_limit", "expected at least " + std::to_string(verdicts::kMinStormLimit) + " events");
}

void read_core(const Object& object, Scenario& scenario) {
  const Value* named = scenario.source.find("core");
  if (named == nullptr) return;
  FaultPlan& plan = scenario.plan;
  if (*named == Value("majority")) {
    if (!plan.heals_all())
      object.wrong("core",
                   R"(it heals a random majority, also of the nodes that a fault "for": "forever" names. Use one of the two)");
    for (const SystemPlan& system : scenario.systems) plan.cores.push_back(system.members);
  } else if (*named != Value("tolerated")) {
    object.wrong("core", "found " + named->to_json() + R"(, expected "majority" or "tolerated")");
  } else if (object.errors().empty()) {
    plan.tolerated = reading::lasting_tolerances_of(scenario);
  }
  for (const ClientPlan& group : scenario.clients)
    plan.beside_core.insert(plan.beside_core.end(), group.members.begin(), group.members.end());
}

// The ready-made nemesis writes "swarm" and "core" into the scenario's own document. So they are read from there.
void read_plan(const Object& object, Scenario& scenario) {
  Errors& errors = object.errors();
  if (const Value* faults = object.find("faults"); faults != nullptr) reading::read_faults(*faults, "/faults", scenario, errors);
  if (const Value* nemesis = object.find("nemesis"); nemesis != nullptr) reading::read_nemesis(*nemesis, scenario, errors);
  if (const Value* swarm = scenario.source.find("swarm"); swarm != nullptr) reading::read_swarm(*swarm, scenario, errors);
  if (const Value* maybe = object.find("maybe"); maybe != nullptr) reading::read_maybe(*maybe, scenario, errors);
  object.read("draws", scenario.draws);
  packets::Detail stored_packets{};  // only the writer of bundles needs it, and takes it from the document
  object.read("stored_packets", stored_packets);
  bool atlas = true;
  object.read("atlas", atlas);
  for (const SystemPlan& system : scenario.systems) {
    if (atlas) scenario.plan.atlas.push_back(system.members);
  }
  read_core(object, scenario);
  reading::read_final_reads(scenario, errors);
  if (errors.empty()) reading::check_twins(scenario, errors);
}

/// The full names of all claims that this scenario can check.
std::vector<std::string> claim_names(const Scenario& scenario) {
  std::set<std::string> names;
  for (const auto& [name, claim] : scenario.claims()) names.insert(name);
  for (const SystemPlan& system : scenario.systems) {
    for (const check::HistoryInfo& history : system.protocol->histories) {
      if (scenario.has_clients_for(system, history)) names.insert(scenario.claim_name(system, history.model));
    }
  }
  for (const Promise& promise : scenario.promises) names.insert(promise.name);
  names.insert("clients.progress");
  if (has_steps(scenario)) names.insert(kStepsClaim);
  return {names.begin(), names.end()};
}

/// The `sometimes` claims among them, which a sweep can require.
std::vector<std::string> sometimes_names(const Scenario& scenario) {
  std::set<std::string> names;
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind == check::ClaimKind::sometimes) names.insert(name);
  }
  return {names.begin(), names.end()};
}

/// Whether this is a claim of that kind, of a protocol that the scenario does not run. `--set` can change the protocol of a
/// scenario. What the file says about claims of the other protocol then does not apply.
bool of_other_protocol(const std::string& name, check::ClaimKind kind, const Scenario& scenario) {
  const check::SystemInfo* protocol = scenario.registry->find(name.substr(0, name.find('.')));
  const auto runs = [&](const SystemPlan& system) { return system.protocol == protocol; };
  if (protocol == nullptr || std::any_of(scenario.systems.begin(), scenario.systems.end(), runs)) return false;
  return std::any_of(protocol->claims.begin(), protocol->claims.end(), [&](const check::ClaimInfo& claim) {
    return claim.kind == kind && protocol->name + "." + claim.name == name;
  });
}

/// Which assertions real programs have shows only in a run. So all that the scenario names count as known.
std::vector<std::string> with_assertions(std::vector<std::string> known, const Scenario& scenario) {
  if (!scenario.has(&check::SystemTraits::tells_assertions)) return known;
  const auto add = [&](const std::string& name) {
    if (name.starts_with(check::programs::kAssertionPrefix)) known.push_back(name);
  };
  for (const char* list : {"checks", "requires", "skip"}) {
    for (const Value& name : tree::items(scenario.source, list)) add(tree::text(name, ""));
  }
  if (const std::string expect = tree::text(scenario.source, "expect"); expect.starts_with(kViolationOf))
    add(expect.substr(kViolationOf.size()));
  return known;
}

/// Reads a list of claims. Each must be in `known`. `what` is the word for such a claim in error messages. With `required_by`, the
/// `sometimes` claims of protocols that this scenario does not run are dropped from the list.
std::vector<std::string> read_claim_list(const Object& object, std::string_view key, std::string_view what,
                                         const std::vector<std::string>& known, const Scenario* required_by = nullptr) {
  const Value* list = object.find(key);
  if (list == nullptr) return {};
  if (list->list() == nullptr) {
    object.wrong(key, "found " + list->to_json() + ", expected a list of claims");
    return {};
  }
  std::vector<std::string> out;
  for (std::size_t i = 0; i < list->list()->size(); ++i) {
    const Value& name = (*list->list())[i];
    const std::string path = object.path(key) + "/" + std::to_string(i);
    if (name.text() == nullptr) {
      object.errors().push_back({path, "found " + name.to_json() + ", expected the name of a claim"});
      continue;
    }
    if (std::find(known.begin(), known.end(), *name.text()) == known.end()) {
      if (required_by != nullptr && of_other_protocol(*name.text(), check::ClaimKind::sometimes, *required_by)) continue;
      const std::string instead = known.empty() ? "the scenario has none" : expected_one_of(*name.text(), known);
      object.errors().push_back({path, "unknown " + std::string(what) + " \"" + *name.text() + "\", " + instead});
    }
    out.push_back(*name.text());
  }
  return out;
}

/// The names of the claims about time.
std::vector<std::string> liveness_names(const Scenario& scenario) {
  std::set<std::string> names{"clients.progress"};
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind == check::ClaimKind::eventually || claim->usual) names.insert(name);
  }
  return {names.begin(), names.end()};
}

void read_bounds(const Object& object, Scenario& scenario) {
  const Value* bounds = object.find("within");
  if (bounds == nullptr) return;
  if (bounds->map() == nullptr)
    return object.wrong("within", "found " + bounds->to_json() + ", expected an object of claims and times");
  const std::vector<std::string> known = liveness_names(scenario);
  for (const auto& [name, value] : *bounds->map()) {
    const std::string path = object.path("within") + "/" + name;
    const auto time = parse_duration(value.text() == nullptr ? "" : *value.text());
    const bool applies = std::find(known.begin(), known.end(), name) != known.end();
    if (!applies && !of_other_protocol(name, check::ClaimKind::eventually, scenario))
      object.errors().push_back({path, "unknown liveness claim \"" + name + "\", " + expected_one_of(name, known)});
    else if (!time && value.text() != nullptr)
      object.errors().push_back({path, time.error().what});
    else if (!time || *time <= Duration{})
      object.errors().push_back({path, "found " + value.to_json() + R"(, expected a time as "5s")"});
    else if (applies)
      scenario.within[name] = *time;
  }
}

void read_claims(const Object& object, Scenario& scenario) {
  const std::vector<std::string> known = with_assertions(claim_names(scenario), scenario);
  read_bounds(object, scenario);
  object.read("liveness", scenario.liveness);
  scenario.checks = read_claim_list(object, "checks", "claim", known);
  scenario.required =
      read_claim_list(object, "requires", "`sometimes` claim", with_assertions(sometimes_names(scenario), scenario), &scenario);
  scenario.skipped = read_claim_list(object, "skip", "claim", known);
  std::string expect = "no violation";
  object.read("expect", expect);
  if (expect.starts_with(kViolationOf)) {
    scenario.expect = expect.substr(kViolationOf.size());
    if (std::find(known.begin(), known.end(), *scenario.expect) == known.end())
      object.wrong("expect", "unknown claim \"" + *scenario.expect + "\", " + expected_one_of(*scenario.expect, known));
  } else if (expect != "no violation") {
    object.wrong("expect", "found \"" + expect + R"(", expected "no violation" or "violation of CLAIM")");
  }
  for (const std::string& claim : scenario.skipped) {
    const bool wanted =
        std::ranges::count(scenario.checks, claim) > 0 || scenario.requires_claim(claim) || scenario.expect == claim;
    if (wanted) object.wrong("skip", '"' + claim + R"(" is also in "checks", "requires" or "expect")");
    if (std::ranges::count(scenario.promises, claim, &Promise::name) > 0)
      object.wrong("skip", '"' + claim + R"(" is a promise of this scenario: take it out of "promises")");
  }
}

/// A newer file may have fields that are unknown here, so nothing else is said about it. Bundles and traces have a "kind", and
/// their own numbers.
std::optional<Error> wrong_format(const Value& document) {
  const Value* stated = document.find("format");
  if (stated == nullptr || document.find("kind") != nullptr) return std::nullopt;
  const std::int64_t* number = stated->integer();
  if (number == nullptr || *number < 1)
    return Error{"/format", "found " + stated->to_json() + ", expected the number " + std::to_string(format::kNumber)};
  if (*number <= format::kNumber) return std::nullopt;
  return Error{"/format", "this scenario has format " + stated->to_json() + ", and this Faultline reads only format " +
                              std::to_string(format::kNumber) + ": use a newer release"};
}

Loaded load_document(Value document, const Registry& registry, bool stored) {
  if (auto error = wrong_format(document)) return {std::nullopt, {*std::move(error)}};
  migration::upgrade_scenario(document);
  Loaded out;
  const Object object(document, "", {format::kScenario}, out.errors);
  if (!object.valid()) return out;
  Scenario scenario;
  scenario.source = document;
  scenario.registry = &registry;
  scenario.program_context = registry.new_program_context();
  object.read("name", scenario.name);
  check_one_line(scenario.name, object.path("name"), out.errors);
  object.read("description", scenario.description);
  read_texts(object, "remarks", scenario.remarks);
  read_texts(object, "not_simulated", scenario.not_simulated);
  scenario.remarks.insert(scenario.remarks.end(), scenario.not_simulated.begin(), scenario.not_simulated.end());
  read_duration(object, scenario);
  // Names come first, because the rest of the file refers to them.
  if (const Value* systems = object.find("systems"); systems != nullptr) read_systems(*systems, registry, scenario, out.errors);
  if (out.errors.empty()) reading::check_dependencies(scenario, out.errors);
  if (out.errors.empty()) reading::check_starts(scenario, out.errors);
  if (out.errors.empty()) reading::check_order(scenario, out.errors);
  if (const Value* clients = object.find("clients"); clients != nullptr) read_clients(*clients, scenario, out.errors);
  if (const Value* clocks = object.find("clocks"); clocks != nullptr) reading::read_clocks(*clocks, scenario, out.errors);
  if (const Value* hosts = object.find("hosts"); hosts != nullptr) reading::read_hosts(*hosts, scenario, out.errors);
  if (const Value* zones = object.find("zones"); zones != nullptr) reading::read_zones(*zones, scenario, out.errors);
  if (const Value* regions = object.find("regions"); regions != nullptr) reading::read_regions(*regions, scenario, out.errors);
  if (const Value* clients = object.find("clients"); clients != nullptr) reading::check_places(*clients, scenario, out.errors);
  if (const Value* network = object.find("network"); network != nullptr) reading::read_network(*network, scenario, out.errors);
  read_plan(object, scenario);
  if (stored) std::erase_if(out.errors, [](const Error& error) { return error.what.ends_with(kFixedMembers); });
  if (const Value* promises = object.find("promises"); promises != nullptr) reading::read_promises(*promises, scenario, out.errors);
  read_claims(object, scenario);
  if (out.errors.empty()) reading::read_narration(object, scenario);
  if (out.errors.empty()) check_early_end(scenario, out.errors);
  if (out.errors.empty()) check_unique_writes(scenario, out.errors);
  if (out.errors.empty()) reading::check_proxies(scenario, out.errors);
  if (out.errors.empty()) reading::check_amount(scenario, out.errors);
  if (out.errors.empty() && !stored) reading::check_references(scenario, out.errors);
  if (out.errors.empty() && !stored) reading::check_nemesis_has_time(scenario, out.errors);
  if (out.errors.empty()) out.scenario = std::move(scenario);
  return out;
}

}  // namespace

Loaded load_scenario(const Value& document, const Registry& registry) { return load_document(document, registry, false); }

Loaded load_stored_scenario(const Value& document, const Registry& registry) { return load_document(document, registry, true); }

}  // namespace sim
