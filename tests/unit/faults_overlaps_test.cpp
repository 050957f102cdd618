// Faults that overlap on one node, beside a plain model: each lasts as long as stated, unless `restart` or `resume` ends it.
#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/engine/fault_text.hpp"
#include "tests/unit/world_support.hpp"

namespace {

using namespace world_test;  // NOLINT(google-build-using-namespace)

struct StatedFault {
  FaultKind kind{};
  std::vector<NodeId> nodes{};
  Duration from{};
  Duration until{};
};

/// Whether a fault of one of these kinds has begun at the node, has not ended, and has not been undone by `repair`.
bool is_covered(const std::vector<StatedFault>& all, NodeId node, Duration now, std::initializer_list<FaultKind> kinds,
                FaultKind repair) {
  return std::ranges::any_of(all, [&](const StatedFault& stated) {
    const auto repairs = [&](const StatedFault& later) {
      return later.kind == repair && std::ranges::contains(later.nodes, node) && stated.from < later.from && later.from < now;
    };
    return std::ranges::contains(kinds, stated.kind) && std::ranges::contains(stated.nodes, node) && stated.from < now &&
           now < stated.until && std::ranges::none_of(all, repairs);
  });
}

/// No two of their times are equal, and all are whole milliseconds.
std::vector<StatedFault> random_faults(std::uint64_t seed) {
  using enum FaultKind;
  constexpr std::array kKinds{crash, crash, kill, stop, pause, pause, restart, resume};
  Rng rng(seed, "overlaps", 0);
  std::vector<StatedFault> out(1 + rng.below(8));
  for (std::int64_t i = 0; StatedFault& stated : out) {
    stated.kind = kKinds[rng.below(kKinds.size())];
    const std::uint64_t chosen = 1 + rng.below(7);
    for (const NodeId node : {kA, kB, kC}) {
      if ((chosen >> index(node) & 1U) != 0) stated.nodes.push_back(node);
    }
    stated.from = 20_ms * static_cast<std::int64_t>(rng.below(6)) + 1_ms * ++i;
    stated.until = stated.from + 20_ms * static_cast<std::int64_t>(rng.below(6)) + 10_ms;
  }
  return out;
}

}  // namespace

TEST_CASE("overlapping faults keep a node down or paused exactly as a plain model does", "[faults]") {
  using enum FaultKind;
  std::uint32_t outlasted = 0;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    const std::vector<StatedFault> faults = random_faults(seed);
    World world = world_of({actor({}), actor({}), actor({})});
    std::string listing;
    for (const StatedFault& stated : faults) {
      listing +=
          enum_name(stated.kind) + " " + to_json(stated.nodes) + " " + to_text(stated.from) + " to " + to_text(stated.until) + "\n";
      const std::uint32_t number = world.schedule(at(stated.from), fault(stated.kind, stated.nodes));
      if (stated.kind != restart && stated.kind != resume) world.schedule_end(at(stated.until), number);
    }
    for (Duration now = 500_us; now < 240_ms; now = now + 1_ms) {
      run_until(world, now);
      for (const NodeId node : {kA, kB, kC}) {
        const bool is_down = is_covered(faults, node, now, {crash, kill, stop}, restart);
        const bool is_paused = !is_down && is_covered(faults, node, now, {pause}, resume);
        // A node whose start a pause delays is not up yet.
        if (world.paused(node) != is_paused || (!is_paused && world.up(node) == is_down))
          FAIL("seed " << seed << ", node " << index(node) << " at " << to_text(now) << ": up " << world.up(node) << "\n"
                       << listing);
      }
      if (world.last().fault_ends && fault_text(world, world.last()).contains("stays")) ++outlasted;
    }
  }
  CHECK(outlasted > 1000);
}

TEST_CASE("a crash of a node that is down is reported, and takes its disk if it says so", "[faults]") {
  World world = world_of({actor({{1_ms, {save(7)}}}), actor({})});
  world.schedule_end(at(40_ms), world.schedule(at(20_ms), fault(FaultKind::kill, {kA})));
  Fault wiping = fault(FaultKind::crash, {kA, kB});
  wiping.wipe = true;
  world.schedule(at(30_ms), wiping);
  run_until(world, 35_ms);
  CHECK(fault_text(world, world.last()) == "crash a b, disk lost");
  CHECK(world.wiped(kA));
  run_until(world, 45_ms);
  CHECK(fault_text(world, world.last()) == "the kill ends, but a stays down");
  CHECK_FALSE(world.up(kA));
}

TEST_CASE("a twin stays until the last of its faults ends", "[faults]") {
  World world = world_of({actor({}), actor({})});
  world.schedule_end(at(30_ms), world.schedule(at(10_ms), fault(FaultKind::twin, {kA})));
  world.schedule_end(at(50_ms), world.schedule(at(20_ms), fault(FaultKind::twin, {kA})));
  run_until(world, 40_ms);
  REQUIRE(world.size() == 3);
  CHECK(world.up(NodeId{2}));
  run_until(world, 60_ms);
  CHECK_FALSE(world.up(NodeId{2}));
}
