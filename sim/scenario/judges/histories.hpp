// The judge of the clients' histories.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/scenario/judges/group_claim.hpp"
#include "sim/scenario/kept_histories.hpp"

namespace sim::verdicts {

class HistoryJudge {
 public:
  /// After an event at a node. Now and then it checks the histories so far, so that a run ends soon after a violation.
  void see(const Run& run, Standing& standing) {
    if (run.world().observations().last() >= next_look_) look(run, standing);
  }
  /// Whether a history is invalid by now.
  bool is_broken(const Run& run) const { return first_broken(run, When::at_end).has_value(); }
  /// Judges each history, and appends its report.
  void report(const Run& run, std::vector<ClaimReport>& claims) const;

 private:
  static constexpr std::uint64_t kFirstLook = 256;
  enum class When : std::uint8_t { during_run, at_end };
  struct Claim {
    std::string name;  // full name
    const SystemPlan* system;
    const check::HistoryInfo* info;
  };

  static std::vector<Claim> claims_of(const Run& run);
  static Failure first_failure(const Run& run, const Claim& claim, const check::Question& question);
  void look(const Run& run, Standing& standing);
  std::optional<Claim> first_broken(const Run& run, When when) const;
  check::History& history_of(const Run& run, const Claim& claim) const;
  Finding judge(const Run& run, const Claim& claim) const;

  mutable KeptHistories histories_;
  std::uint64_t next_look_ = kFirstLook;  // a number of observations
  std::optional<Failure> early_failure_;  // found before the end
};

}  // namespace sim::verdicts
