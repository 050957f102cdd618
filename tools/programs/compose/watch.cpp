#include "tools/programs/compose/watch.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sim::servers::compose {

namespace {

/// A container in a crash loop looks healthy between two crashes.
constexpr Duration kSettleTime = 5_s;

using Kind = Suffering::Kind;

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
    if (!server.conversations().goes_on(partner, partners, *repaired_, live_->now())) return subject + partner.lack();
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

std::vector<const PlannedService*> Watch::unheard() const {
  const auto is_target = [&](const Topic& topic) { return topic.system == target_->system; };
  const auto is_connected = [&](NodeId node) {
    return std::ranges::any_of(live_->server(node).open_connections(live_->world().directory()), is_target);
  };
  std::vector<const PlannedService*> services;
  for (const PlannedService& service : plan_->services) {
    const Habits& habits = service.habits;
    const bool is_judged =
        habits.reached.contains(target_->system) || std::ranges::any_of(habits.partners, is_target, &Partner::topic);
    if (is_judged || !service.needs(*target_)) continue;
    if (std::ranges::none_of(live_->nodes(service), is_connected)) services.push_back(&service);
  }
  return services;
}

}  // namespace sim::servers::compose
