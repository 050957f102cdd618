#include "tools/manifests/room.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "tools/manifests/assumptions.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::manifests {

namespace {

using kubernetes::kHostLabel;
using kubernetes::kZoneLabel;

/// A drain takes as long as the cluster is large, so a spread over nodes gets no more than these.
constexpr std::int64_t kMostNodesForSpread = 12;
constexpr std::int64_t kMostNodesOfAGroup = 1'500;

std::int64_t divided_up(std::int64_t pods, std::int64_t places) { return (pods + places - 1) / places; }

bool is_required_against(const kubernetes::PodTerm& term, const Workload& own, const Workload& other) {
  const bool in_space =
      term.all_spaces ||
      (term.spaces.empty() ? own.space == other.space : std::count(term.spaces.begin(), term.spaces.end(), other.space) > 0);
  return term.weight == 0 && term.selector && in_space && term.selector->matches(other.labels());
}

bool has_zonal_volume(const App& app, const Workload& workload) {
  if (const auto* set = workload.as<kubernetes::StatefulSet>()) {
    if (!std::all_of(set->claim_access->begin(), set->claim_access->end(), kubernetes::is_shared)) return true;
  }
  const auto is_shared = [&](const std::string& name) {
    return std::any_of(app.typed.begin(), app.typed.end(), [&](const kubernetes::Ref& object) {
      const auto* claim = kubernetes::as<kubernetes::Claim>(object);
      return claim != nullptr && claim->shared && claim->meta.name == name && claim->meta.space == workload.space;
    });
  };
  return !std::all_of(workload.pod_spec().claims.begin(), workload.pod_spec().claims.end(), is_shared);
}

/// Whether an evicted pod may have to stay in its zone. In a default cluster, every topology but the node's is one of zones.
bool keeps_its_zone(const App& app, const Workload& workload) {
  const kubernetes::PodSpec& spec = workload.pod_spec();
  const auto binds = [](const kubernetes::PodTerm& it) { return it.weight == 0 && it.topology_key != kHostLabel; };
  const auto spreads = [](const kubernetes::Spread& it) { return it.required && it.topology_key != kHostLabel; };
  return has_zonal_volume(app, workload) || std::any_of(spec.spread.begin(), spec.spread.end(), spreads) ||
         std::any_of(spec.affinity.begin(), spec.affinity.end(), binds) ||
         std::any_of(spec.anti_affinity.begin(), spec.anti_affinity.end(), binds);
}

/// A drained node counts in a spread over nodes, as one without pods. So no other node may have more than maxSkew then.
std::int64_t nodes_to_drain_a_spread(const App& app, const Workload& workload) {
  std::int64_t out = 0;
  for (const kubernetes::Spread& it : workload.pod_spec().spread) {
    if (it.required && it.topology_key == kHostLabel && !it.honor_taints && !app.budgets_of(workload).empty())
      out = std::max(out, divided_up(workload.replicas, it.max_skew));
  }
  return std::min(out, kMostNodesForSpread);
}

/// The places of the groups that it may use, one for each zone.
std::vector<std::size_t> groups_for(const Workload& workload, const std::vector<NodeGroup>& groups) {
  std::vector<std::size_t> out;
  std::set<std::string> zones;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (may_run(workload, groups[i].labels, groups[i].zone) && zones.insert(groups[i].zone).second) out.push_back(i);
  }
  return out;
}

/// How many of its pods a node holds beside those of DaemonSets. 0: none.
double pods_per_node(const Workload& workload, const std::vector<const Workload*>& all, const NodeGroup& group) {
  double out = 100;
  for (const auto& [resource, size] :
       {std::pair{"cpu", group.millicores}, std::pair{"memory", group.mebibytes * 1'000 * (1 << 20)}}) {
    double left = size;
    for (const Workload* it : all) left -= it->is_daemon() ? static_cast<double>(it->request(resource)) : 0;
    if (const std::int64_t one = workload.request(resource); one > 0)
      out = std::min(out, std::floor(left / static_cast<double>(one)));
  }
  return std::max(out, 0.0);
}

/// The kubelets of a default cluster, with their places among the systems.
std::vector<NodeGroup> groups_in(const Value& scenario, std::vector<std::size_t>& places) {
  std::vector<NodeGroup> out;
  const Value::List& systems = tree::items(scenario, "systems");
  for (std::size_t i = 0; i < systems.size(); ++i) {
    const Value& system = systems[i];
    if (tree::text(system, "protocol") != "kubelet" || tree::items(system, "nodes").empty()) continue;
    NodeGroup group{.zone = {},
                    .labels = {},
                    .millicores = static_cast<double>(tree::integer(system, "config/millicores")),
                    .mebibytes = static_cast<double>(tree::integer(system, "config/memory_mib"))};
    for (const auto& [zone, members] : tree::members(scenario, "zones")) {
      const Value::List& names = tree::items(members);
      if (std::find(names.begin(), names.end(), tree::at(system, "name")) != names.end()) group.zone = zone;
    }
    for (const Value& label : tree::items(system, "config/labels")) {
      const std::string pair = tree::text(label, "");
      group.labels[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
    }
    out.push_back(std::move(group));
    places.push_back(i);
  }
  return out;
}

/// A node like the first of that system. Its extended resources are in a Node object.
void add_node(Value& scenario, const App& app, std::size_t system, const std::string& name) {
  Value::List& nodes = tree::list_at(tree::list_at(scenario, "systems")[system], "nodes");
  const std::string model = tree::text(nodes.front(), "");
  nodes.emplace_back(name);
  Value::List& objects = tree::list_at(scenario, control_path(scenario) + "/config/objects");
  for (std::size_t i = 0; i < app.typed.size(); ++i) {
    const auto* node = app.as<kubernetes::Node>(i);
    if (node == nullptr || node->meta.name != model) continue;
    Value copy = objects[i];
    tree::put(copy, "metadata", Value::Map{{"name", name}});
    objects.push_back(std::move(copy));
  }
}

}  // namespace

bool may_run(const Workload& workload, kubernetes::Labels labels, const std::string& zone) {
  for (const char* prefix : {"", "beta."}) {
    labels.try_emplace(fmt::format("{}kubernetes.io/os", prefix), "linux");
    labels.try_emplace(fmt::format("{}kubernetes.io/arch", prefix), "amd64");
  }
  labels[std::string(kZoneLabel)] = zone;
  const auto allows = [&](kubernetes::Selector selector) {
    std::erase_if(selector.all, [&](const auto& it) { return it.key == kHostLabel || (it.key == kZoneLabel && zone.empty()); });
    return selector.matches(labels);
  };
  const kubernetes::PodSpec& spec = workload.pod_spec();
  return allows(kubernetes::Selector::of(spec.node_selector)) &&
         (spec.required_nodes.empty() || std::any_of(spec.required_nodes.begin(), spec.required_nodes.end(), allows));
}

bool avoids(const Workload& a, const Workload& b) {
  for (const kubernetes::HostPort& port : a.pod_spec().host_ports()) {
    for (const kubernetes::HostPort& other : b.pod_spec().host_ports()) {
      if (port.conflicts_with(other)) return true;
    }
  }
  const std::vector<kubernetes::PodTerm>& terms = a.pod_spec().anti_affinity;
  return std::any_of(terms.begin(), terms.end(),
                     [&](const kubernetes::PodTerm& it) { return it.topology_key == kHostLabel && is_required_against(it, a, b); });
}

std::int64_t domains_wanted(const Workload& workload, bool of_nodes) {
  std::int64_t out = 0;
  for (const kubernetes::PodTerm& it : workload.pod_spec().anti_affinity) {
    if ((it.topology_key == kHostLabel) == of_nodes && is_required_against(it, workload, workload)) out = workload.replicas;
  }
  // With fewer domains than minDomains, each takes maxSkew pods and no more.
  for (const kubernetes::Spread& it : workload.pod_spec().spread) {
    if ((it.topology_key == kHostLabel) == of_nodes && it.required)
      out = std::max(out, std::min<std::int64_t>(it.min_domains, divided_up(workload.replicas, it.max_skew)));
  }
  return out;
}

std::vector<std::int64_t> nodes_wanted(const App& app, const std::vector<const Workload*>& workloads,
                                       const std::vector<NodeGroup>& groups, Room room) {
  const bool spare = room == Room::with_spare;
  std::set<std::string> all_zones;
  for (const NodeGroup& it : groups) all_zones.insert(it.zone);
  std::vector<double> filled(groups.size());
  std::vector<std::int64_t> out(groups.size());
  for (const Workload* it : workloads) {
    if (it->is_daemon() || it->replicas == 0) continue;
    const std::vector<std::size_t> usable = groups_for(*it, groups);
    const auto zones = static_cast<std::int64_t>(usable.size());
    const bool confined = usable.size() < all_zones.size() && (spare || zones == 1);
    const bool bound = confined || (spare && keeps_its_zone(app, *it));
    const std::int64_t pods = spare ? it->most + it->surge(it->most) : it->replicas;
    // Pods that must not share a node get none to spare: it would hide a rollout that needs one.
    const std::int64_t apart =
        std::max(bound && avoids(*it, *it) ? it->replicas : 0, spare ? nodes_to_drain_a_spread(app, *it) : 0);
    for (const std::size_t group : usable) {
      out[group] = std::max(out[group], divided_up(apart, zones));
      const double per_node = bound ? pods_per_node(*it, workloads, groups[group]) : 0;
      if (per_node > 0) filled[group] += static_cast<double>(divided_up(pods, zones)) / per_node;
    }
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto for_room = static_cast<std::int64_t>(std::ceil(filled[i])) + (spare && filled[i] > 0 ? 1 : 0);
    out[i] = std::min(std::max(out[i], for_room), kMostNodesOfAGroup);
  }
  return out;
}

void add_spare_nodes(Value& scenario, const App& app) {
  std::vector<const Workload*> workloads;
  for (const Workload& it : app.workloads) workloads.push_back(&it);
  std::vector<std::size_t> systems;
  const std::vector<std::int64_t> wanted = nodes_wanted(app, workloads, groups_in(scenario, systems), Room::with_spare);
  const std::vector<std::string> before = nodes_in(scenario);
  std::set<std::string> names(before.begin(), before.end());
  const std::int64_t rounds = wanted.empty() ? 0 : *std::max_element(wanted.begin(), wanted.end());
  std::size_t number = names.size();
  // In rotation, as the first nodes were given to the zones.
  for (std::int64_t round = 1; round <= rounds; ++round) {
    for (std::size_t i = 0; i < systems.size(); ++i) {
      const auto has = static_cast<std::int64_t>(tree::items(tree::items(scenario, "systems")[systems[i]], "nodes").size());
      if (has >= std::min(round, wanted[i])) continue;
      while (names.contains(fmt::format("m{}", number + 1))) ++number;
      add_node(scenario, app, systems[i], *names.insert(fmt::format("m{}", number + 1)).first);
    }
  }
  if (names.size() == before.size()) return;
  mark_default_cluster(tree::list_at(scenario, control_path(scenario) + "/config/objects"), names.size());
  tree::append(scenario, "remarks",
               fmt::format("in the trials, the default cluster has {} nodes, so that pods have another one to go to where their "
                           "volumes, affinities and spread constraints allow it",
                           names.size()));
}

}  // namespace sim::manifests
