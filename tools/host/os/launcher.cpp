#include "tools/host/os/launcher.hpp"

#include <algorithm>
#include <cstdlib>
#include <initializer_list>

namespace sim::cli {

namespace {

/// The first of these variables that is set, as a number of at least 1. 0 if none is set.
int number_from(std::initializer_list<const char*> variables) {
  for (const char* variable : variables) {
    if (const char* text = std::getenv(variable); text != nullptr) return std::max(1, std::atoi(text));
  }
  return 0;
}

}  // namespace

// The variables of Open MPI, and of MPICH and similar libraries.
int mpi_processes() { return number_from({"OMPI_COMM_WORLD_SIZE", "PMI_SIZE"}); }

int mpi_processes_here() { return std::max(1, number_from({"OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS"})); }

}  // namespace sim::cli
