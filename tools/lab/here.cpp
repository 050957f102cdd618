#include "tools/lab/here.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/lesson.hpp"

namespace sim::cli::lab {

namespace fs = std::filesystem;

namespace {

/// Returns nothing if there is no lab of that name or number (reported on stderr).
std::optional<Lab> find_newest(const std::string& name, const Home& home) {
  const auto labs = all_labs(home);
  if (!labs) return std::nullopt;
  std::vector<std::string> names;
  for (const Lab& lab : *labs) {
    if (lab.name() == name || std::to_string(lab.number) == name) return lab;
    names.push_back(lab.name());
  }
  complain(fmt::format("unknown lab \"{}\", {}", name, expected_one_of(name, names)));
  return std::nullopt;
}

void name_own_file(Lab& lab) {
  for (FullStage& stage : lab.stages) {
    stage.task = with_own_file(lab, stage.task);
    stage.explained = with_own_file(lab, stage.explained);
    for (std::string& hint : stage.hints) hint = with_own_file(lab, hint);
  }
}

}  // namespace

std::vector<std::pair<std::string, Standing>> begun_labs() {
  std::vector<std::pair<std::string, Standing>> out;
  if (const auto here = read_progress(".")) out.emplace_back(".", *here);
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(".", none)) {
    if (!entry.is_directory(none)) continue;
    if (const auto progress = read_progress(entry.path())) out.emplace_back(entry.path().filename().string(), *progress);
  }
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  return out;
}

std::optional<Lab> find_lab(const std::string& name, const std::string& language, const Home& home) {
  const auto lab = find_newest(name, home);
  if (!lab) return std::nullopt;
  auto own = in_language(*lab, language);
  if (own) return *std::move(own);
  complain(own.error().what);
  return std::nullopt;
}

std::optional<Lab> find_edition(const fs::path& folder, const Standing& progress, const Home& home) {
  const auto newest = find_newest(progress.lab, home);
  if (!newest) return {};
  const auto editions = possible_editions(*newest, progress.edition);
  if (!editions) {
    complain(editions.error().what);
    return {};
  }
  std::vector<Lab> out;
  for (const Lab& edition : *editions) {
    if (auto own = in_language(edition, progress.language)) out.push_back(*std::move(own));
  }
  if (!out.empty()) return best_fitting(std::move(out), folder, progress);
  complain(in_language(editions->front(), progress.language).error().what);
  return {};
}

bool Here::save() const {
  const std::string why = write_progress(folder, progress);
  if (!why.empty()) complain("progress.json: cannot write it: " + why);
  return why.empty();
}

std::string labs_option(const Arguments& arguments) {
  return arguments.labs.empty() ? "" : " --labs " + shell_path(fs::absolute(arguments.labs).lexically_normal().string());
}

std::optional<Here> lab_here(const Arguments& arguments) {
  if (!has_progress(".")) {
    const auto begun = begun_labs();
    complain(begun.empty()
                 ? "there is no lab in this folder: begin one with `simulate lab start NAME`"
                 : "there is no lab in this folder, but in " + begun.front().first + ": cd " + shell_path(begun.front().first));
    return std::nullopt;
  }
  auto lock = std::make_unique<FolderLock>(".");
  auto progress = read_progress(".");
  if (!progress) {
    complain(progress.error().what);
    return std::nullopt;
  }
  auto home = find_home(arguments.labs);
  if (!home) return std::nullopt;
  const fs::path folder = fs::current_path();
  std::optional<Lab> edition = find_edition(folder, *progress, *home);
  if (!edition) return std::nullopt;
  name_own_file(*edition);
  return Here{.home = *std::move(home),
              .lab = *std::move(edition),
              .progress = *std::move(progress),
              .folder = folder,
              .options = labs_option(arguments),
              .lock = std::move(lock)};
}

std::optional<std::size_t> find_stage(const Here& here, const std::string& wanted) {
  const std::vector<FullStage>& stages = here.lab.stages;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    names.push_back(stages[i].name);
    if (wanted.empty() ? !here.progress.has_solved(stages[i].name) : wanted == stages[i].name || wanted == std::to_string(i + 1))
      return i;
  }
  if (wanted.empty()) return stages.size() - 1;
  complain(fmt::format("unknown stage \"{}\", expected a number from 1 to {}, or {}", wanted, stages.size(),
                       expected_one_of(wanted, names).substr(9)));
  return std::nullopt;
}

std::string stage_line(std::size_t number, const FullStage& stage, const std::string& state) {
  return fmt::format("  {}  {:<44} {}\n", number + 1, stage.title, state);
}

std::string labelled(std::string_view label, std::string_view text) {
  return fmt::format("     {:<11}{}\n", label, wrapped(text, 80, 16, 16));
}

std::string suggested(std::string_view label, std::string_view command) { return fmt::format("     {:<11}{}\n", label, command); }

}  // namespace sim::cli::lab
