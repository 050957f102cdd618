// Volumes, as far as they decide where a pod can run.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/platform/kubernetes/pod.hpp"

namespace protocols::kubernetes {

/// Of several access modes, the one that allows most counts.
enum class Access : std::uint8_t {
  read_write_once,      ///< the pods of one node
  read_write_once_pod,  ///< one pod
  read_only_many,
  read_write_many,
};
SIM_DESCRIBE_ENUM(Access, read_write_once, read_write_once_pod, read_only_many, read_write_many)

inline bool is_shared(Access access) { return access == Access::read_only_many || access == Access::read_write_many; }

/// A PersistentVolumeClaim. Its volume is made in the zone of its first pod, and stays there.
struct Claim {
  Meta meta;
  bool shared = false;  ///< is_shared(access): it is in no zone, and any number of nodes can attach it
  std::string zone;
  Unhashed<Access> access{};
  SIM_DESCRIBE(Claim, meta, shared, zone, access)
};

}  // namespace protocols::kubernetes
