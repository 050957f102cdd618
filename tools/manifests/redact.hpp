// Redact: a scenario is copied into bundles and traces, which get shared. So it keeps only the simulated fields of its objects.
#pragma once

#include "sim/core/value.hpp"

namespace sim::manifests {

/// Removes all other fields from the Kubernetes objects of a scenario, also of its actions. Its runs and its remarks stay the same.
/// An object with mistakes is left for the loader to report.
void redact(Value& scenario);

}  // namespace sim::manifests
