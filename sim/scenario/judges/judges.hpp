// Judges: all judges of one run. Each owns its state, and is copied with the run. None changes the world.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/scenario/judges/agenda.hpp"
#include "sim/scenario/judges/assertions.hpp"
#include "sim/scenario/judges/conformance.hpp"
#include "sim/scenario/judges/early_end.hpp"
#include "sim/scenario/judges/fault_log.hpp"
#include "sim/scenario/judges/histories.hpp"
#include "sim/scenario/judges/invariants.hpp"
#include "sim/scenario/judges/liveness.hpp"
#include "sim/scenario/judges/measures.hpp"
#include "sim/scenario/judges/promises.hpp"
#include "sim/scenario/judges/storms.hpp"

namespace sim::verdicts {

/// The claim that a storm or an interruption leaves undecided. A report has it only then.
inline constexpr const char* kRunEndsClaim = "run.ends";
/// The same for a run in which no operation has succeeded.
inline constexpr const char* kSuccessClaim = "clients.succeed";

class Judges {
 public:
  Judges(const Scenario& scenario, const Run::Options& options)
      : agenda_(options.asks_all), liveness_(scenario), promises_(scenario) {}

  /// Groups of the scenario come first, in its order. Groups that begin during the run follow.
  void add_group(const Run& run, std::uint32_t group);
  /// After each event.
  void see(const Run& run);
  /// The run has had all its time. `last_event`: the time of its last event.
  void see_end(const Run& run, Time last_event) { liveness_.see_end(run, last_event, standing_); }
  bool is_decided(const Run& run) { return early_end_.is_decided(run); }
  /// Ends the run as undecided.
  void stop(Undecided why);
  void forget_claims();

  const Standing& standing() const { return standing_; }
  const FaultLog& faults() const { return faults_; }
  const HistoryJudge& histories() const { return histories_; }
  const Measures& measures() const { return measures_; }
  std::vector<ClaimReport> promises(const Run& run) const { return promises_.reports(run, early_end_.end(run.scenario())); }

  /// Adds their findings and caveats to a report that has the figures of the run.
  void complete(const Run& run, Report& report) const;

 private:
  void ask_claims(const Run& run);
  void hear(const Run& run);
  void look_for_storm(const Run& run);
  std::vector<ClaimReport> claims(const Run& run) const;

  Standing standing_;
  Agenda agenda_;
  InvariantJudge invariants_;
  LivenessJudge liveness_;
  std::uint32_t declared_claims_ = 0;  // of these two judges
  ConformanceJudge conformance_;
  AssertionJudge assertions_;
  HistoryJudge histories_;
  PromiseJudge promises_;
  StormJudge storms_;
  EarlyEnd early_end_;
  std::optional<Undecided> stopped_;

  Measures measures_;
  FaultLog faults_;
  std::vector<Remark> remarks_;
};

}  // namespace sim::verdicts
