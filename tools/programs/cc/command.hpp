// simulate cc, and simulate c++.
#pragma once

#include <string>
#include <vector>

namespace sim::cli {

/// Calls the system's compiler with these words, and with what a program needs to run under a seed. Returns its exit code.
extern "C" int compile_program(bool cxx, const std::vector<std::string>& words);

}  // namespace sim::cli
