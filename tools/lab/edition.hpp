// Editions: `check` judges a folder by the edition of its lab with which it began, and `grade` by the one that the teacher chooses.
//
// A lab's folder holds its newest edition, and `editions/N` in it a whole copy of each earlier one. progress.json names the edition
// of a student's folder. If it names none, the folder's files tell it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

/// All editions of a lab, the newest first. Error: one sentence about a mistake in an earlier one.
Result<std::vector<Lab>> editions_of(const Lab& newest);

/// The edition of that number; 0: the newest. Error: one sentence.
Result<Lab> in_edition(const Lab& newest, std::uint64_t number);

/// The editions with which a folder can have begun, the newest first: the one of that number, or all if it is 0.
Result<std::vector<Lab>> possible_editions(const Lab& newest, std::uint64_t number);

/// The one of `editions` that the folder's files contradict least. All are in the student's language, and the newest comes first.
Lab best_fitting(std::vector<Lab> editions, const std::filesystem::path& folder, const Standing& progress);

}  // namespace sim::cli::lab
