// Ports, as the cluster resolves them: for probes (pkg/probe/util.go), for Services (FindPort), and on a node (HostPortInfo).
#include "protocols/platform/kubernetes/ports.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace protocols::kubernetes {

namespace {

/// The containers that run side by side, in the order in which a Service searches them.
std::vector<ContainerPlace> lasting_containers(const PodSpec& spec) {
  std::vector<ContainerPlace> out;
  for (std::size_t n = 0; n < spec.containers.size(); ++n) out.push_back({.init = false, .index = n});
  for (std::size_t n = 0; n < spec.init_containers.size(); ++n) {
    if (spec.init_containers[n].sidecar) out.push_back({.init = true, .index = n});
  }
  return out;
}

bool has_probe_on(const Container& container, std::int32_t number) {
  const auto on_it = [&](const std::optional<Probe>& probe) { return probe && probe->port->number == number; };
  return on_it(container.startup) || on_it(container.readiness) || on_it(container.liveness);
}

PortTarget presumed_target(const PodSpec& spec, std::int32_t number) {
  return {.container = {.init = false, .index = spec.presumed_server()}, .number = number, .declared = false};
}

/// A port of a Service that requests use.
struct Entrance {
  const Service* service = nullptr;
  const ServicePort* routed = nullptr;  ///< as a route names it; nullptr: the main port

  std::optional<PortTarget> target(const PodSpec& spec) const {
    return routed != nullptr ? target_of(*routed, spec) : target_of(*service, spec);
  }
  /// Less goes first.
  auto rank() const {
    const ServicePort* port = routed != nullptr ? routed : service->main_port();
    return std::tuple(port != nullptr && port->for_metrics(), service->headless, std::string_view(service->meta.name),
                      routed == nullptr);
  }
};

void add_routed_entrances(std::vector<Entrance>& into, const Route& route,
                          const std::multimap<std::string, const Service*>& by_host) {
  for (const HttpRule& rule : route.rules) {
    std::vector<Destination> all = rule.to;
    if (rule.mirror) all.push_back(*rule.mirror);
    for (const Destination& to : all) {
      for (auto [at, end] = by_host.equal_range(to.host); at != end; ++at) {
        if (const ServicePort* port = at->second->port(*to.port)) into.push_back({.service = at->second, .routed = port});
      }
    }
  }
}

std::vector<Entrance> entrances_of(const std::vector<const Object*>& objects) {
  std::vector<Entrance> out;
  std::multimap<std::string, const Service*> by_host;
  for (const Object* object : objects) {
    const auto* service = std::get_if<Service>(object);
    if (service == nullptr) continue;
    by_host.emplace(key_of(*object).host(), service);
    out.push_back({.service = service});
  }
  for (const Object* object : objects) {
    const auto* route = std::get_if<Route>(object);
    if (route != nullptr && !route->hosts.empty()) add_routed_entrances(out, *route, by_host);
  }
  std::stable_sort(out.begin(), out.end(), [](const Entrance& a, const Entrance& b) { return a.rank() < b.rank(); });
  return out;
}

PodSpec with_entrances(PodSpec spec, const std::string& space, const Labels& labels, const std::vector<Entrance>& entrances) {
  spec.behind_service->clear();
  for (std::vector<Container>* list : {&spec.init_containers, &spec.containers}) {
    for (Container& container : *list) container.served->reset();
  }
  for (const Entrance& entrance : entrances) {
    const std::optional<PortTarget> target = entrance.service->selects(space, labels) ? entrance.target(spec) : std::nullopt;
    if (!target) continue;
    Container& container = (target->container.init ? spec.init_containers : spec.containers)[target->container.index];
    if (container.sidecar && container.name == kSidecar) continue;  // it passes requests on, and answers none
    if (!*container.served) *container.served = target->number;
    if (spec.behind_service->empty()) *spec.behind_service = container.name;
  }
  return spec;
}

void mark_served(Object& object, const std::vector<Entrance>& entrances) {
  const Meta& meta = meta_of(object);
  if (Template* pod = template_of(object)) pod->spec = with_entrances(*pod->spec, meta.space, pod->labels, entrances);
  if (auto* pod = std::get_if<Pod>(&object)) pod->spec = with_entrances(*pod->spec, meta.space, meta.labels, entrances);
}

}  // namespace

// ---- containers -----------------------------------------------------------------------------------------------------

std::optional<std::int32_t> Container::port_of(const Probe& probe) const {
  if (probe.port->name.empty()) return probe.port->number;
  for (const ContainerPort& port : *ports) {
    if (port.name == probe.port->name) return port.number;
  }
  return std::nullopt;
}

bool Container::queues(const Probe& probe) const {
  const std::optional<std::int32_t> port = port_of(probe);
  if (!port || (probe.kind != ProbeKind::http && probe.kind != ProbeKind::grpc)) return false;
  const std::int32_t served_port = served->value_or(0);
  return *port == 0 || served_port == 0 || *port == served_port;
}

bool Container::queues_any_probe() const {
  const auto waits = [&](const std::optional<Probe>& probe) { return probe && queues(*probe); };
  return waits(startup) || waits(readiness) || waits(liveness);
}

ContainerPlace PodSpec::serving() const {
  for (std::size_t n = 0; n < containers.size(); ++n) {
    if (containers[n].name == *behind_service) return {.init = false, .index = n};
  }
  for (std::size_t n = 0; n < init_containers.size(); ++n) {
    if (init_containers[n].name == *behind_service) return {.init = true, .index = n};
  }
  return {.init = false, .index = presumed_server()};
}

std::size_t PodSpec::server() const {
  const ContainerPlace place = serving();
  return place.init ? presumed_server() : place.index;
}

std::size_t PodSpec::presumed_server() const {
  const auto serves = [](const Container& container) {
    const auto for_callers = [](const ContainerPort& port) { return !is_for_metrics(port.name); };
    return std::any_of(container.ports->begin(), container.ports->end(), for_callers);
  };
  auto found = std::find_if(containers.begin(), containers.end(), serves);
  if (found == containers.end())
    found = std::find_if(containers.begin(), containers.end(), [](const Container& container) { return container.ports->empty(); });
  return found == containers.end() ? 0 : static_cast<std::size_t>(found - containers.begin());
}

std::vector<HostPort> PodSpec::host_ports() const {
  std::vector<HostPort> out;
  for (const ContainerPlace place : lasting_containers(*this)) {
    for (const ContainerPort& port : *at(place).ports) {
      if (port.host) out.push_back(*port.host);
    }
  }
  return out;
}

// ---- Services -------------------------------------------------------------------------------------------------------

const ServicePort* Service::main_port() const {
  const auto rank = [](const ServicePort& it) { return std::pair(it.for_metrics(), it.protocol != Transport::tcp); };
  const auto best =
      std::min_element(ports->begin(), ports->end(), [&](const ServicePort& a, const ServicePort& b) { return rank(a) < rank(b); });
  return best == ports->end() ? nullptr : &*best;
}

const ServicePort* Service::port(std::int32_t number) const {
  for (const ServicePort& it : *ports) {
    if (it.number == number && it.protocol == Transport::tcp) return &it;
  }
  return nullptr;
}

bool Service::selects(const std::string& space, const Labels& labels) const {
  return space == meta.space && !selector.empty() && std::includes(labels.begin(), labels.end(), selector.begin(), selector.end());
}

std::optional<PortTarget> target_of(const ServicePort& port, const PodSpec& spec) {
  const PortRef& wanted = port.target;
  if (wanted == PortRef{}) return presumed_target(spec, 0);
  const std::vector<ContainerPlace> places = lasting_containers(spec);
  for (const ContainerPlace place : places) {
    for (const ContainerPort& it : *spec.at(place).ports) {
      const bool meant = wanted.name.empty() ? it.number == wanted.number : it.name == wanted.name;
      if (meant && it.protocol == port.protocol) return PortTarget{.container = place, .number = it.number, .declared = true};
    }
  }
  if (!wanted.name.empty()) return std::nullopt;
  // A process can listen on a port that its container does not declare. A probe on that port tells which one does.
  for (const ContainerPlace place : places) {
    if (has_probe_on(spec.at(place), wanted.number)) return PortTarget{.container = place, .number = wanted.number};
  }
  return presumed_target(spec, wanted.number);
}

std::optional<PortTarget> target_of(const Service& service, const PodSpec& spec) {
  const ServicePort* port = service.main_port();
  if (port == nullptr) return presumed_target(spec, 0);
  const std::optional<PortTarget> target = target_of(*port, spec);
  return target || !service.headless ? target : presumed_target(spec, 0);
}

// ---- all objects ----------------------------------------------------------------------------------------------------

void resolve_ports(std::vector<Object>& objects) {
  std::vector<const Object*> all;
  all.reserve(objects.size());
  for (const Object& object : objects) all.push_back(&object);
  const std::vector<Entrance> entrances = entrances_of(all);
  for (Object& object : objects) mark_served(object, entrances);
}

Config with_resolved_ports(Config config) {
  std::vector<Ref*> refs;
  for (Ref& ref : config.objects.objects) refs.push_back(&ref);
  for (Action& action : config.actions) {
    for (Ref& ref : action.manifests.objects) refs.push_back(&ref);
  }
  std::vector<const Object*> all;
  all.reserve(refs.size());
  for (const Ref* ref : refs) all.push_back(&**ref);
  // These point into Services, and only objects with pods are replaced.
  const std::vector<Entrance> entrances = entrances_of(all);
  for (Ref* ref : refs) {
    if (template_of(**ref) == nullptr && as<Pod>(*ref) == nullptr) continue;
    Object object = **ref;
    mark_served(object, entrances);
    *ref = std::move(object);
  }
  return config;
}

}  // namespace protocols::kubernetes
