// The machines of a scenario: the Nodes of a dump, or a default cluster in which nothing fails for want of room.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "sim/core/words.hpp"
#include "tools/manifests/draft.hpp"

namespace sim::manifests {

namespace {

using NodeLabels = std::map<std::string, std::string>;

constexpr std::string_view kHostKey = "kubernetes.io/hostname";
constexpr std::string_view kZoneKey = "topology.kubernetes.io/zone";
constexpr std::string_view kDemanded = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::int64_t kMostMachines = 5'000;  // what Kubernetes supports
constexpr double kMebibyte = 1 << 20;

/// Machines with the same labels, and the workloads that need them.
struct Pool {
  NodeLabels labels;
  std::vector<const Workload*> workloads;
  bool sidecars = false;  ///< its pods need room for one
};

struct Size {
  double millicores = 4'000;
  double mebibytes = 16'384;
  std::int64_t count = 0;  ///< of each pool; 0: enough
  bool fixed = false;      ///< the scenario states the size
};

/// Labels with which a machine suits the pod.
NodeLabels demanded_labels(const Workload& workload) {
  NodeLabels out;
  const Value& affinity = tree::at(tree::at(workload.pod, "spec/affinity/nodeAffinity"), kDemanded);
  for (const Value& it : tree::items(affinity, "nodeSelectorTerms/0/matchExpressions")) {
    const std::string op = tree::text(it, "operator");
    if (op == "In" || op == "Exists") out[tree::text(it, "key")] = tree::text(it, "values/0", "true");
  }
  for (const auto& [key, value] : tree::members(workload.pod, "spec/nodeSelector")) out[key] = tree::text(value, "");
  std::erase_if(out, [](const auto& label) {
    return label.first == kHostKey || label.first == kZoneKey ||
           (label.first.ends_with("kubernetes.io/os") && label.second == "linux") ||
           (label.first.ends_with("kubernetes.io/arch") && label.second == "amd64");
  });
  return out;
}

/// The values of a label that pods ask for by name.
void add_demanded(std::vector<std::string>& into, const Workload& workload, std::string_view key) {
  const auto add = [&](const std::string& value) {
    if (!value.empty() && std::find(into.begin(), into.end(), value) == into.end()) into.push_back(value);
  };
  if (const Value* value = tree::at(workload.pod, "spec/nodeSelector").find(key)) add(tree::text(*value, ""));
  if (key == kHostKey) add(tree::text(workload.pod, "spec/nodeName"));
  const Value& affinity = tree::at(tree::at(workload.pod, "spec/affinity/nodeAffinity"), kDemanded);
  for (const Value& it : tree::items(affinity, "nodeSelectorTerms/0/matchExpressions")) {
    if (tree::text(it, "key") != key || tree::text(it, "operator") != "In") continue;
    for (const Value& value : tree::items(it, "values")) add(tree::text(value, ""));
  }
}

std::vector<Pool> pools_for(const std::vector<const Workload*>& workloads) {
  std::vector<Pool> out(1);
  for (const Workload* workload : workloads) {
    const NodeLabels wanted = demanded_labels(*workload);
    // Another system or processor must not take the first pool from those that need the usual one.
    const auto suits = [&](const Pool& pool) {
      return std::all_of(wanted.begin(), wanted.end(), [&](const auto& label) {
        const bool platform = label.first.ends_with("kubernetes.io/os") || label.first.ends_with("kubernetes.io/arch");
        return pool.labels.contains(label.first) ? pool.labels.at(label.first) == label.second : !platform;
      });
    };
    const auto found = std::find_if(out.begin(), out.end(), suits);
    Pool& pool = found == out.end() ? out.emplace_back() : *found;
    pool.labels.insert(wanted.begin(), wanted.end());
    pool.workloads.push_back(workload);
  }
  if (out.size() > 1 && out.front().workloads.empty()) out.erase(out.begin());
  return out;
}

std::set<std::int64_t> host_ports(const Workload& workload) {
  std::set<std::int64_t> out;
  for (const Value& container : tree::items(workload.pod, "spec/containers")) {
    for (const Value& port : tree::items(container, "ports"))
      out.insert(tree::integer(port, tree::flag(workload.pod, "spec/hostNetwork") ? "containerPort" : "hostPort"));
  }
  out.erase(0);
  return out;
}

/// Whether a pod of `a` refuses a machine that has one of `b`.
bool avoids(const Workload& a, const Workload& b) {
  const Value::List& terms = tree::items(tree::at(a.pod, "spec/affinity/podAntiAffinity"), kDemanded);
  const std::set<std::int64_t> ports = host_ports(a);
  return std::any_of(ports.begin(), ports.end(), [&](std::int64_t port) { return host_ports(b).contains(port); }) ||
         std::any_of(terms.begin(), terms.end(), [&](const Value& term) {
           return tree::text(term, "topologyKey") == kHostKey && tree::has(term, "labelSelector") && a.space == b.space &&
                  admission::selects(tree::at(term, "labelSelector"), tree::at(b.pod, "metadata/labels"));
         });
}

/// Pods that must not share a machine get one each, and none to spare: a spare one would hide a roll-out that needs it.
std::int64_t machines_to_keep_apart(const Pool& pool) {
  std::int64_t out = 0;
  for (const Workload* a : pool.workloads) {
    if (!tree::has(a->pod, "spec/affinity/podAntiAffinity") && host_ports(*a).empty()) continue;
    std::int64_t sum = avoids(*a, *a) ? 0 : 1;
    for (const Workload* b : pool.workloads) {
      if (b->kind != "DaemonSet" && avoids(*a, *b)) sum += avoids(*b, *b) ? b->replicas : 1;
    }
    out = std::max(out, sum);
  }
  return out;
}

/// What the pods of a pool need of one resource.
struct Need {
  double all = 0;      ///< at the maximum of their autoscalers, during a roll-out
  double largest = 0;  ///< of one pod
  double daemons = 0;  ///< on each machine

  /// A machine is never filled beyond the point at which the largest pod would not fit.
  double machines(double room) const { return std::ceil(all / std::max(room - daemons - largest, std::max(largest, 1.0))); }
};

Need need_of(const Pool& pool, const std::string& resource, double unit) {
  Need out;
  const double sidecar = !pool.sidecars ? 0 : resource == "cpu" ? 100 : resource == "memory" ? 128 : 0;
  for (const Workload* it : pool.workloads) {
    const double one = resource == "pods" ? 1 : static_cast<double>(it->request(resource)) / unit + sidecar;
    if (it->kind == "DaemonSet") {
      out.daemons += one;
    } else {
      out.all += one * static_cast<double>(it->most + it->surge(it->most));
      out.largest = std::max(out.largest, one);
    }
  }
  return out;
}

/// Sets the size, and returns the number of machines. Two zones hold everything.
std::int64_t fit(const Pool& pool, Size& size) {
  const Need cpu = need_of(pool, "cpu", 1);
  const Need memory = need_of(pool, "memory", 1'000 * kMebibyte);
  while (!size.fixed && size.millicores < std::min(cpu.daemons + 2 * cpu.largest, 1e9)) size.millicores *= 2;
  while (!size.fixed && size.mebibytes < std::min(memory.daemons + 2 * memory.largest, 1e9)) size.mebibytes *= 2;
  if (size.count > 0) return size.count;
  const double filled =
      std::max({cpu.machines(size.millicores), memory.machines(size.mebibytes), need_of(pool, "pods", 1).machines(110)});
  const auto for_room = static_cast<std::int64_t>(std::min(std::ceil(filled / 2) * 3, 1e6));
  return std::min(std::max({std::int64_t{3}, for_room, machines_to_keep_apart(pool)}), kMostMachines);
}

/// GPUs and the like: each machine has enough of them for all pods.
Value other_resources(const Pool& pool) {
  Value out = Value::Map();
  for (const Workload* workload : pool.workloads) {
    for (const char* list : {"spec/initContainers", "spec/containers"}) {
      for (const Value& container : tree::items(workload->pod, list)) {
        for (const auto& [name, amount] : tree::members(container, "resources/limits")) {
          if (name.find('/') == std::string::npos && !name.starts_with("hugepages-")) continue;
          const Need need = need_of(pool, name, 1'000);
          tree::slot(out, name) = fmt::format("{:.0f}", need.all + need.daemons);
        }
      }
    }
  }
  return out;
}

/// The topology keys of its pods that a kubelet does not set by itself.
std::set<std::string> own_topologies(const Pool& pool) {
  std::set<std::string> out;
  for (const Workload* it : pool.workloads) {
    for (const Value& spread : tree::items(it->pod, "spec/topologySpreadConstraints"))
      out.insert(tree::text(spread, "topologyKey"));
    for (const char* kind : {"spec/affinity/podAffinity", "spec/affinity/podAntiAffinity"}) {
      for (const Value& term : tree::items(tree::at(it->pod, kind), kDemanded)) out.insert(tree::text(term, "topologyKey"));
    }
  }
  std::erase_if(out, [&](const std::string& key) {
    return key == kHostKey || key.ends_with("kubernetes.io/zone") || pool.labels.contains(key);
  });
  return out;
}

Size wanted_size(Draft& draft) {
  Size out;
  const Value& given = tree::at(draft.input.given, "machines");
  const Value::Map members = given.map() != nullptr || given.is_nil() ? tree::members(given) : Value::Map{{"count", given}};
  for (const auto& [key, value] : members) {
    const auto amount = static_cast<double>(admission::milli(value).value_or(0));
    out.fixed = out.fixed || key != "count";
    if (key == "count") {
      out.count = tree::integer(value, "");
      if (out.count < 1 || out.count > kMostMachines) draft.refuse("machines", "expected a count from 1 to 5000");
    } else if (key == "cpu" || key == "memory") {
      const double room = (key == "cpu" ? out.millicores = amount : out.mebibytes = std::floor(amount / 1'000 / kMebibyte));
      if (room < 1 || room > 1e9)
        draft.refuse("machines/" + key, "found " + value.to_json() + R"(, expected a quantity such as 4 or "16Gi")");
    } else {
      draft.refuse("machines/" + key, "unknown field, " + expected_one_of(key, std::vector<std::string>{"count", "cpu", "memory"}));
    }
  }
  return out;
}

void add_kubelets(Draft& draft, const std::string& system, const std::string& zone, const Value::List& nodes, Value config) {
  if (nodes.empty()) return;
  tree::put(config, "control", draft.control);
  draft.systems.emplace_back(
      Value::Map{{"name", system}, {"protocol", "kubelet"}, {"nodes", nodes}, {"config", std::move(config)}});
  tree::append(tree::slot(draft.zones, zone), "", system);
}

/// `names` are those that pods ask for.
void add_pool(Draft& draft, const Pool& pool, const std::string& suffix, Size size, const std::vector<std::string>& zones,
              std::vector<std::string>& names) {
  const auto count = std::max(static_cast<std::size_t>(fit(pool, size)), names.size());
  Value config = Value::Map{{"millicores", static_cast<std::int64_t>(size.millicores)},
                            {"memory_mib", static_cast<std::int64_t>(size.mebibytes)}};
  std::vector<std::string> labels;
  for (const auto& [key, value] : pool.labels)
    tree::append(config, "labels", labels.emplace_back(fmt::format("{}={}", key, value)));
  const Value others = other_resources(pool);
  for (const auto& [name, amount] : tree::members(others)) labels.push_back(name);
  const std::set<std::string> topologies = own_topologies(pool);
  for (const std::string& key : topologies) labels.push_back(key + " by zone");
  for (std::size_t zone = 0; zone < zones.size(); ++zone) {
    Value own_config = config;
    for (const std::string& key : topologies) tree::append(own_config, "labels", fmt::format("{}={}", key, zones[zone]));
    Value::List nodes;
    for (std::size_t i = zone; i < count; i += zones.size()) {
      const std::string own = fmt::format("m{}{}", i + 1, suffix);
      nodes.emplace_back(i < names.size() ? names[i] : own);
      if (tree::members(others).empty()) continue;
      draft.objects.emplace_back(Value::Map{{"apiVersion", "v1"},
                                            {"kind", "Node"},
                                            {"metadata", Value::Map{{"name", nodes.back()}}},
                                            {"status", Value::Map{{"allocatable", others}}}});
    }
    add_kubelets(draft, "machines-" + zones[zone] + suffix, zones[zone], nodes, std::move(own_config));
  }
  names.clear();
  draft.remarks.push_back(fmt::format("{} cluster: {} machine{} of {:g} cores and {:g}Gi in {} zones{}{}",
                                      size.count > 0 || size.fixed ? "the" : "a default", count, count == 1 ? "" : "s",
                                      size.millicores / 1'000, size.mebibytes / 1'024, std::min(count, zones.size()),
                                      labels.empty() ? "" : ", with ", listed(labels)));
}

void add_default_machines(Draft& draft, const App& later) {
  std::vector<const Workload*> workloads;
  for (const App* app : {&draft.app, &later}) {
    for (const Workload& it : app->workloads) {
      const auto same =
          std::find_if(workloads.begin(), workloads.end(), [&](const Workload* other) { return other->key == it.key; });
      if (same == workloads.end()) {
        workloads.push_back(&it);
      } else if (it.most > (*same)->most) {
        *same = &it;
      }
    }
  }
  std::vector<std::string> zones;
  std::vector<std::string> names;
  for (const Workload* it : workloads) {
    add_demanded(zones, *it, kZoneKey);
    add_demanded(names, *it, kHostKey);
  }
  for (const char* name : {"a", "b", "c"}) {
    if (zones.size() < 3 && std::find(zones.begin(), zones.end(), name) == zones.end()) zones.emplace_back(name);
  }
  const Size size = wanted_size(draft);
  if (!draft.errors.empty()) return;
  std::vector<Pool> pools = pools_for(workloads);
  for (Pool& pool : pools) pool.sidecars = draft.meshed();
  for (std::size_t i = 0; i < pools.size(); ++i)
    add_pool(draft, pools[i], i == 0 ? "" : fmt::format("-pool{}", i + 1), size, zones, names);
}

/// False: there are none.
bool add_given_nodes(Draft& draft) {
  std::map<std::string, Value::List> by_zone;
  std::size_t count = 0;
  std::size_t homeless = 0;
  for (const admission::Admitted& it : draft.app.objects) {
    if (it.simulated != "Node") continue;
    const Value* zone = tree::at(it.object, "metadata/labels").find(kZoneKey);
    const bool placed = zone != nullptr && !tree::text(*zone, "").empty();
    by_zone[placed ? tree::text(*zone, "") : std::string(1, "abc"[homeless++ % 3])].push_back(tree::at(it.object, "metadata/name"));
    ++count;
  }
  for (const auto& [zone, nodes] : by_zone) add_kubelets(draft, "machines-" + zone, zone, nodes, Value::Map());
  if (count > 0) {
    draft.remarks.push_back(
        fmt::format("the cluster: the {} Nodes of the files, in {} zones{}", count, by_zone.size(),
                    homeless == 0 ? "" : fmt::format("; {} name none, and are spread over a, b and c", homeless)));
  }
  return count > 0;
}

}  // namespace

void add_machines(Draft& draft, const App& later) {
  if (!draft.has_own("kubelet") && !add_given_nodes(draft)) return add_default_machines(draft, later);
  if (tree::has(draft.input.given, "machines"))
    draft.refuse("machines", "it is for a default cluster, and this one has Nodes or kubelets");
}

}  // namespace sim::manifests
