// The judge of what nodes say about themselves: a check that has failed (Ctx::expect), a Failure, or that they give up.
#pragma once

#include <vector>

#include "sim/scenario/judges/group_claim.hpp"

namespace sim::verdicts {

class ConformanceJudge {
 public:
  static bool is_for_it(const Payload& told) {
    return told.as<Unmet>() != nullptr || told.as<Failure>() != nullptr || told.as<GaveUp>() != nullptr;
  }
  /// The node of the last event has told such a value.
  void hear(const Run& run, const Payload& told, Standing& standing);
  /// Appends its reports. The judge of invariants has listed the same claims as holding, and the worse report counts.
  void report(std::vector<ClaimReport>& claims) const { claims.insert(claims.end(), reports_.begin(), reports_.end()); }

 private:
  void fail(const Run& run, Failure failure, Standing& standing);
  void give_up(const Run& run, const GaveUp& gave_up, Standing& standing);

  std::vector<ClaimReport> reports_;
};

}  // namespace sim::verdicts
