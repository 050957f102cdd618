#include "protocols/platform/cloud/shuffle.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace protocols::cloud {

std::string ShuffleConfig::wrong() const {
  return shard_size == 0 || try_timeout == Duration{} ? R"("shard_size" and "try_timeout" must be above 0)" : "";
}

std::optional<std::uint64_t> combinations(std::uint64_t n, std::uint64_t k) {
  __extension__ using Wide = unsigned __int128;
  Wide out = k <= n ? 1 : 0;
  for (std::uint64_t i = 1; out > 0 && i <= std::min(k, n - k); ++i) {
    out = out * (n - i + 1) / i;
    if (out > std::numeric_limits<std::int64_t>::max()) return std::nullopt;
  }
  return static_cast<std::uint64_t>(out);
}

// The shard follows from the caller's name, so every node of the proxy finds the same, also after a restart.
Tenant& Shuffler::tenant(sim::Ctx& ctx, NodeId caller) {
  if (const auto known = tenants.find(caller); known != tenants.end()) return known->second;
  std::vector<NodeId> shard(ctx.members(config.backends).begin(), ctx.members(config.backends).end());
  ctx.expect("shards-fit", config.shard_size <= shard.size());
  const std::size_t size = std::min<std::size_t>(config.shard_size, shard.size());
  sim::Rng rng(ctx.choose_for_run("shards", std::numeric_limits<std::uint64_t>::max()), ctx.name_of(caller), 0);
  const std::size_t cell = config.shuffle || size == 0 ? 0 : rng.below(shard.size() / size) * size;
  for (std::size_t i = 0; i < size; ++i) std::swap(shard[i], shard[i + (config.shuffle ? rng.below(shard.size() - i) : cell)]);
  shard.resize(size);
  balancer::Config routing;
  routing.backends = config.backends;
  routing.attempts = routing.max_retries = routing.max_requests = 0;
  routing.retry_on = "5xx";
  routing.try_timeout = config.try_timeout;
  Tenant& fresh = tenants.emplace(caller, Tenant{balancer::Router(index(caller), routing, balancer::Mutant::none)}).first->second;
  fresh.router.pool.set_members(ctx, shard);
  return fresh;
}

void Shuffler::on(sim::Ctx& ctx, NodeId, const sim::Intercepted& message) {
  if (const auto tag = balancer::request_tag(message)) {
    Tenant& caller = tenant(ctx, message.from);
    ++caller.asked;
    return caller.router.take(ctx, *tag, message);
  }
  const auto verdict = balancer::read_answer(message.to, message.what);
  if (!verdict) return ctx.forward(message);
  Tenant& caller = tenant(ctx, message.to);
  if (caller.router.answered(ctx, *verdict, message) && verdict->result == balancer::Result::ok) ++caller.served;
}

void Shuffler::on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) {
  for (auto& [caller, one] : tenants) one.router.on(ctx, news);
}

void Shuffler::on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) {
  for (auto& [caller, one] : tenants) one.router.on(ctx, news);
}

}  // namespace protocols::cloud
