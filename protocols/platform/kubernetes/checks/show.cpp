// The tables of `kubectl get`.
#include <algorithm>
#include <vector>

#include "protocols/platform/kubernetes/checks/measures.hpp"

namespace protocols::kubernetes {

namespace {

using Cells = std::vector<std::string>;

/// Three spaces stand between columns. A last cell without a heading is a remark, and widens nothing.
std::string table_text(const std::vector<Cells>& rows) {
  if (rows.size() == 1) return "No resources found.\n";
  std::vector<std::size_t> widths(rows.front().size() + 1);
  for (const Cells& row : rows) {
    for (std::size_t n = 0; n < row.size(); ++n) widths[n] = std::max(widths[n], row[n].size());
  }
  std::string out;
  for (const Cells& row : rows) {
    for (std::size_t n = 0; n < row.size(); ++n)
      out += row[n] + (n + 1 == row.size() ? "\n" : std::string(widths[n] + 3 - row[n].size(), ' '));
  }
  return out;
}

// As duration.HumanDuration of apimachinery, up to days.
std::string age_text(Duration age) {
  const std::int64_t seconds = std::max<std::int64_t>(age.ns / (1_s).ns, 0);
  const auto two = [](std::int64_t large, const char* unit, std::int64_t small, const char* small_unit) {
    return std::to_string(large) + unit + (small == 0 ? "" : std::to_string(small) + small_unit);
  };
  if (seconds < 120) return std::to_string(seconds) + "s";
  if (seconds < 10'800) return two(seconds / 60, "m", seconds < 600 ? seconds % 60 : 0, "s");
  if (seconds < 172'800) return two(seconds / 3600, "h", seconds < 28'800 ? seconds / 60 % 60 : 0, "m");
  return two(seconds / 86'400, "d", seconds / 3600 % 24, "h");
}

std::string fraction(std::int64_t part, std::int64_t all) { return std::to_string(part) + "/" + std::to_string(all); }

std::string status_text(const Pod& pod) {
  if (pod.meta.deleted && !pod.finished()) return "Terminating";
  if (!pod.status.reason.empty()) return pod.status.reason;
  return pod.status.phase == Phase::pending ? "Pending" : pod.status.phase == Phase::running ? "Running" : "Error";
}

}  // namespace

std::string show_pods(const ControlPlane& cluster) {
  std::vector<Cells> rows{{"NAMESPACE", "NAME", "READY", "STATUS", "RESTARTS", "AGE", "NODE"}};
  std::string reasons;
  bool spaces = false;
  for (const Ref* object : latest_store(cluster).all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    const std::vector<Container>& inits = pod.spec->init_containers;
    const auto sidecars = std::count_if(inits.begin(), inits.end(), [](const Container& c) { return c.sidecar; });
    spaces = spaces || pod.meta.space != "default";
    rows.push_back({pod.meta.space, pod.meta.name,
                    fraction(pod.status.ready_containers, std::ssize(pod.spec->containers) + sidecars), status_text(pod),
                    std::to_string(pod.status.restarts), age_text(cluster.now() - pod.meta.created),
                    pod.node.empty() ? "<none>" : pod.node});
    if (!pod.status.message.empty()) reasons += pod.meta.name + ": " + pod.status.message + "\n";
  }
  for (Cells& row : rows) row.erase(row.begin(), row.begin() + (spaces ? 0 : 1));
  return table_text(rows) + (reasons.empty() ? "" : "\n" + reasons);
}

std::string show_nodes(const ControlPlane& cluster) {
  const Store& store = latest_store(cluster);
  std::vector<Cells> rows{{"NAME", "STATUS", "ZONE", "PODS", "CPU", "MEMORY", "TAINTS"}};
  for (const Ref* object : store.all(Kind::node)) {
    const Node& node = *as<Node>(*object);
    Resources used;
    std::int64_t pods = 0;
    for (const Ref* pod : store.pods_on(node.meta.name)) {
      if (as<Pod>(*pod)->finished()) continue;
      used += as<Pod>(*pod)->spec->requests();
      ++pods;
    }
    std::string taints;
    for (const Taint& taint : node.taints) {
      const char* effect = taint.effect == Effect::no_execute    ? ":NoExecute"
                           : taint.effect == Effect::no_schedule ? ":NoSchedule"
                                                                 : ":PreferNoSchedule";
      taints += (taints.empty() ? "" : ",") + taint.key + effect;
    }
    const auto zone = node.meta.labels.find(std::string(kZoneLabel));
    rows.push_back({node.meta.name,
                    std::string(node.ready ? "Ready" : "NotReady") + (node.unschedulable ? ",SchedulingDisabled" : ""),
                    zone == node.meta.labels.end() ? "<none>" : zone->second, std::to_string(pods),
                    fraction(used.cpu, node.allocatable.cpu) + "m",
                    fraction(used.memory >> 20, node.allocatable.memory >> 20) + "Mi", taints.empty() ? "<none>" : taints});
  }
  return table_text(rows);
}

std::string show_workloads(const ControlPlane& cluster) {
  const Store& store = latest_store(cluster);
  std::vector<Cells> rows{{"NAME", "READY", "UP-TO-DATE", "AVAILABLE", "AGE"}};
  for (const auto& [key, slot] : store.places) {
    const Ref& object = store.slots[slot];
    const auto* set = as<ReplicaSet>(object);
    const std::optional<Standing> s = set != nullptr ? Standing{set->replicas, set->status} : standing_of(object);
    if (!s || key.kind == Kind::pod) continue;
    rows.push_back({key.text(), fraction(s->counts.ready, s->desired),
                    set != nullptr || !s->runs_always ? "-" : std::to_string(s->counts.updated),
                    s->runs_always ? std::to_string(s->counts.available) : "-",
                    age_text(cluster.now() - meta_of(*object).created)});
    const auto* deployment = as<Deployment>(object);
    if (deployment != nullptr && deployment->progress == Progress::deadline_exceeded)
      rows.back().emplace_back("ProgressDeadlineExceeded");
    if (const auto* job = as<Job>(object); job != nullptr && job->status.finished)
      rows.back().push_back(job->status.failure.empty() ? "Complete" : job->status.failure);
  }
  return table_text(rows);
}

}  // namespace protocols::kubernetes
