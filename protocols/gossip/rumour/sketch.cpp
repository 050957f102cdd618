#include "protocols/gossip/rumour/sketch.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "protocols/gossip/rumour/tracker.hpp"

namespace protocols::gossip {

using sim::check::Sketch;

namespace {

using NewestItems = std::map<std::uint32_t, const Item*>;

NewestItems newest_items(const sim::check::Cluster<Node>& cluster) {
  NewestItems out;
  for (const sim::NodeId id : cluster.members()) {
    for (const Entry& entry : cluster.node(id).entries) {
      const Item*& newest = out[entry.item().key];
      if (newest == nullptr || entry.item().stamp > newest->stamp) newest = &entry.item();
    }
  }
  return out;
}

std::size_t updates_missed(const Node& site, const NewestItems& newest) {
  const auto missed = [&](const NewestItems::value_type& one) {
    const Entry* held = site.find(one.first);
    // Death certificates expire, so a site without the key agrees with its deletion.
    return held == nullptr ? !one.second->deleted : held->item().stamp < one.second->stamp;
  };
  return static_cast<std::size_t>(std::ranges::count_if(newest, missed));
}

/// "0=news, 3 deleted".
std::string items_text(const Node& site) {
  std::string out;
  for (const Entry& entry : site.entries) {
    const Item& item = entry.item();
    if (!out.empty()) out += ", ";
    out += std::to_string(item.key);
    out += item.deleted ? " deleted" : "=" + item.value;
  }
  return out;
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  out.tracking = &rumour_tracking();
  const NewestItems newest = newest_items(cluster);
  std::size_t informed = 0;
  std::size_t infective = 0;
  std::size_t stale = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Node& site = cluster.node(id);
    const std::size_t missed = updates_missed(site, newest);
    // Demers's terms (§1.4).
    std::string role = "up to date";
    if (!site.hot.empty()) role = "infective";
    if (missed > 0) role = "susceptible";
    out.roles.push_back({.node = id, .name = role});
    if (out.wants_logs) out.holdings.push_back({.node = id, .text = items_text(site)});
    if (!cluster.up(id)) continue;
    informed += missed == 0 ? 1 : 0;
    infective += site.hot.empty() ? 0 : 1;
    stale += missed;
  }
  out.gauge("sites", "have every update", informed);
  out.gauge("sites", "spread a rumour", infective);
  out.gauge("stale items", "at all sites", stale);
}

}  // namespace protocols::gossip
