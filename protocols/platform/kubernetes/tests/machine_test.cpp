// Kubelets, stand-ins and Services. Source: "Pod Lifecycle" of Kubernetes.
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"

namespace cluster_test {

TEST_CASE("kubelet: a container that crashes restarts after 0, 10, 20, 40 s, and at most 300 s", "[kubernetes]") {
  Cluster c({.objects = {workload("StatefulSet", "db")}, .images = "{'crash_after': '1s'}"});
  Duration last = c.until(3_s).when([&] { return c.pod("db-0")->status.phase == Phase::running; });
  std::int32_t restarts = 0;
  for (const Duration wait : {0_s, 10_s, 20_s, 40_s, 80_s, 160_s, 300_s, 300_s}) {
    const Duration next = c.when([&] { return c.pod("db-0")->status.restarts > restarts; });
    CHECK(within(next - std::exchange(last, next), wait + 980_ms, wait + 1020_ms));
    ++restarts;
  }
  CHECK(c.until(last + 5_s).pod("db-0")->status.reason == "CrashLoopBackOff");
}

TEST_CASE("kubelet: preStop counts against the grace period, and KILL comes at least 2 s after TERM", "[kubernetes]") {
  const auto lasts = [](const std::string& hook, const std::string& on_term) {
    Cluster c({.objects = {workload("StatefulSet", "db",
                                    {.pod = "'terminationGracePeriodSeconds': 10",
                                     .container = "'lifecycle': {'preStop': {'exec': {'command': ['sleep', '" + hook + "']}}}"})},
               .actions = "{'at': '10s', 'delete': 'pod/db-*'}",
               .images = "{'on_term': '" + on_term + "'}"});
    const std::uint64_t uid = c.until(9_s).pod("db-0")->meta.uid;
    return (c.when([&] { return c.pod("db-0") == nullptr || c.pod("db-0")->meta.uid != uid; }) - 10_s).ns / (1_s).ns;
  };
  CHECK(lasts("4", "exit") == 4);
  CHECK(lasts("4", "ignore") == 10);
  CHECK(lasts("60", "drain") == 10);
  CHECK(lasts("60", "ignore") == 12);
}

TEST_CASE("kubelet: a liveness probe kills a slow start, unless a startup probe holds it back", "[kubernetes]") {
  const std::string liveness = "'livenessProbe': {'tcpSocket': {'port': 80}}";
  const std::string startup = "'startupProbe': {'httpGet': {'port': 80}, 'failureThreshold': 9}";
  Cluster c({.objects = {workload("Deployment", "bare", {.container = liveness}),
                         workload("Deployment", "held", {.container = liveness + ", " + startup})},
             .images = "{'start': '60s'}"});
  CHECK(c.until(55_s).figure("workloads", "deployment/held", "ready") == 0);
  CHECK(c.until(120_s).figure("workloads", "deployment/bare", "restarts/liveness") >= 3);
  CHECK(c.figure("workloads", "deployment/held", "ready") == 1);
  CHECK(c.pods()[1].status.restarts == 0);
}

TEST_CASE("kubelet: the status names init containers, images that are missing, and a lack of memory", "[kubernetes]") {
  Cluster c(
      {.objects = {workload("StatefulSet", "a",
                            {.pod = "'initContainers': [{'name': 'one', 'image': 'init'}, {'name': 'two', 'image': 'init'}]"}),
                   workload("StatefulSet", "b"),
                   workload("StatefulSet", "c", {.container = "'resources': {'limits': {'memory': '1Mi'}}"})},
       .images = "{'image': 'init', 'run_for': '10s'}, {'image': 'b', 'exists': false}, {'workload': 'statefulset/c', 'memory': "
                 "2000000}"});
  CHECK(c.until(10_s).pod("a-0")->status.reason == "Init:0/2");
  CHECK(c.until(20_s).pod("a-0")->status.reason == "Init:1/2");
  CHECK(c.until(30_s).pod("a-0")->status.ready);
  CHECK(c.pod("b-0")->status.reason == "ImagePullBackOff");
  CHECK(c.figure("workloads", "statefulset/c", "restarts/oom") >= 2);
}

TEST_CASE("kubernetes services: requests go on without the control plane, and a failure is named at each tier", "[kubernetes]") {
  Cluster c({.objects = {workload("Deployment", "web"), service("web", "'app': 'web'"), workload("Deployment", "db"),
                         service("db", "'app': 'db'")},
             .actions = "{'at': '40s', 'scale': 'deployment/db', 'replicas': 0}",
             .images = "{'workload': 'deployment/web', 'calls': ['db']}",
             .faults = "{'at': '12s', 'for': '15s', 'crash': 'control'}",
             .systems = load("web")});
  CHECK(c.until(39_s).figure("services", "db", "requests") > 2500);
  CHECK(c.figure("services", "web", "failed") == 0);
  CHECK(c.until(50_s).figure("services", "db", "failures/no-endpoints") > 700);
  CHECK(c.figure("services", "db", "failures/refused") > 20);
  CHECK(c.figure("services", "web", "failures/dependency") == c.figure("services", "web", "failed"));
  CHECK(c.figure("services", "web", "outage_ms") > 9000);
}

TEST_CASE("kubernetes services: a connection stays with its pod while that runs, also if it is no endpoint", "[kubernetes]") {
  const std::string hook = "'lifecycle': {'preStop': {'sleep': {'seconds': 10}}}";
  Cluster c(
      {.objects = {workload("Deployment", "one", {.container = hook, .labels = "'tier': 'web'"}), service("web", "'tier': 'web'")},
       .actions = "{'at': '11s', 'apply': [" + workload("Deployment", "two", {.labels = "'tier': 'web'"}) +
                  "]}, {'at': '20s', 'delete': 'deployment/one'}",
       .systems = load("web", "'keep_alive': '1h'")});
  CHECK(c.until(29_s).figure("workloads", "deployment/two", "requests") == 0);
  CHECK(c.until(35_s).figure("workloads", "deployment/two", "requests") > 400);
}

TEST_CASE("kubernetes: Raft as a StatefulSet keeps its data through a roll-out, and follows its replicas", "[kubernetes]") {
  const std::string claims =
      "'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {'accessModes': ['ReadWriteOnce'], 'resources': "
      "{'requests': {'storage': '1Gi'}}}}]";
  const Setup setup{.objects = {workload("StatefulSet", "store", {.spec = "'replicas': 3, 'minReadySeconds': 3, " + claims})},
                    .actions =
                        "{'at': '20s', 'restart': 'all'}, {'at': '35s', 'scale': 'statefulset/store', 'replicas': 4}, {'at': "
                        "'45s', 'scale': 'statefulset/store', 'replicas': 3}",
                    .images = "{'protocol': 'raft', 'start': '100ms'}",
                    .systems = "{'name': 'store', 'protocol': 'raft', 'nodes': 0}"};
  proxy_test::Played p(proxy_test::scenario_of(
      scenario_text(setup), {"duration=60s", json("clients=[{'target': 'store', 'think': '100ms', 'from': '15s'}]")}));
  CHECK(p.until(44_s).run.world().directory().members("store").size() == 4);
  CHECK(p.finish().run.world().directory().members("store").size() == 3);
  CHECK(p.count(true, 50_s) > 30);
}

}  // namespace cluster_test
