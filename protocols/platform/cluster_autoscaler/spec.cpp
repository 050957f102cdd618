#include "protocols/platform/cluster_autoscaler/spec.hpp"

#include "protocols/platform/cluster_autoscaler/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::cluster_autoscaler {

namespace {

sim::check::Violation pods_have_machines(const sim::check::Cluster<Node>& cluster, sim::NodeId) {
  const std::uint32_t lacking = cluster.node(cluster.members().front()).lacking;
  if (lacking == 0) return {};
  return "pods wait for " + std::to_string(lacking) + " more machines, which their group may have";
}

}  // namespace

sim::check::SystemInfo spec() {
  sim::check::Spec<Node> s("cluster-autoscaler",
                           "Grows a cloud's autoscaling group for pending Kubernetes pods, and shrinks it again");
  s.config<Config>({{"cloud", "the system of the cloud's control plane"},
                    {"group", "its autoscaling group, whose image runs a kubelet of the size of its instance type"},
                    {"control", "the system of the Kubernetes control plane"},
                    {"scan_interval", "how often it looks at both"},
                    {"unneeded_time", "how long a machine must be underused before it is drained and terminated"},
                    {"utilization_threshold", "a machine is underused if its pods request less of its CPU"}});
  s.eventually("pods-get-machines", "no pod waits for a machine that its group may have", pods_have_machines,
               sim::check::patiently(120_s));
  s.conformance("group-is-usable", "the group exists, and the cloud's policies allow the autoscaler's calls");
  s.sometimes("scaled-up", "the group grows for pending pods");
  s.sometimes("scaled-down", "a drained machine is terminated");
  return s.info();
}

}  // namespace protocols::cluster_autoscaler
