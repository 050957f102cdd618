// Rules for a student's C++, which is compiled together with lab.cpp: it adds names of its own, and changes the meaning of no
// others. Nor does it reach out of the simulation. `check` and `grade` apply the same rules.
//
// Each function returns a sentence about the first rule that is broken, or an empty text. Error: the rules could not be
// checked.
#pragma once

#include <filesystem>
#include <string>

#include "tools/host/os/child.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/tokens.hpp"

namespace sim::cli::lab {

/// By the output of the preprocessor. CMake must have configured the folder.
Result<std::string> broken_source_rule(const Lab& lab, const std::filesystem::path& folder, const Home& home, const Limits& limits);

/// The part of it that is about declarations. `program` is the preprocessed lab.cpp. What `skeleton` declares is the student's.
std::string broken_name_rule(const Tokens& program, const Tokens& skeleton);

/// By the symbols of the compiled lab.cpp.
Result<std::string> broken_object_rule(const std::filesystem::path& folder);

}  // namespace sim::cli::lab
