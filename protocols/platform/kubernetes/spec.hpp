// The three protocols of a cluster, for the catalogue.
#pragma once

#include "protocols/platform/kubernetes/control/api_server.hpp"
#include "protocols/platform/kubernetes/machine/kubelet.hpp"
#include "protocols/platform/kubernetes/machine/load.hpp"
#include "sim/check/spec.hpp"

namespace protocols::kubernetes {

sim::check::Spec<ApiServer> spec();
sim::check::Spec<Kubelet> kubelet_spec();
sim::check::Spec<Load> load_spec();

}  // namespace protocols::kubernetes
