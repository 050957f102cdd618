// Deadline: the one rule for all claims about time (docs/concepts/claims.md, "Liveness").
//
// A stated bound is exact. Beyond a usual bound a system is late, and a copy of the run shows whether it is slow or stuck
// (judges/overtime.hpp). It is not stuck before the limit of that bound, which grows with what the scenario makes slower and does
// not count the time in which something was held back. Where a copy is affordable it waits far longer, and begins again
// whenever the backlog shrinks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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
  /// Whether such a wait is hopeless: it has missed the limits of `usual` and of `factor` times that, and no patience is left.
  bool is_stuck(const View& view, Time until, Duration waited, Duration usual, std::int64_t factor = 1) const;
  /// The same, as if no patience were left.
  bool is_past_limit(const View& view, Time until, Duration waited, Duration usual, std::int64_t factor = 1) const;

  /// The claim has a usual bound, even if the scenario states another.
  void be_patient() { is_patient_ = has_patience_ = true; }
  /// From now on no bound is exact, and the wait is patient.
  void ask_only_for_recovery();
  /// Patience counts from the beginning of a copy of the run. Before that, it never runs out.
  void begin_patience(Time now) { patient_since_ = now; }
  void end_patience() { has_patience_ = false; }
  /// Only these groups of the directory can extend its time. By default all can.
  void restrict_to(std::vector<std::uint32_t> groups);
  /// The time, stretched by the setting that has been lengthened most.
  Duration stretched(Duration time) const;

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
  /// The last wait of which the claim has told overdue(), however short.
  const std::optional<Lateness>& last_wait() const { return last_wait_; }
  /// What the claim has last told Cluster::report_owed_since().
  std::optional<Time> take_owed_since();
  /// Whether the claim has asked for two nodes that were not in touch.
  bool saw_apart() const { return saw_apart_; }
  void come_to_rest() { at_rest_ = true; }

  bool overdue(const View& view, Duration waited, Duration usual) override;
  void note_apart() override { saw_apart_ = true; }
  bool at_rest() const override { return at_rest_; }
  bool is_patient() const override { return is_patient_; }
  bool wants_backlog(Time now) const override;
  void note_backlog(Time now, std::uint64_t backlog) override;
  void note_progress(Time now) override;
  void note_owed_since(Time since) override { owed_since_ = since; }

 private:
  struct Limit {
    Duration usual{};
    Duration time{};
    std::string reasons{};  ///< ", election_timeout_max is 20s, raft has 9 nodes"
  };
  struct Backlog {
    std::uint64_t least = 0;
    Time counted_at{};
  };
  const Limit& limit_for(Duration usual) const;
  HeldBack held_back(const View& view, Time from, Time until) const;
  bool is_exact() const;

  const Scenario* scenario_;
  std::optional<Duration> stated_;
  std::int64_t usual_nodes_;
  mutable std::optional<Limit> limit_;  // few runs need it, so it is computed on demand
  Time excused_until_{-1};
  std::optional<Lateness> longest_;
  std::optional<Lateness> latest_;
  std::optional<Lateness> suspicion_;
  std::optional<Lateness> last_wait_;
  std::optional<Time> owed_since_;
  std::optional<Time> patient_since_;
  std::optional<Backlog> backlog_;
  Time progressed_at_{};
  std::vector<std::uint32_t> groups_;  // in order; empty: all
  bool is_patient_ = false;
  bool has_patience_ = false;
  bool only_recovery_ = false;
  bool at_rest_ = false;
  bool saw_apart_ = false;
};

}  // namespace sim
