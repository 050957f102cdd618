// The controllers of EndpointSlices and of HorizontalPodAutoscalers.
#include <algorithm>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

constexpr std::size_t kSliceSize = 100;
constexpr Duration kScalingPeriod = 15_s;
constexpr Duration kScrapeTime = 1_s;

using Serving = std::map<std::uint64_t, const Pod*>;
using Diverted = std::map<std::int32_t, std::optional<NodeId>>;

// The real controller lists a pod that lacks a named port all the same, in a slice without that port.
Diverted diverted_ports(const Service& service, const Pod& pod) {
  Diverted out;
  const auto add = [&](std::int32_t port, const std::optional<PortTarget>& target) {
    if (!target) {
      out[port] = std::nullopt;
      return;
    }
    const auto side = pod.status.side_addresses->find(pod.spec->at(target->container).name);
    if (side != pod.status.side_addresses->end()) out[port] = side->second;
  };
  add(Endpoint::kMainPort, target_of(service, *pod.spec));
  for (const ServicePort& port : *service.ports) {
    if (port.protocol == Transport::tcp) add(port.number, target_of(port, *pod.spec));
  }
  return out;
}

Endpoint endpoint_of(const Service& service, const Pod& pod) {
  return {.address = *pod.status.address,
          .node = pod.node,
          .labels = pod.meta.labels,
          .terminating = pod.meta.deleted.has_value(),
          .diverted = {diverted_ports(service, pod)}};
}

/// Keeps the endpoints that still serve up to date, and takes them out of `serving`.
void update_slice(Round& r, const Service& service, const EndpointSlice& slice, Serving& serving) {
  for (const auto& [uid, endpoint] : slice.endpoints) {
    const auto found = serving.find(uid);
    if (found == serving.end()) {
      r.edit(Kind::endpoint_slice, slice).endpoints.erase(uid);
      continue;
    }
    const Pod& pod = *found->second;
    if (endpoint.address != pod.status.address || endpoint.terminating != pod.meta.deleted.has_value() ||
        *endpoint.diverted != diverted_ports(service, pod))
      r.edit(Kind::endpoint_slice, slice).endpoints[uid] = endpoint_of(service, pod);
    serving.erase(found);
  }
}

void fill_slice(const Service& service, EndpointSlice& slice, Serving& serving) {
  for (; !serving.empty() && slice.endpoints.size() < kSliceSize; serving.erase(serving.begin()))
    slice.endpoints[serving.begin()->first] = endpoint_of(service, *serving.begin()->second);
}

/// The condition AmbiguousSelector: another autoscaler selects one of its pods. Then it computes no metric.
bool is_ambiguous(const Store& store, const Autoscaler& autoscaler, const std::vector<PodSample>& samples) {
  for (const Ref* object : store.all(Kind::autoscaler)) {
    const Autoscaler& other = *as<Autoscaler>(*object);
    if (other.meta.uid == autoscaler.meta.uid || other.meta.space != autoscaler.meta.space) continue;
    const Ref& target = store.get({other.target_kind, other.meta.space, other.target});
    const auto selects = [&](const PodSample& sample) { return selector_of(*target)->matches(sample.pod->meta.labels); };
    if (target && std::any_of(samples.begin(), samples.end(), selects)) return true;
  }
  return false;
}

}  // namespace

void sync_service(Round& r, const Service& service) {
  Serving serving;
  for (const Ref* object :
       service.selector.empty() ? Store::Refs() : r.store.pods_matching(service.meta.space, Selector::of(service.selector))) {
    const Pod& pod = *as<Pod>(*object);
    if (pod.status.address && !pod.finished() && (pod.status.ready || service.publish_not_ready)) serving[pod.meta.uid] = &pod;
  }
  r.looks += 3 * serving.size();
  std::vector<const EndpointSlice*> slices;
  for (const Ref* object : r.store.dependents(service.meta)) {
    if (const auto* slice = as<EndpointSlice>(*object)) update_slice(r, service, *slices.emplace_back(slice), serving);
  }
  for (const EndpointSlice* slice : slices) {
    if (!serving.empty() && slice->endpoints.size() < kSliceSize) {
      fill_slice(service, r.edit(Kind::endpoint_slice, *slice), serving);
    } else if (slice->endpoints.empty()) {
      r.remove(Kind::endpoint_slice, slice->meta);
    }
  }
  while (!serving.empty()) {
    EndpointSlice slice;
    slice.meta.name = service.meta.name + "-" + name_letters(r.ctx.choose("name", std::uint64_t{1} << 40U), 5);
    slice.meta.space = service.meta.space;
    slice.meta.owners = {{Kind::service, service.meta.name, service.meta.uid}};
    fill_slice(service, slice, serving);
    r.create(std::move(slice));
  }
}

// In each period it asks the kubelets what the pods have used, as the metrics server does, and decides a moment later.
void sync_autoscaler(Round& r, const Autoscaler& autoscaler, const Key& key) {
  Scaling& scaling = r.memory.scaling[key];
  if (r.now < scaling.next) return r.again_at(scaling.next);
  scaling.scraped = !scaling.scraped;
  r.again_at(scaling.next = r.now + (scaling.scraped ? kScrapeTime : kScalingPeriod - kScrapeTime));
  const Key target_key{autoscaler.target_kind, key.space, autoscaler.target};
  const Ref& target = r.store.get(target_key);
  if (!target || replicas_of(*target).value_or(0) == 0) return;
  std::map<NodeId, Scrape> scrapes;
  std::vector<PodSample> samples;
  for (const Ref* object : r.store.pods_matching(key.space, *selector_of(*target))) {
    const Pod& pod = *as<Pod>(*object);
    const auto sample = r.memory.samples.find(pod.meta.uid);
    samples.push_back({.pod = &pod});
    if (sample != r.memory.samples.end()) {
      const Sample& s = sample->second;
      samples.back() = {.pod = &pod, .cpu = s.cpu, .memory = s.memory, .at = s.at, .window = s.window};
      r.memory.samples.erase(sample);
    }
    if (const Node* node = r.store.node(pod.node); node != nullptr && node->kubelet)
      scrapes[*node->kubelet].pods.push_back(pod.meta.uid);
  }
  if (scaling.scraped) {
    for (auto& [kubelet, scrape] : scrapes) r.ctx.send_at_once(kubelet, std::move(scrape));
    return;
  }
  const std::int32_t current = *replicas_of(*target);
  if (is_ambiguous(r.store, autoscaler, samples)) samples.clear();
  const std::int32_t desired = desired_replicas(autoscaler, current, samples, r.now, scaling.history);
  if (desired == current) return;
  r.ctx.mark("autoscaled");
  r.ctx.note(key.text() + " scales from " + std::to_string(current) + " to " + std::to_string(desired));
  set_replicas(r.edit(target_key), desired);
}

}  // namespace protocols::kubernetes
