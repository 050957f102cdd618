#include "sim/scenario/tolerances.hpp"

#include <algorithm>
#include <set>

#include "sim/core/tree.hpp"
#include "sim/scenario/fault_classes.hpp"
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
  tolerance.max_stopped = std::min(tolerance.max_stopped, other.max_stopped);
  tolerance.max_liars = std::min(tolerance.max_liars, other.max_liars);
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
void add_own_swarm(const Scenario& scenario, const SystemPlan& system, ConfigSpace& space,
                   std::span<const std::string> except = {}) {
  const Value* settings = tree::at(scenario.source, "swarm/config").find(system.name);
  if (settings == nullptr) return;
  for (const auto& [setting, choices] : tree::members(*settings)) {
    if (std::ranges::count(except, setting) > 0) continue;
    space.vary(setting,
               choices.list() != nullptr ? *choices.list() : Value::List{tree::at(choices, "from"), tree::at(choices, "to")});
  }
}

/// The settings before any upgrade, which is nil, and after each.
Value::List versions_of(const Scenario& scenario, std::size_t system) {
  Value::List versions(1);
  for (const VersionPlan& version : scenario.versions) {
    if (version.system == system) versions.push_back(version.config);
  }
  return versions;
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

const Value& stated_tolerance(const Scenario& scenario, std::size_t system) {
  return tree::at(tree::items(scenario.source, "systems")[system], "tolerates");
}

std::size_t stated_count(const Scenario& scenario, std::size_t system, std::string_view key, std::size_t declared) {
  return static_cast<std::size_t>(tree::integer(stated_tolerance(scenario, system), key, static_cast<std::int64_t>(declared)));
}

FaultTolerance tolerance_alone(const Scenario& scenario, std::size_t number) {
  const SystemPlan& system = scenario.systems[number];
  ConfigSpace space(system);
  add_own_swarm(scenario, system, space);
  const Value::List versions = versions_of(scenario, number);
  space.branch(versions);
  // Progress beside nodes that stay broken can depend on settings that are otherwise free, such as Raft's pre_vote. A protocol
  // that tolerates such nodes has named those settings.
  const std::string core = tree::text(scenario.source, "core");
  const bool may_vary = core == "tolerated" || (scenario.plan.heals_all() && core.empty());
  const bool takes_offers = may_vary && !tree::has(scenario.source, "swarm") && versions.size() == 1 && !system.members.empty();
  Value::Map swarm = takes_offers ? add_offered_swarm(system, space) : Value::Map{};
  FaultTolerance tolerance = space.tolerance();
  tolerance.swarm = std::move(swarm);
  tolerance.max_liars = stated_count(scenario, number, "liars", tolerance.max_liars);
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

/// Whether a fault that lasts at one node hits no other one, and the nodes that are counted stay the members.
bool has_own_nodes(const Scenario& scenario, const SystemPlan& system) {
  const auto is_shared = [&](const HostPlan& host) { return host.nodes.size() > 1 && runs_on(system, host); };
  const auto has_sidecars = [](const SystemPlan& other) { return !other.beside.empty(); };
  return std::ranges::none_of(scenario.hosts, is_shared) && std::ranges::none_of(scenario.systems, has_sidecars) &&
         std::ranges::none_of(scenario.plan.entries(), &PlannedFault::changes_members);
}

LastingTolerance lasting_tolerance(const Scenario& scenario, std::size_t number) {
  const SystemPlan& system = scenario.systems[number];
  LastingTolerance out{.members = system.members};
  if (!has_own_nodes(scenario, system)) return out;
  ConfigSpace space(system);
  add_own_swarm(scenario, system, space, declared_tolerance(system, system.config).healed_only);
  space.branch(versions_of(scenario, number));
  const FaultTolerance declared = space.tolerance();
  out.max_stopped = stated_count(scenario, number, "stopped", declared.max_stopped);
  const bool has_minority = system.members.size() >= 3;
  out.has_partitions = has_minority && tree::flag(stated_tolerance(scenario, number), "lasting_partitions",
                                                  declared.faults.contains({FaultClass::lasting_partition}));
  return out;
}

/// The members that some faults may hit.
class Victims {
 public:
  void add(const PlannedFault& planned, const SystemPlan& system) {
    const Pick& pick = planned.target;
    std::vector<NodeId> among;
    std::ranges::copy_if(pick.nodes, std::back_inserter(among),
                         [&](NodeId id) { return std::ranges::binary_search(system.members, id); });
    const bool comes_once = planned.every == Duration{};
    if (pick.system == system.name) drawn_ += comes_once ? 1 : system.members.size();
    if (!among.empty() && pick.random > 0 && comes_once) {
      drawn_ += pick.random;
    } else {
      named_.insert(among.begin(), among.end());
    }
  }
  void add(const Victims& other) {
    named_.insert(other.named_.begin(), other.named_.end());
    drawn_ += other.drawn_;
  }
  std::size_t most() const { return named_.size() + drawn_; }

 private:
  std::set<NodeId> named_;
  std::size_t drawn_ = 0;
};

bool tolerates_lasting_faults(const Scenario& scenario, std::size_t number) {
  const SystemPlan& system = scenario.systems[number];
  Victims stopped;
  Victims cut_off;
  Victims liars;
  for (const PlannedFault* planned : scenario.plan.entries()) {
    const FaultKind kind = planned->fault.kind;
    if (kind == FaultKind::twin) {
      liars.add(*planned, system);
    } else if (planned->forever && scenario.plan.tolerated.empty()) {
      (hits_links(kind) ? cut_off : stopped).add(*planned, system);
    }
  }
  if (liars.most() > 0 && liars.most() > tolerance_alone(scenario, number).max_liars) return false;
  if (stopped.most() + cut_off.most() == 0) return true;
  const LastingTolerance tolerance = lasting_tolerance(scenario, number);
  if (stopped.most() > tolerance.max_stopped) return false;
  if (cut_off.most() == 0) return true;
  cut_off.add(stopped);
  return tolerance.has_partitions && cut_off.most() <= (system.members.size() - 1) / 2;
}

}  // namespace

std::vector<LastingTolerance> lasting_tolerances_of(const Scenario& scenario) {
  const FaultSelection selection = FaultSelection::in(scenario.source);
  std::vector<LastingTolerance> out;
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    LastingTolerance& tolerance = out.emplace_back(lasting_tolerance(scenario, i));
    if (!selection.allows({FaultClass::crash_stop})) tolerance.max_stopped = 0;
    if (!selection.allows({FaultClass::lasting_partition})) tolerance.has_partitions = false;
  }
  return out;
}

bool tolerates_lasting_faults(const Scenario& scenario) {
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    if (!tolerates_lasting_faults(scenario, i)) return false;
  }
  return true;
}

bool states_tolerance(const Value& document) {
  return std::ranges::any_of(tree::items(document, "systems"), [](const Value& system) { return tree::has(system, "tolerates"); });
}

void check_stated_tolerance(const Object& system, std::size_t nodes) {
  const Value* stated = system.find("tolerates");
  if (stated == nullptr) return;
  const Object object(*stated, system.path("tolerates"), {format::kTolerance}, system.errors());
  for (const std::string_view key : {"stopped", "liars"}) {
    std::uint32_t count = 0;
    object.read(key, count);
    if (count > 0 && count >= nodes) object.wrong(key, "expected fewer than the system's " + std::to_string(nodes) + " nodes");
  }
  bool has_partitions = false;
  object.read("lasting_partitions", has_partitions);
  if (has_partitions && nodes < 3) object.wrong("lasting_partitions", "it takes at least three nodes");
}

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
