#include "tools/lab/submission.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>

#include "sim/core/ascii.hpp"
#include "tools/host/os/files.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The lab once for each language. The first is the one that `lab start` gives by default.
std::vector<Lab> versions_of(const Lab& lab) {
  std::vector<Lab> out;
  if (!lab.edit.empty() || lab.languages.empty()) out.push_back(lab);
  for (const Language& language : lab.languages) {
    if (auto version = in_language(lab, language.name)) out.push_back(*std::move(version));
  }
  return out;
}

std::string language_of(const Lab& version) { return version.language ? version.language->name : "c++"; }

bool has_main_file(const fs::path& folder, const Lab& version) {
  return !version.edit.empty() && is_plain_file(folder / version.edit.front());
}

// ---- the folder ----------------------------------------------------------------------------------------------------------

bool has_files_to_edit(const fs::path& folder, const std::vector<Lab>& versions) {
  return std::any_of(versions.begin(), versions.end(), [&](const Lab& it) { return has_main_file(folder, it); });
}

std::vector<fs::path> folders_below(const std::vector<fs::path>& folders) {
  std::vector<fs::path> out;
  for (const fs::path& folder : folders) {
    std::error_code error;
    for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
      const std::string name = it->path().filename().string();
      const bool made_by_tool = name.starts_with('.') || name == "__MACOSX" || name == "build";
      if (std::error_code none; !made_by_tool && fs::is_directory(it->symlink_status(none))) out.push_back(it->path());
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// The topmost folder with work in it; if there is none, `handed_in`. `versions` is empty if the lab is not known yet.
Result<fs::path> folder_with_work(const fs::path& handed_in, const std::vector<Lab>& versions) {
  constexpr int deepest = 3;
  const auto names_the_lab = [&](const fs::path& folder) {
    const auto progress = read_progress(folder);
    return progress && !versions.empty() && progress->lab == versions.front().name();
  };
  std::vector<fs::path> level{handed_in};
  for (int depth = 0; depth <= deepest; ++depth) {
    std::vector<fs::path> found;
    std::copy_if(level.begin(), level.end(), std::back_inserter(found),
                 [&](const fs::path& it) { return has_progress(it) || has_files_to_edit(it, versions); });
    // A student may upload all labs, or all parts of a project.
    if (std::any_of(found.begin(), found.end(), names_the_lab))
      std::erase_if(found, [&](const fs::path& it) { return !names_the_lab(it); });
    if (found.size() == 1) return found.front();
    if (!found.empty())
      return Error{"",
                   fmt::format("it has work in two folders, {} and {}: hand in only one",
                               found[0].lexically_relative(handed_in).string(), found[1].lexically_relative(handed_in).string())};
    level = folders_below(level);
  }
  return handed_in;
}

// ---- the language --------------------------------------------------------------------------------------------------------

bool is_complete(const fs::path& folder, const Lab& version) {
  return std::all_of(version.edit.begin(), version.edit.end(),
                     [&](const std::string& file) { return is_plain_file(folder / file); });
}

bool differs_from_skeleton(const fs::path& folder, const Lab& version) {
  return std::any_of(version.edit.begin(), version.edit.end(), [&](const std::string& file) {
    const auto skeleton = version.content(file);
    return !skeleton || *skeleton != text_of_student(folder / file);
  });
}

/// Whether a start script or a build script names the file of another language, as `exec python3 node.py` does.
bool is_started_by(const fs::path& folder, const Lab& version, const Lab& other) {
  const std::string& file = version.edit.front();
  if (&version == &other || !fs::path(file).has_extension() || fs::path(other.edit.front()).has_extension()) return false;
  return std::any_of(other.edit.begin(), other.edit.end(),
                     [&](const std::string& script) { return text_of_student(folder / script).find(file) != std::string::npos; });
}

/// `stated` is the language that progress.json names; empty: there is no such file.
Result<Lab> version_in(const fs::path& folder, const std::vector<Lab>& versions, const std::string& stated) {
  std::vector<const Lab*> left;
  for (const Lab& it : versions) {
    if (has_main_file(folder, it)) left.push_back(&it);
  }
  const auto prefer = [&](const auto& fits) {
    std::vector<const Lab*> fitting;
    std::copy_if(left.begin(), left.end(), std::back_inserter(fitting), [&](const Lab* it) { return fits(*it); });
    if (!fitting.empty()) left = std::move(fitting);
  };
  prefer([&](const Lab& it) { return differs_from_skeleton(folder, it) && is_complete(folder, it); });
  prefer([&](const Lab& it) { return language_of(it) == stated; });
  prefer([&](const Lab& it) {
    return std::none_of(left.begin(), left.end(), [&](const Lab* other) { return is_started_by(folder, it, *other); });
  });
  if (left.size() == 1) return *left.front();
  if (left.size() > 1)
    return Error{
        "", fmt::format("its language is ambiguous: it has {} ({}) and {} ({}). Hand in only one of them, or progress.json too",
                        left[0]->edit.front(), language_of(*left[0]), left[1]->edit.front(), language_of(*left[1]))};
  const auto named = std::find_if(versions.begin(), versions.end(), [&](const Lab& it) { return language_of(it) == stated; });
  if (named != versions.end()) return *named;
  if (!versions.front().language || versions.size() == 1) return versions.front();  // gather() says what is missing
  std::vector<std::string> files;
  files.reserve(versions.size());
  for (const Lab& it : versions) files.push_back(it.edit.front());
  return Error{"", fmt::format("its language cannot be told: it has none of the files {}", fmt::join(files, ", "))};
}

std::string stated_language(const Result<Standing>& progress) {
  if (!progress) return {};
  return progress->language.empty() ? "c++" : progress->language;
}

/// Files such as "Bank.py", "bank.py.txt" or "bank (1).py", in which a student may have left the work. In the order of their names.
std::set<std::string> namesakes_of(const fs::path& main_file, const fs::path& folder) {
  const std::string stem = ascii::to_lower(main_file.stem().string());
  std::set<std::string> out;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    const std::string name = it->path().filename().string();
    const std::string lower = ascii::to_lower(name);
    const bool has_its_stem = lower.starts_with(stem + ".") || lower.starts_with(stem + " ");
    const bool has_its_ending = lower.ends_with(main_file.extension().string()) || lower.ends_with(".txt");
    if (name != main_file && main_file.has_extension() && has_its_stem && has_its_ending) out.insert(name);
  }
  return out;
}

/// Says where the files and progress.json disagree.
std::vector<std::string> notes_on(const fs::path& folder, const Lab& version, const Result<Standing>& progress) {
  std::vector<std::string> out;
  if (has_progress(folder) && !progress) out.push_back(progress.error().what);
  if (progress && progress->lab != version.name())
    out.push_back(fmt::format("progress.json names the lab {}, and the files were graded as {}", progress->lab, version.name()));
  if (version.kind != Kind::build) return out;
  if (progress && has_main_file(folder, version) && stated_language(progress) != language_of(version))
    out.push_back(
        fmt::format("progress.json names the language {}, and {} was graded", stated_language(progress), version.edit.front()));
  if (!progress && !has_main_file(folder, version) && !version.language && !version.languages.empty()) {
    std::vector<std::string> files;
    files.reserve(version.languages.size());
    for (const Language& it : version.languages) files.push_back(it.edit.front());
    out.push_back(fmt::format("nor does it have the file of another language: {}", fmt::join(files, ", ")));
  }
  std::set<std::string> namesakes;
  if (!version.edit.empty()) namesakes = namesakes_of(version.edit.front(), folder);
  for (const Language& language : version.languages) namesakes.merge(namesakes_of(language.edit.front(), folder));
  for (const std::string& name : namesakes) out.push_back(name + " was not graded, because the lab reads no file of that name");
  return out;
}

// ---- the edition ---------------------------------------------------------------------------------------------------------

/// A student can write any edition into progress.json, so it decides nothing. `named` is that one, or 0. Empty: nothing to say.
std::string edition_note(const Lab& judging, std::uint64_t named) {
  if (named == judging.edition || (named == 0 && judging.edition == 1)) return {};
  const std::string source = named == 0 ? "it names no edition" : fmt::format("progress.json names edition {}", named);
  return fmt::format("{}, and edition {} judged it (--edition chooses one)", source, judging.edition);
}

}  // namespace

Result<Submission> open_submission(const fs::path& handed_in, const std::vector<Lab>& labs, const Assignment& assignment) {
  if (std::error_code none; !fs::is_directory(handed_in, none)) return Error{"", "there is no such folder"};
  const auto lab_named = [&](const std::string& name) {
    return std::find_if(labs.begin(), labs.end(), [&](const Lab& lab) { return lab.name() == name; });
  };
  const auto assigned = lab_named(assignment.lab);
  const auto folder = folder_with_work(handed_in, assigned == labs.end() ? std::vector<Lab>() : versions_of(*assigned));
  if (!folder) return folder.error();
  if (assignment.lab.empty() && !has_progress(*folder)) return Error{"", "this is no folder of a lab: use --lab NAME"};
  const auto progress = read_progress(*folder);
  if (assignment.lab.empty() && !progress) return progress.error();
  const std::string& name = assignment.lab.empty() ? progress->lab : assignment.lab;
  const auto newest = lab_named(name);
  if (newest == labs.end()) return Error{"", fmt::format("its lab \"{}\" is unknown: use --labs FOLDER", name)};
  if (newest->kind == Kind::hunt && has_progress(*folder)) {  // it has the answers
    if (!progress) return progress.error();
    if (progress->lab != name)
      return Error{"", fmt::format("its progress.json has the answers to {}, not to {}", progress->lab, name)};
  }
  const Result<Lab> edition = in_edition(*newest, assignment.edition);
  if (!edition) return edition.error();
  Result<Lab> version = version_in(*folder, versions_of(*edition), stated_language(progress));
  if (!version) return version.error();
  std::vector<std::string> notes = notes_on(*folder, *version, progress);
  const std::uint64_t named = progress && progress->lab == name ? progress->edition : 0;
  if (named != 0 || assignment.edition == 0) {
    if (std::string note = edition_note(*version, named); !note.empty()) notes.push_back(std::move(note));
  }
  if (*folder != handed_in) notes.push_back("the work is in the folder " + folder->lexically_relative(handed_in).string());
  return Submission{.folder = *folder, .lab = *std::move(version), .notes = std::move(notes)};
}

Result<std::string> gather(const Submission& submission, const fs::path& into) {
  const Lab& lab = submission.lab;
  std::vector<std::string> files = lab.files();
  if (lab.kind == Kind::hunt) files.emplace_back("progress.json");
  for (const std::string& file : files) {
    const bool own = lab.edits(file) || file == "progress.json";
    const fs::path from = submission.folder / file;
    std::error_code error;
    if (own && !is_plain_file(from)) return file + " is missing";
    if (own && fs::file_size(from, error) > kMaxFileBytes) return file + " is longer than 1 MB";
    const auto text = own ? read_file(from.string()) : lab.content(file);
    const std::string why = text ? write_lab_file(into / file, *text) : text.error().what;
    if (!why.empty()) return Error{"", fmt::format("{} cannot be copied: {}", file, why)};
  }
  if (!lab.language || !lab.language->whole_folder) return std::string();
  if (std::string why = excess_of_other_files(submission.folder, into); !why.empty()) return why;
  if (std::string why = copy_other_files(submission.folder, into); !why.empty()) return Error{"", std::move(why)};
  return std::string();
}

}  // namespace sim::cli::lab
