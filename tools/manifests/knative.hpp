// Knative: Services, Configurations, Routes and the autoscaler's ConfigMaps become a scenario of the protocol `serverless`.
#pragma once

#include "tools/manifests/convert.hpp"

namespace sim::manifests {

/// Whether the files have objects of Knative Serving, and no more workloads of Kubernetes than these.
bool is_knative(const Input& input);
Output from_knative(const Input& input);

}  // namespace sim::manifests
