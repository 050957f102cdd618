#include "sim/node/ctx.hpp"

#include <algorithm>
#include <utility>

namespace sim {

std::uint32_t Directory::find(std::string_view system) const {
  const auto at = by_name.find(system);
  return at == by_name.end() ? kNone : at->second;
}

std::uint32_t Directory::find_or_add(std::string_view system) {
  if (const std::uint32_t known = find(system); known != kNone) return known;
  systems.push_back({std::string(system), {}});
  return by_name[systems.back().name] = static_cast<std::uint32_t>(systems.size() - 1);
}

void Ctx::push(EffectKind kind, NodeId to, Duration after, Payload&& what) {
  env_->effects->push_back({kind, to, after, std::move(what)});
}

void hash_into(Digest& d, const Launch& launch) {
  d.add(digest_of_text(Launch::type_name()));
  const auto add = [&](const auto&... field) { (detail::hash_field(d, field), ...); };
  add(launch.name, launch.group, launch.beside, launch.takes, launch.volume, launch.limits);
  if (launch.through) add(launch.through);
  if (launch.seat || launch.volume_moves || !launch.version.empty() || launch.machine || launch.oom_score_adj != 0)
    add(launch.seat, launch.volume_moves, launch.version, launch.machine, launch.oom_score_adj);
}

void Ctx::forward(const Intercepted& message, NodeId to) { send(to, detail::Forwarded{message.from, message.what, message.cause}); }

void Ctx::forward(const Intercepted& message, const tcp::Connection& on) {
  send_on(on, detail::Forwarded{message.from, message.what, message.cause});
}

std::vector<NodeId> Ctx::sidecar_for() const {
  std::vector<NodeId> out;
  const std::vector<std::optional<NodeId>>& sidecars = env_->directory->sidecars;
  for (std::uint32_t i = 0; i < sidecars.size(); ++i) {
    if (sidecars[i] == env_->self) out.push_back(NodeId{i});
  }
  return out;
}

tcp::Connection Ctx::connect(NodeId to) {
  const tcp::Connection connection{.opener = env_->self, .acceptor = to, .number = ++env_->connections};
  send(env_->self, tcp::SocketCall{connection, tcp::Flag::syn, {}});
  return connection;
}

void Ctx::send_on(const tcp::Connection& on, Payload message) {
  send(env_->self, tcp::SocketCall{on, tcp::Flag::data, std::move(message)});
}

void Ctx::close(const tcp::Connection& connection) { send(env_->self, tcp::SocketCall{connection, tcp::Flag::fin, {}}); }

void Ctx::note(std::string text) { push(EffectKind::note, env_->self, {}, Payload::unhashed(*env_->pool, Text{std::move(text)})); }

void Ctx::mark(std::string_view name) {
  push(EffectKind::mark, env_->self, {}, Payload::unhashed(*env_->pool, Text{std::string(name)}));
}

void Ctx::unmet(std::string_view name, std::string detail) { tell(Unmet{std::string(name), std::move(detail)}); }

void Ctx::use_memory(std::uint64_t bytes) { push(EffectKind::use_memory, env_->self, {}, Payload::of(*env_->pool, Memory{bytes})); }

void Ctx::exit(std::int32_t code) { send(env_->self, ExitNow{code}); }

bool Rarities::fires(Purpose name, Streams& streams) {
  auto site = std::find_if(sites_.begin(), sites_.end(), [&](const Site& known) { return known.digest == name.digest; });
  if (site == sites_.end()) {
    const bool on = Rng(Rng::derive(seed_, name.digest, digest_of_text("maybe"))).chance(on_);
    site = sites_.insert(site, {std::string(name.name), name.digest, on, 0, 0});
  }
  ++site->asked;
  if (!site->on || !streams.of(name).chance(fires_)) return false;
  ++site->fired;
  return true;
}

}  // namespace sim
