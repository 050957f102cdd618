#include "protocols/compute/openmp/node.hpp"

#include <algorithm>

namespace protocols::openmp {

namespace {

constexpr std::uint64_t kSpikeEvery = 50;

std::uint32_t number_of(const sim::Ctx& ctx, sim::NodeId thread) {
  return static_cast<std::uint32_t>(std::find(ctx.peers().begin(), ctx.peers().end(), thread) - ctx.peers().begin());
}

}  // namespace

std::string Config::wrong(std::size_t nodes) const {
  const auto read = parse_schedule(schedule);
  if (!read || read->kind == Kind::automatic)
    return "schedule is \"" + schedule + "\", expected static, dynamic, monotonic:dynamic or guided";
  if (read->chunk != 0 && chunk != 0) return "schedule (\"" + schedule + "\") and chunk both give a chunk size";
  if (nodes > 1024) return "found " + std::to_string(nodes) + " threads, expected at most 1024";
  if (loops == 0 || loops > 10'000) return "loops is " + std::to_string(loops) + ", expected 1 to 10000";
  if (iterations == 0 || iterations > 10'000'000) return "iterations is " + std::to_string(iterations) + ", expected 1 to 10000000";
  if (cost < 1_ns || std::max({cost, chunk_cost, serial}) > 1_s)
    return "cost, chunk_cost and serial are at most 1s, and cost is not 0s";
  return {};
}

Dealer Config::dealer(std::size_t threads) const {
  Schedule wanted = parse_schedule(schedule).value_or(Schedule{});
  if (chunk != 0) wanted.chunk = chunk;
  return {runtime, wanted, iterations, static_cast<std::uint32_t>(threads)};
}

sim::Duration Config::cost_of(const Chunk& some, std::uint64_t salt) const {
  const sim::Rng spikes(salt);
  const auto n = static_cast<std::int64_t>(iterations);
  sim::Duration all;
  for (std::uint64_t at = some.begin; at < std::min<std::uint64_t>(some.end, iterations); ++at) {
    const auto i = static_cast<std::int64_t>(at);
    switch (shape) {
      case Shape::even: all = all + cost; break;
      case Shape::rising: all = all + cost * (2 * i + 1) / n; break;
      case Shape::falling: all = all + cost * (2 * (n - i) - 1) / n; break;
      case Shape::spiky: all = all + cost * (spikes.bits(at) % kSpikeEvery == 0 ? 51 : 1) / 2; break;
    }
  }
  return all;
}

Node::Node(const Config& c, Mutant m) : config(c), mutant(m) {}

void Node::start(sim::Ctx& ctx) {
  if (ctx.steady_now() > sim::Time{}) {
    doing = Doing::dead;
  } else if (ctx.self() == ctx.peers().front()) {
    fork_next(ctx);
  }
}

void Node::fork_next(sim::Ctx& ctx) {
  Dealer fresh = config.dealer(ctx.peers().size());
  BUG(counter_not_reset) fresh.dealt = shared.dealer.dealt;
  shared.dealer = std::move(fresh);
  shared.arrived = 0;
  shared.sum = 0;
  doing = Doing::serial;
  ctx.work(config.serial);
  const Fork next{.loop = shared.joined + 1, .salt = ctx.choose("spikes", std::uint64_t{1} << 32U)};
  for (const sim::NodeId thread : ctx.peers()) ctx.send(thread, next);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Fork& begun) {
  if (doing == Doing::dead) return;
  doing = Doing::working;
  fork = begun;
  forked = ctx.steady_now();
  own = config.dealer(ctx.peers().size());
  BUG(remainder_dropped) own.iterations -= own.iterations % own.threads;
  sum = 0;
  fetch(ctx);
}

void Node::fetch(sim::Ctx& ctx) {
  if (own.schedule.kind != Kind::fixed) return ctx.send(ctx.peers().front(), Ask{});
  run(ctx, own.next(number_of(ctx, ctx.self())));
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Ask&) {
  if (doing == Doing::dead) return;
  Dealer& dealer = shared.dealer;
  const std::uint32_t thread = number_of(ctx, from);
  Chunk chunk = dealer.next(thread);
  if (chunk.stolen) {
    ctx.mark("chunk-stolen");
    BUG(victim_keeps_chunks) dealer.hands[dealer.hands[thread].victim].tail = dealer.hands[thread].tail;
  }
  BUG(last_chunk_unclipped) chunk.end = chunk.empty() ? chunk.end : std::max(chunk.end, chunk.begin + dealer.schedule.chunk);
  ctx.send(from, Dealt{chunk});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Dealt& dealt) {
  if (doing != Doing::dead) run(ctx, dealt.chunk);
}

void Node::run(sim::Ctx& ctx, Chunk chunk) {
  if (chunk.empty()) {
    doing = Doing::barrier;
    tally.busy = tally.busy + (ctx.steady_now() - forked);
    return ctx.send(ctx.peers().front(), Arrived{sum});
  }
  const sim::Duration work = config.cost_of(chunk, fork.salt);
  tally.work = tally.work + work;
  ++tally.chunks;
  tally.steals += chunk.stolen ? 1 : 0;
  ctx.work(own.schedule.kind == Kind::fixed ? work : work + config.chunk_cost);
  ctx.send(ctx.self(), Ran{.loop = fork.loop, .chunk = chunk});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Ran& ran) {
  if (doing == Doing::dead) return;
  ctx.tell(ran);
  sum += (ran.chunk.begin + 1 + ran.chunk.end) * (ran.chunk.end - ran.chunk.begin) / 2;
  fetch(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Arrived& arrived) {
  if (doing == Doing::dead) return;
  shared.sum += arrived.sum;
  BUG(reduction_overwrites) shared.sum = arrived.sum;
  std::size_t team = ctx.peers().size();
  BUG(barrier_opens_early) team -= 1;
  if (++shared.arrived != team) return;
  ctx.tell(Joined{.loop = ++shared.joined, .sum = shared.sum});
  shared.last_join = ctx.steady_now();
  shared.parallel = shared.parallel + (shared.last_join - forked);
  doing = Doing::idle;
  if (shared.joined < config.loops) fork_next(ctx);
}

}  // namespace protocols::openmp
