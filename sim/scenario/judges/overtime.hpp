// Overtime: a copy of a run goes on, without further faults, until a claim about time is decided. The run itself does not change.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "sim/check/finding.hpp"
#include "sim/check/system_info.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/deadline.hpp"
#include "sim/scenario/run.hpp"

namespace sim::verdicts {

/// A scenario that ends before a usual bound was not laid out for it. So what only a copy after the end can judge has the limit of
/// this many bounds.
inline constexpr std::int64_t kAfterTheEnd = 10;
/// A claim that is true, or whose copy has no events, is asked so often within its bound.
inline constexpr std::int64_t kLooksPerBound = 4;
/// A claim that counts its own time tells Cluster::overdue() of each open wait at least so often.
inline constexpr Duration kBetweenLooks = 200_ms;
/// For the failure of a claim that must stay true from an exact bound on.
inline constexpr const char* kDidNotStay = "it had been true, and did not stay so";

/// Whether a wait may go on beyond its limit. Real programs are too expensive for that. So are the runs that check only one claim:
/// searches make thousands of them, and confirm what they keep with a whole run.
bool affords_patience(const Run& run);

/// Calls see(). A patient claim has the same excuses there as when it is asked.
inline void show_event(check::AnyClaim& claim, Deadline& deadline, const World& world, std::span<const NodeId> members,
                       Sight changed) {
  if (deadline.is_patient()) changed.referee = &deadline;
  claim.see(world, members, changed);
}

/// The copy of the world.
class Overtime {
 public:
  explicit Overtime(const Run& run);

  const World& world() const { return world_; }
  /// As World::step(). It also returns false when the copy is spent().
  bool step(Time limit);
  /// Whether the copy has had all events that mere patience gets.
  bool is_out_of_patience() const { return work() >= patient_until_; }
  /// Whether it has had so many events that a user would not wait for more, or one of its nodes cannot go on.
  bool spent() const { return work() + idle_steps_ >= last_event_ || (!world_.told().empty() && gave_up()); }
  /// What a claim is then.
  Undecided undecided() const;
  /// No client does anything from now on.
  void stop_clients();
  /// Ends the faults that only make something slow or unreliable.
  void end_degradations();
  void freeze_faults() { world_.freeze_faults(); }

 private:
  /// Pending events count too: where messages multiply, they would fill the memory first.
  std::uint64_t work() const { return world_.counters().events + world_.pending(); }
  std::optional<GaveUp> gave_up() const;

  World world_;
  std::uint64_t patient_until_;
  std::uint64_t last_event_;
  std::uint64_t idle_steps_ = 0;  // a claim can report progress while no event comes
};

/// How the overtime of one claim has ended.
struct Recovery {
  Finding finding{};  ///< Holds if it has recovered, and a Failure if it is stuck
  Time at{};
};

/// One claim of one group in overtime, with copies of its memory and of its deadline.
class ClaimInOvertime {
 public:
  /// `everywhere`: the claim looks at the events of all groups.
  ClaimInOvertime(const Run& run, const check::AnyClaim& claim, Deadline deadline, std::uint32_t group, bool everywhere);

  /// The clients stop, as convergence assumes, and the claim is told so.
  void come_to_rest();

  /// What an `eventually` claim waits for.
  struct Wait {
    const check::ClaimInfo* info = nullptr;
    std::optional<Time> false_since{};  ///< empty: it has only lacked evidence
    Time judged_from{};                 ///< it may lack evidence for one bound from then on
    std::int64_t factor = 1;            ///< see Deadline::is_stuck()
    bool is_punctual = false;           ///< the event that makes it true can be too late
  };
  Recovery until_true(Wait wait);
  /// When it is false again, if that is before the given time.
  std::optional<Time> until_false(Time until);
  /// Until it has been true for `stays` without a break. It is true now, and has been since `true_since`. The result has the
  /// beginning of that time.
  Recovery until_it_stays(const check::ClaimInfo& info, Duration stays, Time true_since, bool may_relapse);

  /// For an `always` claim that found this wait too long. `faults_go_on`: the quiet time has not begun.
  Recovery until_in_time(const Deadline::Lateness& suspicion, bool faults_go_on);
  /// For an `always` claim at the end of the run: until the waits that begin by that time are over.
  Recovery until_waits_end(Time begun_by);
  /// The wait that until_in_time() has followed.
  const std::optional<Deadline::Lateness>& suspicion() const { return suspicion_; }

  const Deadline& deadline() const { return deadline_; }
  const World& world() const { return overtime_.world(); }

 private:
  /// Goes on to the next event that the claim looks at, but for no longer than `most`. Returns the node to look at. Empty: the
  /// copy is spent, or the group is over.
  std::optional<Sight> next(Duration most);
  std::optional<Sight> any_member() const;
  Sight sight_of(NodeId node) const;
  Finding ask(Sight changed);
  void note_if_late(Time false_since, Duration usual);
  Recovery without_answer() const;

  Overtime overtime_;
  std::unique_ptr<check::AnyClaim> claim_;
  Deadline deadline_;
  std::optional<Deadline::Lateness> suspicion_;
  std::uint32_t group_;
  bool everywhere_;
  bool exhaustive_;
};

}  // namespace sim::verdicts
