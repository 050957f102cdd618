#include "protocols/platform/container/stand_in.hpp"

#include <algorithm>

namespace protocols::container {

StandIn::StandIn(const Service& service, NodeId parent)
    : behaviour(service.stand_in), cgroup(service.limits), init(service.init), daemon(parent) {
  kinds.push_back({1, behaviour.memory, behaviour.leak, service.oom_score_adj});
}

void StandIn::start(sim::Ctx& ctx) {
  began = ctx.steady_now();
  fork(ctx);
  on(ctx, Allocate{});
  for (const std::string& service : behaviour.needs) ctx.send(daemon, Connect{service});
  if (behaviour.lifetime > Duration{}) ctx.set_timer(Quit{behaviour.exit_code, false}, behaviour.lifetime);
  threads = std::max(behaviour.threads, behaviour.work > Duration{} ? 1U : 0U);
  for (std::uint32_t i = 0; i < threads; ++i) ctx.send(ctx.self(), Spin{});
}

void StandIn::fork(sim::Ctx& ctx) {
  for (const Children& children : behaviour.children) kinds.insert(kinds.end(), children.count, children);
  if (cgroup.pids > 0 && kinds.size() > cgroup.pids) {
    ctx.note(std::to_string(kinds.size() - cgroup.pids) + " forks fail with EAGAIN");
    kinds.resize(cgroup.pids);
  }
  for (const Children& kind : kinds) tasks.push_back({0, kind.oom_score_adj});
}

std::uint64_t StandIn::memory() const {
  std::uint64_t sum = 0;
  for (const Task& task : tasks) sum += task.memory;
  return sum;
}

// The engine kills the whole container if it is above its limit. So only a victim that is a child is chosen here.
void StandIn::on(sim::Ctx& ctx, const Allocate&) {
  const std::uint64_t before = memory();
  bool again = false;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const std::uint64_t grown = tasks[i].memory == 0 ? kinds[i].memory : tasks[i].memory + kinds[i].leak / 10;
    tasks[i].memory = std::clamp<std::uint64_t>(grown, 1, std::uint64_t{1} << 50U);
    again = again || kinds[i].leak > 0;
  }
  const Duration sleep = high_penalty(memory(), cgroup.memory_high, (memory() - before) / 4096);
  while (cgroup.memory > 0 && memory() > cgroup.memory && !cgroup.oom_group) {
    const std::size_t victim = oom_victim(tasks, cgroup.memory).value_or(0);
    if (victim == 0) break;
    tasks[victim].memory = 0;
    ctx.send(daemon, ChildKilled{});
    again = true;
  }
  ctx.use_memory(memory());
  if (again) ctx.set_timer(Allocate{}, 100_ms + sleep);
}

void StandIn::on(sim::Ctx& ctx, NodeId, const Spin& spin) {
  if (spin.finished) {
    if (--threads == 0) on(ctx, Quit{behaviour.exit_code, false});
    return;
  }
  const bool finite = behaviour.work > Duration{};
  ctx.work(finite ? behaviour.work : 100_ms);
  ctx.send(ctx.self(), Spin{finite});
}

// The check runs in the container's cgroup, and is throttled with it.
void StandIn::on(sim::Ctx& ctx, NodeId from, const Probe& probe) const {
  const Duration age = ctx.steady_now() - began;
  if (behaviour.hangs_after > Duration{} && age >= behaviour.hangs_after) return;
  ctx.work(1_ms);
  ctx.send(from, Probed{probe.number, age >= behaviour.startup && !quitting});
}

// The kernel gives PID 1 no signal for which it has no handler.
void StandIn::on(sim::Ctx& ctx, NodeId, const Signal& signal) {
  const bool ends_by_default = (signal.number < 17 || signal.number > 23) && signal.number != 28;  // not CHLD to URG, or WINCH
  if (behaviour.on_signal == OnSignal::no_handler && init && ends_by_default) return on(ctx, Quit{128 + signal.number, true});
  if (behaviour.on_signal != OnSignal::exit || std::exchange(quitting, true)) return;
  ctx.set_timer(Quit{0, true}, behaviour.shutdown);
}

void StandIn::on(sim::Ctx& ctx, NodeId, const Refused& refused) {
  ctx.note(refused.service + " refuses the connection");
  on(ctx, Quit{1, false});
}

void StandIn::on(sim::Ctx& ctx, const Quit& quit) {
  cpu = ctx.cpu_use(ctx.self());
  ctx.exit(quit.code);
}

}  // namespace protocols::container
