// The mesh between clients and services. Sources: Envoy's "xDS REST and gRPC protocol", and Istio's references of VirtualService
// and AuthorizationPolicy.
#include "protocols/services/balancer/tests/balancer_support.hpp"
#include "protocols/services/mesh/spec.hpp"

namespace mesh_test {

using namespace protocols::mesh;  // NOLINT(google-build-using-namespace)
using namespace proxy_test;       // NOLINT(google-build-using-namespace)

const std::string kBase = R"({"name": "x", "duration": "10s", "quiet": "0s", "network": {"latency": "1ms"},
  "systems": [{"name": "web", "protocol": "service", "nodes": 2, "config": {"service_time": "1ms", "service_distribution": "fixed"}},
              {"name": "next", "protocol": "service", "nodes": 1, "config": {"service_time": "1ms", "service_distribution": "fixed"}},
              {"protocol": "mesh-control", "nodes": ["istiod"], "config": {}},
              {"protocol": "mesh", "beside": ["web", "next", "clients"]}],
  "clients": [{"think": "10ms", "from": "100ms", "retry_after": "100s", "give_up_after": "100s"}]})";

struct Meshed : Played {
  explicit Meshed(const std::string& config, Sets sets = {}) : Played(with(config, std::move(sets))) {}
  static sim::Scenario with(const std::string& config, Sets sets) {
    sets.push_back("systems.2.config={" + config + "}");
    return scenario_of(kBase, sets);
  }
  /// By the client's sidecar.
  double attempts(const std::string& cluster) const {
    double sum = 0;
    for (const auto& [number, upstream] : node<Sidecar>("c1-mesh").upstreams) {
      for (const auto& host : upstream.router.pool.hosts) sum += upstream.cluster == cluster ? static_cast<double>(host.served) : 0;
    }
    return sum;
  }
};

std::string web(const std::string& settings) { return R"("services": ["web )" + settings + "\"]"; }

std::string push(const std::string& at, const std::string& config) {
  return R"({"at": ")" + at + R"(", "for": "100ms", "upgrade": "mesh-control", "config": {)" + config + "}}";
}

const Sets kMany{"clients.0.operations=2000", "clients.0.think=1ms", "duration=60s"};

TEST_CASE("mesh: a line overrides the defaults, and each of its targets is a cluster", "[mesh]") {
  ControlConfig config;
  config.defaults = "timeout=1s attempts=2";
  config.services = {"web attempts=4 split=web:9,next:1 mirror=next", "next"};
  const Plan plan = config.plan();
  CHECK(plan.routes.by_service.at("web").front().weights == std::map<std::string, std::uint32_t>{{"web", 9}, {"web/next", 1}});
  CHECK(plan.clusters.at("web/next").timeout == 1_s);
  CHECK(plan.clusters.at("web/next").attempts == 4);
  CHECK(plan.clusters.at("web/next/mirror").attempts == 1);
  CHECK(plan.clusters.at("next").attempts == 2);
}

// xDS, "Eventual consistency considerations": CDS, EDS, LDS, RDS, and then what is stale.
TEST_CASE("mesh: resources come in the order of make before break", "[mesh]") {
  Meshed m(web(""), {"faults=[" + push("1s", web("split=next:1")) + "]"});
  std::vector<Kind> order;
  auto before = m.node<Sidecar>("c1-mesh").accepted.versions;
  while (m.run.step()) {
    const auto now = m.node<Sidecar>("c1-mesh").accepted.versions;
    for (std::size_t i = 0; i < kKinds; ++i) {
      if (now[i] != before[i] && m.run.world().now() > Time{} + 1_s) order.push_back(static_cast<Kind>(i));
    }
    before = now;
  }
  CHECK(order == std::vector{Kind::clusters, Kind::endpoints, Kind::listener, Kind::routes, Kind::removal});
  CHECK(m.finish().count(false) == 0);
  CHECK(m.attempts("web/next") > 400);
  CHECK_FALSE(m.node<Sidecar>("c1-mesh").accepted.clusters.by_name.contains("web"));
}

// xDS, "ACK/NACK and resource type instance version".
TEST_CASE("mesh: after a NACK the last good version stays in use, and a later one is accepted", "[mesh]") {
  Meshed m(web(""), {"faults=[" + push("1s", web("split=next:1 policy=maglev table_size=1000")) + ", " +
                     push("5s", web("split=next:1")) + "]"});
  const std::uint32_t good = m.until(900_ms).node<Control>("istiod").version;
  const Accepted rejected = m.until(4_s).node<Sidecar>("c1-mesh").accepted;
  CHECK(rejected.rejected == m.node<Control>("istiod").version);
  CHECK(rejected.versions[static_cast<std::size_t>(Kind::clusters)] == good);
  CHECK(rejected.versions[static_cast<std::size_t>(Kind::routes)] == good);
  CHECK(m.attempts("web") > 200);
  CHECK(m.finish().count(false) == 0);
  CHECK(m.attempts("web/next") > 200);
}

TEST_CASE("mesh: a split is within its binomial band", "[mesh]") {
  Meshed m(web("split=web:90,next:10"), kMany);
  CHECK(m.finish().count(true) == 2000);
  CHECK(between(m.attempts("web/next"), 200 - 40, 200 + 40));  // three standard deviations
}

TEST_CASE("mesh: a mirror that fails or is dead changes nothing for the caller", "[mesh]") {
  for (const std::string trouble : {"systems.1.config.failures=100%", R"(faults=[{"at": "1ms", "crash": "next"}])"}) {
    Meshed m(web("mirror=next"), {trouble, "clients.0.operations=100"});
    CHECK(m.finish().count(true) == 100);
    CHECK(between(m.attempts("web/next/mirror"), 100, 100));
    CHECK(m.requests().back().took == 3_ms + 80_us);
  }
}

TEST_CASE("mesh: injected faults delay and abort their share, and are not retried", "[mesh]") {
  Meshed aborted(web("abort_share=20% retry_on=5xx"), kMany);
  CHECK(between(static_cast<double>(aborted.finish().count(false)), 400 - 54, 400 + 54));
  Meshed delayed(web("delay=3s"));
  CHECK(delayed.finish().requests().back().took == 3003_ms + 80_us);
}

TEST_CASE("mesh: a timeout covers all attempts", "[mesh]") {
  Meshed m(web("timeout=1s try_timeout=400ms retry_on=timeout attempts=9"),
           {"systems.0.config.service_time=5s", "clients.0.operations=1"});
  CHECK(m.finish().requests().at(0).took == 1_s + 40_us);
  CHECK(between(m.attempts("web"), 3, 3));
  CHECK(m.count(false) == 1);
}

TEST_CASE("mesh: the sidecar of a dead process answers 503, and ejection ends those", "[mesh]") {
  const Sets dead{R"(faults=[{"at": "1s", "kill": "web-1"}])"};
  CHECK(Meshed(web(""), dead).finish().count(false) > 200);
  CHECK(Meshed(web("ejection=outliers max_ejection=50%"), dead).finish().count(false) == 5);
  CHECK(Meshed(web("retry_on=http-503"), dead).finish().count(false) == 0);
  CHECK(Meshed(web(""), {R"(faults=[{"at": "1001ms", "kill": "web-1-mesh"}])"}).finish().count(false, 1100_ms) == 0);
}

// Istio's getDefaultCircuitBreakerThresholds and applyOutlierDetection, and "timeout" of its HTTPRoute.
TEST_CASE("mesh: by default there is no limit on retries or requests, no timeout and no panic", "[mesh]") {
  std::string times = R"("2s")";
  for (int n = 1; n < 40; ++n) times += R"(, "2s")";
  const Sets two_dead{R"(clients=[{"retry_after": "100s", "give_up_after": "100s", "arrivals": {"times": [)" + times + "]}}]",
                      "systems.0.nodes=4", R"(faults=[{"at": "1s", "kill": ["web-1-mesh", "web-2-mesh"]}])"};
  CHECK(Meshed(web(""), two_dead).finish().count(true) == 40);
  CHECK(Meshed(web("max_retries=3"), two_dead).finish().count(false) > 10);
  CHECK(Meshed(web("")).until(1_s).node<Sidecar>("c1-mesh").router_numbered(1).pool.config.max_requests == 0);
  CHECK(Meshed(web(""), {"systems.0.config.service_time=90s", "clients.0.operations=1", "duration=95s"}).finish().count(true) == 1);
  Meshed most_dead(web("ejection=outliers max_ejection=100%"),
                   {"systems.0.nodes=3", R"(faults=[{"at": "1s", "kill": ["web-1", "web-2"]}])"});
  CHECK(most_dead.finish().count(false) == 10);
}

// Istio's DefaultConsistentHashPolicy, and min_retry_concurrency of Envoy's budget.
TEST_CASE("mesh: a hash keeps a retry at its host, a budget allows three retries, and a push can change either", "[mesh]") {
  const auto cluster = [](const std::string& settings) {
    ControlConfig config;
    config.services = {"web " + settings};
    return config.plan().clusters.at("web");
  };
  CHECK_FALSE(cluster("policy=maglev").previous_hosts);
  CHECK(cluster("policy=maglev previous_hosts").previous_hosts);
  CHECK(cluster("retry_budget=20%").max_retries == 3);
  for (const std::string other :
       {"previous_hosts=false", "host_selection_retries=5", "reuse_connections=false", "queue_timeout=1s"})
    CHECK(sim::digest_of(cluster(other)) != sim::digest_of(cluster("")));
}

TEST_CASE("mesh: a new node of a service gets a sidecar and requests", "[mesh]") {
  Meshed m(web("policy=round-robin") + R"(, "mtls": "strict")", {R"(faults=[{"at": "1500ms", "spawn": "web"}])"});
  CHECK(m.finish().count(false) == 0);
  CHECK(m.node<Sidecar>("c1-mesh").router_numbered(1).pool.hosts.at(2).served > 150);
}

// Istio, "Authorization Policy": the order of evaluation.
TEST_CASE("mesh: deny wins, and an allow rule shuts out all others", "[mesh]") {
  const auto passes = [](const std::string& config, const Sets& sets = {}) {
    Meshed m(config, sets);
    m.until(300_ms);
    REQUIRE((m.count(true) == 0) != (m.count(false) == 0));
    return m.count(true) > 0;
  };
  CHECK(passes(""));
  CHECK(passes(R"("authorization": ["allow from=clients to=web"])"));
  CHECK(passes(R"("authorization": ["allow from=web to=next", "deny from=next"])"));
  CHECK_FALSE(passes(R"("authorization": ["allow from=next to=web"])"));
  CHECK_FALSE(passes(R"("authorization": ["allow from=clients to=web", "deny from=clients"])"));
  CHECK_FALSE(passes(R"("authorization": ["deny to=web", "allow from=clients to=web"])"));
  CHECK(passes("", {"systems.3.beside=web"}));
  CHECK_FALSE(passes(R"("mtls": "strict")", {"systems.3.beside=web"}));
}

TEST_CASE("mesh: rules hold for opaque messages too, and let replies pass", "[mesh]") {
  const auto answers = [](const std::string& rules) {
    Played p(catalog_support::scenario("mesh/raft.json",
                                       {"faults=[]", "duration=2s", "quiet=0s", "systems.1.config.authorization=" + rules}));
    return p.finish().run.report().clients.ok;
  };
  CHECK(answers(R"(["deny to=clients"])") > 10);
  CHECK(answers(R"(["deny from=clients to=store"])") == 0);
}

TEST_CASE("mesh: without the control plane no request fails until the certificates end, and then all do", "[mesh]") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    Played p(catalog_support::scenario("mesh/control-plane-down.json"), seed);
    CHECK(p.finish().count(false, {}, 19900_ms) == 0);
    CHECK(p.count(true, 1_s, 19900_ms) > 250);
    CHECK(p.count(true, 20100_ms, 29_s) == 0);
    CHECK(p.count(false, 33_s) == 0);
    CHECK(p.count(true, 33_s) > 80);
  }
}

TEST_CASE("mesh: a sidecar that restarts while the control plane is down holds its traffic", "[mesh]") {
  Meshed m(web(""), {R"(faults=[{"at": "1s", "for": "5s", "kill": "istiod"}, {"at": "2s", "for": "100ms", "kill": "c1-mesh"}])",
                     "clients.0.retry_after=500ms"});
  CHECK(m.until(2200_ms).count(true) > 100);
  const std::int64_t before = m.count(true);
  CHECK(m.until(6_s).count(true) == before);
  CHECK(m.finish().count(true) > before + 100);
}

TEST_CASE("mesh: certificates rotate at half of their life, unless a clock is far ahead", "[mesh]") {
  Meshed m(R"("certificate_lifetime": "8s")", {"duration=21s", "clients.0.think=100ms"});
  CHECK(m.finish().marks("rotated") == 20);  // five times at each of four sidecars
  CHECK(m.count(false) == 0);
  CHECK(Meshed(R"("certificate_lifetime": "8s")", {R"(clocks={"web": {"offset": "9s"}})"}).finish().count(true) == 0);
}

TEST_CASE("mesh: Raft's own claims judge it behind the mesh", "[mesh]") {
  const sim::Scenario right = catalog_support::scenario("mesh/raft.json");
  for (std::uint64_t seed = 1; seed <= 10; ++seed) CHECK(violated(right, seed).empty());
  const sim::Scenario wrong = catalog_support::scenario("mesh/raft.json", {"systems.0.mutant=vote-not-persisted"});
  CHECK(violated(wrong, 1).starts_with("raft."));
}

// istio/istio#50506: the default retried a 503.
TEST_CASE("mesh: a retry on 503 pays twice, and each cure differs in one setting", "[mesh]") {
  const sim::Scenario cause = catalog_support::scenario("mesh/pays-twice.json");
  const sim::Scenario without_retries = catalog_support::scenario("mesh/pays-once.json");
  const sim::Scenario with_keys = catalog_support::scenario("mesh/pays-twice.json", {"systems.1.config.idempotency=true"});
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CHECK(violated(cause, seed) == "ledger.one-effect-per-key");
    CHECK(violated(without_retries, seed).empty());
    CHECK(violated(with_keys, seed).empty());
  }
}

TEST_CASE("mesh: wrong settings are refused", "[mesh]") {
  for (const auto& [config, what] : {std::pair{web("timeot=1s"), "did you mean \"timeout\""},
                                     {web("split=web"), "SYSTEM:WEIGHT"},
                                     {web("split=web:0"), "all weights are 0"},
                                     {web("split=nxt:1"), "unknown system"},
                                     {web("abort_share=200%"), "at most 100%"},
                                     {web("check=http"), "only a balancer"},
                                     {R"("authorization": ["permit to=web"])", "neither allow nor deny"},
                                     {R"("authorization": ["deny to=wbe"])", "unknown system"}}) {
    const sim::Loaded loaded = load(kBase, {"systems.2.config={" + config + "}"});
    REQUIRE_FALSE(loaded.errors.empty());
    INFO(loaded.errors.front().what);
    CHECK(loaded.errors.front().what.find(what) != std::string::npos);
  }
}

}  // namespace mesh_test
