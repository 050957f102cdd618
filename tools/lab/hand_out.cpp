// simulate lab hand-out: writes an installation of Faultline for students, which holds no answer.
//
// It copies only what is named here. So the pages, the examples and the source of the protocols stay behind, and so does whatever
// is added to an installation later.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "sim/core/parse_json.hpp"
#include "sim/core/words.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/language.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

// ---- a lab without its answers -------------------------------------------------------------------------------------------

Value stage_for_students(const Value& stage, std::uint64_t hints) {
  const Value* accepts = stage.find("accepts");
  const bool has_values = accepts != nullptr && accepts->list() != nullptr && !accepts->list()->empty();
  Value::Map out;
  for (const auto& [key, member] : *stage.map()) {
    if (key == "missing" || key == "accepts" || key == "explained" || key == "first_digest") continue;
    if (key == "hints" && member.list() != nullptr) {
      Value::List kept = *member.list();
      kept.resize(std::min<std::size_t>(kept.size(), hints));
      out.emplace_back(key, std::move(kept));
    } else if (key == "title" && has_values && member.text() != nullptr) {
      out.emplace_back(key, *member.text() + " (your teacher judges the value)");  // `check` prints the title beside "recorded"
    } else {
      out.emplace_back(key, member);
    }
  }
  const bool withheld = has_values || stage.find("missing") != nullptr;
  if (withheld && stage.find("withheld") == nullptr) out.emplace_back("withheld", true);
  return out;
}

Result<std::string> description_for_students(const std::string& text, std::uint64_t hints) {
  const auto document = parse_json(text);
  if (!document) return document.error();
  Value::Map out = *document->map();  // the lab has been read, so it has this shape
  for (auto& [key, member] : out) {
    if (key != "stages") continue;
    Value::List stages;
    for (const Value& stage : *member.list()) stages.push_back(stage_for_students(stage, hints));
    member = std::move(stages);
  }
  return Value(std::move(out)).to_json() + "\n";
}

/// The last section of a hunt's lesson tells which mistakes its runs have.
std::string lesson_for_students(const Lab& lab, std::string text) {
  const std::size_t begin = text.find("\n## What real systems do\n");
  if (lab.kind != Kind::hunt || begin == std::string::npos) return text;
  const std::size_t end = std::min({text.find("\n## ", begin + 1), text.find("\nNext: ", begin), text.size()});
  return text.erase(begin, end - begin);
}

Result<std::string> file_for_students(const Lab& lab, const std::string& file, std::uint64_t hints) {
  if (file != "lab.json" && file != "lesson.md") return lab.content(file);
  const auto text = read_file((lab.folder / file).string());
  if (!text) return text.error();
  if (file == "lesson.md") return lesson_for_students(lab, *text);
  return description_for_students(*text, hints);
}

/// A scenario in a folder of the lab is none of the files that a student gets, but `check` needs it.
std::set<std::string> files_and_scenarios(const Lab& lab) {
  const std::vector<std::string> files = lab.files();
  std::set<std::string> out(files.begin(), files.end());
  for (const FullStage& stage : lab.stages) {
    if (!stage.run.empty()) out.insert(stage.run);
    for (const Trial& trial : stage.trials) out.insert(trial.scenario);
  }
  return out;
}

// ---- the folder ----------------------------------------------------------------------------------------------------------

/// The files in a folder and below it, by their paths from there.
std::vector<std::string> files_below(const fs::path& folder) {
  std::vector<std::string> out;
  std::error_code error;
  for (fs::recursive_directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    if (std::error_code none; it->is_regular_file(none)) out.push_back(it->path().lexically_relative(folder).string());
  }
  return out;
}

/// Writes files below a folder, and keeps the first error.
class HandOut {
 public:
  explicit HandOut(fs::path folder) : folder_(std::move(folder)) {}
  const std::string& error() const { return error_; }

  void add_engine(const fs::path& package) {
    copy(package, "bin/simulate");
    for (const std::string& file : files_below(package / "lib/faultline")) copy(package, "lib/faultline/" + file);
    for (const std::string& file : files_below(package / "include/faultline")) {
      const bool is_part = file.starts_with("protocols/parts/") && !file.starts_with("protocols/parts/detector/");
      if (is_part || !file.starts_with("protocols/")) copy(package, "include/faultline/" + file);
    }
    add_libraries(package);
    for (const std::string& file : files_below(package / "share/faultline/scenarios")) {
      const std::string path = "share/faultline/scenarios/" + file;
      // Beside the name of its bug, such a scenario can have the run of a hunt.
      const auto text = read_bytes((package / path).string());
      if (text && text->find("mutant") == std::string::npos) copy(package, path);
    }
    if (std::error_code none; fs::exists(package / "share/faultline/LICENSE", none)) copy(package, "share/faultline/LICENSE");
  }

  /// With its earlier editions, because students may have begun with one.
  void add_lab(const Lab& newest, std::uint64_t hints) {
    const auto editions = editions_of(newest);
    if (!editions) return fail(newest.name(), editions.error().what);
    for (const Lab& edition : *editions) add_edition(edition, hints);
  }

 private:
  void add_edition(const Lab& lab, std::uint64_t hints) {
    const fs::path labs = "share/faultline/labs";
    const fs::path place = labs / lab.folder.lexically_relative(lab.root().parent_path());
    write(place / "lab.json", file_for_students(lab, "lab.json", hints));
    for (const std::string& file : files_and_scenarios(lab)) {
      if (file != "CMakeLists.txt") {
        write(place / file, file_for_students(lab, file, hints));
      } else if (!lab.edit.empty() && !has_build_file_) {
        write(labs / file, lab.content(file));
        has_build_file_ = true;
      }
    }
    if (!lab.continues.empty()) return;  // the first part has the skeletons
    for (const Language& language : lab.languages) {
      const auto version = in_language(lab, language.name);
      if (!version) continue;
      for (const std::string& file : version->files()) {
        if (std::error_code none; fs::is_regular_file(lab.folder / language.name / file, none))
          write(place / language.name / file, version->content(file));
      }
    }
  }

  /// The CMake package, and the libraries that its component `engine` names. Their folder depends on the system.
  void add_libraries(const fs::path& package) {
    std::vector<fs::path> places{"lib", "lib64"};
    std::error_code none;
    for (const fs::directory_entry& entry : fs::directory_iterator(package / "lib", none))
      places.push_back("lib" / entry.path().filename());
    const auto place = std::find_if(places.begin(), places.end(),
                                    [&](const fs::path& it) { return fs::exists(package / it / "cmake/faultline", none); });
    if (place == places.end()) return fail(package / "lib", "the libraries of the engine are not installed");
    std::set<std::string> libraries;
    for (const std::string& file : files_below(package / *place / "cmake/faultline")) {
      if (file.starts_with("faultlineTargets")) continue;
      copy(package, *place / "cmake/faultline" / file);
      const auto text = read_file((package / *place / "cmake/faultline" / file).string());
      std::istringstream quoted(text ? *text : "");
      constexpr std::string_view prefix = "${_IMPORT_PREFIX}/";
      for (std::string word; std::getline(quoted, word, '"');) {
        if (word.starts_with(prefix) && word.ends_with(".a")) libraries.insert(word.substr(prefix.size()));
      }
    }
    for (const std::string& library : libraries) copy(package, library);
  }

  void fail(const fs::path& file, const std::string& why) {
    if (error_.empty()) error_ = fmt::format("{}: {}", file.string(), why);
  }

  void copy(const fs::path& from, const fs::path& file) {
    std::error_code error;
    fs::create_directories((folder_ / file).parent_path(), error);
    if (!error) fs::copy(from / file, folder_ / file, fs::copy_options::copy_symlinks, error);
    if (error) fail(file, error.message());
  }

  void write(const fs::path& file, const Result<std::string>& text) {
    if (!text) return fail(file, text.error().what);
    std::error_code error;
    fs::create_directories((folder_ / file).parent_path(), error);
    const std::string why = error ? error.message() : write_lab_file(folder_ / file, *text);
    if (!why.empty()) fail(file, why);
  }

  fs::path folder_;
  std::string error_;
  bool has_build_file_ = false;
};

/// The labs of these names or numbers, and those that they continue. Returns nothing if one is unknown (reported on stderr).
std::optional<std::vector<Lab>> chosen_labs(std::vector<Lab> labs, std::vector<std::string> wanted) {
  if (wanted.empty()) return labs;
  std::vector<std::string> names;
  names.reserve(labs.size());
  for (const Lab& lab : labs) names.push_back(lab.name());
  std::set<std::string> chosen;
  while (!wanted.empty()) {
    const std::string name = wanted.back();
    wanted.pop_back();
    const auto lab = std::find_if(labs.begin(), labs.end(),
                                  [&](const Lab& it) { return it.name() == name || std::to_string(it.number) == name; });
    if (lab == labs.end()) {
      complain(fmt::format("unknown lab \"{}\", {}", name, expected_one_of(name, names)));
      return std::nullopt;
    }
    chosen.insert(lab->name());
    if (!lab->continues.empty()) wanted.push_back(lab->continues);
  }
  std::erase_if(labs, [&](const Lab& it) { return !chosen.contains(it.name()); });
  return labs;
}

/// A build tree installs its engine only on demand, and with the modules that it has so far. Returns the error, or an empty text.
std::string complete_engine(const Home& home, const std::vector<Lab>& labs) {
  if (home.package.empty()) return "the libraries of Faultline are not here: install Faultline with `cmake --install`";
  std::vector<fs::path> files{"lib/faultline/host.so", "lib/faultline/tool_lab.so"};
  const auto index = read_file((home_folder() / "lib/faultline/index.tsv").string());
  if (!index) return "the list of modules cannot be read: " + index.error().what;
  std::istringstream lines(*index);
  for (std::string line; std::getline(lines, line);) files.emplace_back("lib/faultline/" + line.substr(0, line.find('\t')) + ".so");
  for (const Lab& lab : labs) {
    if (!lab.module.empty()) files.emplace_back("lib/faultline/" + lab.module + ".so");
  }
  for (const fs::path& file : files) {
    if (std::string why = provide(home.package / file, "kit", "the engine with all its modules"); !why.empty()) return why;
  }
  return {};
}

}  // namespace

Exit lab_hand_out(const HandOutArguments& arguments) {
  const auto home = find_home(arguments.labs);
  const auto all = home ? all_labs(*home) : std::nullopt;
  const auto labs = all ? chosen_labs(*all, arguments.names) : std::nullopt;
  if (!labs) return Exit::usage;
  std::error_code none;
  const fs::path folder = arguments.folder;
  if (folder.empty() || (fs::exists(folder, none) && !(fs::is_directory(folder, none) && fs::is_empty(folder, none)))) {
    complain(fmt::format("{}: this is not an empty folder: name another one", arguments.folder));
    return Exit::usage;
  }
  if (const std::string why = complete_engine(*home, *labs); !why.empty()) {
    complain(why);
    return Exit::usage;
  }
  HandOut out(folder);
  out.add_engine(home->package);
  std::vector<std::string> names;
  for (const Lab& lab : *labs) {
    out.add_lab(lab, arguments.hints);
    names.push_back(lab.name());
  }
  if (!out.error().empty()) {
    complain(fmt::format("{}: it is incomplete: {}", arguments.folder, out.error()));
    return Exit::usage;
  }
  print(wrapped(fmt::format("{} has these labs, without their answers: {}.", arguments.folder, fmt::join(names, ", ")), 80, 0));
  print(fmt::format("\n\nStudents begin with:  {} lab\nGrade with this Faultline, and not with that one.\n",
                    shell_path((folder / "bin/simulate").string())));
  return Exit::ok;
}

}  // namespace sim::cli::lab
