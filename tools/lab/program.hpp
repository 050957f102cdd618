// Program: builds the program of a student from the lab's files and the student's.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "tools/host/os/child.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

/// The program in a folder with the files of a lab.
std::filesystem::path program_in(const std::filesystem::path& folder);

/// At most one of these is not empty. If both are, the program may run.
struct Built {
  std::string errors{};       ///< why it cannot be built: the first errors of the compiler
  std::string broken_rule{};  ///< one sentence: see rules.hpp

  /// Either of them, for the student. Empty: the program may run.
  std::string text() const;
};

/// Builds it with CMake, and holds the student's files to the rules.
Built build(const Lab& lab, const std::filesystem::path& folder, const Home& home, const Limits& limits);
/// The same for the lab that the folder's progress.json names; without one, there are no rules. Returns the reason why the program
/// may not run, or an empty text.
std::string build(const std::filesystem::path& folder, const Home& home, const Limits& limits);

/// Builds a solution in any language. A lab without a program needs nothing.
Built build_solution(const Lab& lab, const std::filesystem::path& folder, const Home& home, const Limits& limits);
/// The program that judges the solution: that of the folder, or this one for a lab without a program.
std::filesystem::path judge_in(const Lab& lab, const std::filesystem::path& folder);

/// The first line of a compiler's output that says something.
std::string first_message(std::string_view output);

/// If this program is a student's, and a file has changed since it was built, says so on stderr.
void warn_if_old();

/// Puts the lab's files into a folder, except those that the student changes. Another version of one of the others is kept as
/// NAME.changed, NAME.changed.2 and so on, unless `progress` knows that it was given out like that; stderr says so. `progress` then
/// records the files. False: a file could not be put back (reported).
bool restore_files(const Lab& lab, const std::filesystem::path& folder, Standing& progress);
/// The same without a record of what was given out.
bool restore_files(const Lab& lab, const std::filesystem::path& folder);

}  // namespace sim::cli::lab
