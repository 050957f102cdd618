#include "sim/scenario/build.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <map>

#include "sim/scenario/briefing.hpp"
#include "sim/scenario/reading.hpp"

namespace sim {

namespace {

bool is_added(NodeId id) { return AddedNode::of(id).has_value(); }

/// The place of each node, from the scenario's zones and regions.
std::vector<Place> places_of(const Scenario& scenario) {
  std::vector<Place> out(scenario.node_names.size());
  for (std::uint32_t i = 0; i < scenario.zones.size(); ++i) {
    for (const NodeId id : scenario.zones[i].nodes) {
      if (!is_added(id)) out[index(id)] = {i + 1, scenario.zones[i].region};
    }
  }
  for (const ClientPlan& group : scenario.clients) {
    if (group.near.empty()) continue;
    for (const NodeId id : group.members) out[index(id)] = *scenario.find_place(group.near);
  }
  return out;
}

/// The host that the scenario gives to each node, or nullptr.
std::vector<const HostPlan*> hosts_of(const Scenario& scenario) {
  std::vector<const HostPlan*> out(scenario.node_names.size(), nullptr);
  for (const HostPlan& host : scenario.hosts) {
    for (const NodeId id : host.nodes) {
      if (!is_added(id)) out[index(id)] = &host;
    }
  }
  return out;
}

/// The clock of each node. If the scenario sets it several times, the first entry counts.
std::vector<Clock> clocks_of(const Scenario& scenario) {
  std::vector<Clock> out(scenario.node_names.size());
  for (std::size_t i = scenario.clocks.size(); i-- > 0;) {
    const ClockPlan& plan = scenario.clocks[i];
    if (!is_added(plan.node)) out[index(plan.node)] = plan.clock;
  }
  return out;
}

/// The same, and the links, for the nodes that faults add. Null if the scenario says nothing about them.
Rc<Placements> placements_of(const Scenario& scenario) {
  Placements out;
  for (std::uint32_t i = 0; i < scenario.zones.size(); ++i) {
    for (const NodeId id : scenario.zones[i].nodes) {
      if (is_added(id)) out.places[id] = {i + 1, scenario.zones[i].region};
    }
  }
  for (const HostPlan& host : scenario.hosts) {
    if (std::ranges::none_of(host.nodes, is_added)) continue;
    out.hosts.push_back({.name = host.name, .cores = host.cores, .speed = host.speed, .memory = host.memory, .nodes = host.nodes});
  }
  for (const ClockPlan& plan : scenario.clocks) {
    if (is_added(plan.node)) out.clocks.emplace(plan.node, plan.clock);
  }
  for (const LinkPlan& plan : scenario.links) {
    if (is_added(plan.from) || is_added(plan.to)) out.links.push_back({.from = plan.from, .to = plan.to, .link = plan.link});
  }
  const bool none = out.places.empty() && out.hosts.empty() && out.clocks.empty() && out.links.empty();
  return none ? Rc<Placements>() : Rc<Placements>::make(std::move(out));
}

/// By node: the node whose host it runs on. That is the node itself, or the process of a sidecar.
std::vector<NodeId> owners_of(const Scenario& scenario) {
  std::vector<NodeId> out(scenario.node_names.size());
  for (std::uint32_t i = 0; i < out.size(); ++i) out[i] = NodeId{i};
  for (const SystemPlan& system : scenario.systems) {
    for (std::size_t i = 0; i < system.beside.size(); ++i) out[index(system.members[i])] = *scenario.find_node(system.beside[i]);
  }
  return out;
}

void put_proxies(const Scenario& scenario, const std::vector<NodeId>& owners, World& world) {
  for (std::uint32_t i = 0; i < owners.size(); ++i) {
    if (owners[i] != NodeId{i}) world.set_sidecar(owners[i], NodeId{i});
  }
  const auto put_fronts = [&](const auto& callers) {
    for (const SystemPlan& proxies : scenario.systems) {
      if (std::find(callers.through.begin(), callers.through.end(), proxies.name) == callers.through.end()) continue;
      for (const std::string& called : reading::systems_called(proxies)) {
        for (const NodeId id : callers.members) world.set_front(id, called, proxies.name);
      }
    }
  };
  for (const SystemPlan& system : scenario.systems) put_fronts(system);
  for (const ClientPlan& group : scenario.clients) put_fronts(group);
}

/// The link between two processes is also that between their sidecars.
void put_link(const LinkPlan& plan, World& world) {
  if (is_added(plan.from) || is_added(plan.to)) return;  // it is set when the node is added
  world.network().set_link(plan.from, plan.to, plan.link);
  const NodeId from = world.directory().sidecar_of(plan.from).value_or(plan.from);
  const NodeId to = world.directory().sidecar_of(plan.to).value_or(plan.to);
  if (from != plan.from || to != plan.to) world.network().set_link(from, to, plan.link);
}

Expansion take_before_start(Expansion& all) {
  Expansion out;
  std::ranges::copy_if(all.occurrences, std::back_inserter(out.occurrences), &Occurrence::before_start);
  std::erase_if(all.occurrences, [](const Occurrence& occurrence) { return occurrence.before_start; });
  return out;
}

}  // namespace

std::size_t build_world(const Scenario& scenario, const Decisions& decisions, World& world, std::vector<std::string>& choices) {
  const std::vector<Place> places = places_of(scenario);
  const std::vector<const HostPlan*> plans = hosts_of(scenario);
  const std::vector<Clock> clocks = clocks_of(scenario);
  std::map<const HostPlan*, HostId> hosts;
  // The node's own host or a shared one. The first node on a shared host determines its disk.
  const auto new_host = [&](NodeId id, const Latency& fsync) {
    const HostPlan* plan = plans[index(id)];
    if (const auto known = hosts.find(plan); plan != nullptr && known != hosts.end()) return known->second;
    HostOptions options{
        .name = scenario.node_names[index(id)], .fsync = fsync, .clock = clocks[index(id)], .place = places[index(id)]};
    if (plan != nullptr) {
      options.name = plan->name;
      options.cores = plan->cores;
      options.speed = plan->speed;
      options.memory = plan->memory;
    }
    const HostId host = world.add_host(options);
    if (plan != nullptr) hosts.emplace(plan, host);
    return host;
  };
  const std::vector<NodeId> owners = owners_of(scenario);
  std::vector<std::optional<HostId>> settled(owners.size());
  const auto host_of = [&](NodeId id, const Latency& fsync) {
    const NodeId owner = owners[index(id)];
    std::optional<HostId>& host = settled[index(owner)];
    if (!host) host = new_host(owner, owner == id ? fsync : Latency{});  // only a client comes after its sidecar
    return *host;
  };
  std::vector<Error> none;  // empty: the loader has already made each node once as a test
  for (const SystemPlan& system : scenario.systems) {
    world.add_group(system.name);
    if (system.members.empty()) continue;
    auto node = system.protocol->make_node(system.config, system.mutant, system.members.size(), "", none);
    assert(node.has_value());
    brief(*node, *system.protocol, scenario);
    for (const NodeId id : system.members) {
      world.add(*node, {.system = system.name,
                        .name = scenario.node_names[index(id)],
                        .cost = system.cost,
                        .role = system.protocol->role,
                        .host = host_of(id, system.fsync),
                        .limits = system.limits});
    }
  }
  for (const ClientPlan& group : scenario.clients) {
    check::Workload workload = group.workload;
    for (const NodeId id : group.members) {
      NodeBox client = group.kind->make(workload);
      brief(client, *group.protocol, scenario);
      world.add(std::move(client),
                {.system = "clients", .name = scenario.node_names[index(id)], .host = host_of(id, {}), .client = true});
      if (workload.arrivals) ++workload.arrivals.place;  // the clients take turns
    }
  }
  put_proxies(scenario, owners, world);
  std::vector<std::string> zones;
  zones.reserve(scenario.zones.size());
  for (const Zone& zone : scenario.zones) zones.push_back(zone.name);
  if (!zones.empty()) world.name_places(std::move(zones), scenario.regions);
  world.set_images(scenario.registry);
  world.set_program_context(scenario.program_context);

  Expansion expansion = expand(scenario.plan, world.seed(), scenario.faults_stop, scenario.node_names);
  const std::size_t planned_faults = expansion.occurrences.size();
  choices.insert(choices.end(), expansion.choices.begin(), expansion.choices.end());
  const std::vector<std::uint32_t>& without = decisions.faults;
  for (std::size_t i = without.size(); i-- > 0;) {
    if (without[i] < expansion.occurrences.size())
      expansion.occurrences.erase(expansion.occurrences.begin() + static_cast<std::ptrdiff_t>(without[i]));
  }
  const std::vector<Rc<Version>> versions = make_versions(scenario);
  // Events of one time come in the order in which they were planned.
  schedule(world, take_before_start(expansion), scenario.faults_stop, versions);
  world.start(scenario.network);
  for (const DistancePlan& plan : scenario.distances) world.network().set_link(plan.distance, plan.link);
  if (scenario.draws == Draws::by_time) world.draw_by_time();
  world.set_checksums(scenario.checksums);
  if (scenario.maybe_on.billionths > 0) world.set_rarities(scenario.maybe_on, scenario.maybe_fires);
  for (const LinkPlan& plan : scenario.links) put_link(plan, world);
  world.place_added(placements_of(scenario));

  schedule(world, expansion, scenario.faults_stop, versions);
  if (scenario.final_reads) world.infer_busiest();
  world.omit(decisions.omissions);
  world.delay(decisions.delays);
  if (!decisions.moves.empty()) world.follow(decisions.moves);
  return planned_faults;
}

Decisions past_decisions(Decisions decisions, const World& world) {
  const auto is_sent = [&](NodeId node, std::uint64_t number) {
    return index(node) < world.size() && number < world.messages_sent(node);
  };
  const auto has_fired = [&](NodeId node, std::uint64_t number) {
    return index(node) < world.size() && number < world.timers_fired(node);
  };
  std::erase_if(decisions.omissions, [&](const Omission& omission) {
    if (omission.kind == Omission::Kind::message) return !is_sent(omission.node, omission.number);
    return !has_fired(omission.node, omission.number);
  });
  std::erase_if(decisions.delays, [&](const Delay& delay) { return !is_sent(delay.node, delay.number); });
  std::erase_if(decisions.interventions,
                [&](const Intervention& intervention) { return intervention.after > EventId{world.counters().events}; });
  return decisions;
}

Time intervene_in(World& world, const Intervention& intervention, Time end_of_run) {
  if (intervention.kind == Intervention::Kind::reseed) {
    world.reseed(intervention.seed);
    return {};
  }
  Fault fault;
  fault.target.nodes = intervention.nodes;
  if (intervention.kind == Intervention::Kind::crash) fault.kind = FaultKind::crash;
  if (intervention.kind == Intervention::Kind::pause) fault.kind = FaultKind::pause;
  if (intervention.kind == Intervention::Kind::partition) {
    fault.kind = FaultKind::partition;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      if (std::find(intervention.nodes.begin(), intervention.nodes.end(), NodeId{i}) == intervention.nodes.end())
        fault.others.nodes.push_back(NodeId{i});
    }
  }
  const std::uint32_t number = world.schedule(world.now(), std::move(fault));
  const bool for_good = intervention.lasts == Duration{} || intervention.lasts > end_of_run - world.now();
  if (for_good) return end_of_run;
  world.schedule_end(world.now() + intervention.lasts, number);
  return world.now() + intervention.lasts;
}

}  // namespace sim
