// Shrink: makes a failing run as small as possible. It always fails by the same claim.
//
// There are three stages, and each candidate is judged by a run. The first simplifies the scenario: fewer clients, nodes and
// faults, a simpler network, other seeds. The second leaves out faults that the seed planned. The third leaves out single timers
// and messages, as far as the systems tolerate that. The result is a scenario, a seed and decisions, as in a bundle. It is
// deterministic: the same case and budget give the same result.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/scenario/run.hpp"

namespace sim {

/// A case to run.
struct ShrinkCase {
  Scenario scenario;
  std::uint64_t seed = 0;
  Decisions decisions;
};

/// The size of a run, up to its violation.
struct RunSize {
  std::uint64_t nodes = 0;  ///< number of nodes, without the clients
  std::uint64_t clients = 0;
  std::uint64_t events = 0;
  std::uint64_t delivered = 0;  ///< number of delivered messages
  std::uint64_t timers = 0;     ///< number of fired timers
  std::uint64_t faults = 0;     ///< number of faults with an effect, and of their ends
  Duration virtual_time{};

  friend bool operator==(const RunSize&, const RunSize&) = default;
};

/// Is asked before each run whether to continue.
class ShrinkWatcher {
 public:
  ShrinkWatcher() = default;
  virtual ~ShrinkWatcher() = default;
  /// `stage` is the current stage ("timers and messages"). So far `runs` runs were tried, and the smallest failing one has the
  /// size `best`. Return false to stop with that one.
  virtual bool go_on(std::string_view stage, const RunSize& best, std::uint64_t runs) = 0;
  /// The share of the time that is used already, in thousandths. It limits each stage, so that time is left for the later ones.
  /// 0: there is no time limit.
  virtual std::uint64_t used() const { return 0; }

 protected:
  ShrinkWatcher(const ShrinkWatcher&) = default;
  ShrinkWatcher& operator=(const ShrinkWatcher&) = default;
};

/// Limits for the work.
struct ShrinkOptions {
  std::uint64_t runs = 1'000'000;  ///< maximum number of runs
  std::uint64_t seeds = 3'000;     ///< maximum number of seeds for one change of the scenario
  /// Maximum number of events in all runs, if there is no time limit. A little more may be used to make the last result 1-minimal.
  std::uint64_t work = 100'000'000;
  ShrinkWatcher* watcher = nullptr;  ///< nullptr: no watcher
  /// true: a correct program must hold in the smaller run too. So the scenario only gets fewer parts. There is still a client, each
  /// fault keeps its time, and no message or timer is left out. For programs without a correct version to compare with.
  bool fair = false;
  /// true: any violation of the claim will do, which may give a smaller run. Otherwise it must have the same signature.
  bool any_cause = false;
  bool keeps_nodes = false;  ///< each system keeps its number of nodes
  bool keeps_seed = false;
};

/// The result of shrinking.
struct Shrunk {
  ShrinkCase smallest;
  std::string claim;  ///< full name of the violated claim
  RunSize before;
  RunSize after;
  std::uint64_t runs = 0;
  bool complete = false;  ///< nothing more can be left out; false: stopped by the budget or the watcher
  /// The scenario has mutants, but the same run fails without them. So the small run may show another bug.
  bool also_without_mutants = false;
};

/// Shrinks a case. Error: it violates no claim. `registry` must be the one that the scenario was read with.
Result<Shrunk> shrink(ShrinkCase failing, const Registry& registry, const ShrinkOptions& options);

}  // namespace sim
