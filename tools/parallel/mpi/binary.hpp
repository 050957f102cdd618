// What the file of an MPI program tells without being run.
#pragma once

#include <string>

namespace sim::cli::mpi {

struct Binary {
  std::string refusal{};     ///< why it cannot run as a rank; empty: it can
  bool sanitized = false;    ///< by AddressSanitizer
  bool reads_input = false;  ///< it names a function that reads the standard input
  bool reads_clock = false;
  bool opens_files = false;
  bool may_use_cores = false;  ///< it may start threads or processes, or ask for its cores
};

/// It also makes sure that the runtime is there.
Binary examine(const std::string& path);
std::string runtime_folder();

}  // namespace sim::cli::mpi
