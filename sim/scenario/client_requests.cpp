#include "sim/scenario/client_requests.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/node/span_event.hpp"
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
      out.push_back({.client = observation.node, .began = observation.at, .ended = observation.at, .event = observation.event});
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

std::optional<Duration> time_to_finish(const std::vector<ClientRequest>& requests, const ClientPlan& group) {
  const std::vector<Duration> times = success_times(requests, group);
  if (times.empty()) return std::nullopt;
  // Of exponential service times, 99 % are below either figure. The first is the tighter one if the times are alike. The second
  // is if faults or queues have delayed many requests: these must not set the standard.
  constexpr std::int64_t kTimesNinthDecile = 3;
  constexpr std::int64_t kTimesLowerQuartile = 16;
  const auto capped = [](Duration time) { return std::min(time, Duration::longest() / kTimesLowerQuartile); };
  return std::min(capped(times[times.size() * 9 / 10]) * kTimesNinthDecile, capped(times[times.size() / 4]) * kTimesLowerQuartile);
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

std::set<EventId> refusals_in(const Run& run) {
  if (std::ranges::any_of(run.scenario().systems, runs_real_programs)) return {};
  Scenario same = run.scenario();
  same.swarm.operations = false;  // these choices are made
  same.swarm.settings.clear();
  Run again(same, run.world().seed(), {.claims = false, .history = false, .decisions = run.options().decisions});
  std::set<EventId> out;
  bool servers_refuse = false;  // otherwise a proxy does, which may be the very mistake
  while (again.step()) {
    const Step& step = again.world().last();
    bool passes_on = false;
    for (const SpanEvent& event : check::Told<SpanEvent>(again.world().told())) {
      if (event.status != "limited" && event.status != "rejected") continue;
      const bool heard = event.phase == SpanEvent::Phase::heard;
      if (heard && same.is_client(step.node)) out.insert(step.event);
      if (heard) passes_on = true;
      if (!passes_on) servers_refuse = true;
    }
  }
  if (!servers_refuse || again.world().trace_digest() != run.world().trace_digest()) return {};
  return out;
}

}  // namespace sim
