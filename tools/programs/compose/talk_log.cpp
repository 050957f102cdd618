#include "tools/programs/compose/talk_log.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "sim/core/ascii.hpp"

namespace sim::servers::compose {

namespace {

constexpr std::int64_t kMinBeats = 3;
/// Rarer talk is a periodic job's. AMQP's heartbeats come each 30 s.
constexpr Duration kMaxPause = 40_s;

std::int64_t count_since(const std::vector<Time>& times, Time since) {
  return times.end() - std::ranges::lower_bound(times, since);
}

/// In whole seconds, and with the pauses at both ends.
Duration longest_pause(const std::vector<Time>& beats, Time from, Time until) {
  Duration longest{};
  Time previous = from;
  for (auto beat = std::ranges::lower_bound(beats, from); beat != beats.end(); ++beat) {
    longest = std::max(longest, *beat - previous);
    previous = *beat;
  }
  longest = std::max(longest, until - previous);
  return 1_s * std::max<std::int64_t>(1, (longest + 500_ms).ns / (1_s).ns);
}

/// Other commands follow from the work, which may run out.
bool asks_for_work(const Topic& topic) {
  constexpr std::array kWords{"pop", "move", "xread", "reserve", "fetch", "select"};
  const std::string command = ascii::to_lower(topic.says);
  return std::ranges::any_of(kWords, [&](const char* word) { return command.find(word) != std::string::npos; });
}

bool are_twins(const Server& one, const Server& other) {
  const auto program = [](const Server& server) {
    return std::tie(server.config().image_id, server.config().cmd, server.config().command);
  };
  return program(one) == program(other) && one.runs() == other.runs() && one.listens() == other.listens();
}

}  // namespace

void TalkLog::note(const Plan& plan, const LiveRun& live) {
  for (const PlannedService& service : plan.services) {
    for (const NodeId node : live.nodes(service)) {
      std::map<Topic, Talk>& talks = talks_[node];
      for (const auto& [topic, activity] : live.server(node).conversations().all()) {
        if (!topic.says.empty() && topic.says != kSubscription && !asks_for_work(topic)) continue;
        Talk& talk = talks[topic];
        if (activity.count != talk.last.count) talk.beats.push_back(activity.beats.back());
        if (activity.for_requests != talk.last.for_requests) talk.for_requests.push_back(live.now());
        talk.last = activity;
      }
    }
  }
}

std::vector<Partner> TalkLog::steady_partners(const LiveRun& live, NodeId node, Time settled) const {
  const Server& server = live.server(node);
  if (!server.runs() || server.restarts() > 0) return {};
  // A server's rare talk may be the heartbeat of a pool, which connects again when it is needed.
  const Duration max_pause = std::min(server.listens() ? Partner::kMaxBriskPause : kMaxPause, (live.now() - settled) / kMinBeats);
  std::vector<Partner> partners;
  for (const auto& [topic, talk] : talks_.at(node)) {
    const std::int64_t beats = count_since(talk.beats, settled);
    // The answers show whether it still talks for requests. And in a cluster, a change of roles changes who talks to whom.
    const bool is_for_requests = count_since(talk.for_requests, settled) * 2 >= beats;
    const bool is_peer = std::ranges::count(server.listeners(), topic.port, &kernel::Endpoint::port) > 0;
    const Duration every = longest_pause(talk.beats, settled, live.now());
    if (beats >= kMinBeats && every <= max_pause && !is_for_requests && !is_peer)
      partners.push_back({.topic = topic, .every = every});
  }
  return partners;
}

// A job has talked to that server, and only one service still does. So a fault may take all work away from it.
bool TalkLog::lives_on_backlog(const Plan& plan, const LiveRun& live, const Observed& observed, const Topic& topic,
                               Time settled) const {
  const Topic server{.system = topic.system, .port = topic.port};
  bool has_job = false;
  std::int64_t talkers = 0;
  for (const PlannedService& service : plan.services) {
    if (live.nodes(service).empty()) continue;
    const std::map<Topic, Talk>& talks = talks_.at(live.nodes(service).front());
    if (!talks.contains(server)) continue;
    if (service.is_job || observed.finished.contains(service.name)) {
      has_job = true;
    } else if (count_since(talks.at(server).beats, settled) >= kMinBeats) {
      ++talkers;
    }
  }
  return has_job && talkers == 1;
}

// Replicas may take turns, and so may services that run the same program. So only what all of them do counts.
std::vector<Partner> TalkLog::common_partners(const Plan& plan, const LiveRun& live, NodeId node, Time settled) const {
  std::vector<Partner> partners = steady_partners(live, node, settled);
  for (const PlannedService& service : plan.services) {
    for (const NodeId other : live.nodes(service)) {
      const bool is_replica = std::ranges::count(live.nodes(service), node) > 0;
      if (!is_replica && !are_twins(live.server(node), live.server(other))) continue;
      const std::vector<Partner> its = steady_partners(live, other, settled);
      // A twin with other variables may have another job, in which it never meets that server.
      const auto lacks = [&](const Partner& partner) {
        const bool knows_server =
            is_replica || talks_.at(other).contains({.system = partner.topic.system, .port = partner.topic.port});
        return knows_server && std::ranges::count(its, partner.topic, &Partner::topic) == 0;
      };
      std::erase_if(partners, lacks);
      for (Partner& partner : partners) {
        if (const auto same = std::ranges::find(its, partner.topic, &Partner::topic); same != its.end())
          partner.every = std::max(partner.every, same->every);
      }
    }
  }
  return partners;
}

void TalkLog::describe(const Plan& plan, const LiveRun& live, Time settled, Observed& observed) const {
  for (const PlannedService& service : plan.services) {
    if (live.nodes(service).empty()) continue;
    Habits& habits = observed.habits[service.name];
    habits.partners = common_partners(plan, live, live.nodes(service).front(), settled);
    for (const NodeId node : live.nodes(service)) {
      for (const auto& [topic, talk] : talks_.at(node)) {
        habits.contacted.insert(topic.system);
        if (count_since(talk.for_requests, settled) > 0) habits.reached.insert(topic.system);
      }
      habits.connected.merge(live.server(node).open_connections(live.world().directory()));
    }
    const auto has_backlog = [&](const Partner& partner) { return lives_on_backlog(plan, live, observed, partner.topic, settled); };
    if (std::ranges::any_of(habits.partners, has_backlog))
      std::erase_if(habits.partners,
                    [&](const Partner& partner) { return !asks_for_work(partner.topic) || !has_backlog(partner); });
  }
}

}  // namespace sim::servers::compose
