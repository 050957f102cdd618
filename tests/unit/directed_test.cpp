// Faults that name messages and timers, and faults that wait for a cue.
#include <algorithm>
#include <string>
#include <vector>

#include "sim/scenario/default_nemesis.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/unknown_protocol.hpp"
#include "tests/unit/catalog_support.hpp"

namespace {

using namespace sim;  // NOLINT(google-build-using-namespace)

struct Beat {
  SIM_DESCRIBE(Beat)
};
struct Number {
  std::uint32_t value = 0;
  SIM_DESCRIBE(Number, value)
};
struct Noise {
  SIM_DESCRIBE(Noise)
};

/// The first node sends the numbers 1 to 5 to the others, at 0, 10, ... 40 ms. Each takes 25 ms.
struct Counter {
  std::uint32_t sent = 0;
  std::string got;
  std::uint32_t noises = 0;
  SIM_DESCRIBE(Counter, sent, got, noises)

  using Inbox = Accepts<Beat, Number, Noise>;
  void start(Ctx& ctx) {
    if (ctx.self() == ctx.peers().front() && ctx.now() == Time{}) on(ctx, Beat{});
  }
  void on(Ctx& ctx, const Beat&) {
    ++sent;
    for (const NodeId peer : ctx.peers().subspan(1)) {
      ctx.send(peer, Number{sent});
      ctx.send(peer, Noise{});
    }
    if (sent < 5) ctx.set_timer(Beat{}, 10_ms);
  }
  void on(Ctx&, NodeId, const Number& number) { got += std::to_string(number.value); }
  void on(Ctx&, NodeId, const Noise&) { ++noises; }
};

std::string_view role_of(const Counter& node) { return node.got.size() < 3 ? "hungry" : "full"; }

Loaded load(const std::string& faults, const std::string& set = "name=x") {
  static const Registry registry = [] {
    check::Spec<Counter> spec("counter", "counts");
    spec.role<&role_of>({"hungry", "full"});
    Registry out;
    out.add(spec);
    return out;
  }();
  Result<Value> document = parse_json(R"({"name": "x", "systems": [{"protocol": "counter", "nodes": 3}], "duration": "300ms",
                                          "quiet": "100ms", "network": {"latency": "25ms"}, "faults": [)" +
                                      faults + "]}");
  REQUIRE(document);
  REQUIRE_FALSE(set_member(*document, set));
  return load_scenario(*document, registry);
}

struct Seen {
  std::string got;           ///< by n2 and n3
  std::uint32_t noises = 0;  ///< at n2
  std::string faults;
  std::string unmatched;
};

/// Also holds that a copy from any event ends as the run does.
Seen run_with(const std::string& faults, const std::string& set = "name=x") {
  const Loaded loaded = load(faults, set);
  for (const Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  Run run(*loaded.scenario, 1);
  std::vector<Run> copies{run};
  while (run.step()) copies.push_back(run);
  for (Run& copy : copies) {
    copy.finish();
    REQUIRE(copy.world().trace_digest() == run.world().trace_digest());
  }
  const Counter& n2 = *run.world().node_as<Counter>(NodeId{1});
  Seen seen;
  seen.got = n2.got + " " + run.world().node_as<Counter>(NodeId{2})->got;
  seen.noises = n2.noises;
  const Report report = run.report();
  for (const FaultReport& fault : report.faults) seen.faults += to_text(fault.at - Time{}) + " " + fault.text + "; ";
  for (const check::Caveat& caveat : report.caveats.not_checked) {
    if (caveat.what.find("/faults/") != std::string::npos) seen.unmatched += caveat.text();
  }
  return seen;
}

std::string mistake_in(const std::string& faults) {
  const Loaded loaded = load(faults);
  REQUIRE(loaded.errors.size() == 1);
  return loaded.errors.front().where + ": " + loaded.errors.front().what;
}

}  // namespace

TEST_CASE("a fault of links hits only the messages that it names", "[faults]") {
  const Seen all = run_with(R"({"partition": "counter", "message": "Number"})");
  CHECK(all.got == " ");
  CHECK(all.noises == 5);
  CHECK(all.unmatched.empty());
  CHECK(run_with(R"({"at": "1ms", "partition": "n2", "message": "Number", "fields": {"value": 3}})").got == "1245 12345");
  CHECK(run_with(R"({"at": "1ms", "partition": "n2", "message": "Number", "one_way": true})").got == "12345 12345");
  CHECK(run_with(R"({"at": "1ms", "link": "n3", "message": "Number", "count": 1, "delay": "15ms"})").got == "12345 13245");
  CHECK(run_with(R"({"at": "1ms", "link": "n3", "fields": {"value": 4}, "duplicate": "100%"})").got == "12345 123445");
  CHECK(run_with(R"({"at": "1ms", "partition": "n2", "message": "Number"}, {"at": "25ms", "heal": "all"})").got == "145 12345");
}

TEST_CASE("a count ends a partition and leaves a clog holding", "[faults]") {
  const Seen lost = run_with(R"({"at": "1ms", "partition": "n2", "message": "Number", "skip": 1, "count": 2})");
  CHECK(lost.got == "125 12345");
  CHECK(lost.faults.ends_with("30ms pass each Number from or to n2; "));
  // Each fault makes a clog look at its messages again.
  CHECK(run_with(R"({"at": "1ms", "clog": "n2", "message": "Number", "count": 2}, {"at": "15ms", "resume": "n3"})").got ==
        "14523 12345");
}

TEST_CASE("a fault begins right after its cue", "[faults]") {
  // A Noise arrives at the same time as each Number, behind it.
  const Seen paused = run_with(R"({"pause": "n2", "for": "forever", "when": {"gets": "Number", "from": "n1", "skip": 1}})");
  CHECK(paused.got == "12 12345");
  CHECK(paused.noises == 1);
  CHECK(run_with(R"({"crash": "n1", "when": {"sends": "Number"}})").got == "1 1");
  CHECK(run_with(R"({"at": "15ms", "crash": "n1", "when": {"sends": "Number", "to": "n3"}})").got == "123 123");
  CHECK(run_with(R"({"crash": "n1", "when": {"node": "n3", "gets": "Number", "after": "7ms"}})").got == "1234 1234");
  CHECK(run_with(R"({"kill": "any", "for": "5ms", "when": {"becomes": "full", "skip": 1}})").faults ==
        "45ms kill n3, as n3 becomes full; 50ms restart n3; ");
  CHECK(run_with(R"({"pause": "n2", "for": "forever", "when": {"gets": "Number", "fields": {"value": 3}}})", "systems.0.cost=8ms")
            .got == "123 12345");
}

TEST_CASE("the parts of a shape keep their distances from the cue", "[faults]") {
  CHECK(run_with(R"({"pause": ["n1", "n2"], "shape": "rolling", "step": "150ms", "for": "20ms", "when": {"becomes": "full"}})")
            .faults ==
        "45ms pause n1, as n2 becomes full; 65ms resume n1; 195ms pause n2, 150ms after n2 becomes full; 200ms resume n2; ");
}

TEST_CASE("fire and deliver and drop take one pending event", "[faults]") {
  CHECK(run_with(R"({"at": "1ms", "fire": "n1", "timer": "Beat"}, {"at": "1ms", "crash": "n1"})").got == "12 12");
  CHECK(run_with(R"({"at": "1ms", "fire": "n1"})").got == "12345 12345");
  const std::string third = R"({"at": "21ms", "deliver": "n2", "from": "n1", "message": "Number", "skip": 2})";
  CHECK(run_with(third).got == "31245 12345");
  CHECK(run_with(third + R"(, {"at": "22ms", "pause": "n2", "for": "forever"})", "network.fifo=true").got == "123 12345");
  CHECK(run_with(R"({"at": "21ms", "drop": ["n2", "n3"], "fields": {"value": 2}})").got == "1345 1345");
}

TEST_CASE("a fault that never matches is reported", "[faults]") {
  CHECK(run_with(R"({"at": "1ms", "clog": "n2", "message": "Number", "fields": {"value": 9}})").unmatched ==
        R"(the clog at /faults/0: it matched no Number {"value":9}; `run --trace` shows the values of fields)");
  CHECK(run_with(R"({"at": "1ms", "fire": "n2"})").unmatched == "the fire at /faults/0: it matched no timer");
  CHECK(run_with(R"({"at": "1ms", "deliver": "n2", "from": "n3"})").unmatched == "the deliver at /faults/0: it matched no message");
  const Seen late = run_with(R"({"crash": "n2", "when": {"gets": "Noise", "after": "175ms"}})");
  CHECK(late.unmatched == "the crash at /faults/0: its cue (gets Noise) did not come in time");
  CHECK(late.faults.empty());
}

TEST_CASE("a name that the protocol lacks is refused with the nearest one", "[faults]") {
  CHECK(mistake_in(R"({"at": "1ms", "clog": "n2", "message": "Numbr"})") ==
        R"(/faults/0/message: unknown message "Numbr", did you mean "Number"?)");
  CHECK(mistake_in(R"({"at": "1ms", "clog": "n2", "message": "Number", "fields": {"valeu": 1}})") ==
        R"(/faults/0/fields: unknown field "valeu", did you mean "value"?)");
  CHECK(mistake_in(R"({"at": "1ms", "fire": "n2", "timer": "Noise"})") == R"(/faults/0/timer: "Noise" is a message, not a timer)");
  CHECK(mistake_in(R"({"crash": "n2", "when": {"becomes": "ful"}})") ==
        R"(/faults/0/when/becomes: unknown role "ful", did you mean "full"?)");
  CHECK(mistake_in(R"({"crash": "n2", "when": {"gets": "Noise", "to": "n1"}})") ==
        R"(/faults/0/when/to: it does not apply to "gets")");
}

TEST_CASE("a likely guess gets the right form in its error", "[faults]") {
  CHECK(mistake_in(R"({"at": "1ms", "crash": "full"})").ends_with(R"(write {"role": "full"})"));
  CHECK(mistake_in(R"({"at": "1ms", "partition": [["n1"], ["n2", "n3"]]})")
            .ends_with(R"("partition": ["n1"], "against": ["n2","n3"])"));
  const std::vector<std::string> claims{"raft.election-safety", "raft.linearizable-kv", "raft.log-matching"};
  CHECK(expected_one_of("linearizability", claims) == R"(did you mean "raft.linearizable-kv"?)");
  CHECK(unknown_protocol_text("circuit-breaker", catalog_support::registry()).find("service") != std::string::npos);
  CHECK(unknown_protocol_text("circuit-breaker", catalog_support::registry()).find("raft") == std::string::npos);
}

TEST_CASE("a cue that never comes leaves a run as it is", "[faults]") {
  const std::string never = R"(faults=[{"crash": "any", "when": {"sends": "Vote", "fields": {"term": 0}}}])";
  const Scenario plain = catalog_support::scenario("raft/partition.json", {"faults=[]"});
  const Scenario directed = catalog_support::scenario("raft/partition.json", {never});
  Run a(plain, 3);
  Run b(directed, 3);
  a.finish();
  b.finish();
  CHECK(a.world().trace_digest() == b.world().trace_digest());
}

TEST_CASE("a fault finds its message in the tunnel of a mesh", "[faults]") {
  const Scenario scenario = catalog_support::scenario(
      "raft/partition.json",
      {R"(systems=[{"name": "store", "protocol": "raft", "nodes": 3}, {"protocol": "mesh-control", "nodes": 1,
                                   "config": {"mtls": "strict"}}, {"protocol": "mesh", "beside": ["store", "clients"]}])",
       R"(faults=[{"partition": "store", "message": "Reply", "fields": {"status": "ok"}, "count": 2}])", "duration=4s",
       "quiet=1s"});
  Run run(scenario, 1);
  run.finish();
  CHECK(run.world().counters().cut == 2);
}

TEST_CASE("a saved scenario names the default nemesis only if it is unchanged", "[faults]") {
  Scenario scenario = catalog_support::scenario("raft/partition.json", {"nemesis=default"});
  const Value named = reading::with_nemesis_by_name(scenario);
  CHECK(*named.find("nemesis") == Value("default"));
  CHECK(named.find("swarm") == nullptr);
  CHECK(named.find("not_simulated") == nullptr);
  REQUIRE_FALSE(set_member(scenario.source, "nemesis.until=3s"));
  CHECK(reading::with_nemesis_by_name(scenario) == scenario.source);
}

TEST_CASE("each directed scenario is short and goes as written", "[faults]") {
  for (const std::string name : {"raft/figure-8", "synod/two-proposers", "gossip/one-rumour", "crdt/add-and-remove",
                                 "saga/one-order", "services/one-breaker"}) {
    INFO(name);
    const Scenario scenario = catalog_support::scenario(name + ".json");
    Run run(scenario, 1);
    run.finish();
    const Report report = run.report();
    CHECK(report.verdict() == "ok");
    CHECK(report.counters.events < 200);
    for (const check::Caveat& caveat : report.caveats.not_checked) CHECK(caveat.what.find("/faults/") == std::string::npos);
  }
}
