// Survey: the runs of one scenario in the trials, and their causes. A drill has one for the manifests, and one for each set of
// fixes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/drill/causes.hpp"
#include "tools/drill/drill.hpp"

namespace sim::drill {

struct TrialRuns {
  std::vector<Variant> variants{};  ///< none: the trial does not apply
  manifests::Assumptions assumptions{};
  std::uint64_t seeds = 0;  ///< each variant has run with the seeds from 1 to this
  std::vector<Outcome> outcomes{};
  std::vector<Cause> causes{};  ///< without those of the wiring. Each has its `what`
};

class Survey {
 public:
  /// No object of the scenario is owned by another. `label` is for the line of progress.
  Survey(Value scenario, const DrillPlan& plan, std::string label);

  /// Runs those of these trials that have not run yet. A trial in `least_seeds` gets at least so many.
  std::optional<Error> take(const std::vector<manifests::Trial>& trials,
                            const std::map<manifests::Trial, std::uint64_t>& least_seeds = {});

  const Value& scenario() const { return scenario_; }
  const Value::List& objects() const;
  const manifests::App& app() const { return app_; }
  std::vector<manifests::Trial> taken() const;
  /// The trial must have been taken; for the examination, it must apply too.
  const TrialRuns& of(manifests::Trial trial) const { return trials_.at(trial); }
  Examination examination(manifests::Trial trial) const;

 private:
  std::optional<Error> run_up_to(const std::map<manifests::Trial, std::uint64_t>& seeds);
  std::uint64_t max_seeds(manifests::Trial trial) const;
  void examine(manifests::Trial trial);
  bool may_show_more(manifests::Trial trial) const;
  bool has_found(std::size_t workload, Rule rule) const;

  Value scenario_;
  const DrillPlan& plan_;
  std::string label_;
  manifests::App app_;
  manifests::Images images_;
  std::map<manifests::Trial, TrialRuns> trials_;
};

/// The path to the list of objects in a scenario.
std::string objects_path(const Value& scenario);
std::vector<manifests::Trial> all_trials();
bool names_trial(const DrillPlan& plan, manifests::Trial trial);

}  // namespace sim::drill
