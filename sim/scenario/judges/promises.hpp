// The judge of a scenario's own promises. It keeps the requests of the run, and decides at its end.
#pragma once

#include <vector>

#include "sim/scenario/judges/group_claim.hpp"
#include "sim/scenario/requests.hpp"

namespace sim::verdicts {

class PromiseJudge {
 public:
  explicit PromiseJudge(const Scenario& scenario) : requests_(!scenario.promises.empty()) {}

  /// After an event in which a node has told something.
  void see(const World& world) { requests_.see(world); }
  /// `end`: when the run was to end. A shorter one has kept no promise.
  std::vector<ClaimReport> reports(const Run& run, Time end) const;
  Unpromised unpromised(const Run& run) const { return requests_.unpromised(run.world(), run.scenario()); }
  /// Adds a caveat for each promise of the report that requests which are still open could break.
  void add_open_requests(const Run& run, Report& report) const;

 private:
  Finding judge(const Run& run, const Promise& promise) const;
  std::vector<SeenRequest> requests_for(const Run& run, const Promise& promise) const;

  RequestLog requests_;
};

}  // namespace sim::verdicts
