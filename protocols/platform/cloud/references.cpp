// What the settings of a cloud, of its users and of its proxies say about other systems.
#include <algorithm>

#include "protocols/platform/cloud/config.hpp"
#include "protocols/platform/cloud/shuffle.hpp"
#include "protocols/platform/cloud/user.hpp"

namespace protocols::cloud {

namespace {

bool is_among(const std::string& name, const std::vector<std::string>& names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// "" if a rack of that cloud stands in the zone, or may come to.
std::string without_rack(const std::string& zone, const Config& cloud, const sim::check::Surroundings& around) {
  std::vector<std::string> zones;
  for (const std::string& name : cloud.racks) {
    const sim::check::Neighbour* racks = around.find(name);
    if (racks == nullptr || racks->nodes.empty()) return {};
    zones.insert(zones.end(), racks->zones.begin(), racks->zones.end());
  }
  if (zone.empty() || is_among(zone, zones)) return {};
  return "the zone " + sim::to_json(zone) + " has no rack" + (zones.empty() ? "" : ", " + sim::expected_one_of(zone, zones));
}

/// What the API would call invalid at any time.
std::string wrong_call(const Step& step, const Config& cloud, const sim::check::Surroundings& around) {
  if (step.action == Action::run && !cloud.image(step.image)) {
    std::vector<std::string> images;
    images.reserve(cloud.images.size());
    for (const Image& image : cloud.images) images.push_back(image.name);
    return "there is no image " + sim::to_json(step.image) +
           (images.empty() ? "" : ", " + sim::expected_one_of(step.image, images));
  }
  const std::string& name = step.name.empty() ? step.image : step.name;
  const auto group = cloud.group(name);
  if (step.action == Action::run && group) return name + " is the name of a group";
  if (step.action == Action::set_desired && group &&
      (step.count < cloud.groups[*group].min || step.count > cloud.groups[*group].max))
    return R"(the size must be from the group's "min" to its "max")";
  return without_rack(step.zone, cloud, around);
}

}  // namespace

std::vector<sim::check::Launched> Config::launches() const {
  std::vector<sim::check::Launched> out;
  for (const Image& one : images) {
    if (one.runs.system.empty()) continue;
    out.push_back({.what = "the image " + sim::to_json(one.name) + " with " + std::to_string(addresses(one)) + " addresses",
                   .program = one.runs.program,
                   .nodes = addresses(one)});
  }
  return out;
}

std::string Config::wrong_references(const sim::check::Surroundings& around) const {
  for (const Group& one : groups) {
    for (const std::string& zone : one.zones) {
      if (const std::string wrong = without_rack(zone, *this, around); !wrong.empty())
        return "group " + sim::to_json(one.name) + ": " + wrong;
    }
  }
  for (std::size_t i = 0; i < around.own; ++i) {
    const sim::check::Neighbour& other = around.systems[i];
    if (other.protocol != "cloud") continue;
    const std::vector<std::string> taken = other.settings<Config>().front().racks;
    const auto shared = std::find_first_of(racks.begin(), racks.end(), taken.begin(), taken.end());
    if (shared != racks.end()) return "the racks " + sim::to_json(*shared) + " belong to " + sim::to_json(other.name) + " already";
  }
  return {};
}

std::string UserConfig::wrong_references(const sim::check::Surroundings& around) const {
  const sim::check::Neighbour* system = around.find(cloud);
  if (system == nullptr) return "\"cloud\" names the unknown system " + sim::to_json(cloud);
  const std::vector<Config> versions = system->settings<Config>();
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto valid = [&](const Config& version) { return wrong_call(calls[i], version, around).empty(); };
    if (std::none_of(versions.begin(), versions.end(), valid))
      return "/calls/" + std::to_string(i) + ": " + wrong_call(calls[i], versions.front(), around);
  }
  return {};
}

std::string ShuffleConfig::wrong_references(const sim::check::Surroundings& around) const {
  const sim::check::Neighbour* hosts = around.find(backends);
  if (hosts == nullptr || !hosts->complete || shard_size <= hosts->nodes.size()) return {};
  return "\"shard_size\" is " + std::to_string(shard_size) + ", expected at most the " + std::to_string(hosts->nodes.size()) +
         " nodes of " + sim::to_json(backends);
}

}  // namespace protocols::cloud
