// The nodes of a scenario: those of a dump, or a default cluster in which nothing fails for want of room.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>

#include "sim/core/numerals.hpp"
#include "sim/core/words.hpp"
#include "tools/manifests/assumptions.hpp"
#include "tools/manifests/draft.hpp"
#include "tools/manifests/room.hpp"

namespace sim::manifests {

namespace {

using NodeLabels = kubernetes::Labels;
using kubernetes::kHostLabel;
using kubernetes::kZoneLabel;
using kubernetes::Operator;
using kubernetes::Requirement;

constexpr std::size_t kMostZones = 26;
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

/// Of several terms, one is enough.
std::vector<Requirement> first_term(const Workload& workload) {
  const std::vector<kubernetes::Selector>& terms = workload.pod_spec().required_nodes;
  return terms.empty() ? std::vector<Requirement>() : terms.front().all;
}

/// The values of its label that may satisfy it. None: it is best left out.
std::vector<std::string> candidates_for(const Requirement& it) {
  if (it.op == Operator::in) return it.values;
  if (it.op == Operator::exists) return {"true"};
  if (it.op == Operator::not_in && it.key.ends_with("kubernetes.io/os")) return {"linux", "windows"};
  if (it.op == Operator::not_in && it.key.ends_with("kubernetes.io/arch")) return {"amd64", "arm64"};
  if ((it.op != Operator::gt && it.op != Operator::lt) || it.values.empty()) return {};
  std::int32_t bound = 0;
  std::from_chars(it.values.front().data(), it.values.front().data() + it.values.front().size(), bound);
  return {std::to_string(std::int64_t{bound} + (it.op == Operator::gt ? 1 : -1))};
}

/// Labels with which a node suits the pod.
NodeLabels demanded_labels(const Workload& workload) {
  NodeLabels out = workload.pod_spec().node_selector;
  const std::vector<Requirement> term = first_term(workload);
  for (const Requirement& it : term) {
    kubernetes::Selector of_key{term};
    std::erase_if(of_key.all, [&](const Requirement& other) { return other.key != it.key; });
    for (const std::string& value : candidates_for(it)) {
      if (of_key.matches({{it.key, value}})) out.try_emplace(it.key, value);
    }
  }
  std::erase_if(out, [](const auto& label) {
    return label.first == kHostLabel || label.first == kZoneLabel ||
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
  const kubernetes::PodSpec& spec = workload.pod_spec();
  if (const auto value = spec.node_selector.find(std::string(key)); value != spec.node_selector.end()) add(value->second);
  if (key == kHostLabel) add(spec.node_name);
  for (const Requirement& it : first_term(workload)) {
    if (it.key == key && it.op == Operator::in) std::for_each(it.values.begin(), it.values.end(), add);
  }
}

/// Whether the pool can take these labels and this workload, and keep those that it has.
bool suits(const Pool& pool, const Workload& workload, const NodeLabels& wanted) {
  NodeLabels merged = pool.labels;
  for (const auto& [key, value] : wanted) {
    // Another system or processor must not take the first pool from those that need the usual one.
    const bool platform = key.ends_with("kubernetes.io/os") || key.ends_with("kubernetes.io/arch");
    const auto [label, fresh] = merged.try_emplace(key, value);
    if (fresh ? platform : label->second != value) return false;
  }
  const auto is_shut_out = [&](const Workload* it) { return may_run(*it, pool.labels, "") && !may_run(*it, merged, ""); };
  if (merged != pool.labels && std::any_of(pool.workloads.begin(), pool.workloads.end(), is_shut_out)) return false;
  // What contradicts itself is not worth a pool.
  return may_run(workload, merged, "") || !may_run(workload, wanted, "");
}

std::vector<Pool> pools_for(const std::vector<const Workload*>& workloads) {
  std::vector<Pool> out(1);
  for (const Workload* workload : workloads) {
    const NodeLabels wanted = demanded_labels(*workload);
    const auto found = std::find_if(out.begin(), out.end(), [&](const Pool& pool) { return suits(pool, *workload, wanted); });
    Pool& pool = found == out.end() ? out.emplace_back() : *found;
    pool.labels.insert(wanted.begin(), wanted.end());
    pool.workloads.push_back(workload);
  }
  if (out.size() > 1 && out.front().workloads.empty()) out.erase(out.begin());
  return out;
}

/// Pods that must not share a node get one each, and none to spare: a spare one would hide a rollout that needs it.
std::int64_t machines_to_keep_apart(const Pool& pool) {
  std::int64_t out = 0;
  for (const Workload* a : pool.workloads) {
    out = std::max({out, domains_wanted(*a, true), std::min<std::int64_t>(domains_wanted(*a, false), kMostZones)});
    if (a->pod_spec().anti_affinity.empty() && a->pod_spec().host_ports().empty()) continue;
    std::int64_t sum = avoids(*a, *a) ? 0 : 1;
    for (const Workload* b : pool.workloads) {
      if (!b->is_daemon() && avoids(*a, *b)) sum += avoids(*b, *b) ? b->replicas : 1;
    }
    out = std::max(out, sum);
  }
  return out;
}

/// What the pods of a pool need of one resource.
struct Need {
  double all = 0;      ///< at the maximum of their autoscalers, during a rollout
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
    if (it->is_daemon()) {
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

/// GPUs and the like: each node has enough of them for all pods. So it has of a disk that the usual one could not replace.
Value other_resources(const Pool& pool) {
  constexpr double kUsualDisk = 100 * 1'024 * kMebibyte;
  Value out = Value::Map();
  for (const Workload* workload : pool.workloads) {
    for (const auto& [name, amount] : workload->pod_spec().requests().other) {
      const Need need = need_of(pool, name, 1'000);
      const bool fits = need.daemons + need.largest <= kUsualDisk && need.machines(kUsualDisk) <= 2;
      if (name != "ephemeral-storage" || !fits) tree::slot(out, name) = fmt::format("{:.0f}", need.all + need.daemons);
    }
  }
  return out;
}

/// The topology keys of its pods that a kubelet does not set by itself.
std::set<std::string> own_topologies(const Pool& pool) {
  std::set<std::string> out;
  for (const Workload* it : pool.workloads) {
    const kubernetes::PodSpec& spec = it->pod_spec();
    for (const kubernetes::Spread& spread : spec.spread) out.insert(spread.topology_key);
    for (const auto* terms : {&spec.affinity, &spec.anti_affinity}) {
      for (const kubernetes::PodTerm& term : *terms) {
        if (term.weight == 0) out.insert(term.topology_key);
      }
    }
  }
  std::erase_if(out, [&](const std::string& key) {
    return key == kHostLabel || key.ends_with("kubernetes.io/zone") || pool.labels.contains(key);
  });
  return out;
}

Size wanted_size(Draft& draft) {
  Size out;
  const std::string field = "nodes";
  const Value& given = tree::at(draft.input.given, field);
  const Value::Map members = given.map() != nullptr || given.is_nil() ? tree::members(given) : Value::Map{{"count", given}};
  for (const auto& [key, value] : members) {
    const auto amount = static_cast<double>(admission::milli(value).value_or(0));
    out.fixed = out.fixed || key != "count";
    if (key == "count") {
      out.count = tree::integer(value, "");
      if (out.count < 1 || out.count > kMostMachines) draft.refuse(field, "expected a count from 1 to 5000");
    } else if (key == "cpu" || key == "memory") {
      const double room = (key == "cpu" ? out.millicores = amount : out.mebibytes = std::floor(amount / 1'000 / kMebibyte));
      if (room < 1 || room > 1e9)
        draft.refuse(fmt::format("{}/{}", field, key), "found " + value.to_json() + R"(, expected a quantity such as 4 or "16Gi")");
    } else {
      draft.refuse(fmt::format("{}/{}", field, key),
                   "unknown field, " + expected_one_of(key, std::vector<std::string>{"count", "cpu", "memory"}));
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

/// Nodes go to the zones in rotation. With so many, the pods that can run in only one zone fit there.
std::size_t nodes_for_zones(const App& app, const Pool& pool, const Size& size, const std::vector<std::string>& zones) {
  std::vector<NodeGroup> groups;
  groups.reserve(zones.size());
  for (const std::string& zone : zones)
    groups.push_back({.zone = zone, .labels = pool.labels, .millicores = size.millicores, .mebibytes = size.mebibytes});
  const std::vector<std::int64_t> wanted = nodes_wanted(app, pool.workloads, groups, Room::at_rest);
  std::size_t out = 0;
  for (std::size_t i = 0; i < zones.size(); ++i) {
    if (wanted[i] > 0) out = std::max(out, static_cast<std::size_t>(wanted[i] - 1) * zones.size() + i + 1);
  }
  return std::min(out, static_cast<std::size_t>(kMostMachines));
}

/// `names` are those that pods ask for. Returns the number of nodes.
std::size_t add_pool(Draft& draft, const Pool& pool, const std::string& suffix, Size size, const std::vector<std::string>& zones,
                     std::vector<std::string>& names) {
  auto count = std::max(static_cast<std::size_t>(fit(pool, size)), names.size());
  if (size.count == 0) count = std::max(count, nodes_for_zones(draft.app, pool, size, zones));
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
  draft.remarks.push_back(fmt::format("{} cluster: {} of {:g} cores and {:g}Gi in {} zones{}{}",
                                      size.count > 0 || size.fixed ? "the" : "a default", plural(count, "node", Digits::plain),
                                      size.millicores / 1'000, size.mebibytes / 1'024, std::min(count, zones.size()),
                                      labels.empty() ? "" : ", with ", listed(labels)));
  return count;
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
  std::size_t zone_count = 3;
  for (const Workload* it : workloads) {
    add_demanded(zones, *it, kZoneLabel);
    add_demanded(names, *it, kHostLabel);
    zone_count = std::max(zone_count, std::min(static_cast<std::size_t>(domains_wanted(*it, false)), kMostZones));
  }
  for (char letter = 'a'; zones.size() < zone_count; ++letter) {
    if (const std::string name(1, letter); std::find(zones.begin(), zones.end(), name) == zones.end()) zones.push_back(name);
  }
  const Size size = wanted_size(draft);
  if (!draft.errors.empty()) return;
  std::vector<Pool> pools = pools_for(workloads);
  for (Pool& pool : pools) pool.sidecars = draft.meshed();
  std::size_t count = 0;
  for (std::size_t i = 0; i < pools.size(); ++i)
    count += add_pool(draft, pools[i], i == 0 ? "" : fmt::format("-pool{}", i + 1), size, zones, names);
  if (size.count == 0) mark_default_cluster(draft.objects, count);
}

/// False: there are none.
bool add_given_nodes(Draft& draft) {
  std::map<std::string, Value::List> by_zone;
  std::size_t count = 0;
  std::size_t homeless = 0;
  for (const kubernetes::Ref& object : draft.app.typed) {
    const auto* node = kubernetes::as<kubernetes::Node>(object);
    if (node == nullptr) continue;
    const auto zone = node->meta.labels.find(std::string(kZoneLabel));
    const bool placed = zone != node->meta.labels.end() && !zone->second.empty();
    by_zone[placed ? zone->second : std::string(1, "abc"[homeless++ % 3])].emplace_back(node->meta.name);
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
  if (tree::has(draft.input.given, "nodes"))
    draft.refuse("nodes", "it is for a default cluster, and this one has Nodes or kubelets");
}

}  // namespace sim::manifests
