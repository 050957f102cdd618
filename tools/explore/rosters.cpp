#include "tools/explore/rosters.hpp"

#include <cassert>
#include <utility>

#include "sim/scenario/fixed_members.hpp"

namespace sim::states {

bool can_change(const SystemPlan& system) { return !system.members.empty() && !has_fixed_members(*system.protocol); }

Rosters::Rosters(const Scenario& scenario, const World& world) : scenario_(&scenario) { intern(world); }

Number Rosters::intern(World world) {
  Digest d;
  hash_into(d, world.directory().system_of);
  for (const Directory::System& system : world.directory().systems) hash_into(d, system.members);
  const auto [at, fresh] = numbers_.try_emplace(d.value(), static_cast<Number>(rosters_.size()));
  if (fresh) rosters_.push_back({.world = std::move(world), .digest = d.value()});
  return at->second;
}

Rosters::Change Rosters::make(Number roster, search::Move::Kind kind, NodeId node) {
  World next = world(roster);
  const Network links = next.network();
  next.follow({{.kind = kind, .node = node}});
  next.network() = links;  // follow() puts plain links in their place
  [[maybe_unused]] const bool made = next.step();
  assert(made);
  return {.kind = kind, .node = node, .next = intern(std::move(next))};
}

const std::vector<Rosters::Change>& Rosters::changes(Number roster) {
  std::optional<std::vector<Change>>& known = rosters_[roster].changes;
  if (known) return *known;
  std::vector<Change> all;
  for (const SystemPlan& system : scenario_->systems) {
    if (!can_change(system)) continue;
    const std::span<const NodeId> members = world(roster).directory().members(system.name);
    all.push_back(make(roster, search::Move::Kind::spawn, members.front()));
    if (members.size() == 1) continue;  // the last one stays
    for (const NodeId member : members) all.push_back(make(roster, search::Move::Kind::retire, member));
  }
  return known.emplace(std::move(all));
}

}  // namespace sim::states
