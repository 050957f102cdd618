#include "tools/programs/compose/watch.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sim::servers::compose {

namespace {

/// A container in a crash loop looks healthy between two crashes.
constexpr Duration kSettleTime = 5_s;

using Kind = Suffering::Kind;

/// Whether its regular talk or its answers would change if it could not use that server.
bool shows_use(const PlannedService& client, const PlannedService& server) {
  const auto is_server = [&](const Partner& partner) { return partner.topic.system == server.system; };
  return client.habits.reached.contains(server.system) || std::ranges::any_of(client.habits.partners, is_server);
}

}  // namespace

Watch::Watch(const Plan& plan, const LiveRun& live, const PlannedService* target)
    : plan_(&plan), live_(&live), target_(target), began_(live.now()) {
  for (const auto& [request, answers] : live.answers()) answers_seen_[request] = answers.size();
}

void Watch::note(const PlannedService& service, Kind kind, const std::string& what, Time began) {
  const Suffering first{.service = service.name, .kind = kind, .began = std::max(began, began_)};
  Suffering& suffering = sufferings_.try_emplace({service.name, kind}, first).first->second;
  suffering.what = what;
  suffering.ended = live_->now();
}

void Watch::look_at_node(const PlannedService& service, NodeId node) {
  const Server& server = live_->server(node);
  const Time now = live_->now();
  if (server.fatal_failure()) {
    const std::string& what = server.fatal_failure()->what;
    return note(service, Kind::ended, what.substr(what.find(' ') + 1), now);
  }
  if (server.has_finished() && service.must_run_on) {
    has_lost_service_ = true;
    return note(service, Kind::ended, "exited with code 0", now);
  }
  if (server.last_end() && !server.runs()) note(service, Kind::ended, server.last_end()->what + " and was restarted", now);
  if (&service == target_ && !repaired_) return;
  if (server.health().status() == HealthMonitor::Status::unhealthy && server.health().failing_streak() > 0)
    note(service, Kind::unhealthy, "unhealthy", now);
  for (const Partner& partner : service.habits.partners) {
    const auto talk = server.conversations().all().find(partner.topic);
    Time last = talk == server.conversations().all().end() ? began_ : talk->second.beats.back();
    if (&service == target_) last = std::max(last, *repaired_);
    if (now - last > partner.every * 2 + 1_s) note(service, Kind::silent, "silent towards " + partner.topic.system, last);
  }
}

std::string Watch::lack_of_node(const PlannedService& service, NodeId node) const {
  const Server& server = live_->server(node);
  if (server.fatal_failure()) return server.fatal_failure()->what;
  if (server.has_finished()) return service.must_run_on ? service.name + " has ended" : "";
  const std::string subject = service.name + " ";
  if (server.last_end()) return subject + server.last_end()->what;
  if (const std::optional<Unready> unready = server.why_not_ready(*repaired_)) return subject + unready->predicate;
  if (server.health().failing_streak() > 0) return subject + "does not pass its health check";
  if (service.listens && !server.listens()) return subject + "does not listen";
  const std::vector<Partner>& partners = service.habits.partners;
  for (const Partner& partner : partners) {
    if (server.conversations().going_on(partner, partners, *repaired_, live_->now()) == nullptr) return subject + partner.lack();
  }
  return {};
}

void Watch::look_at_answers(const PlannedService& service, const PlannedRequest& planned) {
  const std::string request = name_of(planned);
  const auto is_good = [&](const Answer& answer) {
    const auto accepts = [&](const PlannedRequest& twin) {
      return name_of(twin) == request && twin.request.accepts(answer.status);
    };
    return answer.status != 0 && std::ranges::any_of(plan_->traffic.requests, accepts);
  };
  const auto found = live_->answers().find(request);
  const std::span<const Answer> answers = found == live_->answers().end() ? std::span<const Answer>() : found->second;
  bool has_failed = false;
  for (const Answer& answer : answers.subspan(answers_seen_[request])) {
    if (is_good(answer)) continue;
    note(service, Kind::not_served, answer.text(), answer.began);
    has_failed = true;
  }
  answers_seen_[request] = answers.size();
  const bool is_served = repaired_ && !answers.empty() && answers.back().began >= *repaired_ && is_good(answers.back());
  if (is_served && !has_failed) return;
  lacked_at_ = live_->now();
  lack_ = fmt::format("{} gets {}", request, answers.empty() ? "no answer" : answers.back().text());
}

void Watch::look() {
  for (const PlannedService& service : plan_->services) {
    for (const PlannedRequest& planned : plan_->traffic.requests) {
      if (planned.system == service.system) look_at_answers(service, planned);
    }
    for (const NodeId node : live_->nodes(service)) {
      if (live_->world().up(node)) look_at_node(service, node);
      std::string lack = repaired_ ? lack_of_node(service, node) : "";
      if (lack.empty()) continue;
      lacked_at_ = live_->now();
      lack_ = std::move(lack);
    }
  }
}

bool Watch::has_recovered() const { return repaired_ && live_->now() - std::max(lacked_at_, *repaired_) >= kSettleTime; }

std::vector<Suffering> Watch::sufferings() const {
  std::vector<Suffering> out;
  for (const auto& [key, suffering] : sufferings_) {
    if (out.empty() || out.back().service != suffering.service) out.push_back(suffering);
  }
  return out;
}

std::set<Topic> Watch::connections_of(const PlannedService& service) const {
  std::set<Topic> topics;
  for (const NodeId node : live_->nodes(service)) topics.merge(live_->server(node).open_connections(live_->world().directory()));
  return topics;
}

// Where its talk or a request shows that it still uses the target, only a subscription matters.
std::optional<Topic> Watch::lost_connection(const PlannedService& client) const {
  const std::set<Topic> open = connections_of(client);
  for (const Topic& topic : client.habits.connected) {
    const bool matters = topic.says == kSubscription || !shows_use(client, *target_);
    if (topic.system == target_->system && matters && !open.contains(topic)) return topic;
  }
  return std::nullopt;
}

bool Watch::lacks_connection() const {
  return std::ranges::any_of(plan_->services,
                             [&](const PlannedService& client) { return client.needs(*target_) && lost_connection(client); });
}

std::string Watch::doubt_about(const PlannedService& client) const {
  const std::string& server = target_->name;
  const std::vector<Partner>& partners = client.habits.partners;
  for (const Partner& partner : partners) {
    const Conversations& talk = live_->server(live_->nodes(client).front()).conversations();
    const Topic* const now = talk.going_on(partner, partners, *repaired_, live_->now());
    if (partner.topic.system == target_->system && now != nullptr && now->system != target_->system)
      return fmt::format("{} talks to {} in place of {}. If that is no failover, a test would show it", client.name, now->system,
                         server);
  }
  const std::optional<Topic> lost = lost_connection(client);
  if (lost && lost->says == kSubscription)
    return fmt::format("{} has not subscribed at {} again. Regular messages for it would decide", client.name, server);
  const bool is_connected = std::ranges::count(connections_of(client), target_->system, &Topic::system) > 0;
  if (!lost && (is_connected || shows_use(client, *target_))) return {};
  return fmt::format("{0} has {1} to {2}. A request that needs {2} would decide", client.name,
                     lost ? "not reconnected" : "no connection", server);
}

std::vector<std::string> Watch::doubts() const {
  std::vector<std::string> sentences;
  for (const PlannedService& client : plan_->services) {
    std::string doubt = client.needs(*target_) && !live_->nodes(client).empty() ? doubt_about(client) : "";
    if (!doubt.empty()) sentences.push_back(std::move(doubt));
  }
  const Habits& habits = target_->habits;
  const bool has_healthcheck = live_->server(live_->nodes(*target_).front()).config().has_healthcheck();
  const bool is_connected = !connections_of(*target_).empty();
  if (!target_->listens && !habits.is_served && !has_healthcheck && habits.partners.empty() && !is_connected)
    sentences.push_back(target_->name + " runs, but shows no sign of work. A health check would decide");
  return sentences;
}

}  // namespace sim::servers::compose
