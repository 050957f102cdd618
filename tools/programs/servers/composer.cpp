#include "tools/programs/servers/composer.hpp"

#include <fmt/format.h>

#include <csignal>

#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/servers/claims.hpp"

namespace sim::servers {

namespace {

/// The mean time between two starts, unless the clients' `think` gives it.
constexpr Duration kUsualPause = 200_ms;

std::string name_of(const TestTemplate::Command& command) { return command.path.substr(rootfs::kTestTemplates.size() + 1); }

}  // namespace

void Composer::on(Ctx& ctx, const check::Roster& roster) {
  Host::on(ctx, roster);
  adopt_settings_of(target());
}

// Commands may use any server. A job may well wait for the end of the faults.
std::vector<std::string> Composer::awaited(const Ctx&) const {
  std::vector<std::string> systems;
  for (const auto& [name, settings] : roster_.settings) {
    const Config config = config_in(settings);
    if (config.has_program() && config.on_exit != OnExit::done) systems.push_back(name);
  }
  return systems;
}

void Composer::start(Ctx& ctx) {
  ctx.tell(delegated::Preparing{});
  Host::start(ctx);
  ctx.set_timer(GiveUp{}, std::max(schedule().end - 1_us, ctx.steady_now()) - ctx.steady_now());
}

void Composer::begin(Ctx& ctx) {
  if (has_machine())
    return start_task(ctx, Task::client,
                      fmt::format(R"(for f in {}/*/*; do [ ! -f "$f" ] || printf '%s\n' "$f"; done)", rootfs::kTestTemplates));
  for (const std::string& system : awaited(ctx)) {
    for (const NodeId container : ctx.members(system)) {
      ctx.tell(own_kernel::Direct{.to = container, .what = ctx.share(ListCommands{})});
      ++unlisted_;
    }
  }
}

void Composer::add_command(Ctx& ctx, const std::string& path, NodeId container) {
  const std::optional<TestTemplate::Prefix> prefix = TestTemplate::prefix_of(path);
  if (!prefix || !path.starts_with(rootfs::kTestTemplates))
    return remark(ctx, "has not run " + guest::clipped(path) + ", whose name has no prefix of a test command");
  if (prefix != TestTemplate::Prefix::helper) listed_.push_back({.path = path, .prefix = *prefix, .container = container});
}

void Composer::hear(Ctx& ctx, const guest::event::Output& output) { add_command(ctx, output.line, ctx.self()); }

void Composer::on(Ctx& ctx, NodeId container, const CommandList& list) {
  for (const std::string& path : list.paths) add_command(ctx, path, container);
  --unlisted_;
  if (unlisted_ == 0) begin_test(ctx);
}

void Composer::begin_test(Ctx& ctx) {
  if (listed_.empty())
    return give_up(ctx, fmt::format(R"(has no test commands: put them into {}/NAME with the "files" of {})", rootfs::kTestTemplates,
                                    target()));
  test_.emplace(std::exchange(listed_, {}), ctx.stream("commands"));
  if (!test_->is_preparing()) end_preparation(ctx);
  ctx.set_timer(Next{}, {});
}

void Composer::hear(Ctx& ctx, const guest::event::Exited& exited) {
  if (exited.task == Task::client) return begin_test(ctx);
  const auto command = test_->running().find(exited.task);
  if (command == test_->running().end() || exited.wait_status == 0) return finish(ctx, exited.task);
  fail(ctx, kTestPasses, test_failure(ctx, "ran " + name_of(command->second) + ", which ", exited.wait_status));
}

void Composer::finish(Ctx& ctx, Task task) {
  const std::optional<TestTemplate::Command> command = test_->finish(task);
  if (command && command->prefix == TestTemplate::Prefix::first) end_preparation(ctx);
}

// A container that a fault ends tells nobody.
void Composer::forget_lost_commands(Ctx& ctx) {
  const auto bridge = ctx.saved<Bridge>();
  for (const auto& [task, command] : std::map(test_->running())) {
    const Port& port = *bridge.port_of(command.container);
    if (!port.is_up || port.starts != starts_.at(task)) finish(ctx, task);
  }
}

void Composer::end_preparation(Ctx& ctx) {
  ctx.tell(delegated::Preparing{.is_over = true});
  if (ctx.steady_now() >= schedule().quiet) give_up(ctx, "was ready for its drivers only after faults stop: make the run longer");
}

// The servers get half of the quiet time to recover. That of containers is long, but mostly ends early.
TestTemplate::Period Composer::period(Time now) const {
  if (now < schedule().quiet) return TestTemplate::Period::faults;
  if (!has_machine() && now - schedule().quiet >= kRecovery) return TestTemplate::Period::checks;
  return now - schedule().quiet < schedule().end - now ? TestTemplate::Period::recovery : TestTemplate::Period::checks;
}

void Composer::run(Ctx& ctx, Task task) {
  const TestTemplate::Command& command = test_->running().at(task);
  ++begun_;
  if (!has_machine()) {
    ctx.note(fmt::format("{} runs {} in {}", enum_name(task), name_of(command), ctx.name_of(command.container)));
    starts_[task] = ctx.saved<Bridge>().port_of(command.container)->starts;
    return ctx.tell(own_kernel::Direct{.to = command.container, .what = ctx.share(RunCommand{.task = task, .path = command.path})});
  }
  ctx.note(enum_name(task) + " runs " + name_of(command));
  std::vector<std::string> variables = environment();
  variables.push_back("TEST_COMMAND=" + command.path);
  order(guest::order::Start{.task = task, .line = R"(exec "$TEST_COMMAND")", .environment = std::move(variables)});
}

void Composer::on(Ctx& ctx, const Next&) {
  if (!has_machine()) forget_lost_commands(ctx);
  const TestTemplate::Period now = period(ctx.steady_now());
  const std::map<Task, TestTemplate::Command> running = test_->running();
  for (const Task task : test_->take_doomed(now)) {
    if (has_machine()) {
      order(guest::order::Signal{.task = task, .signal = SIGKILL});
    } else {
      ctx.tell(own_kernel::Direct{.to = running.at(task).container, .what = ctx.share(KillCommand{task})});
    }
  }
  if (const std::optional<Task> task = test_->start_next(now, ctx.stream("commands"))) run(ctx, *task);
  ctx.set_timer(Next{}, ctx.jitter({}, (workload_.think > Duration{} ? workload_.think : kUsualPause) * 2));
  if (has_machine()) step(ctx);
}

// A command has no time limit of its own, so one that is cut off has neither passed nor failed.
void Composer::on(Ctx& ctx, const GiveUp&) {
  if (!test_) return fail(ctx, kTestPasses, "never began its test: not all servers got ready");
  if (const auto check = test_->running().find(Task::test); check != test_->running().end())
    return give_up(ctx, "has not finished " + name_of(check->second) + " when the run ends: give it a longer quiet time");
  for (const auto& [task, command] : test_->running()) remark(ctx, "has not finished " + name_of(command) + " when the run ends");
  if (test_->last()) give_up(ctx, "has not begun " + name_of(*test_->last()) + " when the run ends: give it a longer quiet time");
}

}  // namespace sim::servers
