// simulate lab check.
#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/lab/failure_screen.hpp"
#include "tools/lab/here.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/trial.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// Builds the student's program, if the lab has one. False: it cannot be built (reported).
bool prepare(const Here& here) {
  if (here.lab.kind != Kind::build) return true;
  const Waiting waiting("building your program");
  const Limits limits{.seconds = 300};
  const std::string why =
      here.lab.language ? build_in_language(here.lab, here.folder, limits) : build(here.folder, here.home, limits);
  if (why.empty()) return true;
  print("Your program cannot be built yet:\n\n" + why);
  return false;
}

/// The command that begins the lab which continues this one. Empty: there is none.
std::string next_part_text(const Here& here) {
  if (!here.lab.language) return {};
  for (const Lab& lab : all_labs(here.home).value_or(std::vector<Lab>())) {
    if (lab.continues == here.lab.name()) return fmt::format("The next part: simulate lab start {}{}\n", lab.name(), here.options);
  }
  return {};
}

std::string state_of(const FullStage& stage, const Verdict& verdict) {
  if (!verdict.solved) return yellow("not yet");
  if (stage.withheld) return "recorded";
  if (verdict.states > 0) return green(fmt::format("solved: {} states", grouped(verdict.states)));
  if (verdict.runs == 0) return green("solved");
  return green(fmt::format("solved: {} run{}", grouped(verdict.runs), verdict.runs == 1 ? "" : "s"));
}

/// What follows when all stages up to `last` have passed, and no required one is left.
std::string closing_text(const Here& here, std::size_t last) {
  const std::span<const FullStage> required = here.lab.required();
  if (std::any_of(required.begin(), required.end(), [](const FullStage& stage) { return stage.withheld; }))
    return "\nYou can hand in this folder. Your teacher judges what is only recorded.\n";
  std::string out = fmt::format("\nThis lab is solved. Now you can {}.\n", here.lab.teaches) + next_part_text(here);
  if (last + 1 < here.lab.stages.size()) out += fmt::format("One more stage is optional: simulate lab check {}\n", last + 2);
  return out;
}

std::string own_program() {
  std::error_code none;
  return fs::read_symlink("/proc/self/exe", none).string();
}

}  // namespace

Exit lab_check(const Arguments& arguments, const Registry& registry) {
  auto here = lab_here(arguments);
  if (!here) return Exit::usage;
  std::size_t last = here->lab.required().size() - 1;
  if (!arguments.stage.empty()) {
    const auto found = find_stage(*here, arguments.stage);
    if (!found) return Exit::usage;
    last = *found;
  }
  if (!restore_files(here->lab, here->folder)) return Exit::usage;
  if (!prepare(*here)) return Exit::violated;
  const bool builds = here->lab.kind == Kind::build;
  const Work work{here->lab, here->folder, builds ? program_in(here->folder).string() : own_program(), registry};
  print(bold(here->lab.title) + "\n\n");
  std::size_t solved_rows = 0;
  bool solved = true;
  bool saved = true;
  for (std::size_t i = 0; i <= last && solved; ++i) {
    const FullStage& stage = here->lab.stages[i];
    const std::string keep = fmt::format("failures/{}.json", i + 1);
    std::error_code none;
    fs::remove(here->folder / keep, none);  // a run of an older program
    const Verdict verdict = check_stage(work, stage, keep);
    solved = verdict.solved;
    here->progress.solve(stage.name, solved);
    saved = saved && here->save();  // at once, because Ctrl-C may come in the next stage
    print(stage_line(i, stage, state_of(stage, verdict)));
    const std::string details =
        solved ? caveats_text(verdict.caveats) : failure_screen(*here, i, verdict.failure, keep, solved_rows);
    print(details);
    solved_rows += 1 + screen_rows(details);
  }
  if (solved && last + 1 >= here->lab.required().size()) print(closing_text(*here, last));
  return solved ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli::lab
