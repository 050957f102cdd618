#include "sim/scenario/client_requests.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/scenario/client_end.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

namespace {

/// The times that the successful requests of a group took, the shortest first.
std::vector<Duration> success_times(const std::vector<ClientRequest>& requests, const ClientPlan& group) {
  std::vector<Duration> out;
  for (const ClientRequest& request : requests) {
    const bool of_group = std::binary_search(group.members.begin(), group.members.end(), request.client);
    if (of_group && request.succeeded()) out.push_back(request.ended - request.began);
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<Duration> success_times_in(const Scenario& scenario, std::uint64_t seed, std::size_t group) {
  Run run(scenario, seed, {.claims = false, .history = false});
  run.finish();
  return success_times(client_requests(run.world()), scenario.clients[group]);
}

bool runs_real_programs(const SystemPlan& system) {
  return system.protocol->programs != nullptr && !system.protocol->programs(system.config).empty();
}

}  // namespace

std::vector<ClientRequest> client_requests(const World& world) {
  std::vector<ClientRequest> out;
  std::map<std::pair<NodeId, std::uint64_t>, std::size_t> open;  // by client and process: the place in `out`
  const CowLog<Observation>& seen = world.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& observation = seen.at(i);
    const std::optional<End> end = end_of(observation.what);
    if (!end) continue;
    const std::pair process(observation.node, end->process);
    if (end->begins) {
      open[process] = out.size();
      out.push_back({.client = observation.node,
                     .began = observation.at,
                     .ended = observation.at,
                     .event = observation.event,
                     .is_read = end->is_read});
    } else if (const auto found = open.find(process); found != open.end()) {
      out[found->second].ended = observation.at;
      out[found->second].outcome = end->outcome;
      out[found->second].event = observation.event;
      open.erase(found);
    }
  }
  for (const auto& [process, place] : open) {
    ClientRequest& request = out[place];
    const bool remembered = world.up(request.client) && world.since(request.client) <= request.began;
    if (remembered) request.ended = world.now();
  }
  return out;
}

std::uint64_t requests_in_flight(const World& world) {
  const std::vector<ClientRequest> requests = client_requests(world);
  const auto waits = [&](const ClientRequest& request) { return !request.outcome && request.ended == world.now(); };
  return static_cast<std::uint64_t>(std::count_if(requests.begin(), requests.end(), waits));
}

std::optional<Duration> time_if_clients_wait(const Scenario& scenario, std::uint64_t seed, std::size_t group) {
  // A real program would run twice, with all its effects.
  if (std::any_of(scenario.systems.begin(), scenario.systems.end(), runs_real_programs)) return std::nullopt;
  Scenario waiting = scenario;
  waiting.swarm = {};  // its choices are made
  waiting.plan.faults.clear();
  waiting.plan.nemesis = {};
  check::Workload& workload = waiting.clients[group].workload;
  workload.give_up_after = scenario.duration - Time{};
  std::vector<Duration> times = success_times_in(waiting, seed, group);
  Duration patience = scenario.clients[group].workload.give_up_after;
  if (times.empty()) {
    patience = std::min(patience, workload.retry_after);  // some clients accept only the answer to their newest attempt
    workload.retry_after = workload.give_up_after;
    times = success_times_in(waiting, seed, group);
  }
  // A single late answer may be a stall that has ended.
  constexpr std::size_t kEnough = 3;
  if (times.size() < kEnough || times.front() < patience) return std::nullopt;
  return times.front();
}

}  // namespace sim
