// Statics: the static and global variables in the program of a student.
//
// All nodes of a run live in one process, so such a variable is a memory that they share and that survives every crash. The
// variables are taken from the symbols of the compiled program, because the source can declare them in too many ways.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/result.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// A variable in writable memory. A constant is there too if it is initialised at run time.
struct Static {
  std::string name{};       ///< as in C++: "Friend::chosen"
  std::uint64_t place = 0;  ///< its address, counted from where the program is loaded
  std::uint64_t size = 0;
  std::uint64_t guard = 0;  ///< the place of the byte that is set when it is initialised; 0: that happens before `main`
  bool per_thread = false;  ///< it is thread_local, and has no such place
  SIM_DESCRIBE(Static, name, place, size, guard, per_thread)
};

/// The variables of the program that was built in `folder`, without those of the libraries and of the lab's own files.
Result<std::vector<Static>> statics_of(const Lab& lab, const std::filesystem::path& folder);

}  // namespace sim::cli::lab
