// Which containers get requests. A kubelet knows no Services, so their ports are resolved beforehand, into the pods' specs.
#pragma once

#include <vector>

#include "protocols/platform/kubernetes/config.hpp"

namespace protocols::kubernetes {

/// Sets Container::served and PodSpec::behind_service in every pod and template, by the Services and routes among the objects.
/// A pod's main Service is the first by name, with those for metrics last and the headless ones before them.
void resolve_ports(std::vector<Object>& objects);

/// The same over the objects and all that the actions apply, so that equal templates stay equal.
Config with_resolved_ports(Config config);

}  // namespace protocols::kubernetes
