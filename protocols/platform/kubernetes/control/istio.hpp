// What Istio does in a cluster: it puts a sidecar into pods, and makes the resources of the mesh from Services and their rules.
#pragma once

#include "protocols/platform/kubernetes/control/store.hpp"

namespace protocols::kubernetes {

/// The same settings, with the container kSidecar in each pod or template that gets one.
Config with_sidecars(Config config);

/// Whether declared_by() reads such objects.
bool concerns_mesh(Kind kind);
mesh::Declared declared_by(const Store& store);

}  // namespace protocols::kubernetes
