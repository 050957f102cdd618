#include "sim/scenario/judges/histories.hpp"

#include <algorithm>

#include "sim/consistency/question.hpp"
#include "sim/consistency/successes.hpp"
#include "sim/scenario/client_end.hpp"
#include "sim/scenario/observed.hpp"

namespace sim::verdicts {

namespace {

/// A Recorded owns its history. This lends it one, and so saves a copy.
Result<check::Judgement> judge_kept(const check::Question& question, check::History& history, check::Limits limits = {}) {
  limits.details_if_valid = false;
  check::Recorded lent(std::move(history));
  auto judged = check::judge(question, lent, limits);
  history = std::get<check::History>(std::move(lent.form));
  return judged;
}

Occurrence occurrence_of(const Observation& observation, const World& world) {
  return {.at = observation.at, .event = observation.event, .node = world.directory().node_names[index(observation.node)]};
}

/// The event at which a client has learnt the result of this operation, or has begun it if it has none.
Occurrence occurrence_of(const check::Operation& operation, const World& world) {
  const bool is_open = !operation.return_time;
  const std::optional<Time> at = is_open ? operation.call_time : operation.return_time;
  const CowLog<Observation>& seen = world.observations();
  for (std::uint64_t i = seen.last(); i >= seen.first(); --i) {
    const std::optional<End> end = seen.at(i).at == at ? end_of(seen.at(i).what) : std::nullopt;
    if (end && end->begins == is_open && static_cast<std::int64_t>(end->process) == operation.process)
      return occurrence_of(seen.at(i), world);
  }
  return occurrence_of(seen.at(seen.last()), world);
}

/// As `put 3 "a" by c1: ok`, with the result if it has one.
std::string operation_text(const check::Operation& operation, const std::string& client) {
  std::string out = operation.f;
  if (operation.key) out += " " + *operation.key;
  if (!operation.input.is_nil()) out += " " + operation.input.to_json();
  out += " by " + client;
  if (operation.outcome != check::Outcome::ok) return out + (operation.outcome == check::Outcome::fail ? ": failed" : ": unknown");
  return out + ": " + (operation.output.is_nil() ? "ok" : operation.output.to_json());
}

Failure failure_in(const check::History& history, const check::Judgement& judgement) {
  constexpr std::size_t kMaxOperations = 32;
  Failure out{.kind = FailureKind::history, .what = judgement.explanation};
  if (!judgement.findings.empty()) out.anomaly = judgement.findings.front().name;
  for (const std::size_t number : std::span(judgement.core).last(std::min(judgement.core.size(), kMaxOperations))) {
    const std::string client = history.names(history.operations[number].process);
    out.operations.push_back({.number = number, .text = operation_text(history.operations[number], client)});
    if (std::ranges::count(out.nodes, client) == 0) out.nodes.push_back(client);
  }
  return out;
}

}  // namespace

std::vector<HistoryJudge::Claim> HistoryJudge::claims_of(const Run& run) {
  const Scenario& scenario = run.scenario();
  std::vector<Claim> out;
  for (const SystemPlan& system : scenario.systems) {
    for (const check::HistoryInfo& info : system.protocol->histories) {
      if (!scenario.has_clients_for(system, info)) continue;
      std::string name = scenario.claim_name(system, info.model);
      if (is_wanted(run, name)) out.push_back({std::move(name), &system, &info});
    }
  }
  return out;
}

check::History& HistoryJudge::history_of(const Run& run, const Claim& claim) const {
  return histories_.update(run.world(), run.scenario(), claim.system->name, claim.info->workload);
}

Finding HistoryJudge::judge(const Run& run, const Claim& claim) const {
  if (early_failure_ && early_failure_->claim == claim.name) return *early_failure_;
  const auto question = check::question_named(claim.info->model);
  if (!question) return Undecided{.limit = Limit::checker, .reason = "no checker is known by this name"};
  check::History& seen = history_of(run, claim);
  if (std::ranges::find(seen.operations, check::Outcome::ok, &check::Operation::outcome) == seen.operations.end())
    return NotJudged{"no operation of a client succeeded"};
  // The clients of this workload empty the queue at their end. Until then, nobody can say that something is lost.
  const auto drains = [](const check::Operation& operation) { return operation.is("drain"); };
  if (question->model == check::ModelName::total_queue && std::ranges::none_of(seen.operations, drains))
    return NotJudged{"the run ended before a client emptied the queue"};

  const auto judged = judge_kept(*question, seen);
  if (!judged) return Undecided{.limit = Limit::checker, .reason = judged.error().what};
  if (judged->verdict == check::Verdict::undecided) return Undecided{.limit = Limit::checker, .reason = judged->explanation};
  if (judged->verdict == check::Verdict::valid) {
    const auto why_empty = claim.system->protocol->traits.has_foreign_clients ? check::why_nothing_to_judge(seen) : std::nullopt;
    if (why_empty) return NotJudged{*why_empty};
    return Holds{.remark = judged->explanation};
  }
  if (check::stays_broken(*question)) return first_failure(run, claim, *question);
  Failure failure = failure_in(seen, *judged);
  failure.where = occurrence_of(seen.operations[judged->failing], run.world());
  failure.needs_whole_run = true;
  return failure;
}

// Finds the shortest invalid prefix of the history by bisection. This works because an invalid history stays invalid when
// operations are added.
Failure HistoryJudge::first_failure(const Run& run, const Claim& claim, const check::Question& question) {
  const CowLog<Observation>& seen = run.world().observations();
  const auto prefix = [&](std::uint64_t last) { return history_until(run, last, claim.system->name, claim.info->workload); };
  std::uint64_t sound = seen.first() - 1;
  std::uint64_t broken = seen.last();
  while (sound + 1 < broken) {
    const std::uint64_t middle = sound + (broken - sound) / 2;
    const auto judged = check::judge(question, prefix(middle));
    (judged.ok() && judged->verdict == check::Verdict::invalid ? broken : sound) = middle;
  }
  const check::History history = prefix(broken);
  Failure out = failure_in(history, *check::judge(question, history));
  out.claim = claim.name;
  out.where = occurrence_of(seen.at(broken), run.world());
  return out;
}

// Before the end of the run, only permanent violations count.
std::optional<HistoryJudge::Claim> HistoryJudge::first_broken(const Run& run, When when) const {
  constexpr check::Limits little{.steps = 1'000'000, .bytes = std::size_t{64} << 20U, .core_steps = 0};
  for (const Claim& claim : claims_of(run)) {
    const auto question = check::question_named(claim.info->model);
    if (!question || (when == When::during_run && !check::stays_broken(*question))) continue;
    const auto judged = judge_kept(*question, history_of(run, claim), little);
    if (judged.ok() && judged->verdict == check::Verdict::invalid) return claim;
  }
  return std::nullopt;
}

// It looks after 256, 1,024, 4,096, ... observations. All looks together cost a third more than the last one. Their places depend
// only on the run.
[[gnu::noinline]] void HistoryJudge::look(const Run& run, Standing& standing) {
  next_look_ = 4 * run.world().observations().last();
  const std::optional<Claim> broken = first_broken(run, When::during_run);
  if (!broken) return;
  early_failure_ = first_failure(run, *broken, *check::question_named(broken->info->model));
  standing.is_violated = true;
}

void HistoryJudge::report(const Run& run, std::vector<ClaimReport>& claims) const {
  for (const Claim& claim : claims_of(run)) {
    ClaimReport& out = claims.emplace_back(report_of(claim.name, "history", judge(run, claim)));
    if (out.failure == nullptr) out.at = run.world().now();
  }
}

}  // namespace sim::verdicts
