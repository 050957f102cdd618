// simulate lab check.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/here.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/trial.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

std::string failure_text(const Here& here, std::size_t number, const Verdict& verdict, const std::string& kept) {
  const Failure& failure = verdict.failure;
  std::string where = failure.node.empty() ? "" : "at " + failure.node;
  if (!failure.at.empty()) where += (where.empty() ? "at " : ", ") + failure.at;
  std::string out =
      "\n" + labelled("expected", failure.promise) + labelled("but", failure.happened + (where.empty() ? "" : " (" + where + ")"));
  if (!failure.story.empty()) out += "\n     A short run with this mistake:\n\n" + failure.story + "\n";
  const std::string program = here.lab.kind == Kind::build ? "build/lab" : "simulate";
  if (failure.kept && failure.crashed) {
    out += suggested("repeat", fmt::format("{} replay {}", program, kept));
  } else if (failure.kept) {
    out += suggested("look", fmt::format("{} view {} --at violation", program, kept));
    // If something never happens, no event leads to it. Then the state of the nodes says more.
    const std::string why = failure.missing ? "replay {} --until violation" : "replay {} --follow violation";
    out += suggested("why", program + " " + fmt::format(fmt::runtime(why), kept));
  }
  if (failure.seed != 0)
    out += suggested(failure.kept ? "long run" : "repeat",
                     fmt::format("{} run {} --seed {}", program, shell_path(failure.file), failure.seed));
  const std::size_t about = here.lab.stage_of(failure.claim, number);
  const FullStage& stage = here.lab.stages[about];
  const std::string older =
      about == number ? "" : fmt::format("This mistake belongs to stage {}, \"{}\". ", about + 1, stage.title);
  out += labelled("task", older + stage.task);
  const auto shown = std::count(here.progress.hints.begin(), here.progress.hints.end(), stage.name);
  if (static_cast<std::size_t>(shown) < stage.hints.size())
    out += suggested("stuck?", fmt::format("simulate lab hint {}{}", about + 1, here.options));
  return out;
}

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
  bool solved = true;
  bool saved = true;
  for (std::size_t i = 0; i <= last && solved; ++i) {
    const FullStage& stage = here->lab.stages[i];
    const std::string keep = fmt::format("failures/{}.json", i + 1);
    std::error_code none;
    fs::remove(here->folder / keep, none);  // a run of an older program
    const Verdict verdict = [&] {
      const Waiting waiting("testing: " + stage.title);
      return try_stage(work, stage, "", true, keep, {});
    }();
    solved = verdict.solved;
    here->progress.solve(stage.name, solved);
    saved = saved && here->save();  // at once, because Ctrl-C may come in the next stage
    print(stage_line(i, stage,
                     !solved              ? yellow("not yet")
                     : verdict.states > 0 ? green(fmt::format("solved: {} states", grouped(verdict.states)))
                     : verdict.runs == 0
                         ? green("solved")
                         : green(fmt::format("solved: {} run{}", grouped(verdict.runs), verdict.runs == 1 ? "" : "s"))));
    print(solved ? caveats_text(verdict.caveats) : failure_text(*here, i, verdict, keep));
  }
  if (solved && last + 1 >= here->lab.required().size())
    print(fmt::format("\nThis lab is solved. Now you can {}.\n", here->lab.teaches));
  if (solved && last + 1 >= here->lab.required().size()) print(next_part_text(*here));
  if (solved && last + 1 >= here->lab.required().size() && last + 1 < here->lab.stages.size())
    print(fmt::format("One more stage is optional: simulate lab check {}\n", last + 2));
  return solved ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli::lab
