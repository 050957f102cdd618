// The judge of the assertions and test cases of users' programs. No spec declares them, so it learns of each from a node.
#pragma once

#include <vector>

#include "sim/check/assertion.hpp"
#include "sim/scenario/judges/group_claim.hpp"

namespace sim::verdicts {

class AssertionJudge {
 public:
  /// The node of the last event has told this.
  void hear(const Run& run, const check::programs::Assertion& assertion, Standing& standing);
  /// Appends its reports, in the order in which it has learnt of their claims.
  void report(std::vector<ClaimReport>& claims) const;

 private:
  struct Known {
    std::string name;  // full name
    bool is_sometimes = false;
    Finding finding{};
  };
  Finding& finding_for(const std::string& name, bool is_sometimes);

  std::vector<Known> known_;
};

}  // namespace sim::verdicts
