// Ports, and the obstacles of pods. Sources: "Service" (Port definitions) of Kubernetes, its FindPort and HostPortInfo, the
// kubelet's prober (pkg/kubelet/prober/worker.go), and the references of BackendRef (Gateway API) and Destination (Istio).
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"

namespace cluster_test::ports {

std::string container(const std::string& name, const std::string& members) {
  return "{'name': '" + name + "', 'image': '" + name + "'" + more(members) + "}";
}

std::string shop(const std::string& containers, const std::string& pod = {}) {
  return object("apps/v1", "StatefulSet", "shop",
                "'selector': {'matchLabels': {'app': 'shop'}}, 'template': {'metadata': {'labels': {'app': 'shop'}}, 'spec': "
                "{'containers': [" +
                    containers + "]" + more(pod) + "}}");
}

std::string shop_service(const std::string& name, const std::string& ports, const std::string& spec = {}) {
  return object("v1", "Service", name, "'selector': {'app': 'shop'}, 'ports': [" + ports + "]" + more(spec));
}

const std::string kHttp = "'ports': [{'name': 'http', 'containerPort': 8080}]";
const std::string kOther = container("other", "'ports': [{'name': 'other', 'containerPort': 9100}]");
const std::string kApp = container("app", kHttp);
/// So the fate of a request tells which container has got it.
const std::string kOtherFails = "{'image': 'other', 'settings': {'failures': '100%'}}";

/// The fate of all requests of the load; empty if they differ.
std::string fate_of(const Setup& setup, const std::string& service = "shop") {
  Cluster c(setup);
  const std::int64_t all = c.until(12_s).figure("services", service, "requests");
  REQUIRE(all > 100);
  if (c.figure("services", service, "failed") == 0) return "ok";
  for (const char* cause : {"no-endpoints", "error", "injected"}) {
    if (c.figure("services", service, std::string("failures/") + cause) == all) return cause;
  }
  return {};
}

std::string fate_with(const std::string& workload, const std::string& ports, const std::string& spec = {}) {
  return fate_of({.objects = {workload, shop_service("shop", ports, spec)}, .images = kOtherFails, .systems = load("shop")});
}

TEST_CASE("kubernetes ports: a Service sends to the container that its targetPort means", "[kubernetes]") {
  const std::string two = shop(kOther + ", " + kApp);
  CHECK(fate_with(two, "{'port': 80, 'targetPort': 'http'}") == "ok");
  CHECK(fate_with(two, "{'port': 80, 'targetPort': 8080}") == "ok");
  CHECK(fate_with(two, "{'port': 8080}") == "ok");
  CHECK(fate_with(two, "{'port': 8080, 'targetPort': 'other'}") == "error");
  const std::string sidecar = "'initContainers': [" + container("app", kHttp + ", 'restartPolicy': 'Always'") + "]";
  CHECK(fate_with(shop(kOther, sidecar), "{'port': 80, 'targetPort': 'http'}") == "ok");
  CHECK(fate_with(shop(kOther, "'initContainers': [" + kApp + "]"), "{'port': 80, 'targetPort': 'http'}") == "no-endpoints");
}

TEST_CASE("kubernetes ports: a number that nobody declares is legal, and a name leads nowhere", "[kubernetes]") {
  CHECK(fate_with(shop(kApp), "{'port': 80, 'targetPort': 7000}") == "ok");
  CHECK(fate_with(shop(kOther + ", " + container("app", kProbe)), "{'port': 80}") == "ok");
  CHECK(fate_with(shop(kApp), "{'port': 80, 'targetPort': 'web'}") == "no-endpoints");
  CHECK(fate_with(shop(kApp), "{'port': 80, 'targetPort': 'web'}", "'clusterIP': 'None'") == "ok");
  CHECK(fate_with(shop(kApp), "{'port': 80, 'targetPort': 'http', 'protocol': 'UDP'}") == "no-endpoints");
  const std::string dns = shop(container("app", "'ports': [{'name': 'dns', 'containerPort': 53, 'protocol': 'UDP'}]"));
  CHECK(fate_with(dns, "{'port': 53, 'targetPort': 'dns', 'protocol': 'UDP'}") == "ok");
  CHECK(fate_with(dns, "{'port': 53, 'targetPort': 'dns'}") == "no-endpoints");
  // As a release has written it into scenarios.
  CHECK(fate_with(shop(kApp), "{'port': 80, 'targetPort': 'removed'}") == "ok");
}

TEST_CASE("kubernetes ports: requests use the first port of a Service, but metrics and UDP come last", "[kubernetes]") {
  const std::string two = shop(kOther + ", " + kApp);
  const std::string http = ", {'name': 'http', 'port': 8080}";
  CHECK(fate_with(two, "{'name': 'first', 'port': 9100}" + http) == "error");
  CHECK(fate_with(two, "{'name': 'http-metrics', 'port': 9100}" + http) == "ok");
  CHECK(fate_with(two, "{'name': 'first', 'port': 9100, 'protocol': 'UDP'}" + http) == "ok");
}

TEST_CASE("kubernetes ports: two Services reach two containers of one pod, also after a restart", "[kubernetes]") {
  Setup setup{.objects = {shop(kOther + ", " + kApp), shop_service("a-metrics", "{'name': 'metrics', 'port': 9100}"),
                          shop_service("shop", "{'port': 8080}")},
              .images = kOtherFails + ", {'image': 'other', 'crash_after': '5s', 'start': '0s'}",
              .systems = load("shop")};
  CHECK(fate_of(setup) == "ok");
  setup.systems = load("a-metrics");
  Cluster c(setup);
  CHECK(c.until(10_s).pod("shop-0")->status.restarts == 1);
  CHECK(c.until(11_s).figure("services", "a-metrics", "failures/error") > 50);
  CHECK(c.pod("shop-0")->spec->server() == 1);
}

TEST_CASE("kubernetes ports: a probe whose port has no such name in its own container has no result", "[kubernetes]") {
  const auto status_with = [](const std::string& probe, const std::string& port) {
    Cluster c(
        {.objects = {shop(kOther + ", " + container("app", kHttp + ", '" + probe + "': {'httpGet': {'port': '" + port + "'}}"))},
         .images = probe == "livenessProbe" ? "{'start': '1h'}" : ""});
    return c.until(60_s).pod("shop-0")->status;
  };
  for (const char* probe : {"readinessProbe", "startupProbe"}) {
    CHECK(status_with(probe, "http").ready);
    const PodStatus status = status_with(probe, "other");
    CHECK_FALSE(status.ready);
    CHECK(status.restarts == 0);
    CHECK(*status.obstacles == Obstacles{Obstacle::probe_port});
  }
  CHECK(status_with("livenessProbe", "http").restarts > 0);
  CHECK(status_with("livenessProbe", "other").restarts == 0);
  CHECK(status_with("livenessProbe", "other").ready);
}

TEST_CASE("kubernetes ports: only a probe on the served port waits with the requests", "[kubernetes]") {
  const auto status_with = [](const std::string& liveness, const std::string& readiness) {
    const auto probe = [](const std::string& port) { return "{'httpGet': {'port': " + port + "}, 'periodSeconds': 2}"; };
    const std::string probes = ", 'livenessProbe': " + probe(liveness) + ", 'readinessProbe': " + probe(readiness);
    Cluster c({.objects = {shop(container("app", kHttp + probes), "'terminationGracePeriodSeconds': 1"),
                           shop_service("shop", "{'port': 80, 'targetPort': 'http'}", "'publishNotReadyAddresses': true")},
               .images = "{'cost': '100ms', 'workers': 1}",
               .systems = load("shop")});
    return c.until(25_s).pod("shop-0")->status;
  };
  CHECK(status_with("8080", "9000").restarts > 0);
  CHECK(status_with("9000", "9000").restarts == 0);
  CHECK(status_with("9000", "9000").ready);
  CHECK(status_with("9000", "'http'").restarts == 0);
  CHECK_FALSE(status_with("9000", "'http'").ready);
}

TEST_CASE("kubernetes ports: a probe fails while a Service that it needs has no ready pod", "[kubernetes]") {
  const std::string probe = "{'exec': {'command': ['check']}, 'periodSeconds': 1, 'initialDelaySeconds': 5}";
  const Extra probes{.container = "'livenessProbe': " + probe + ", 'readinessProbe': " + probe};
  Cluster c({.objects = {workload("StatefulSet", "a", probes), workload("StatefulSet", "b", probes), workload("Deployment", "db"),
                         service("db", "'app': 'db'")},
             .actions = "{'at': '20s', 'scale': 'deployment/db', 'replicas': 0}",
             .images = "{'workload': 'statefulset/a', 'liveness_needs': ['db']}, {'image': 'b', 'readiness_needs': ['db']}"});
  CHECK(c.until(19_s).pod("a-0")->status.restarts == 0);
  CHECK(c.pod("b-0")->status.ready);
  CHECK(c.until(30_s).pod("a-0")->status.restarts > 0);
  CHECK_FALSE(c.pod("b-0")->status.ready);
  CHECK(c.pod("b-0")->status.restarts == 0);
}

TEST_CASE("kubernetes ports: a route goes to the port that it names, and fails if the Service lacks that", "[kubernetes]") {
  const auto fate_by = [](const std::string& route) {
    return fate_of(
        {.objects = {shop(kOther + ", " + kApp),
                     shop_service("shop", "{'name': 'a', 'port': 80, 'targetPort': 8080}, {'name': 'b', 'port': 9100}"), route},
         .images = kOtherFails,
         .systems = load("shop") + ", {'protocol': 'mesh-control', 'nodes': ['istiod'], 'config': {'source': 'control', 'mtls': "
                                   "'strict'}}, {'protocol': 'mesh', 'nodes': 0}",
         .settings = "'mesh': true"});
  };
  const auto istio = [](const std::string& port) {
    return object("networking.istio.io/v1", "VirtualService", "shop",
                  "'hosts': ['shop'], 'http': [{'route': [{'destination': {'host': 'shop', 'port': {'number': " + port + "}}}]}]");
  };
  const auto gateway = [](const std::string& backend) {
    return object("gateway.networking.k8s.io/v1", "HTTPRoute", "shop",
                  "'parentRefs': [{'group': '', 'kind': 'Service', 'name': 'shop'}], 'rules': [{'backendRefs': [{'name': 'shop', " +
                      backend + "}]}]");
  };
  CHECK(fate_by(istio("80")) == "ok");
  CHECK(fate_by(istio("9100")) == "error");
  CHECK(fate_by(istio("8080")) == "no-endpoints");
  CHECK(fate_by(gateway("'port': 80")) == "ok");
  CHECK(fate_by(gateway("'port': 8080")) == "no-endpoints");
  CHECK(fate_by(gateway("'port': 80, 'weight': 0")) == "injected");
}

TEST_CASE("kubernetes ports: host ports conflict only with one protocol and a common address", "[kubernetes]") {
  const auto obstacles = [](const std::string& first, const std::string& second, const std::string& pod) {
    const auto taking = [&](const std::string& name, const std::string& port) {
      return workload("StatefulSet", name, {.pod = pod, .container = "'ports': [{'containerPort': 514" + more(port) + "}]"});
    };
    Cluster c({.objects = {taking("a", first)}, .actions = "{'at': '5s', 'apply': [" + taking("b", second) + "]}"});
    c.when([&] { return c.pod("b-0") != nullptr && (c.pod("b-0")->status.started || !c.pod("b-0")->status.message.empty()); });
    Obstacles out = *c.pod("b-0")->status.obstacles;
    out.erase(Obstacle::node_affinity);
    return out;
  };
  const Obstacles conflict{Obstacle::host_port};
  const std::string port = "'hostPort': 514";
  const std::string on_m1 = "'nodeSelector': {'kubernetes.io/hostname': 'm1'}";
  CHECK(obstacles(port, port + ", 'protocol': 'TCP'", on_m1) == conflict);
  CHECK(obstacles(port, port + ", 'protocol': 'UDP'", on_m1).empty());
  CHECK(obstacles(port + ", 'hostIP': '10.0.0.1'", port + ", 'hostIP': '10.0.0.2'", on_m1).empty());
  CHECK(obstacles(port + ", 'hostIP': '10.0.0.1'", port + ", 'hostIP': '10.0.0.1'", on_m1) == conflict);
  CHECK(obstacles(port + ", 'hostIP': '10.0.0.1'", port + ", 'hostIP': '0.0.0.0'", on_m1) == conflict);
  CHECK(obstacles("", "", on_m1).empty());
  CHECK(obstacles("", "", on_m1 + ", 'hostNetwork': true") == conflict);
  CHECK(obstacles("", "'protocol': 'UDP'", on_m1 + ", 'hostNetwork': true").empty());
  CHECK(obstacles(port, port, "'nodeName': 'm1'") == conflict);
}

TEST_CASE("kubernetes: the status of a pod has as data what keeps it from running", "[kubernetes]") {
  const auto set = [](const std::string& name, const Extra& extra = {}) { return workload("StatefulSet", name, extra); };
  const std::string apart =
      "'affinity': {'podAntiAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [{'labelSelector': {'matchLabels': "
      "{'app': 'apart'}}, 'topologyKey': 'kubernetes.io/hostname'}]}}";
  Cluster c({.objects = {set("big", {.container = "'resources': {'limits': {'cpu': 64, 'memory': '1Ti', 'example.com/gpu': 1}}"}),
                         set("apart", {.spec = "'replicas': 4", .pod = apart}),
                         set("claim", {.pod = "'volumes': [{'name': 'v', 'persistentVolumeClaim': {'claimName': 'none'}}]"}),
                         set("init", {.pod = "'initContainers': [{'name': 'wait', 'image': 'wait'}]"}), set("missing"),
                         set("crash"), set("fine")},
             .actions = "{'at': '20s', 'cordon': 'm1'}",
             .images = "{'image': 'wait', 'run_for': '1h'}, {'image': 'missing', 'exists': false}, {'image': 'crash', "
                       "'crash_after': '1s'}"});
  const auto of = [&](const std::string& pod) { return *c.pod(pod)->status.obstacles; };
  c.until(12_s);
  CHECK(of("big-0") == Obstacles{Obstacle::cpu, Obstacle::memory, Obstacle::other_resource});
  CHECK(of("claim-0") == Obstacles{Obstacle::missing_claim});
  CHECK(of("init-0") == Obstacles{Obstacle::init_container});
  CHECK(of("missing-0") == Obstacles{Obstacle::image_pull});
  CHECK(of("crash-0") == Obstacles{Obstacle::crash_loop});
  CHECK(of("fine-0").empty());
  c.until(35_s);
  CHECK(of("apart-3") == Obstacles{Obstacle::anti_affinity, Obstacle::cordon});
}

}  // namespace cluster_test::ports
