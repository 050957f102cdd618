// Server: the node of the protocol `servers`. It does what a service manager would: it installs and starts a command, asks whether
// it is healthy, and stops it.
#pragma once

#include "tools/programs/servers/container_life.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

/// Timer: this task starts, or starts again.
struct Start {
  Task task{};
  SIM_DESCRIBE(Start, task)
};

/// Timers: a health check takes too long; a server that was restarted has run for a while.
struct Overdue {
  SIM_DESCRIBE(Overdue)
};
struct Settled {
  SIM_DESCRIBE(Settled)
};

/// Timer of the setting `sync_at`.
struct SyncDue {
  SIM_DESCRIBE(SyncDue)
};

/// Timer: the time that its Installation took has passed.
struct Installed {
  SIM_DESCRIBE(Installed)
};

/// Timer: the run is about to end.
struct TestOverdue {
  SIM_DESCRIBE(TestOverdue)
};

/// Timer: the `stop_grace_period` of a container is over.
struct GraceOver {
  SIM_DESCRIBE(GraceOver)
};

/// What a server lacks to be ready.
struct Unready {
  std::string predicate;
  FailureKind kind = FailureKind::not_ready;
};

class Server : public Host {
 public:
  explicit Server(const Config& config) : Host(config) {}

  using Inbox = InboxWith<Start, Overdue, Settled, AreYouReady, Stopping, SyncDue, TestOverdue, Installed, GraceOver,
                          own_kernel::Paused, ListCommands, RunCommand, KillCommand>;
  using Host::on;
  void on(Ctx& ctx, const Start& timer);
  void on(Ctx& ctx, const Overdue&);
  void on(Ctx& ctx, const TestOverdue&);
  void on(Ctx&, const Settled&) { last_end_.reset(); }
  void on(Ctx& ctx, NodeId from, const AreYouReady&);
  void on(Ctx& ctx, NodeId, const Stopping&);
  void on(Ctx& ctx, const SyncDue&);
  void on(Ctx& ctx, const Installed&);
  void on(Ctx& ctx, const GraceOver&);
  void on(Ctx& ctx, NodeId, const own_kernel::Paused& news);
  // server_commands.cpp
  void on(Ctx& ctx, NodeId from, const ListCommands&);
  void on(Ctx& ctx, NodeId from, const RunCommand& command);
  void on(Ctx& ctx, NodeId, const KillCommand& command);

  const std::string& role() const { return role_; }
  bool listens() const { return listens_; }
  const std::vector<kernel::Endpoint>& listeners() const { return listeners_; }
  bool runs() const { return running_.contains(Task::server); }
  /// These two are kept only for a container.
  const HealthMonitor& health() const { return health_; }
  std::uint32_t restarts() const { return restarts_.restarts(); }
  /// Its restart policy allows no further start.
  bool is_given_up() const { return is_given_up_; }
  /// From when what it does shows that it has recovered.
  Time quiet_from() const { return std::max(schedule().quiet, repaired_at_); }
  /// The first of `talks_to` to which it no longer does.
  std::optional<Partner> lost_partner(Time now) const;
  bool has_finished() const { return done_; }
  /// Nothing: it is ready. A health check counts only if it has passed at `since` or later.
  std::optional<Unready> why_not_ready(Time since) const;

  /// How it has ended by itself, if that was only a moment ago. Its `what` has no subject.
  const std::optional<Failure>& last_end() const { return last_end_; }

  static constexpr std::string_view type_name() { return "Server"; }
  static constexpr std::string_view field_list() { return "role, listens, healthy_at, unsynced"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(role_, listens_, healthy_at_, unsynced());
  }
  friend bool operator==(const Server& a, const Server& b) {
    return a.role_ == b.role_ && a.listens_ == b.listens_ && a.healthy_at_ == b.healthy_at_ && a.running_ == b.running_;
  }

 private:
  bool is_server() const override { return true; }
  bool is_paused() const override { return is_paused_; }
  Time earliest_start() const override { return Time{} + config_.start_at; }
  std::vector<std::string> awaited(const Ctx& ctx) const override;
  const std::string& cluster(const Ctx& ctx) const override { return ctx.group(); }
  void begin(Ctx& ctx) override;
  void hear(Ctx&, const guest::event::Output& output) override;
  void hear(Ctx& ctx, const guest::event::Exited& exited) override;
  void hear(Ctx& ctx, const guest::event::Listening& listening) override;
  void hear(Ctx& ctx, const guest::event::StoppedListening& stopped) override;
  void hear(Ctx& ctx, const guest::event::Commands& commands) override;
  void read_log(const std::string& line) override;
  void check_again(Ctx& ctx) override;
  bool is_in_setup() const override { return running_.contains(Task::setup); }
  bool must_not_crash() const override { return config_.on_exit != OnExit::done; }
  int snapshot(Ctx& ctx) const override;

  /// nullptr: it reuses nothing.
  const Installation* installation(Ctx& ctx) const;
  guest::Order start_order(const Ctx& ctx, Task task) const;
  guest::Order stop_order() const;
  void remark_on_settings(Ctx& ctx) const;
  void launch(Ctx& ctx, Task task);
  void installed(Ctx& ctx);
  void server_ended(Ctx& ctx, const guest::event::Exited& exited);
  void healthcheck_ended(Ctx& ctx, bool has_passed);
  void command_ended(Ctx& ctx, const guest::event::Exited& exited);
  void restart(Ctx& ctx, int wait_status, bool is_by_policy);
  Duration healthcheck_timeout() const { return config_.is_docker() ? config_.health_timeout : config_.probe_timeout; }
  std::optional<Unready> why_not_serving(Time since) const;
  bool is_awaited_by(const Ctx& ctx, NodeId node) const;

  std::set<Task> running_;
  std::set<Task> put_off_;  // while it is paused
  std::vector<kernel::Endpoint> listeners_;
  Time started_at_{};
  Time check_began_{};
  Time repaired_at_{};  // the end of a test's last fault, for a container
  HealthMonitor health_;
  RestartManager restarts_;
  std::vector<Partner> partners_;
  std::map<Task, std::string> commands_;  // the paths of the test commands that run
  std::optional<NodeId> composer_;
  bool is_paused_ = false;
  bool is_given_up_ = false;
  bool is_in_first_start_ = true;  // no health check has passed, and no fault has paused it
  bool is_between_runs_ = false;   // a container that its restart policy turns into a periodic job
  std::string role_;
  bool listens_ = false;
  std::optional<Time> healthy_at_;
  std::optional<Failure> last_end_;
  bool done_ = false;  // it was a job, or has finished
  bool stopping_ = false;
};

}  // namespace sim::servers
