// A program that was started without a launcher, as by `make check`, is a job of one rank (MPI 3.1, 10.5.2).
#pragma once

namespace faultline::mpi {

/// If Faultline's mpiexec is the first in PATH, the program starts again under it. Otherwise this returns.
void restart_as_singleton();

}  // namespace faultline::mpi
