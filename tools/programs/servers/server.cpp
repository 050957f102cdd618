#include "tools/programs/servers/server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>

#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/servers/container.hpp"
#include "tools/programs/servers/installation.hpp"
#include "tools/programs/servers/unused_settings.hpp"

namespace sim::servers {

namespace {

constexpr Duration kRestartAfter = 1_s;
constexpr Duration kSettles = 5_s;

ReadyPorts ready_ports(const Config& config) { return {.port = config.port, .published = config.published}; }

}  // namespace

std::vector<std::string> Server::awaited(const Ctx& ctx) const {
  return ctx.saved<PersistentState>().installed ? std::vector<std::string>() : config_.depends_on;
}

void Server::on(Ctx& ctx, const SyncDue&) {
  order(guest::order::SyncAll{});
  step(ctx);
}

void Server::remark_on_settings(Ctx& ctx) const {
  const auto system = roster_.settings.find(ctx.group());
  const Config of_system = system == roster_.settings.end() ? config_ : completed(config_in(system->second));
  for (const std::string& predicate : unused_settings(config_, of_system)) remark(ctx, predicate);
}

void Server::begin(Ctx& ctx) {
  remark_on_settings(ctx);
  for (const std::string& entry : config_.talks_to) partners_.push_back(partner_in(entry).value());
  if (const Time due = Time{} + config_.sync_at; ctx.steady_now() < due) ctx.set_timer(SyncDue{}, due - ctx.steady_now());
  if (ctx.saved<PersistentState>().installed) return installed(ctx);
  // No trap strikes in a setup, so a seed loses none by reusing that.
  const bool is_aimed_at = config_.reuse == Reuse::first_start && has_crash_trap(ctx);
  if (const Installation* reused = is_aimed_at ? nullptr : installation(ctx)) {
    load(ctx, *reused);
    ctx.note("it reuses the disk of its " + enum_name(config_.reuse));
    role_.clear();  // that of the reused log
    running_.insert(Task::setup);
    return ctx.set_timer(Installed{}, reused->setup_takes + reused->first_start_takes);
  }
  if (config_.setup.empty()) return installed(ctx);
  launch(ctx, Task::setup);
}

const Installation* Server::installation(Ctx& ctx) const {
  // A node that has lost its disk must not get the same random ids again: its peers may fail on new ones.
  if (config_.reuse == Reuse::nothing || !is_first_life()) return nullptr;
  // A container's address depends on the seed.
  const auto start_without_address = [&](Task task) {
    guest::Order start = start_order(ctx, task);
    if (config_.is_docker())
      std::erase_if(std::get<guest::order::Start>(start).environment,
                    [](const std::string& variable) { return variable.starts_with("ADDRESS="); });
    return start;
  };
  Recipe recipe{.boot = boot_order_alone(ctx), .cpu_seconds = config_.cpu_seconds};
  if (!config_.setup.empty()) recipe.setup = start_without_address(Task::setup);
  if (config_.reuse == Reuse::first_start) {
    recipe.server = start_without_address(Task::server);
    if (config_.has_healthcheck()) recipe.healthcheck = start_without_address(Task::healthcheck);
    recipe.stop = stop_order();
    recipe.ports = ready_ports(config_);
  }
  return installation_of(recipe, context());
}

int Server::snapshot(Ctx& ctx) const {
  const Installation* const reused = installation(ctx);
  return reused == nullptr ? -1 : reused->snapshot.get();
}

void Server::on(Ctx& ctx, const Installed&) {
  running_.erase(Task::setup);
  installed(ctx);
  // The health checks keep the times that they would have after a real first start.
  const Duration first_start_takes = installation(ctx)->first_start_takes;
  health_ = HealthMonitor(ctx.steady_now() - first_start_takes);
  const Duration pause = config_.is_docker() ? health_.pause(config_, ctx.steady_now()) : config_.probe_every;
  if (config_.has_healthcheck()) ctx.set_timer(Start{Task::healthcheck}, pause - Duration{first_start_takes.ns % pause.ns});
  step(ctx);
}

void Server::installed(Ctx& ctx) {
  auto state = ctx.saved<PersistentState>();
  state.installed = true;
  keep(ctx, std::move(state));
  begin_life();
  last_disk_error_.reset();
  attach(ctx);
  started_at_ = ctx.steady_now();
  health_ = HealthMonitor(started_at_);
  is_between_runs_ = false;
  launch(ctx, Task::server);
  if (config_.is_docker() && last_end_) ctx.set_timer(Settled{}, kSettles);
  const Duration first_check = config_.is_docker() ? health_.pause(config_, started_at_) : config_.probe_every;
  if (config_.has_healthcheck()) ctx.set_timer(Start{Task::healthcheck}, first_check);
  if (config_.test_cases && config_.on_exit == OnExit::done)
    ctx.set_timer(TestOverdue{}, std::max(schedule().end - 1_us, ctx.steady_now()) - ctx.steady_now());
  if (!config_.role.empty()) ctx.set_timer(Start{Task::role}, config_.probe_every);
}

guest::Order Server::start_order(const Ctx& ctx, Task task) const {
  const std::map<Task, const std::string*> lines{{Task::setup, &config_.setup},
                                                 {Task::server, &config_.command},
                                                 {Task::healthcheck, &config_.healthcheck},
                                                 {Task::role, &config_.role}};
  if (!lines.at(task)->empty())
    return guest::order::Start{.task = task, .line = *lines.at(task), .environment = make_environment(ctx)};
  // To the programs of an image, names such as NODE and ADDRESS may mean something else.
  guest::order::Start start{.task = task, .environment = make_environment(ctx, !config_.has_image()), .arguments = config_.cmd};
  if (task != Task::server) start.arguments.assign(config_.healthcheck_test.begin() + 1, config_.healthcheck_test.end());
  return start;
}

guest::Order Server::stop_order() const {
  const std::optional<int> signal = signal_named(config_.stop_signal);
  if (!signal) return guest::order::Signal{.task = Task::server, .signal = SIGTERM};
  return guest::order::Stop{.signal = *signal, .is_init = (config_.has_image() || config_.is_docker()) && !config_.init};
}

void Server::launch(Ctx& ctx, Task task) {
  if (is_paused_) put_off_.insert(task);
  const bool lacks_container = config_.is_docker() && task != Task::setup && task != Task::server && !runs();
  if (stopping_ || is_paused_ || lacks_container || !running_.insert(task).second) return;
  order(start_order(ctx, task));
  if (task != Task::healthcheck) return;
  check_began_ = ctx.steady_now();
  ctx.set_timer(Overdue{}, healthcheck_timeout());
}

void Server::on(Ctx& ctx, NodeId, const own_kernel::Paused& news) {
  is_paused_ = news.is_paused;
  is_in_first_start_ = false;
  if (!is_awake()) return;
  order(guest::order::SetPaused{is_paused_});
  if (is_paused_) {
    ctx.cancel_timer(Overdue{});
    health_.note_pause();
    return step(ctx);
  }
  // Docker begins a new interval.
  if (config_.is_docker()) put_off_.erase(Task::healthcheck);
  for (const Task task : std::exchange(put_off_, {})) launch(ctx, task);
  if (running_.contains(Task::healthcheck)) {
    ctx.set_timer(Overdue{}, healthcheck_timeout());
  } else if (config_.is_docker() && config_.has_healthcheck()) {
    ctx.set_timer(Start{Task::healthcheck}, health_.pause(config_, ctx.steady_now()));
  }
  step(ctx);
}

void Server::on(Ctx& ctx, const Overdue&) {
  ctx.note("the health check is killed after " + to_text(healthcheck_timeout()));
  order(guest::order::Signal{.task = Task::healthcheck, .signal = SIGKILL});
  step(ctx);
}

// Its own faults put off the bound of service-returns, so that claim cannot limit a test.
void Server::on(Ctx& ctx, const TestOverdue&) {
  if (!done_)
    fail(ctx, kTestPasses, "has not finished its test when the run ends. If it needs longer, raise --test-timeout or the duration");
}

// A check that has not passed yet is repeated anyway.
void Server::check_again(Ctx& ctx) {
  if (config_.is_docker()) repaired_at_ = ctx.steady_now();
  if (!healthy_at_ || config_.is_docker()) return;
  healthy_at_.reset();
  ctx.set_timer(Start{Task::healthcheck}, {});
}

void Server::on(Ctx& ctx, const Start& timer) {
  if (timer.task == Task::server) {
    if (!may_attach(ctx)) return ctx.set_timer(timer, kRestartAfter);
    installed(ctx);
  } else {
    launch(ctx, timer.task);
  }
  step(ctx);
}

bool Server::is_awaited_by(const Ctx& ctx, NodeId node) const {
  return config_.is_docker() && roster_.settings.contains(ctx.group_of(node));
}

// Compose gives up on a dependency that is unhealthy, and knows nothing of `setup_complete`.
void Server::on(Ctx& ctx, NodeId from, const AreYouReady&) {
  const bool is_for_compose = is_awaited_by(ctx, from);
  const bool is_ready = is_for_compose ? !why_not_serving({}) : !why_not_ready({});
  if (is_ready && !is_paused_) ctx.send_at_once(from, Ready{});
  if (!is_for_compose || !is_first_life() || !is_in_first_start_ || health_.status() != HealthMonitor::Status::unhealthy) return;
  Failure found = failure(FailureKind::unhealthy, fmt::format("is unhealthy, so Compose gives up on {}", ctx.group_of(from)));
  found.circumstances.push_back(fmt::format(
      "{} health checks in a row have failed. If it only needs longer, give it a start_period", health_.failing_streak()));
  fail(ctx, kKeepsRunning, std::move(found));
}

void Server::on(Ctx& ctx, NodeId, const Stopping&) {
  stopping_ = true;
  if (!runs()) return ctx.exit();
  order(stop_order());
  if (config_.is_docker()) ctx.set_timer(GraceOver{}, config_.stop_grace_period);
  step(ctx);
}

void Server::on(Ctx& ctx, const GraceOver&) {
  constexpr std::int32_t kKilled = 128 + SIGKILL;
  ctx.note("it is killed after its grace period of " + to_text(config_.stop_grace_period));
  ctx.exit(kKilled);
}

std::optional<Partner> Server::lost_partner(Time now) const {
  const auto is_lost = [&](const Partner& partner) {
    return conversations().going_on(partner, partners_, quiet_from(), now) == nullptr;
  };
  const auto lost = std::ranges::find_if(partners_, is_lost);
  return lost == partners_.end() || done_ ? std::nullopt : std::optional(*lost);
}

std::optional<Unready> Server::why_not_ready(Time since) const {
  const bool has_started = runs() && !running_.contains(Task::setup) && config_.on_exit != OnExit::done;
  if (has_started && config_.setup_complete && !has_completed_setup_) return Unready{"has not reported that its setup is complete"};
  return why_not_serving(since);
}

std::optional<Unready> Server::why_not_serving(Time since) const {
  if (done_ || is_between_runs_) return {};
  if (running_.contains(Task::setup)) return Unready{"has not finished its setup"};
  if (!runs()) return Unready{"does not run"};
  if (config_.on_exit == OnExit::done) return Unready{"has not ended"};
  if (config_.port != 0 && !listens_) return Unready{fmt::format("does not listen on port {}", config_.port)};
  if (config_.listens && !listens_) {
    const std::string ports = config_.published.empty() ? "any port" : fmt::format("port {}", fmt::join(config_.published, " or "));
    return Unready{"does not listen on " + ports + " for other nodes"};
  }
  const bool is_unhealthy = config_.is_docker() && health_.status() != HealthMonitor::Status::healthy;
  if (config_.has_healthcheck() && (!healthy_at_ || *healthy_at_ < since || is_unhealthy))
    return Unready{"does not pass its health check", FailureKind::unhealthy};
  return {};
}

void Server::read_log(const std::string& line) {
  for (const std::string& entry : config_.role_lines) {
    const std::size_t equals = entry.find('=');
    if (line.find(std::string_view(entry).substr(equals + 1)) != std::string::npos) role_ = entry.substr(0, equals);
  }
}

void Server::hear(Ctx& ctx, const guest::event::Listening& listening) {
  listens_ = listens_ || ready_ports(config_).include(listening.at);
  listeners_.push_back(listening.at);
  share_listeners(ctx, listeners_);
}

void Server::hear(Ctx& ctx, const guest::event::StoppedListening& stopped) {
  listens_ = ready_ports(config_).include_any(stopped.remaining);
  listeners_ = stopped.remaining;
  share_listeners(ctx, listeners_);
}

void Server::hear(Ctx&, const guest::event::Output& output) { role_ = guest::clipped(output.line, 40); }

void Server::hear(Ctx& ctx, const guest::event::Exited& exited) {
  running_.erase(exited.task);
  const bool succeeded = exited.wait_status == 0;
  switch (exited.task) {
    case Task::setup:
      if (!succeeded) return fail(ctx, kKeepsRunning, exit_failure(ctx, "has a setup that ", exited.wait_status));
      order(guest::order::SyncAll{});
      return installed(ctx);
    case Task::server: return server_ended(ctx, exited);
    case Task::healthcheck: return healthcheck_ended(ctx, succeeded);
    case Task::role: return ctx.set_timer(Start{Task::role}, config_.probe_every);
    default: return command_ended(ctx, exited);
  }
}

void Server::healthcheck_ended(Ctx& ctx, bool has_passed) {
  const Time now = ctx.steady_now();
  ctx.cancel_timer(Overdue{});
  if (has_passed) {
    healthy_at_ = now;
    is_in_first_start_ = false;
  }
  if (config_.is_docker()) {
    const HealthMonitor::Status before = health_.status();
    health_.note_check(config_, check_began_, has_passed);
    if (health_.status() != before && runs()) ctx.note(has_passed ? "it is healthy" : "it is unhealthy");
    return ctx.set_timer(Start{Task::healthcheck}, health_.pause(config_, now));
  }
  // It is asked until it passes: after each start, and when the faults have stopped.
  if (!has_passed) return ctx.set_timer(Start{Task::healthcheck}, config_.probe_every);
  if (now < schedule().quiet) ctx.set_timer(Start{Task::healthcheck}, schedule().quiet - now);
}

void Server::restart(Ctx& ctx, int wait_status, bool is_by_policy) {
  const bool is_periodic_job = wait_status == 0 && !config_.says_when_ready();
  if (!is_periodic_job) last_end_ = server_failure(ctx, wait_status);
  // service-returns names it, like any other container that stays down.
  if (is_by_policy && config_.max_restarts != 0 && restarts() == config_.max_restarts) {
    is_given_up_ = true;
    last_end_->circumstances.push_back(fmt::format("its restart policy allows {} restarts", restarts()));
    return ctx.cancel_timer(Settled{});
  }
  ctx.note("the server " + guest::end_by_status(wait_status) + ", and is restarted");
  ctx.mark("restarted");
  if (!is_periodic_job) {
    if (config_.is_docker()) {
      ctx.cancel_timer(Settled{});  // its next start sets it, after the back-off
    } else {
      ctx.set_timer(Settled{}, kSettles);
    }
    const char* const excuse = is_by_policy ? "which its settings allow" : "since its disk had failed earlier";
    if (!may_stop(ctx)) remark(ctx, guest::end_by_status(wait_status) + " by itself, and was restarted, " + excuse);
  }
  is_between_runs_ = is_periodic_job && config_.is_docker();
  const bool backs_off = config_.is_docker() && is_by_policy && !config_.retry;
  ctx.set_timer(Start{Task::server}, backs_off ? restarts_.restart_after(ctx.steady_now() - started_at_) : kRestartAfter);
}

void Server::server_ended(Ctx& ctx, const guest::event::Exited& exited) {
  const int status = exited.wait_status;
  listens_ = false;
  listeners_.clear();
  healthy_at_.reset();
  role_.clear();
  detach(ctx);
  fail_if_crashed(ctx);
  if (stopping_) return ctx.exit();
  done_ = (config_.on_exit == OnExit::done || config_.may_finish) && status == 0;
  if (done_ && config_.is_docker()) last_end_.reset();
  if (done_) return;
  const bool restarts_on_failure = config_.on_exit == OnExit::restart_on_failure || config_.retry;
  const bool is_by_policy = config_.on_exit == OnExit::restart || (restarts_on_failure && status != 0);
  if (is_by_policy || last_disk_error_) return restart(ctx, status, is_by_policy);
  if (config_.on_exit == OnExit::done) return fail(ctx, kTestPasses, test_failure(ctx, "", status));
  if (status != 0) return fail(ctx, kKeepsRunning, server_failure(ctx, status));
  Failure found = exit_failure(ctx, "", status);
  const bool has_served = config_.is_docker() && (!is_first_life() || ctx.steady_now() - started_at_ > kSettles);
  found.what +=
      has_served ? ", and stays down: its restart policy does not cover that" : ". The command must stay in the foreground";
  fail(ctx, kKeepsRunning, std::move(found));
}

}  // namespace sim::servers
