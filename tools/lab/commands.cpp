// simulate lab: the commands for students.
#include "tools/lab/commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "sim/core/words.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/hunt.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/progress.hpp"
#include "tools/lab/trial.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The folders with labs in and below the current one, and the progress in each.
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

std::string solved_text(const Lab& lab, const std::vector<std::pair<std::string, Standing>>& begun) {
  const auto at = std::find_if(begun.begin(), begun.end(), [&](const auto& it) { return it.second.lab == lab.name(); });
  if (at == begun.end()) return faint("not begun");
  const auto solved = std::count_if(lab.required().begin(), lab.required().end(),
                                    [&](const FullStage& s) { return at->second.has_solved(s.name); });
  const std::string text = fmt::format("{} of {} solved", solved, lab.required().size());
  return static_cast<std::size_t>(solved) == lab.required().size() ? green(text) : yellow(text);
}

std::optional<Lab> find_lab(const std::string& name, const std::string& language, const Home& home) {
  const auto labs = all_labs(home);
  if (!labs) return std::nullopt;
  std::vector<std::string> names;
  for (const Lab& lab : *labs) {
    names.push_back(lab.name());
    if (lab.name() != name && std::to_string(lab.number) != name) continue;
    auto own = in_language(lab, language);
    if (!own) complain(own.error().what);
    return own ? std::optional(*std::move(own)) : std::nullopt;
  }
  complain(fmt::format("unknown lab \"{}\", {}", name, expected_one_of(name, names)));
  return std::nullopt;
}

/// The lab in the current folder.
struct Here {
  Home home;
  Lab lab;
  Standing progress;
  fs::path folder;
  std::string options;               ///< for the commands that are suggested
  std::unique_ptr<FolderLock> lock;  ///< held since before the progress was read

  /// False: it cannot be written (reported).
  bool save() const {
    const std::string why = write_progress(folder, progress);
    if (!why.empty()) complain("progress.json: cannot write it: " + why);
    return why.empty();
  }
};

/// The option that lets a suggested command find the same labs, from any folder.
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
  auto lab = find_lab(progress->lab, progress->language, *home);
  if (!lab) return std::nullopt;
  return Here{*std::move(home), *std::move(lab), *std::move(progress), fs::current_path(), labs_option(arguments), std::move(lock)};
}

/// The stage of that number or name; empty: the first one that is not solved, or the last. Returns nothing if there is none
/// (reported on stderr).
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

/// A line with a label, as in reports.
std::string labelled(std::string_view label, std::string_view text) {
  return fmt::format("     {:<11}{}\n", label, wrapped(text, 80, 16, 16));
}

/// The same for a command, which a line break would spoil.
std::string suggested(std::string_view label, std::string_view command) { return fmt::format("     {:<11}{}\n", label, command); }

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

std::string own_program() {
  std::error_code none;
  return fs::read_symlink("/proc/self/exe", none).string();
}

}  // namespace

Exit lab_list(const Arguments& arguments) {
  const auto home = find_home(arguments.labs);
  const auto labs = home ? all_labs(*home) : std::nullopt;
  if (!labs) return Exit::usage;
  const auto begun = begun_labs();
  using enum TableColumn::Kind;
  Table table{.columns = {{.kind = number, .least = 3}, {}, {}, {.kind = number}, {}}, .keys = 2};
  for (const Lab& lab : *labs) {
    table.rows.push_back({.cells = {std::to_string(lab.number), bold(lab.name()), enum_name(lab.kind),
                                    fmt::format("{} min", lab.minutes()), solved_text(lab, begun)},
                          .note = lab.teaches});
  }
  std::string out = table.text();
  out += "\nexperiment: change settings    hunt: find a bug    build: write C++\n\nBegin with:  simulate lab start " +
         labs->front().name() + labs_option(arguments) + "\n";
  print(out);
  return Exit::ok;
}

Exit lab_start(const Arguments& arguments) {
  const auto home = find_home(arguments.labs);
  const auto lab = home ? find_lab(arguments.name, arguments.language, *home) : std::nullopt;
  if (!lab) return Exit::usage;
  const fs::path folder = arguments.folder.empty() ? fs::path(lab->name()) : fs::path(arguments.folder);
  std::error_code error;
  if (fs::exists(folder, error) && !fs::is_empty(folder, error)) {
    complain(fmt::format("{}: this folder is not empty{}", folder.string(),
                         has_progress(folder) ? ". Go on there, or name another folder: simulate lab start " + lab->name() +
                                                    " FOLDER" + labs_option(arguments)
                                              : ": name another one"));
    return Exit::usage;
  }
  fs::create_directories(folder, error);
  std::string why = error ? error.message() : "";
  for (const std::string& file : lab->files()) {
    const auto text = lab->content(file);
    if (why.empty()) why = text ? write_lab_file(folder / file, *text) : text.error().what;
  }
  if (why.empty()) why = write_progress(folder, {.lab = lab->name(), .language = lab->language ? lab->language->name : ""});
  if (!why.empty()) {
    complain(fmt::format("{}: cannot write it: {}", folder.string(), why));
    return Exit::usage;
  }
  std::string edit;
  for (const std::string& file : lab->edit) edit += (edit.empty() ? "" : ", ") + file;
  print(fmt::format("{}\n\nRead {}/lesson.md. {}Then:\n\n  cd {}\n  simulate lab check{}\n", bold(lab->title), folder.string(),
                    edit.empty() ? "" : fmt::format("You change only {}. ", edit), shell_path(folder.string()),
                    labs_option(arguments)));
  if (lab->language) return Exit::ok;
  std::string others;
  for (const Language& language : lab->languages) others += (others.empty() ? "" : ", ") + language.name;
  if (!others.empty()) print(fmt::format("\nFor another language than C++, start it with --language: {}.\n", others));
  return Exit::ok;
}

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
  if (solved && last + 1 >= here->lab.required().size() && last + 1 < here->lab.stages.size())
    print(fmt::format("One more stage is optional: simulate lab check {}\n", last + 2));
  return solved ? Exit::ok : Exit::violated;
}

Exit lab_hint(const Arguments& arguments) {
  auto here = lab_here(arguments);
  const auto at = here ? find_stage(*here, arguments.stage) : std::nullopt;
  if (!at) return Exit::usage;
  const FullStage& stage = here->lab.stages[*at];
  if (here->progress.has_solved(stage.name)) {
    const std::string answered =
        stage.explained.empty() ? "" : " The answer to its question:\n\n  " + wrapped(stage.explained, 77, 2);
    print(fmt::format("{}\n\nYou have solved this stage.{}\n", stage.title, answered));
    return Exit::ok;
  }
  const auto shown = static_cast<std::size_t>(std::count(here->progress.hints.begin(), here->progress.hints.end(), stage.name));
  std::string out = fmt::format("{}: {}\n\n", stage.title, wrapped(stage.task, 76, 0, stage.title.size() + 2));
  for (std::size_t i = 0; i < std::min(shown + 1, stage.hints.size()); ++i)
    out += fmt::format("  {}. {}\n", i + 1, wrapped(stage.hints[i], 74, 5));
  if (shown < stage.hints.size()) here->progress.hints.push_back(stage.name);
  out += shown + 1 < stage.hints.size()
             ? fmt::format("\n{} more: simulate lab hint {}{}\n", stage.hints.size() - shown - 1, *at + 1, here->options)
             : "\nThere are no more hints.\n";
  print(out);
  return here->save() ? Exit::ok : Exit::usage;
}

Exit lab_answer(const Arguments& arguments, const Registry& registry) {
  auto here = lab_here(arguments);
  const auto at = here ? find_stage(*here, arguments.stage) : std::nullopt;
  if (!at) return Exit::usage;
  const FullStage& stage = here->lab.stages[*at];
  if (stage.run.empty()) {
    complain(fmt::format("the stage \"{}\" is not a hunt: use `simulate lab check`", stage.title));
    return Exit::usage;
  }
  if (arguments.rule == 0 || arguments.rule > stage.rules.size()) {
    if (arguments.rule != 0) complain(fmt::format("there is no rule {}", grouped(arguments.rule)));
    std::string out = "Which event made the difference, and which rule is missing?\n\n";
    for (std::size_t i = 0; i < stage.rules.size(); ++i) out += fmt::format("  {}  {}\n", i + 1, wrapped(stage.rules[i], 74, 5));
    print(out + "\nAnswer with the numbers of both:  simulate lab answer EVENT RULE" + here->options + "\n");
    return arguments.rule == 0 ? Exit::ok : Exit::usage;
  }
  const Verdict verdict = [&] {
    const Waiting waiting("running it again without the event");
    return try_answer(here->lab, stage, {arguments.event, arguments.rule}, registry);
  }();
  if (verdict.solved || !here->progress.has_solved(stage.name)) {  // a right answer stays, whatever is tried after it
    here->progress.set_answer(stage.name, {arguments.event, arguments.rule});
    here->progress.solve(stage.name, verdict.solved);
    here->save();
  }
  print(stage_line(*at, stage, verdict.solved ? green("solved") : yellow("not yet")) + "\n" +
        (verdict.solved ? labelled("right", verdict.failure.happened)
                        : labelled("expected", verdict.failure.promise) + labelled("but", verdict.failure.happened)));
  return verdict.solved ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli::lab
