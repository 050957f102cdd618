// Volumes, as far as they decide where a pod can run.
#pragma once

#include <string>

#include "protocols/platform/kubernetes/pod.hpp"

namespace protocols::kubernetes {

/// A PersistentVolumeClaim. Its volume is made in the zone of its first pod, and stays there.
struct Claim {
  Meta meta;
  bool shared = false;  ///< ReadWriteMany or ReadOnlyMany: it is in no zone
  std::string zone;
  SIM_DESCRIBE(Claim, meta, shared, zone)
};

}  // namespace protocols::kubernetes
