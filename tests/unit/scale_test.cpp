// Hosts, processes and groups in different uses, each far larger than a scenario needs: many Raft groups, an autoscaler, small
// actors, a host with a sidecar.
#include <algorithm>
#include <set>

#include "protocols/consensus/raft/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/world_support.hpp"

namespace {

using namespace world_test;  // NOLINT(google-build-using-namespace)

// ---- a thousand Raft groups -----------------------------------------------------------------------------------------

struct ShardsConfig {
  std::uint32_t shards = 1000;
  std::uint32_t bad = 0;  ///< number of the group whose servers vote twice; 0: none
  SIM_DESCRIBE(ShardsConfig, shards, bad)

  static std::vector<std::string> starts() { return {"raft"}; }
};

/// A server that stands for election when the others do, and counts their refusals as votes.
protocols::raft::Node rash() {
  protocols::raft::Config config;
  config.election_timeout_max = config.election_timeout_min + 2_ms;
  config.pre_vote = false;
  return protocols::raft::Node(config, protocols::raft::Mutant::seen_is_granted);
}

/// A process of a sharded store. It takes part in every group that has a copy of its shard here. A shard has three copies.
struct Shards {
  Shards() = default;
  explicit Shards(const ShardsConfig& c) : config(c) {}
  ShardsConfig config;
  SIM_DESCRIBE(Shards, config)
  using Inbox = Accepts<>;
  void start(Ctx& ctx) {
    const auto all = ctx.peers();
    for (std::uint32_t shard = 1; shard <= config.shards; ++shard) {
      std::vector<NodeId> copies;
      for (std::size_t i = 0; i < 3; ++i) copies.push_back(all[(shard + i * 3) % all.size()]);
      if (std::find(copies.begin(), copies.end(), ctx.self()) == copies.end()) continue;
      const bool bad = shard == config.bad;
      ctx.join("shard-" + std::to_string(shard), copies, bad ? rash() : protocols::raft::Node({}));
    }
  }
};

const Registry& sharded() {
  static const Registry all = [] {
    Registry r;
    check::Spec<Shards> shards("shards", "Many Raft groups, for tests");
    shards.config<ShardsConfig>({{"shards", "how many"}, {"bad", "whose servers count refused votes"}});
    r.add(shards);
    r.add(protocols::raft::spec());
    return r;
  }();
  return all;
}

Scenario scenario_of(std::string_view text, const Registry& registry) {
  Loaded loaded = load_scenario(*parse_json(text), registry);
  for (const Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  return *std::move(loaded.scenario);
}

const ClaimReport& claim(const Report& report, std::string_view name) {
  const auto at = std::find_if(report.claims.begin(), report.claims.end(), [&](const ClaimReport& c) { return c.name == name; });
  REQUIRE(at != report.claims.end());
  return *at;
}

}  // namespace

TEST_CASE("a thousand Raft groups run in nine processes, each judged by Raft's own claims", "[scale]") {
  const Scenario scenario = scenario_of(R"({"name": "shards", "systems": [{"protocol": "shards", "nodes": 9}], "duration": "3s",
      "quiet": "2s", "within": {"raft.leader-exists": "1500ms"}, "faults": [{"crash": "n4", "at": "700ms", "for": "200ms"}]})",
                                        sharded());
  Run run(scenario, 1);
  run.finish();
  const Report report = run.report();
  CHECK(report.violation() == nullptr);
  CHECK(claim(report, "raft.election-safety").status == ClaimStatus::holds);
  CHECK(claim(report, "raft.leader-exists").status == ClaimStatus::holds);
  std::size_t leaders = 0;
  std::set<NodeId> processes;
  for (std::uint32_t i = 9; i < run.world().size(); ++i) {
    leaders += run.world().node_as<protocols::raft::Node>(NodeId{i})->role == protocols::raft::Role::leader ? 1 : 0;
    processes.insert(run.world().process_of(NodeId{i}));
  }
  CHECK(run.world().size() == 9 + 3000);
  CHECK(processes.size() == 9);
  CHECK(leaders >= 1000);
}

TEST_CASE("a violation in one of many groups names the group", "[scale]") {
  const Scenario scenario = scenario_of(R"({"name": "shards", "duration": "3s", "quiet": "0s",
      "systems": [{"protocol": "shards", "nodes": 9, "config": {"shards": 30, "bad": 17}}]})",
                                        sharded());
  std::string message;
  for (std::uint64_t seed = 1; seed <= 20 && message.empty(); ++seed) {
    Run run(scenario, seed);
    run.finish();
    if (const Report report = run.report(); report.violation() != nullptr) message = report.violation()->message;
  }
  CHECK(message.starts_with("in shard-17: "));
}

// ---- an autoscaler --------------------------------------------------------------------------------------------------

namespace {

/// Does one piece of work and ends.
struct Task {
  SIM_DESCRIBE(Task)
  using Inbox = Accepts<Word>;
  void start(Ctx& ctx) {
    ctx.work(ctx.jitter(1_ms, 20_ms));
    ctx.send(ctx.self(), Word{});
  }
  void on(Ctx& ctx, NodeId, const Word&) { ctx.exit(); }
};

/// Starts a process for each request, and has at most `most` at once.
struct Autoscaler {
  std::uint64_t requests = 0;
  std::uint64_t most = 0;
  std::uint64_t waiting = 0;
  std::uint64_t running = 0;
  std::uint64_t peak = 0;
  std::uint64_t done = 0;
  SIM_DESCRIBE(Autoscaler, requests, most, waiting, running, peak, done)
  using Inbox = Accepts<Alarm, Exited>;
  void start(Ctx& ctx) { ctx.set_timer(Alarm{0}, 1_ms); }
  void on(Ctx& ctx, const Alarm& alarm) {
    ++waiting;
    scale(ctx);
    if (alarm.name + 1 < requests) ctx.set_timer(Alarm{alarm.name + 1}, ctx.jitter({}, 400_us));
  }
  void on(Ctx& ctx, NodeId, const Exited& it) {
    done += it.how == Ending::exited ? 1 : 0;
    --running;
    scale(ctx);
  }
  void scale(Ctx& ctx) {
    for (; waiting > 0 && running < most; --waiting, ++running) {
      Launch how;
      how.group = "tasks";
      ctx.spawn(Task{}, how);
    }
    peak = std::max(peak, running);
  }
};

}  // namespace

TEST_CASE("an autoscaler starts and stops ten thousand processes in one run", "[scale]") {
  World world(1);
  const HostId host = world.add_host({.name = "h", .cores = 16});
  Autoscaler scaler;
  scaler.requests = 10'000;
  scaler.most = 64;
  world.add(NodeBox(scaler), {.system = "scaler", .name = "scaler", .host = host});
  world.start(fixed_link(1_ms));
  run_until(world, 60_s);
  const Autoscaler& end = *world.node_as<Autoscaler>(kA);
  CHECK(end.done == 10'000);
  CHECK(end.running == 0);
  CHECK((end.peak > 1 && end.peak <= 64));
  CHECK(world.size() == 10'001);
  CHECK(world.directory().members("tasks").empty());
}

// ---- small actors ---------------------------------------------------------------------------------------------------

namespace {

/// Passes a message on to another actor until it has gone far enough.
struct SmallActor {
  std::uint64_t got = 0;
  SIM_DESCRIBE(SmallActor, got)
  using Inbox = Accepts<Word>;
  void start(Ctx&) {}
  void on(Ctx& ctx, NodeId, const Word& word) {
    ++got;
    if (word.n == 0) return;
    const auto peers = ctx.peers();
    ctx.send(peers[ctx.choose("to", peers.size())], Word{word.n - 1});
  }
};

struct ActorSystem {
  std::uint64_t actors = 0;
  SIM_DESCRIBE(ActorSystem, actors)
  using Inbox = Accepts<>;
  void start(Ctx& ctx) {
    Launch how;
    how.group = "actors";
    for (std::uint64_t i = 0; i < actors; ++i) {
      const NodeId id = ctx.spawn(SmallActor{}, how);
      if (i % 100 == 0) ctx.send(id, Word{999});
    }
  }
};

}  // namespace

TEST_CASE("ten thousand small actors exchange a hundred thousand messages", "[scale]") {
  World world(1);
  world.add(NodeBox(ActorSystem{10'000}), {.system = "system", .name = "system"});
  world.start(fixed_link(1_ms));
  run_until(world, 60_s);
  std::uint64_t got = 0;
  for (const NodeId id : world.directory().members("actors")) got += world.node_as<SmallActor>(id)->got;
  CHECK(world.directory().members("actors").size() == 10'000);
  CHECK(got == 100'000);
}

// ---- a host with its sidecar ----------------------------------------------------------------------------------------

TEST_CASE("a host dies together with its sidecar, and both come back with it", "[scale]") {
  const Scenario scenario = scenario_of(R"({"name": "sidecar", "duration": "3s", "quiet": "0s",
      "systems": [{"protocol": "shards", "name": "app", "nodes": ["app-1", "app-2"], "config": {"shards": 0}},
                  {"protocol": "shards", "name": "proxy", "nodes": ["proxy-1", "proxy-2"], "config": {"shards": 0}}],
      "hosts": {"h1": {"nodes": ["app-1", "proxy-1"], "cores": 2}, "h2": {"nodes": ["app-2", "proxy-2"], "cores": 2}},
      "faults": [{"crash": "h1", "at": "1s", "for": "500ms"}, {"kill": "proxy-2", "at": "1s", "for": "500ms"}]})",
                                        sharded());
  Run run(scenario, 1);
  World& world = run.world();
  run_until(world, 1200_ms);
  const auto up = [&](std::string_view name) { return world.up(*scenario.find_node(name)); };
  CHECK_FALSE(up("app-1"));
  CHECK_FALSE(up("proxy-1"));
  CHECK(up("app-2"));
  CHECK_FALSE(up("proxy-2"));
  run_until(world, 2_s);
  for (const char* name : {"app-1", "proxy-1", "app-2", "proxy-2"}) CHECK(up(name));
}
