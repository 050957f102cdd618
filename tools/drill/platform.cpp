#include "tools/drill/platform.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "sim/core/tree.hpp"
#include "tools/drill/observation.hpp"
#include "tools/sweep/in_order.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::drill {

namespace platform {
namespace {

/// Of a larger project, a trial hits only so many services, evenly picked.
constexpr std::size_t kMostTargets = 50;
constexpr int kMostAttempts = 5;

struct TrialRun {
  std::string trial;
  std::string variant;
  std::uint64_t seed = 0;
  Sighting seen{};
  std::vector<ClaimReport> unjudged{};  ///< promises
};

/// Symptoms with the same key are one occurrence.
using Key = std::tuple<Rule, std::string, std::size_t, std::size_t, std::string>;

Key key_of(const Symptom& it) { return {it.rule, it.what, it.at.workload, it.at.object, it.at.pointer}; }

Harm harm_in(const Cell& cell) { return {!cell.ended, cell.down_ms, cell.failed, cell.restarts}; }

/// With each, the one that assumes least.
std::map<Key, Symptom> symptoms_in(const std::vector<TrialRun>& runs) {
  std::map<Key, Symptom> out;
  for (const TrialRun& run : runs) {
    for (const Symptom& it : run.seen.symptoms) {
      Symptom& known = out.try_emplace(key_of(it), it).first->second;
      if (it.at.rests_on.size() < known.at.rests_on.size()) known.at.rests_on = it.at.rests_on;
    }
  }
  return out;
}

Value observe(const Platform& platform, const Value& scenario, const std::string& variant, std::uint64_t seed,
              const Registry& registry) {
  const auto document = platform.with_trial(scenario, variant);
  if (!document) return mistake_value(document.error());
  const Loaded loaded = load_scenario(*document, registry);
  if (!loaded.scenario) return mistake_value(loaded.errors.front());
  std::optional<Run> run;
  run.emplace(*loaded.scenario, seed, Run::Options{.measures = true});
  run->finish();
  const Report report = run->report();
  // A violation ends a run, but the figures and the promises are about the whole trial.
  if (run->world().now() < loaded.scenario->duration && run->violated()) {
    run.emplace(*loaded.scenario, seed, Run::Options{.claims = false, .history = false, .measures = true});
    run->finish();
  }
  return Value::Map{{"figures", platform.measure(scenario, *run, report)},
                    {"claims", claims_value(report.claims)},
                    {"promises", claims_value(run->promises())}};
}

class Driller {
 public:
  Driller(const Platform& platform, const Value& scenario, const DrillPlan& plan)
      : platform_(platform), scenario_(scenario), plan_(plan), result_(platform.describe(scenario)) {}

  Result<DrillResult> run() && {
    if (result_.workloads.empty()) return std::move(result_);
    const std::vector<std::string>& trials = plan_.trials.empty() ? platform_.trials : plan_.trials;
    const auto runs = run_trials(scenario_, trials, "");
    if (!runs) return runs.error();
    for (const std::string& trial : trials) add_trial(trial, *runs);
    const std::map<Key, Fix> fixes = proven_fixes(*runs, trials);
    for (const TrialRun& run : *runs) {
      for (const Symptom& symptom : run.seen.symptoms) {
        Occurrence occurrence = symptom.at;
        occurrence.fix.reset();
        if (const auto fix = fixes.find(key_of(symptom)); fix != fixes.end()) {
          occurrence.fix = fix->second;
          occurrence.question.clear();
        }
        result_.add(symptom.rule, symptom.what, std::move(occurrence));
      }
    }
    result_.sort_by_harm();
    return std::move(result_);
  }

 private:
  // ---- runs

  /// The variants are those of the scenario as it was given, so a fix meets the same runs as its finding.
  std::vector<TrialRun> planned_runs(const std::vector<std::string>& trials) const {
    std::vector<TrialRun> out;
    for (const std::string& trial : trials) {
      const std::vector<std::string> all = platform_.variants_of(scenario_, trial);
      const std::size_t variants = std::min(all.size(), kMostTargets);
      for (std::uint64_t seed = 1; variants > 0 && (seed - 1) * variants < plan_.runs; ++seed) {
        for (std::size_t i = 0; i < variants; ++i) out.push_back({trial, all[i * all.size() / variants], seed});
      }
    }
    return out;
  }

  Result<std::vector<TrialRun>> run_trials(const Value& scenario, const std::vector<std::string>& trials,
                                           std::string_view purpose) const {
    std::vector<TrialRun> runs = planned_runs(trials);
    Value description = Value::Map{{"scenario", scenario}};
    for (const TrialRun& run : runs)
      tree::append(description, "runs", Value::Map{{"variant", run.variant}, {"seed", cli::number_value(run.seed)}});
    std::optional<Error> mistake;
    const auto read = [&](std::uint64_t number, const Value& observation) {
      TrialRun& run = runs[number];
      if (plan_.progress) plan_.progress(fmt::format("{}{}: {} of {} runs", run.trial, purpose, number + 1, runs.size()));
      mistake = mistake_in(observation, run.variant);
      if (!mistake) examine(scenario, observation, run);
      return !mistake;
    };
    const cli::Job job{.task = platform_task(platform_, description, plan_.registry), .describe = [&] { return description; }};
    cli::run_in_order(job, runs.size(), plan_.jobs, plan_.ranks, read);
    if (mistake) return *mistake;
    return runs;
  }

  void examine(const Value& scenario, const Value& observation, TrialRun& out) const {
    out.seen = platform_.examine(scenario, out.variant, tree::at(observation, "figures"));
    for (const ClaimReport& claim : claims_at(observation, "claims")) {
      const std::vector<std::string>& explained = platform_.explained_claims;
      if (claim.status == ClaimStatus::violated && claim.kind != "promise" &&
          std::count(explained.begin(), explained.end(), claim.name) == 0)
        add_violation(Rule::claim_violated, claim, claim.node, out.seen);
    }
    for (const ClaimReport& promise : claims_at(observation, "promises")) {
      const Value* stated = tree::at(scenario, "promises").find(promise.name.substr(promise.name.find('.') + 1));
      const std::string measure = stated == nullptr ? "" : tree::text(*stated, "measure");
      if (promise.status == ClaimStatus::violated) add_violation(Rule::promise_violated, promise, measure, out.seen);
      if (promise.status == ClaimStatus::not_judged) out.unjudged.push_back(promise);
    }
    for (Symptom& symptom : out.seen.symptoms) {
      Evidence& evidence = symptom.at.evidence.front();
      evidence.trial = out.trial;
      evidence.variant = out.variant;
      evidence.seed = out.seed;
    }
  }

  /// It goes to the workload with whose name `about` begins, and else to the first. So it has one place in all runs.
  void add_violation(Rule rule, const ClaimReport& claim, const std::string& about, Sighting& seen) const {
    std::size_t workload = 0;
    std::size_t longest = 0;
    for (std::size_t i = 0; i < result_.workloads.size(); ++i) {
      const std::string& name = result_.objects[result_.workloads[i].object].name;
      if (name.size() <= longest || !(about.starts_with(name + ".") || about.starts_with(name + "-"))) continue;
      workload = i;
      longest = name.size();
    }
    const bool promised = rule == Rule::promise_violated;
    seen.symptoms.push_back(
        {rule,
         claim.name + " is violated.",
         {.workload = workload,
          .object = result_.workloads[workload].object,
          .evidence = {{.detail = claim.message, .harm = harm_in(seen.cells[workload])}},
          .rests_on = promised ? std::vector<std::string>() : platform_.premises,
          .question = promised ? "Must the promise hold in this trial too?" : "Can this happen to your system?"}});
  }

  void add_trial(const std::string& trial, const std::vector<TrialRun>& runs) {
    TrialResult& out = result_.trials.emplace_back(TrialResult{trial, 0, std::vector<Cell>(result_.workloads.size())});
    for (const TrialRun& run : runs) {
      if (run.trial != trial) continue;
      ++out.runs;
      for (std::size_t i = 0; i < out.cells.size(); ++i) keep_worst(out.cells[i], run.seen.cells[i]);
      for (const ClaimReport& promise : run.unjudged)
        result_.caveats.add_not_checked(
            {.what = promise.name + " in the trial " + trial, .why = promise.message, .asked_for = true});
    }
    if (out.runs == 0) {
      result_.caveats.add_not_checked({"the trial " + trial, "it does not apply to these files", plan_.asked_for});
      return;
    }
    if (const std::string assumption = platform_.assumption_of(trial); !assumption.empty())
      result_.caveats.add_assumed({.what = assumption});
    if (const std::size_t all = platform_.variants_of(scenario_, trial).size(); all > kMostTargets)
      result_.caveats.add_not_checked({.what = fmt::format("the trial {} for {} of {} services", trial, all - kMostTargets, all),
                                       .why = fmt::format("a trial hits at most {}", kMostTargets)});
  }

  static void keep_worst(Cell& worst, const Cell& cell) {
    if (cell.failed >= worst.failed) {
      worst.failed = cell.failed;
      worst.requests = cell.requests;
    }
    worst.down_ms = std::max(worst.down_ms, cell.down_ms);
    worst.restarts = std::max(worst.restarts, cell.restarts);
    worst.ended = worst.ended && cell.ended;
  }

  // ---- fixes

  /// By symptom: its own fix, and then those of the symptoms that it has uncovered.
  using Attempts = std::map<Key, std::vector<Symptom>>;

  bool is_accepted(const Symptom& it) const {
    if (!plan_.accepted) return false;
    return plan_.accepted(it.rule, result_.objects[it.at.object]) ||
           plan_.accepted(it.rule, result_.objects[result_.workloads[it.at.workload].object]);
  }

  /// Drops each fix that did not help or did harm, and extends those after which a service fails for its next reason.
  /// False: all have held.
  static bool revise(Attempts& attempts, const std::map<Key, Symptom>& before, const std::map<Key, Symptom>& after) {
    bool revised = false;
    for (const auto& [key, symptom] : after) {
      const auto known = before.find(key);
      const bool is_new = known == before.end() || (symptom.at.is_error() && !known->second.at.is_error());
      const auto tried_it = [&wanted = key](const auto& attempt) {
        return std::any_of(attempt.second.begin(), attempt.second.end(), [&](const Symptom& it) { return key_of(it) == wanted; });
      };
      if (std::erase_if(attempts, tried_it) > 0) {
        revised = true;
      } else if (is_new) {
        revised = true;
        answer_for(attempts, symptom);
      }
    }
    return revised;
  }

  /// A new symptom is laid to the fixes that act on its workload. If there is none, it is laid to all.
  static void answer_for(Attempts& attempts, const Symptom& fresh) {
    const auto is_near = [&](const auto& attempt) {
      const Symptom& it = attempt.second.front();
      return it.at.workload == fresh.at.workload || std::count(it.involves.begin(), it.involves.end(), fresh.at.workload) > 0;
    };
    const auto near = std::find_if(attempts.begin(), attempts.end(), is_near);
    if (fresh.repair && !attempts.empty()) {
      (near == attempts.end() ? attempts.begin() : near)->second.push_back(fresh);
    } else if (std::erase_if(attempts, is_near) == 0) {
      attempts.clear();
    }
  }

  static Fix joined(const std::vector<Symptom>& steps) {
    Fix out = *steps.front().at.fix;
    for (const Symptom& step : steps) {
      const Fix& fix = *step.at.fix;
      if (std::count(out.changes.begin(), out.changes.end(), fix.changes.front()) > 0) continue;
      out.text += "; and " + fix.text;
      out.changes.insert(out.changes.end(), fix.changes.begin(), fix.changes.end());
    }
    return out;
  }

  /// With all of these together, no trial has their symptoms, and none has a new one.
  std::map<Key, Fix> proven_fixes(const std::vector<TrialRun>& runs, const std::vector<std::string>& trials) {
    std::map<Key, Symptom> before = symptoms_in(runs);
    Attempts attempts;
    for (const auto& [key, symptom] : before) {
      if (symptom.repair && !is_accepted(symptom)) attempts[key] = {symptom};
    }
    if (!attempts.empty() && trials != platform_.trials) {
      const auto all = run_trials(scenario_, platform_.trials, " for the fixes");
      if (!all) return {};
      before = symptoms_in(*all);
    }
    for (int attempt = 0; attempt < kMostAttempts && !attempts.empty(); ++attempt) {
      Value changed = scenario_;
      for (const auto& [key, steps] : attempts) {
        for (const Symptom& step : steps) step.repair(changed);
      }
      const auto after = run_trials(changed, platform_.trials, " with the fixes");
      if (!after) break;
      if (revise(attempts, before, symptoms_in(*after))) continue;
      result_.fix_runs = after->size();
      std::map<Key, Fix> out;
      for (const auto& [key, steps] : attempts) out[key] = joined(steps);
      return out;
    }
    return {};
  }

  const Platform& platform_;
  const Value& scenario_;
  const DrillPlan& plan_;
  DrillResult result_;
};

}  // namespace
}  // namespace platform

Result<DrillResult> drill_platform(const Platform& platform, const Value& scenario, const DrillPlan& plan) {
  return platform::Driller(platform, scenario, plan).run();
}

cli::Task platform_task(const Platform& platform, const Value& description, const Registry& registry) {
  return {.run = [&](const cli::Ticket& ticket) {
    const Value& order = tree::items(description, "runs").at(ticket.number);
    return platform::observe(platform, tree::at(description, "scenario"), tree::text(order, "variant"),
                             cli::number_at(order, "seed"), registry);
  }};
}

}  // namespace sim::drill
