#include "sim/scenario/fixed_members.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace sim {

bool has_fixed_members(const check::SystemInfo& protocol) {
  // With their families, because a user's own protocol may have the same name.
  constexpr auto fixed = std::to_array<std::string_view>({
      "basics/election",
      "basics/failure-detector",
      "basics/mutex",
      "basics/snapshot",
      "basics/termination",
      "consensus/paxos",
      "consensus/synod",
      "eventual/dynamo",
      "gossip/swim",
      "messaging/broker",
      "messaging/queue",
      "replication/chain",
      "replication/isr",
      "replication/primary-backup",
      "replication/quorum",
      "services/lock-service",
      "sharding/hash-ring",
      "transactions/choreography",
      "transactions/occ-store",
      "transactions/saga-service",
      "transactions/two-phase-commit",
  });
  return std::find(fixed.begin(), fixed.end(), protocol.family + "/" + protocol.name) != fixed.end();
}

}  // namespace sim
