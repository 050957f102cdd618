// Timelines: the events of a run for viewers and exporters. They are the same if they were recorded during the run or read from
// its trace.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/format.hpp"
#include "tests/unit/timeline_support.hpp"

namespace {

using sim::MessageFate;
using sim::RecordKind;
using sim::Timeline;
using timeline_support::record;

constexpr std::uint32_t kNone = Timeline::kNone;

/// The whole content of a timeline, as text.
std::string dump(const Timeline& t) {
  std::string out = t.scenario + " " + std::to_string(t.seed) + " " + std::to_string(t.end.ns) + "\n";
  const auto put = [&](auto... v) {
    ((out += std::to_string(v) + " "), ...);
    out += '\n';
  };
  for (const auto& e : t.events) {
    put(e.at.ns, e.cause, e.node, e.message, static_cast<int>(e.kind));
    out += t.text(e.type) + "\n";
  }
  for (const auto& m : t.messages) {
    put(m.sent.ns, m.ended.ns, m.cause, m.event, m.from, m.to, m.number, m.fault, static_cast<int>(m.fate), m.again ? 1 : 0,
        m.late ? 1 : 0);
    out += t.text(m.type) + "\n";
  }
  for (const auto& f : t.faults) {
    put(f.begin.ns, f.end.ns, f.begin_event, f.end_event, f.nodes.size(), f.others.size(), f.both_ways ? 1 : 0);
    out += f.kind + " " + f.text + "|" + f.action + "\n";
  }
  for (const auto& f : t.fault_events) out += std::to_string(f.event) + " " + std::to_string(f.fault) + " " + f.text + "\n";
  for (const auto& a : t.ailments) put(a.begin.ns, a.end.ns, a.node, a.fault);
  for (const auto& r : t.roles) {
    put(r.begin.ns, r.epoch, r.event, r.node);
    out += t.text(r.role) + "\n";
  }
  for (const auto& o : t.operations) {
    put(o.begin.ns, o.end.ns, o.begin_event, o.end_event, o.node, o.process);
    out += o.function + "|" + o.input + "|" + o.output + "|" + o.outcome + "\n";
  }
  for (const auto& a : t.asides) out += std::to_string(a.event) + " " + std::to_string(a.node) + " " + a.text + "\n";
  for (const auto& c : t.claims) {
    put(c.at.ns, c.event);
    out += c.name + "|" + c.kind + "|" + c.status + "|" + c.message + "|" + c.node + "\n";
  }
  return out;
}

/// Invariants of every timeline.
void check_order(const Timeline& t) {
  std::size_t at_nodes = 0;
  for (std::uint32_t node = 0; node < t.nodes.size(); ++node) {
    at_nodes += t.by_node[node].size();
    CHECK(std::is_sorted(t.by_node[node].begin(), t.by_node[node].end()));
  }
  const auto faults = static_cast<std::size_t>(
      std::count_if(t.events.begin(), t.events.end(), [](const Timeline::Event& e) { return e.kind == RecordKind::fault; }));
  CHECK(at_nodes + faults == t.events.size());
  CHECK(std::is_sorted(t.messages.begin(), t.messages.end(), [](const auto& a, const auto& b) { return a.sent < b.sent; }));
  std::size_t wrong = 0;
  std::size_t caused = 0;
  for (std::uint32_t n = 1; n <= t.events.size(); ++n) {
    const Timeline::Event& e = t.event(n);
    caused += e.cause != 0 ? 1 : 0;
    if (e.cause >= n || (n > 1 && e.at < t.event(n - 1).at)) ++wrong;
    if (e.kind == RecordKind::deliver && t.messages[e.message].event != n) ++wrong;
    for (const std::uint32_t effect : t.effects_of(n)) wrong += t.event(effect).cause != n ? 1 : 0;
  }
  for (const Timeline::Message& m : t.messages) {
    if (m.ended < m.sent || (m.event != 0) != (m.fate == MessageFate::delivered)) ++wrong;
    if (m.cause != 0 && t.event(m.cause).at > m.sent) ++wrong;
  }
  CHECK(wrong == 0);
  CHECK(t.effects.size() == caused);
}

std::size_t count(const Timeline& t, MessageFate fate) {
  return static_cast<std::size_t>(
      std::count_if(t.messages.begin(), t.messages.end(), [&](const Timeline::Message& m) { return m.fate == fate; }));
}

sim::Scenario raft_with(const std::string& faults) {
  const std::string text =
      R"({"name": "faults", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "1s", "quiet": "0s", "faults": [)" + faults +
      "]}";
  sim::Loaded loaded = sim::load_scenario(*sim::parse_json(text), catalog_support::registry());
  REQUIRE(loaded.scenario);
  return *std::move(loaded.scenario);
}

std::string with_all_replaced(std::string trace, const std::string& old_text, const std::string& new_text) {
  for (std::size_t at = 0; (at = trace.find(old_text, at)) != std::string::npos; at += new_text.size())
    trace.replace(at, old_text.size(), new_text);
  return trace;
}

}  // namespace

TEST_CASE("a timeline that ends early has all that began before, and little else", "[trace][timeline]") {
  const sim::Scenario scenario = timeline_support::scenario("raft/nemesis.json");
  const auto whole = record(scenario, 3);
  const auto begun = [](const Timeline& t, sim::Time until) {
    std::string out;
    for (std::uint32_t n = 1; n <= t.last_until(until); ++n) out += t.describe(n) + std::to_string(t.event(n).cause) + "\n";
    for (const auto& m : t.messages) {
      if (m.sent <= until)
        out += std::to_string(m.ended.ns) + " " + std::to_string(t.number_in_run(m.event)) + sim::enum_name(m.fate);
    }
    for (const auto& o : t.operations) {
      if (o.begin <= until) out += std::to_string(o.end.ns) + o.outcome + o.output;
    }
    for (const auto& f : t.faults) out += f.text + std::to_string(f.end.ns);
    return out;
  };
  for (std::int64_t twentieths = 0; twentieths <= 10; ++twentieths) {
    const sim::Time until{whole.timeline.end.ns / 20 * twentieths};
    const Timeline part = timeline_support::read(whole.trace, {.until = until});
    CHECK((begun(part, until) == begun(whole.timeline, until)));
    CHECK(part.events.size() < whole.timeline.last_until(until) + 500);
  }
}

TEST_CASE("a run listened to and its trace read back are one timeline", "[trace][timeline]") {
  for (const auto& [path, seed] : std::vector<std::pair<std::string, std::uint64_t>>{{"raft/partition.json", 7},
                                                                                     {"raft/nemesis.json", 3},
                                                                                     {"occ-store/objects.json", 1},
                                                                                     {"storefront/zone-outage.json", 2},
                                                                                     {"services/more-servers.json", 1}}) {
    INFO(path);
    const sim::Scenario scenario = timeline_support::scenario(path);
    const auto both = record(scenario, seed, {.values = true});
    check_order(both.timeline);
    const Timeline read = timeline_support::read(both.trace, {.values = true});
    CHECK(dump(both.timeline) == dump(read));
    CHECK(both.timeline.values == read.values);
    CHECK(both.timeline.events.size() > 1000);
  }
}

TEST_CASE("a timeline has processes from their beginning to their end", "[trace][timeline]") {
  const Timeline t = record(timeline_support::scenario("services/more-servers.json"), 1).timeline;
  const auto node = [&](std::string_view name) {
    return *std::find_if(t.nodes.begin(), t.nodes.end(), [&](const Timeline::Node& n) { return n.name == name; });
  };
  CHECK(node("store-1").begin == sim::Time{});
  CHECK(node("store-3").begin == sim::Time{10'000'000'000});
  CHECK(node("store-3").system == "store");
  CHECK(node("store-3").end == Timeline::kOpen);
  CHECK(node("store-1").end == Timeline::kOpen);  // an operator started it again
}

TEST_CASE("in a trace a process may take the name of an earlier one", "[trace][timeline]") {
  const Timeline t = timeline_support::read(R"({"kind":"trace","seed":1,"scenario":{},"nodes":[{"name":"m1","system":"machines"}]}
{"event":1,"t":0,"kind":"start","node":"m1"}
{"event":1,"t":0,"kind":"spawn","node":"db-0","by":"m1","system":"db","host":"m1"}
{"event":2,"cause":1,"t":10,"kind":"start","node":"db-0"}
{"event":2,"t":10,"kind":"exit","node":"db-0","text":"exited with 0"}
{"event":3,"cause":1,"t":20,"kind":"timer","node":"m1"}
{"event":3,"t":20,"kind":"spawn","node":"db-0","by":"m1","system":"db","host":"m1"}
{"event":4,"cause":3,"t":20,"kind":"start","node":"db-0"}
{"event":4,"cause":1,"t":25,"kind":"drop","node":"db-0","from":"m1","number":0,"sent":5,"text":"down"}
{"event":5,"cause":2,"t":30,"kind":"deliver","node":"m1","from":"db-0","number":0,"sent":10}
{"event":6,"cause":4,"t":40,"kind":"deliver","node":"m1","from":"db-0","number":0,"sent":20}
{"event":6,"t":50,"kind":"end"}
)");
  constexpr std::uint32_t kEarlier = 1;
  constexpr std::uint32_t kLater = 2;
  check_order(t);
  REQUIRE(t.nodes.size() == 3);
  CHECK(t.nodes[kEarlier].end == sim::Time{10});
  CHECK(t.nodes[kLater].name == "db-0");
  CHECK(t.nodes[kLater].begin == sim::Time{20});
  CHECK(t.nodes[kLater].end == Timeline::kOpen);
  CHECK(t.event(2).node == kEarlier);
  CHECK(t.event(4).node == kLater);
  REQUIRE(t.messages.size() == 3);
  CHECK(t.messages[0].to == kEarlier);
  CHECK(t.messages[1].from == kEarlier);
  CHECK(t.messages[2].from == kLater);
}

TEST_CASE("a timeline says what became of every message, and why", "[trace][timeline]") {
  const sim::Scenario scenario = timeline_support::scenario("raft/partition.json");
  const Timeline t = record(scenario, 361).timeline;
  check_order(t);
  sim::Run run(scenario, 361);
  run.finish();
  const sim::Counters& counters = run.world().counters();
  CHECK(t.events.size() == counters.events);
  CHECK(count(t, MessageFate::loss) == counters.lost);
  CHECK(count(t, MessageFate::cut) == counters.cut);
  CHECK(count(t, MessageFate::down) == counters.to_down);
  const auto again = std::count_if(t.messages.begin(), t.messages.end(), [](const auto& m) { return m.again; });
  CHECK(static_cast<std::uint64_t>(again) <= counters.duplicated);
  CHECK(again > 0);
  std::set<std::string> why;
  for (const Timeline::Message& m : t.messages) {
    if (m.fate == MessageFate::cut) {
      REQUIRE(m.fault != kNone);
      CHECK(t.faults[m.fault].kind == "partition");
      CHECK(t.faults[m.fault].between(m.from, m.to));
      why.insert(t.explain(m));
    }
    if (m.fate == MessageFate::down) {
      REQUIRE(m.fault != kNone);
      CHECK(t.faults[m.fault].kind == "crash");
    }
    if (m.fate == MessageFate::delivered && !m.again && !m.late) CHECK(t.explain(m).empty());
  }
  CHECK(why.contains("stopped by a partition: cut off n2 (leader)"));
  const bool late = std::any_of(t.messages.begin(), t.messages.end(), [&](const Timeline::Message& m) {
    return m.late && t.explain(m).find("pause n1 (leader)") != std::string::npos;
  });
  CHECK(late);
}

TEST_CASE("a message to a node that is down names the fault that took it down", "[trace][timeline]") {
  const std::string kind = GENERATE("crash", "kill", "stop");
  const std::string slow_disk = R"({"at": "0s", "disk": "n2", "effect": "slow", "delay": "1ms"})";
  const Timeline t = record(raft_with(slow_disk + R"(, {"at": "100ms", "for": "500ms", ")" + kind + R"(": "n2"})"), 1).timeline;
  REQUIRE(count(t, MessageFate::down) > 0);
  for (const Timeline::Message& m : t.messages) {
    if (m.fate == MessageFate::down) CHECK(t.explain(m) == "arrived at n2 while it was down: " + kind + " n2");
  }
}

TEST_CASE("a fault of some messages has its action, also in a trace that has only its words", "[trace][timeline]") {
  const auto both = record(raft_with(R"({"at": "1ms", "partition": "n1", "message": "RequestVote", "count": 2},
                                        {"at": "2ms", "clog": "n2", "against": "n3", "message": "AppendReply"},
                                        {"at": "3ms", "link": "n3", "message": "AppendReply", "delay": "1ms"},
                                        {"at": "4ms", "fire": "n1", "timer": "ElectionTimeout"},
                                        {"at": "5ms", "link": "n3", "delay": "1ms"})"),
                           1);
  const auto actions = [](const Timeline& t) {
    std::vector<std::string> out;
    for (const Timeline::Fault& fault : t.faults) out.push_back(fault.action);
    return out;
  };
  const std::vector<std::string> expected{"lose 2 RequestVote", "hold each AppendReply", "link faults for each AppendReply",
                                          "fire ElectionTimeout", ""};
  CHECK(actions(both.timeline) == expected);
  CHECK(actions(timeline_support::read(with_all_replaced(both.trace, R"("text":")", R"("text":"other words: )"))) == expected);
  CHECK(actions(timeline_support::read(with_all_replaced(both.trace, R"("action":)", R"("unknown":)"))) == expected);
}

TEST_CASE("a timeline has what disks have lost", "[trace][timeline]") {
  const Timeline t = timeline_support::read(R"({"kind":"trace","seed":1,"scenario":{},"nodes":[{"name":"n1","system":"s"}]}
{"event":1,"t":0,"kind":"start","node":"n1"}
{"event":1,"t":0,"kind":"note","node":"n1","text":"the power loss took /a"}
{"event":1,"t":0,"kind":"note","node":"n1","text":"listening"}
{"event":1,"t":0,"kind":"note","node":"n1","text":"a failed sync took /b"}
)");
  CHECK(t.asides.size() == 3);
  REQUIRE(t.losses.size() == 2);
  CHECK((t.losses[0].cause == sim::DiskLoss::power_loss && t.losses[0].what == "/a"));
  CHECK((t.losses[1].cause == sim::DiskLoss::failed_sync && t.losses[1].what == "/b"));
}

TEST_CASE("each kind of fault is found by its name, and has a verb in scenarios", "[trace][faults]") {
  for (const std::string& name : sim::enum_names<sim::FaultKind>()) {
    INFO(name);
    const std::optional<sim::FaultKind> kind = sim::fault_kind_named(name);
    REQUIRE(kind);
    CHECK(sim::enum_name(*kind) == name);
    const bool is_written_elsewhere = kind == sim::FaultKind::core;
    CHECK(std::ranges::count(sim::format::kFaultVerbs, name, &sim::format::Field::name) == (is_written_elsewhere ? 0 : 1));
  }
  CHECK_FALSE(sim::fault_kind_named("crashes"));
}

TEST_CASE("a timeline has faults from beginning to end and whom they ailed", "[trace][timeline]") {
  const sim::Scenario scenario = timeline_support::scenario("raft/partition.json");
  const Timeline t = record(scenario, 361).timeline;
  REQUIRE(t.faults.size() == 6);
  CHECK(t.faults[0].text == "cut off n2 (leader)");
  CHECK(t.faults[0].begin == sim::Time{3'000'000'000});
  CHECK(t.faults[0].end == sim::Time{5'000'000'000});
  CHECK(t.describe(t.faults[0].begin_event) == "cut off n2 (leader)");
  CHECK(t.describe(t.faults[0].end_event) == "heal n2 (leader)");
  REQUIRE(t.ailments_of(0).size() == 3);
  CHECK(t.faults[t.ailments_of(0)[0].fault].kind == "crash");
  CHECK(t.ailments_of(0)[0].end == sim::Time{12'000'000'000});
  CHECK(t.faults[t.ailments_of(0)[1].fault].kind == "pause");
  CHECK(t.ailments_of(7).empty());
}

TEST_CASE("a timeline has the roles and epochs of nodes", "[trace][timeline]") {
  const sim::Scenario scenario = timeline_support::scenario("raft/partition.json");
  const Timeline t = record(scenario, 7).timeline;
  CHECK(t.nodes[0].epoch == "term");
  CHECK(t.nodes[5].epoch.empty());
  std::map<std::uint64_t, std::set<std::uint32_t>> leaders;
  for (const Timeline::Role& role : t.roles) {
    if (t.text(role.role) == "leader") leaders[role.epoch].insert(role.node);
  }
  CHECK(leaders.size() >= 4);
  for (const auto& [term, nodes] : leaders) CHECK(nodes.size() == 1);
  for (std::uint32_t node = 0; node < 5; ++node) {
    const auto roles = t.roles_of(node);
    std::uint64_t epoch = 0;
    for (const Timeline::Role& role : roles) {
      if (role.role == 0) continue;
      CHECK(role.epoch >= epoch);
      epoch = role.epoch;
    }
    CHECK(t.role_at(node, t.end) == static_cast<std::uint32_t>(&roles.back() - t.roles.data()));
    CHECK(t.role_at(node, sim::Time{-1}) == kNone);
    for (const Timeline::Ailment& ailment : t.ailments_of(node)) {
      if (t.faults[ailment.fault].kind != "crash") continue;
      CHECK(t.roles[t.role_at(node, ailment.begin)].role == 0);
      CHECK(t.text(t.roles[t.role_at(node, ailment.end)].role) == "follower");
    }
  }
}

TEST_CASE("a timeline has the clients' operations and the claims' verdicts", "[trace][timeline]") {
  const sim::Scenario scenario = timeline_support::scenario("mutants/raft-votes-not-voters.json");
  const Timeline t = record(scenario, 1).timeline;
  REQUIRE(t.violation() != nullptr);
  CHECK(t.violation()->name == "raft.election-safety");
  CHECK(t.violation()->event == t.events.size());
  const Timeline healthy = record(timeline_support::scenario("raft/partition.json"), 7).timeline;
  CHECK(healthy.violation() == nullptr);
  const sim::Scenario kept = timeline_support::scenario("raft/partition.json");
  sim::Run again(kept, 7);
  again.finish();
  CHECK(healthy.operations.size() == again.report().clients.invoked);
  for (const Timeline::Operation& op : healthy.operations) {
    REQUIRE(op.begin <= op.end);
    CHECK((op.end_event == 0) == (op.end == Timeline::kOpen));
    CHECK(healthy.event(op.begin_event).node == op.node);
  }
}

TEST_CASE("lines of a trace that are wrong are refused", "[trace][timeline]") {
  const auto recorded = record(timeline_support::scenario("raft/partition.json", {"duration=200ms", "faults=[]"}), 1);
  const std::string header = recorded.trace.substr(0, recorded.trace.find('\n'));
  const auto refused = [&](const std::string& line) {
    auto reader = sim::TraceReader::begin(header, {});
    REQUIRE(reader.ok());
    REQUIRE_FALSE(reader->line(R"({"event":1,"t":0,"kind":"start","node":"n1"})"));
    const auto wrong = reader->line(line);
    return wrong ? wrong->where + ": " + wrong->what : std::string();
  };
  CHECK(refused(R"({"event":2,"t":0,"kind":"start","node":"n2"})").empty());
  CHECK(refused("{") != "");
  CHECK(refused("[]") == R"(: expected a line of a trace, a JSON object with "event", "t" and "kind")");
  CHECK(refused(R"({"event":2,"t":0,"kind":"stort","node":"n2"})") == "/kind: found \"stort\", did you mean \"start\"?");
  CHECK(refused(R"({"event":3,"t":0,"kind":"start","node":"n2"})") == "/event: found event 3 after event 1");
  CHECK(refused(R"({"event":2,"t":0,"kind":"start","node":"n99"})") == "/node: unknown node \"n99\"");
  CHECK(refused(R"({"event":2,"cause":2,"t":0,"kind":"timer","node":"n2"})") == "/cause: an event is caused by one before it");
  CHECK(refused(R"({"event":2,"cause":1,"t":0,"kind":"deliver","node":"n2","from":"x"})") == "/from: unknown node \"x\"");
  CHECK(refused(R"({"event":2,"t":0,"kind":"fault","nodes":["x"]})") == "/nodes: expected a list of the names of nodes");
  CHECK(refused(R"({"event":1,"t":0,"kind":"spawn","by":"n1"})") == "/node: found \"\", expected the name of a new node");
  CHECK(refused(R"({"event":1,"t":5,"kind":"note","node":"n1"})").empty());
  CHECK(refused(R"({"event":9,"t":0,"kind":"claim","claim":"a"})") == "/event: found event 9, beyond the last");
  auto reader = sim::TraceReader::begin(header, {});
  REQUIRE(reader.ok());
  REQUIRE_FALSE(reader->line(R"({"event":1,"t":7,"kind":"start","node":"n1"})"));
  CHECK(reader->line(R"({"event":2,"t":6,"kind":"start","node":"n2"})")->where == "/t");
  CHECK_FALSE(sim::TraceReader::begin("{}", {}).ok());
  CHECK_FALSE(sim::TraceReader::begin("not json", {}).ok());
  CHECK_FALSE(sim::TraceReader::begin(R"({"kind":"trace","seed":1})", {}).ok());
}

TEST_CASE("timeline: a trace loses only the bytes that are not UTF-8") {
  // @ stands for the Latin-1 letter 0xE9.
  std::string trace = R"({"kind":"trace","seed":1,"scenario":{"name":"caf@"},"nodes":[{"name":"n@","system":"s"}]}
{"event":1,"t":0,"kind":"start","node":"n@"}
{"event":2,"t":1,"kind":"timer","node":"n@","type":"Open","value":{"file":"caf@"}}
{"event":2,"t":1,"kind":"claim","claim":"s.runs","of":"always","status":"violated","text":"no \"caf@\""}
{"event":2,"t":1,"kind":"claim","claim":"s.ends","of":"always","status":"violated","text":"an \x escape"}
{"event":2,"t":1,"kind":"end","assumed":["caf@ is open"]}
)";
  std::ranges::replace(trace, '@', '\xE9');
  const Timeline timeline = timeline_support::read(trace, {.values = true});
  CHECK(timeline.scenario == "caf\uFFFD");
  CHECK(timeline.value_of(2) == "{\"file\":\"caf\uFFFD\"}");
  REQUIRE(timeline.claims.size() == 2);
  CHECK(timeline.claims[0].message == "no \"caf\uFFFD\"");
  CHECK(timeline.claims[1].message == "an \\x escape");
  CHECK(timeline.assumed == std::vector<std::string>{"caf\uFFFD is open"});
}
