#include "tools/programs/servers/composer.hpp"

#include <fmt/format.h>

#include <csignal>

#include "tools/programs/guest/plumbing.hpp"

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
  start_task(ctx, Task::client,
             fmt::format(R"(for f in {}/*/*; do [ ! -f "$f" ] || printf '%s\n' "$f"; done)", rootfs::kTestTemplates));
}

void Composer::hear(Ctx& ctx, const guest::event::Output& output) {
  const std::optional<TestTemplate::Prefix> prefix = TestTemplate::prefix_of(output.line);
  if (!prefix || !output.line.starts_with(rootfs::kTestTemplates))
    return remark(ctx, "has not run " + guest::clipped(output.line) + ", whose name has no prefix of a test command");
  if (prefix != TestTemplate::Prefix::helper) listed_.push_back({.path = output.line, .prefix = *prefix});
}

void Composer::hear(Ctx& ctx, const guest::event::Exited& exited) {
  if (exited.task == Task::client) {
    if (listed_.empty())
      return give_up(ctx, fmt::format(R"(has no test commands: put them into {}/NAME with the "files" of {})",
                                      rootfs::kTestTemplates, target()));
    test_.emplace(std::exchange(listed_, {}), ctx.stream("commands"));
    if (!test_->is_preparing()) end_preparation(ctx);
    return ctx.set_timer(Next{}, {});
  }
  const std::optional<TestTemplate::Command> command = test_->finish(exited.task);
  if (!command) return;
  if (exited.wait_status != 0)
    return fail(ctx, kTestPasses, test_failure(ctx, "ran " + name_of(*command) + ", which ", exited.wait_status));
  if (command->prefix == TestTemplate::Prefix::first) end_preparation(ctx);
}

void Composer::end_preparation(Ctx& ctx) {
  ctx.tell(delegated::Preparing{.is_over = true});
  if (ctx.steady_now() >= schedule().quiet) give_up(ctx, "was ready for its drivers only after faults stop: make the run longer");
}

// The servers get half of the quiet time to recover.
TestTemplate::Period Composer::period(Time now) const {
  if (now < schedule().quiet) return TestTemplate::Period::faults;
  return now - schedule().quiet < schedule().end - now ? TestTemplate::Period::recovery : TestTemplate::Period::checks;
}

void Composer::on(Ctx& ctx, const Next&) {
  const TestTemplate::Period now = period(ctx.steady_now());
  for (const Task task : test_->take_doomed(now)) order(guest::order::Signal{.task = task, .signal = SIGKILL});
  if (const std::optional<Task> task = test_->start_next(now, ctx.stream("commands"))) {
    const TestTemplate::Command& command = test_->running().at(*task);
    ++begun_;
    ctx.note(enum_name(*task) + " runs " + name_of(command));
    std::vector<std::string> variables = environment();
    variables.push_back("TEST_COMMAND=" + command.path);
    order(guest::order::Start{.task = *task, .line = R"(exec "$TEST_COMMAND")", .environment = std::move(variables)});
  }
  ctx.set_timer(Next{}, ctx.jitter({}, (workload_.think > Duration{} ? workload_.think : kUsualPause) * 2));
  step(ctx);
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
