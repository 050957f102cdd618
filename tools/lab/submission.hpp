// Submission: what a student has handed in. An upload often has no progress.json, and may lie within another folder, so the files
// tell where the work is and which language it has.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

struct Submission {
  std::filesystem::path folder;      ///< with the student's files
  Lab lab;                           ///< in one edition, and in the student's language
  std::vector<std::string> notes{};  ///< what was assumed about it
};

/// What the teacher says about all submissions.
struct Assignment {
  std::string lab{};          ///< empty: progress.json tells it
  std::uint64_t edition = 0;  ///< 0: the newest
};

/// Error: one sentence on why it cannot be graded.
Result<Submission> open_submission(const std::filesystem::path& handed_in, const std::vector<Lab>& labs,
                                   const Assignment& assignment);

/// Puts the lab's files and the student's into a folder. Returns what is wrong with the student's ones, or an empty text. Error:
/// a file cannot be read or written, which is not the student's mistake.
Result<std::string> gather(const Submission& submission, const std::filesystem::path& into);

}  // namespace sim::cli::lab
