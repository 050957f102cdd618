// Helm's hooks: `helm template` prints them among the other objects, but they are no standing part of a cluster.
#pragma once

#include "tools/manifests/objects.hpp"

namespace sim::manifests {

/// Removes the hooks that neither an install nor an upgrade runs, and lists them as not simulated.
void leave_out_idle_hooks(Objects& objects);

/// Whether it is a Job that Helm deletes when it has succeeded.
bool is_deleted_after_success(const Value& object);

}  // namespace sim::manifests
