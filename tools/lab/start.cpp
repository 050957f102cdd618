// simulate lab, and simulate lab start.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/here.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/repository.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

std::string solved_text(const Lab& lab, const std::vector<std::pair<std::string, Standing>>& begun) {
  const auto at = std::find_if(begun.begin(), begun.end(), [&](const auto& it) { return it.second.lab == lab.name(); });
  if (at == begun.end()) return faint("not begun");
  const auto edition = in_edition(lab, at->second.edition);
  if (!edition) return yellow(fmt::format("no edition {}", at->second.edition));
  const std::span<const FullStage> stages = edition->required();
  const auto solved =
      std::count_if(stages.begin(), stages.end(), [&](const FullStage& s) { return at->second.has_solved(s.name); });
  const std::string text = fmt::format("{} of {} solved", solved, stages.size());
  return static_cast<std::size_t>(solved) == stages.size() ? green(text) : yellow(text);
}

/// A student's work on the lab that another one continues.
struct EarlierWork {
  fs::path folder;
  Lab lab;
};

/// The folders with that lab: the current one, else those below it, else those beside it.
std::vector<fs::path> folders_with(const std::string& lab) {
  const auto has_it = [&](const fs::path& folder) {
    const auto progress = read_progress(folder);
    return progress && progress->lab == lab;
  };
  if (has_it(".")) return {"."};
  std::vector<fs::path> out;
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(has_progress(".") ? ".." : ".", none)) {
    if (entry.is_directory(none) && has_it(entry.path())) out.push_back(entry.path().lexically_normal());
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// The folder of the first lab in its chain of labs, whichever edition gives the skeletons.
fs::path first_part_of(const Lab& lab) {
  const bool is_edition = lab.skeletons.parent_path() != lab.root().parent_path();
  return is_edition ? lab.skeletons.parent_path().parent_path() : lab.skeletons;
}

/// Returns nothing if there is not exactly one such folder (reported on stderr).
std::optional<EarlierWork> find_earlier_work(const Lab& lab, const std::string& from, const Home& home) {
  const std::vector<fs::path> folders = from.empty() ? folders_with(lab.continues) : std::vector<fs::path>{from};
  if (folders.size() != 1) {
    const std::string found = folders.empty() ? "no folder here has that lab"
                                              : fmt::format("{} and {} have that lab", folders[0].string(), folders[1].string());
    complain(
        fmt::format("{} continues your program of {}, and {}. Name its folder with --from FOLDER, or begin with the skeleton: "
                    "--language {}",
                    lab.name(), lab.continues, found, lab.languages.front().name));
    return std::nullopt;
  }
  const auto progress = read_progress(folders.front());
  if (!progress) {
    complain(fmt::format("--from {}: {}", from, progress.error().what));
    return std::nullopt;
  }
  const std::optional<Lab> edition = find_edition(folders.front(), *progress, home);
  if (!edition) return std::nullopt;
  if (first_part_of(*edition) != first_part_of(lab)) {
    complain(
        fmt::format("--from {}: this folder has the lab {}, and {} continues {}", from, progress->lab, lab.name(), lab.continues));
    return std::nullopt;
  }
  return EarlierWork{folders.front(), *edition};
}

/// Writes the files of a lab, with the student's own ones of `earlier` in place of the skeleton. Returns the error, or an empty
/// text.
std::string write_lab(const Lab& lab, const std::optional<EarlierWork>& earlier, const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) return error.message();
  Standing progress{.lab = lab.name(), .language = lab.language ? lab.language->name : "", .edition = lab.edition};
  for (const std::string& file : lab.files()) {
    if (earlier && lab.edits(file) && fs::is_regular_file(fs::symlink_status(earlier->folder / file, error))) continue;
    const auto text = lab.content(file);
    std::string why = text ? write_lab_file(folder / file, *text) : text.error().what;
    if (!why.empty()) return why;
    if (!lab.edits(file)) progress.record_given(file, *text);
  }
  std::string why = write_progress(folder, progress);
  if (!why.empty() || !earlier) return why;
  why = copy_other_files(earlier->folder, folder);
  const std::vector<std::string> wanted = lab.files();
  for (const std::string& file : earlier->lab.files()) {
    if (std::find(wanted.begin(), wanted.end(), file) == wanted.end()) fs::remove(folder / file, error);
  }
  return why;
}

bool is_inside(const fs::path& inner, const fs::path& outer) {
  std::error_code none;
  const fs::path way =
      fs::weakly_canonical(fs::absolute(inner), none).lexically_relative(fs::weakly_canonical(fs::absolute(outer), none));
  return !way.empty() && *way.begin() != "..";
}

/// Why a lab cannot begin in that folder, or an empty text.
std::string refusal_of(const fs::path& folder, const Lab& lab, const std::optional<EarlierWork>& earlier,
                       const Arguments& arguments) {
  if (earlier && is_inside(folder, earlier->folder)) return "this folder lies within that of the part before: name one beside it";
  if (std::error_code none; !fs::exists(folder, none) || is_empty_repository(folder)) return {};
  if (!has_progress(folder)) return "this folder is not empty: name another one";
  return fmt::format("this folder is not empty. Go on there, or name another folder: simulate lab start {} FOLDER{}", lab.name(),
                     labs_option(arguments));
}

std::string welcome(const Lab& lab, const std::optional<EarlierWork>& earlier, const fs::path& folder, const Arguments& arguments) {
  std::string work;
  if (earlier) {
    work = fmt::format("Your program was copied from {}. ", earlier->folder == "." ? "this folder" : earlier->folder.string());
  } else if (!lab.edit.empty()) {
    const bool may_add = lab.language && lab.language->whole_folder;
    work = fmt::format(fmt::runtime(may_add ? "You change {}, and may add files. " : "You change only {}. "),
                       fmt::join(lab.edit, ", "));
  }
  std::string out = fmt::format("{}\n\nRead {}/lesson.md. {}Then:\n\n  cd {}\n  simulate lab check{}\n", bold(lab.title),
                                folder.string(), work, shell_path(folder.string()), labs_option(arguments));
  const std::string own = lab.language ? lab.language->name : "C++";
  std::vector<std::string> others;
  for (const Language& language : lab.languages) {
    if (language.name != own) others.push_back(language.name);
  }
  if (!others.empty() && !earlier && arguments.language.empty())
    out += fmt::format("\nFor another language than {}, start it with --language: {}.\n", own, fmt::join(others, ", "));
  return out;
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
  out += "\nexperiment: change settings    hunt: find a bug    build: write code\n\nBegin with:  simulate lab start " +
         labs->front().name() + labs_option(arguments) + "\n";
  print(out);
  return Exit::ok;
}

Exit lab_start(const Arguments& arguments) {
  const auto home = find_home(arguments.labs);
  auto lab = home ? find_lab(arguments.name, arguments.language, *home) : std::nullopt;
  if (!lab) return Exit::usage;
  if (lab->continues.empty() && !arguments.from.empty()) {
    complain(fmt::format("--from: the lab {} continues no other lab", lab->name()));
    return Exit::usage;
  }
  std::optional<EarlierWork> earlier;
  if (!lab->continues.empty() && arguments.language.empty()) {
    earlier = find_earlier_work(*lab, arguments.from, *home);
    lab = earlier ? find_lab(arguments.name, earlier->lab.language->name, *home) : std::nullopt;
    if (!lab) return Exit::usage;
  }
  fs::path folder = arguments.folder;
  if (folder.empty()) folder = earlier && has_progress(".") ? fs::path("..") / lab->name() : fs::path(lab->name());
  if (const std::string refusal = refusal_of(folder, *lab, earlier, arguments); !refusal.empty()) {
    complain(fmt::format("{}: {}", folder.string(), refusal));
    return Exit::usage;
  }
  std::string why = write_lab(*lab, earlier, folder);
  if (why.empty()) why = add_gitignore(folder);
  if (!check_write(folder.string(), why)) return Exit::usage;
  print(welcome(*lab, earlier, folder, arguments));
  return Exit::ok;
}

}  // namespace sim::cli::lab
