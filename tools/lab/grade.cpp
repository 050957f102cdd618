// simulate lab grade: marks the work of many students.
//
// Nothing that a student has written is trusted. It is built in a new folder, from the lab's own files and the files that the
// student may change, under the rules of rules.hpp. It runs in a process of its own for each stage, with limits, and without the
// key. A program in one of the lab's languages cannot be restricted like that, so it runs only with --allow-programs.
// A failure that may be the machine's is tried again, and costs points only if the machine has no trouble (trouble.hpp).
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>

#include "tools/host/os/exit.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/key.hpp"
#include "tools/lab/marks.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/progress.hpp"
#include "tools/lab/sources.hpp"
#include "tools/lab/submission.hpp"
#include "tools/lab/trial.hpp"
#include "tools/lab/trouble.hpp"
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

Marks not_graded(std::string why) {
  Marks out;
  out.trouble = std::move(why);
  return out;
}

/// Marks that count only if the machine has no trouble.
struct Attempt {
  Marks marks;
  std::string aborted;  ///< how the build or the stages have ended early; empty: none has
};

struct Grader {
  const GradeArguments& arguments;
  Home home;
  std::vector<Lab> labs;
  std::string key;
  Limits limits;
  std::vector<std::string> build_variables;
  const Registry& registry;
  mutable std::mutex skeletons_mutex{};
  mutable std::set<std::string> working_skeletons{};  // each is built at most once for a class

  Marks grade(const std::string& handed_in, const std::string& name) const {
    const double begun = wall_seconds();
    const auto submission = open_submission(handed_in, labs, {.lab = arguments.lab, .edition = arguments.edition});
    Marks out = submission ? marks_of(*submission) : not_graded(submission.error().what);
    out.name = name;
    out.seconds = wall_seconds() - begun;
    return out;
  }

 private:
  Marks marks_of(const Submission& submission) const {
    const Lab& lab = submission.lab;
    if (std::string why = why_not_graded(lab); !why.empty()) return not_graded(std::move(why));
    const Result<Attempt> attempt = try_stages(submission);
    if (!attempt) return not_graded(attempt.error().what);
    // The student's files are deleted by now, so they cannot be what fills the disk.
    if (std::string why = trouble_behind(*attempt, submission); !why.empty()) return not_graded(std::move(why));
    return attempt->marks;
  }

  /// Points are lost only on a machine that works. Empty: it does.
  std::string trouble_behind(const Attempt& attempt, const Submission& submission) const {
    const Lab& lab = submission.lab;
    if (std::ranges::all_of(attempt.marks.stages, &Mark::solved)) return {};
    if (std::string why = lack_of_resources(lab); !why.empty()) return why;
    if (attempt.aborted.empty()) return {};
    if (std::string why = lack_of_command(lab, submission.folder, attempt.aborted); !why.empty()) return why;
    const std::string version = lab.folder.string() + " " + (lab.language ? lab.language->name : "");
    const std::lock_guard lock(skeletons_mutex);
    if (working_skeletons.contains(version)) return {};
    std::string why = failure_of_skeleton(lab, home, limits_for_builds(), limits_for(lab));
    if (why.empty()) working_skeletons.insert(version);
    return why;
  }

  /// A reason that lies with the teacher, and must not look like a result of no points.
  std::string why_not_graded(const Lab& lab) const {
    if (std::any_of(lab.stages.begin(), lab.stages.end(), [](const FullStage& stage) { return stage.withheld; }))
      return fmt::format("this copy of the lab {} is a hand-out, without the answers: grade with the full labs", lab.name());
    if (lab.language && !arguments.allow_programs)
      return "its solution is a program, which would run with all your rights: use --allow-programs, in a container";
    return lack_of_tool(lab);
  }

  /// Error: the grader's own files cannot be written.
  Result<Attempt> try_stages(const Submission& submission) const {
    const TemporaryFolder workshop;
    if (workshop.path().empty()) return Error{"", kNoTemporaryFolder};
    const Result<std::string> lacking = gather(submission, workshop.path());
    if (!lacking) return lacking.error();
    Attempt out;
    out.marks.lab = std::make_shared<const Lab>(submission.lab);
    out.marks.notes = submission.notes;
    out.marks.trouble = *lacking;
    const Lab& lab = *out.marks.lab;
    if (lacking->empty()) {
      if (lab.kind == Kind::hunt && (arguments.strict || arguments.edition == 0)) {
        if (std::string why = forget_acceptance(workshop.path()); !why.empty()) return Error{"", std::move(why)};
      }
      const Result<fs::path> sources = prepare_sources(lab, workshop.path());
      if (!sources) return sources.error();
      build_in(*sources, out);
      if (out.marks.trouble.empty()) mark_stages(*sources, out);
    }
    if (out.marks.trouble.empty()) return out;
    for (const FullStage& stage : lab.required()) out.marks.stages.push_back({&stage, false, out.marks.trouble, {}});
    return out;
  }

  void build_in(const fs::path& sources, Attempt& attempt) const {
    const Lab& lab = *attempt.marks.lab;
    Built built = build_solution(lab, sources, home, limits_for_builds());
    if (!built.errors.empty()) built = build_solution(lab, sources, home, limits_for_builds());  // a compiler may have been killed
    attempt.aborted = built.errors;
    attempt.marks.trouble = built.errors.empty() ? built.broken_rule : "it cannot be built: " + first_message(built.errors);
  }

  void mark_stages(const fs::path& sources, Attempt& attempt) const {
    Marks& marks = attempt.marks;
    const Work work{*marks.lab, sources, judge_in(*marks.lab, sources).string(), registry};
    bool story = true;            // one is enough: for the first stage that fails
    std::set<std::string> noted;  // most assumptions are those of every stage
    for (const FullStage& stage : marks.lab->required()) {
      const Verdict verdict = verdict_of(work, stage, story);
      if (verdict.aborted) attempt.aborted += verdict.failure.happened + "\n";
      marks.stages.push_back(
          {&stage, verdict.solved, verdict.solved ? "" : one_sentence(verdict.failure), verdict.failure.story, verdict.caveats});
      story = story && verdict.solved;
      for (const check::Caveat& caveat : verdict.caveats.assumed) {
        if (noted.insert(caveat.text()).second)
          marks.notes.push_back(fmt::format("stage {}: {}", marks.stages.size(), caveat.text()));
      }
    }
  }

  /// A student's crash follows its seed, so one that does not happen again was the machine's.
  Verdict verdict_of(const Work& work, const FullStage& stage, bool story) const {
    Verdict first = try_stage(work, stage, key, story, "", limits_for(work.lab));
    if (!first.aborted) return first;
    Verdict second = try_stage(work, stage, key, false, "", limits_for(work.lab));
    return second.aborted ? first : second;
  }

  Limits limits_for_builds() const {
    Limits out = limits;
    out.seconds = 300;
    out.environment = true;  // compilers need it
    out.variables = build_variables;
    return out;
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
};

std::vector<Marks> grade_all(const GradeArguments& arguments, const Home& home, const std::vector<Lab>& labs,
                             const std::string& key, const Limits& limits, const Registry& registry) {
  const std::vector<std::string> names = names_of(arguments.submissions);
  std::vector<Marks> all(names.size());
  const unsigned jobs = std::min(arguments.jobs == 0 ? default_jobs() : arguments.jobs, static_cast<unsigned>(all.size()));
  if (const std::string why = lack_of_threads(jobs + 1); !why.empty()) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      all[i] = not_graded(why);
      all[i].name = names[i];
    }
    return all;
  }
  const TemporaryFolder spare_home;
  const Grader grader{.arguments = arguments,
                      .home = home,
                      .labs = labs,
                      .key = key,
                      .limits = limits,
                      .build_variables = variables_for_builds(spare_home.path()),
                      .registry = registry};
  const auto run = [&](const Ticket& ticket) {
    all[ticket.number] = grader.grade(arguments.submissions[ticket.number], names[ticket.number]);
    return FinishedRun{};
  };
  spread_runs({.count = all.size(), .threads = jobs, .run = run, .unit = "submissions"});
  return all;
}

bool write(const std::string& path, const std::string& text) { return path.empty() || write_output(path, text); }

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
  const std::vector<Marks> all = grade_all(arguments, *home, *labs, *key, limits, registry);
  print(table_text(all));
  const bool written = write(arguments.json, json_text(all)) && write(arguments.junit, junit_text(all)) &&
                       (arguments.gradescope.empty() || write(arguments.gradescope, gradescope_text(all.front())));
  const bool all_graded = std::all_of(all.begin(), all.end(), [](const Marks& marks) { return marks.lab != nullptr; });
  return written && all_graded ? Exit::ok : Exit::usage;
}

}  // namespace sim::cli::lab
