#include "tools/lab/language.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/core/words.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/sources.hpp"

namespace sim::cli::lab {

namespace {

/// Shell code that warns of a converted copy which is older than the student's file.
std::string warning_of_old_copy(const Lab& lab, const std::filesystem::path& sources) {
  const std::filesystem::path origin = origin_of_sources(sources);
  if (origin == sources) return {};
  std::string out;
  for (const std::string& file : lab.edit) {
    out += fmt::format("[ ! {} -nt \"$0\" ] || echo {} >&2\n", shell_quoted((origin / file).string()),
                       shell_quoted(file + " has changed since this program was built. Build it first: simulate lab check"));
  }
  return out;
}

/// The files of a submission that `into` has no place for yet, by their paths from there.
std::vector<std::filesystem::path> other_files(const std::filesystem::path& submission, const std::filesystem::path& into,
                                               std::error_code& error) {
  namespace fs = std::filesystem;
  std::vector<fs::path> out;
  for (fs::recursive_directory_iterator entry(submission, error), end; !error && entry != end; entry.increment(error)) {
    const fs::path inner = entry->path().lexically_relative(submission);
    std::error_code none;
    if (inner == "build" || inner == "failures" || inner == ".git" || fs::is_regular_file(into / inner, none)) {
      entry.disable_recursion_pending();
    } else if (fs::is_regular_file(entry->symlink_status(none))) {
      out.push_back(inner);
    }
  }
  return out;
}

}  // namespace

Result<Lab> in_language(Lab lab, const std::string& name) {
  const bool has_cpp = lab.kind == Kind::build && !lab.edit.empty();
  if (name.empty() ? has_cpp || lab.languages.empty() : has_cpp && name == "c++") return lab;
  std::vector<std::string> names(has_cpp ? 1 : 0, "c++");
  for (const Language& language : lab.languages) {
    names.push_back(language.name);
    if (!name.empty() && language.name != name) continue;
    for (FullStage& stage : lab.stages) {
      const std::size_t at = has_cpp ? stage.task.find(lab.edit.front()) : std::string::npos;
      if (at != std::string::npos) stage.task.replace(at, lab.edit.front().size(), language.edit.front());
      for (Trial& trial : stage.trials) trial.seeds = language.seeds == 0 ? trial.seeds : std::min(trial.seeds, language.seeds);
    }
    lab.left_out = std::exchange(lab.edit, language.edit);
    lab.language = language;
    return lab;
  }
  if (names.empty()) return Error{"", fmt::format("the lab {} needs no program", lab.name())};
  return Error{"", fmt::format("the lab {} has no language \"{}\", {}", lab.name(), name, expected_one_of(name, names))};
}

Limits with_room_for_runtimes(Limits limits) {
  limits.memory += std::uint64_t{64} << 30U;
  return limits;
}

std::string build_in_language(const Lab& lab, const std::filesystem::path& folder, const Limits& limits) {
  const Language& language = *lab.language;
  const std::string simulate = (home_folder() / "bin/simulate").string();
  std::error_code none;
  std::filesystem::create_directories(folder / "build", none);
  if (std::vector<std::string> command = language.build; !command.empty()) {
    if (command.front() == "simulate") command.front() = simulate;
    Limits for_build = with_room_for_runtimes(limits);
    for_build.loads_modules = true;
    for_build.variables.push_back("SIMULATE=" + simulate);
    const Ended ended = run_child(command, folder.string(), "", for_build);
    const std::string output = ended.errors + ended.out;
    if (!ended.ok()) return fmt::format("{}{} {}\n", output.substr(0, 4000), language.build.front(), ended.words());
  }
  std::string load;
  if (!lab.module.empty()) {
    const std::filesystem::path file = home_folder() / "lib/faultline" / (lab.module + ".so");
    if (std::string why = provide(file, "module_" + lab.module, "the module " + lab.module); !why.empty()) return why + "\n";
    load = " --load " + shell_quoted(file.string());
  }
  const std::string script = fmt::format(
      "#!/bin/sh\n# `simulate` for this lab. `simulate lab check` writes this file.\n{3}case $1 in\n"
      "  list | describe | validate | schema) exec {0} \"$@\"{1} ;;\n  *) exec {0} \"$@\"{1} --allow {2} ;;\nesac\n",
      shell_quoted(simulate), load, shell_quoted((folder / language.program).string()), warning_of_old_copy(lab, folder));
  const std::string why = write_lab_file(program_in(folder), script);
  return why.empty() ? "" : "build/lab: " + why + "\n";
}

std::string excess_of_other_files(const std::filesystem::path& submission, const std::filesystem::path& into) {
  constexpr std::uintmax_t most = 64'000'000;
  std::uintmax_t bytes = 0;
  std::error_code error;
  for (const std::filesystem::path& file : other_files(submission, into, error)) {
    const std::uintmax_t size = std::filesystem::file_size(submission / file, error);
    if (!error) bytes += size;
  }
  return bytes > most ? "its files have more than 64 MB" : "";
}

std::string copy_other_files(const std::filesystem::path& submission, const std::filesystem::path& into) {
  namespace fs = std::filesystem;
  if (std::string why = excess_of_other_files(submission, into); !why.empty()) return why;
  std::error_code error;
  for (const fs::path& file : other_files(submission, into, error)) {
    if (std::string why = note_input((submission / file).string()); !why.empty()) return why;
    if (!error) fs::create_directories((into / file).parent_path(), error);
    if (!error) fs::copy_file(submission / file, into / file, error);
  }
  return error ? "its files cannot be copied: " + error.message() : "";
}

std::string write_lab_file(const std::filesystem::path& file, const std::string& text) {
  using std::filesystem::perms;
  may_replace(file.string());
  std::string why = write_bytes(file.string(), text);
  std::error_code none;
  if (why.empty() && text.starts_with("#!"))
    std::filesystem::permissions(file, perms::owner_exec | perms::group_exec | perms::others_exec,
                                 std::filesystem::perm_options::add, none);
  return why;
}

}  // namespace sim::cli::lab
