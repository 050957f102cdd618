#include "protocols/platform/kubernetes/control/istio.hpp"

#include <algorithm>
#include <utility>

namespace protocols::kubernetes {

namespace {

// ---- injection ------------------------------------------------------------------------------------------------------

/// The defaults of Istio's injection template, as a native sidecar: it starts before the pod's containers, and ends after them.
Container default_sidecar() {
  Container out;
  out.name = out.image = kSidecar;
  out.requests = {.cpu = 100, .memory = std::int64_t{128} << 20, .other = {}};
  out.limits = {.cpu = 2000, .memory = std::int64_t{1} << 30, .other = {}};
  out.startup = Probe{.period = 1_s, .timeout = 3_s, .failure_threshold = 600};
  out.pre_stop = 100_ms;  // its hook drains it, so the last answers of the pod get out
  out.sidecar = true;
  return out;
}

bool is_injected(const Config& config, const std::string& space, const Labels& labels) {
  if (const auto wish = labels.find(std::string(kInjectLabel)); wish != labels.end()) return wish->second == "true";
  return std::any_of(config.inject.begin(), config.inject.end(),
                     [&](const std::string& it) { return it == space || (it == "*" && !space.starts_with("kube-")); });
}

// A pod that has Istio's proxy already keeps only its resources. If that is its only container, the pod is a gateway.
void inject(const Config& config, const std::string& space, const Labels& labels, Frozen<PodSpec>& into) {
  PodSpec spec = *into;
  if (spec.containers.size() == 1 && spec.containers.front().name == kSidecar) return;
  Container sidecar = default_sidecar();
  bool had = false;
  for (std::vector<Container>* list : {&spec.init_containers, &spec.containers}) {
    const auto own = std::find_if(list->begin(), list->end(), [](const Container& it) { return it.name == kSidecar; });
    if (own == list->end()) continue;
    had = true;
    sidecar.ports = own->ports;
    if (own->requests != Resources{}) {
      sidecar.requests = own->requests;
      sidecar.limits = own->limits;
    }
    list->erase(own);
  }
  if (!had && !is_injected(config, space, labels)) return;
  spec.init_containers.insert(spec.init_containers.begin(), std::move(sidecar));
  into = std::move(spec);
}

void inject(const Config& config, Manifests& manifests) {
  for (Ref& ref : manifests.objects) {
    Object object = *ref;
    const Meta& meta = meta_of(object);
    if (Template* pod = template_of(object)) inject(config, meta.space, pod->labels, pod->spec);
    if (auto* pod = std::get_if<Pod>(&object)) inject(config, meta.space, meta.labels, pod->spec);
    ref = std::move(object);
  }
}

// ---- resources ------------------------------------------------------------------------------------------------------

/// Of several routes or rules for one host, the first by name counts.
class Translation {
 public:
  explicit Translation(const Store& store) : store_(&store) {
    for (const Ref* service : store.all(Kind::service)) services_.emplace(key_of(**service).host(), as<Service>(*service));
    for (const Ref* rule : store.all(Kind::destination_rule))
      rules_.emplace(as<DestinationRule>(*rule)->host, as<DestinationRule>(*rule));
  }

  mesh::Declared declared() && {
    out_.revision = store_->position.revision;
    for (const Ref* object : store_->all(Kind::route)) {
      for (const std::string& host : as<Route>(*object)->hosts) add_routes(host, as<Route>(*object)->rules);
    }
    for (const auto& [host, service] : services_) {
      HttpRule plain;
      plain.to = {{.host = host, .subset = {}}};
      add_routes(host, {plain});
    }
    return std::move(out_);
  }

 private:
  void add_routes(const std::string& host, const std::vector<HttpRule>& rules) {
    if (!services_.contains(host) || out_.routes.by_service.contains(host)) return;
    for (const HttpRule& rule : rules) {
      mesh::Route& route = out_.routes.by_service[host].emplace_back();
      route.matches = rule.matches;
      for (const Destination& to : rule.to) route.weights[add_cluster(to, rule, false)] += to.weight;
      if (rule.mirror) route.mirror = add_cluster(*rule.mirror, rule, true);
      route.routing.mirror_share = rule.mirror_share;
      route.routing.delay = rule.delay;
      route.routing.delay_share = rule.delay_share;
      route.routing.abort_share = rule.abort_share;
      route.routing.abort_status = rule.abort_status;
    }
  }

  // Routes share a cluster, with its circuit breakers and ejections, unless their timeouts or retries differ.
  std::string add_cluster(const Destination& to, const HttpRule& rule, bool mirror) {
    const auto found = rules_.find(to.host);
    const DestinationRule* policies = found == rules_.end() ? nullptr : found->second;
    const Subset* subset = nullptr;
    for (std::size_t n = 0; policies != nullptr && n < policies->subsets.size(); ++n)
      subset = policies->subsets[n].name == to.subset ? &policies->subsets[n] : subset;
    balancer::Config settings = subset != nullptr ? subset->policy : policies != nullptr ? policies->policy : mesh_defaults();
    const std::int32_t port = port_for(to);
    settings.backends = short_name(to.host) + (port == Endpoint::kMainPort ? "" : "@" + std::to_string(port)) +
                        (to.subset.empty() ? "" : "|" + to.subset);
    settings.timeout = rule.timeout > Duration{} ? rule.timeout : kLongestRequest;
    settings.try_timeout = rule.try_timeout;
    settings.attempts = mirror ? 1 : rule.retries + 1;
    settings.retry_on = rule.retry_on;
    for (std::size_t n = 1;; ++n) {
      std::string name = settings.backends + (n == 1 ? "" : "#" + std::to_string(n)) + std::string(mirror ? mesh::kMirror : "");
      const auto [place, fresh] = out_.clusters.try_emplace(name, settings);
      if (place->second != settings) continue;
      std::vector<NodeId>& endpoints = out_.endpoints.by_cluster[name];
      if (fresh && (subset != nullptr || to.subset.empty()))
        endpoints = endpoints_of(to.host, port, subset == nullptr ? Labels() : subset->labels);
      return name;
    }
  }

  /// As Endpoint::address_for() takes it.
  std::int32_t port_for(const Destination& to) const {
    const auto service = services_.find(to.host);
    if (service == services_.end() || service->second->port(*to.port) == service->second->main_port()) return Endpoint::kMainPort;
    return *to.port;
  }

  // Unlike kube-proxy, a sidecar does not fall back on terminating pods.
  std::vector<NodeId> endpoints_of(const std::string& host, std::int32_t port, const Labels& wanted) const {
    std::vector<NodeId> out;
    const auto service = services_.find(host);
    if (service == services_.end()) return out;
    if (port != Endpoint::kMainPort && service->second->port(port) == nullptr) return out;
    for (const Ref* object : store_->dependents(service->second->meta)) {
      if (as<EndpointSlice>(*object) == nullptr) continue;
      for (const auto& [uid, endpoint] : as<EndpointSlice>(*object)->endpoints) {
        const std::optional<NodeId> address = endpoint.address_for(port);
        if (!address || endpoint.terminating) continue;
        if (std::includes(endpoint.labels->begin(), endpoint.labels->end(), wanted.begin(), wanted.end())) out.push_back(*address);
      }
    }
    std::sort(out.begin(), out.end());
    return out;
  }

  const Store* store_;
  std::map<std::string, const Service*> services_;  // by host, as the next
  std::map<std::string, const DestinationRule*> rules_;
  mesh::Declared out_;
};

}  // namespace

Config with_sidecars(Config config) {
  if (!config.mesh) return config;
  inject(config, config.objects);
  for (Action& action : config.actions) inject(config, action.manifests);
  return config;
}

bool concerns_mesh(Kind kind) {
  return kind == Kind::service || kind == Kind::route || kind == Kind::destination_rule || kind == Kind::endpoint_slice;
}

mesh::Declared declared_by(const Store& store) { return Translation(store).declared(); }

}  // namespace protocols::kubernetes
