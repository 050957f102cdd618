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
  Recipe recipe{.boot = boot_order_alone(ctx), .cpu_seconds = config_.cpu_seconds};
  if (!config_.setup.empty()) recipe.setup = start_order(ctx, Task::setup);
  if (config_.reuse == Reuse::first_start) {
    recipe.server = start_order(ctx, Task::server);
    if (config_.has_healthcheck()) recipe.healthcheck = start_order(ctx, Task::healthcheck);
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
  const Duration since_check{installation(ctx)->first_start_takes.ns % config_.probe_every.ns};
  if (config_.has_healthcheck()) ctx.set_timer(Start{Task::healthcheck}, config_.probe_every - since_check);
  step(ctx);
}

void Server::installed(Ctx& ctx) {
  auto state = ctx.saved<PersistentState>();
  state.installed = true;
  keep(ctx, std::move(state));
  begin_life();
  last_disk_error_.reset();
  launch(ctx, Task::server);
  if (config_.has_healthcheck()) ctx.set_timer(Start{Task::healthcheck}, config_.probe_every);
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
  return guest::order::Stop{.signal = *signal, .is_init = config_.has_image() && !config_.init};
}

void Server::launch(Ctx& ctx, Task task) {
  if (stopping_ || !running_.insert(task).second) return;
  order(start_order(ctx, task));
  if (task == Task::healthcheck) ctx.set_timer(Overdue{}, config_.probe_timeout);
}

void Server::on(Ctx& ctx, const Overdue&) {
  ctx.note("the health check is killed after " + to_text(config_.probe_timeout));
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
  if (!healthy_at_) return;
  healthy_at_.reset();
  ctx.set_timer(Start{Task::healthcheck}, {});
}

void Server::on(Ctx& ctx, const Start& timer) {
  if (timer.task == Task::server) {
    installed(ctx);
  } else {
    launch(ctx, timer.task);
  }
  step(ctx);
}

void Server::on(Ctx& ctx, NodeId from, const AreYouReady&) const {
  if (!why_not_ready({})) ctx.send_at_once(from, Ready{});
}

void Server::on(Ctx& ctx, NodeId, const Stopping&) {
  stopping_ = true;
  if (!running_.contains(Task::server)) return ctx.exit();
  order(stop_order());
  step(ctx);
}

std::optional<Unready> Server::why_not_ready(Time since) const {
  if (done_) return {};
  if (running_.contains(Task::setup)) return Unready{"has not finished its setup"};
  if (!running_.contains(Task::server)) return Unready{"does not run"};
  if (config_.on_exit == OnExit::done) return Unready{"has not ended"};
  if (config_.setup_complete && !has_completed_setup_) return Unready{"has not reported that its setup is complete"};
  if (config_.port != 0 && !listens_) return Unready{fmt::format("does not listen on port {}", config_.port)};
  if (config_.listens && !listens_) {
    const std::string ports = config_.published.empty() ? "any port" : fmt::format("port {}", fmt::join(config_.published, " or "));
    return Unready{"does not listen on " + ports + " for other nodes"};
  }
  if (config_.has_healthcheck() && (!healthy_at_ || *healthy_at_ < since))
    return Unready{"does not pass its health check", FailureKind::unhealthy};
  return {};
}

void Server::read_log(const std::string& line) {
  for (const std::string& entry : config_.role_lines) {
    const std::size_t equals = entry.find('=');
    if (line.find(std::string_view(entry).substr(equals + 1)) != std::string::npos) role_ = entry.substr(0, equals);
  }
}

void Server::hear(Ctx&, const guest::event::Listening& listening) {
  listens_ = listens_ || ready_ports(config_).include(listening.at);
}

void Server::hear(Ctx&, const guest::event::StoppedListening& stopped) {
  listens_ = ready_ports(config_).include_any(stopped.remaining);
}

void Server::hear(Ctx&, const guest::event::Output& output) { role_ = guest::clipped(output.line, 40); }

void Server::hear(Ctx& ctx, const guest::event::Exited& exited) {
  running_.erase(exited.task);
  const bool succeeded = exited.wait_status == 0;
  const Time now = ctx.steady_now();
  switch (exited.task) {
    case Task::setup:
      if (!succeeded) return fail(ctx, kKeepsRunning, exit_failure(ctx, "has a setup that ", exited.wait_status));
      order(guest::order::SyncAll{});
      return installed(ctx);
    case Task::server: return server_ended(ctx, exited);
    case Task::healthcheck:
      ctx.cancel_timer(Overdue{});
      // It is asked until it passes: after each start, and when the faults have stopped.
      if (!succeeded) return ctx.set_timer(Start{Task::healthcheck}, config_.probe_every);
      healthy_at_ = now;
      if (now < schedule().quiet) ctx.set_timer(Start{Task::healthcheck}, schedule().quiet - now);
      return;
    default: return ctx.set_timer(Start{exited.task}, config_.probe_every);
  }
}

void Server::server_ended(Ctx& ctx, const guest::event::Exited& exited) {
  const int status = exited.wait_status;
  listens_ = false;
  healthy_at_.reset();
  role_.clear();
  fail_if_crashed(ctx);
  if (stopping_) return ctx.exit();
  done_ = (config_.on_exit == OnExit::done || config_.may_finish) && status == 0;
  if (done_) return;
  const bool restarts = config_.on_exit == OnExit::restart || config_.retry;
  if (restarts || last_disk_error_) {
    ctx.note("the server " + guest::end_by_status(status) + ", and is restarted");
    ctx.mark("restarted");
    const bool is_periodic_job = status == 0 && !config_.says_when_ready();
    if (!is_periodic_job) {
      last_end_ = server_failure(ctx, status);
      ctx.set_timer(Settled{}, kSettles);
      const char* const excuse = restarts ? "which its settings allow" : "since its disk had failed earlier";
      if (!may_stop(ctx)) remark(ctx, guest::end_by_status(status) + " by itself, and was restarted, " + excuse);
    }
    return ctx.set_timer(Start{Task::server}, kRestartAfter);
  }
  if (config_.on_exit == OnExit::done) return fail(ctx, kTestPasses, test_failure(ctx, "", status));
  if (status != 0) return fail(ctx, kKeepsRunning, server_failure(ctx, status));
  Failure found = exit_failure(ctx, "", status);
  found.what += ". The command must stay in the foreground";
  fail(ctx, kKeepsRunning, std::move(found));
}

}  // namespace sim::servers
