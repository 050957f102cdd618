// The controllers in a running cluster. "Recorded" is what Kubernetes 1.34.3 did; the rest is from its documentation of each kind.
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"

namespace cluster_test {

using Sizes = std::vector<std::int32_t>;

TEST_CASE("kubernetes: a roll-out to a version that is never ready rests, scales and rolls back as recorded", "[kubernetes]") {
  Cluster c(
      {.objects = {workload("Deployment", "web", {.spec = "'replicas': 10", .container = kProbe})},
       .actions =
           "{'at': '20s', 'set': 'deployment/web', 'image': ':bad'}, {'at': '40s', 'scale': 'deployment/web', 'replicas': 15},"
           "{'at': '700s', 'rollback': 'deployment/web'}",
       .images = "{'image': '*:bad', 'ready': false}"});
  std::vector<Sizes> steps{c.until(19_s).sizes()};
  c.when([&] {
    if (c.sizes() != steps.back()) steps.push_back(c.sizes());
    return c.now() > 60_s;
  });
  CHECK(steps == std::vector<Sizes>{{10}, {10, 3}, {8, 3}, {8, 5}, {12, 7}});
  const Duration exceeded = c.when([&] { return c.all<Deployment>(Kind::deployment)[0].progress == Progress::deadline_exceeded; });
  CHECK(within(exceeded, 640_s, 650_s));
  CHECK(c.until(730_s).sizes() == Sizes{15, 0});
  CHECK(c.pods().size() == 15);
}

TEST_CASE("kubernetes: Recreate has a time without pods, and a rolling update has none", "[kubernetes]") {
  for (const std::string strategy : {"Recreate", "RollingUpdate"}) {
    Cluster c({.objects = {workload("Deployment", "web",
                                    {.spec = "'replicas': 2, 'strategy': {'type': '" + strategy + "'}", .container = kProbe})},
               .actions = "{'at': '20s', 'restart': 'all'}"});
    CHECK(c.until(40_s).sizes() == Sizes{0, 2});
    CHECK((c.figure("workloads", "deployment/web", "down_ms") >= 2000) == (strategy == "Recreate"));
  }
}

TEST_CASE("kubernetes: the pod of a silent machine has no successor until it is deleted by force, as recorded", "[kubernetes]") {
  const std::string place =
      "'affinity': {'nodeAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [{'weight': 100, 'preference': "
      "{'matchExpressions': [{'key': 'kubernetes.io/hostname', 'operator': 'In', 'values': ['m1']}]}}]}}";
  Cluster c({.objects = {workload(
                 "StatefulSet", "db",
                 {.pod = place + ", 'tolerations': [{'operator': 'Exists', 'effect': 'NoExecute', 'tolerationSeconds': 10}]"})},
             .actions = "{'at': '300s', 'delete': 'pod/db-0', 'force': true}",
             .faults = "{'at': '20s', 'crash': 'm1'}"});
  REQUIRE(c.until(19_s).pod("db-0")->node == "m1");
  const Duration silent = c.when([&] { return !c.store().node("m1")->ready; });
  CHECK(within(silent, 60_s, 75_s));
  CHECK(within(c.when([&] { return c.pod("db-0")->meta.deleted.has_value(); }) - silent, 9_s, 11_s));
  CHECK_FALSE(c.until(299_s).pod("db-0")->status.ready);
  CHECK(c.pod("db-0")->node == "m1");
  CHECK(c.until(310_s).pod("db-0")->status.ready);
  CHECK(c.pod("db-0")->node != "m1");
}

TEST_CASE("kubernetes: other pods leave a silent machine after 300 s, and those of a DaemonSet stay", "[kubernetes]") {
  Cluster c({.objects = {workload("Deployment", "web", {.spec = "'replicas': 3"}), workload("DaemonSet", "agent")},
             .faults = "{'at': '20s', 'crash': 'm1'}"});
  REQUIRE(c.until(19_s).store().pods_on("m1").size() == 2);
  const Duration silent = c.when([&] { return !c.store().node("m1")->ready; });
  CHECK(within(c.when([&] { return c.store().all(Kind::pod).size() == 7; }) - silent, 299_s, 301_s));
  for (const Pod& pod : c.pods()) CHECK(pod.meta.deleted.has_value() == (pod.node == "m1" && pod.workload == "deployment/web"));
}

TEST_CASE("kubernetes: a StatefulSet starts in order, keeps its claims, and its pods keep their zones", "[kubernetes]") {
  const std::string claims =
      "'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {'accessModes': ['ReadWriteOnce'], 'resources': "
      "{'requests': {'storage': '1Gi'}}}}]";
  Cluster c({.objects = {workload("StatefulSet", "db", {.spec = "'replicas': 3, " + claims, .container = kProbe})},
             .actions = "{'at': '30s', 'scale': 'statefulset/db', 'replicas': 1}, {'at': '40s', 'cordon': 'all'}, {'at': '41s', "
                        "'scale': 'statefulset/db', 'replicas': 2},"
                        "{'at': '50s', 'uncordon': 'all'}"});
  c.when([&] { return c.pod("db-1") != nullptr; });
  CHECK(c.pod("db-0")->status.ready);
  const std::string node = c.until(29_s).pod("db-1")->node;
  c.when([&] { return c.pod("db-1")->meta.deleted.has_value(); });
  CHECK(c.pod("db-2") == nullptr);
  CHECK(c.until(49_s).pod("db-1")->status.message.starts_with("0/3 nodes are available: "));
  CHECK(c.all<Claim>(Kind::claim).size() == 3);
  CHECK(c.until(60_s).pod("db-1")->node == node);
}

TEST_CASE("kubernetes: a DaemonSet rolls one node at a time, with or without a surge", "[kubernetes]") {
  for (const bool surge : {false, true}) {
    const std::string strategy = surge ? "'updateStrategy': {'rollingUpdate': {'maxSurge': 1, 'maxUnavailable': 0}}" : "";
    Cluster c({.objects = {workload("DaemonSet", "agent", {.spec = strategy, .container = kProbe})},
               .actions = "{'at': '20s', 'set': 'daemonset/agent', 'image': 'agent:v2'}"});
    CHECK(c.until(60_s).figure("workloads", "daemonset/agent", "least_ready") == (surge ? 3 : 2));
    REQUIRE(c.pods().size() == 3);
    for (const Pod& pod : c.pods()) CHECK(pod.spec->containers[0].image == "agent:v2");
  }
}

std::string job_spec(const std::string& members) {
  return pod_template("task", {.pod = "'restartPolicy': 'Never'"}) + more(members);
}

TEST_CASE("kubernetes: a Job completes within its parallelism, and fails after its back-off limit", "[kubernetes]") {
  Cluster good({.objects = {object("batch/v1", "Job", "task", job_spec("'completions': 5, 'parallelism': 2"))}});
  std::int32_t most = 0;
  good.until(3_s).when([&] {
    const JobStatus status = good.all<Job>(Kind::job)[0].status;
    most = std::max(most, status.active);
    return status.finished.has_value();
  });
  CHECK(most == 2);
  CHECK(good.pods().size() == 5);
  CHECK(good.all<Job>(Kind::job)[0].status.succeeded == 5);

  Cluster bad({.objects = {object("batch/v1", "Job", "task", job_spec("'backoffLimit': 2"))},
               .images = "{'pull': '0s', 'run_for': '1s', 'exit_code': 1}"});
  const Duration second = bad.when([&] { return bad.pods().size() == 2; });
  CHECK(within(bad.when([&] { return bad.pods().size() == 3; }) - second, 21_s, 22_s));
  bad.run.finish();
  REQUIRE(bad.run.violated());
  CHECK(bad.run.report().violation()->name == "kubernetes.jobs-succeed");
  CHECK(bad.all<Job>(Kind::job)[0].status.failure == "BackoffLimitExceeded");
  CHECK(bad.pods().size() == 3);
}

TEST_CASE("kubernetes: a CronJob obeys its concurrency policy and its history limit", "[kubernetes]") {
  const auto running = [](const std::string& policy) {
    Cluster c({.objects = {object("batch/v1", "CronJob", "task",
                                  "'schedule': '* * * * *', 'successfulJobsHistoryLimit': 1, 'concurrencyPolicy': '" + policy +
                                      "', 'jobTemplate': {'spec': {" + job_spec("") + "}}")},
               .images = "{'run_for': '90s'}"});
    std::vector<std::string> out;
    for (const Job& job : c.until(310_s).all<Job>(Kind::job)) out.push_back(job.meta.name + (job.status.finished ? " done" : ""));
    return out;
  };
  CHECK(running("Allow") == std::vector<std::string>{"task-3 done", "task-4", "task-5"});
  CHECK(running("Forbid") == std::vector<std::string>{"task-2 done", "task-4"});
  CHECK(running("Replace") == std::vector<std::string>{"task-5"});
}

TEST_CASE("kubernetes: dependents go after their owner, before it, or stay", "[kubernetes]") {
  const auto deleted = [](const std::string& cascade) {
    return Setup{.objects = {workload("Deployment", "web", {.spec = "'replicas': 2"})},
                 .actions = "{'at': '10s', 'delete': 'deployment/web', 'cascade': '" + cascade + "'}, {'at': '60s', 'apply': [" +
                            workload("Deployment", "web", {.spec = "'replicas': 2"}) + "]}",
                 .images = "{'on_term': 'ignore'}"};
  };
  Cluster background(deleted("background"));
  CHECK(background.until(11_s).store().all(Kind::deployment).empty());
  CHECK(within(background.when([&] { return background.pods().empty(); }), 40_s, 41_s));
  Cluster foreground(deleted("foreground"));
  CHECK(within(foreground.until(11_s).when([&] { return foreground.store().all(Kind::deployment).empty(); }), 40_s, 41_s));
  CHECK(foreground.pods().empty());
  Cluster orphan(deleted("orphan"));
  CHECK(orphan.until(59_s).store().all(Kind::deployment).empty());
  const std::vector<Pod> pods = orphan.pods();
  CHECK(orphan.until(70_s).pods() == pods);
  CHECK(orphan.all<Deployment>(Kind::deployment)[0].status.ready == 2);
}

TEST_CASE("kubernetes: a drain waits for its budget, and for ever if that allows nothing", "[kubernetes]") {
  for (const std::int32_t allowed : {0, 1}) {
    Cluster c({.objects = {workload("Deployment", "web", {.spec = "'replicas': 6", .container = kProbe}),
                           object("policy/v1", "PodDisruptionBudget", "web",
                                  "'selector': {}, 'maxUnavailable': " + std::to_string(allowed))},
               .actions = "{'at': '20s', 'drain': 'm1'}"});
    CHECK(c.until(60_s).store().pods_on("m1").size() == (allowed == 0 ? 2 : 0));
    CHECK(c.store().all(Kind::drain).size() == (allowed == 0 ? 1 : 0));
    CHECK(c.figure("workloads", "deployment/web", "least_ready") == 6 - allowed);
    CHECK(c.figure("workloads", "deployment/web", "refused_by/web") > 0);
  }
}

TEST_CASE("kubernetes: an important pod preempts another, whose successor is pending", "[kubernetes]") {
  const std::string large = "'resources': {'requests': {'cpu': '3'}}";
  Cluster c(
      {.objects = {"{'apiVersion': 'scheduling.k8s.io/v1', 'kind': 'PriorityClass', 'metadata': {'name': 'high'}, 'value': 10}",
                   workload("Deployment", "batch", {.spec = "'replicas': 3", .container = large})},
       .actions = "{'at': '10s', 'apply': [" +
                  workload("StatefulSet", "db", {.pod = "'priorityClassName': 'high'", .container = large}) + "]}"});
  CHECK(c.until(30_s).pod("db-0")->status.ready);
  CHECK(c.figure("workloads", "deployment/batch", "ready") == 2);
  CHECK(c.figure("workloads", "deployment/batch", "pods") == 3);
}

TEST_CASE("kubernetes: an autoscaler follows the load up, and down after five minutes", "[kubernetes]") {
  Cluster c({.objects = {workload("Deployment", "web", {.container = "'resources': {'requests': {'cpu': '200m'}}"}),
                         service("web", "'app': 'web'"),
                         object("autoscaling/v1", "HorizontalPodAutoscaler", "web",
                                "'scaleTargetRef': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'maxReplicas': "
                                "10, 'targetCPUUtilizationPercentage': 50")},
             .images = "{'cost': '10ms'}",
             .systems = "{'protocol': 'kubernetes-load', 'nodes': 1, 'config': {'service': 'web', 'interval': '28ms', 'from': "
                        "'10s', 'until': '100s'}}"});
  CHECK(c.until(100_s).sizes() == Sizes{4});  // 357 millicores, at 100 for each pod
  CHECK(within(c.when([&] { return c.sizes() == Sizes{1}; }), 380_s, 430_s));
}

// validateAndParseSelector in horizontal.go.
TEST_CASE("kubernetes: two autoscalers of one workload keep only their bounds", "[kubernetes]") {
  const auto autoscaler = [](const std::string& name) {
    return object(
        "autoscaling/v1", "HorizontalPodAutoscaler", name,
        "'scaleTargetRef': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'minReplicas': 2, 'maxReplicas': 9");
  };
  Cluster c({.objects = {workload("Deployment", "web", {.container = "'resources': {'requests': {'cpu': '10m'}}"}),
                         service("web", "'app': 'web'"), autoscaler("a"), autoscaler("b")},
             .actions = "{'at': '60s', 'delete': 'hpa/b'}",
             .systems = load("web")});
  CHECK(c.until(60_s).sizes() == Sizes{2});
  CHECK(c.until(80_s).sizes() > Sizes{2});
}

TEST_CASE("kubernetes: mistakes in images and actions are refused with their place", "[kubernetes]") {
  const auto mistake = [](const std::string& actions, const std::string& images) {
    const sim::Loaded loaded =
        proxy_test::load(scenario_text({.objects = {workload("Deployment", "web")}, .actions = actions, .images = images}), {});
    REQUIRE(loaded.errors.size() == 1);
    return loaded.errors[0].where + " " + loaded.errors[0].what;
  };
  const auto says = [](const std::string& text, const std::string& part) { return text.find(json(part)) != std::string::npos; };
  CHECK(says(mistake("{'at': '1s', 'restart': 'deployment/wep'}", ""), "did you mean 'deployment/web'"));
  CHECK(says(mistake("{'at': '1s', 'scale': 'deployment/web'}", ""), "needs 'replicas'"));
  CHECK(says(mistake("{'at': '1s', 'drain': 'm1', 'force': true}", ""), "/0/force"));
  CHECK(says(mistake("{'restart': 'all'}", ""), "expected 'at'"));
  CHECK(says(mistake("", "{'strat': '1s'}"), "did you mean 'start'"));
  CHECK(says(mistake("", "{'calls': ['db']}"), "calls the Service 'db'"));
  CHECK(says(mistake("", "{'protocol': 'raft', 'cost': '1ms'}"), "is for a stand-in"));
  CHECK(says(mistake("", "{'protocol': 'ruft'}"), "ruft"));
}

}  // namespace cluster_test
