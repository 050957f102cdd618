// What a launch needs: quota, room on a host, an address, a volume.
#include <algorithm>
#include <utility>

#include "protocols/platform/cloud/node.hpp"

namespace protocols::cloud {

Code Node::launch(sim::Ctx& ctx, const Wish& wish) {
  Instance instance;
  instance.number = static_cast<std::uint32_t>(fleet.instances.size() + 1);
  instance.name = wish.name;
  instance.image = wish.image;
  instance.group = wish.group;
  instance.zone = wish.zone;
  instance.booted = wish.booted;
  const Image& image = config.images[wish.image];
  if (!image.runs.system.empty()) instance.address = address_for(wish);
  if (!image.runs.system.empty() && !instance.address) return Code::no_address;
  if (const Code code = settle(ctx, instance); code != Code::ok) return code;
  if (const std::uint32_t holder = instance.address ? fleet.subnets[wish.image].holders[*instance.address] : 0; holder > 0) {
    if (fleet[holder].wanted()) move(ctx, fleet[holder], State::shutting_down);
    Instance earlier = fleet[holder];
    earlier.address.reset();
    fleet.put(std::move(earlier));
  }
  instance.volume = image.volume > 0 ? volume_at(wish.image, *instance.address) : wish.volume;
  if (image.volume > 0 && !fleet.volumes.contains(instance.volume)) create_volume(ctx, instance.volume, image.volume, wish.zone);
  boot(ctx, std::move(instance));
  return Code::ok;
}

std::optional<Spot> Node::room_for(const sim::Ctx& ctx, std::uint32_t image, const std::string& zone) const {
  return fleet.place(image, zone, ctx.steady_now() - config.patience());
}

// Finds a host in the instance's zone.
Code Node::settle(sim::Ctx& ctx, Instance& instance) {
  if (config.quota > 0 && fleet.vcpus + fleet.types[instance.image].vcpus > config.quota) {
    ctx.mark("over-quota");
    return Code::over_quota;
  }
  const std::optional<Spot> spot = room_for(ctx, instance.image, instance.zone);
  if (!spot) {
    ctx.mark("no-capacity");
    if (!config.images[instance.image].spot) reclaim(ctx, instance);
    return Code::no_capacity;
  }
  instance.rack = spot->rack;
  instance.host = spot->host;
  return Code::ok;
}

void Node::boot(sim::Ctx& ctx, Instance instance) {
  ++instance.start;
  instance.noticed = false;
  if (!instance.volume.empty()) attach(instance, std::string(instance.volume));
  if (config.images[instance.image].spot && config.spot_lifetime > Duration{})
    instance.due = ctx.steady_now() + sim::exponential(ctx.stream("spot"), config.spot_lifetime);
  move(ctx, std::move(instance), State::pending);
}

// A free address, or else that of an instance which is on its way out. An address with a volume is bound to the volume's zone.
std::optional<std::uint32_t> Node::address_for(const Wish& wish) const {
  const Subnet& subnet = fleet.subnets[wish.image];
  const auto usable = [&](std::uint32_t address) {
    const auto own =
        config.images[wish.image].volume > 0 ? fleet.volumes.find(volume_at(wish.image, address)) : fleet.volumes.end();
    if (own == fleet.volumes.end()) return true;
    return own->second.zone == wish.zone && (own->second.holder == 0 || own->second.holder == subnet.holders[address]);
  };
  if (const auto free = std::find_if(subnet.free.begin(), subnet.free.end(), usable); free != subnet.free.end()) return *free;
  std::optional<std::uint32_t> draining;
  for (std::uint32_t address = 0; address < subnet.holders.size(); ++address) {
    if (subnet.holders[address] == 0 || !usable(address)) continue;
    const Instance& holder = fleet[subnet.holders[address]];
    if (holder.state() == State::shutting_down) return address;
    if (holder.draining && !draining) draining = address;
  }
  return draining;
}

std::string Node::volume_at(std::uint32_t image, std::uint32_t address) const {
  return config.images[image].runs.system + "-" + std::to_string(address);
}

void Node::create_volume(sim::Ctx& ctx, const std::string& name, std::uint32_t gib, const std::string& zone) {
  const std::string disk = ctx.group() + "/" + name + "/" + std::to_string(fleet.version);
  fleet.put(Volume{.name = name, .disk = disk, .gib = gib, .zone = zone, .created = ctx.steady_now()});
}

void Node::attach(Instance& instance, const std::string& name) {
  Volume volume = fleet.volumes.at(name);
  volume.holder = instance.number;
  volume.epoch = fleet.version;
  fleet.put(volume);
  instance.volume = name;
  instance.detached = false;
}

// A spot instance makes room for one at the full price. One notice at a time is enough, because the launch is tried again.
void Node::reclaim(sim::Ctx& ctx, const Instance& needy) {
  const Instance* victim = nullptr;
  for (const auto& [node, rack] : fleet.racks) {
    if (rack.site.zone != needy.zone) continue;
    for (const std::uint32_t number : rack.instances) {
      const Instance& other = fleet[number];
      if (!config.images[other.image].spot) continue;
      const InstanceType& type = fleet.types[other.image];
      const Room& free = rack.free[other.host];
      if (!Room{free.vcpus + type.vcpus, free.memory_mib + type.memory_mib}.fits(fleet.types[needy.image])) continue;
      if (!other.stays()) return;
      victim = &other;
    }
  }
  if (victim != nullptr) notice(ctx, *victim);
}

}  // namespace protocols::cloud
