// Membership: which nodes are reachable, and which have lost their shards.
//
// With `keep-majority`, a node may host shards while a majority has echoed a beat that it sent within `unreachable_after`. A node
// downs another only after `unreachable_after` plus `down_margin` of silence, and never echoes that epoch again. So when a majority
// has downed an epoch, its lease has run out and cannot be renewed. The margin covers the drift of clocks. A node that has lost its
// lease comes back with a new epoch, and without shards.
#pragma once

#include <map>
#include <vector>

#include "protocols/compute/actors/config.hpp"

namespace protocols::actors {

struct Peer {
  Beat beat{};  ///< its newest one; epoch 0: none yet
  Time heard{};
  Time lease{};  ///< until when its echo counts
  bool reachable = true;
  SIM_DESCRIBE(Peer, beat, heard, lease, reachable)
};

/// What a node keeps on its disk.
struct Promises {
  std::uint64_t epoch = 0;
  std::map<NodeId, std::uint64_t> down;
  SIM_DESCRIBE(Promises, epoch, down)
};

struct Membership {
  Promises promises;
  std::map<NodeId, Peer> peers;  ///< without this node
  bool active = false;
  Time active_since{};
  SIM_DESCRIBE(Membership, promises, peers, active, active_since)

  void start(sim::Ctx& ctx);
  void next_epoch(sim::Ctx& ctx);
  void hear(sim::Ctx& ctx, const Config& config, NodeId from, const Beat& beat);
  /// The parts of a beat that belong to membership.
  Beat beat_for(sim::Ctx& ctx, NodeId to) const;
  bool has_lease(sim::Ctx& ctx, const Config& config) const;
  /// Downs the epoch of that home if its node has been silent for long enough.
  void suspect(sim::Ctx& ctx, const Config& config, const Home& home);
  /// Whether the shards of that home may be given to another node.
  bool gone(sim::Ctx& ctx, const Config& config, const Home& home) const;
  bool reachable(NodeId node) const;
  /// The nodes that can host shards, with their epochs. The first and oldest is the coordinator.
  std::map<NodeId, std::uint64_t> hosts(NodeId self) const;
};

}  // namespace protocols::actors
