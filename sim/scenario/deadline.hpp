// Deadline: the one rule for all claims about time (docs/concepts/claims.md, "Bounds").
//
// A stated bound is exact. A usual bound is for the default settings, a few nodes and a fast network. Its limit grows with what
// the scenario makes slower, and does not count the time in which something was held back. Between the two, a system is late:
// a copy of the run shows whether it is slow or stuck (judges/overtime.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/check/referee.hpp"

namespace sim {

struct Scenario;

enum class Timing : std::uint8_t {
  in_time,  ///< within the stated or the usual bound
  late,     ///< beyond the usual bound, and within its limit
  missed,
};

class Deadline final : public check::Referee {
 public:
  /// `stated`: an exact bound. `scenario` must outlive the deadline.
  Deadline(const Scenario& scenario, std::optional<Duration> stated, std::uint32_t usual_nodes = check::Usual::kNodes)
      : scenario_(&scenario), stated_(stated), usual_nodes_(usual_nodes) {}

  /// The stated bound, or else the usual one.
  Duration bound(Duration usual) const { return stated_.value_or(usual); }
  /// Of a wait that lasted for `waited` at the time `until`.
  Timing judge(const View& view, Time until, Duration waited, Duration usual) const;

  /// A copy of the run has shown that the system recovers at that time. Until then, it may be late.
  void excuse_until(Time time) { excused_until_ = time; }
  bool excuses(Time now) const { return now <= excused_until_; }

  /// A wait that was late, and that has ended within its limit or is known to.
  struct Lateness {
    Duration waited{};
    Duration usual{};
    Time until{};
    Duration held{};  ///< the part of it in which something was held back
  };
  /// `view`: the run in which it happened. It tells what was held back.
  void note(const View& view, Lateness lateness);
  /// The longest of them, and the latest.
  const std::optional<Lateness>& longest() const { return longest_; }
  const std::optional<Lateness>& latest() const { return latest_; }
  /// For the report of a slow claim: how long it took, and why it may.
  std::string why_slow() const;
  std::string slow_text() const { return "slow: " + why_slow(); }

  /// What overdue() last called too late, if a copy of the run may still excuse it.
  std::optional<Lateness> take_suspicion();
  /// Whether the claim has asked for two nodes that were not in touch.
  bool saw_apart() const { return saw_apart_; }
  void come_to_rest() { at_rest_ = true; }

  bool overdue(const View& view, Duration waited, Duration usual) override;
  void note_apart() override { saw_apart_ = true; }
  bool at_rest() const override { return at_rest_; }

 private:
  struct Limit {
    Duration usual{};
    Duration time{};
    std::string reasons{};  ///< ", election_timeout_max is 20s, raft has 9 nodes"
  };
  const Limit& limit_for(Duration usual) const;

  const Scenario* scenario_;
  std::optional<Duration> stated_;
  std::int64_t usual_nodes_;
  mutable std::optional<Limit> limit_;  // few runs need it, so it is computed on demand
  Time excused_until_{-1};
  std::optional<Lateness> longest_;
  std::optional<Lateness> latest_;
  std::optional<Lateness> suspicion_;
  bool at_rest_ = false;
  bool saw_apart_ = false;
};

}  // namespace sim
