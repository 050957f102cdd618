// Ranks of MPI programs as child processes.
#pragma once

#include "protocols/compute/mpi/launcher.hpp"

namespace sim::cli {

/// A value for protocols::mpi::find_launcher.
extern "C" const protocols::mpi::Launcher* faultline_mpi_launcher();

}  // namespace sim::cli
