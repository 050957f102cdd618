// Overtime: a copy of a run goes on, without further faults, until a claim about time is decided. The run itself does not change.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/check/finding.hpp"
#include "sim/check/system_info.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/deadline.hpp"

namespace sim::verdicts {

/// A scenario that ends before a usual bound was not laid out for it, and much that makes a system slow is in no setting: a
/// backlog, or a time in a manifest. So what only a copy after the end can judge gets this many times its bound.
inline constexpr std::int64_t kAfterTheEnd = 10;
/// A claim that is true, or whose copy has no events, is asked so often within its bound.
inline constexpr std::int64_t kLooksPerBound = 4;

/// The copy of the world.
class Overtime {
 public:
  explicit Overtime(const World& world);

  const World& world() const { return world_; }
  /// As World::step(). It also returns false when the copy is spent().
  bool step(Time limit) { return !spent() && world_.step(limit); }
  /// Whether the copy has had so many events that a user would not wait for more, or one of its nodes cannot go on.
  bool spent() const { return world_.counters().events + world_.pending() >= last_event_ || (!world_.told().empty() && gave_up()); }
  /// What a claim is then.
  Undecided undecided() const;
  /// No client does anything from now on.
  void stop_clients();
  /// Links that lose some messages lose none from now on.
  void stop_random_loss(const Scenario& scenario);
  void freeze_faults() { world_.freeze_faults(); }

 private:
  std::optional<GaveUp> gave_up() const;

  World world_;
  std::uint64_t last_event_;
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
  ClaimInOvertime(const World& world, const check::AnyClaim& claim, Deadline deadline, std::uint32_t group, bool everywhere);

  /// See Cluster::exhaustive().
  void set_exhaustive(bool exhaustive) { exhaustive_ = exhaustive; }
  /// The clients stop and every message arrives, as convergence assumes. The claim is told so.
  void come_to_rest(const Scenario& scenario);
  /// For an `eventually` claim. `false_since` is empty if it has only lacked evidence; it may then do so until `evidence_by`.
  /// It is stuck at the limit of its usual bound, but not before that of `factor` times this bound.
  Recovery until_true(std::optional<Time> false_since, Time evidence_by, Duration usual, std::int64_t factor = 1);
  /// For an `always` claim that found this wait too long.
  Recovery until_in_time(const Deadline::Lateness& suspicion);

  const Deadline& deadline() const { return deadline_; }
  const World& world() const { return overtime_.world(); }

 private:
  /// Goes on to the next event that the claim looks at, but for no longer than `most`. Returns the node to look at. Empty: the
  /// copy is spent, or the group is over.
  std::optional<Sight> next(Duration most);
  std::optional<Sight> any_member() const;
  Sight sight_of(NodeId node) const;
  Finding ask(Sight changed);
  Recovery without_answer() const;

  Overtime overtime_;
  std::unique_ptr<check::AnyClaim> claim_;
  Deadline deadline_;
  std::uint32_t group_;
  bool everywhere_;
  bool exhaustive_ = false;
};

}  // namespace sim::verdicts
