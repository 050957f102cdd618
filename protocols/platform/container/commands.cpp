// The user's commands. One whose time passes while the daemon is down runs when it is back.
#include <algorithm>

#include "protocols/platform/container/node.hpp"

namespace protocols::container {

void Daemon::await_command(sim::Ctx& ctx) {
  if (commands_done >= config.commands.size()) return;
  ctx.set_timer(NextCommand{}, std::max(Duration{}, Time{} + config.commands[commands_done].at - ctx.steady_now()));
}

void Daemon::on(sim::Ctx& ctx, const NextCommand&) {
  const Command& command = config.commands[commands_done];
  const std::vector<std::string> words = command.words();
  ctx.save(CommandsDone{++commands_done});
  ctx.note("docker " + command.run);
  await_command(ctx);
  if (words[0] == "prune") return prune(ctx);
  for (Container& c : containers) {
    if (c.name != words[1] && service_of(c).name != words[1]) continue;
    const std::string error = c.address == ctx.self() ? c.error : obey(ctx, c, words);
    if (!error.empty()) refusals.push_back(sim::to_text(command.at) + " " + words[0] + " " + c.name + ": " + error);
  }
  up(ctx);
}

std::string Daemon::obey(sim::Ctx& ctx, Container& c, const std::vector<std::string>& words) {
  const std::string& verb = words[0];
  const bool active = c.state == State::starting || c.state == State::running || c.state == State::restarting;
  if (verb == "write" || verb == "delete") return change_file(ctx, c, verb == "write", words[2]);
  if ((verb == "start" || verb == "rm") && active) return "it is running";
  if ((verb == "start" || verb == "restart") && !active) {
    start_by_user(ctx, c);
    return {};
  }
  if (verb == "rm") {
    c.state = State::removed;
    c.overlay = {};
    record(ctx, c);
    return {};
  }
  if (!active) return "it is not running";
  if (verb == "crash") {  // unlike `kill`, it leaves the restart policy in force
    if (c.state != State::running) return "it is not running";
    c.signal = kSigKill;
    ctx.stop(c.address);
    return {};
  }
  c.start_after_stop = verb == "restart";
  const std::int32_t signal = *signal_number(verb != "kill" ? service_of(c).stop_signal : words.size() > 2 ? words[2] : "KILL");
  c.stopped_by_user = true;
  ctx.cancel_timer(Due{Step::restart, number(c)});
  record(ctx, c);
  ctx.send(ctx.self(), Ordered{number(c), c.launches, signal, verb != "kill"});
  return {};
}

// One that was removed is created again, and may need a pull.
void Daemon::start_by_user(sim::Ctx& ctx, Container& c) {
  c.stopped_by_user = false;
  c.restarts = 0;
  c.delay = {};
  if (c.state == State::exited) return launch(ctx, c, Did::started_by_user);
  c.state = State::created;
  waits_over.erase(c.service);
  c.error.clear();
  store.pull(ctx, config, service_of(c).image);
}

void Daemon::on(sim::Ctx& ctx, NodeId, const Ordered& order) {
  Container& c = containers[order.container];
  if (c.launches != order.launch || !c.stopped_by_user) return;
  ctx.tell(Deed{Did::stopped_by_user, order.container});
  if (!runtime.kill(c.name)) {
    if (c.state == State::starting || c.state == State::restarting) end(ctx, c, c.exit_code);
    return;
  }
  c.signal = order.signal;
  if (order.signal == kSigKill) return ctx.stop(c.address);
  service_of(c).protocol.empty() ? ctx.send_at_once(c.address, Signal{order.signal}) : ctx.stop(c.address, Duration::longest());
  if (order.grace) ctx.set_timer(Due{Step::grace, order.container}, service_of(c).stop_grace_period);
}

std::string Daemon::change_file(sim::Ctx& ctx, Container& c, bool write, const std::string& path) {
  if (c.state != State::running) return "it is not running";
  const std::string& image = service_of(c).image;
  const std::string line = "[" + c.name + "]";
  if (!(write ? c.overlay.append(store.rootfs(image), path, line) : c.overlay.remove(store.rootfs(image), path)))
    return "no such file or directory";
  BUG(write_without_copy_up)
    for (auto& [id, files] : store.stored.snapshots)
      if (files.contains(path)) files[path].content += line;
  record(ctx, c);
  if (write) ctx.tell(Deed{.did = Did::wrote, .container = number(c), .path = path});
  return {};
}

void Daemon::prune(sim::Ctx& ctx) {
  std::set<std::string> in_use;
  for (const Container& c : containers) {
    if (c.state != State::removed) in_use.insert(service_of(c).image);
  }
  store.prune(ctx, std::move(in_use));
  ctx.tell(Deed{Did::pruned});
}

}  // namespace protocols::container
