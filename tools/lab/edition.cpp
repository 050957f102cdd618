#include "tools/lab/edition.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>
#include <string>

#include "tools/lab/changes.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// Whether `text` is the edition's scenario `file`, with only such changes as a stage allows.
bool is_edited_scenario(const Lab& edition, const std::string& file, const std::string& text) {
  if (!edition.edits(file)) return false;
  const auto original = document_of(edition.content(file));
  const auto present = document_of(text);
  if (!original || !present) return false;
  const auto runs_it = [&](const Trial& trial) { return trial.scenario == file; };
  return std::any_of(edition.stages.begin(), edition.stages.end(), [&](const FullStage& stage) {
    if (std::none_of(stage.trials.begin(), stage.trials.end(), runs_it)) return false;
    return forbidden_change(*original, *present, changeable_paths(edition, stage), 0).empty();
  });
}

std::set<std::string> lines_of(const std::string& text) {
  std::set<std::string> out;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) out.insert(line.substr(0, line.find_last_not_of(" \r") + 1));
  return out;
}

/// How far the folder's `file` is from the edition's, in lines that only one of them has. Nothing: it is not that file.
std::optional<std::size_t> distance_of(const Lab& edition, const std::string& file, const fs::path& folder) {
  // `check` moves the file that it replaces there.
  const fs::path replaced = folder / (file + ".changed");
  const std::string text = text_of_student(is_plain_file(replaced) ? replaced : folder / file);
  const auto original = edition.content(file);
  if (text.empty() || !original) return std::nullopt;
  if (text == *original || is_edited_scenario(edition, file, text)) return 0;
  if (edition.edits(file)) return std::nullopt;
  const std::set<std::string> given = lines_of(*original);
  const std::set<std::string> present = lines_of(text);
  const auto is_given = [&](const std::string& line) { return given.contains(line); };
  const auto common = static_cast<std::size_t>(std::count_if(present.begin(), present.end(), is_given));
  if (2 * common < given.size()) return std::nullopt;
  return given.size() + present.size() - 2 * common;
}

/// The number of the edition's files for which another edition has a form that is nearer to the folder's.
std::size_t contradictions_of(const Lab& edition, const std::vector<Lab>& editions, const fs::path& folder,
                              const Standing& progress) {
  std::size_t out = 0;
  for (const std::string& file : edition.files()) {
    // A file that `check` has put there says nothing about how the folder began.
    if (progress.knows_given(file)) continue;
    const std::optional<std::size_t> own = distance_of(edition, file, folder);
    const auto is_nearer = [&](const Lab& other) {
      const std::optional<std::size_t> distance = distance_of(other, file, folder);
      return distance && (!own || *distance < *own);
    };
    if (std::any_of(editions.begin(), editions.end(), is_nearer)) ++out;
  }
  return out;
}

}  // namespace

Result<std::vector<Lab>> editions_of(const Lab& newest) {
  std::vector<Lab> out{newest};
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(newest.folder / kEditionsFolder, none)) {
    if (!fs::exists(entry.path() / "lab.json", none)) continue;
    auto earlier = read_earlier_edition(newest, entry.path());
    if (!earlier) return Error{"", earlier.error().where + ": " + earlier.error().what};
    out.push_back(*std::move(earlier));
  }
  std::sort(out.begin(), out.end(), [](const Lab& a, const Lab& b) { return a.edition > b.edition; });
  return out;
}

Result<Lab> in_edition(const Lab& newest, std::uint64_t number) {
  const auto editions = editions_of(newest);
  if (!editions) return editions.error();
  if (number == 0) return newest;
  std::vector<std::uint64_t> numbers;
  for (const Lab& edition : *editions) {
    if (edition.edition == number) return edition;
    numbers.push_back(edition.edition);
  }
  return Error{"", fmt::format("the lab {} has no edition {} here, only {}", newest.name(), number, fmt::join(numbers, ", "))};
}

Result<std::vector<Lab>> possible_editions(const Lab& newest, std::uint64_t number) {
  if (number == 0) {
    // Without one of them, a folder that began with it would be judged by another.
    for (std::uint64_t earlier = 1; earlier < newest.edition; ++earlier) {
      if (const auto kept = in_edition(newest, earlier); !kept) return kept.error();
    }
    return editions_of(newest);
  }
  auto named = in_edition(newest, number);
  if (!named) return named.error();
  return std::vector<Lab>{*std::move(named)};
}

// If the files do not tell, solved stages without a recorded edition are old work.
Lab best_fitting(std::vector<Lab> editions, const fs::path& folder, const Standing& progress) {
  if (editions.size() == 1) return editions.front();
  if (!progress.solved.empty()) std::ranges::reverse(editions);
  return std::ranges::min(editions, {}, [&](const Lab& edition) { return contradictions_of(edition, editions, folder, progress); });
}

}  // namespace sim::cli::lab
