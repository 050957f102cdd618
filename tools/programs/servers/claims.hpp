// Whether the servers of a system have returned after the faults, and whether their run may end.
#pragma once

#include <algorithm>
#include <set>

#include "sim/check/finding.hpp"
#include "sim/check/spec.hpp"
#include "tools/programs/servers/client.hpp"
#include "tools/programs/servers/server.hpp"

namespace sim::servers {

using Servers = check::Cluster<Server>;

/// TCP alone may need half as long as a partition has lasted.
inline constexpr Duration kRecovery = 20_s;

template <class Kind = Client>
std::vector<NodeId> clients_of(const Servers& servers) {
  std::vector<NodeId> out;
  for (const NodeId id : servers.members("clients")) {
    const Kind* client = servers.other<Kind>(id);
    if (client != nullptr && std::ranges::equal(servers.members(client->target()), servers.members())) out.push_back(id);
  }
  return out;
}

/// Servers and clients.
std::vector<NodeId> hosts_of(const Servers& servers);

/// At the end of a run, it is also asked for less: that each server has been ready once.
class ServiceReturns {
 public:
  void see(const Servers& servers, NodeId changed);
  verdicts::Finding operator()(const Servers& servers, NodeId changed) const;

 private:
  std::set<NodeId> ready_once_;
};

/// What keeps the run from ending early, as lines. Empty: nothing.
std::string pending_of(const Servers& servers);

}  // namespace sim::servers
