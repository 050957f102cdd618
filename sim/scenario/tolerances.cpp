#include "sim/scenario/tolerances.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/reading.hpp"

namespace sim::reading {

namespace {

using check::FaultClass;
using check::FaultTolerance;

FaultTolerance declared_tolerance(const SystemPlan& system, const Value& config) {
  FaultTolerance tolerance;
  if (system.protocol->tolerates != nullptr) system.protocol->tolerates(config, system.members.size(), tolerance);
  return tolerance;
}

void narrow(std::optional<Duration>& limit, const std::optional<Duration>& other) {
  if (other) limit = std::min(*other, limit.value_or(*other));
}

void narrow(FaultTolerance& tolerance, const FaultTolerance& other) {
  tolerance.faults.keep_only(other.faults);
  tolerance.max_drift = std::min(tolerance.max_drift, other.max_drift);
  narrow(tolerance.max_clock_jump, other.max_clock_jump);
  narrow(tolerance.max_outage, other.max_outage);
}

/// The combinations of settings that a system can have in some seed.
class ConfigSpace {
 public:
  explicit ConfigSpace(const SystemPlan& system) : system_(&system), configs_(1, system.config) {}

  /// Whether the protocol accepts the choice in each combination so far.
  bool fits(const std::string& setting, const Value& choice) const {
    const Value change = Value::Map{{setting, choice}};
    return std::ranges::all_of(configs_, [&](const Value& config) { return is_valid(with_settings(config, change)); });
  }

  void vary(const std::string& setting, const Value::List& choices) {
    Value::List changes;
    for (const Value& choice : choices) changes.emplace_back(Value::Map{{setting, choice}});
    branch(changes);
  }

  /// One of these changes applies. If that gives too many combinations, each is combined with only one of the earlier ones.
  void branch(const Value::List& changes) {
    constexpr std::size_t kMaxCombinations = 4096;
    if (changes.empty()) return;
    Value::List parents;
    if (configs_.size() * changes.size() <= kMaxCombinations) {
      parents.swap(configs_);
    } else {
      parents.push_back(configs_.front());
    }
    for (const Value& parent : parents) {
      for (const Value& change : changes) configs_.push_back(with_settings(parent, change));
    }
  }

  /// What all combinations tolerate. Wrong ones are reported when the swarm is read.
  FaultTolerance tolerance() const {
    std::optional<FaultTolerance> common;
    for (const Value& config : configs_) {
      if (!is_valid(config)) continue;
      const FaultTolerance own = declared_tolerance(*system_, config);
      if (!common) common = own;
      narrow(*common, own);
    }
    return common.value_or(declared_tolerance(*system_, system_->config));
  }

 private:
  bool is_valid(const Value& config) const {
    Errors ignored;
    return system_->protocol->make_node(config, system_->mutant, system_->members.size(), "", ignored).has_value();
  }

  const SystemPlan* system_;
  Value::List configs_;  // never empty
};

/// Adds the choices of the scenario's own swarm, which is not read yet. The ends of a range stand for all of it.
void add_own_swarm(const Scenario& scenario, const SystemPlan& system, ConfigSpace& space) {
  const Value* settings = tree::at(scenario.source, "swarm/config").find(system.name);
  if (settings == nullptr) return;
  for (const auto& [setting, choices] : tree::members(*settings))
    space.vary(setting,
               choices.list() != nullptr ? *choices.list() : Value::List{tree::at(choices, "from"), tree::at(choices, "to")});
}

/// Adds the choices that the protocol offers, as far as they fit the scenario's settings, and returns those.
Value::Map add_offered_swarm(const SystemPlan& system, ConfigSpace& space) {
  Value::Map accepted;
  const FaultTolerance declared = declared_tolerance(system, system.config);
  for (const auto& offer : declared.swarm) {
    const std::string& setting = offer.first;
    if (system.config.find(setting) != nullptr) continue;
    Value::List choices = tree::items(offer.second);
    // A choice that does not even fit the defaults is a mistake in the spec. It stays, so that the swarm's reader reports it.
    const auto conflicts = [&](const Value& choice) {
      Errors ignored;
      if (space.fits(setting, choice)) return false;
      return system.protocol->make_node(Value::Map{{setting, choice}}, "", system.members.size(), "", ignored).has_value();
    };
    std::erase_if(choices, conflicts);
    if (choices.empty()) continue;
    space.vary(setting, choices);
    accepted.emplace_back(setting, std::move(choices));
  }
  return accepted;
}

FaultTolerance tolerance_alone(const Scenario& scenario, std::size_t number) {
  const SystemPlan& system = scenario.systems[number];
  ConfigSpace space(system);
  add_own_swarm(scenario, system, space);
  Value::List versions(1);  // nil: before any upgrade
  for (const VersionPlan& version : scenario.versions) {
    if (version.system == number) versions.push_back(version.config);
  }
  space.branch(versions);
  // Progress beside nodes that stay broken can depend on settings that are otherwise free, such as Raft's pre_vote.
  const bool heals_all = scenario.plan.heals_all() && !tree::has(scenario.source, "core");
  const bool takes_offers = heals_all && !tree::has(scenario.source, "swarm") && versions.size() == 1 && !system.members.empty();
  Value::Map swarm = takes_offers ? add_offered_swarm(system, space) : Value::Map{};
  FaultTolerance tolerance = space.tolerance();
  tolerance.swarm = std::move(swarm);
  return tolerance;
}

bool runs_on(const SystemPlan& system, const HostPlan& host) {
  return std::ranges::any_of(host.nodes, [&](NodeId id) { return std::ranges::binary_search(system.members, id); });
}

bool is_sidecar_of(const Scenario& scenario, const SystemPlan& sidecars, const SystemPlan& served) {
  return std::ranges::any_of(sidecars.beside, [&](const std::string& name) {
    const std::optional<NodeId> node = scenario.find_node(name);
    return node && std::ranges::binary_search(served.members, *node);
  });
}

/// Whether a fault of a host of `target` can hit `other`. A system without nodes may be started on any host.
bool shares_fate(const Scenario& scenario, const SystemPlan& target, const SystemPlan& other) {
  if (other.members.empty() || is_sidecar_of(scenario, target, other) || is_sidecar_of(scenario, other, target)) return true;
  return std::ranges::any_of(scenario.hosts, [&](const HostPlan& host) { return runs_on(target, host) && runs_on(other, host); });
}

/// Whether the atlas keeps a working majority with intact data. It counts nodes, not hosts, and only the first members.
bool atlas_protects(const Scenario& scenario, const SystemPlan& system) {
  const auto is_shared = [&](const HostPlan& host) { return host.nodes.size() > 1 && runs_on(system, host); };
  const auto takes_member = [](const PlannedFault& planned) {
    return planned.forever || planned.fault.kind == FaultKind::retire || planned.fault.kind == FaultKind::replace;
  };
  return system.members.size() >= 3 && tree::flag(scenario.source, "atlas", true) &&
         std::ranges::none_of(scenario.hosts, is_shared) && std::ranges::none_of(scenario.plan.faults, takes_member);
}

}  // namespace

std::vector<FaultTolerance> tolerances_of(const Scenario& scenario) {
  const std::vector<SystemPlan>& systems = scenario.systems;
  std::vector<FaultTolerance> alone;
  alone.reserve(systems.size());
  for (std::size_t i = 0; i < systems.size(); ++i) alone.push_back(tolerance_alone(scenario, i));
  std::vector<FaultTolerance> together = alone;
  for (std::size_t i = 0; i < systems.size(); ++i) {
    FaultTolerance& tolerance = together[i];
    for (std::size_t other = 0; other < systems.size(); ++other) {
      if (shares_fate(scenario, systems[i], systems[other])) narrow(tolerance, alone[other]);
    }
    if (!atlas_protects(scenario, systems[i])) tolerance.faults.remove({FaultClass::disk_damage, FaultClass::disk_loss});
    if (tolerance.max_drift < Ratio::per_million(1)) tolerance.faults.remove({FaultClass::clock_drift});
    if (tolerance.max_clock_jump == Duration{}) tolerance.faults.remove({FaultClass::clock_jump});
  }
  return together;
}

}  // namespace sim::reading
