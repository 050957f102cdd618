// `apply` and `drain`, by "Declarative Management of Kubernetes Objects Using Configuration Files" and kubectl's pkg/drain.
#include "protocols/platform/kubernetes/checks/outcomes.hpp"
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"

namespace cluster_test::kubectl {

using Sizes = std::vector<std::int32_t>;

std::string apply_at(const std::string& time, const std::string& one) { return "{'at': '" + time + "', 'apply': [" + one + "]}"; }

std::string web(const std::string& spec = {}, const std::string& container = {}) {
  return workload("Deployment", "web", {.spec = spec, .container = container});
}

std::string budget(const std::string& name, const std::string& members) {
  return object("policy/v1", "PodDisruptionBudget", name, "'selector': {}, " + members);
}

std::string task(const std::string& image, const std::string& spec = {}) {
  return object("batch/v1", "Job", "task", pod_template(image, {.pod = "'restartPolicy': 'Never'"}) + more(spec));
}

TEST_CASE("apply: replicas are set, reset, or left to others", "[kubernetes]") {
  const auto replicas = [](const std::string& kind, const std::string& first, const std::string& second) {
    Cluster c({.objects = {workload(kind, "web", {.spec = first})},
               .actions = "{'at': '5s', 'scale': '" + std::string(kind == "Deployment" ? "deployment" : "replicaset") +
                          "/web', 'replicas': 4}, " + apply_at("6s", workload(kind, "web", {.spec = second}))});
    return c.until(8_s).sizes();
  };
  for (const std::string kind : {"Deployment", "ReplicaSet"}) {
    CHECK(replicas(kind, "'replicas': 3", "'replicas': 3") == Sizes{3});
    CHECK(replicas(kind, "'replicas': 3", "") == Sizes{1});
    CHECK(replicas(kind, "", "") == Sizes{4});
  }
}

TEST_CASE("apply: a restart stays, also through another version", "[kubernetes]") {
  Cluster c({.objects = {web()},
             .actions = "{'at': '10s', 'restart': 'all'}, " + apply_at("20s", web()) + ", " + apply_at("30s", web("", kProbe)) +
                        ", " + apply_at("40s", web())});
  const std::vector<Pod> restarted = c.until(19_s).pods();
  CHECK(c.until(29_s).pods() == restarted);
  CHECK(c.until(39_s).sizes() == Sizes{0, 0, 1});
  CHECK(c.until(50_s).sizes() == Sizes{0, 1, 0});
}

TEST_CASE("apply: a field that a rollback brought back stays, and one of the last apply goes", "[kubernetes]") {
  for (const bool rolled_back : {false, true}) {
    const std::string undo = rolled_back ? "{'at': '6s', 'rollback': 'all'}, " : "";
    Cluster c({.objects = {web("", kProbe)}, .actions = apply_at("5s", web()) + ", " + undo + apply_at("7s", web())});
    CHECK(c.until(8_s).all<Deployment>(Kind::deployment)[0].pod.spec->containers[0].readiness.has_value() == rolled_back);
  }
}

TEST_CASE("apply: a Node loses the labels of the last apply, and keeps its cordon and those of its kubelet", "[kubernetes]") {
  const auto node = [](const std::string& label) {
    return "{'apiVersion': 'v1', 'kind': 'Node', 'metadata': {'name': 'm1', 'labels': {'" + label + "': 'x'}}}";
  };
  Cluster c({.objects = {node("old")}, .actions = "{'at': '5s', 'cordon': 'm1'}, " + apply_at("6s", node("new"))});
  const Node& m1 = *c.until(7_s).store().node("m1");
  CHECK(m1.unschedulable);
  CHECK(m1.meta.labels.contains("new"));
  CHECK(m1.meta.labels.contains(std::string(kHostLabel)));
  CHECK_FALSE(m1.meta.labels.contains("old"));
}

TEST_CASE("apply: an immutable field is refused at load, or in the run if the object may be gone", "[kubernetes]") {
  const std::string later = apply_at("30s", task("other"));
  const sim::Loaded loaded =
      proxy_test::load(scenario_text({.objects = {task("task")}, .actions = later + ", {'at': '1s', 'cordon': 'm1'}"}), {});
  REQUIRE(loaded.errors.size() == 1);
  CHECK(loaded.errors[0].what.starts_with("/actions/0/apply/0/spec/template"));

  Cluster deleted({.objects = {task("task")}, .actions = "{'at': '20s', 'delete': 'job/task'}, " + later});
  CHECK(deleted.until(31_s).all<Job>(Kind::job).at(0).spec.pod.spec->containers[0].image == "other:v1");
  Cluster expired({.objects = {task("task", "'ttlSecondsAfterFinished': 5")}, .actions = later});
  CHECK(expired.until(31_s).all<Job>(Kind::job).size() == 1);
  Cluster kept({.objects = {task("task", "'ttlSecondsAfterFinished': 500")}, .actions = later});
  while (kept.now() < 31_s && kept.run.step()) {
  }
  REQUIRE(kept.run.violated());
  CHECK(kept.run.report().violation()->name == "kubernetes.actions-apply");
}

TEST_CASE("drain: it ends though new pods come to the cordoned node, and leaves a mirror pod", "[kubernetes]") {
  const std::string mirror =
      "{'apiVersion': 'v1', 'kind': 'Pod', 'metadata': {'name': 'static', 'annotations': {'kubernetes.io/config.mirror': 'x'}}, "
      "'spec': {'nodeName': 'm1', 'containers': [{'name': 'main', 'image': 'static'}]}}";
  for (const std::string place :
       {"'nodeName': 'm1'", "'nodeSelector': {'kubernetes.io/hostname': 'm1'}, 'tolerations': [{'operator': 'Exists'}]"}) {
    Cluster c({.objects = {workload("Deployment", "agent", {.pod = place}), mirror}, .actions = "{'at': '10s', 'drain': 'm1'}"});
    const std::vector<Pod> before = c.until(9_s).pods();
    CHECK(c.until(20_s).store().all(Kind::drain).empty());
    REQUIRE(c.store().pods_on("m1").size() == 2);
    CHECK(c.pods()[0].meta.uid != before[0].meta.uid);
    CHECK(c.pods()[1].meta.uid == before[1].meta.uid);
  }
}

TEST_CASE("drain: a refused eviction has its cause, and only some causes last", "[kubernetes]") {
  const auto holdout = [](std::vector<std::string> objects) {
    objects.push_back(workload("Deployment", "web", {.spec = "'replicas': 2", .pod = "'nodeName': 'm1'", .container = kProbe}));
    Cluster c({.objects = objects, .actions = "{'at': '40s', 'drain': 'm1'}", .images = "{'image': 'web', 'start': '30s'}"});
    const Drain drain = c.until(52_s).all<Drain>(Kind::drain).at(0);
    const auto& memory = c.run.world().node_as<ApiServer>(*c.scenario.find_node("control-1"))->controllers;
    return holdouts_of(drain, c.store(), &*memory, Time{} + c.now()).at(0);
  };
  const Holdout none = holdout({budget("a", "'minAvailable': 2")});
  CHECK(none.refusal->cause == RefusalCause::allows_none);
  CHECK(none.blocks);
  const Holdout starting = holdout({budget("a", "'maxUnavailable': 1")});
  CHECK(starting.refusal->cause == RefusalCause::lacks_pods);
  CHECK_FALSE(starting.blocks);
  const Holdout with_job = holdout({budget("a", "'maxUnavailable': 1"), task("task")});
  CHECK(with_job.refusal->cause == RefusalCause::sync_failed);
  CHECK(with_job.refusal->other.text() == "job/task");
  CHECK(holdout({budget("a", "'minAvailable': 0"), budget("b", "'minAvailable': 0")}).refusal->other.name == "b");
}

}  // namespace cluster_test::kubectl
