// What the objects and libraries of a link need. Its flags do not tell: CMake gives -fopenmp only to the calls that compile.
#pragma once

#include <string>

#include "tools/parallel/cc/request.hpp"

namespace sim::cli::cc {

struct Needs {
  bool openmp = false;
  bool mpi = false;          ///< it calls MPI
  bool mpi_runtime = false;  ///< a shared library has been linked with Faultline's MPI
  bool fortran = false;      ///< gfortran's library
  std::string other_mpi{};   ///< a sentence about an input that cannot work with Faultline's MPI, or an empty text
};

/// It reads the files that the request names, and the libraries in its -L folders. What it cannot read is left to the linker.
Needs needs_of(const Request& request);

}  // namespace sim::cli::cc
