// The part of a Server that runs test commands in its container, as `docker exec` would. A Composer says which, and when.
#include <csignal>

#include "tools/programs/servers/server.hpp"

namespace sim::servers {

void Server::on(Ctx& ctx, NodeId from, const ListCommands&) {
  composer_ = from;
  order(guest::order::ListCommands{});
  step(ctx);
}

void Server::hear(Ctx& ctx, const guest::event::Commands& commands) {
  ctx.tell(own_kernel::Direct{.to = *composer_, .what = ctx.share(CommandList{commands.paths})});
}

void Server::on(Ctx& ctx, NodeId from, const RunCommand& command) {
  composer_ = from;
  if (!runs() || is_paused() || stopping_ || running_.contains(command.task))
    return ctx.tell(own_kernel::Direct{.to = from, .what = ctx.share(CommandEnded{command.task})});
  running_.insert(command.task);
  commands_[command.task] = command.path;
  order(guest::order::Start{
      .task = command.task, .environment = make_environment(ctx, !config_.has_image()), .arguments = {command.path}});
  step(ctx);
}

void Server::on(Ctx& ctx, NodeId, const KillCommand& command) {
  if (commands_.erase(command.task) == 0) return;
  order(guest::order::Signal{.task = command.task, .signal = SIGKILL});
  step(ctx);
}

// A command that has gone down with its container has neither passed nor failed.
void Server::command_ended(Ctx& ctx, const guest::event::Exited& exited) {
  const auto command = commands_.extract(exited.task);
  if (!command) return;
  if (exited.wait_status != 0 && runs() && !stopping_) {
    const std::string name = command.mapped().substr(rootfs::kTestTemplates.size() + 1);
    return fail(ctx, kTestPasses, test_failure(ctx, "ran " + name + ", which ", exited.wait_status));
  }
  ctx.tell(own_kernel::Direct{.to = *composer_, .what = ctx.share(CommandEnded{exited.task})});
}

}  // namespace sim::servers
