#include "sim/scenario/hopeless_clients.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/scenario/client_requests.hpp"

namespace sim {

namespace {

// With this mark, a server says that the scenario makes its clients ask for something that does not exist.
constexpr std::string_view kUnservable = "request-cannot-be-served";

/// Whether the core or the atlas has left a system without a majority of voters. Both count all its members, but the last ones, as
/// many as its setting "learners" says, do not vote.
bool lacks_voters(const Scenario& scenario, const World& world, const SystemPlan& system) {
  const Value* setting = system.config.find("learners");
  const std::int64_t* learners = setting == nullptr ? nullptr : setting->integer();
  const std::span<const NodeId> members = world.directory().members(system.name);
  if (learners == nullptr || *learners <= 0 || members.empty()) return false;
  const auto voters = members.first(members.size() - std::min(static_cast<std::size_t>(*learners), members.size() - 1));
  std::set<NodeId> core;
  std::set<NodeId> damaged;
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    const Fault& fault = world.fault(number);
    const std::span<const NodeId> hit = world.fault_hit(number);
    const bool destructive = fault.wipe || (fault.kind == FaultKind::disk && destroys(fault.effect));
    if (fault.kind == FaultKind::core) core.insert(hit.begin(), hit.end());
    if (destructive && !scenario.plan.atlas.empty()) damaged.insert(hit.begin(), hit.end());
  }
  std::vector<NodeId> healed;
  std::ranges::copy_if(members, std::back_inserter(healed), [&](NodeId id) { return core.contains(id); });
  const auto works = [&](NodeId id) {
    const auto in_touch = [&](NodeId other) { return world.in_touch(id, other); };
    return !damaged.contains(id) && (core.contains(id) || std::ranges::all_of(healed, in_touch));
  };
  return static_cast<std::size_t>(std::ranges::count_if(voters, works)) <= voters.size() / 2;
}

/// The nodes to which a group's requests go first.
std::span<const NodeId> first_hops(const World& world, const ClientPlan& group) {
  return world.directory().members(group.through.empty() ? group.workload.target : group.through.front());
}

/// The usual time to the nearest of them and back.
Duration round_trip(const World& world, const ClientPlan& group) {
  const Network& network = world.network();
  const NodeId client = group.members.front();
  std::optional<Duration> least;
  for (const NodeId server : first_hops(world, group)) {
    const Duration both = network.link(client, server).latency.usual() + network.link(server, client).latency.usual();
    least = std::min(both, least.value_or(both));
  }
  return least.value_or(Duration{});
}

/// Whether a fault or its links keep a client from asking for good.
bool is_held_off(const World& world, NodeId client, const ClientPlan& group) {
  const auto servers = first_hops(world, group);
  const auto dead = [&](NodeId server) { return world.network().dead(client, server) || world.network().dead(server, client); };
  return world.paused(client) || (!servers.empty() && std::ranges::all_of(servers, dead));
}

/// Whether a group has never had a success, and has given up a request in the quiet time.
bool only_gives_up(const std::vector<ClientRequest>& requests, const ClientPlan& group, Time quiet) {
  bool gave_up = false;
  for (const ClientRequest& request : requests) {
    if (!std::ranges::binary_search(group.members, request.client)) continue;
    if (request.succeeded()) return false;
    // A transaction that is given up before its commit has failed for certain.
    const bool timed_out = request.ended - request.began >= group.workload.give_up_after;
    if (request.ended >= quiet && (timed_out || request.outcome == check::Outcome::info)) gave_up = true;
  }
  return gave_up;
}

/// Why the n-th group is gone before the fastest answer comes, or "".
std::string impatience_of(const Scenario& scenario, const World& world, std::size_t n) {
  const check::Workload& workload = scenario.clients[n].workload;
  Duration takes = round_trip(world, scenario.clients[n]);
  if (takes < workload.give_up_after) takes = time_if_clients_wait(scenario, world.seed(), n).value_or(Duration{});
  if (takes == Duration{}) return {};
  const std::string fastest = ", and the fastest answer takes " + to_text(takes);
  if (takes >= workload.give_up_after)
    return "gives up after " + to_text(workload.give_up_after) + fastest + R"(: raise its "give_up_after")";
  return "drops an attempt after " + to_text(workload.retry_after) + fastest + R"(: raise its "retry_after")";
}

/// Why the system that a group calls cannot serve it, or "".
std::string trouble_of_target(const Scenario& scenario, const World& world, const ClientPlan& group) {
  const std::string& target = group.workload.target;
  const auto says_so = [&](const Mark& mark) {
    return mark.name == kUnservable && world.directory().systems[mark.system].name == target;
  };
  if (std::ranges::any_of(world.marks(), says_so)) return "calls " + target + ", which is asked for something that does not exist";
  const auto system = std::ranges::find(scenario.systems, target, &SystemPlan::name);
  if (system != scenario.systems.end() && lacks_voters(scenario, world, *system))
    return "calls " + target + ", whose working majority has learners, and too few voters";
  return {};
}

}  // namespace

HopelessClients hopeless_clients(const Scenario& scenario, const World& world, Time quiet) {
  HopelessClients out;
  const std::vector<ClientRequest> requests = client_requests(world);
  for (std::size_t n = 0; n < scenario.clients.size(); ++n) {
    const ClientPlan& group = scenario.clients[n];
    std::string why = trouble_of_target(scenario, world, group);
    if (why.empty() && only_gives_up(requests, group, quiet)) why = impatience_of(scenario, world, n);
    for (const NodeId client : group.members) {
      if (!why.empty() || is_held_off(world, client, group)) out.clients.insert(client);
    }
    if (!why.empty()) out.why = scenario.name_of(group.members.front()) + " " + why;
  }
  return out;
}

}  // namespace sim
