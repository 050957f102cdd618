#include "tools/drill/survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "tools/drill/game_day.hpp"
#include "tools/drill/risks.hpp"

namespace sim::drill {

using manifests::Trial;

std::string objects_path(const Value& scenario) { return manifests::control_path(scenario) + "/config/objects"; }

std::vector<Trial> all_trials() {
  std::vector<Trial> out;
  out.reserve(manifests::kTrials.size());
  for (std::size_t i = 0; i < manifests::kTrials.size(); ++i) out.push_back(static_cast<Trial>(i));
  return out;
}

bool names_trial(const DrillPlan& plan, Trial trial) {
  const auto is_it = [&](const std::string& name) { return manifests::trial_named(name) == trial; };
  return std::any_of(plan.trials.begin(), plan.trials.end(), is_it);
}

Survey::Survey(Value scenario, const DrillPlan& plan, std::string label)
    : scenario_(std::move(scenario)),
      plan_(plan),
      label_(std::move(label)),
      app_(objects()),
      images_(manifests::images_of(tree::items(scenario_, manifests::control_path(scenario_) + "/config/images"))) {}

const Value::List& Survey::objects() const { return tree::items(scenario_, objects_path(scenario_)); }

std::vector<Trial> Survey::taken() const {
  std::vector<Trial> out;
  out.reserve(trials_.size());
  for (const auto& [trial, runs] : trials_) out.push_back(trial);
  return out;
}

Examination Survey::examination(Trial trial) const {
  const TrialRuns& runs = of(trial);
  assert(!runs.outcomes.empty());
  return {trial, app_, images_, runs.assumptions, runs.outcomes};
}

// The trials run in common batches, so that all threads have work. What runs does not depend on the threads.
std::optional<Error> Survey::take(const std::vector<Trial>& trials, const std::map<Trial, std::uint64_t>& least_seeds) {
  std::map<Trial, std::uint64_t> seeds;
  for (const Trial trial : trials) {
    if (trials_.contains(trial)) continue;
    auto variants = variants_for(scenario_, manifests::name_of(trial), plan_.asked_for && names_trial(plan_, trial));
    if (!variants) return variants.error();
    TrialRuns& runs = trials_[trial];
    runs.variants = *std::move(variants);
    if (runs.variants.empty()) continue;
    runs.assumptions = manifests::assumptions_of(runs.variants.front().scenario, app_);
    seeds[trial] = least_seeds.contains(trial) ? least_seeds.at(trial) : 1;
  }
  while (!seeds.empty()) {
    if (std::optional<Error> error = run_up_to(seeds)) return error;
    std::erase_if(seeds,
                  [&](const auto& it) { return it.second >= max_seeds(it.first) || !(plan_.all_runs || may_show_more(it.first)); });
    for (auto& [trial, count] : seeds) count = plan_.all_runs ? max_seeds(trial) : std::min(2 * count, max_seeds(trial));
  }
  return std::nullopt;
}

std::uint64_t Survey::max_seeds(Trial trial) const {
  const std::uint64_t variants = of(trial).variants.size();
  return (plan_.runs + variants - 1) / variants;
}

std::optional<Error> Survey::run_up_to(const std::map<Trial, std::uint64_t>& seeds) {
  std::vector<RunOrder> orders;
  std::vector<Trial> owners;
  for (const auto& [trial, count] : seeds) {
    TrialRuns& runs = trials_.at(trial);
    for (; runs.seeds < count; ++runs.seeds) {
      for (const Variant& variant : runs.variants) orders.push_back({&variant, runs.seeds + 1});
    }
    owners.resize(orders.size(), trial);
  }
  if (orders.empty()) return std::nullopt;
  const auto say = [&](std::size_t done, std::size_t all) {
    const std::string_view trial = manifests::name_of(owners[std::min(done, all - 1)]);
    if (plan_.progress) plan_.progress(fmt::format("trial {}{}: {} of {} runs", trial, label_, done, all));
  };
  auto outcomes = Runner{plan_.registry, plan_.jobs, say, plan_.ranks}.run(orders);
  if (!outcomes) return outcomes.error();
  for (std::size_t i = 0; i < orders.size(); ++i) trials_.at(owners[i]).outcomes.push_back(std::move((*outcomes)[i]));
  for (const auto& [trial, count] : seeds) examine(trial);
  return std::nullopt;
}

void Survey::examine(Trial trial) {
  const Examination exam = examination(trial);
  std::vector<Cause> causes = stated_causes(exam, scenario_);
  for (std::size_t workload = 0; workload < app_.workloads.size(); ++workload) {
    // In drain-crashes, the trial itself keeps the pods from becoming ready.
    const bool starts = trial == Trial::drain_crashes || exam.outcomes.front().of(app_.workloads[workload].key).rested;
    if (manifests::is_game_day(trial) && !starts) continue;
    for (Cause& cause : manifests::is_game_day(trial) ? game_day_causes(exam, workload) : causes_of(exam, workload))
      causes.push_back(std::move(cause));
  }
  if (trial == Trial::start) {
    std::vector<Cause> known = wiring_causes(exam);
    known.insert(known.end(), causes.begin(), causes.end());
    for (Cause& cause : unexplained_failures(exam, known)) causes.push_back(std::move(cause));
  }
  for (Cause& cause : causes) {
    if (cause.what.empty()) cause.what = info_of(cause.rule).description;
  }
  trials_.at(trial).causes = std::move(causes);
}

bool Survey::has_found(std::size_t workload, Rule rule) const {
  const auto is_it = [&](const Cause& cause) { return cause.workload == workload && cause.rule == rule; };
  return std::any_of(trials_.begin(), trials_.end(),
                     [&](const auto& it) { return std::any_of(it.second.causes.begin(), it.second.causes.end(), is_it); });
}

// A seed decides where pods land, and which of two close events comes first. So a further one is worth its time only if a workload
// lacks a safeguard against such luck, and no run has shown that yet.
bool Survey::may_show_more(Trial trial) const {
  if (runs_systems(scenario_) || tree::has(scenario_, "promises")) return true;
  for (std::size_t i = 0; i < app_.workloads.size(); ++i) {
    for (const Rule rule : risks_by_luck(examination(trial), i)) {
      if (!has_found(i, rule)) return true;
    }
  }
  return false;
}

}  // namespace sim::drill
