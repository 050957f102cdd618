// Causes: from what the runs of a trial measured to the field that is to blame, what that rests on, and the changes that may fix
// it.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/drill/result.hpp"
#include "tools/drill/runs.hpp"
#include "tools/manifests/app.hpp"
#include "tools/manifests/assumptions.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::drill {

using Cure = Fix;

struct Cause {
  Rule rule{};
  std::string what{};  ///< one sentence, the same for all workloads. Empty: the description of the rule
  std::size_t workload = kNoWorkload;
  std::size_t object = 0;
  std::string pointer{};
  /// To be tried in this order. None may do harm that a simulation cannot see: see remedies.hpp.
  std::vector<Fix> fixes{};
  std::string question{};  ///< for the report, if no fix holds
  std::vector<std::string> rests_on{};
  std::size_t run = 0;   ///< the one that shows it best
  std::string detail{};  ///< what that run showed
  Harm harm{};
  bool in_pods = false;                 ///< the pods at its end show it, and not its requests
  bool in_files = false;                ///< the objects alone decide it, so every trial has it
  bool joins_fixes = false;             ///< if another fix uncovers it, its own fix becomes a part of that one
  std::vector<std::size_t> involves{};  ///< other workloads on which its fixes act
};

/// The runs of one trial, and what they were made of.
struct Examination {
  manifests::Trial trial;
  const manifests::App& app;
  const manifests::Images& images;            ///< of the scenario, without those that the trial adds
  const manifests::Assumptions& assumptions;  ///< of the trial's scenario
  const std::vector<Outcome>& outcomes;       ///< never empty

  /// Sets `run`, `harm` and `detail` by the run in which the cause's workload came to most harm. False: it came to none.
  bool weigh(Cause& cause, const std::function<Harm(const WorkloadOutcome&)>& harm_in) const;
  /// Adds the phrase to `rests_on`, if that was assumed.
  void rest_on(Cause& cause, manifests::Assumed what, std::string_view subject = {}) const;
  /// Adds what it takes for requests to reach the cause's workload: its Service, and a load or calls.
  void rest_on_requests(Cause& cause) const;
  /// The same for harm that any load would meet. It adds nothing if the manifests ask that the workload's Service stays up.
  void rest_on_any_request(Cause& cause) const;
};

/// For a trial that is not of the game day. Harm that no setting can prevent has no cause: requests to a node that was just lost,
/// or beyond the capacity in a burst.
std::vector<Cause> causes_of(const Examination& exam, std::size_t workload);

/// Services, probes, budgets, autoscalers and claims that lead nowhere. They are the same in every trial.
std::vector<Cause> wiring_causes(const Examination& exam);
/// The part of them that is about autoscalers.
std::vector<Cause> autoscaler_causes(const Examination& exam);
/// The part that is about the quantities and hooks of containers.
std::vector<Cause> container_causes(const Examination& exam, std::size_t workload);

/// The parts of causes_of(), by subject.
std::vector<Cause> restart_causes(const Examination& exam, std::size_t workload);
std::vector<Cause> drain_causes(const Examination& exam, std::size_t workload);
std::vector<Cause> standstill_causes(const Examination& exam, std::size_t workload);
std::vector<Cause> outage_causes(const Examination& exam, std::size_t workload);
std::vector<Cause> request_causes(const Examination& exam, std::size_t workload);

/// The failed requests that none of the `known` causes explains, and the same for other harm. With these, none passes in silence.
std::vector<Cause> unexplained_failures(const Examination& exam, const std::vector<Cause>& known);
std::vector<Cause> unexplained_harm(const Examination& exam, const std::vector<Cause>& known);

/// Violated claims and broken promises.
std::vector<Cause> stated_causes(const Examination& exam, const Value& scenario);

/// A cause in the workload's own object.
Cause cause_in(const Examination& exam, std::size_t workload, Rule rule, std::string pointer);
/// The container that gets its requests has no readiness probe and no startup probe.
bool lacks_readiness(const manifests::Workload& workload);
bool has_written_nodes(const Examination& exam);
/// Whether the scheduler has found one of these.
bool keeps_from_nodes(const kubernetes::Obstacles& obstacles);
/// "2 of 3 ready and 1 updated; 0/3 nodes are available: ..."
std::string state_in_words(const WorkloadOutcome& seen);
/// These are not weighed yet. The last needs keeps_from_nodes().
Cause contested_volume(const Examination& exam, std::size_t workload);
Cause no_readiness_cause(const Examination& exam, std::size_t workload);
Cause no_node_cause(const Examination& exam, std::size_t workload, const kubernetes::Obstacles& obstacles);

/// Whether the workload came to rest, and holds up no drain.
bool has_ended(const Outcome& outcome, const manifests::Workload& workload);

}  // namespace sim::drill
