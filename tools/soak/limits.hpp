// Limits: whether a variation has made a promise of its scenario false, so that a violation shows no bug.
//
// No scenario and no protocol is named here. Control runs decide:
//
//   overload  liveness fails, and so do many requests in the quiet time; with a quarter of the load, far fewer do
//   slower    liveness fails, but holds in the same run with four times its bound
//   faults    liveness fails often after a system was varied, but not without faults
//   settings  the claim is one that settings alone can break, and the variation breaks it often and the original never
#pragma once

#include <set>
#include <string>

#include "sim/scenario/run.hpp"
#include "tools/soak/variations.hpp"

namespace sim::cli {

class PromiseLimits {
 public:
  /// A scenario without a mutant that expects a violation shows that settings alone can break that claim.
  void learn_from(const Scenario& scenario);
  void learn_from_stock(const Registry& registry);

  /// The name of the limit that `varied` has passed in the run of this seed. Empty: the violation stands.
  std::string passed(const Scenario& original, const Variation& variation, const Scenario& varied, std::uint64_t seed,
                     const ClaimReport& violation) const;

 private:
  std::set<std::string> breakable_;  // claims, by the name of their protocol: "service.goodput-recovers"
};

}  // namespace sim::cli
