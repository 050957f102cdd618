// Proxies between nodes, and connections: in a world, and from a scenario file.
#include <algorithm>
#include <string>
#include <vector>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catch.hpp"

namespace interception_test {

using namespace sim;  // NOLINT(google-build-using-namespace)
using Lines = std::vector<std::string>;

struct Word {
  std::uint32_t n = 0;
  SIM_DESCRIBE(Word, n)
};
struct Speak {
  std::uint32_t n = 0;
  SIM_DESCRIBE(Speak, n)
};

struct TalkerConfig {
  std::string to;
  bool connects = false;
  bool closes = false;
  std::uint32_t words = 1;
  Duration apart = 10_ms;
  SIM_DESCRIBE(TalkerConfig, to, connects, closes, words, apart)
  std::vector<std::string> dependencies() const { return to.empty() ? Lines{} : Lines{to}; }
};

/// With `to`, it sends numbered words to the first node of that system. Without, it echoes each word.
struct Talker {
  explicit Talker(TalkerConfig settings = {}) : config(std::move(settings)) {}
  TalkerConfig config;
  tcp::Connection connection;
  Lines heard;
  SIM_DESCRIBE(Talker, config, connection, heard)

  using Inbox = Accepts<Word, Speak, tcp::Connected, tcp::Disconnected>;
  void start(Ctx& ctx) {
    if (!config.to.empty()) ctx.set_timer(Speak{1}, 10_ms);
  }
  void on(Ctx& ctx, const Speak& timer) {
    const NodeId to = ctx.members(config.to).front();
    if (config.connects && timer.n == 1) connection = ctx.connect(to);
    if (timer.n > config.words) return config.closes ? ctx.close(connection) : void();
    config.connects ? ctx.send_on(connection, Word{timer.n}) : ctx.send(to, Word{timer.n});
    ctx.set_timer(Speak{timer.n + 1}, config.apart);
  }
  void on(Ctx& ctx, NodeId from, const Word& word) {
    heard.push_back(ctx.name_of(from) + ":" + std::to_string(word.n));
    if (config.to.empty()) ctx.send(from, word);
  }
  void on(Ctx&, NodeId, const tcp::Connected&) { heard.emplace_back("connected"); }
  void on(Ctx&, NodeId, const tcp::Disconnected& news) { heard.push_back(enum_name(news.why)); }
};

struct RelayConfig {
  std::string front;
  SIM_DESCRIBE(RelayConfig, front)
  std::vector<std::string> dependencies() const { return front.empty() ? Lines{} : Lines{front}; }
};

/// Passes everything on. What is meant for the system `front` goes to its last node.
struct Relay {
  explicit Relay(RelayConfig settings = {}) : config(std::move(settings)) {}
  RelayConfig config;
  Lines heard;
  SIM_DESCRIBE(Relay, config, heard)

  using Inbox = Accepts<Intercepted>;
  void start(Ctx&) {}
  void on(Ctx& ctx, NodeId, const Intercepted& m) {
    heard.push_back(ctx.name_of(m.from) + ">" + ctx.name_of(m.to));
    ctx.forward(m, ctx.group_of(m.to) == config.front ? ctx.members(config.front).back() : m.to);
  }
};

/// Starts a relay, and a talker behind it.
struct Parent {
  SIM_DESCRIBE(Parent)
  using Inbox = Accepts<>;
  void start(Ctx& ctx) {
    Launch how;
    how.name = "relay";
    const NodeId relay = ctx.spawn(Relay(), how);
    how.name = "child";
    how.through = relay;
    ctx.spawn(Talker({.to = "b"}), how);
  }
};

/// Starts a talker behind a relay, and gives it another after its first word.
struct Replacer {
  NodeId child{};
  SIM_DESCRIBE(Replacer, child)
  using Inbox = Accepts<Speak>;
  void start(Ctx& ctx) {
    const NodeId first = ctx.spawn(Relay(), {.name = "first"});
    child = ctx.spawn(Talker({.to = "b", .words = 2}), {.name = "child", .through = first});
    ctx.set_timer(Speak{}, 15_ms);
  }
  void on(Ctx& ctx, const Speak&) const { ctx.replace_sidecar(child, ctx.spawn(Relay(), {.name = "second"})); }
};

const Registry& registry() {
  static const Registry all = [] {
    Registry r;
    check::Spec<Talker> talker("talker", "Talks");
    r.add(talker.config<TalkerConfig>({{"to", "-"}, {"connects", "-"}, {"closes", "-"}, {"words", "-"}, {"apart", "-"}}));
    check::Spec<Relay> relay("relay", "Relays");
    r.add(relay.config<RelayConfig>({{"front", "-"}}));
    r.add(check::Spec<Parent>("parent", "Spawns"));
    r.add(check::Spec<Replacer>("replacer", "Spawns twice"));
    return r;
  }();
  return all;
}

/// a1 talks to b1.
Loaded load(const Lines& sets, const std::string& more_systems = "") {
  auto document = parse_json(R"({"name": "x", "duration": "10s", "quiet": "0s", "network": {"latency": "1ms"}, "systems": [
    {"name": "a", "protocol": "talker", "nodes": ["a1"], "config": {"to": "b"}},
    {"name": "b", "protocol": "talker", "nodes": ["b1", "b2"]})" +
                             more_systems + "]}");
  REQUIRE(document.ok());
  for (const std::string& set : sets) REQUIRE_FALSE(set_member(*document, set));
  return load_scenario(*document, registry());
}

struct Played {
  explicit Played(const Lines& sets, const std::string& more_systems = "", std::uint64_t seed = 1)
      : scenario(checked(load(sets, more_systems))), run(scenario, seed) {}
  static Scenario checked(Loaded loaded) {
    for (const Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
    return *std::move(loaded.scenario);
  }
  NodeId id(const std::string& name) const {
    const Lines& names = run.world().directory().node_names;
    const auto at = std::find(names.begin(), names.end(), name);
    REQUIRE(at != names.end());
    return NodeId{static_cast<std::uint32_t>(at - names.begin())};
  }
  /// At the end of the run.
  Lines heard(const std::string& name) {
    run.finish();
    const AnyNode& node = run.world().node(id(name));
    return node.as<Talker>() != nullptr ? node.as<Talker>()->heard : node.as<Relay>()->heard;
  }
  Scenario scenario;
  Run run;
};

const std::string kFront = R"(, {"name": "lb", "protocol": "relay", "nodes": ["lb1"], "config": {"front": "b"}})";
const std::string kSidecars = R"(, {"name": "side", "protocol": "relay", "beside": ["a", "b"]})";
const std::string kThrough = "systems.0.through=lb";
const std::string kConnects = "systems.0.config.connects=true";

TEST_CASE("interception: a proxy in front gets both directions, and the receiver sees the first sender", "[interception]") {
  Played p({kThrough}, kFront);
  CHECK(p.heard("lb1") == Lines{"a1>b1", "b2>a1"});
  CHECK(p.heard("b1").empty());
  CHECK(p.heard("b2") == Lines{"a1:1"});
  CHECK(p.heard("a1") == Lines{"b2:1"});
}

TEST_CASE("interception: a message passes its sender's sidecar, then its receiver's", "[interception]") {
  Played p({}, kSidecars);
  CHECK(p.heard("a1-side") == Lines{"a1>b1", "b1>a1"});
  CHECK(p.heard("b1-side") == Lines{"a1>b1", "b1>a1"});
  CHECK(p.heard("a1") == Lines{"b1:1"});
}

TEST_CASE("interception: a balancer and the sidecars behind it each get a message once", "[interception]") {
  Played p({kThrough, R"(systems.3.beside="b")"}, kFront + kSidecars);
  CHECK(p.heard("lb1") == Lines{"a1>b1", "b2>a1"});
  CHECK(p.heard("b2-side") == Lines{"a1>b2", "b2>a1"});
  CHECK(p.heard("a1") == Lines{"b2:1"});
}

TEST_CASE("interception: claims see the first sender and its event as the cause", "[interception]") {
  Played p({}, kSidecars);
  EventId spoke{};
  while (p.run.step() && p.run.world().node_as<Talker>(p.id("b1"))->heard.empty()) {
    if (p.run.world().last().kind == EventKind::timer) spoke = p.run.world().last().event;
  }
  CHECK(p.run.world().happening().from == p.id("a1"));
  CHECK(p.run.world().happening().cause == spoke);
  CHECK(p.run.world().now() == Time{} + 11_ms + 40_us);  // the network once, and the loopback twice
}

TEST_CASE("interception: a dead proxy passes nothing, and its nodes are not in touch", "[interception]") {
  Played p({R"(faults=[{"at": "1ms", "kill": "b1-side"}])"}, kSidecars);
  while (p.run.world().now() < Time{} + 10_ms) p.run.step();
  CHECK_FALSE(p.run.world().in_touch(p.id("a1"), p.id("b1")));
  CHECK(p.run.world().in_touch(p.id("a1"), p.id("b2")));
  CHECK(p.heard("b1").empty());
}

TEST_CASE("interception: a sidecar shares the host and the links of its process", "[interception]") {
  Played crashed({R"(faults=[{"at": "1ms", "crash": "b1"}])"}, kSidecars);
  CHECK(crashed.heard("b1-side").empty());
  Played lossy({R"(network.links=[{"from": "a1", "to": "b1", "loss": "100%"}])"}, kSidecars);
  CHECK(lossy.heard("a1-side").size() == 1);
  CHECK(lossy.heard("b1-side").empty());
}

TEST_CASE("interception: nodes that begin during the run get their proxies", "[interception]") {
  const std::string spawn = R"(faults=[{"at": "1s", "spawn": "a"}])";
  CHECK(Played({spawn}, kSidecars).heard("a-2-side") == Lines{"a-2>b1", "b1>a-2"});
  CHECK(Played({spawn, kThrough}, kFront).heard("a-2") == Lines{"b2:1"});
  CHECK(Played({}, R"(, {"protocol": "parent", "nodes": 1})").heard("relay") == Lines{"child>b1", "b1>child"});
}

TEST_CASE("interception: a process that runs can get another sidecar", "[interception]") {
  Played p({}, R"(, {"protocol": "replacer", "nodes": 1})");
  CHECK(p.heard("first") == Lines{"child>b1", "b1>child"});
  CHECK(p.heard("second") == Lines{"child>b1", "b1>child"});
  CHECK(p.heard("child") == Lines{"b1:1", "b1:2"});
}

TEST_CASE("interception: a Launch without a sidecar hashes its other fields alone", "[interception]") {
  Launch launch;
  Digest d;
  d.add(digest_of_text("Launch"));
  hash_into(d, launch.name);
  hash_into(d, launch.group);
  hash_into(d, launch.beside);
  hash_into(d, launch.takes);
  hash_into(d, launch.volume);
  hash_into(d, launch.limits);
  CHECK(digest_of(launch) == d.value());
  launch.through = NodeId{1};
  CHECK(digest_of(launch) != d.value());
}

TEST_CASE("interception: a scenario whose proxies cannot work is refused", "[interception]") {
  const auto refused = [](const Lines& sets, const std::string& more, const std::string& where, const std::string& what) {
    const Loaded loaded = load(sets, more);
    REQUIRE_FALSE(loaded.errors.empty());
    CHECK(loaded.errors.front().where == where);
    INFO(loaded.errors.front().what);
    CHECK(loaded.errors.front().what.find(what) != std::string::npos);
  };
  refused({}, kFront, "/systems/2", "no message passes");
  refused({"systems.0.through=lbb"}, kFront, "/systems/0/through", "unknown system");
  refused({"systems.0.through=b"}, "", "/systems/0/through", "no proxy");
  refused({"systems.0.through=7"}, "", "/systems/0/through", "expected the name");
  refused({"systems.1.through=lb"}, kFront, "/systems/1/through", "in front of none");
  refused({"systems.0.through=side"}, kSidecars, "/systems/0/through", "sidecars");
  refused({kThrough}, kFront + kSidecars, "/systems/0/through", "have sidecars");
  refused({"systems.2.nodes=3"}, kSidecars, "/systems/2/nodes", "one for each process");
  refused({"systems.2.protocol=talker"}, kSidecars, "/systems/2/beside", "no proxy");
  refused({"systems.2.beside=c"}, kSidecars, "/systems/2/beside", "no system");
  refused({"systems.2.beside=clients"}, kSidecars, "/systems/2/beside", "no clients");
  refused({R"(systems.2.beside=["a", "a"])"}, kSidecars, "/systems/2/beside", "already");
  refused({R"(systems.2.config={"front": "b"})"}, kSidecars, "/systems/2/beside", "cannot be behind them");
  refused({R"(zones={"east": ["a1-side"]})"}, kSidecars, "/systems/2/beside", "host of its process");
  refused({R"(faults=[{"at": "1s", "spawn": "side"}])"}, kSidecars, "/faults/0/spawn", "come with their processes");
}

// RFC 9293: sections 3.5 (opening), 3.5.1 (half-open connections), 3.5.2 (resets) and 3.6 (closing).
TEST_CASE("connections: one opens, carries messages and closes", "[interception]") {
  for (const std::string& proxies : {std::string(), kSidecars}) {
    Played p({kConnects, "systems.0.config.closes=true", "systems.0.config.words=2"}, proxies);
    CHECK(p.heard("b1") == Lines{"connected", "a1:1", "a1:2", "closed"});
    CHECK(p.heard("a1") == Lines{"connected", "b1:1", "b1:2"});
  }
}

TEST_CASE("connections: a dead process refuses, and a dead host says nothing", "[interception]") {
  CHECK(Played({kConnects, R"(faults=[{"at": "1ms", "kill": "b1"}])"}).heard("a1") == Lines{"refused"});
  const std::string crash = R"(faults=[{"at": "1ms", "crash": "b1"}])";
  CHECK(Played({kConnects, crash, "duration=127s"}).heard("a1").empty());
  CHECK(Played({kConnects, crash, "duration=128s"}).heard("a1") == Lines{"timed-out"});  // tcp(7): about 127 seconds
}

TEST_CASE("connections: the host of a paused process accepts", "[interception]") {
  CHECK(Played({kConnects, R"(faults=[{"at": "1ms", "pause": "b1"}])", "duration=1s"}).heard("a1") == Lines{"connected"});
}

TEST_CASE("connections: a process that dies resets at once", "[interception]") {
  CHECK(Played({kConnects, R"(faults=[{"at": "1s", "kill": "b1"}])", "duration=1002ms"}).heard("a1").back() == "reset");
  CHECK(Played({kConnects, R"(faults=[{"at": "1s", "kill": "a1"}])", "duration=1002ms"}).heard("b1").back() == "reset");
}

TEST_CASE("connections: after a crash or behind a partition, one stays half-open until it is used", "[interception]") {
  for (const std::string faults : {R"(faults=[{"at": "1s", "for": "1s", "crash": "b1"}])",
                                   R"(faults=[{"at": "1s", "for": "2s", "partition": "b1", "against": "a1"},
                                              {"at": "1500ms", "for": "1s", "kill": "b1"}])"}) {
    CHECK(Played({kConnects, faults}).heard("a1") == Lines{"connected", "b1:1"});
    Played used({kConnects, faults, "systems.0.config.words=2", "systems.0.config.apart=5s"});
    CHECK(used.heard("a1") == Lines{"connected", "b1:1", "reset"});
    CHECK(used.heard("b1").empty());
  }
}

TEST_CASE("connections: messages arrive once and in order on a network that loses, doubles and reorders", "[interception]") {
  Lines expected{"connected"};
  for (int n = 1; n <= 30; ++n) expected.push_back("a1:" + std::to_string(n));
  expected.emplace_back("closed");
  const Lines sets{kConnects,
                   "systems.0.config.closes=true",
                   "systems.0.config.words=30",
                   "systems.0.config.apart=1s",
                   "duration=1000s",
                   R"(network={"latency": {"uniform": ["1ms", "3s"]}, "loss": "10%", "duplicate": "20%", "corrupt": "5%"})",
                   R"(faults=[{"at": "20s", "for": "3s", "partition": "b1", "against": "a1"}])"};
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    CHECK(Played(sets, seed % 2 == 0 ? kSidecars : "", seed).heard("b1") == expected);
  }
}

TEST_CASE("connections: a copy of a run goes on as the original does", "[interception]") {
  Played p({kConnects, "systems.0.config.words=50", "network.loss=20%"}, kSidecars);
  for (int i = 0; i < 60; ++i) p.run.step();
  Run copy = p.run;
  CHECK(copy.world().state_digest() == p.run.world().state_digest());
  copy.finish();
  CHECK(p.heard("b1").size() == 51);
  CHECK(copy.world().trace_digest() == p.run.world().trace_digest());
}

}  // namespace interception_test
