// The viewer's list of the last crashes at calls, and of what they took.
#include "tests/unit/catch.hpp"
#include "viz/model/strikes.hpp"

TEST_CASE("the last strikes are crashes and losses up to a time, without preemptions", "[viz]") {
  sim::Timeline timeline;
  timeline.nodes.emplace_back().name = "n1";
  for (std::int64_t at = 1; at <= 5; ++at) timeline.events.push_back({.at = sim::Time{at}});
  timeline.faults.emplace_back().kind = "preempt";
  timeline.faults.emplace_back().kind = "crash";
  timeline.fault_events = {{1, sim::Timeline::kNone, sim::FaultPhase::begins, "a crash waits for a call"},
                           {2, 0, sim::FaultPhase::strikes, "preempt n1"},
                           {3, 1, sim::FaultPhase::strikes, "crash n1 before rename"}};
  timeline.losses = {
      {4, 0, sim::DiskLoss::power_loss, "a"}, {4, 0, sim::DiskLoss::power_loss, "b"}, {5, 0, sim::DiskLoss::failed_sync, "c"}};

  const std::vector<viz::Strike> strikes = viz::last_strikes(timeline, sim::Time{4}, 9);
  REQUIRE(strikes.size() == 2);
  CHECK(strikes[0].text == "crash n1 before rename");
  CHECK(strikes[1].text == "n1: the power loss took a, b");
  CHECK(viz::last_strikes(timeline, sim::Time{5}, 1).at(0).event == 5);
}
