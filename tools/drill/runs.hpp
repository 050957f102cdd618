// Runs: the seeds of one trial, and what each showed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/platform/kubernetes/control/store.hpp"
#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/run.hpp"

namespace sim::cli {
class Ranks;
}

namespace sim::drill {

namespace kubernetes = protocols::kubernetes;

/// What one workload went through in a run: its row of the measure `workloads`.
struct WorkloadOutcome {
  // At the end.
  std::int64_t desired = 0;
  std::int64_t ready = 0;
  std::int64_t updated = 0;
  std::int64_t terminating = 0;
  bool at_rest = true;
  kubernetes::Obstacles obstacles{};  ///< of all its pods
  std::string message{};              ///< of the scheduler or a kubelet. It is for people: `obstacles` decides
  std::string job_failure{};          ///< the reason of a Job that has failed
  // During the run.
  bool rested = true;  ///< false: it never had all its pods
  std::int64_t least_ready = 0;
  std::int64_t down_ms = 0;                             ///< none of its own pods served
  std::map<std::string, std::int64_t> service_down_ms;  ///< no pod of any workload served, by the key of each of its Services
  std::map<std::int64_t, std::int64_t> short_ms;        ///< the time with so many pods serving, while it wanted more
  std::int64_t requests = 0;
  std::int64_t failed = 0;
  std::map<kubernetes::Fate, std::int64_t> failures;
  std::map<kubernetes::Fate, std::int64_t> failures_in_outage;  ///< those of them that an outage of the Service explains
  std::map<kubernetes::RestartCause, std::int64_t> restarts;
  std::int64_t evictions_refused = 0;

  /// The longest outage of any of its Services. Without a Service, the time in which none of its own pods served.
  std::int64_t outage_ms() const;
  /// The time in which fewer pods served.
  std::int64_t ms_below(std::int64_t pods) const;
  std::int64_t failed_for(kubernetes::Fate fate) const;
  /// Without those that an outage explains.
  std::int64_t failed_while_up(kubernetes::Fate fate) const;
  std::int64_t restarts_for(kubernetes::RestartCause cause) const;
  std::int64_t all_restarts() const;
};

/// A workload with a pod that an unfinished drain waits for, or that no drain could evict.
struct Holdup {
  std::string workload;
  bool awaited = false;  ///< false: the drain has not come to that pod
  bool blocks = false;   ///< false: the wait would end by itself
  std::optional<kubernetes::RefusalCause> refusal{};
  std::string budget{};  ///< as Key::text()
  std::string other{};   ///< the workload without a scale, or the second budget
};

struct Outcome {
  std::string variant;  ///< the value of `trial` that repeats it
  std::uint64_t seed = 0;
  std::map<std::string, WorkloadOutcome> workloads{};
  std::map<std::string, std::map<kubernetes::Fate, std::int64_t>> failures_by_host{};  ///< "web", "shop/web"
  bool drained = true;                                                                 ///< no drain is under way at the end
  std::vector<Holdup> holdups{};
  bool cut_short = false;   ///< a claim has ended the run, so its last state tells nothing
  std::string violation{};  ///< "claim: message", of an image that is a system
  std::vector<ClaimReport> promises{};

  /// An empty one if the run does not know it.
  const WorkloadOutcome& of(const std::string& workload) const;
};

/// A trial's scenario for one node, zone or dependency.
struct Variant {
  std::string name;
  Value scenario;
};

/// Whether an image of the scenario is a system with claims of its own.
bool runs_systems(const Value& scenario);

struct RunOrder {
  const Variant* variant = nullptr;
  std::uint64_t seed = 0;
};

struct Runner {
  const Registry& registry;
  unsigned jobs = 1;
  std::function<void(std::size_t done, std::size_t all)> progress;
  cli::Ranks* ranks = nullptr;
  std::uint64_t runs = 0;  ///< the least number of runs of a trial that is given by its name
};

}  // namespace sim::drill
