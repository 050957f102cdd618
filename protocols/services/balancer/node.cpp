#include "protocols/services/balancer/node.hpp"

#include <algorithm>

namespace protocols::balancer {

void Node::start(sim::Ctx& ctx) {
  discover(ctx);
  if (const auto targets = ctx.saved<Targets>(); targets.version > 0) keep_to(ctx, targets);
  std::vector<std::string> names;
  names.reserve(router.pool.hosts.size());
  for (const Host& host : router.pool.hosts) names.push_back(ctx.name_of(host.node));
  for (const std::string& text : config().servers) {
    const std::string name = Line(text).name;
    ctx.expect("servers-exist", std::find(names.begin(), names.end(), name) != names.end(),
               [&] { return R"("servers" names ")" + name + "\", " + sim::expected_one_of(name, names); });
  }
}

// A node that is added to the backends is known with the next message.
void Node::discover(sim::Ctx& ctx) {
  Pool& pool = router.pool;
  const std::span<const NodeId> members = ctx.members(config().backends);
  if (members.empty() || pool.places.contains(members.back())) return;
  pool.set_members(ctx, members);
  for (auto place = static_cast<std::uint32_t>(probes.size()); place < pool.hosts.size(); ++place) {
    probes.emplace_back();
    if (config().check != Check::off) ctx.set_timer(Checkup{place}, {});
    const Duration drain = pool.hosts[place].server.drain;
    if (drain > Duration{}) ctx.set_timer(Drain{place}, std::max(Time{} + drain - ctx.steady_now(), Duration{}));
  }
}

void Node::on(sim::Ctx& ctx, NodeId, const sim::Intercepted& message) {
  discover(ctx);
  const bool inbound = router.pool.places.contains(message.to);
  if (inbound == router.pool.places.contains(message.from)) return ctx.forward(message);
  inbound ? from_caller(ctx, message) : from_host(ctx, message);
  router.pump(ctx);
}

void Node::from_caller(sim::Ctx& ctx, const sim::Intercepted& message) {
  const std::optional<Tag> tag = config().mode == Mode::request ? request_tag(message) : std::nullopt;
  if (!tag) ctx.mark("by-connection");
  if (router.next == 0) end_idleness(ctx);
  router.take(ctx, tag.value_or(connection_tag(message)), message);
}

void Node::from_host(sim::Ctx& ctx, const sim::Intercepted& message) {
  const std::optional<Verdict> verdict = config().mode == Mode::request ? read_answer(message.to, message.what) : std::nullopt;
  if (!verdict) return router.pass_back(ctx, message);
  if (!router.answered(ctx, *verdict, message)) ctx.mark("late-answer");
}

void Node::on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) {
  const std::optional<std::uint32_t> probed = probed_on(news.connection);
  if (!probed) return router.on(ctx, news);
  if (config().check == Check::connect) checked(ctx, *probed, true);
}

void Node::on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) {
  if (const std::optional<std::uint32_t> probed = probed_on(news.connection)) return checked(ctx, *probed, false);
  router.on(ctx, news);
  router.pump(ctx);
}

void Node::on(sim::Ctx& ctx, const Due& timer) {
  router.on(ctx, timer);
  router.pump(ctx);
}

void Node::on(sim::Ctx& ctx, const Opening& timer) {
  router.on(ctx, timer);
  router.pump(ctx);
}

void Node::on(sim::Ctx& ctx, const Sweep&) {
  router.pool.sweep(ctx);
  router.pump(ctx);
}

// What is under way at the host goes on.
void Node::on(sim::Ctx& ctx, const Drain& timer) {
  router.pool.hosts[timer.host].draining = true;
  router.pool.review(ctx);
  router.pump(ctx);
}

}  // namespace protocols::balancer
