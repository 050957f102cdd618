// Program: builds the program of a student from the lab's files and the student's.
#pragma once

#include <filesystem>
#include <string>

#include "tools/host/os/child.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// The program in a folder with the files of a lab.
std::filesystem::path program_in(const std::filesystem::path& folder);

/// At most one of these is not empty. If both are, the program may run.
struct Built {
  std::string errors{};       ///< why it cannot be built: the first errors of the compiler
  std::string broken_rule{};  ///< one sentence: see rules.hpp
};

/// Builds it with CMake, and holds the student's files to the rules.
Built build(const Lab& lab, const std::filesystem::path& folder, const Home& home, const Limits& limits);
/// The same for the lab that the folder's progress.json names; without one, there are no rules. Returns the reason why the program
/// may not run, or an empty text.
std::string build(const std::filesystem::path& folder, const Home& home, const Limits& limits);

/// If this program is a student's, and a file has changed since it was built, says so on stderr.
void warn_if_old();

/// Puts the lab's files into a folder, except those that the student changes. If the student has changed one of the others, that
/// one is kept as NAME.changed, NAME.changed.2 and so on, and stderr says so. False: a file could not be put back (reported).
bool restore_files(const Lab& lab, const std::filesystem::path& folder);

}  // namespace sim::cli::lab
