// simulate lab grade: marks the work of many students.
//
// Nothing that a student has written is trusted. It is built in a new folder, from the lab's own files and the files that the
// student may change. It may include only the engine. It runs in a process of its own for each stage, with limits, and without
// the key. A program in one of the lab's languages cannot be restricted like that, so it runs only with --allow-programs.
#include <fmt/format.h>
#include <regex.h>

#include <algorithm>
#include <atomic>
#include <cassert>
#include <map>
#include <memory>
#include <set>
#include <sstream>

#include "sim/core/xml.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/progress.hpp"
#include "tools/lab/trial.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The result of one stage.
struct Mark {
  const FullStage* stage = nullptr;
  bool solved = false;
  std::string why;  ///< it is not solved because of this: one sentence
  std::string story;
  check::Caveats caveats{};
  std::uint64_t points() const { return solved ? stage->points : 0; }
};

/// The results of one submission.
struct Marks {
  std::string name;
  std::shared_ptr<const Lab> lab;  ///< the marks point at its stages
  std::string trouble;             ///< nothing could be tried because of this; empty: there was no such trouble
  std::vector<Mark> stages;
  double seconds = 0;

  std::uint64_t points() const {
    std::uint64_t out = 0;
    for (const Mark& mark : stages) out += mark.points();
    return out;
  }
};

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

/// Puts the files together. Returns what is wrong with the student's ones, or an empty text.
std::string gather(const Lab& lab, const fs::path& submission, const fs::path& into) {
  constexpr std::uintmax_t most = 1'000'000;
  std::vector<std::string> files = lab.files();
  if (lab.kind == Kind::hunt) files.emplace_back("progress.json");
  for (const std::string& file : files) {
    const bool own = lab.edits(file) || file == "progress.json";
    const fs::path from = submission / file;
    std::error_code error;
    if (own && !fs::is_regular_file(fs::symlink_status(from, error))) return file + " is missing";
    if (own && fs::file_size(from, error) > most) return file + " is longer than 1 MB";
    const auto text = own ? read_file(from.string()) : lab.content(file);
    const std::string why = text ? write_lab_file(into / file, *text) : text.error().what;
    if (!why.empty()) return fmt::format("{}: {}", file, why);
  }
  return lab.language && lab.language->whole_folder ? copy_other_files(submission, into) : "";
}

/// A header that a student's file includes and that does not belong to the lab: of a solution, or of a protocol of Faultline.
std::string foreign_header(const fs::path& folder, const Home& home, const Limits& limits) {
  const Ended ended = run_child({"ninja", "-C", "build", "-t", "deps"}, folder.string(), "", limits);
  if (!ended.ok()) return "ninja, which is needed to check the headers";
  const std::string include = (home.package / "include/faultline/").lexically_normal().string();
  std::istringstream lines(ended.out);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("    ")) continue;
    const fs::path header = (folder / "build" / line.substr(4)).lexically_normal();
    std::string path = header.string();
    const std::string part = path.starts_with(include) ? path.substr(include.size()) : "";
    const bool ready_made = part.starts_with("protocols/parts/detector/");
    const bool engine =
        part.starts_with("sim/") || part.starts_with("tools/") || part.starts_with("viz/") || part.starts_with("protocols/parts/");
    const bool system = path.starts_with("/usr/include/") || path.starts_with("/usr/lib/");
    if ((!engine || ready_made) && !system && !path.starts_with(folder.string() + "/")) return path;
  }
  return {};
}

/// A regular expression in the extended syntax of POSIX. The compiler needs seconds for std::regex.
class Expression {
 public:
  explicit Expression(const char* text) {
    const int mistake = regcomp(&compiled_, text, REG_EXTENDED | REG_NOSUB);
    assert(mistake == 0);
  }
  Expression(const Expression&) = delete;
  Expression& operator=(const Expression&) = delete;
  ~Expression() { regfree(&compiled_); }

  bool found_in(std::string text) const {
    std::replace(text.begin(), text.end(), '\0', ' ');  // the search would end there, but a compiler does not
    return regexec(&compiled_, text.c_str(), 0, nullptr, 0) == 0;
  }

 private:
  regex_t compiled_{};
};

/// A function that a node cannot need, because it reaches the world outside of the simulation.
std::string foreign_function(const Lab& lab, const fs::path& folder) {
  static const Expression assembler("(^|[^[:alnum:]_])(asm|__asm|__asm__)([^[:alnum:]_]|$)");
  static const Expression outside(
      R"((^|[^[:alnum:]_:])(open(at)?(64)?|fopen(64)?|freopen(64)?|p?read(64|v)?|fread|fgets|fgetc|getc(har)?|getline|scanf|fscanf|getenv|secure_getenv|environ|syscall|dlsym|dlopen|mmap(64)?|ptrace|v?fork|exec[vl]p?e?|posix_spawnp?|system|popen|socket|connect|process_vm_readv)(@|$)|std::cin|std::basic_[io]?fstream|std::basic_filebuf|std::filesystem)");
  for (const std::string& file : lab.edit) {
    const auto text = read_file((folder / file).string());
    if (text && assembler.found_in(*text)) return "assembler (in " + file + ")";
  }
  const Result<Symbols> symbols = read_symbols((folder / "build/CMakeFiles/lab.dir/lab.cpp.o").string());
  if (!symbols) return "an object file that cannot be checked: " + symbols.error().what;
  // In this order a function comes before the tables of its class, whose names say less to a student.
  std::set<std::string> needed;
  for (const Symbol& it : symbols->linked) {
    if (!it.defined) needed.insert(it.name);
  }
  for (const std::string& mangled : needed) {
    std::string name = demangled(mangled);
    if (outside.found_in(name)) return name;
  }
  return "";
}

std::string one_sentence(const Failure& failure) {
  std::string out = "expected: " + failure.promise + "; but " + failure.happened;
  if (!failure.node.empty()) out += " (at " + failure.node + ")";
  if (failure.seed != 0) out += fmt::format("; found in {} with seed {}", failure.file, failure.seed);
  std::replace(out.begin(), out.end(), '\n', ' ');
  return out;
}

struct Grader {
  Home home;
  std::vector<Lab> labs;
  std::string lab;  ///< as in GradeArguments
  std::string key;
  bool allow_programs;
  Limits limits;
  const Registry& registry;

  Result<Lab> lab_of(const fs::path& submission) const {
    if (std::error_code none; !fs::is_directory(submission, none)) return Error{"", "there is no such folder"};
    if (lab.empty() && !has_progress(submission)) return Error{"", "this is no folder of a lab: use --lab NAME"};
    const auto progress = read_progress(submission);
    if (lab.empty() && !progress) return progress.error();
    const std::string& name = lab.empty() ? progress->lab : lab;
    const auto at = std::find_if(labs.begin(), labs.end(), [&](const Lab& it) { return it.name() == name; });
    if (at == labs.end()) return Error{"", fmt::format("its lab \"{}\" is unknown: use --labs FOLDER", name)};
    if (at->kind == Kind::hunt && has_progress(submission) && !progress) return progress.error();  // it has the answers
    auto own = in_language(*at, progress ? progress->language : "");
    if (own && own->language && !allow_programs)
      return Error{"", "its solution is a program, which would run with all your rights: use --allow-programs, in a container"};
    return own;
  }

  Marks grade(const std::string& submission, const std::string& name) const {
    const double begun = wall_seconds();
    Marks out;
    out.name = name;
    const auto its_lab = lab_of(submission);
    if (!its_lab) {
      out.trouble = its_lab.error().what;
      return out;
    }
    out.lab = std::make_shared<const Lab>(*its_lab);
    const Lab* found = out.lab.get();
    const TemporaryFolder workshop;
    out.trouble = workshop.path().empty() ? "there is no room for temporary files" : gather(*found, submission, workshop.path());
    if (out.trouble.empty() && found->kind == Kind::build) out.trouble = build_trouble(*found, workshop.path());
    bool story = true;  // one is enough: for the first stage that fails
    for (const FullStage& stage : found->required()) {
      out.stages.push_back(out.trouble.empty() ? mark(*found, stage, workshop.path(), story)
                                               : Mark{&stage, false, out.trouble, {}});
      story = story && out.stages.back().solved;
    }
    out.seconds = wall_seconds() - begun;
    return out;
  }

 private:
  std::string build_trouble(const Lab& of, const fs::path& folder) const {
    Limits long_enough = limits;
    long_enough.seconds = 300;
    long_enough.environment = true;  // a compiler runs nothing of the student
    const std::string why = of.language ? build_in_language(of, folder, long_enough) : build(folder, home, long_enough);
    if (!why.empty()) return "it cannot be built: " + why.substr(0, why.find('\n'));
    if (of.language) return {};
    if (const std::string header = foreign_header(folder, home, long_enough); !header.empty())
      return "it uses a file that is not allowed: " + header;
    if (const std::string function = foreign_function(of, folder); !function.empty())
      return "it uses something that a node may not use: " + function;
    return {};
  }

  Mark mark(const Lab& of, const FullStage& stage, const fs::path& folder, bool story) const {
    std::error_code none;
    const std::string program =
        of.kind == Kind::build ? program_in(folder).string() : fs::read_symlink("/proc/self/exe", none).string();
    const Verdict verdict = try_stage({of, folder, program, registry}, stage, key, story, "", limits);
    return {&stage, verdict.solved, verdict.solved ? "" : one_sentence(verdict.failure), verdict.failure.story, verdict.caveats};
  }
};

// ---- results -----------------------------------------------------------------------------------------------------------

/// Why a submission has not all points.
std::string first_reason(const Marks& marks) {
  if (!marks.trouble.empty()) return marks.trouble;
  const auto first = std::find_if(marks.stages.begin(), marks.stages.end(), [](const Mark& m) { return !m.solved; });
  return first == marks.stages.end() ? "" : fmt::format("stage {}: {}", first - marks.stages.begin() + 1, first->why);
}

std::string table_text(const std::vector<Marks>& all) {
  Table table{.columns = {{.least = 10}, {}, {}}};
  for (const Marks& marks : all) {
    std::string stages;
    for (const Mark& mark : marks.stages) {
      if (!stages.empty()) stages += "  ";
      stages += mark.solved ? green("ok") : yellow("- ");
    }
    const std::string points = marks.lab ? fmt::format("{} of {} points", marks.points(), marks.lab->points()) : "";
    table.rows.push_back({.cells = {bold(marks.name), stages, points}, .note = first_reason(marks)});
  }
  return table.text();
}

Value marks_json(const Marks& marks) {
  Value::List stages;
  for (const Mark& mark : marks.stages) {
    stages.emplace_back(mark.caveats.added_to({{"name", mark.stage->name},
                                               {"solved", mark.solved},
                                               {"points", count(mark.points())},
                                               {"of", count(mark.stage->points)},
                                               {"why", mark.why}}));
  }
  return Value::Map{{"submission", marks.name},        {"lab", marks.lab ? Value(marks.lab->name()) : Value()},
                    {"points", count(marks.points())}, {"of", count(marks.lab ? marks.lab->points() : 0)},
                    {"trouble", marks.trouble},        {"stages", std::move(stages)},
                    {"format", Value(kLabFormat)}};
}

std::string json_text(const std::vector<Marks>& all) {
  Value::List out;
  for (const Marks& marks : all) out.push_back(marks_json(marks));
  return Value(std::move(out)).to_json() + "\n";
}

std::string junit_suite(const Marks& marks) {
  const auto failed = std::count_if(marks.stages.begin(), marks.stages.end(), [](const Mark& m) { return !m.solved; });
  const std::size_t errors = marks.lab ? 0 : 1;  // without a test, a CI system would show the suite as passed
  std::string out = fmt::format("  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{:.1f}\">\n",
                                xml_escaped(marks.name), marks.stages.size() + errors, failed, errors, marks.seconds);
  if (!marks.lab)
    out += fmt::format("    <testcase classname=\"{0}\" name=\"submission\"><error message=\"{1}\">{1}</error></testcase>\n",
                       xml_escaped(marks.name), xml_escaped(marks.trouble));
  for (const Mark& mark : marks.stages) {
    out += fmt::format("    <testcase classname=\"{}\" name=\"{}\"", xml_escaped(marks.lab->name()), xml_escaped(mark.stage->name));
    out += mark.solved
               ? "/>\n"
               : fmt::format("><failure message=\"{}\">{}</failure></testcase>\n", xml_escaped(mark.why), xml_escaped(mark.story));
  }
  return out + "  </testsuite>\n";
}

std::string junit_text(const std::vector<Marks>& all) {
  std::string out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n";
  for (const Marks& marks : all) out += junit_suite(marks);
  return out + "</testsuites>\n";
}

/// The format of Gradescope's results.json, for one submission. Without "output_format", it takes a compiler's <...> for HTML.
std::string gradescope_text(const Marks& marks) {
  Value::List tests;
  for (const Mark& mark : marks.stages) {
    tests.emplace_back(Value::Map{{"name", mark.stage->title},
                                  {"score", count(mark.points())},
                                  {"max_score", count(mark.stage->points)},
                                  {"status", mark.solved ? "passed" : "failed"},
                                  {"output", mark.solved ? "" : mark.why + (mark.story.empty() ? "" : "\n\n" + mark.story)},
                                  {"output_format", "text"},
                                  {"visibility", "visible"}});
  }
  return Value(Value::Map{{"score", count(marks.points())},
                          {"output", marks.trouble},
                          {"output_format", "text"},
                          {"tests", std::move(tests)}})
             .to_json() +
         "\n";
}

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
  const auto home = find_home(arguments.labs);
  const auto labs = home ? all_labs(*home) : std::nullopt;
  const auto seconds = seconds_of_limit(arguments.time_limit);
  if (!labs || !seconds || !usable(arguments, *labs) || !all_writable({arguments.json, arguments.junit, arguments.gradescope}))
    return Exit::usage;
  const Limits limits{.seconds = *seconds, .memory = arguments.memory_mib << 20U, .environment = false};
  const Grader grader{*home, *labs, arguments.lab, arguments.key, arguments.allow_programs, limits, registry};
  std::vector<Marks> all(arguments.submissions.size());
  const std::vector<std::string> names = names_of(arguments.submissions);
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> done{0};
  {
    cli::Progress progress;
    run_crew(std::min<unsigned>(arguments.jobs == 0 ? default_jobs() : arguments.jobs, static_cast<unsigned>(all.size())),
             [&](bool main) {
               for (std::size_t i = 0; (i = next.fetch_add(1)) < all.size();) {
                 all[i] = grader.grade(arguments.submissions[i], names[i]);
                 ++done;
                 if (main) progress.say(fmt::format("{} of {} submissions", done.load(), all.size()));
               }
             });
  }
  print(table_text(all));
  const bool written = write(arguments.json, json_text(all)) && write(arguments.junit, junit_text(all)) &&
                       (arguments.gradescope.empty() || write(arguments.gradescope, gradescope_text(all.front())));
  const bool all_labs_found = std::all_of(all.begin(), all.end(), [](const Marks& marks) { return marks.lab != nullptr; });
  return written && all_labs_found ? Exit::ok : Exit::usage;
}

}  // namespace sim::cli::lab
