#include "tools/programs/servers/machine/machine.hpp"

#include "tools/programs/guest/wire.hpp"
#include "tools/programs/rootfs/root.hpp"

namespace sim::servers {

namespace event = guest::event;
namespace order = guest::order;

Machine::Machine(kernel::Settings settings, const order::Boot& boot)
    : kernel_(std::move(settings), nullptr),
      host_(kernel_, boot.address, rootfs::kUndoDir),
      tasks_(kernel_, host_,
             {.event = [this](const guest::Event& event) { report(event); },
              .log = [this](std::string line) { step_.log.push_back(std::move(line)); }}) {
  if (boot.follows_posix) host_.disk.volume.follow_posix();
  host_.network.sockets.to_other_hosts = [this](kernel::Segment segment) { report(std::move(segment)); };
  host_.network.tcp.on_listening = [this](kernel::Endpoint at) { report(event::Listening{at}); };
}

void Machine::report(const guest::Event& event) { step_.out.push_back(guest::wire::encode(event)); }

guest::Step Machine::step(const guest::StepRequest& request) {
  std::int64_t wake = guest::kNever;
  kernel_.guard([&] { wake = run(request); });
  if (host_.disk.begin_syncs()) report(event::Flush{});
  // They come first, because another event may be a failure that lists them.
  std::vector<std::string> missing;
  for (std::string& what : kernel_.findings.take_missing())
    missing.push_back(guest::wire::encode(guest::Event(event::Missing{std::move(what)})));
  step_.out.insert(step_.out.begin(), missing.begin(), missing.end());
  step_.remarks = kernel_.findings.take_remarks();
  if (const std::optional<kernel::Ending>& ending = kernel_.findings.ending()) {
    step_.end = ending->why;
    step_.unsupported = ending->fault == kernel::Ending::Fault::of_faultline;
    step_.repeat_with = ending->repeat_with;
  } else if (wake != guest::kNever) {
    step_.wake = wake;
  }
  return std::exchange(step_, {});
}

// Returns the time of the next step.
std::int64_t Machine::run(const guest::StepRequest& request) {
  kernel::Network& network = host_.network;
  kernel_.processes.tracer().core().follow(request.core);
  kernel_.clock.set(request.steady, request.wall);
  kernel_.scheduler.renew_budget();
  for (std::string_view orders = request.orders; !orders.empty();)
    std::visit([&](const auto& order) { apply(order); }, guest::wire::take<guest::Order>(orders));
  host_.disk.volume.advance(kernel_.clock.now());
  network.tcp.run_timers();
  const std::int64_t wake = kernel_.scheduler.run(request.steady, [&] {
    tasks_.between_turns();
    network.collect([&](std::int64_t key) { tasks_.read_output(key); });
  });
  const std::size_t timeouts = network.tcp.timeouts();
  const std::int64_t next_timer = network.tcp.run_timers();
  const bool has_news = !network.sockets.loopback.empty() || network.tcp.timeouts() != timeouts;
  return has_news ? kernel_.clock.now() : std::min(wake, next_timer);
}

void Machine::apply(const kernel::Segment& segment) { host_.network.receive(segment); }

void Machine::apply(const order::KillAll&) {
  host_.kill_all();
  tasks_.clear();
}

void Machine::apply(const order::LosePower& order) {
  apply(order::KillAll{});
  host_.network.sockets.lose_power();
  host_.disk.lose_power(order.at);
  rootfs::clear_volatile_files();
}

void Machine::apply(const order::SetDisk& order) {
  host_.disk.is_full = order.is_full;
  host_.disk.lies = order.lies;
}

void Machine::apply(const order::SyncAll&) { host_.disk.volume.finish(host_.disk.volume.begin_flush(std::nullopt)); }

}  // namespace sim::servers
