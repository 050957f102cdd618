#include "tools/drill/drill.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/drill/fixes.hpp"
#include "tools/drill/game_day.hpp"

namespace sim::drill {

namespace {

using manifests::Trial;
using manifests::Workload;

std::vector<Trial> planned_trials(const DrillPlan& plan) {
  std::vector<Trial> out = all_trials();
  if (!plan.trials.empty()) std::erase_if(out, [&](Trial trial) { return !names_trial(plan, trial); });
  return out;
}

Cell worst_cell(Trial trial, const Workload& workload, const std::vector<Outcome>& outcomes) {
  Cell out;
  out.no_requests = !workload.finishes() && !outcomes.empty();
  for (const Outcome& outcome : outcomes) {
    const WorkloadOutcome& seen = outcome.of(workload.key);
    if (seen.failed >= out.failed) {
      out.failed = seen.failed;
      out.requests = seen.requests;
    }
    out.down_ms = std::max({out.down_ms, seen.outage_ms(), seen.ms_below(workload.quorum > 1 ? workload.quorum : 0)});
    out.restarts = std::max(out.restarts, seen.all_restarts());
    out.ended = out.ended && has_ended_in(trial, outcome, workload);
    out.no_requests = out.no_requests && seen.requests == 0;
  }
  return out;
}

/// What the trial assumes and leaves out beyond the scenario, and what its runs could not judge.
void add_trial_caveats(check::Caveats& into, const Survey& survey, Trial trial, bool asked_for) {
  const TrialRuns& runs = survey.of(trial);
  const std::string name(manifests::name_of(trial));
  if (runs.variants.empty()) {
    if (asked_for || !manifests::is_game_day(trial))
      into.add_not_checked({"the trial " + name, "it does not apply to these manifests", asked_for});
    return;
  }
  const auto is_new = [&](const char* list, const Value& entry) {
    const Value::List& known = tree::items(survey.scenario(), list);
    return std::count(known.begin(), known.end(), entry) == 0;
  };
  for (const Variant& variant : runs.variants) {
    for (const Value& remark : tree::items(variant.scenario, "remarks")) {
      if (is_new("remarks", remark)) into.add_assumed({.what = tree::text(remark, "")});
    }
    for (const Value& remark : tree::items(variant.scenario, "not_simulated")) {
      if (is_new("not_simulated", remark)) into.add_not_checked({.what = tree::text(remark, "")});
    }
  }
  for (std::size_t i = 0; i < runs.outcomes.front().promises.size(); ++i) {
    const auto first_with = [&](ClaimStatus status) {
      return std::find_if(runs.outcomes.begin(), runs.outcomes.end(),
                          [&](const Outcome& it) { return it.promises[i].status == status; });
    };
    const auto open = first_with(ClaimStatus::not_judged);
    if (open == runs.outcomes.end() || first_with(ClaimStatus::violated) != runs.outcomes.end()) continue;
    into.add_not_checked(
        {.what = open->promises[i].name + " in the trial " + name, .why = open->promises[i].message, .asked_for = true});
  }
  const auto is_unfinished = [](const Outcome& it) { return !it.drained && !it.cut_short; };
  if (trial == Trial::drain && std::any_of(runs.outcomes.begin(), runs.outcomes.end(), is_unfinished)) {
    // Without a finding that says why, the drill must not pass.
    const bool explained = std::any_of(runs.causes.begin(), runs.causes.end(), [](const Cause& it) { return it.harm.stuck; });
    const std::vector<Cause> wiring = wiring_causes(survey.examination(trial));
    const bool miswired = std::any_of(wiring.begin(), wiring.end(), [](const Cause& it) { return it.harm.stuck; });
    into.add_not_checked({"the drain of every node", "a drain had not ended when the trial did", !explained && !miswired});
  }
}

/// The scenario's own caveats name the workloads that could get requests and do not. These are the ones that no request can reach.
void add_idle_caveat(DrillResult& result, const manifests::App& app) {
  std::vector<std::string> idle;
  for (const Workload& it : app.workloads) {
    const std::vector<kubernetes::Container>& containers = it.pod_spec().containers;
    const bool has_port = std::any_of(containers.begin(), containers.end(), [](const auto& one) { return !one.ports->empty(); });
    if (!it.finishes() && !has_port && it.services.empty()) idle.push_back(it.key);
  }
  if (!idle.empty()) result.caveats.add_not_checked({"workloads without a port or a Service", manifests::listed(idle, 6)});
}

/// Collects the causes of the trials into findings, and keeps one treatment for each occurrence.
class FindingLedger {
 public:
  explicit FindingLedger(DrillResult& result) : result_(result) {}

  void add_trial(const Survey& survey, Trial trial) {
    const TrialRuns& runs = survey.of(trial);
    if (runs.outcomes.empty()) return;
    if (!has_wiring_) {
      has_wiring_ = true;
      for (Cause& cause : wiring_causes(survey.examination(trial))) {
        if (cause.what.empty()) cause.what = info_of(cause.rule).description;
        add(cause, trial, runs);
      }
    }
    // What is wrong with a workload from its start would fill every trial.
    std::set<std::size_t> ailing;
    for (const Cause& cause : runs.causes) {
      const bool is_stated = cause.rule == Rule::promise_violated || cause.rule == Rule::claim_violated;
      const bool is_of_budget = survey.app().as<kubernetes::Budget>(cause.object) != nullptr && cause.harm.stuck;
      if (!is_stated && !is_of_budget && excused_.contains(cause.workload)) continue;
      add(cause, trial, runs);
      if (trial == Trial::start && !is_stated && (cause.harm.stuck || cause.harm.restarts > 0)) ailing.insert(cause.workload);
    }
    excused_.merge(ailing);
  }

  /// In the order of the findings.
  std::vector<Treatment> treatments(const DrillPlan& plan) const {
    std::vector<Treatment> out;
    for (const Finding& finding : result_.findings) {
      for (const Occurrence& it : finding.occurrences) {
        const Cause key{
            .rule = finding.rule, .what = finding.what, .workload = it.workload, .object = it.object, .pointer = it.pointer};
        Treatment& treatment = out.emplace_back(Treatment{*find(key)});
        if (is_accepted(plan, finding.rule, it)) treatment.cause.fixes.clear();
      }
    }
    return out;
  }

 private:
  std::vector<Cause>::const_iterator find(const Cause& cause) const {
    return std::find_if(causes_.begin(), causes_.end(), [&](const Cause& it) { return is_same_cause(it, cause); });
  }

  void add(const Cause& cause, Trial trial, const TrialRuns& runs) {
    const Outcome& run = runs.outcomes[cause.run];
    const Evidence evidence{std::string(manifests::name_of(trial)), run.variant, run.seed, cause.detail, cause.harm, cause.in_pods};
    result_.add(cause.rule, cause.what,
                {.workload = cause.workload,
                 .object = cause.object,
                 .pointer = cause.pointer,
                 .evidence = {evidence},
                 .rests_on = cause.rests_on,
                 .question = cause.question});
    if (find(cause) == causes_.end()) causes_.push_back(cause);
  }

  bool is_accepted(const DrillPlan& plan, Rule rule, const Occurrence& it) const {
    if (!plan.accepted) return false;
    if (plan.accepted(rule, result_.objects[it.object])) return true;
    return it.workload != kNoWorkload && plan.accepted(rule, result_.objects[result_.workloads[it.workload].object]);
  }

  DrillResult& result_;
  std::vector<Cause> causes_;  // the first of each occurrence
  std::set<std::size_t> excused_;
  bool has_wiring_ = false;
};

void enter_fix(Occurrence& occurrence, const Treatment& treatment) {
  if (treatment.fix() == nullptr) {
    if (treatment.tried > 0) occurrence.question += fmt::format(" Tried without success: {}.", treatment.cause.fixes.front().text);
    return;
  }
  occurrence.fix = *treatment.fix();
  occurrence.question.clear();
  std::vector<std::string> uncovered;
  uncovered.reserve(treatment.uncovers.size());
  for (const Rule rule : treatment.uncovers) uncovered.emplace_back(info_of(rule).id);
  if (!uncovered.empty()) occurrence.fix->text += "; the trials then get far enough to show " + manifests::listed(uncovered, 6);
}

}  // namespace

Result<DrillResult> run_drill(const Value& scenario, const DrillPlan& plan) {
  Value independent = scenario;
  manifests::keep_independent(tree::list_at(independent, objects_path(scenario)));
  Survey survey(std::move(independent), plan, "");
  const manifests::App& app = survey.app();
  if (!app.errors.empty()) return app.errors.front();
  DrillResult result;
  if (app.workloads.empty()) return result;
  for (const Value& object : survey.objects())
    result.objects.push_back({tree::text(object, "kind"), tree::text(object, "metadata/name"), object});
  for (const Workload& it : app.workloads) result.workloads.push_back({it.key, it.object});

  const std::vector<Trial> trials = planned_trials(plan);
  if (const std::optional<Error> error = survey.take(trials)) return *error;
  FindingLedger ledger(result);
  for (const Trial trial : trials) {
    const std::vector<Outcome>& outcomes = survey.of(trial).outcomes;
    TrialResult& row = result.trials.emplace_back(TrialResult{std::string(manifests::name_of(trial)), outcomes.size()});
    for (const Workload& it : app.workloads) row.cells.push_back(worst_cell(trial, it, outcomes));
    add_trial_caveats(result.caveats, survey, trial, plan.asked_for);
    ledger.add_trial(survey, trial);
  }
  add_idle_caveat(result, app);
  result.sort_by_harm();

  std::vector<Treatment> treatments = ledger.treatments(plan);
  const FixVerdict verdict = verify_fixes(survey, plan, treatments);
  result.fix_runs = verdict.runs;
  for (const Cause& cause : verdict.by_chance) {
    const std::string what = fmt::format("{} of {}", info_of(cause.rule).id, app.workloads[cause.workload].key);
    result.caveats.add_not_checked({what, "only a run with the fixes of other workloads has shown it; more --runs may too"});
  }
  auto treatment = treatments.begin();
  for (Finding& finding : result.findings) {
    for (Occurrence& occurrence : finding.occurrences) enter_fix(occurrence, *treatment++);
  }
  return result;
}

}  // namespace sim::drill
