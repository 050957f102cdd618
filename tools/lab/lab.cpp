#include "tools/lab/lab.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "sim/check/config.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/lab/lesson.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kBuildFile = "CMakeLists.txt";

/// An object without some of its members.
Value without(const Value& object, std::initializer_list<std::string_view> names) {
  if (object.map() == nullptr) return object;
  Value::Map out;
  for (const auto& [key, member] : *object.map()) {
    if (std::find(names.begin(), names.end(), key) == names.end()) out.emplace_back(key, member);
  }
  return out;
}

const Value::List& list_in(const Value& object, std::string_view name) {
  static const Value::List none;
  const Value* member = object.find(name);
  return member == nullptr || member->list() == nullptr ? none : *member->list();
}

template <class T>
void read_list(std::vector<T>& into, const Value& object, std::string_view name, const std::string& path,
               std::vector<Error>& errors) {
  const Value::List& list = list_in(object, name);
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto found = check::read_config(into.emplace_back(), list[i], fmt::format("{}/{}/{}", path, name, i));
    errors.insert(errors.end(), found.begin(), found.end());
  }
}

void check_files(const Lab& lab, std::vector<Error>& errors) {
  std::vector<std::string> wanted = lab.edit;
  wanted.emplace_back("lesson.md");
  for (const Language& language : lab.languages) {
    if (language.name.empty() || language.edit.empty() || language.program.empty() || lab.kind != Kind::build)
      errors.push_back({"/languages", "a language belongs to a build, and needs a name, files to edit and a program"});
    if (!lab.continues.empty()) continue;  // the skeletons are those of another lab
    for (const std::string& file : language.edit) wanted.push_back(language.name + "/" + file);
  }
  for (const FullStage& stage : lab.stages) {
    if (!stage.run.empty()) wanted.push_back(stage.run);
    for (const Trial& trial : stage.trials) wanted.push_back(trial.scenario);
    if (stage.run.empty() && stage.trials.empty()) errors.push_back({stage.name, "this stage has neither trials nor a run"});
  }
  const auto is_optional = [](const FullStage& stage) { return stage.optional; };
  if (lab.required().empty() || !std::all_of(lab.stages.begin() + std::ssize(lab.required()), lab.stages.end(), is_optional))
    errors.push_back({"/stages", "optional stages come after all others, and at least one is not optional"});
  for (const std::string& file : wanted) {
    if (!fs::is_regular_file(lab.folder / file)) errors.push_back({file, "this file is missing"});
  }
}

/// Reads `lab.json` alone.
Result<Lab> read_own_part(const fs::path& folder) {
  const std::string file = (folder / "lab.json").string();
  const auto text = read_file(file);
  if (!text) return Error{file, "cannot read it: " + text.error().what};
  const auto document = parse_json(*text);
  if (!document) return Error{file + ": " + document.error().where, document.error().what};
  Lab lab;
  lab.folder = folder;
  lab.skeletons = folder;
  std::vector<Error> errors = check::read_config(static_cast<Facts&>(lab), without(*document, {"stages", "languages"}), "");
  if (lab.edition < 1 || lab.edition > kMaxEdition)
    errors.push_back({"/edition", fmt::format("expected an integer from 1 to {}", kMaxEdition)});
  read_list(lab.languages, *document, "languages", "", errors);
  const Value::List& stages = list_in(*document, "stages");
  if (stages.empty()) errors.push_back({"/stages", "expected a list with at least one stage"});
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const std::string path = fmt::format("/stages/{}", i);
    FullStage& stage = lab.stages.emplace_back();
    const auto found = check::read_config(static_cast<Stage&>(stage), without(stages[i], {"trials", "goals"}), path);
    errors.insert(errors.end(), found.begin(), found.end());
    read_list(stage.trials, stages[i], "trials", path, errors);
    read_list(stage.goals, stages[i], "goals", path, errors);
  }
  if (!errors.empty()) return Error{file + ": " + errors.front().where, errors.front().what};
  return lab;
}

/// Gives a lab the languages of the first one in its chain of labs: of the edition with the lab's own number, or else the newest.
void inherit_languages(Lab& lab, std::vector<Error>& errors) {
  if (!lab.languages.empty() || !lab.edit.empty())
    return errors.push_back({"/continues", "a lab that continues another has no \"languages\" and no \"edit\" of its own"});
  Lab first = lab;
  while (!first.continues.empty()) {
    auto earlier = read_own_part(lab.root().parent_path() / first.continues);
    if (!earlier) return errors.push_back({"/continues", earlier.error().where + ": " + earlier.error().what});
    if (earlier->number >= first.number) return errors.push_back({"/continues", first.continues + " needs a lower number"});
    first = *std::move(earlier);
  }
  const std::string name = first.name();
  const fs::path same_edition = first.folder / kEditionsFolder / std::to_string(lab.edition);
  if (std::error_code none; fs::exists(same_edition, none)) {
    auto kept = read_own_part(same_edition);
    if (!kept) return errors.push_back({"/continues", kept.error().where + ": " + kept.error().what});
    first = *std::move(kept);
  }
  if (first.languages.empty() || !first.edit.empty())
    return errors.push_back({"/continues", name + " needs \"languages\", and no \"edit\" of its own"});
  lab.languages = first.languages;
  lab.skeletons = first.folder;
}

/// Adds what `lab.json` alone does not say, and checks the files that it names.
Result<Lab> completed(Lab lab) {
  std::vector<Error> errors;
  if (!lab.continues.empty()) inherit_languages(lab, errors);
  if (errors.empty()) check_files(lab, errors);
  if (!errors.empty()) return Error{(lab.folder / "lab.json").string() + ": " + errors.front().where, errors.front().what};
  return lab;
}

}  // namespace

std::string hide_mutants(std::string document) {
  constexpr std::string_view field = "\"mutant\"";
  for (std::size_t at = 0; (at = document.find(field, at)) != std::string::npos;) {
    at = document.find_first_not_of(" :", at + field.size());
    if (at == std::string::npos || document[at] != '"') continue;
    const std::size_t end = document.find('"', ++at);
    if (end != std::string::npos && end > at && document[at] != '#')
      document.replace(at, end - at, hidden_mutant(document.substr(at, end - at)));
  }
  return document;
}

std::span<const FullStage> Lab::required() const {
  return {stages.begin(), std::find_if(stages.begin(), stages.end(), [](const FullStage& stage) { return stage.optional; })};
}

std::uint64_t Lab::minutes() const {
  return std::accumulate(required().begin(), required().end(), std::uint64_t{0},
                         [](auto sum, const auto& s) { return sum + s.minutes; });
}

std::uint64_t Lab::points() const {
  return std::accumulate(required().begin(), required().end(), std::uint64_t{0},
                         [](auto sum, const auto& s) { return sum + s.points; });
}

bool Lab::edits(const std::string& file) const { return std::find(edit.begin(), edit.end(), file) != edit.end(); }

std::size_t Lab::stage_of(const std::string& claim, std::size_t at) const {
  const auto is_about = [&](const FullStage& stage) {
    return claim.empty() || stage.claims.empty() ||
           std::find(stage.claims.begin(), stage.claims.end(), claim) != stage.claims.end();
  };
  while (at > 0 && !is_about(stages[at])) --at;
  return at;
}

std::vector<std::string> Lab::files() const {
  std::vector<std::string> out;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if (entry.is_regular_file() && name != "lab.json") out.push_back(name);
  }
  if (language) {
    for (const std::string& file : left_out) std::erase(out, file);
    for (const fs::directory_entry& entry : fs::directory_iterator(skeletons / language->name)) {
      if (entry.is_regular_file()) out.push_back(entry.path().filename().string());
    }
  } else if (kind == Kind::build) {
    out.emplace_back(kBuildFile);
  }
  std::sort(out.begin(), out.end());
  return out;
}

Result<std::string> Lab::content(const std::string& file) const {
  if (language && fs::is_regular_file(skeletons / language->name / file))
    return read_file((skeletons / language->name / file).string());
  auto text = read_file(((file == kBuildFile ? root().parent_path() : folder) / file).string());  // all builds have the same one
  if (text && file == "lesson.md") return lesson_for(*this, *std::move(text));
  if (!text || !file.ends_with(".json")) return text;
  std::string hidden = hide_mutants(*text);
  const auto document = hidden == *text ? Result<Value>(Value()) : parse_json(hidden);
  // The events that a bundle has stored name the mutant too.
  if (document && document->find("run") != nullptr) return without(*document, {"run"}).to_json() + "\n";
  return hidden;
}

Result<Lab> read_lab(const fs::path& folder) {
  auto read = read_own_part(folder);
  if (!read) return read;
  return completed(*std::move(read));
}

Result<Lab> read_earlier_edition(const Lab& newest, const fs::path& folder) {
  auto read = read_own_part(folder);
  if (!read) return read;
  if (folder.filename() != std::to_string(read->edition) || read->edition >= newest.edition)
    return Error{(folder / "lab.json").string() + ": /edition",
                 fmt::format("expected the name of its folder, and less than the lab's own edition, {}", newest.edition)};
  read->newest = newest.folder;
  return completed(*std::move(read));
}

Home own_home() {
  const fs::path labs = home_folder() / "share/faultline/labs";
  if (std::error_code none; !fs::is_directory(labs, none)) return {};
  // A build tree installs its libraries into its folder `engine`.
  return {labs, home_is_build_tree() ? home_folder() / "engine" : home_folder()};
}

std::optional<Home> find_home(const std::string& labs) {
  std::error_code none;
  Home home = own_home();
  if (!labs.empty()) home.labs = fs::absolute(labs);
  if (fs::is_directory(home.labs, none)) return home;
  complain(labs.empty()
               ? "the labs are not here: this program was copied without its folder share/faultline. Install Faultline with "
                 "`cmake --install`, or use --labs FOLDER"
               : fmt::format("--labs {}: this is not a folder", labs));
  return std::nullopt;
}

std::optional<std::vector<Lab>> all_labs(const Home& home) {
  std::vector<Lab> out;
  for (const fs::directory_entry& entry : fs::directory_iterator(home.labs)) {
    if (!fs::exists(entry.path() / "lab.json")) continue;
    auto lab = read_lab(entry.path());
    if (lab) {
      out.push_back(*std::move(lab));
    } else {
      complain(fmt::format("{}: {}", lab.error().where, lab.error().what));
    }
  }
  if (out.empty()) return std::nullopt;
  std::sort(out.begin(), out.end(),
            [](const Lab& a, const Lab& b) { return std::pair(a.number, a.name()) < std::pair(b.number, b.name()); });
  return out;
}

}  // namespace sim::cli::lab
