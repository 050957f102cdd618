// Makes the report of a run: histories, latencies, verdicts.
#include <algorithm>
#include <map>

#include "sim/consistency/question.hpp"
#include "sim/consistency/successes.hpp"
#include "sim/core/percentile.hpp"
#include "sim/engine/added.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/client_end.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/judge_promises.hpp"
#include "sim/scenario/observed.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/step_results.hpp"

namespace sim {

namespace {

/// A fault may name a node that the run adds. Whether that is there in time can depend on the seed.
void add_faults_without_target(const World& world, check::Caveats& caveats) {
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    const Fault& fault = world.fault(number);
    if (fault.trap && fault.trap->is_expected && !world.fault_has_struck(number)) {
      const std::string place = fault.trap->call.empty() ? "the place of this seed" : "a call with \"" + fault.trap->call + '"';
      caveats.add_not_checked({.what = "a " + family(fault), .why = "no program has reached " + place});
    }
    if (!world.fault_hit(number).empty()) continue;
    for (const Target* side : {&fault.target, &fault.others}) {
      for (const NodeId id : side->nodes) {
        if (!AddedNode::of(id)) continue;
        const std::string what = "the fault \"" + enum_name(fault.kind) + "\" with " + name_for(world.directory(), id);
        caveats.add_not_checked({.what = what, .why = "it hit nobody"});
      }
    }
  }
}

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
  client_program,  ///< of a real server. It does not tell whether a delete has found its key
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

/// Adds what a client reported to a history.
// parse_json() reads 1.0 as 1, but they are two ids.
Value answer_of(const check::Operation* open, const std::string& json) {
  Value value = value_of(json);
  const bool real = value.integer() != nullptr && json.find_first_of(".eE") != std::string::npos;
  return real && open != nullptr && open->is("generate") ? Value(static_cast<double>(*value.integer())) : value;
}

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

}  // namespace

const ClaimReport* Report::violation() const {
  for (const ClaimReport& claim : claims) {
    if (claim.status == ClaimStatus::violated) return &claim;
  }
  return nullptr;
}

const ClaimReport* Report::slowest() const {
  const auto slowest = std::ranges::max_element(claims, {}, &ClaimReport::took);
  return slowest == claims.end() || slowest->took == Duration{} ? nullptr : &*slowest;
}

bool Report::judged() const {
  return std::any_of(claims.begin(), claims.end(), [](const ClaimReport& c) {
    return c.status != ClaimStatus::not_judged && c.status != ClaimStatus::not_reached;
  });
}

bool Report::gave_up() const {
  return std::any_of(claims.begin(), claims.end(), [](const ClaimReport& c) { return c.status == ClaimStatus::undecided; });
}

std::string Report::verdict() const {
  if (violation() != nullptr) return "violation";
  return gave_up() || !judged() || caveats.undecided() != nullptr ? "undecided" : "ok";
}

namespace {

/// Whether the operations of these clients count for a claim about that system and workload. Empty: any.
bool has_clients(const ClientPlan& group, std::string_view system, std::string_view workload) {
  const bool keyed = workload == "kv" && group.kind->kind != check::WorkloadKind::own;  // or registers
  return (system.empty() || group.workload.target == system) && (workload.empty() || keyed || group.kind->name == workload);
}

}  // namespace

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

check::History Run::history_until(std::uint64_t last, std::string_view system, std::string_view workload) const {
  check::HistoryBuilder builder;
  const CowLog<Observation>& seen = world_.observations();
  builder.history().operations.reserve((last + 1 - seen.first()) / 2 + world_.size());
  std::vector<Reporter> by_node(world_.size(), system.empty() && workload.empty() ? Reporter::simulated_client : Reporter::none);
  for (const ClientPlan& group : scenario_->clients) {
    const Reporter reporter = group.protocol->opaque ? Reporter::client_program : Reporter::simulated_client;
    for (const NodeId client : group.members)
      by_node[index(client)] = has_clients(group, system, workload) ? reporter : Reporter::none;
  }
  auto fault = faults_.begin();
  for (std::uint64_t i = seen.first(); i <= last; ++i) {
    const Observation& o = seen.at(i);
    for (; fault != faults_.end() && fault->at <= o.at; ++fault) builder.fault({.f = fault->text, .time = fault->at});
    if (by_node[index(o.node)] == Reporter::none) continue;
    add_to(builder, o, by_node[index(o.node)]);
    const auto end = end_of(o.what);
    if (end && end->begins)
      builder.history().names.add(static_cast<std::int64_t>(end->process), world_.directory().node_names[index(o.node)]);
  }
  return std::move(builder).finish();
}

check::History Run::history(std::string_view system, std::string_view workload, EventId until) const {
  const CowLog<Observation>& seen = world_.observations();
  std::uint64_t last = seen.last();
  while (until != EventId{} && last >= seen.first() && seen.at(last).event > until) --last;
  return history_until(last, system, workload);
}

ClaimReport Run::judge_history(const SystemPlan& system, const check::HistoryInfo& claim) const {
  ClaimReport out;
  out.name = scenario_->claim_name(system, claim.model);
  if (breach_ && breach_->name == out.name) return *breach_;
  out.kind = "history";
  out.at = world_.now();
  const auto question = check::question_named(claim.model);
  if (!question) {
    out.status = ClaimStatus::undecided;
    out.message = "no checker is known by this name";
    return out;
  }
  check::History seen = history(system.name, claim.workload);
  if (std::none_of(seen.operations.begin(), seen.operations.end(),
                   [](const check::Operation& op) { return op.outcome == check::Outcome::ok; })) {
    out.status = ClaimStatus::not_judged;
    out.message = "no operation of a client succeeded";
    return out;
  }
  // The clients of this workload empty the queue at their end. Until then, nobody can say that something is lost.
  if (question->model == check::ModelName::total_queue &&
      std::none_of(seen.operations.begin(), seen.operations.end(), [](const check::Operation& op) { return op.f == "drain"; })) {
    out.status = ClaimStatus::not_judged;
    out.message = "the run ended before a client emptied the queue";
    return out;
  }
  // Users write the clients of real servers, and a mistake there can fail every read or every update.
  const std::optional<std::string> why_empty = system.protocol->opaque ? check::why_nothing_to_judge(seen) : std::nullopt;
  const auto judged = check::judge(*question, std::move(seen));
  if (!judged) {
    out.status = ClaimStatus::undecided;
    out.message = judged.error().what;
    return out;
  }
  if (why_empty && judged->verdict == check::Verdict::valid) {
    out.status = ClaimStatus::not_judged;
    out.message = *why_empty;
    return out;
  }
  switch (judged->verdict) {
    case check::Verdict::valid: out.status = ClaimStatus::holds; break;
    case check::Verdict::undecided: out.status = ClaimStatus::undecided; break;
    case check::Verdict::invalid:
      if (check::stays_broken(*question)) return first_breach(system, claim, *question);
      out.status = ClaimStatus::violated;
      break;
  }
  out.message = judged->explanation;
  return out;
}

// Finds the shortest invalid prefix of the history by bisection. This works because an invalid history stays invalid when
// operations are added.
ClaimReport Run::first_breach(const SystemPlan& system, const check::HistoryInfo& claim, const check::Question& question) const {
  ClaimReport out{scenario_->claim_name(system, claim.model), "history", ClaimStatus::violated, {}, {}, {}, {}};
  std::uint64_t sound = world_.observations().first() - 1;
  std::uint64_t broken = world_.observations().last();
  while (sound + 1 < broken) {
    const std::uint64_t middle = sound + (broken - sound) / 2;
    const auto judged = check::judge(question, history_until(middle, system.name, claim.workload));
    (judged.ok() && judged->verdict == check::Verdict::invalid ? broken : sound) = middle;
  }
  const auto judged = check::judge(question, history_until(broken, system.name, claim.workload));
  const Observation& last = world_.observations().at(broken);
  out.message = judged->explanation;
  out.at = last.at;
  out.event = last.event;
  out.node = scenario_->node_names[index(last.node)];
  return out;
}

// The first violated claim about histories. Before the end of the run, only permanent violations count.
std::optional<Run::BrokenHistory> Run::broken_history(bool at_end) const {
  constexpr check::Limits little{.steps = 1'000'000, .bytes = std::size_t{64} << 20U, .core_steps = 0};
  for (const SystemPlan& system : scenario_->systems) {
    for (const check::HistoryInfo& claim : system.protocol->histories) {
      if (!scenario_->has_clients_for(system, claim) || !wanted(scenario_->claim_name(system, claim.model))) continue;
      const auto question = check::question_named(claim.model);
      if (!question || (!at_end && !check::stays_broken(*question))) continue;
      const auto judged = check::judge(*question, history(system.name, claim.workload), little);
      if (judged.ok() && judged->verdict == check::Verdict::invalid) return BrokenHistory{&system, &claim, *question};
    }
  }
  return std::nullopt;
}

// Checks the histories during the run, so that the run ends soon after the first violation. It checks after 256, 1,024, 4,096, ...
// observations. All checks together cost a third more than the last one. Their places depend only on the run.
void Run::follow_histories() {
  next_look_ = 4 * world_.observations().last();
  const auto broken = broken_history(false);
  if (!broken) return;
  breach_ = first_breach(*broken->system, *broken->claim, broken->question);
  violated_ = true;
}

// `claims` begins with the watched claims, in their order. A mark counts for the system of the node that reached it. A mark that
// a client reached counts for every system.
void Run::report_marks(std::vector<ClaimReport>& claims) const {
  for (std::size_t i = 0; i < watched_.size(); ++i) {
    for (const Mark& mark : world_.marks()) {
      const bool own = mark.system == watched_[i].group || world_.directory().systems[mark.system].name == "clients";
      if (!own || watched_[i].info->mark != mark.name) continue;
      ClaimReport& claim = claims[i];
      if (claim.status == ClaimStatus::reached && claim.event <= mark.first_event) continue;
      claim.status = ClaimStatus::reached;
      claim.at = mark.first_at;
      claim.event = mark.first_event;
    }
  }
}

// If several groups run one protocol, their claims are merged. The worst result counts first, then the best.
void Run::merge_groups(std::vector<ClaimReport>& claims) const {
  const auto weight = [](ClaimStatus status) {
    switch (status) {
      case ClaimStatus::violated: return 4;
      case ClaimStatus::undecided: return 3;
      case ClaimStatus::reached: return 2;
      case ClaimStatus::holds: return 1;
      default: return 0;
    }
  };
  std::map<std::string, std::size_t> places;
  std::vector<ClaimReport> merged;
  for (ClaimReport& claim : claims) {
    const auto [at, fresh] = places.emplace(claim.name, merged.size());
    if (fresh) {
      merged.push_back(std::move(claim));
    } else if (std::pair(weight(claim.status), claim.took) >
               std::pair(weight(merged[at->second].status), merged[at->second].took)) {
      merged[at->second] = std::move(claim);
    }
  }
  claims = std::move(merged);
}

std::vector<MeasureReport> Run::measures() const {
  std::vector<MeasureReport> out;
  supervised(supervisor_, *this, Supervisor::Task::report, [&] { out = measures(std::nullopt); });
  if (has_steps(*scenario_)) out.push_back({kStepsClaim, "the result of each step", step_results(*this)});
  return out;
}

std::vector<MeasureReport> Run::measures(const std::optional<std::vector<std::string>>& names) const {
  std::vector<MeasureReport> out;
  for (std::uint32_t group = 0; group < scenario_->systems.size(); ++group) {
    const SystemPlan& system = scenario_->systems[group];
    for (const check::MeasureInfo& measure : system.protocol->measures) {
      const std::string name = scenario_->claim_name(system, measure.name);
      if (names && std::find(names->begin(), names->end(), name) == names->end()) continue;
      if (!measure.looks) {
        out.push_back({name, measure.doc, measure.observer->value(world_, world_.directory().systems[group].members)});
        continue;
      }
      const auto at = std::find_if(observing_.begin(), observing_.end(),
                                   [&](const Observing& o) { return o.group == group && o.info == &measure; });
      if (at != observing_.end())
        out.push_back({name, measure.doc, at->observer->value(world_, world_.directory().systems[group].members)});
    }
  }
  return out;
}

Report Run::report() const {
  Report out;
  supervised(supervisor_, *this, Supervisor::Task::report, [&] { out = make_report(); });
  return out;
}

Report Run::make_report() const {
  Report out;
  out.seed = world_.seed();
  for (const Watched& watched : watched_) out.claims.push_back(report_of(watched));
  report_marks(out.claims);
  if (protocols_.size() > scenario_->systems.size() + 1) merge_groups(out.claims);

  std::vector<Duration> latencies;
  std::map<std::uint64_t, Time> begun;
  out.clients.over_time.resize(ClientReport::kParts);
  const auto part_of = [length = world_.now().ns](Time at) {
    return std::min(ClientReport::kParts - 1,
                    static_cast<std::size_t>(at.ns / (length / static_cast<std::int64_t>(ClientReport::kParts) + 1)));
  };
  const CowLog<Observation>& seen = world_.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& o = seen.at(i);
    const std::optional<End> end = end_of(o.what);
    if (!end) continue;
    if (end->begins) {
      ++out.clients.invoked;
      begun[end->process] = o.at;
    } else if (end->outcome == check::Outcome::ok) {
      ++out.clients.ok;
      ++out.clients.over_time[part_of(o.at)];
      latencies.push_back(o.at - begun[end->process]);
    } else {
      out.clients.failed += end->outcome == check::Outcome::fail ? 1 : 0;
    }
  }
  out.clients.unknown = out.clients.invoked - out.clients.ok - out.clients.failed;
  if (!latencies.empty()) {
    std::sort(latencies.begin(), latencies.end());
    out.clients.p50 = percentile(latencies, Ratio::percent(50));
    out.clients.p99 = percentile(latencies, Ratio::percent(99));
    out.clients.max = latencies.back();
  }
  const std::int64_t microseconds = std::max<std::int64_t>(1, world_.now().ns / 1000);
  out.clients.per_second = out.clients.ok * 1'000'000 / static_cast<std::uint64_t>(microseconds);

  if (options_.claims && !scenario_->clients.empty()) {
    const auto has_given_up = [](const Watched& watched) { return watched.report.status == ClaimStatus::undecided; };
    const bool is_cut_short = violated_ || std::ranges::any_of(watched_, has_given_up);
    if (wanted("clients.progress") && !is_cut_short) out.claims.push_back(progress());
    for (const SystemPlan& system : scenario_->systems) {
      for (const check::HistoryInfo& claim : system.protocol->histories) {
        if (options_.history && scenario_->has_clients_for(system, claim) && wanted(scenario_->claim_name(system, claim.model)))
          out.claims.push_back(judge_history(system, claim));
      }
    }
  }
  if (options_.claims) {
    for (ClaimReport& promise : promises()) out.claims.push_back(std::move(promise));
    if (has_steps(*scenario_) && wanted(kStepsClaim)) out.claims.push_back(judge_steps(*this));
  }
  out.counters = world_.counters();
  out.spared = spared_;
  out.in_flight = world_.in_flight().size();
  out.choices = choices_;
  for (const Rarities::Site& site : world_.rarities()) {
    out.choices.push_back(
        "maybe: " + site.name +
        (site.on ? " fired " + std::to_string(site.fired) + " of " + std::to_string(site.asked) + " times" : " is off"));
  }
  out.faults = faults_;
  for (const Mark& mark : world_.marks()) {
    const auto known = std::find_if(out.marks.begin(), out.marks.end(), [&](const Mark& m) { return m.name == mark.name; });
    if (known == out.marks.end()) {
      out.marks.push_back(mark);
    } else {
      known->count += mark.count;
    }
  }
  out.digest = world_.trace_digest();
  out.virtual_time = world_.now() - Time{};
  out.unpromised = requests_.unpromised(world_, *scenario_);
  out.caveats = caveats_of(*scenario_, out);
  if (out.violation() != nullptr) return out;
  add_faults_without_target(world_, out.caveats);
  for (const ClaimReport& claim : out.claims) {
    const auto promise = std::ranges::find(scenario_->promises, claim.name, &Promise::name);
    if (claim.status != ClaimStatus::holds || promise == scenario_->promises.end() || !promise->about_requests()) continue;
    const bool attempts = promise->figure == Promise::Figure::failed_attempts;
    add_open_requests(*promise, requests_.to(promise->subject, attempts, world_, *scenario_), out.caveats);
  }
  return out;
}

}  // namespace sim
