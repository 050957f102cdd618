#include "tools/lab/edition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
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

/// The files of the edition that the folder has in the edition's form.
std::set<std::string> fitting_files(const Lab& edition, const fs::path& folder, const Standing& progress) {
  std::set<std::string> out;
  for (const std::string& file : edition.files()) {
    // A file that `check` has put there says nothing about how the folder began.
    if (progress.knows_given(file)) continue;
    if (is_plain_file(folder / (file + ".changed"))) continue;
    const std::string text = text_of_student(folder / file);
    const auto original = edition.content(file);
    if (text.empty() || !original) continue;
    if (text == *original || is_edited_scenario(edition, file, text)) out.insert(file);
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
  if (number == 0 || number == newest.edition) return newest;
  const auto editions = editions_of(newest);
  if (!editions) return editions.error();
  std::vector<std::uint64_t> numbers;
  for (const Lab& edition : *editions) {
    if (edition.edition == number) return edition;
    numbers.push_back(edition.edition);
  }
  return Error{"", fmt::format("the lab {} has no edition {} here, only {}", newest.name(), number, fmt::join(numbers, ", "))};
}

Result<std::vector<Lab>> possible_editions(const Lab& newest, std::uint64_t number) {
  if (number == 0) return editions_of(newest);
  auto named = in_edition(newest, number);
  if (!named) return named.error();
  return std::vector<Lab>{*std::move(named)};
}

// A file contradicts an edition if it fits another one instead. A file that fits none, such as a lesson with a student's notes,
// says nothing.
std::vector<Lab> best_fitting(std::vector<Lab> editions, const fs::path& folder, const Standing& progress) {
  if (editions.size() < 2) return editions;
  std::vector<std::set<std::string>> fitting;
  std::set<std::string> fitting_any;
  for (const Lab& edition : editions) {
    fitting.push_back(fitting_files(edition, folder, progress));
    fitting_any.insert(fitting.back().begin(), fitting.back().end());
  }
  std::vector<std::size_t> contradictions(editions.size());
  for (std::size_t i = 0; i < editions.size(); ++i) {
    for (const std::string& file : editions[i].files()) {
      if (fitting_any.contains(file) && !fitting[i].contains(file)) ++contradictions[i];
    }
  }
  const std::size_t fewest = *std::min_element(contradictions.begin(), contradictions.end());
  std::vector<Lab> out;
  for (std::size_t i = 0; i < editions.size(); ++i) {
    if (contradictions[i] == fewest) out.push_back(std::move(editions[i]));
  }
  return out;
}

void Merit::add_passed(const Stage& stage, const Standing& progress) {
  if (progress.has_solved(stage.name)) ++kept_stages;
  points += stage.points;
}

}  // namespace sim::cli::lab
