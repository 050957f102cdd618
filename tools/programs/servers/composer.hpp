// Composer: the client of the workload `test-commands`. It runs the commands of one TestTemplate, and each must exit with 0.
//
// Among containers, each command runs in the one that has it. Otherwise all run on a host of the Composer, with its target's files.
#pragma once

#include "tools/programs/servers/client.hpp"
#include "tools/programs/servers/test_template.hpp"

namespace sim::servers {

class Composer : public Host {
 public:
  explicit Composer(check::Workload workload) : workload_(std::move(workload)) {}

  using Inbox = InboxWith<Next, GiveUp, FreshKey, CommandList, CommandEnded>;
  using Host::on;
  void start(Ctx& ctx);
  void on(Ctx& ctx, const check::Roster& roster);
  void on(Ctx& ctx, const Next&);
  void on(Ctx& ctx, const GiveUp&);
  void on(Ctx&, NodeId, const FreshKey&) {}
  void on(Ctx& ctx, NodeId container, const CommandList& list);
  void on(Ctx& ctx, NodeId, const CommandEnded& ended) { finish(ctx, ended.task); }

  bool has_machine() const override { return !config_.is_docker(); }
  const std::string& target() const { return workload_.target; }
  /// What keeps the run from ending early, without a subject. Empty: nothing.
  std::string pending(Time now) const;

  static constexpr std::string_view type_name() { return "Composer"; }
  static constexpr std::string_view field_list() { return "begun"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(begun_);
  }
  friend bool operator==(const Composer& a, const Composer& b) { return a.begun_ == b.begun_; }

 private:
  Time earliest_start() const override { return Time{} + workload_.from; }
  std::vector<std::string> awaited(const Ctx&) const override;
  const std::string& cluster(const Ctx&) const override { return target(); }
  void begin(Ctx& ctx) override;
  void hear(Ctx& ctx, const guest::event::Output& output) override;
  void hear(Ctx& ctx, const guest::event::Exited& exited) override;
  using Host::hear;

  TestTemplate::Period period(Time now) const;
  void add_command(Ctx& ctx, const std::string& path, NodeId container);
  void begin_test(Ctx& ctx);
  void run(Ctx& ctx, Task task);
  void finish(Ctx& ctx, Task task);
  void forget_lost_commands(Ctx& ctx);
  void end_preparation(Ctx& ctx);

  check::Workload workload_;
  std::vector<TestTemplate::Command> listed_;
  std::optional<TestTemplate> test_;
  std::uint64_t begun_ = 0;
  std::size_t unlisted_ = 0;              // containers
  std::map<Task, std::uint32_t> starts_;  // of the container of each command, when that began
};

}  // namespace sim::servers
