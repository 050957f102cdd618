// Seats, moving volumes, machines, `stop` across a partition, and the memory of ended processes.
#include <functional>

#include "protocols/consensus/raft/spec.hpp"
#include "sim/scenario/ailments.hpp"
#include "sim/scenario/registry.hpp"
#include "tests/unit/world_support.hpp"

namespace {

using namespace world_test;  // NOLINT(google-build-using-namespace)
namespace raft = protocols::raft;

/// Counts its starts on its disk.
struct Tenant {
  std::uint64_t starts = 0;
  std::uint64_t words = 0;
  bool leaves = false;
  SIM_DESCRIBE(Tenant, starts, words, leaves)
  using Inbox = Accepts<Word>;
  void start(Ctx& ctx) {
    starts = ctx.saved<Kept>().n + 1;
    ctx.save(Kept{starts});
    if (leaves) ctx.exit();
  }
  void on(Ctx&, NodeId, const Word&) { ++words; }
};

using Deed = std::function<void(Ctx&)>;
Deed& next_deed() {
  static Deed deed;
  return deed;
}

/// Does what the test has put into next_deed(), each millisecond.
struct Operator {
  std::vector<Ending> ends;
  SIM_DESCRIBE(Operator, ends)
  using Inbox = Accepts<Alarm, Exited>;
  void start(Ctx& ctx) { on(ctx, Alarm{}); }
  void on(Ctx& ctx, const Alarm&) {
    if (ctx.self() == kA && next_deed()) std::exchange(next_deed(), {})(ctx);
    ctx.set_timer(Alarm{}, 1_ms);
  }
  void on(Ctx&, NodeId, const Exited& it) { ends.push_back(it.how); }
};

/// Three hosts, each with an operator. The first one acts.
struct Site {
  Site() {
    registry.add(raft::spec());
    for (const char* name : {"a", "b", "c"}) world.add(NodeBox(Operator{}), {.system = "operators", .name = name});
    world.set_images(&registry);
    world.start(fixed_link(1_ms));
  }
  void does(Deed deed, Duration then = 10_ms) {
    next_deed() = std::move(deed);
    wait(then);
  }
  void wait(Duration time) {
    for (const Time until = world.now() + time; world.step(until);) {
    }
  }
  std::uint32_t suffers(FaultKind kind, NodeId id) {
    Fault fault;
    fault.kind = kind;
    fault.target.nodes = {id};
    const std::uint32_t number = world.schedule(world.now(), fault);
    wait(5_ms);
    return number;
  }
  const Tenant& tenant(NodeId id) const { return *world.node_as<Tenant>(id); }

  Registry registry;
  World world{1};
};

}  // namespace

TEST_CASE("two of five Raft pods commit nothing, and their seats take them back with their volumes", "[seats]") {
  Site site;
  std::vector<NodeId> seats;
  const auto start = [&](Ctx& ctx, std::size_t i, NodeId host) {
    ctx.spawn({.protocol = "raft"},
              {.beside = host, .volume = "data-" + std::to_string(i), .seat = seats[i], .volume_moves = true});
  };
  const auto committed = [&] { return site.world.node_as<raft::Node>(seats[4])->commit_index; };
  site.does(
      [&](Ctx& ctx) {
        seats = ctx.declare("raft", 5, {.protocol = "raft"});
        for (std::size_t i = 0; i < 5; ++i) start(ctx, i, kA);
      },
      2_s);
  const std::uint64_t before = committed();
  REQUIRE(before > 0);
  site.does(
      [&](Ctx& ctx) {
        for (std::size_t i = 0; i < 3; ++i) ctx.stop(seats[i]);
      },
      3_s);
  CHECK(site.world.directory().members("raft").size() == 5);
  CHECK(committed() == before);
  for (const NodeId id : {seats[3], seats[4]}) CHECK(site.world.node_as<raft::Node>(id)->role != raft::Role::leader);
  site.does(
      [&](Ctx& ctx) {
        for (std::size_t i = 0; i < 3; ++i) start(ctx, i, kB);
      },
      5_ms);
  CHECK(site.world.node_as<raft::Node>(seats[0])->term > 0);
  CHECK(site.world.host_name(seats[0]) == "b");
  site.wait(2_s);
  CHECK(committed() > before);
  site.does([&](Ctx& ctx) { ctx.retire(seats[0]); }, 2_s);
  CHECK(site.world.node_as<raft::Node>(seats[4])->members.voters.size() == 4);
}

TEST_CASE("a report calls an empty seat down, unless it is retired", "[seats]") {
  Site site;
  std::vector<NodeId> seats;
  site.does([&](Ctx& ctx) { seats = ctx.declare("store", 2, Tenant{}); });
  site.does([&](Ctx& ctx) { ctx.retire(seats[1]); });
  CHECK(ailments_text(site.world, Scenario{}) == "still affected: store-0 (down)");
}

TEST_CASE("a program is started with its mutant, and an unknown mutant starts nothing", "[seats]") {
  Site site;
  NodeId planted{};
  site.does([&](Ctx& ctx) {
    planted = ctx.spawn({.protocol = "raft", .mutant = "commit-old-term"});
    ctx.spawn({.protocol = "raft", .mutant = "no-such-bug"}, {.group = "others"});
  });
  CHECK(site.world.node_as<raft::Node>(planted)->mutant == raft::Mutant::commit_old_term);
  CHECK(site.world.node_as<Operator>(kA)->ends == std::vector{Ending::not_found});
}

TEST_CASE("a seat and a moving volume have one holder, and a local volume stays with its host", "[seats]") {
  Site site;
  NodeId first{};
  NodeId second{};
  const bool moves = GENERATE(false, true);
  site.does([&](Ctx& ctx) { first = ctx.spawn(Tenant{}, {.volume = "v", .volume_moves = moves}); });
  site.does([&](Ctx& ctx) { second = ctx.spawn(Tenant{}, {.beside = kB, .volume = "v", .volume_moves = moves}); });
  CHECK(site.world.up(first) == !moves);
  CHECK(site.tenant(second).starts == (moves ? 2 : 1));

  NodeId seat{};
  site.does([&](Ctx& ctx) { ctx.spawn(Tenant{}, {.seat = seat = ctx.declare("set", 1, Tenant{}).front()}); });
  site.does([&](Ctx& ctx) { ctx.send(seat, Word{}); });
  CHECK(site.tenant(seat).words == 1);
  site.does([&](Ctx& ctx) { CHECK(ctx.spawn(Tenant{}, {.beside = kC, .seat = seat}) == seat); });
  CHECK(site.tenant(seat).words == 0);
  CHECK(site.world.host_name(seat) == "c");
  CHECK(site.world.directory().node_names[index(seat)] == "set-0");
}

TEST_CASE("a stop does not cross a partition", "[seats]") {
  Site site;
  NodeId far{};
  site.does([&](Ctx& ctx) { far = ctx.spawn(Tenant{}, {.beside = kB}); });
  const std::uint32_t cut = site.suffers(FaultKind::partition, kB);
  site.does([&](Ctx& ctx) { ctx.stop(far); });
  CHECK(site.world.up(far));
  site.world.schedule_end(site.world.now(), cut);
  site.does([&](Ctx& ctx) { ctx.stop(far); });
  CHECK(site.world.gone(far));
}

TEST_CASE("a machine has the faults of its site, and goes with its first process", "[seats]") {
  Site site;
  NodeId keeper{};
  NodeId guest{};
  site.does([&](Ctx& ctx) {
    keeper = ctx.spawn(Tenant{}, {.beside = kB, .machine = Launch::Machine{.name = "vm"}});
    guest = ctx.spawn(Tenant{}, {.beside = keeper});
  });
  CHECK(site.world.host_name(guest) == "vm");
  CHECK(site.world.in_touch(kA, guest));
  SECTION("a partition") {
    site.suffers(FaultKind::partition, kB);
    CHECK_FALSE(site.world.in_touch(kA, guest));
    CHECK(site.world.in_touch(kB, guest));
  }
  SECTION("a crash") {
    site.suffers(FaultKind::crash, kB);
    CHECK(site.world.gone(guest));
  }
  SECTION("its end") {
    site.does([&](Ctx& ctx) { ctx.stop(keeper); });
    CHECK(site.world.gone(guest));
    CHECK(site.world.up(kB));
  }
}

TEST_CASE("processes that ended long ago share one slot, and their addresses stay dead", "[seats]") {
  Site site;
  std::vector<NodeId> all;
  site.does([&](Ctx& ctx) {
    for (int i = 0; i < 3000; ++i) all.push_back(ctx.spawn(Tenant{.leaves = true}));
  });
  CHECK(&site.world.node(all[10]) == &site.world.node(all[20]));
  CHECK(&site.world.node(all[2990]) != &site.world.node(all[2991]));
  site.does([&](Ctx& ctx) {
    ctx.send(all[10], Word{});
    ctx.stop(all[20]);
  });
  CHECK(site.world.counters().to_down == 1);
  CHECK(site.world.gone(all[10]));
  CHECK(site.world.process_of(all[10]) == all[10]);
}
