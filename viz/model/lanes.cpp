#include "viz/model/lanes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "viz/model/logs.hpp"

namespace viz {

namespace {

constexpr std::uint32_t kNone = sim::Timeline::kNone;

/// The common properties of a group's nodes.
struct GroupKey {
  bool client = false;
  std::string_view system;
  std::string_view zone;
  friend bool operator==(const GroupKey&, const GroupKey&) = default;
};

/// The index of a key in a list. A new key is added.
template <class Key>
std::size_t place_of(std::vector<Key>& keys, const Key& key) {
  const auto found = std::find(keys.begin(), keys.end(), key);
  if (found != keys.end()) return static_cast<std::size_t>(found - keys.begin());
  keys.push_back(key);
  return keys.size() - 1;
}

/// Puts the lanes of further processes below those of their hosts.
void add_further(const sim::Timeline& timeline, std::vector<LaneGroup>& groups, std::uint32_t& most_led) {
  std::vector<std::vector<Lane>> further(timeline.nodes.size());  // by host
  const std::vector<Log> logs = logs_of(timeline);
  for (const Log& log : logs) {
    for (Lane& lane : lanes_of(timeline, log)) further[lane.host].push_back(std::move(lane));
  }
  for (LaneGroup& group : groups) {
    std::vector<Lane> lanes;
    for (Lane& own : group.lanes) {
      std::vector<Lane>& beside = further[own.node];
      if (!beside.empty()) {
        own.all = {own.node};
        for (const Lane& lane : beside) own.all.insert(own.all.end(), lane.drawn().begin(), lane.drawn().end());
        // A single log only serves the system on its hosts, whose roles say more than who leads the log.
        own.keeps_role = logs.size() == 1 && !timeline.roles_of(own.node).empty();
        own.led = led_by(timeline, beside);
        for (const Lead& lead : own.led) most_led = std::max(most_led, lead.count);
      }
      lanes.push_back(std::move(own));
      std::move(beside.begin(), beside.end(), std::back_inserter(lanes));
    }
    group.lanes = std::move(lanes);
  }
}

}  // namespace

Lanes Lanes::of(const sim::Timeline& timeline) {
  std::vector<char> client(timeline.nodes.size(), 0);
  for (const sim::Timeline::Operation& operation : timeline.operations) client[operation.node] = 1;

  // Systems in the order of their first node, so that a system's zones stay together.
  std::vector<std::string_view> systems;
  std::vector<GroupKey> keys;
  std::vector<LaneGroup> groups;
  bool several = false;  // processes on a host
  for (std::uint32_t n = 0; n < timeline.nodes.size(); ++n) {
    const sim::Timeline::Node& node = timeline.nodes[n];
    several = several || node.host != kNone;
    if (node.host != kNone) continue;
    const bool asks = client[n] != 0;
    place_of<std::string_view>(systems, node.system);
    const std::size_t place = place_of<GroupKey>(keys, {asks, node.system, node.zone});
    if (place == groups.size()) groups.push_back({node.zone.empty() ? node.system : node.system + " in " + node.zone, {}});
    groups[place].lanes.push_back({.node = n, .client = asks});
  }

  std::vector<std::size_t> order(groups.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    if (keys[a].client != keys[b].client) return keys[b].client;
    return place_of(systems, keys[a].system) < place_of(systems, keys[b].system);
  });
  Lanes out;
  for (const std::size_t i : order) out.groups.push_back(std::move(groups[i]));
  if (several) add_further(timeline, out.groups, out.most_led);
  return out;
}

std::set<std::string> systems_of(const sim::Timeline& timeline) {
  std::set<std::string> out;
  for (const sim::Timeline::Node& node : timeline.nodes) {
    if (node.host == kNone) out.insert(node.system);
  }
  return out;
}

Lanes Lanes::of(const sim::Timeline& timeline, const std::set<std::string>& folded_systems) {
  Lanes out = of(timeline);
  out.fold(true);
  out.folded_systems = folded_systems;
  for (LaneGroup& group : std::exchange(out.groups, {})) {
    const std::uint32_t first = group.lanes.front().node;
    const std::string& system = timeline.nodes[first].system;
    if (!folded_systems.contains(system)) {
      out.groups.push_back(std::move(group));
      continue;
    }
    // Folded systems that follow each other share one title.
    if (out.groups.empty() || !out.groups.back().lanes.back().system) out.groups.push_back({"systems", {}});
    std::vector<Lane>& lanes = out.groups.back().lanes;
    if (lanes.empty() || lanes.back().name != system)
      lanes.push_back({.node = first, .folded = true, .name = system, .system = true});
    for (const Lane& lane : group.lanes) {
      if (!lane.tucked) lanes.back().all.insert(lanes.back().all.end(), lane.drawn().begin(), lane.drawn().end());
    }
  }
  return out;
}

Lanes Lanes::of(const sim::Timeline& timeline, const Log& log) {
  Lanes out;
  LaneGroup group{log.name, lanes_of(timeline, log), leaders_of(timeline, log)};
  std::stable_sort(group.lanes.begin(), group.lanes.end(),
                   [&](const Lane& a, const Lane& b) { return timeline.nodes[a.node].begin < timeline.nodes[b.node].begin; });
  for (Lane& lane : group.lanes) lane.name = timeline.nodes[lane.host].name;
  out.groups.push_back(std::move(group));
  return out;
}

std::size_t Lanes::visible() const {
  std::size_t count = 0;
  for (const LaneGroup& group : groups) {
    count += static_cast<std::size_t>(
        std::count_if(group.lanes.begin(), group.lanes.end(), [](const Lane& lane) { return lane.shown(); }));
  }
  return count;
}

const Lane* Lanes::find(std::uint32_t node) const {
  for (const LaneGroup& group : groups) {
    for (const Lane& lane : group.lanes) {
      if (lane.tucked) continue;
      const auto drawn = lane.drawn();
      if (std::find(drawn.begin(), drawn.end(), node) != drawn.end()) return &lane;
    }
  }
  return nullptr;
}

bool Lanes::foldable() const {
  return std::any_of(groups.begin(), groups.end(), [](const LaneGroup& group) {
    return std::any_of(group.lanes.begin(), group.lanes.end(), [](const Lane& lane) { return !lane.all.empty() && !lane.system; });
  });
}

bool Lanes::folded() const {
  return foldable() && std::all_of(groups.begin(), groups.end(), [](const LaneGroup& group) {
           return std::all_of(group.lanes.begin(), group.lanes.end(),
                              [](const Lane& lane) { return lane.all.empty() || lane.folded; });
         });
}

void Lanes::fold(bool folded) {
  for (LaneGroup& group : groups) {
    std::uint32_t host = kNone;  // the lanes below it are of its further processes
    for (Lane& lane : group.lanes) {
      if (lane.system) continue;
      if (!lane.all.empty()) host = lane.node;
      lane.folded = folded && !lane.all.empty();
      lane.tucked = folded && host != kNone && lane.host == host;
    }
  }
}

void Lanes::fold(std::uint32_t host, bool folded) {
  for (LaneGroup& group : groups) {
    for (Lane& lane : group.lanes) {
      if (lane.node == host && !lane.system) lane.folded = folded && !lane.all.empty();
      if (lane.host == host) lane.tucked = folded;
    }
  }
}

ShortName short_name(const Lane& lane, std::string_view name) {
  constexpr std::size_t kLongestTail = 6;  // that of a pod: "-x7k2p"
  if (lane.pool == Pool::workload) name.remove_prefix(name.rfind('/') + 1);
  const std::size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || name.size() - dash > kLongestTail) return {name, {}};
  return {name.substr(0, dash), name.substr(dash)};
}

}  // namespace viz
