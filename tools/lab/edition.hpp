// Editions: a folder is judged by the edition of its lab with which it began.
//
// A lab's folder holds its newest edition, and `editions/N` in it a whole copy of each earlier one. progress.json names the edition
// of a student's folder. If it names none, the folder's files tell it, or else the best Merit.
#pragma once

#include <compare>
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

/// Those of `editions` that the folder's files contradict least, in the same order. All are in the student's language. If the
/// folder has solved stages, the others follow, without `fits_folder`: files can mislead, and no stage may be lost for that.
std::vector<Lab> best_fitting(std::vector<Lab> editions, const std::filesystem::path& folder, const Standing& progress);

/// How a folder fares in an edition. Of two with equal merits, the newer one counts.
struct Merit {
  std::uint64_t kept_stages = 0;  ///< that pass, and that progress.json calls solved. It comes first, so that none is taken away
  bool fits_folder = false;
  std::uint64_t points = 0;
  auto operator<=>(const Merit&) const = default;

  void add_passed(const Stage& stage, const Standing& progress);
};

}  // namespace sim::cli::lab
