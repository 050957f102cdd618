// The attach/detach controller (pkg/controller/volume/attachdetach): which node has the volume of each claim.
//
// A volume that is not shared belongs to the node of the pods that use it. A pod that is bound to another node has the claim in
// Pod::awaited, and does not start. The volume moves when its last pod there has ended. If that pod was deleted by force, nobody
// knows whether it has: then the volume moves when its kubelet is heard again, or after six minutes if the node is not ready.
//
// Attaching and detaching take no time, so a volume that no two nodes want costs no write.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "protocols/platform/kubernetes/control/store.hpp"

namespace protocols::kubernetes {

class Round;

/// A node that may still have a volume mounted, though none of its pods wants it.
struct StaleMount {
  std::string node;
  std::optional<Time> since;  ///< empty: a new leader has yet to start the clock
  SIM_DESCRIBE(StaleMount, node, since)
};

struct VolumeUse {
  std::map<std::uint64_t, Ref> pods;  ///< those that are bound and not finished, by uid
  std::optional<StaleMount> stale;
  SIM_DESCRIBE(VolumeUse, pods, stale)
};

/// What the controller remembers. A new leader builds it from the pods.
struct VolumeUses {
  std::map<Key, VolumeUse> by_claim;
  SIM_DESCRIBE(VolumeUses, by_claim)

  /// Each of these three adds to `dirty` the claims for which a pod waits.
  void track(const Change& change, std::set<Key>& dirty);
  void add(const Ref& pod, std::set<Key>& dirty);
  void remove(const Pod& pod, std::set<Key>& dirty);
};

/// The uids of the pods that have one of this pod's ReadWriteOncePod claims.
std::set<std::uint64_t> rivals_of(const Round& r, const Pod& pod);
/// Sets Pod::awaited of a pod that the scheduler binds.
void await_volumes(Round& r, Pod& pod);
/// The same for a new pod that names its node, and so passes no scheduler.
void await_volumes(const Store& store, Pod& pod);
/// Gives the volume to the node whose turn it is.
void sync_claim(Round& r, const Claim& claim);

}  // namespace protocols::kubernetes
