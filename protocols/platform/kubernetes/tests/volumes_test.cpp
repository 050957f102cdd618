// Who has a volume. Sources: "Persistent Volumes" (Access Modes) and "Node Shutdowns" of Kubernetes, its attach/detach reconciler
// (pkg/controller/volume/attachdetach), and the plugin VolumeRestrictions, with the words of kube-scheduler 1.34.
#include "protocols/platform/kubernetes/tests/cluster_support.hpp"

namespace cluster_test::volumes {

std::string claim_spec(const std::string& mode) {
  return "'accessModes': ['" + mode + "'], 'resources': {'requests': {'storage': '1Gi'}}";
}
std::string claim(const std::string& mode) { return object("v1", "PersistentVolumeClaim", "data", claim_spec(mode)); }
std::string claim_template(const std::string& mode) {
  return "'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {" + claim_spec(mode) + "}}]";
}

const std::string kMount = "'volumes': [{'name': 'data', 'persistentVolumeClaim': {'claimName': 'data'}}]";
const std::string kPrefersM1 =
    "'affinity': {'nodeAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [{'weight': 100, 'preference': "
    "{'matchExpressions': [{'key': 'kubernetes.io/hostname', 'operator': 'In', 'values': ['m1']}]}}]}}";
/// A second node in the zone of m1.
const std::string kM4 = "{'name': 'more', 'protocol': 'kubelet', 'nodes': ['m4'], 'config': {'zone': 'a'}}";

/// Empty if the node has none.
std::optional<Pod> pod_on(const Cluster& c, const std::string& node) {
  const Store::Refs pods = c.store().pods_on(node);
  return pods.empty() ? std::nullopt : std::optional(*as<Pod>(*pods.front()));
}
bool ready_on(const Cluster& c, const std::string& node) { return pod_on(c, node).value_or(Pod{}).status.ready; }

/// Its one pod runs on m1, which is cordoned at 10 s.
Setup wiki(const std::string& mode, const std::string& spec, const std::string& actions) {
  return {.objects = {claim(mode), workload("Deployment", "wiki",
                                            {.spec = spec,
                                             .pod = kMount + ", " + kPrefersM1,
                                             .container = "'lifecycle': {'preStop': {'sleep': {'seconds': 10}}}"})},
          .actions = "{'at': '10s', 'cordon': 'm1'}" + more(actions),
          .systems = kM4};
}

const std::string kRestart = "{'at': '20s', 'restart': 'all'}";

TEST_CASE("kubernetes volumes: a rolling update to another node waits for ever for a ReadWriteOnce volume", "[kubernetes]") {
  Cluster rolling(wiki("ReadWriteOnce", "", kRestart));
  const Pod waiting = pod_on(rolling.until(90_s), "m4").value();
  CHECK(waiting.status.reason == "ContainerCreating");
  CHECK(waiting.status.message.starts_with("Multi-Attach error for volume \"data\""));
  CHECK(*waiting.status.obstacles == Obstacles{Obstacle::volume_attached});
  CHECK_FALSE(waiting.status.address);
  CHECK(ready_on(rolling, "m1"));

  Cluster recreate(wiki("ReadWriteOnce", "'strategy': {'type': 'Recreate'}", kRestart));
  CHECK(within(recreate.when([&] { return ready_on(recreate, "m4"); }), 30_s, 33_s));
}

TEST_CASE("kubernetes volumes: the pods of one node share a ReadWriteOnce volume, and any nodes a shared one", "[kubernetes]") {
  Cluster once(wiki("ReadWriteOnce", "", "{'at': '11s', 'uncordon': 'm1'}, " + kRestart));
  CHECK(once.until(25_s).store().pods_on("m1").size() == 2);
  CHECK(once.until(40_s).sizes() == std::vector{0, 1});
  for (const char* mode : {"ReadWriteMany", "ReadOnlyMany"}) {
    Cluster many({.objects = {claim(mode), workload("Deployment", "web", {.spec = "'replicas': 3", .pod = kMount})}});
    many.until(10_s);
    for (const char* node : {"m1", "m2", "m3"}) CHECK(ready_on(many, node));
  }
}

TEST_CASE("kubernetes volumes: a volume moves when its pod has ended, not when that is evicted", "[kubernetes]") {
  Cluster c(wiki("ReadWriteOnce", "", "{'at': '20s', 'drain': 'm1'}"));
  CHECK(pod_on(c.until(29_s), "m4").value().status.obstacles->contains(Obstacle::volume_attached));
  CHECK(within(c.when([&] { return ready_on(c, "m4"); }), 32_s, 33_s));
  CHECK(pod_on(c, "m4")->status.obstacles->empty());
  CHECK(pod_on(c, "m4")->status.message.empty());
}

TEST_CASE("kubernetes volumes: replicas that start together go to the node for which their volume is made", "[kubernetes]") {
  Cluster small(
      {.objects = {claim("ReadWriteOnce"),
                   workload("Deployment", "web",
                            {.spec = "'replicas': 3", .pod = kMount + ", 'nodeSelector': {'topology.kubernetes.io/zone': 'a'}"})},
       .systems = kM4});
  small.until(20_s);
  CHECK(small.store().pods_on(small.pods().front().node).size() == 3);
  // The third has no room there, and stays in the zone.
  const Extra half{
      .spec = "'replicas': 3", .pod = kMount + ", " + kPrefersM1, .container = "'resources': {'requests': {'cpu': 2}}"};
  Cluster large({.objects = {claim("ReadWriteOnce"), workload("Deployment", "web", half)}, .systems = kM4});
  CHECK(large.until(20_s).figure("workloads", "deployment/web", "ready") == 2);
  CHECK(*pod_on(large, "m4").value().status.obstacles == Obstacles{Obstacle::volume_attached});
}

TEST_CASE("kubernetes volumes: a pod that names its node waits for the volume too", "[kubernetes]") {
  const std::string pod =
      object("v1", "Pod", "debug", "'nodeName': 'm4', 'containers': [{'name': 'sh', 'image': 'sh'}], " + kMount);
  Cluster c(wiki("ReadWriteOnce", "", "{'at': '12s', 'apply': [" + pod + "]}, {'at': '20s', 'delete': 'deployment/wiki'}"));
  CHECK(within(c.when([&] { return ready_on(c, "m4"); }), 32_s, 33_s));
}

Setup database(const std::string& faults) {
  return {.objects = {workload("StatefulSet", "db", {.spec = claim_template("ReadWriteOnce"), .pod = kPrefersM1})},
          .actions = "{'at': '10s', 'cordon': 'm1'}, {'at': '100s', 'delete': 'pod/db-0', 'force': true}",
          .faults = faults,
          .systems = kM4,
          .settings = "'heartbeat_interval': '500ms'"};
}

TEST_CASE("kubernetes volumes: after a deletion by force, a lost node keeps its volume for six minutes", "[kubernetes]") {
  const auto moves_at = [](const std::string& faults) {
    Cluster c(database(faults));
    return c.when([&] { return ready_on(c, "m4"); });
  };
  const std::string lost = "{'at': '20s', 'crash': 'm1'}";
  CHECK(within(moves_at(lost), 462_s, 464_s));
  // A kubelet that runs, or comes back, unmounts it.
  CHECK(within(moves_at(""), 104_s, 118_s));
  CHECK(within(moves_at("{'at': '20s', 'for': '180s', 'crash': 'm1'}"), 204_s, 210_s));
  // The time is only in the controller's memory.
  CHECK(within(moves_at(lost + ", {'at': '200s', 'for': '10s', 'crash': 'control'}"), 572_s, 580_s));
}

TEST_CASE("kubernetes volumes: a pod that is terminating on a lost node keeps its volume", "[kubernetes]") {
  Setup setup = wiki("ReadWriteOnce", "", "");
  setup.faults = "{'at': '20s', 'crash': 'm1'}";
  Cluster c(setup);
  CHECK(pod_on(c.until(900_s), "m1").value().meta.deleted);
  CHECK(pod_on(c, "m4").value().status.obstacles->contains(Obstacle::volume_attached));
}

TEST_CASE("kubernetes volumes: a second pod of a ReadWriteOncePod claim gets no node until the first has ended", "[kubernetes]") {
  Cluster c({.objects = {claim("ReadWriteOncePod"), workload("Deployment", "web", {.spec = "'replicas': 2", .pod = kMount})},
             .actions = "{'at': '20s', 'delete': 'pod/web-*'}"});
  const std::vector<Pod> pods = c.until(10_s).pods();
  REQUIRE(pods[0].node.empty() != pods[1].node.empty());
  const PodStatus& pending = pods[pods[0].node.empty() ? 0 : 1].status;
  CHECK(pending.message ==
        "0/3 nodes are available: 3 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already "
        "in-use by another pod. no new claims to deallocate, preemption: 0/3 nodes are available: 3 No preemption victims found "
        "for incoming pod.");
  CHECK(*pending.obstacles == Obstacles{Obstacle::volume_in_use});
  CHECK(c.until(40_s).figure("workloads", "deployment/web", "ready") == 1);
}

TEST_CASE("kubernetes volumes: a pod of higher priority preempts the one that has its ReadWriteOncePod claim", "[kubernetes]") {
  const std::string urgent =
      workload("StatefulSet", "urgent", {.pod = kMount + ", 'priorityClassName': 'system-cluster-critical'"});
  Cluster c(
      {.objects = {claim("ReadWriteOncePod"), workload("StatefulSet", "idle", {.pod = kMount}), workload("DaemonSet", "bystander")},
       .actions = "{'at': '10s', 'apply': [" + urgent + "]}"});
  CHECK(c.until(30_s).pod("urgent-0")->status.ready);
  CHECK(*c.pod("idle-0")->status.obstacles == Obstacles{Obstacle::volume_in_use});
  CHECK(c.figure("workloads", "daemonset/bystander", "least_ready") == 3);
}

TEST_CASE("kubernetes volumes: the claims of a StatefulSet have the access modes of their template", "[kubernetes]") {
  Cluster c({.objects = {workload("StatefulSet", "a", {.spec = claim_template("ReadWriteOncePod")}),
                         workload("StatefulSet", "b", {.spec = claim_template("ReadWriteMany")})}});
  const std::vector<Claim> claims = c.until(10_s).all<Claim>(Kind::claim);
  REQUIRE(claims.size() == 2);
  CHECK(*claims[0].access == Access::read_write_once_pod);
  CHECK_FALSE(claims[0].zone.empty());
  CHECK(*claims[1].access == Access::read_write_many);
  CHECK(claims[1].zone.empty());
}

TEST_CASE("kubernetes volumes: the claim of a template replaces a volume of its name", "[kubernetes]") {
  Cluster c({.objects = {workload("StatefulSet", "a", {.spec = claim_template("ReadWriteOnce"), .pod = kMount})}});
  const std::vector<Pod> pods = c.until(10_s).all<Pod>(Kind::pod);
  REQUIRE_FALSE(pods.empty());
  CHECK(pods.front().claims == std::vector<std::string>{"data-a-0"});
  CHECK(pods.front().status.ready);
}

}  // namespace cluster_test::volumes
