// simulate lab grade: marks the work of many students.
//
// Nothing that a student has written is trusted. It is built in a new folder, from the lab's own files and the files that the
// student may change, under the rules of rules.hpp. It runs in a process of its own for each stage, with limits, and without the
// key. A program in one of the lab's languages cannot be restricted like that, so it runs only with --allow-programs.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <set>
#include <span>

#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/key.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/marks.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/progress.hpp"
#include "tools/lab/submission.hpp"
#include "tools/lab/trial.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The last parts of each path: as few as tell it from the others. "anna/echo" and "ben/echo" keep two.
std::vector<std::string> names_of(const std::vector<std::string>& submissions) {
  std::vector<fs::path> rests;
  for (const std::string& it : submissions) {
    std::error_code none;
    const fs::path whole = fs::absolute(it, none).lexically_normal();
    rests.push_back(whole.has_filename() ? whole : whole.parent_path());
  }
  std::vector<std::string> names(rests.size());
  for (bool longer = true; longer;) {
    std::map<std::string, std::set<fs::path>> owners;
    for (std::size_t i = 0; i < names.size(); ++i) owners[names[i]].insert(rests[i]);
    longer = false;
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (!rests[i].has_filename() || (!names[i].empty() && owners[names[i]].size() == 1)) continue;
      names[i] = rests[i].filename().string() + (names[i].empty() ? "" : "/") + names[i];
      rests[i] = rests[i].parent_path();
      longer = true;
    }
  }
  return names;
}

std::string one_sentence(const Failure& failure) {
  std::string out = "expected: " + failure.promise + "; but " + failure.happened;
  if (!failure.node.empty()) out += " (at " + failure.node + ")";
  if (failure.seed != 0) out += fmt::format("; found in {} with seed {}", failure.file, failure.seed);
  std::replace(out.begin(), out.end(), '\n', ' ');
  return out;
}

/// The first line that says something: Go begins with the name of the package, behind a #.
std::string first_message(std::string_view output) {
  while (output.starts_with("# ") && output.find('\n') != std::string_view::npos) output.remove_prefix(output.find('\n') + 1);
  return std::string(output.substr(0, output.find('\n')));
}

/// Go and other compilers keep a cache in the home folder, and an autograder or a container often has none that can be written.
std::vector<std::string> variables_for_builds(const fs::path& spare_home) {
  const char* home = std::getenv("HOME");
  if (home != nullptr && access(home, W_OK) == 0) return {};
  return {"HOME=" + spare_home.string()};
}

/// Forgets that answers were accepted, so that each is judged as a new one. Returns the error, or an empty text.
std::string forget_acceptance(const fs::path& folder) {
  auto progress = read_progress(folder);
  if (!progress) return progress.error().what;
  progress->solved.clear();
  progress->receipts.clear();
  may_replace((folder / "progress.json").string());
  return write_progress(folder, *progress);
}

Merit merit_of(const Marks& marks, const Standing& progress) {
  Merit out{.fits_folder = marks.lab != nullptr && marks.lab->fits_folder};
  for (const Mark& mark : marks.stages) {
    if (mark.solved) out.add_passed(*mark.stage, progress);
  }
  return out;
}

struct Grader {
  const GradeArguments& arguments;
  Home home;
  std::vector<Lab> labs;
  std::string key;
  Limits limits;
  std::vector<std::string> build_variables;
  const Registry& registry;

  Marks grade(const std::string& handed_in, const std::string& name) const {
    const double begun = wall_seconds();
    const auto editions = open_submission(handed_in, labs, {.lab = arguments.lab, .edition = arguments.edition});
    Marks out;
    if (editions) {
      out = best_marks(*editions);
    } else {
      out.trouble = editions.error().what;
    }
    out.name = name;
    out.seconds = wall_seconds() - begun;
    return out;
  }

 private:
  Marks best_marks(const std::vector<Submission>& editions) const {
    const Standing& progress = editions.front().progress;
    Marks best = marks_of(editions.front());
    const Merit of_first = merit_of(best, progress);
    for (const Submission& other : std::span(editions).subspan(1)) {
      Marks marks = marks_of(other);
      if (merit_of(marks, progress) <= merit_of(best, progress)) continue;
      best = std::move(marks);
      best.notes.push_back(fmt::format("its points in edition {} would be {}", editions.front().lab.edition, of_first.points));
    }
    return best;
  }

  Marks marks_of(const Submission& submission) const {
    Marks out;
    out.trouble = why_not_graded(submission.lab);
    if (!out.trouble.empty()) return out;
    out.lab = std::make_shared<const Lab>(submission.lab);
    out.notes = submission.notes;
    const TemporaryFolder workshop;
    out.trouble = prepare(submission, workshop.path());
    bool story = true;            // one is enough: for the first stage that fails
    std::set<std::string> noted;  // most assumptions are those of every stage
    for (const FullStage& stage : out.lab->required()) {
      out.stages.push_back(out.trouble.empty() ? mark(*out.lab, stage, workshop.path(), story)
                                               : Mark{&stage, false, out.trouble, {}});
      story = story && out.stages.back().solved;
      for (const check::Caveat& it : out.stages.back().caveats.assumed) {
        if (noted.insert(it.text()).second) out.notes.push_back(fmt::format("stage {}: {}", out.stages.size(), it.text()));
      }
    }
    return out;
  }

  /// A reason that lies with the teacher, and must not look like a result of no points.
  std::string why_not_graded(const Lab& lab) const {
    if (std::any_of(lab.stages.begin(), lab.stages.end(), [](const FullStage& stage) { return stage.withheld; }))
      return fmt::format("this copy of the lab {} is a hand-out, without the answers: grade with the full labs", lab.name());
    if (!lab.language) return {};
    if (!arguments.allow_programs)
      return "its solution is a program, which would run with all your rights: use --allow-programs, in a container";
    const std::string tool = missing_tool(lab);
    return tool.empty()
               ? ""
               : fmt::format("its language {} needs the command {}, which is not installed here", lab.language->name, tool);
  }

  /// Puts the files together, and builds them. Returns why nothing can be tested, or an empty text.
  std::string prepare(const Submission& submission, const fs::path& folder) const {
    if (folder.empty()) return "there is no room for temporary files";
    if (std::string why = gather(submission, folder); !why.empty()) return why;
    const Lab& lab = submission.lab;
    if (lab.kind == Kind::hunt && arguments.strict) return forget_acceptance(folder);
    if (lab.kind != Kind::build) return {};
    Limits for_build = limits;
    for_build.seconds = 300;
    for_build.environment = true;  // compilers need it
    for_build.variables = build_variables;
    const Built built =
        lab.language ? Built{.errors = build_in_language(lab, folder, for_build)} : build(lab, folder, home, for_build);
    return built.errors.empty() ? built.broken_rule : "it cannot be built: " + first_message(built.errors);
  }

  /// Without --time-limit, what passes `lab check` has time enough: a key doubles the seeds, and a program's nodes are processes.
  Limits limits_for(const Lab& lab) const {
    constexpr double for_programs = 5;
    Limits out = limits;
    if (!arguments.scale_time_limit) return out;
    if (!key.empty()) out.seconds *= 2;
    if (lab.language) out.seconds *= for_programs;
    return out;
  }

  Mark mark(const Lab& of, const FullStage& stage, const fs::path& folder, bool story) const {
    std::error_code none;
    const std::string program =
        of.kind == Kind::build ? program_in(folder).string() : fs::read_symlink("/proc/self/exe", none).string();
    const Verdict verdict = try_stage({of, folder, program, registry}, stage, key, story, "", limits_for(of));
    return {&stage, verdict.solved, verdict.solved ? "" : one_sentence(verdict.failure), verdict.failure.story, verdict.caveats};
  }
};

bool write(const std::string& path, const std::string& text) {
  const std::string why = path.empty() ? "" : write_file(path, text);
  if (!why.empty()) complain(fmt::format("{}: cannot write it: {}", path, why));
  return why.empty();
}

bool usable(const GradeArguments& arguments, const std::vector<Lab>& labs) {
  if (!arguments.gradescope.empty() && arguments.submissions.size() != 1) {
    complain("--gradescope: its file has the results of one submission, so name one folder");
    return false;
  }
  if (arguments.lab.empty() || std::any_of(labs.begin(), labs.end(), [&](const Lab& it) { return it.name() == arguments.lab; }))
    return true;
  complain(fmt::format("--lab {}: there is no such lab: see `simulate lab`", arguments.lab));
  return false;
}

}  // namespace

Exit lab_grade(const GradeArguments& arguments, const Registry& registry) {
  const auto key = take_key(arguments);
  const auto home = find_home(arguments.labs);
  const auto labs = home ? all_labs(*home) : std::nullopt;
  const auto seconds = seconds_of_limit(arguments.time_limit);
  if (!key || !labs || !seconds || !usable(arguments, *labs) ||
      !all_writable({arguments.json, arguments.junit, arguments.gradescope}))
    return Exit::usage;
  const Limits limits{.seconds = *seconds, .memory = arguments.memory_mib << 20U, .environment = false};
  const TemporaryFolder spare_home;
  const Grader grader{.arguments = arguments,
                      .home = *home,
                      .labs = *labs,
                      .key = *key,
                      .limits = limits,
                      .build_variables = variables_for_builds(spare_home.path()),
                      .registry = registry};
  std::vector<Marks> all(arguments.submissions.size());
  const std::vector<std::string> names = names_of(arguments.submissions);
  const auto run = [&](const Ticket& ticket) {
    all[ticket.number] = grader.grade(arguments.submissions[ticket.number], names[ticket.number]);
    return FinishedRun{};
  };
  spread_runs(
      {.count = all.size(), .threads = arguments.jobs == 0 ? default_jobs() : arguments.jobs, .run = run, .unit = "submissions"});
  print(table_text(all));
  const bool written = write(arguments.json, json_text(all)) && write(arguments.junit, junit_text(all)) &&
                       (arguments.gradescope.empty() || write(arguments.gradescope, gradescope_text(all.front())));
  const bool all_graded = std::all_of(all.begin(), all.end(), [](const Marks& marks) { return marks.lab != nullptr; });
  return written && all_graded ? Exit::ok : Exit::usage;
}

}  // namespace sim::cli::lab
