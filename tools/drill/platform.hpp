// The drill of a platform other than Kubernetes. A Platform has the trials, and names what a run shows. The rest is the same for
// all: seeds, claims, promises, and the proof of the fixes.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/drill/drill.hpp"
#include "tools/sweep/job.hpp"

namespace sim::drill {

/// What is wrong in one run.
struct Symptom {
  Rule rule{};
  std::string what{};
  /// It has a question and one evidence, of which the platform fills the detail and the harm. Its fix is not proven yet.
  Occurrence at{};
  /// Makes that fix in a scenario.
  std::function<void(Value& scenario)> repair{};
  /// Other workloads on which that fix acts.
  std::vector<std::size_t> involves{};
};

/// What one run showed.
struct Sighting {
  std::vector<Cell> cells{};  ///< by workload
  std::vector<Symptom> symptoms{};
};

struct Platform {
  std::vector<std::string> trials;
  std::vector<std::string> (*variants_of)(const Value& scenario, std::string_view trial);
  Result<Value> (*with_trial)(Value scenario, const std::string& variant);
  /// A result with the objects and the workloads.
  DrillResult (*describe)(const Value& scenario);
  /// What a trial assumes. It may be empty.
  std::string (*assumption_of)(std::string_view trial);
  /// The figures of a run that has ended, as plain data. `scenario` is the one without the trial.
  Value (*measure)(const Value& scenario, const Run& run, const Report& report);
  /// What those figures show.
  Sighting (*examine)(const Value& scenario, const std::string& variant, const Value& figures);
  /// Claims whose violation `examine` explains.
  std::vector<std::string> explained_claims{};
  /// What the violation of any other claim rests on.
  std::vector<std::string> premises{};
};

Result<DrillResult> drill_platform(const Platform& platform, const Value& scenario, const DrillPlan& plan);
/// For a worker: the task of a job that drill_platform() has described. All three must outlive it.
cli::Task platform_task(const Platform& platform, const Value& description, const Registry& registry);

/// For a scenario with a system of `container`.
const Platform& compose_platform();
/// For one with a system of `serverless` that is Knative.
const Platform& knative_platform();

}  // namespace sim::drill
