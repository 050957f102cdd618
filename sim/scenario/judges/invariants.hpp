// The judge of `always` and `sometimes` claims that one event decides.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/scenario/judges/group_claim.hpp"

namespace sim::verdicts {

class InvariantJudge {
 public:
  /// Returns the number of the claim.
  std::uint32_t add(GroupClaim claim);

  /// Asks a claim after an event at `changed`. True: it is reached, and needs no more events.
  // Several systems together have a hundred claims for each event. So this has only what happens when they all hold.
  bool see(std::uint32_t number, const Run& run, Sight& changed, Standing& standing) {
    Invariant& claim = claims_[number];
    if (claim.is_reached) return true;
    standing.asking = claim.name.c_str();
    changed.excuses = &claim.excuses;
    check::Violation answer = claim.memory->check(run.world(), claim.members(run.world()), changed);
    if (answer.has_value() == claim.is_always) [[unlikely]]
      return decide(claim, run, std::move(answer), standing);
    return false;
  }

  /// Writes each report to the place of its claim.
  void report(const Run& run, std::vector<ClaimReport>& claims) const;

 private:
  struct Invariant : GroupClaim {
    bool is_always = false;
    bool is_reached = false;
    Finding finding{};
  };
  static bool decide(Invariant& claim, const Run& run, check::Violation answer, Standing& standing);

  std::vector<Invariant> claims_;
};

}  // namespace sim::verdicts
