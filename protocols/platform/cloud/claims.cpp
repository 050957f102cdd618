#include "protocols/platform/cloud/claims.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "protocols/platform/cloud/rack.hpp"

namespace protocols::cloud {

namespace {

bool is_control(const Cloud& cloud, NodeId node) { return node == cloud.members().front(); }

/// nullptr: it is no rack of this cloud.
const Rack* rack_at(const Cloud& cloud, NodeId node) {
  const auto* rack = cloud.other<Rack>(node);
  return rack != nullptr && rack->meter.control == cloud.members().front() ? rack : nullptr;
}

std::vector<Room> rooms_of(const Rack& rack) {
  std::vector<Room> out(rack.config.hosts, {rack.config.vcpus, rack.config.memory_mib});
  for (const auto& [number, guest] : rack.guests) {
    out[guest.order.host].vcpus -= guest.order.type.vcpus;
    out[guest.order.host].memory_mib -= guest.order.type.memory_mib;
  }
  return out;
}

/// What a group has on the racks that are up, and where it could have more.
struct Survey {
  Survey(const Cloud& cloud, std::uint32_t number) {
    const Node& control = control_of(cloud);
    const Group& group = control.config.groups[number];
    const InstanceType& type = control.fleet.types[*control.config.image(group.image)];
    for (const std::string& zone : control.zones_of(group)) working[zone] = 0;
    for (const auto& [node, view] : control.fleet.racks) {
      const Rack* rack = rack_at(cloud, node);
      if (rack == nullptr || !cloud.up(node) || !working.contains(view.site.zone)) continue;
      const std::vector<Room> rooms = rooms_of(*rack);
      if (std::any_of(rooms.begin(), rooms.end(), [&](const Room& room) { return room.fits(type); })) roomy.insert(view.site.zone);
      for (const auto& [instance, guest] : rack->guests) {
        if (instance > control.fleet.instances.size() || control.fleet[instance].group != number) continue;
        const bool works = guest.state == State::running && guest.agent && cloud.up(*guest.agent) &&
                           (!guest.order.address || cloud.up(*guest.order.address));
        working[view.site.zone] += works && control.fleet[instance].stays() ? 1 : 0;
      }
    }
  }

  std::map<std::string, std::uint32_t> working;
  std::set<std::string> roomy;
};

/// Whether a group can use all addresses of its image in these zones.
bool has_address(const Node& control, std::uint32_t number, std::uint32_t group, const std::set<std::string>& zones) {
  const Image& image = control.config.images[number];
  const std::vector<std::uint32_t>& holders = control.fleet.subnets[number].holders;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    const bool taken = holders[i] > 0 && (control.fleet[holders[i]].group != group || control.fleet[holders[i]].noticed);
    const auto volume = control.fleet.volumes.find(image.runs.system + "-" + std::to_string(i));
    if (taken || (image.volume > 0 && volume != control.fleet.volumes.end() && !zones.contains(volume->second.zone))) return false;
  }
  return true;
}

}  // namespace

const Node& control_of(const Cloud& cloud) { return cloud.node(cloud.members().front()); }

std::vector<NodeId> racks_of(const Cloud& cloud) {
  std::vector<NodeId> out;
  for (const std::string& system : control_of(cloud).config.racks)
    out.insert(out.end(), cloud.members(system).begin(), cloud.members(system).end());
  return out;
}

// A launch that a crash has undone is none: its instance's id is given out again.
Violation LaunchedOnce::operator()(const Cloud& cloud, NodeId changed) {
  if (!is_control(cloud, changed)) return {};
  for (const Launched& launch : cloud.told<Launched>()) {
    if (by_token && launch.token.empty()) continue;
    const std::string key =
        by_token
            ? "the token " + sim::to_json(launch.token) + " of " + launch.principal
            : "call " + std::to_string(launch.call.step + 1) + " of " + cloud.name(launch.caller) +
                  (launch.call.script == 0 ? ""
                                           : " since " + to_text(Time{} + 1_ns * static_cast<std::int64_t>(launch.call.script)));
    const Fleet& fleet = control_of(cloud).fleet;
    const auto [earlier, fresh] = first.try_emplace(key, launch.first, cloud.steady_clock(changed));
    const auto& [number, at] = earlier->second;
    if (!fresh && number < launch.first && fleet[number].past.front().first == at) {
      return key + " has launched " + control_of(cloud).id_of(number) + ", and now " + control_of(cloud).id_of(launch.first) +
             " too" + (launch.token.empty() ? "; it has no client token" : "");
    }
    earlier->second = {launch.first, cloud.steady_clock(changed)};
  }
  return {};
}

// An agent that is paused or gone writes nothing, and tells nothing.
Violation OneWriter::operator()(const Cloud& cloud, NodeId changed) {
  for (const Writing& write : cloud.told<Writing>()) {
    const auto last = writers.find(write.disk);
    const bool other = last != writers.end() && last->second.first != changed;
    if (!write.goes_on) {
      if (!other) writers.erase(write.disk);
      continue;
    }
    if (other && cloud.up(last->second.first) && cloud.now() - last->second.second <= 1_s)
      return cloud.name(changed) + " writes to the volume " + write.disk + ", and so does " + cloud.name(last->second.first);
    writers[write.disk] = {changed, cloud.now()};
  }
  return {};
}

// What a rack has not metered before it crashes is free.
Violation BillEqualsUse::operator()(const Cloud& cloud, NodeId changed) {
  const Rack* rack = rack_at(cloud, changed);
  if (rack == nullptr) return {};
  Account& account = accounts[changed];
  const Time now = cloud.steady_clock(changed);
  const auto seconds_since = [&](Time began) { return billing::started_seconds(std::max(now - began, rack->config.minimum)); };
  const auto used = [&] {
    std::uint64_t sum = account.closed;
    for (const auto& [instance, began] : account.open) sum += seconds_since(began);
    return sum;
  };
  const std::uint64_t billed = rack->meter.bill.quantity(billing::Item::instance) + rack->meter.bill.quantity(billing::Item::spot);
  if (account.incarnation != cloud.incarnation(changed)) account = {cloud.incarnation(changed), std::min(billed, used()), {}};
  for (const Deed& deed : cloud.told<Deed>()) {
    if (deed.did == Did::powered_on) account.open[deed.instance] = now;
    if (deed.did == Did::powered_off) account.closed += seconds_since(account.open.extract(deed.instance).mapped());
    if (deed.did == Did::metered && billed != used()) {
      return cloud.name(changed) + " bills " + std::to_string(billed) + " s, but its instances have run for " +
             std::to_string(used()) + " s, counting at least " + to_text(rack->config.minimum) + " for each start";
    }
  }
  return {};
}

// A crash may undo the last step.
Violation CooldownHolds::operator()(const Cloud& cloud, NodeId changed) {
  if (!is_control(cloud, changed)) return {};
  if (std::exchange(incarnation, cloud.incarnation(changed)) != cloud.incarnation(changed)) last.clear();
  const Time now = cloud.steady_clock(changed);
  for (const Stepped& step : cloud.told<Stepped>()) {
    const Group& group = control_of(cloud).config.groups[step.group];
    const auto [before, fresh] = last.try_emplace(step.group, now);
    const Duration apart = now - std::exchange(before->second, now);
    if (!fresh && apart < group.cooldown)
      return group.name + " changes its size twice within " + to_text(apart) + "; its cooldown is " + to_text(group.cooldown);
  }
  return {};
}

Violation hosts_hold(const Cloud& cloud, NodeId changed) {
  const Rack* rack = rack_at(cloud, changed);
  if (rack == nullptr) return {};
  const std::vector<Room> rooms = rooms_of(*rack);
  for (std::size_t host = 0; host < rooms.size(); ++host) {
    if (rooms[host].vcpus >= 0 && rooms[host].memory_mib >= 0) continue;
    return "host " + std::to_string(host + 1) + " of " + cloud.name(changed) + " has instances with " +
           std::to_string(rack->config.vcpus - rooms[host].vcpus) + " of its " + std::to_string(rack->config.vcpus) +
           " vCPUs, and " + std::to_string(rack->config.memory_mib - rooms[host].memory_mib) + " of its " +
           std::to_string(rack->config.memory_mib) + " MiB";
  }
  return {};
}

Violation deny_wins(const Cloud& cloud, NodeId changed) {
  if (!is_control(cloud, changed)) return {};
  const std::vector<Statement>& policies = control_of(cloud).config.policies;
  for (const Permitted& call : cloud.told<Permitted>()) {
    for (std::size_t i = 0; i < policies.size(); ++i) {
      if (policies[i].effect == Effect::deny && policies[i].applies(call.principal, call.action, call.resource))
        return call.principal + " may " + sim::enum_name(call.action) + " " + call.resource + ", which /policies/" +
               std::to_string(i) + " denies";
    }
  }
  return {};
}

Violation EachGroup::operator()(const Cloud& cloud, NodeId) {
  if (cloud.now() < next) return found;
  next = cloud.now() + 1_s;
  found.reset();
  const Node& control = control_of(cloud);
  if (!control.founded()) return found = "the control plane has not begun";
  for (std::uint32_t group = 0; group < control.config.groups.size() && !found; ++group) found = judge(cloud, group);
  return found;
}

Violation size_missed(const Cloud& cloud, std::uint32_t number) {
  const Node& control = control_of(cloud);
  const Group& group = control.config.groups[number];
  const std::uint32_t image = *control.config.image(group.image);
  if (control.fleet.racks.empty() && control.fleet.sizes.at(number).desired > 0) return "the control plane has heard from no rack";
  const Survey survey(cloud, number);
  std::uint32_t size = 0;
  for (const auto& [zone, instances] : survey.working) size += instances;
  const std::uint32_t desired = control.fleet.sizes.at(number).desired;
  const bool quota = control.config.quota == 0 || control.fleet.vcpus + control.fleet.types[image].vcpus <= control.config.quota;
  const bool capacity = quota && !survey.roomy.empty() && has_address(control, image, number, survey.roomy);
  if (size == desired || (size < desired && !capacity)) return {};
  return group.name + " has " + std::to_string(size) + " working instances, and should have " + std::to_string(desired) +
         (size < desired ? "; there is capacity" : "");
}

Violation out_of_balance(const Cloud& cloud, std::uint32_t number) {
  const Node& control = control_of(cloud);
  const Group& group = control.config.groups[number];
  if (control.config.images[*control.config.image(group.image)].volume > 0) return {};
  const Survey survey(cloud, number);
  for (const std::string& zone : survey.roomy) {
    for (const auto& [other, instances] : survey.working) {
      if (instances <= survey.working.at(zone) + 1) continue;
      return (group.name + " has " + std::to_string(instances))
          .append(" instances in ")
          .append(other)
          .append(", and ")
          .append(std::to_string(survey.working.at(zone)))
          .append(" in ")
          .append(zone)
          .append(", which has room");
    }
  }
  return {};
}

}  // namespace protocols::cloud
