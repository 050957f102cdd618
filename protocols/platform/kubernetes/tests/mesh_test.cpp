// The mesh in a cluster. Sources: Istio's references of VirtualService and DestinationRule, and "Installing the Sidecar".
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"
#include "protocols/services/mesh/node.hpp"

namespace cluster_test {

const std::string kMesh =
    "{'protocol': 'mesh-control', 'nodes': ['istiod'], 'config': {'source': 'control', 'mtls': 'strict', 'certificate_lifetime': "
    "'100s'}}, {'protocol': 'mesh', 'nodes': 0}";

Setup meshed(const std::string& rules, const std::string& settings = {}, const std::string& images = {}) {
  const char* istio = "networking.istio.io/v1";
  return {
      .objects =
          {workload("Deployment", "one", {.labels = "'tier': 'web'"}), workload("Deployment", "two", {.labels = "'tier': 'web'"}),
           service("web", "'tier': 'web'"),
           object(istio, "DestinationRule", "web",
                  "'host': 'web', 'subsets': [{'name': 'v1', 'labels': {'app': 'one'}}, {'name': 'v2', 'labels': {'app': 'two'}}]"),
           object(istio, "VirtualService", "web", "'hosts': ['web'], 'http': [" + rules + "]")},
      .images = images,
      .systems = load("web", settings) + ", " + kMesh,
      .settings = "'mesh': true"};
}

const std::string kToV1 = "'route': [{'destination': {'host': 'web', 'subset': 'v1'}}]";

TEST_CASE("kubernetes mesh: weights split the requests, and a mirror's answers are unseen", "[kubernetes]") {
  Cluster split(
      meshed("{'route': [{'destination': {'host': 'web', 'subset': 'v1'}, 'weight': 90}, {'destination': {'host': 'web', 'subset': "
             "'v2'}, 'weight': 10}]}"));
  const std::int64_t all = split.until(40_s).figure("services", "web", "requests");
  const std::int64_t second = split.figure("workloads", "deployment/two", "requests");
  CHECK(second * 100 > all * 8);
  CHECK(second * 100 < all * 12);

  Cluster mirror(meshed("{" + kToV1 + ", 'mirror': {'host': 'web', 'subset': 'v2'}}", "",
                        "{'image': 'two', 'settings': {'failures': '100%'}}"));
  CHECK(mirror.until(20_s).figure("services", "web", "failed") == 0);
  CHECK(mirror.run.world().cpu_use(*mirror.pods()[1].status.address).used > 1_s);
}

TEST_CASE("kubernetes mesh: faults hit the requests with a header, and retries hide errors", "[kubernetes]") {
  const auto failed = [](const Setup& setup, const std::string& cause) {
    Cluster c(setup);
    return c.until(30_s).figure("services", "web", "failures/" + cause) * 100 / c.figure("services", "web", "requests");
  };
  const auto for_jason = [](const std::string& fault) {
    return "{'match': [{'headers': {'end-user': {'exact': 'jason'}}}], 'fault': {" + fault + "}, " + kToV1 + "}, {" + kToV1 + "}";
  };
  const std::string abort = for_jason("'abort': {'httpStatus': 500, 'percentage': {'value': 100}}");
  const std::string delay = for_jason("'delay': {'fixedDelay': '7s', 'percentage': {'value': 100}}");
  CHECK(failed(meshed(abort, "'headers': ['end-user=jason']"), "injected") == 100);
  CHECK(failed(meshed(abort, "'headers': ['end-user=jasonb']"), "injected") == 0);
  CHECK(failed(meshed(delay, "'headers': ['end-user=jason']"), "timeout") == 100);
  CHECK(failed(meshed(delay, "'headers': ['end-user=jason'], 'timeout': '8s'"), "timeout") == 0);
  const std::string half = "{'settings': {'failures': '50%'}}";
  CHECK(std::abs(failed(meshed("{" + kToV1 + "}", "", half), "error") - 50) <= 4);
  CHECK(std::abs(failed(meshed("{" + kToV1 + ", 'retries': {'attempts': 3, 'retryOn': '5xx'}}", "", half), "error") - 6) <= 2);
}

const std::string kToV2 = "'route': [{'destination': {'host': 'web', 'subset': 'v2'}}]";

std::string apply_route(const std::string& at, const std::string& rules) {
  return "{'at': '" + at + "', 'apply': [" +
         object("networking.istio.io/v1", "VirtualService", "web", "'hosts': ['web'], 'http': [" + rules + "]") + "]}";
}

/// `web` calls `db`.
Setup two_tiers(const Extra& web = {}, const Extra& db = {}) {
  return {.objects = {workload("Deployment", "web", web), service("web", "'app': 'web'"), workload("Deployment", "db", db),
                      service("db", "'app': 'db'")},
          .images = "{'workload': 'deployment/web', 'calls': ['db']}",
          .systems = load("web") + ", " + kMesh,
          .settings = "'mesh': true"};
}

TEST_CASE("kubernetes mesh: a rule takes effect when the control plane of the mesh pushes it", "[kubernetes]") {
  Setup setup = meshed("{" + kToV1 + "}");
  setup.actions = apply_route("20s", "{" + kToV2 + "}");
  CHECK(Cluster(setup).until(22_s).figure("workloads", "deployment/two", "requests") > 50);
  setup.faults = "{'at': '15s', 'for': '15s', 'crash': 'istiod'}";
  Cluster c(setup);
  CHECK(c.until(29_s).figure("workloads", "deployment/two", "requests") == 0);
  CHECK(c.until(35_s).figure("workloads", "deployment/two", "requests") > 200);
  CHECK(c.figure("services", "web", "failed") == 0);
}

TEST_CASE("kubernetes mesh: without its control plane new pods wait, and old ones serve until their certificates end",
          "[kubernetes]") {
  Setup setup = two_tiers();
  setup.actions = "{'at': '20s', 'restart': 'deployment/db'}";
  setup.faults = "{'at': '15s', 'for': '100s', 'crash': 'istiod'}";
  Cluster c(setup);
  CHECK(c.until(99_s).figure("services", "web", "failed") == 0);
  const std::vector<Pod> pods = c.pods();
  CHECK(std::count_if(pods.begin(), pods.end(), [](const Pod& pod) { return pod.status.reason == "Init:0/1"; }) == 1);
  CHECK(c.until(114_s).figure("services", "web", "failed") > 900);
  const std::int64_t failed = c.until(130_s).figure("services", "web", "failed");
  CHECK(c.until(140_s).figure("services", "web", "failed") == failed);
  CHECK(c.pods().size() == 2);
}

TEST_CASE("kubernetes mesh: a control plane that restarts while the API is down pushes nothing", "[kubernetes]") {
  Setup setup = two_tiers();
  setup.faults = "{'at': '15s', 'for': '20s', 'crash': 'control'}, {'at': '20s', 'for': '1s', 'crash': 'istiod'}";
  Cluster c(setup);
  CHECK(c.until(50_s).figure("services", "db", "requests") > 3500);
  CHECK(c.figure("services", "web", "failed") == 0);
}

TEST_CASE("kubernetes mesh: with probes and a preStop sleep, a roll-out behind sidecars loses no request", "[kubernetes]") {
  const Extra careful{.spec = "'replicas': 2", .container = kProbe + ", 'lifecycle': {'preStop': {'sleep': {'seconds': 3}}}"};
  for (const bool sleeps : {true, false}) {
    Setup setup = two_tiers(careful, sleeps ? careful : Extra{.spec = "'replicas': 8", .container = kProbe});
    setup.actions = "{'at': '15s', 'restart': 'all'}";
    Cluster c(setup);
    CHECK((c.until(60_s).figure("services", "web", "failed") == 0) == sleeps);
    CHECK(c.figure("services", "db", "failed") == c.figure("services", "db", "failures/refused"));
    CHECK(c.run.world().directory().members("mesh").size() == c.pods().size() + 1);
  }
}

TEST_CASE("kubernetes mesh: a sidecar, a gateway or a container that dies is replaced, and the other runs on", "[kubernetes]") {
  const auto restarts = [](const std::string& victim, const std::string& images) {
    Setup setup = two_tiers();
    if (!victim.empty()) setup.faults = "{'at': '20s', 'for': '1s', 'kill': " + victim + "}";
    setup.images += more(images);
    Cluster c(setup);
    const std::int64_t failed = c.until(30_s).figure("services", "web", "failed");
    const std::int64_t requests = c.figure("services", "web", "requests");
    CHECK((failed > 0) == (victim != "'load'"));
    CHECK(c.until(40_s).figure("services", "web", "failed") == failed);
    CHECK(c.figure("services", "web", "requests") > requests + 800);
    CHECK(c.run.world().directory().members("mesh").size() == 3);
    return c.pods()[0].status.restarts + c.pods()[1].status.restarts;
  };
  CHECK(restarts("{'role': 'newest', 'of': 'mesh'}", "") == 1);
  CHECK(restarts("{'role': 'oldest', 'of': 'mesh'}", "") == 0);  // the gateway
  CHECK(restarts("'load'", "") == 0);
  CHECK(restarts("", "{'image': 'db', 'crash_after': '19s'}") == 1);
}

TEST_CASE("kubernetes mesh: namespace, label and host network decide on the sidecar, and it requests its share", "[kubernetes]") {
  const auto requested = [](const Extra& x, const std::string& inject) {
    Cluster c({.objects = {workload("StatefulSet", "db", x)}, .systems = kMesh, .settings = "'mesh': true" + more(inject)});
    CHECK(c.until(10_s).pod("db-0")->status.ready);
    return c.pod("db-0")->spec->requests().cpu;
  };
  CHECK(requested({}, "") == 100);
  CHECK(requested({}, "'inject': ['default']") == 100);
  CHECK(requested({}, "'inject': ['shop']") == 0);
  CHECK(requested({.labels = "'sidecar.istio.io/inject': 'true'"}, "'inject': []") == 100);
  CHECK(requested({.labels = "'sidecar.istio.io/inject': 'false'"}, "") == 0);
  CHECK(requested({.pod = "'hostNetwork': true"}, "") == 0);
  CHECK(requested({.pod = "'initContainers': [{'name': 'istio-proxy', 'image': 'proxyv2', 'restartPolicy': 'Always', 'resources': "
                          "{'requests': {'cpu': '10m'}}}]"},
                  "'inject': []") == 10);
}

TEST_CASE("kubernetes mesh: pods with and without sidecars call each other, unless mutual TLS is strict", "[kubernetes]") {
  const Extra outside{.container = kProbe, .labels = "'sidecar.istio.io/inject': 'false'"};
  const Extra inside{.container = kProbe};
  const auto passes = [](Setup setup, bool strict) {
    if (!strict) setup.systems.replace(setup.systems.find("strict"), 6, "permissive");
    Cluster c(setup);
    REQUIRE(c.until(25_s).figure("services", "web", "requests") > 900);
    return c.figure("services", "web", "failed") == 0;
  };
  CHECK(passes(two_tiers(inside, outside), true));
  CHECK(passes(two_tiers(outside, inside), false));
  CHECK_FALSE(passes(two_tiers(outside, inside), true));
}

TEST_CASE("kubernetes mesh: a route can match the labels of the caller, and a missing subset has no endpoints", "[kubernetes]") {
  Setup setup = meshed("{'match': [{'sourceLabels': {'app': 'front'}}], " + kToV2 +
                           "}, {'route': [{'destination': {'host': 'web', 'subset': 'v9'}}]}",
                       "", "{'workload': 'deployment/front', 'calls': ['web']}");
  setup.objects.insert(setup.objects.end(), {workload("Deployment", "front"), service("front", "'app': 'front'")});
  setup.systems += ", {'name': 'more', 'protocol': 'kubernetes-load', 'nodes': 1, 'config': {'service': 'front', 'from': '10s'}}";
  Cluster c(setup);
  CHECK(c.until(20_s).figure("services", "web", "failures/no-endpoints") > 900);
  CHECK(c.figure("services", "front", "failed") == 0);
  CHECK(c.figure("services", "front", "requests") > 150);
  CHECK(c.figure("workloads", "deployment/one", "requests") == c.figure("services", "web", "failed"));
}

TEST_CASE("kubernetes mesh: ejection counts the pods that there are, and a panic uses no others", "[kubernetes]") {
  const auto failures = [](const std::string& outliers) {
    Setup setup = meshed("{'route': [{'destination': {'host': 'web'}}]}", "", "{'image': 'two', 'settings': {'failures': '100%'}}");
    const std::string hook = kProbe + ", 'lifecycle': {'preStop': {'sleep': {'seconds': 3}}}";
    setup.objects.push_back(workload("Deployment", "one", {.container = hook, .labels = "'tier': 'web'"}));
    setup.objects.push_back(
        object("networking.istio.io/v1", "DestinationRule", "web",
               "'host': 'web', 'trafficPolicy': {'outlierDetection': {'baseEjectionTime': '1h', " + outliers + "}}"));
    setup.actions = "{'at': '12s', 'restart': 'deployment/one'}, {'at': '22s', 'restart': 'deployment/one'}";
    Cluster c(setup);
    CHECK(c.until(50_s).figure("services", "web", "failures/refused") == 0);
    return c.figure("services", "web", "failed");
  };
  CHECK(failures("'maxEjectionPercent': 50") < 10);
  CHECK(failures("'maxEjectionPercent': 25") > 1500);
  CHECK(failures("'maxEjectionPercent': 50, 'minHealthPercent': 90") > 1500);
}

TEST_CASE("kubernetes mesh: the claims of the mesh find its bugs in a cluster", "[kubernetes]") {
  const auto violated = [](const Setup& setup, const Sets& sets) {
    return proxy_test::violated(proxy_test::scenario_of(scenario_text(setup), sets), 1);
  };
  Setup setup = meshed("{" + kToV1 + "}");
  setup.actions = apply_route("12s", "{" + kToV2 + "}");
  CHECK(violated(setup, {"duration=15s"}).empty());
  CHECK(violated(setup, {"duration=15s", "systems.3.mutant=routes-before-clusters"}) == "mesh.routes-have-clusters");
  setup.faults = "{'at': '11s', 'for': '3s', 'kill': 'istiod'}";
  setup.images = "{'image': 'istio-proxy', 'mutant': 'config-dies-with-stream', 'settings': {'keepalive': '500ms'}}";
  CHECK(violated(setup, {"duration=15s"}) == "mesh.outage-stops-no-traffic");
}

TEST_CASE("kubernetes mesh: Raft as a StatefulSet keeps its seats behind sidecars through a roll-out", "[kubernetes]") {
  const std::string claims =
      "'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {'accessModes': ['ReadWriteOnce'], 'resources': "
      "{'requests': {'storage': '1Gi'}}}}]";
  const Setup setup{.objects = {workload("StatefulSet", "store", {.spec = "'replicas': 3, 'minReadySeconds': 2, " + claims})},
                    .actions = "{'at': '25s', 'restart': 'all'}",
                    .images = "{'protocol': 'raft', 'start': '100ms'}",
                    .systems = "{'name': 'store', 'protocol': 'raft', 'nodes': 0}, " + kMesh,
                    .settings = "'mesh': true"};
  proxy_test::Played p(
      proxy_test::scenario_of(scenario_text(setup), {"duration=55s", "systems.3.config.mtls=permissive",
                                                     json("clients=[{'target': 'store', 'think': '100ms', 'from': '20s'}]")}));
  CHECK(p.finish().count(true, 45_s) > 30);
  for (const NodeId member : p.run.world().directory().members("store"))
    CHECK_FALSE(p.run.world().node_as<protocols::mesh::Sidecar>(*p.run.world().directory().sidecar_of(member))->opened.empty());
}

TEST_CASE("kubernetes mesh: a scenario whose rules cannot take effect is refused", "[kubernetes]") {
  for (const auto& [set, what] :
       {std::pair{"systems.0.config.mesh=false", "needs \"mesh\": true"},
        {"systems.3.name=other", "unknown system \"mesh-control\""},
        {"systems.3.config.source=machines", "expected \"kubernetes\""},
        {"systems.3.config={}", R"(needs "source": "control")"},
        {"systems.3.config.services=[\"web\"]", "do not go with \"source\""},
        {R"(systems.0.config.images=[{"image": "istio-proxy", "protocol": "raft"}])", "has the protocol mesh"}}) {
    const sim::Loaded loaded = proxy_test::load(scenario_text(meshed("{" + kToV1 + "}")), {set});
    std::string said;
    for (const sim::Error& error : loaded.errors) said += error.what + "\n";
    INFO(said);
    CHECK(said.find(what) != std::string::npos);
  }
}

}  // namespace cluster_test
