// A lab whose solution is a program in some language, and no part of lab.cpp.
#pragma once

#include <filesystem>
#include <string>

#include "tools/host/os/child.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// The lab as a student has it who writes in that language. An empty name means C++, or the first language of a lab without
/// lab.cpp. Error: the lab has no such language.
Result<Lab> in_language(Lab lab, const std::string& name);

/// Builds the student's program, and writes build/lab: a script that calls this `simulate` with the lab's protocols, and allows
/// that program. Returns the reason why it cannot be built, or an empty text.
std::string build_in_language(const Lab& lab, const std::filesystem::path& folder, const Limits& limits);

/// The compiler or interpreter of the lab's language, if it is not installed. Empty: nothing is missing.
std::string missing_tool(const Lab& lab);

/// Runtimes reserve far more addresses than they use.
Limits with_room_for_runtimes(Limits limits);

/// A sentence if what a submission has besides the files in `into` is too much to copy, or an empty text.
std::string excess_of_other_files(const std::filesystem::path& submission, const std::filesystem::path& into);
/// Copies those files. Returns the error, or an empty text.
std::string copy_other_files(const std::filesystem::path& submission, const std::filesystem::path& into);

/// Writes a file of a lab's folder. A script becomes executable. Returns the error, or an empty text.
std::string write_lab_file(const std::filesystem::path& file, const std::string& text);

}  // namespace sim::cli::lab
