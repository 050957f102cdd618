// The team by name, for the registry.
#pragma once

#include "protocols/compute/openmp/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::openmp {

sim::check::Spec<Node> spec();

}  // namespace protocols::openmp
