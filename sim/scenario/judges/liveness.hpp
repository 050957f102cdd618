// The judge of claims about time. It keeps the clock of each, and lets a copy of the run decide what the run cannot.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/scenario/deadline.hpp"
#include "sim/scenario/judges/group_claim.hpp"

namespace sim::verdicts {

class ClaimInOvertime;
struct Recovery;

/// An `eventually` claim, or an `always` claim that asks Cluster::overdue().
class TimedClaim : public GroupClaim {
 public:
  TimedClaim(GroupClaim claim, const Run& run);

  /// Whether only events of the quiet time matter to it.
  bool only_in_quiet() const { return is_eventual_ && !sees_; }
  /// After an event at `changed`.
  void see(const Run& run, const Sight& changed, Standing& standing) {
    standing.asking = name.c_str();
    if (!is_eventual_) return check_timely(run, changed, standing);
    const World& world = run.world();
    if (sees_) memory->see(world, members(world), changed);
    if (world.now() >= run.quiet_from() && world.now() >= next_look_) check_eventual(run, changed.id, standing);
  }

  // At the end of the run, for an `eventually` claim whose group still exists, in this order.
  bool is_open(const Run& run) const;
  void ask_whether_started(const Run& run);
  void take_last_look(const Run& run, Time last_event, Standing& standing);
  void give_overtime(const Run& run, Standing& standing);

  Finding finding(const Run& run, const Standing& standing) const;

 private:
  enum class Answer : std::uint8_t { none, yes, no, no_evidence };
  enum class Clients : std::uint8_t { go_on, stop };

  void check_timely(const Run& run, Sight changed, Standing& standing);
  void check_eventual(const Run& run, NodeId changed, Standing& standing);
  void decide_in_overtime(const Run& run, Clients clients, Standing& standing);
  ClaimInOvertime overtime(const Run& run) const;
  void heed(const ClaimInOvertime& copy, const Recovery& recovery);
  void hold(const Run& run, NodeId changed);
  Overdue overdue(const Run& run) const;
  void fail_eventual(const Run& run, NodeId changed, Failure failure, Standing& standing);
  /// The time from which it has its bound. A group may begin in the quiet time.
  Time judged_from(const Run& run) const { return std::max(run.quiet_from(), born_); }

  bool is_eventual_;
  bool sees_;  // see() needs every event, although the claim is judged later
  Answer answer_ = Answer::none;
  Time next_look_{};
  Time born_;
  std::optional<Time> false_since_;  // without a break
  std::optional<Time> true_at_;      // when it last came to hold
  Duration within_;                  // the stated bound, or else the usual one
  Deadline deadline_;
  Finding finding_;
  std::optional<Undecided> undecided_;  // only a failure counts for more
};

class LivenessJudge {
 public:
  /// Returns the number of the claim.
  std::uint32_t add(GroupClaim claim, const Run& run);
  TimedClaim& claim(std::uint32_t number) { return claims_[number]; }
  /// The run is over. Each claim gets a last look, and those that are not true by then get overtime.
  void see_end(const Run& run, Time last_event, Standing& standing);
  /// Writes each report to the place of its claim.
  void report(const Run& run, const Standing& standing, std::vector<ClaimReport>& claims) const;

 private:
  std::vector<TimedClaim> claims_;
};

}  // namespace sim::verdicts
