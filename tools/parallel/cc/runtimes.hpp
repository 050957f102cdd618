// Where the runtimes are, and the words that build a program with the one for MPI.
#pragma once

#include <filesystem>
#include <string>

#include "tools/parallel/cc/request.hpp"

namespace sim::cli::cc {

std::filesystem::path runtime_folder();
std::filesystem::path include_folder();

/// For every call that compiles for a runtime. They stand before the user's flags.
Words common_flags();

/// The file of the runtime "mpi" or "omp". Empty: it is not there (reported on stderr).
std::filesystem::path runtime_file(const std::string& name);

}  // namespace sim::cli::cc
