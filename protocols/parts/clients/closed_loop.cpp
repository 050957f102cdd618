#include "protocols/parts/clients/closed_loop.hpp"

#include <algorithm>
#include <utility>

namespace protocols::clients {

namespace {

/// On the client's disk: its number of starts.
struct Lives {
  std::uint64_t count = 0;
  SIM_DESCRIBE(Lives, count)
};

}  // namespace

void ClosedLoop::start(sim::Ctx& ctx) {
  const std::uint64_t lives = ctx.saved<Lives>().count;
  ctx.save(Lives{lives + 1});
  ctx.send(ctx.self(), Begin{});
  workload.arrivals.skip_to(ctx.steady_now());
  generation = lives * 1'000'000;
  sequence = lives << 32U;
  value =
      static_cast<std::int64_t>(lives) * kMostClients * kValuesPerClient + std::int64_t{index(ctx.self())} * kValuesPerClient + 1;
}

void ClosedLoop::begin(sim::Ctx& ctx) {
  if (servers(ctx).empty()) return;
  near = leader.place = index(ctx.self()) % static_cast<std::uint32_t>(servers(ctx).size());
  arm_next(ctx);
}

void ClosedLoop::arm_next(sim::Ctx& ctx) const {
  const auto after = done() ? std::nullopt : workload.wait(ctx.steady_now(), workload.think);
  if (after) ctx.set_timer(Next{}, *after);
}

bool ClosedLoop::next(sim::Ctx& ctx) {
  if (done()) return false;
  ++issued;
  workload.arrivals.take();
  began = ctx.steady_now();
  return true;
}

std::uint64_t ClosedLoop::process(const sim::Ctx& ctx) const {
  return generation * 1'000'000'000 + std::uint64_t{index(ctx.self())} * 1000;
}

void ClosedLoop::called(sim::Ctx& ctx, std::string function, std::string input) const {
  ctx.observe(sim::check::Called{process(ctx), std::move(function), std::move(input)});
}

void ClosedLoop::wait(sim::Ctx& ctx, sim::Duration at_most) const {
  ctx.set_timer(Retry{}, std::clamp(began + workload.give_up_after - ctx.steady_now(), sim::Duration{}, at_most));
}

void ClosedLoop::finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string output) {
  ctx.cancel_timer(Retry{});
  ctx.observe(sim::check::Answered{process(ctx), outcome, std::move(output)});
  if (outcome == sim::check::Outcome::info) ++generation;
  arm_next(ctx);
}

}  // namespace protocols::clients
