// simulate lab check.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/failure_screen.hpp"
#include "tools/lab/here.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/repository.hpp"
#include "tools/lab/sources.hpp"
#include "tools/lab/submission.hpp"
#include "tools/lab/trial.hpp"
#include "tools/lab/trouble.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// Returns why the student's program cannot be built from those sources, or an empty text.
std::string build_program(const Lab& lab, const fs::path& sources, const Home& home) {
  if (lab.kind != Kind::build) return {};
  const Waiting waiting("building your program");
  return build_solution(lab, sources, home, {.seconds = 300}).text();
}

/// Whether a build or a run has ended with `failure` because of this machine (reported).
bool is_trouble_of_machine(const Here& here, const std::string& failure) {
  if (here.lab.kind != Kind::build) return false;
  std::string why = lack_of_tool(here.lab);
  if (why.empty()) why = lack_of_command(here.lab, here.folder, failure);
  if (why.empty()) why = lack_of_resources(here.lab);
  if (!why.empty()) complain("your program cannot be checked: " + why);
  return !why.empty();
}

Work work_in(const fs::path& folder, const Lab& lab, const Registry& registry) {
  return {lab, folder, judge_in(lab, folder).string(), registry};
}

/// The files of an experiment may fit several editions, or mislead, and that must cost no solved stage.
void record_edition(Here& here, const Registry& registry) {
  const auto keeps_stages = [&](const Lab& edition) {
    return std::ranges::all_of(edition.required(), [&](const FullStage& stage) {
      return !here.progress.has_solved(stage.name) ||
             try_stage(work_in(here.folder, edition, registry), stage, "", false, "", {}).solved;
    });
  };
  if (here.progress.edition == 0 && here.lab.kind == Kind::experiment && !keeps_stages(here.lab)) {
    const std::optional<Lab> newest = find_lab(here.progress.lab, "", here.home);
    const std::vector<Lab> editions = newest ? editions_of(*newest).value_or(std::vector<Lab>()) : std::vector<Lab>();
    if (const auto other = std::ranges::find_if(editions, keeps_stages); other != editions.end()) here.lab = *other;
  }
  here.progress.edition = here.lab.edition;
}

std::string heading(const Lab& lab) {
  return bold(lab.title) + (lab.is_earlier_edition() ? fmt::format(" (edition {})", lab.edition) : "") + "\n\n";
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
  return green("solved: " + plural(verdict.runs, "run"));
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

/// Most assumptions are those of every stage, and are printed once.
check::Caveats with_new_assumptions(check::Caveats caveats, std::set<std::string>& printed) {
  std::erase_if(caveats.assumed, [&](const check::Caveat& caveat) { return printed.contains(caveat.text()); });
  for (const check::Caveat& caveat : caveats.assumed) printed.insert(caveat.text());
  return caveats;
}

}  // namespace

Exit lab_check(const Arguments& arguments, const Registry& registry) {
  auto here = lab_here(arguments);
  if (!here) return Exit::usage;
  record_edition(*here, registry);
  std::size_t last = here->lab.required().size() - 1;
  if (!arguments.stage.empty()) {
    const auto found = find_stage(*here, arguments.stage);
    if (!found) return Exit::usage;
    last = *found;
  }
  if (!restore_files(here->lab, here->folder, here->progress)) return Exit::usage;
  bool saved = here->save();
  if (const std::string why = add_gitignore(here->folder); !why.empty()) complain(".gitignore: cannot write it: " + why);
  const Result<fs::path> sources = prepare_sources(here->lab, here->folder);
  if (!sources) {
    complain(sources.error().what);
    return Exit::usage;
  }
  if (const std::string why = build_program(here->lab, *sources, here->home); !why.empty()) {
    if (is_trouble_of_machine(*here, why)) return Exit::usage;
    print("Your program cannot be built yet:\n\n" + why);
    return Exit::violated;
  }
  const Work work = work_in(*sources, here->lab, registry);
  print(heading(here->lab));
  bool solved = true;
  std::set<std::string> assumed;
  for (std::size_t i = 0; i <= last && solved; ++i) {
    const FullStage& stage = here->lab.stages[i];
    const std::string keep = fmt::format("failures/{}.json", i + 1);
    std::error_code none;
    fs::remove(here->folder / keep, none);  // a run of an older program
    const Verdict verdict = check_stage(work, stage, (here->folder / keep).string());
    if (verdict.aborted && is_trouble_of_machine(*here, verdict.failure.happened)) return Exit::usage;
    solved = verdict.solved;
    here->progress.solve(stage.name, solved);
    saved = saved && here->save();  // at once, because Ctrl-C may come in the next stage
    const std::string line = stage_line(i, stage, state_of(stage, verdict));
    const std::string caveats = caveats_text(with_new_assumptions(verdict.caveats, assumed));
    // A failure needs the whole screen, so its caveats stand above it and may scroll away.
    print(solved ? line + caveats : caveats + line + failure_screen(*here, i, verdict.failure, keep));
  }
  if (solved && last + 1 >= here->lab.required().size()) print(closing_text(*here, last));
  return solved ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli::lab
