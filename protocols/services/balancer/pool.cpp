// Which hosts are usable, and how the load is shared among priorities and localities.
#include "protocols/services/balancer/pool.hpp"

#include <algorithm>

namespace protocols::balancer {

namespace {

constexpr std::uint32_t kLeastForZones = 6;  // Envoy: min_cluster_size

Standing standing_of(const Host& host) {
  if (host.draining || host.gone) return Standing::draining;
  if (host.record.ejected_until) return Standing::ejected;
  return host.failing ? Standing::failing : Standing::available;
}

}  // namespace

void Pool::set_members(sim::Ctx& ctx, std::span<const NodeId> members) {
  const bool first = hosts.empty();
  for (const NodeId node : members) {
    const auto place = static_cast<std::uint32_t>(hosts.size());
    if (!places.emplace(node, place).second) continue;
    Host& host = hosts.emplace_back();
    host.node = node;
    host.server = config.server(ctx.name_of(node));
    // Those of the first hour serve at once. A later one must pass a check, and begins slowly.
    host.failing = !first && config.check != Check::off;
    if (!first && config.slow_start > Duration{}) host.warming_since = ctx.steady_now();
    host.standing = standing_of(host);
    Group& group = levels[host.server.priority].groups[host.server.locality];
    group.locality = config.locality(host.server.locality);
    group.hosts.push_back(place);
    group.table = {};
    ctx.tell(Deed{.did = Did::marked, .router = router, .host = place, .standing = host.standing});
  }
  std::vector<bool> listed(hosts.size());
  for (const NodeId node : members) listed[places.at(node)] = true;
  for (std::size_t place = 0; place < hosts.size(); ++place) hosts[place].gone = !listed[place];
  if (first && config.ejection == Ejection::outliers) ctx.set_timer(Sweep{router}, config.ejection_interval);
  share_load();
  review(ctx);
}

void Pool::review(sim::Ctx& ctx) {
  bool changed = false;
  for (std::uint32_t place = 0; place < hosts.size(); ++place) {
    Host& host = hosts[place];
    if (host.standing == standing_of(host)) continue;
    changed = true;
    // An outlier has never stopped, so Envoy gives it its whole weight at once.
    const bool was_outlier = host.standing == Standing::ejected && config.ejection == Ejection::outliers;
    host.standing = standing_of(host);
    if (host.standing == Standing::available && !was_outlier && config.slow_start > Duration{})
      host.warming_since = ctx.steady_now();
    ctx.tell(Deed{.did = Did::marked, .router = router, .host = place, .standing = host.standing});
    ctx.note(ctx.name_of(host.node) + " is " + sim::enum_name(host.standing));
  }
  if (!changed) return;
  share_load();
  if (std::any_of(levels.begin(), levels.end(), [](const auto& level) { return level.second.share.panic; })) ctx.mark("panic");
}

Census Pool::census(Places some) const {
  Census out;
  for (const std::uint32_t place : some) {
    out.healthy += hosts[place].standing == Standing::available ? 1 : 0;
    out.counted += hosts[place].standing == Standing::draining ? 0 : 1;
    out.all += hosts[place].gone ? 0 : 1;
  }
  return out;
}

// All rotations begin anew, as Envoy's do when its hosts change.
void Pool::share_load() {
  std::vector<Census> counts;
  for (const auto& [priority, level] : levels) {
    std::vector<std::uint32_t> all;
    for (const auto& [name, group] : level.groups) all.insert(all.end(), group.hosts.begin(), group.hosts.end());
    counts.push_back(census(all));
  }
  const std::vector<Share> shares = priority_shares(counts, config, mutant);
  auto share = shares.begin();
  for (auto& [priority, level] : levels) {
    level.share = *share++;
    const bool panic = level.share.panic;
    for (auto& [name, group] : level.groups) {
      group.usable = group.hosts;
      std::erase_if(group.usable, [&](std::uint32_t place) {
        return hosts[place].gone || (!panic && hosts[place].standing != Standing::available);
      });
      if (priority > 0 && !config.all_backups && !group.usable.empty()) group.usable.resize(1);
      const bool weighted = config.locality_policy == LocalityPolicy::weighted && !panic;
      group.weight = weighted ? std::uint64_t{group.locality.weight} * health_of(census(group.hosts), config.overprovisioning)
                              : group.usable.size();
      group.picks = 0;
      group.table.maglev = {};
    }
  }
  if (config.locality_policy == LocalityPolicy::zone_aware && !levels.empty()) weigh_zones(levels.begin()->second);
  BUG(returned_host_catches_up) return;
  for (Host& host : hosts) host.turn = 0;
}

void Pool::weigh_zones(Level& level) const {
  std::uint64_t healthy = 0;
  for (const auto& [name, group] : level.groups) healthy += group.usable.size();
  const auto local = level.groups.find(config.local);
  if (level.share.panic || healthy < kLeastForZones || local == level.groups.end()) return;
  std::vector<Zone> zones;
  for (const auto& [name, group] : level.groups)
    zones.push_back({.callers = group.locality.callers, .servers = Ratio{Ratio::kOne * group.usable.size() / healthy}});
  const std::vector<std::uint64_t> shares =
      zone_shares(zones, static_cast<std::size_t>(std::distance(level.groups.begin(), local)));
  auto share = shares.begin();
  for (auto& [name, group] : level.groups) group.weight = *share++;
}

}  // namespace protocols::balancer
