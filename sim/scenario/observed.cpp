// Turns what the clients of a run have observed into histories.
#include "sim/scenario/observed.hpp"

#include <algorithm>
#include <bit>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/client_end.hpp"

namespace sim {

namespace {

Value input_of(const check::Invoked& invoked) {
  switch (invoked.function) {
    case check::Function::cas: return Value(Value::List{Value(invoked.expected), Value(invoked.value)});
    case check::Function::write:
    case check::Function::append:
    case check::Function::call: return Value(invoked.value);
    case check::Function::read:
    case check::Function::erase: return {};
  }
  return {};
}

std::string kv_name(check::Function function) {
  switch (function) {
    case check::Function::read: return "get";
    case check::Function::write: return "put";
    case check::Function::cas: return "cas";
    case check::Function::append: return "append";
    case check::Function::erase: return "delete";
    case check::Function::call: return "call";
  }
  return {};
}

/// Whose operations a history has, and what they tell.
enum class Reporter : std::uint8_t {
  none,
  simulated_client,
  client_program,  ///< that a user has written. It does not tell whether a delete has found its key
};

Value output_of(std::string_view f, const check::Returned& returned, Reporter reporter) {
  if (f == "get") return returned.found ? Value(returned.value) : Value();
  if (f == "cas" || (f == "delete" && reporter != Reporter::client_program)) return Value(returned.found);
  if (f == "call") return Value(returned.value);
  return {};
}

/// JSON as data. If it is not JSON, a text.
Value value_of(const std::string& json) {
  if (json.empty()) return {};
  auto parsed = parse_json(json);
  return parsed ? *std::move(parsed) : Value(json);
}

// parse_json() reads 1.0 as 1, but they are two ids.
Value answer_of(const check::Operation* open, const std::string& json) {
  Value value = value_of(json);
  const bool real = value.integer() != nullptr && json.find_first_of(".eE") != std::string::npos;
  return real && open != nullptr && open->is("generate") ? Value(static_cast<double>(*value.integer())) : value;
}

/// Adds what a client reported to a history.
void add_to(check::HistoryBuilder& builder, const Observation& o, Reporter reporter) {
  if (const auto* invoked = o.what.as<check::Invoked>(); invoked != nullptr) {
    const auto added = builder.invoke({.process = static_cast<std::int64_t>(invoked->process),
                                       .time = o.at,
                                       .f = kv_name(invoked->function),
                                       .key = std::to_string(invoked->key),
                                       .value = input_of(*invoked)});
    assert(added.ok());
  } else if (const auto* called = o.what.as<check::Called>(); called != nullptr) {
    const auto added = builder.invoke({.process = static_cast<std::int64_t>(called->process),
                                       .time = o.at,
                                       .f = called->function,
                                       .value = value_of(called->input)});
    assert(added.ok());
  } else if (const auto* returned = o.what.as<check::Returned>(); returned != nullptr) {
    const check::Operation* open = builder.open(static_cast<std::int64_t>(returned->process));
    assert(open != nullptr);
    const auto ended = builder.complete({.process = static_cast<std::int64_t>(returned->process),
                                         .time = o.at,
                                         .outcome = returned->outcome,
                                         .value = output_of(open->f, *returned, reporter)});
    assert(ended.ok());
  } else if (const auto* answered = o.what.as<check::Answered>(); answered != nullptr) {
    const auto ended =
        builder.complete({.process = static_cast<std::int64_t>(answered->process),
                          .time = o.at,
                          .outcome = answered->outcome,
                          .value = answer_of(builder.open(static_cast<std::int64_t>(answered->process)), answered->output)});
    assert(ended.ok());
  }
}

/// Whether the operations of these clients count for a claim about that system and workload. Empty: any.
bool has_clients(const ClientPlan& group, std::string_view system, std::string_view workload) {
  const bool keyed = workload == "kv" && group.kind->kind != check::WorkloadKind::own;  // or registers
  return (system.empty() || group.workload.target == system) && (workload.empty() || keyed || group.kind->name == workload);
}

/// Reads the observations of the clients of one system and workload. Empty: any.
class ObservationReader {
 public:
  ObservationReader(const World& world, const Scenario& scenario, std::string_view system, std::string_view workload)
      : node_names_(world.directory().node_names),
        reporters_(world.size(), system.empty() && workload.empty() ? Reporter::simulated_client : Reporter::none) {
    for (const ClientPlan& group : scenario.clients) {
      const Reporter reporter = group.protocol->traits.has_foreign_clients ? Reporter::client_program : Reporter::simulated_client;
      for (const NodeId client : group.members)
        reporters_[index(client)] = has_clients(group, system, workload) ? reporter : Reporter::none;
    }
  }

  void read(const Observation& observation, check::HistoryBuilder& builder) const {
    const std::uint32_t node = index(observation.node);
    if (reporters_[node] == Reporter::none) return;
    add_to(builder, observation, reporters_[node]);
    const auto end = end_of(observation.what);
    if (end && end->begins) builder.history().names.add(static_cast<std::int64_t>(end->process), node_names_[node]);
  }

 private:
  std::span<const std::string> node_names_;
  std::vector<Reporter> reporters_;  // by node
};

}  // namespace

check::History& KeptHistories::update(const World& world, const Scenario& scenario, std::string_view system,
                                      std::string_view workload) {
  const CowLog<Observation>& seen = world.observations();
  // A program may have put an earlier world into its run.
  std::erase_if(kept_, [&](const Kept& known) { return known.next_observation > seen.last() + 1; });
  auto kept = std::ranges::find_if(kept_, [&](const Kept& known) { return known.system == system && known.workload == workload; });
  if (kept == kept_.end())
    kept = kept_.insert(kept, {.system = std::string(system), .workload = std::string(workload), .next_observation = seen.first()});
  kept->builder.history().operations.reserve(std::bit_ceil(seen.last() / 2 + world.size()));
  const ObservationReader reader(world, scenario, system, workload);
  for (; kept->next_observation <= seen.last(); ++kept->next_observation)
    reader.read(seen.at(kept->next_observation), kept->builder);
  return kept->builder.history();
}

check::History history_of(std::span<const Observation> seen, const Scenario& scenario, std::string_view system,
                          std::string_view workload) {
  check::HistoryBuilder builder;
  for (const Observation& o : seen) {
    const auto counts = [&](const ClientPlan& group) {
      return group.members.front() <= o.node && o.node <= group.members.back() && has_clients(group, system, workload);
    };
    if (std::any_of(scenario.clients.begin(), scenario.clients.end(), counts)) add_to(builder, o, Reporter::simulated_client);
  }
  return std::move(builder).finish();
}

check::History history_until(const Run& run, std::uint64_t last, std::string_view system, std::string_view workload,
                             std::span<const FaultReport> faults) {
  check::HistoryBuilder builder;
  const CowLog<Observation>& seen = run.world().observations();
  builder.history().operations.reserve((last + 1 - seen.first()) / 2 + run.world().size());
  const ObservationReader reader(run.world(), run.scenario(), system, workload);
  auto fault = faults.begin();
  for (std::uint64_t i = seen.first(); i <= last; ++i) {
    const Observation& o = seen.at(i);
    for (; fault != faults.end() && fault->at <= o.at; ++fault) builder.fault({.f = fault->text, .time = fault->at});
    reader.read(o, builder);
  }
  return std::move(builder).finish();
}

}  // namespace sim
