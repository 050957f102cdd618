// Run: one seed of one scenario, and the report of the result. A run steps the world, and shows each event to its judges.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/attention.hpp"
#include "sim/check/caveats.hpp"
#include "sim/check/limit.hpp"
#include "sim/check/remark.hpp"
#include "sim/consistency/question.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/deadline.hpp"
#include "sim/scenario/decisions.hpp"
#include "sim/scenario/kept_histories.hpp"
#include "sim/scenario/requests.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::verdicts {
struct Failure;  // sim/check/failure.hpp
class Judges;
}  // namespace sim::verdicts

namespace sim {

/// The usual bound of clients.progress: after faults stop, each client that sends requests must get answers, with no longer gap
/// than this.
inline constexpr Duration kProgressWithin = 5_s;

/// The state of a claim.
enum class ClaimStatus : std::uint8_t {
  holds,  ///< always: never violated; eventually: became true in time; history: valid
  violated,
  reached,      ///< sometimes
  not_reached,  ///< sometimes: not in this run; a sweep asks for at least one run
  not_judged,   ///< eventually: no quiet time, or no evidence; history: no operation succeeded; or the run ended early
  undecided,    ///< it has met a limit of Faultline: see ClaimReport::limit
};
SIM_DESCRIBE_ENUM(ClaimStatus, holds, violated, reached, not_reached, not_judged, undecided)

/// The result of one claim in a run.
struct ClaimReport {
  std::string name;  ///< full name: "raft.election-safety"
  std::string kind;  ///< always, sometimes, eventually, history or promise
  ClaimStatus status{};
  std::string message;  ///< violated, undecided or slow: one sentence with the values
  Time at{};            ///< when it was violated or reached
  EventId event{};
  std::string node;                                    ///< the node where it happened; empty if it is not a single one
  Duration took{};                                     ///< of a claim that holds, but was slow: its longest wait. Otherwise 0
  std::string why_slow{};                              ///< of such a claim: how long it took, and why it may
  std::shared_ptr<const verdicts::Failure> failure{};  ///< if it is violated. `message` is made from it
  verdicts::Limit limit{};                             ///< if it is undecided
};

/// The clients' figures. They count completed operations, unless a comment says otherwise.
struct ClientReport {
  std::uint64_t invoked = 0;
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;  ///< given up, or still open at the end
  Duration p50{};
  Duration p99{};
  Duration max{};
  std::uint64_t per_second = 0;          ///< completed operations per second, over the whole virtual time
  std::vector<std::uint64_t> over_time;  ///< completed operations in each of kParts equal parts of the run
  static constexpr std::size_t kParts = 50;
};

/// The result of a measure.
struct MeasureReport {
  std::string name;  ///< full name: "gossip.residue"
  std::string doc;
  Value value;
};

/// One line of the log of faults.
struct FaultReport {
  Time at{};
  std::string text;
  bool names_files = false;  ///< it says at which call a crash fell, or what a disk has lost
};

/// Everything that `simulate run` prints, except wall-clock time.
struct Report {
  std::uint64_t seed = 0;
  std::vector<ClaimReport> claims;
  ClientReport clients;
  Counters counters;
  std::vector<std::string> choices;  ///< decisions of the seed for the whole run: swarm, atlas, core, rare paths
  std::vector<FaultReport> faults;
  std::vector<Mark> marks;              ///< of all systems, with each name once
  std::vector<MeasureReport> measures;  ///< filled only on request, from Run::measures()
  std::uint64_t digest = 0;
  Duration virtual_time{};
  check::Caveats caveats{};
  Unpromised unpromised{};
  bool spared = false;                      ///< a fault at time 0 has not hit messages that nodes sent when they started
  std::uint64_t in_flight = 0;              ///< messages that had not arrived when the run ended
  std::vector<verdicts::Remark> remarks{};  ///< what its nodes have told about the worth of the run, each once

  /// The slow claim that took longest, or nullptr.
  const ClaimReport* slowest() const;
  /// The first violated claim, or nullptr.
  const ClaimReport* violation() const;
  /// The first claim that this limit has left undecided, or nullptr.
  const ClaimReport* stopped_by(verdicts::Limit limit) const;
  /// Whether the run judged any claim: one held, was violated or reached, or was undecided.
  bool judged() const;
  /// Whether a checker's budget ran out.
  bool gave_up() const;
  /// "violation", "undecided" (a checker gave up, no claim was judged, or one that the scenario asks for was not) or "ok".
  std::string verdict() const;
};

/// A world with the claims of its systems. It is a copyable value: a copy continues exactly as the original does.
class Run {
 public:
  /// The parts of a run that are checked. Without claims, only the engine runs.
  struct Options {
    bool claims = true;   ///< check claims after each event, and stop at the first violation
    bool history = true;  ///< judge the clients' history, at the end and if possible during the run
    Decisions decisions{};
    std::string only{};     ///< check only the claim with this full name; empty: all claims
    bool asks_all = false;  ///< ask every claim after every event, also if it wants to be asked less often (check::Occasion), but
                            ///< not if only time decides; and let it skip nothing (Cluster::exhaustive)
    bool measures = false;  ///< also run the measures that need every event
  };
  /// `scenario` must outlive the run.
  Run(const Scenario& scenario, std::uint64_t seed, Options options);
  Run(const Scenario& scenario, std::uint64_t seed) : Run(scenario, seed, Options{}) {}
  Run(const Scenario&& temporary, std::uint64_t seed, Options options) = delete;
  Run(const Scenario&& temporary, std::uint64_t seed) = delete;
  SIM_DECLARE_COPIES(Run)

  /// Handles one event. False: the run is over, because of its duration, a violation or a limit.
  bool step();
  /// Runs until the end.
  void finish() {
    while (step()) {
    }
  }
  /// Checks no claims from now on, and does not stop at a violation. Use it to look into a run whose end is known.
  void forget_claims();
  /// Whether a claim is violated already. Claims that are judged at the end are only in the report.
  bool violated() const;
  /// Ends the run before its time. Its verdict is undecided for this reason, unless it has violated a claim.
  void interrupt(std::string reason);
  /// Whether no event will follow.
  bool over() const { return over_; }
  /// From here on, no fault begins, and `eventually` claims are judged.
  Time quiet_from() const { return quiet_from_; }
  const World& world() const { return world_; }
  World& world() { return world_; }
  const Scenario& scenario() const { return *scenario_; }
  const Options& options() const { return options_; }
  /// For a Supervisor: the name of the claim or measure that looks at the current event, or nullptr.
  const char* asking() const;
  /// The protocol of a node. nullptr for a client, and for a node that no scenario can name.
  const check::SystemInfo* protocol_of(NodeId node) const { return protocols_[world_.directory().system_of[index(node)]]; }
  /// The same for each group, as the world's directory numbers them.
  std::span<const check::SystemInfo* const> protocols() const { return protocols_; }
  /// The observations of the clients so far. It can be limited to the clients of one system, and to one workload. With `until`,
  /// it ends after that event.
  check::History history(std::string_view system = {}, std::string_view workload = {}, EventId until = {}) const;
  /// Whether a claim about the clients' history is violated by now. It costs a search, but it does not look for the place of the
  /// violation, as report() does.
  bool history_broken() const;
  /// The report. It judges the history, so call it only once, at the end.
  Report report() const;
  /// The current values of the systems' measures. Some are expensive, so a sweep does not call this. Measures that need every
  /// event are included only if the options asked for them.
  std::vector<MeasureReport> measures() const;
  /// Those with these full names, or all.
  std::vector<MeasureReport> measures(const std::optional<std::vector<std::string>>& names) const;
  /// The results of the scenario's own promises, at the end of the run. The report has them too, if the run checks claims.
  std::vector<ClaimReport> promises() const;
  /// The number of faults that the seed planned, including omitted ones.
  std::size_t planned_faults() const { return planned_faults_; }

 private:
  /// Owns the judges, and copies them. Their headers are not installed.
  class OwnJudges {
   public:
    OwnJudges(const Scenario& scenario, const Options& options);
    SIM_DECLARE_COPIES(OwnJudges)
    verdicts::Judges* operator->() { return held_.get(); }
    const verdicts::Judges* operator->() const { return held_.get(); }

   private:
    std::unique_ptr<verdicts::Judges> held_;
  };
  struct Playing {
    std::string_view role;
    std::uint64_t epoch = 0;
  };

  void set_up();
  bool handle_event();
  bool step_world();
  void note_new_groups();
  void see_role(NodeId node);
  void intervene();

  const Scenario* scenario_;
  std::shared_ptr<const Scenario> instance_;  // the scenario with this seed's choices, if they change it
  std::vector<std::string> choices_;
  std::size_t planned_faults_ = 0;
  Options options_;
  World world_;
  OwnJudges judges_;
  std::vector<const check::SystemInfo*> protocols_;  // by group; nullptr for clients
  Time quiet_from_{};                                // no fault begins from here on, including those of interventions
  Time next_pause_{};                                // when the judges are asked whether all is decided
  std::size_t next_intervention_ = 0;
  std::size_t own_faults_ = 0;    // the world's first faults, which no node has asked for
  std::vector<Playing> playing_;  // by node: the role and epoch that were last reported to the sink
  const Supervisor* supervisor_ = nullptr;
  bool over_ = false;
};

}  // namespace sim
