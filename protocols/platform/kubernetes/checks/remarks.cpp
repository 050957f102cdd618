// What no claim has judged. None of it is a violation: it may be meant so, or the run may have been too short.
#include <algorithm>
#include <iterator>
#include <set>

#include "protocols/platform/kubernetes/checks/outcomes.hpp"
#include "protocols/platform/kubernetes/machine/load.hpp"

namespace protocols::kubernetes {

namespace remarks {
namespace {

using Texts = std::vector<std::string>;
using Names = std::set<std::string>;

/// `what`, and the first few of the names.
void add_list(Texts& out, const std::string& what, const Names& names) {
  constexpr std::size_t kNamed = 5;
  if (names.empty()) return;
  std::string& line = out.emplace_back(what + ": ");
  std::size_t n = 0;
  for (auto at = names.begin(); at != names.end() && n < kNamed; ++at) line += (n++ == 0 ? "" : ", ") + *at;
  if (names.size() > kNamed) line += " and " + std::to_string(names.size() - kNamed) + " more";
}

// ---- by the settings ------------------------------------------------------------------------------------------------

/// One version of a workload.
struct Version {
  Key key;
  Template pod;
  bool replaced = false;  ///< by a later apply
};

/// What the loads send.
struct Traffic {
  Texts hosts;
  Names headers;  ///< as "KEY=VALUE"
};

/// The objects of the start and of all actions, and how they are connected.
class Wiring {
 public:
  explicit Wiring(const Config& config) : config_(config) {
    add(config.objects);
    for (const Action& action : config.actions) add(action.manifests);
  }

  void add_remarks(Texts& out) const {
    Names without_pods;
    Names without_port;
    for (const auto& [host, versions] : services_) {
      // As the last apply leaves them: it may have broken what was right, or mended what was not.
      const Service& service = *versions.back();
      const auto is_selected = [&](const Version& it) { return !it.replaced && may_select(service, it); };
      const auto is_reached = [&](const Version& it) { return is_selected(it) && target_of(service, *it.pod.spec); };
      if (service.selector.empty() || std::any_of(workloads_.begin(), workloads_.end(), is_reached)) continue;
      (std::any_of(workloads_.begin(), workloads_.end(), is_selected) ? without_port : without_pods).insert(short_name(host));
    }
    add_list(out, "Services that select no pod", without_pods);
    add_list(out, "Services whose targetPort no pod declares", without_port);
    add_list(out, "ports that are assumed to be open, though their pod declares only others", undeclared_ports());
    for (const Autoscaler* autoscaler : autoscalers_) {
      const std::string why = why_idle(*autoscaler);
      const std::string line = Key{Kind::autoscaler, autoscaler->meta.space, autoscaler->meta.name}.text() + " " + why;
      if (!why.empty() && std::find(out.begin(), out.end(), line) == out.end()) out.push_back(line);
    }
  }

  /// The workloads of stand-ins that have a port or a Service.
  Names servers() const {
    Names out;
    for (const Version& it : workloads_) {
      const PodSpec& spec = *it.pod.spec;
      if (spec.restart != Restart::always || !behaviour(it).image.protocol.empty()) continue;
      const auto serves = [](const Container& container) { return container.has_ports || container.served->has_value(); };
      if (std::any_of(spec.containers.begin(), spec.containers.end(), serves)) out.insert(it.key.text());
    }
    return out;
  }

  /// The workloads that requests can reach, by routes and calls.
  Names reached_by(Traffic traffic) const {
    Names out;
    Names seen;
    while (!traffic.hosts.empty()) {
      const std::string host = std::move(traffic.hosts.back());
      traffic.hosts.pop_back();
      if (!seen.insert(host).second) continue;
      for (const Destination& to : destinations_of(host, traffic.headers)) {
        for (const Version* it : behind(to.host)) {
          if (!is_in_subset(*it, to)) continue;
          out.insert(it->key.text());
          for (const std::string& callee : callees_of(*it)) traffic.hosts.push_back(host_of(callee, it->key.space));
        }
      }
    }
    return out;
  }

 private:
  void add(const Manifests& manifests) {
    for (const Ref& object : manifests.objects) {
      const Key key = key_of(*object);
      for (Version& earlier : workloads_) earlier.replaced = earlier.replaced || earlier.key == key;
      if (const Template* pod = template_of(*object)) workloads_.push_back({key, *pod});
      if (const auto* pod = as<Pod>(object)) workloads_.push_back({key, {pod->meta.labels, pod->spec}});
      if (const auto* service = as<Service>(object)) services_[key.host()].push_back(service);
      if (const auto* route = as<Route>(object)) routes_.push_back(route);
      if (const auto* rule = as<DestinationRule>(object)) rules_.push_back(rule);
      if (const auto* autoscaler = as<Autoscaler>(object)) autoscalers_.push_back(autoscaler);
    }
  }

  Behaviour behaviour(const Version& it) const {
    return behaviour_of(config_.images, it.pod.spec->at(it.pod.spec->serving()).image, it.key.text(), true);
  }

  Texts callees_of(const Version& it) const {
    Behaviour all = behaviour(it);
    ImageRule merged;
    merged.values = std::move(all.image);
    merged.service = std::move(all.service);
    return merged.callees();
  }

  /// Controllers add labels of their own to each pod, by which a Service may pick one.
  static bool may_select(Service service, const Version& it) {
    const std::size_t added = std::erase_if(service.selector, [&](const auto& label) {
      const std::string& key = label.first;
      if (it.key.kind == Kind::stateful_set && key == "statefulset.kubernetes.io/pod-name")
        return label.second.starts_with(it.key.name + "-");
      if (it.key.kind == Kind::stateful_set) return key == "apps.kubernetes.io/pod-index";
      return it.key.kind == Kind::job && (key == "job-name" || key == "batch.kubernetes.io/job-name") &&
             label.second == it.key.name;
    });
    if (added > 0 && service.selector.empty()) return service.meta.space == it.key.space;
    return service.selects(it.key.space, it.pod.labels);
  }

  std::vector<const Version*> behind(const std::string& host) const {
    std::vector<const Version*> out;
    const auto found = services_.find(host);
    if (found == services_.end()) return out;
    for (const Service* service : found->second) {
      for (const Version& it : workloads_) {
        if (may_select(*service, it) && target_of(*service, *it.pod.spec)) out.push_back(&it);
      }
    }
    return out;
  }

  /// Such a number is legal, and often a mistake. A pod that declares no port at all says nothing either way.
  Names undeclared_ports() const {
    Names out;
    const auto check = [&](const Version& it, std::int32_t number, const std::string& user) {
      std::set<std::int32_t> declared;
      for (const auto* list : {&it.pod.spec->init_containers, &it.pod.spec->containers}) {
        for (const Container& container : *list) {
          for (const ContainerPort& port : *container.ports) declared.insert(port.number);
        }
      }
      if (number != 0 && !declared.empty() && !declared.contains(number))
        out.insert(std::to_string(number) + " of " + it.key.text() + " (" + user + ")");
    };
    for (const auto& [host, versions] : services_) {
      for (const Service* service : versions) {
        const ServicePort* port = service->main_port();
        if (port == nullptr || service->headless) continue;
        for (const Version& it : workloads_) {
          if (may_select(*service, it)) check(it, port->target.number, "Service " + short_name(host));
        }
      }
    }
    for (const Version& it : workloads_) {
      for (const Container& container : it.pod.spec->containers) {
        for (const auto* probe : {&container.startup, &container.readiness, &container.liveness}) {
          if (*probe) check(it, (*probe)->port->number, "a probe");
        }
      }
    }
    return out;
  }

  std::vector<Destination> destinations_of(const std::string& host, const Names& headers) const {
    const auto is_sent = [&](const auto& header) { return headers.contains(header.first + "=" + header.second); };
    const auto may_hold = [&](const Match& match) { return std::all_of(match.headers.begin(), match.headers.end(), is_sent); };
    std::vector<Destination> out;
    bool routed_at_start = false;
    for (const Route* route : routes_) {
      if (std::find(route->hosts.begin(), route->hosts.end(), host) == route->hosts.end()) continue;
      const auto is_it = [&](const Ref& object) { return as<Route>(object) == route; };
      routed_at_start = routed_at_start || std::any_of(config_.objects.objects.begin(), config_.objects.objects.end(), is_it);
      for (const HttpRule& rule : route->rules) {
        if (!rule.matches.empty() && std::none_of(rule.matches.begin(), rule.matches.end(), may_hold)) continue;
        std::copy_if(rule.to.begin(), rule.to.end(), std::back_inserter(out), [](const Destination& to) { return to.weight > 0; });
        if (rule.mirror) out.push_back(*rule.mirror);
      }
    }
    if (!routed_at_start) out.push_back({.host = host, .subset = {}});
    return out;
  }

  bool is_in_subset(const Version& it, const Destination& to) const {
    const auto has_it = [&](const Subset& subset) {
      return subset.name == to.subset && Selector::of(subset.labels).matches(it.pod.labels);
    };
    return to.subset.empty() || std::any_of(rules_.begin(), rules_.end(), [&](const DestinationRule* rule) {
             return rule->host == to.host && std::any_of(rule->subsets.begin(), rule->subsets.end(), has_it);
           });
  }

  /// Empty: with some version of its target, it can scale both ways.
  std::string why_idle(const Autoscaler& autoscaler) const {
    const Key target{autoscaler.target_kind, autoscaler.meta.space, autoscaler.target};
    for (const Autoscaler* other : autoscalers_) {
      if (other->meta.name != autoscaler.meta.name && Key{other->target_kind, other->meta.space, other->target} == target)
        return "only keeps minReplicas and maxReplicas while hpa/" + other->meta.name + " has the same target (AmbiguousSelector)";
    }
    std::string out = "can never act: there is no " + target.text();
    for (const Version& it : workloads_) {
      if (it.key != target) continue;
      const ScalingReach reach = reach_of(autoscaler, *it.pod.spec);
      if (reach.down) return {};
      out = reach.up ? "never scales down: " : "only keeps minReplicas and maxReplicas: ";
      if (reach.missing.empty()) {
        out += "it has a metric that is not simulated";
      } else {
        const MissingRequest& first = reach.missing.front();
        out += "the container " + first.container + " of " + target.text() + " requests no " + (first.memory ? "memory" : "cpu");
      }
    }
    return out;
  }

  const Config& config_;
  std::vector<Version> workloads_;
  std::map<std::string, std::vector<const Service*>> services_;  // the versions of each, by host
  std::vector<const Route*> routes_;
  std::vector<const DestinationRule*> rules_;
  std::vector<const Autoscaler*> autoscalers_;
};

/// After a run, only of the loads that have sent something.
Traffic traffic_of(const ControlPlane& cluster, bool has_run) {
  Traffic out;
  for (const auto& system : cluster.view().directory().systems) {
    for (const NodeId id : system.members) {
      const auto* load = cluster.other<Load>(id);
      if (load == nullptr || (has_run && load->ended == 0 && cluster.incarnation(id) == 0)) continue;
      out.hosts.push_back(host_of(load->config.service, "default"));
      out.headers.insert(load->config.headers.begin(), load->config.headers.end());
    }
  }
  return out;
}

// ---- by the store at the end ----------------------------------------------------------------------------------------

void add_unfinished(Texts& out, const ControlPlane& cluster) {
  const Store& store = latest_store(cluster);
  Names jobs;
  for (const Ref* object : store.all(Kind::job)) {
    const Job& job = *as<Job>(*object);
    const std::string failures = job.status.failed == 0 ? "" : " (failed pods: " + std::to_string(job.status.failed) + ")";
    if (!job.status.finished) jobs.insert(key_of(**object).text() + (job.spec.suspend ? " (suspended)" : failures));
  }
  for (const Ref* object : store.all(Kind::cron_job)) {
    if (!as<CronJob>(*object)->last_scheduled) jobs.insert(key_of(**object).text() + " (never due)");
  }
  add_list(out, "Jobs that had not finished at the end", jobs);

  Names nodes;
  for (const Ref* object : store.all(Kind::drain)) {
    const Drain& drain = *as<Drain>(*object);
    if (!drain.nodes.empty()) nodes.insert(drain.nodes.begin() + (drain.emptied ? 1 : 0), drain.nodes.end());
  }
  add_list(out, "nodes whose drain had not finished at the end", nodes);
  if (const std::vector<Holdout> waiting = holdouts(cluster); !waiting.empty())
    out.back() += "; it waited for " + text_of(waiting.front());

  Names restarted;
  for (const Ref* object : store.all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    if (pod.status.restarts > 0 && pod.active()) restarted.insert(pod.workload);
  }
  add_list(out, "workloads whose containers were restarted", restarted);
}

}  // namespace
}  // namespace remarks

sim::Value remarks_value(const ControlPlane& cluster) {
  const Config& config = *cluster.node(cluster.members().front()).config;
  std::vector<std::string> out = config.remarks();
  const remarks::Wiring wiring(config);
  wiring.add_remarks(out);
  const bool has_run = cluster.now() > Time{};
  const remarks::Names reached = wiring.reached_by(remarks::traffic_of(cluster, has_run));
  remarks::Names idle = wiring.servers();
  std::erase_if(idle, [&](const std::string& workload) { return reached.contains(workload); });
  remarks::add_list(out, "workloads without requests", idle);
  if (has_run) remarks::add_unfinished(out, cluster);
  return out.empty() ? sim::Value() : sim::Value(sim::Value::List(out.begin(), out.end()));
}

}  // namespace protocols::kubernetes
