// A violation is data: its kind, its event and its evidence.
#include <string>
#include <vector>

#include "sim/check/no_evidence.hpp"
#include "sim/check/typed_claim.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)
using verdicts::FailureKind;

/// The failure of a run, once it has been checked against its report.
verdicts::Failure failure_of(const Scenario& scenario) {
  Run run(scenario, 1);
  run.finish();
  const Report report = run.report();
  const ClaimReport* violation = report.violation();
  REQUIRE(violation != nullptr);
  REQUIRE(violation->failure != nullptr);
  CHECK(violation->failure->claim == violation->name);
  CHECK(verdicts::message_of(*violation->failure) == violation->message);
  CHECK(index(violation->event) >= 1);
  CHECK(index(violation->event) <= report.counters.events);
  return *violation->failure;
}

/// Tells its judges whatever its mode says, at its first tick.
struct Teller {
  Teller() = default;
  explicit Teller(const Config& given) : mode(given.label) {}
  std::string mode;
  SIM_DESCRIBE(Teller, mode)
  using Inbox = Accepts<Tick>;

  static void start(Ctx& ctx) { ctx.set_timer(Tick{}, 1_s); }
  void on(Ctx& ctx, const Tick&) const {
    ctx.tell(verdicts::Remark{.kind = verdicts::Remark::Kind::uncontrolled, .text = "it reads the load"});
    if (mode == "exits") ctx.tell(verdicts::Failure{.claim = "lives", .kind = FailureKind::exited, .what = "it has exited"});
    if (mode == "diverges")
      ctx.tell(verdicts::GaveUp{.claim = "lives", .limit = verdicts::Limit::diverged, .reason = "it differs"});
    if (mode == "lacks-evidence") ctx.expect("lives", false, [] { return *check::no_evidence("it cannot say"); });
  }
};

Scenario teller(const std::string& mode) {
  static const Registry registry = [] {
    check::Spec<Teller> spec("teller", "speaks to its judges");
    spec.config<Config>({{"period", "-"}, {"limit", "-"}, {"share", "-"}, {"mode", "-"}, {"loud", "-"}, {"label", "its mode"}});
    spec.conformance("lives", "it lives");
    const auto is_healthy = [](const check::Cluster<Teller>& cluster, NodeId id) -> verdicts::Finding {
      if (cluster.node(id).mode != "ails") return verdicts::Holds{};
      return verdicts::Failure{.kind = FailureKind::unhealthy, .what = "n2 is ill"};
    };
    spec.eventually("is-healthy", "it is healthy", is_healthy, 1_s);
    Registry out;
    out.add(spec);
    return out;
  }();
  const std::string system = R"({"protocol": "teller", "nodes": 2, "config": {"label": ")" + mode + "\"}}";
  return *load_scenario(parsed(R"({"name": "teller", "duration": "9s", "systems": [)" + system + "]}"), registry).scenario;
}

Report teller_report(const std::string& mode) {
  const Scenario scenario = teller(mode);
  Run run(scenario, 1);
  run.finish();
  return run.report();
}

}  // namespace

TEST_CASE("an author's message becomes a failure, with the nodes that it names", "[run]") {
  const verdicts::Failure failure = failure_of(scenario({"systems.0.config.limit=7"}));
  CHECK(failure.kind == FailureKind::invariant);
  CHECK(failure.what == "n1 has ticked 7 times");
  CHECK(failure.nodes == std::vector<std::string>{"n1"});
}

TEST_CASE("a stuck system's failure keeps its times and circumstances apart from what is wrong", "[run]") {
  const verdicts::Failure failure =
      failure_of(scenario({"systems.0.mutant=stuck-after-crash", R"(faults=[{"at":"3s","for":"1s","crash":"n2"}])"}));
  CHECK(failure.kind == FailureKind::stuck);
  CHECK(failure.what.empty());
  REQUIRE(failure.overdue.has_value());
  CHECK(failure.overdue->since == at(15_s));
  CHECK(failure.circumstances == std::vector<std::string>{"no fault is active"});
}

TEST_CASE("a history's failure has the operations that conflict", "[run]") {
  const verdicts::Failure failure = failure_of(scenario({"systems.0.mutant=stale-reads"}));
  CHECK(failure.kind == FailureKind::history);
  CHECK(failure.operations.size() >= 2);
  CHECK_FALSE(failure.nodes.empty());
}

TEST_CASE("a node tells a failure, and a claim returns one", "[run]") {
  const verdicts::Failure told = failure_of(teller("exits"));
  CHECK(told.claim == "teller.lives");
  CHECK(told.kind == FailureKind::exited);
  CHECK(told.where.at == at(1_s));
  const verdicts::Failure returned = failure_of(teller("ails"));
  CHECK(returned.kind == FailureKind::unhealthy);
  CHECK(returned.where.node == "n2");
}

TEST_CASE("a node that gives up leaves the run undecided, and names the limit", "[run]") {
  const Report diverged = teller_report("diverges");
  CHECK(diverged.verdict() == "undecided");
  CHECK(diverged.virtual_time == 1_s);
  REQUIRE(diverged.stopped_by(verdicts::Limit::diverged) != nullptr);
  CHECK(diverged.stopped_by(verdicts::Limit::diverged)->name == "teller.lives");
  const Report lacking = teller_report("lacks-evidence");
  REQUIRE(lacking.stopped_by(verdicts::Limit::not_simulated) != nullptr);
  CHECK(lacking.stopped_by(verdicts::Limit::not_simulated)->message == "it cannot say");
}

TEST_CASE("a report has each remark once", "[run]") {
  const Report report = teller_report("is well");
  CHECK(report.verdict() == "ok");
  CHECK(report.remarks.size() == 1);
}
