#include "protocols/parts/clients/leader.hpp"

#include <algorithm>

namespace protocols::clients {

Leader::Then Leader::refused(std::span<const sim::NodeId> servers, sim::NodeId from, const std::optional<sim::NodeId>& hint,
                             Asked& asked) {
  constexpr std::uint32_t kMostHops = 2;
  if (servers[asked.place % servers.size()] != from) return Then::ignore;
  const auto at = hint ? std::find(servers.begin(), servers.end(), *hint) : servers.end();
  if (at == servers.end() || *at == from || asked.hops >= kMostHops) return Then::wait;
  ++asked.hops;
  place = static_cast<std::uint32_t>(at - servers.begin());
  return Then::ask;
}

void Leader::silent(sim::Ctx& ctx, const sim::check::Workload& workload, sim::Time began, Asked& asked) {
  asked.hops = 0;
  if (place != asked.place) return;  // another request has found a leader since
  const auto servers = ctx.members(workload.target);
  const bool patient = ctx.steady_now() < began + workload.give_up_after / 2;
  place = static_cast<std::uint32_t>(patient ? (place + 1) % servers.size() : ctx.choose("server", servers.size()));
}

}  // namespace protocols::clients
