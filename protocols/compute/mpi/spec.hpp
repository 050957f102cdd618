// MPI by name, for the registry.
#pragma once

#include "protocols/compute/mpi/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::mpi {

sim::check::Spec<Node> spec();

}  // namespace protocols::mpi
