#include "tools/programs/compose/survey.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/compose/talk_log.hpp"
#include "tools/programs/compose/usual_answers.hpp"

namespace sim::servers::compose {

namespace {

/// From the last sign of progress. It also bounds the wait for a port that is never used.
constexpr Duration kMaxWait = 120_s;
/// How long the application is watched once it has started: long enough for three rare heartbeats, or just for the requests.
constexpr Duration kLongWatch = 120_s;
constexpr Duration kShortWatch = 20_s;
/// A test without the nemesis starts soon, so it waits only for jobs that end so soon after all services are ready.
constexpr Duration kQuickJob = 5_s;

/// When all nodes of a service had first reached that state.
struct Stages {
  std::optional<Time> ready{};
  std::optional<Time> listening{};
  std::optional<Time> uses_port{};  ///< one that it declares, also on loopback alone
  std::optional<Time> finished{};
  std::optional<Time> set_up{};
};

/// Its services count as ready without their ports, so that an unused port stops nothing. Databases have a real first start.
Value survey_scenario(Plan plan, const Traffic& traffic, const cli::SweepOptions& sweep) {
  for (std::size_t i = 0; i < plan.services.size(); ++i) {
    Value& system = tree::list_at(plan.scenario, "systems")[i];
    if (plan.services[i].retries_only_after_faults) tree::erase(system, "config/retry");
    tree::erase(system, "config/listens");
    tree::erase(system, "config/published");
    if (tree::text(system, "config/reuse") == "first-start") tree::erase(system, "config/reuse");
  }
  plan.scenario = with_traffic(plan.scenario, traffic);
  return without_test(plan, sweep);
}

class Surveyor {
 public:
  Surveyor(const Plan& plan, const cli::TestOptions& options, LiveRun& live)
      : plan_(&plan), live_(&live), is_brief_(options.no_nemesis), stages_(plan.services.size()) {}

  void run() {
    const cli::Waiting waiting("starting the services, and watching them without faults");
    while (!live_->has_failed() && live_->now() < end()) {
      live_->tick();
      talks_.note(*plan_, *live_);
      for (std::size_t i = 0; i < stages_.size(); ++i) note_stages(i);
    }
  }

  /// The services that have ended, are not ready, or listen only on loopback.
  std::set<std::string> failed() const {
    std::set<std::string> names;
    for (std::size_t i = 0; i < stages_.size(); ++i) {
      const auto is_unwell = [&](NodeId node) { return live_->server(node).why_not_ready({}) || live_->server(node).last_end(); };
      const bool is_unreachable = declares_port(i) && stages_[i].uses_port && !still_listens(i);
      if (is_unreachable || std::ranges::any_of(live_->nodes(plan_->services[i]), is_unwell)) names.insert(plan_->services[i].name);
    }
    return names;
  }
  bool is_sound() const { return !live_->has_failed() && failed().empty(); }

  /// From then on, what the application does is what it usually does.
  Time settled() const { return std::min(started() + (live_->now() - started()) / 6, live_->now()); }

  Observed observed() const {
    Observed out{.start = started() - Time{}};
    for (std::size_t i = 0; i < stages_.size(); ++i) {
      const std::string& name = plan_->services[i].name;
      const Stages& reached = stages_[i];
      if (is_job(reached)) out.finished.insert(name);
      if (reached.listening && !reached.finished && still_listens(i)) out.listening.insert(name);
      out.habits[name] = {.may_finish = reached.finished || !is_sound(),
                          .ignores_ports = is_sound() && declares_port(i) && !reached.uses_port,
                          .reports_setup = reached.set_up.has_value()};
    }
    talks_.describe(*plan_, *live_, settled(), out);
    if (is_sound()) return out;
    for (auto& [name, habits] : out.habits) habits.partners.clear();
    return out;
  }

 private:
  const Value& config(std::size_t i) const { return tree::at(tree::items(plan_->scenario, "systems")[i], "config"); }
  bool declares_port(std::size_t i) const { return tree::flag(config(i), "listens"); }
  bool still_listens(std::size_t i) const {
    return std::ranges::all_of(live_->nodes(plan_->services[i]), [&](NodeId node) { return live_->server(node).listens(); });
  }

  void note_stages(std::size_t i) {
    const std::span<const NodeId> nodes = live_->nodes(plan_->services[i]);
    const auto note = [&](std::optional<Time>& stage, const auto& has_reached) {
      const auto has = [&](NodeId node) { return has_reached(live_->server(node)); };
      if (!stage && !nodes.empty() && std::ranges::all_of(nodes, has)) stage = live_->now();
    };
    const Value::List& published = tree::items(config(i), "published");
    const auto is_declared = [&](kernel::Endpoint listener) {
      return published.empty() || std::ranges::count(published, Value(std::to_string(listener.port))) > 0;
    };
    Stages& reached = stages_[i];
    note(reached.ready, [](const Server& server) { return !server.why_not_ready({}); });
    note(reached.listening, [](const Server& server) { return server.listens(); });
    note(reached.uses_port, [&](const Server& server) { return std::ranges::any_of(server.listeners(), is_declared); });
    note(reached.finished, [](const Server& server) { return server.has_finished(); });
    note(reached.set_up, [](const Server& server) { return server.has_completed_setup(); });
  }

  Time last_ready() const {
    Time last{};
    for (const Stages& reached : stages_) last = std::max(last, reached.ready.value_or(Time{}));
    return last;
  }

  bool is_job(const Stages& reached) const {
    return reached.finished && (!is_brief_ || *reached.finished <= last_ready() + kQuickJob);
  }

  Time started() const {
    Time last = last_ready();
    for (std::size_t i = 0; i < stages_.size(); ++i) {
      const Stages& reached = stages_[i];
      last = std::max({last, reached.listening.value_or(Time{}), reached.set_up.value_or(Time{})});
      if (declares_port(i)) last = std::max(last, reached.uses_port.value_or(Time{}));
      if (is_job(reached)) last = std::max(last, *reached.finished);
    }
    return last;
  }

  Time end() const {
    Duration wait = is_brief_ ? kShortWatch : kLongWatch;
    for (std::size_t i = 0; i < stages_.size(); ++i) {
      const Stages& reached = stages_[i];
      for (const NodeId node : live_->nodes(plan_->services[i])) {
        const Config& own = live_->server(node).config();
        if (!reached.ready) wait = std::max(wait, kMaxWait + own.health_start_period + own.health_interval);
        if (declares_port(i) && !reached.uses_port) wait = std::max(wait, kMaxWait);
      }
    }
    return started() + wait;
  }

  const Plan* plan_;
  LiveRun* live_;
  bool is_brief_;
  std::vector<Stages> stages_;  // as the plan's services
  TalkLog talks_;
};

}  // namespace

std::optional<Survey> survey(const Plan& plan, const cli::TestOptions& options, std::uint64_t seed, const Registry& registry) {
  Traffic traffic = plan.traffic;
  for (;;) {
    std::unique_ptr<LiveRun> live = LiveRun::open(survey_scenario(plan, traffic, options.sweep), options.sweep, seed, registry);
    if (!live) return std::nullopt;
    Surveyor surveyor(plan, options, *live);
    surveyor.run();
    Survey out{.observed = surveyor.observed()};
    const UsualAnswers usual(*live, surveyor.settled());
    if (drop_harmful_links(traffic, usual, surveyor.failed())) continue;
    if (drop_harmful_probes(traffic, usual, out.observed, surveyor.failed())) continue;
    out.traffic = with_usual_answers(std::move(traffic), usual, plan, *live);
    for (const PlannedRequest& planned : out.traffic.requests) {
      Habits& habits = out.observed.habits[planned.service];
      habits.is_served = habits.is_served || usual.of(planned).speaks_http;
      if (!usual.of(planned).was_accepted) habits.ignores_ports = false;  // the user has named it, and so needs that port
    }
    if (surveyor.is_sound() && serves_all(out.traffic, usual)) out.live = std::move(live);
    return out;
  }
}

}  // namespace sim::servers::compose
