#include "protocols/platform/cloud/fleet.hpp"

#include <algorithm>

namespace protocols::cloud {

namespace {

void include_if(std::set<std::uint32_t>& set, std::uint32_t one, bool in) {
  if (in) set.insert(one);
  if (!in) set.erase(one);
}

}  // namespace

std::optional<State> Instance::state_at(Time time) const {
  const auto at = std::find_if(past.rbegin(), past.rend(), [&](const auto& step) { return step.first <= time; });
  return at == past.rend() ? std::nullopt : std::optional(at->second);
}

Fleet::Fleet(const Config& config, Mutant bug) : mutant(bug), members(config.groups.size()) {
  for (const Image& image : config.images) {
    types.push_back(*config.type(image.type));
    Subnet& subnet = subnets.emplace_back();
    subnet.holders.resize(config.addresses(image));
    for (std::uint32_t i = 0; i < subnet.holders.size(); ++i) subnet.free.insert(subnet.free.end(), i);
  }
}

// A rack has no instances when it begins a life.
void Fleet::put(const Site& site) {
  RackView& rack = racks[site.rack];
  rack.site = site;
  rack.free.assign(site.hardware.hosts, {site.hardware.vcpus, site.hardware.memory_mib});
  rack.by_image.assign(types.size(), 0);
  rack.instances.clear();
  rack.report = 0;
  change.sites.push_back(site);
}

void Fleet::count(const Instance& instance, std::int32_t sign) {
  const InstanceType& type = types[instance.image];
  if (instance.wanted()) vcpus += sign * std::int64_t{type.vcpus};
  if (instance.wanted() && instance.group) include_if(members[*instance.group], instance.number, sign > 0);
  if (instance.address && instance.state() != State::terminated) {
    Subnet& subnet = subnets[instance.image];
    subnet.holders[*instance.address] = sign > 0 ? instance.number : 0;
    include_if(subnet.free, *instance.address, sign < 0);
  }
  if (!instance.on_rack()) return;
  RackView& rack = racks.at(instance.rack);
  if (sign < 0 && !rack.instances.contains(instance.number)) return;  // it was lost with an earlier life of the rack
  include_if(rack.instances, instance.number, sign > 0);
  rack.by_image[instance.image] += sign;
  if (sign > 0) rack.version = version;
  BUG(room_freed_early)
    if (!instance.wanted()) return;
  rack.free[instance.host].vcpus -= sign * std::int64_t{type.vcpus};
  rack.free[instance.host].memory_mib -= sign * std::int64_t{type.memory_mib};
}

void Fleet::put(Instance instance) {
  instance.version = version;
  if (instance.number <= instances.size()) {
    count((*this)[instance.number], -1);
  } else {
    instances.emplace_back();
    by_name[instance.name].insert(instance.number);
  }
  count(instance, 1);
  change.instances.push_back(instance);
  Instance& place = instances[instance.number - 1];
  place = std::move(instance);
}

void Fleet::put(const Volume& volume) {
  volumes[volume.name] = volume;
  change.volumes.push_back(volume);
  if (!volume.deleted) return;
  deleted_gib_seconds += volume.gib * billing::started_seconds(*volume.deleted - volume.created);
  volumes.erase(volume.name);
}

void Fleet::put(const Token& token) {
  tokens[{token.principal, token.request.token}] = token;
  UNLESS_BUG(tokens_in_memory) change.tokens.push_back(token);
}

void Fleet::put(const Size& size) {
  sizes[size.group] = size;
  change.sizes.push_back(size);
}

Change Fleet::take() {
  ++version;
  return std::exchange(change, {});
}

void Fleet::replay(const Change& record) {
  for (const Site& site : record.sites) put(site);
  for (const Instance& instance : record.instances) put(instance);
  for (const Volume& volume : record.volumes) put(volume);
  for (const Token& token : record.tokens) put(token);
  for (const Size& size : record.sizes) put(size);
  take();
}

std::optional<Spot> Fleet::place(std::uint32_t image, const std::string& zone, Time since) const {
  std::optional<Spot> out;
  std::int32_t fewest = 0;
  for (const auto& [node, rack] : racks) {
    if ((out && rack.by_image[image] >= fewest) || rack.heard < since || rack.site.zone != zone) continue;
    const Room* best = nullptr;
    for (const Room& room : rack.free) {
      if (room.fits(types[image]) && (best == nullptr || room.vcpus < best->vcpus)) best = &room;
    }
    if (best == nullptr) continue;
    out = Spot{node, static_cast<std::uint32_t>(best - rack.free.data())};
    fewest = rack.by_image[image];
  }
  return out;
}

}  // namespace protocols::cloud
