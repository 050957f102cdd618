// What the viewer shows of a system's state: curves, lifelines, logs and waits.
#include <cmath>

#include "pilot.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "tests/unit/catch.hpp"
#include "viz/model/request_charts.hpp"

namespace viz {
namespace {

TEST_CASE("the curve of a promise lies beyond its line exactly if the promise is broken") {
  Pilot pilot(test_session("scenarios/services/rolling-restart.json", 1));
  pilot.finish();
  pilot.wait();
  CHECK(pilot.sees("curve/promises.few-errors"));
  const Branch& branch = *pilot.ui.branch();
  REQUIRE(branch.charts().size() > branch.wish().scenario->promises.size());
  for (const sim::Promise& promise : branch.wish().scenario->promises) {
    const auto chart =
        std::find_if(branch.charts().begin(), branch.charts().end(), [&](const Chart& one) { return one.name == promise.name; });
    REQUIRE(chart != branch.charts().end());
    const Line& line = chart->lines.front();
    const auto breaks = [&](const Line::Point& point) { return !std::isnan(point.value) && !promise.kept_by(point.value); };
    const bool beyond = promise.window ? std::any_of(line.points.begin(), line.points.end(), breaks)
                                       : breaks({.value = line.value_at(branch.timeline().end - sim::Duration{1})});
    CHECK(chart->bound.value_or(Chart::Bound{}).broken == beyond);
    CHECK(chart->bound.value_or(Chart::Bound{}).holds == !beyond);
  }
  pilot.type("k");
  pilot.wait();
  CHECK_FALSE(pilot.sees("curve/promises.few-errors"));
}

TEST_CASE("a promise that was not judged is not drawn as one that holds") {
  sim::Promise promise;
  promise.name = "promises.fast";
  sim::Timeline timeline;
  timeline.claims.emplace_back().name = promise.name;
  timeline.claims.back().status = "not-judged";
  const Chart::Bound bound = bound_of(promise, timeline);
  CHECK_FALSE(bound.holds);
  CHECK_FALSE(bound.broken);
  CHECK(bound.label.starts_with("not judged"));
}

TEST_CASE("a peak that lasts no time is in its column") {
  sim::Timeline timeline;
  timeline.end = sim::Time{1000};
  Line line{.name = "queue"};
  line.add(sim::Time{0}, 1);
  line.add(sim::Time{550}, 9);
  line.add(sim::Time{550}, 2);
  const std::vector<Column> columns = columns_of(line, timeline, {Scale::time, {0, 1000}, 10});
  CHECK(columns[4].high == 1);
  CHECK(columns[5].high == 9);
  CHECK(columns[6].high == 2);
}

TEST_CASE("in a rollout, pods of the old version die and those of the new one are born") {
  Pilot pilot(test_session("scenarios/kubernetes/rollout-errors-cured.json", 1));
  pilot.wait();
  CHECK(pilot.sees("lifelines"));
  const std::vector<Lifeline>& pods = pilot.ui.branch()->sketches().lifelines;
  REQUIRE(pods.size() >= 6);
  CHECK(pods.front().end_event != 0);
  CHECK(pods.back().end_event == 0);
  CHECK(pods.front().phases.back().version != pods.back().phases.back().version);
}

TEST_CASE("the grid of a log shows where two copies part") {
  Sketch::Log leader{.committed = 101};
  Sketch::Log stale{.snapshot = 40, .committed = 100};
  for (std::uint64_t index = 1; index <= 102; ++index) leader.add(index, index <= 100 ? 1 : 2);
  for (std::uint64_t index = 41; index <= 101; ++index) stale.add(index, 1);
  const LogGrid grid = grid_of(std::vector{leader, stale}, 4);
  REQUIRE(grid.columns.size() == 4);
  CHECK(grid.columns[1].first == 41);
  CHECK(grid.columns[1].last == 100);
  CHECK(grid.rows[1][0].kind == LogGrid::Cell::Kind::compacted);
  CHECK(grid.rows[0][2].term == 2);
  CHECK(grid.rows[0][2].committed);
  CHECK(grid.rows[1][2].term == 1);
  CHECK_FALSE(grid.rows[1][2].committed);
  CHECK(grid.rows[1][3].kind == LogGrid::Cell::Kind::missing);
}

TEST_CASE("a wait that only leads to a cycle is not part of it") {
  std::vector<Moment::Wait> waits{{.node = 0, .on = 1}, {.node = 1, .on = 2}, {.node = 2, .on = 1}};
  mark_cycles(waits);
  CHECK_FALSE(waits[0].in_cycle);
  CHECK(waits[1].in_cycle);
  CHECK(waits[2].in_cycle);
}

TEST_CASE("the panel Cluster shows a deadlock as a cycle") {
  Pilot pilot(test_session("scenarios/mpi/head-to-head.json", 1));
  pilot.click("tab/Cluster");
  pilot.wait();
  CHECK(pilot.sees("cluster/cycle"));
}

TEST_CASE("the roles of a trace have their details, and their waits end with them") {
  auto reader = sim::TraceReader::begin(R"({"kind":"trace","scenario":{},"nodes":[{"name":"t0"},{"name":"t1"}]})", {});
  REQUIRE(reader.ok());
  for (const char* line :
       {R"({"event":1,"t":0,"kind":"start","node":"t0"})",
        R"({"event":1,"t":0,"kind":"role","node":"t0","text":"lock","detail":"at a.c:7","waits_for":["t1"]})",
        R"({"event":2,"t":0,"kind":"start","node":"t1"})",
        R"({"event":2,"t":0,"kind":"role","node":"t1","text":"lock","waits_for":["t0"]})",
        R"({"event":3,"t":5,"kind":"timer","node":"t1"})", R"({"event":3,"t":5,"kind":"role","node":"t1","text":"working"})"})
    REQUIRE_FALSE(reader->line(line));
  CHECK(reader->line(R"({"event":3,"t":5,"kind":"role","node":"t1","text":"working","waits_for":["t9"]})"));
  Branch trace(std::move(*reader).finish(), "trace");
  CHECK(trace.timeline().role_text(trace.timeline().roles_of(0).front()) == "lock, at a.c:7");
  CHECK(trace.moment(2).waits.at(0).in_cycle);
  CHECK(trace.moment(3).waits.size() == 1);
}

TEST_CASE("a count that is kept on disk does not fall to zero while its node restarts") {
  Pilot pilot(test_session("scenarios/saga/orders.json", 1));
  const std::vector<Chart>& charts = pilot.ui.branch()->charts();
  const auto finished =
      std::find_if(charts.begin(), charts.end(), [](const Chart& one) { return one.name == "orders: finished sagas"; });
  REQUIRE(finished != charts.end());
  const std::vector<Line::Point>& points = finished->lines.back().points;
  CHECK(std::count_if(points.begin(), points.end(), [](const Line::Point& point) { return point.value == 0; }) == 1);
}

}  // namespace
}  // namespace viz
