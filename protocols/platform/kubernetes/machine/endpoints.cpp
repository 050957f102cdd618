#include "protocols/platform/kubernetes/machine/endpoints.hpp"

#include <set>
#include <utility>

namespace protocols::kubernetes {

bool Table::serves(const std::string& host) const {
  const auto backend = by_host.find(host);
  if (backend == by_host.end()) return false;
  for (const Ref& slice : backend->second->slices) {
    for (const auto& [uid, endpoint] : as<EndpointSlice>(slice)->endpoints) {
      if (!endpoint.terminating && endpoint.address_for(Endpoint::kMainPort)) return true;
    }
  }
  return false;
}

void EndpointCache::on(sim::Ctx& ctx, const Events& events) {
  if (events.listed) facts = events.listed;
  Update update{.listed = static_cast<bool>(events.listed), .events = {}};
  for (const Event& event : events.events) {
    if (as<Pod>(event.object) == nullptr) update.events.push_back(event);
  }
  if (update.events.empty() && !update.listed) return;
  pending.push_back(std::move(update));
  ctx.set_timer(Lagged{++updates}, ctx.jitter(facts->endpoint_lag / 2, facts->endpoint_lag));
}

void EndpointCache::on(const Lagged&) {
  const Update update = std::move(pending.front());
  pending.erase(pending.begin());
  if (update.listed) {
    objects.clear();
    table = {};
  }
  std::set<Key> services;
  for (const Event& event : update.events) {
    const Key key = key_of(*event.object);
    event.deleted ? void(objects.erase(key)) : void(objects[key] = event.object);
    if (key.kind == Kind::service) services.insert(key);
    for (const Owner& owner : meta_of(*event.object).owners) services.insert({Kind::service, key.space, owner.name});
  }
  for (const Key& service : services) rebuild(service);
}

void EndpointCache::rebuild(const Key& service) {
  const std::string host = service.host();
  const auto found = objects.find(service);
  if (found == objects.end()) return void(table.by_host.erase(host));
  Backend backend;
  backend.service = found->second;
  for (auto at = objects.lower_bound({Kind::endpoint_slice, service.space, service.name});
       at != objects.end() && at->first.space == service.space && at->first.name.starts_with(service.name); ++at) {
    const std::vector<Owner>& owners = meta_of(*at->second).owners;
    if (!owners.empty() && owners.front().name == service.name) backend.slices.push_back(at->second);
  }
  table.by_host[host] = std::move(backend);
}

}  // namespace protocols::kubernetes
