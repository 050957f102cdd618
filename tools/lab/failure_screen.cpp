#include "tools/lab/failure_screen.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/core/words.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/gist.hpp"

namespace sim::cli::lab {

namespace {

/// The files that the student writes. A program may have some of the student's choice, which end as its first one does.
std::vector<std::string> own_files(const Here& here) {
  std::vector<std::string> out = here.lab.edit;
  if (!here.lab.language || !here.lab.language->whole_folder) return out;
  const std::vector<std::string> given = here.lab.files();
  const std::filesystem::path ending = std::filesystem::path(out.front()).extension();
  std::error_code none;
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(here.folder, none)) {
    const std::string name = entry.path().filename().string();
    const bool is_source = entry.is_regular_file(none) && (ending.empty() || entry.path().extension() == ending);
    if (is_source && std::find(given.begin(), given.end(), name) == given.end()) out.push_back(name);
  }
  return out;
}

constexpr std::size_t kFailureRows = 20;      // of 24: the title takes two, the line of the stage one, and the next prompt one
constexpr std::size_t kLabelWidth = 16;       // as in labelled()
constexpr std::size_t kMessageRows = 5;       // if a story needs room too
constexpr std::size_t kStoryScreenRows = 23;  // with the next prompt, a screen

std::size_t rows_left(std::size_t all, std::size_t used) { return all - std::min(all, used); }

std::string program_of(const Lab& lab) { return lab.kind == Kind::build ? "build/lab" : "simulate"; }

/// "at n1, 0.5s", or as much of it as is known.
std::string place_of(const Failure& failure) {
  if (failure.node.empty()) return failure.at.empty() ? "" : "at " + failure.at;
  return "at " + failure.node + (failure.at.empty() ? "" : ", " + failure.at);
}

/// The run of a hunt is given, and has its seed in it.
std::string hunt_commands(const Lab& lab, const FullStage& stage) {
  const auto text = lab.content(stage.run);
  const auto bundle = text ? parse_json(*text) : text.error();
  const Value* seed = bundle ? bundle->find("seed") : nullptr;
  if (seed == nullptr) return {};
  return suggested("seed " + seed->to_json(), "simulate replay " + shell_path(stage.run));
}

std::string run_commands(const Lab& lab, const Failure& failure, const std::string& kept) {
  const std::string program = program_of(lab);
  const std::string seed = fmt::format("{} run {} --seed {}", program, shell_path(failure.file), failure.seed);
  if (!failure.kept) return failure.seed == 0 ? "" : suggested("repeat", seed);
  if (failure.crashed) return suggested("repeat", fmt::format("{} replay {}", program, kept)) + suggested("long run", seed);
  // If something never happens, no event leads to it. Then the state of the nodes says more.
  const std::string_view reason = failure.missing ? "--until violation" : "--follow violation";
  return suggested("long run", seed) + suggested("look", fmt::format("{} view {} --at violation", program, kept)) +
         suggested("why", fmt::format("{} replay {} {}", program, kept, reason)) +
         suggested("story", fmt::format("{} export {} --to story", program, kept));
}

std::string task_text(const Here& here, std::size_t number, const std::string& claim) {
  const std::size_t about = here.lab.stage_of(claim, number);
  const FullStage& stage = here.lab.stages[about];
  const std::string older =
      about == number ? "" : fmt::format("This mistake belongs to stage {}, \"{}\". ", about + 1, stage.title);
  std::string out = labelled("task", older + stage.task);
  const auto shown = std::count(here.progress.hints.begin(), here.progress.hints.end(), stage.name);
  if (static_cast<std::size_t>(shown) < stage.hints.size())
    out += suggested("stuck?", fmt::format("simulate lab hint {}{}", about + 1, here.options));
  return out;
}

std::string happened_text(const Here& here, const Failure& failure, std::size_t rows) {
  const GistWish wish{.rows = rows,
                      .columns = kScreenColumns - kLabelWidth,
                      .place = place_of(failure),
                      .files = own_files(here),
                      .folder = here.folder.string()};
  std::string out;
  for (const std::string& row : gist_of(failure.happened, wish)) out += suggested(out.empty() ? "but" : "", row);
  return out;
}

/// The longest excerpt that fits, with its heading. Empty: none does.
std::string excerpt_text(const Failure& failure, std::size_t rows) {
  for (auto excerpt = failure.excerpts.rbegin(); excerpt != failure.excerpts.rend(); ++excerpt) {
    std::string text = "     A short run with this mistake:\n" + *excerpt;
    if (screen_rows(text) <= rows) return text;
  }
  return {};
}

}  // namespace

std::size_t screen_rows(std::string_view text) {
  std::size_t out = 0;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::size_t columns = columns_of(text.substr(0, end));
    out += std::max<std::size_t>(1, (columns + kScreenColumns - 1) / kScreenColumns);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::string failure_screen(const Here& here, std::size_t number, const Failure& failure, const std::string& kept) {
  const FullStage& stage = here.lab.stages[number];
  const std::string expected = "\n" + labelled("expected", failure.promise);
  const std::string commands = stage.run.empty() ? run_commands(here.lab, failure, kept) : hunt_commands(here.lab, stage);
  const std::string task = task_text(here, number, failure.claim);
  if (failure.excerpts.empty())
    return expected + happened_text(here, failure, rows_left(kFailureRows, screen_rows(expected + commands + task))) + commands +
           task;
  // The student knows the task, so that may scroll away.
  const std::string facts = expected + happened_text(here, failure, kMessageRows);
  const std::size_t story_rows =
      rows_left(kStoryScreenRows + 1, screen_rows(facts + commands));  // `facts` begins with an empty row
  return "\n" + task + facts + excerpt_text(failure, story_rows) + commands;
}

}  // namespace sim::cli::lab
