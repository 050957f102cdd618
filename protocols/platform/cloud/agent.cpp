#include "protocols/platform/cloud/agent.hpp"

#include <algorithm>
#include <utility>

namespace protocols::cloud {

void Agent::start(sim::Ctx& ctx) {
  counted = ctx.steady_now();
  start_program(ctx);
  on(ctx, Count{});
}

void Agent::on(sim::Ctx& ctx, const Count& timer) {
  const Time now = ctx.steady_now();
  if (mounted && now >= mounted->until) unmount(ctx);
  count_credits(ctx);
  if (mounted) ctx.tell(Writing{order.volume->disk});
  if (order.volume && (!mounted || now >= mounted->renew)) mount(ctx, false);
  if (now >= next_reading) report(ctx);
  ctx.set_timer(timer, cpu.earns > 0 || order.volume ? 1_s : heartbeat);
}

// A slowed core is busy for longer, but earns and spends by the work that it gets done.
void Agent::count_credits(sim::Ctx& ctx) {
  __extension__ using Wide = __int128;
  const Duration passed = ctx.steady_now() - std::exchange(counted, ctx.steady_now());
  const sim::host::Usage before = std::exchange(used, ctx.usage(ctx.self()));
  sim::host::Throttle next;
  if (cpu.earns > 0) {
    const Wide work = Wide{(used.cpu - before.cpu).ns} * throttle.cpu.billionths / Ratio::kOne;
    reading.surplus += cpu.pass(passed, static_cast<std::int64_t>(work));
    next.cpu = {static_cast<std::uint64_t>(cpu.allowance()) / order.type.vcpus};
  }
  reading.slowed = next.cpu < Ratio::one();
  if (mounted) {
    mounted->credits.pass(passed, static_cast<std::int64_t>(used.syncs - before.syncs));
    next.between_syncs = 1_s / mounted->credits.allowance();
    reading.slowed = reading.slowed || mounted->credits.allowance() < mounted->credits.peak;
  }
  if (std::exchange(throttle, next) != next) ctx.throttle(ctx.self(), next);
}

void Agent::report(sim::Ctx& ctx) {
  ++reading.number;
  reading.version = order.version;
  reading.serving = program && !ending;
  reading.credits = cpu.level;
  ctx.send(rack, reading);
  next_reading = ctx.steady_now() + heartbeat;
}

// ---- the volume -----------------------------------------------------------------------------------------------------

void Agent::mount(sim::Ctx& ctx, bool release) {
  const auto credits = mounted ? std::optional(mounted->credits.level) : std::nullopt;
  ctx.send(order.volume->storage, Mount{*order.volume, ctx.steady_now(), credits, release});
}

// The lease counts from the request, and ends a tenth early, because the storage's clock may run faster.
void Agent::on(sim::Ctx& ctx, NodeId, const Lease& lease) {
  const Time until = lease.sent + lease.lasts - lease.lasts / 10;
  if (!order.volume || order.volume->epoch != lease.epoch || until <= (mounted ? mounted->until : ctx.steady_now())) return;
  mounted = {.until = until, .renew = lease.sent + lease.lasts / 6, .credits = mounted ? mounted->credits : lease.credits};
  ctx.set_timer(Expire{}, std::max(until - ctx.steady_now(), Duration{}));
  ctx.tell(Writing{order.volume->disk});
  start_program(ctx);
}

void Agent::on(sim::Ctx& ctx, const Expire&) { unmount(ctx); }

void Agent::unmount(sim::Ctx& ctx) {
  end_program(ctx, {});
  if (!mounted) return;
  mounted.reset();
  ctx.cancel_timer(Expire{});
  ctx.tell(Writing{order.volume->disk, false});
}

void Agent::on(sim::Ctx& ctx, NodeId, const Order& next) {
  if (next.version <= order.version || stopping) return;
  if (next.volume != order.volume) {
    if (order.volume) mount(ctx, true);
    unmount(ctx);
    ctx.set_timer(Count{}, {});
  }
  order = next;
  start_program(ctx);
}

// ---- the program ----------------------------------------------------------------------------------------------------

// A program that has ended by itself is not started again: its address may belong to its replacement by now.
void Agent::start_program(sim::Ctx& ctx) {
  if (program || stopping || reading.failed || !order.address || (order.volume && !mounted)) return;
  const std::string disk = order.volume ? order.volume->disk : order.stoppable ? order.id : "";
  program = ctx.spawn(order.program, {.volume = disk, .seat = order.address, .volume_moves = !disk.empty()});
  report(ctx);
}

void Agent::end_program(sim::Ctx& ctx, Duration grace) {
  if (!program) return;
  ending = true;
  ctx.stop(*program, grace);
}

void Agent::on(sim::Ctx& ctx, NodeId, const sim::Exited& exited) {
  ctx.expect("images-run", exited.how != sim::Ending::not_found,
             [&] { return order.id + " cannot start the protocol " + order.program.protocol + " with its settings"; });
  program.reset();
  reading.failed = !std::exchange(ending, false);
  if (stopping) return power_off(ctx);
  report(ctx);
  start_program(ctx);
}

void Agent::on(sim::Ctx& ctx, NodeId, const sim::Stopping& stop) {
  stopping = true;
  program ? end_program(ctx, stop.grace) : power_off(ctx);
}

void Agent::power_off(sim::Ctx& ctx) {
  count_credits(ctx);
  if (order.volume) mount(ctx, true);
  unmount(ctx);
  order.volume.reset();
  report(ctx);
  ctx.set_timer(PowerOff{}, 100_ms);
}

}  // namespace protocols::cloud
