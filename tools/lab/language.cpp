#include "tools/lab/language.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "sim/core/words.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/program.hpp"

namespace sim::cli::lab {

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

std::string missing_tool(const Lab& lab) {
  constexpr std::string_view shebang = "#!/usr/bin/env ";
  const Language& language = *lab.language;
  std::string tool = language.build.empty() ? "" : language.build.front();
  if (const auto script = lab.content(language.program); tool.empty() && script && script->starts_with(shebang))
    std::istringstream(script->substr(shebang.size())) >> tool;
  if (tool.empty() || tool == "simulate" || tool.starts_with('-') || tool.find('/') != std::string::npos) return {};
  const char* path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "/usr/bin:/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (std::error_code none; std::filesystem::is_regular_file(std::filesystem::path(folder) / tool, none)) return {};
  }
  return tool;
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
      "#!/bin/sh\n# `simulate` for this lab. `simulate lab check` writes this file.\ncase $1 in\n"
      "  list | describe | validate | schema) exec {0} \"$@\"{1} ;;\n  *) exec {0} \"$@\"{1} --allow {2} ;;\nesac\n",
      shell_quoted(simulate), load, shell_quoted((folder / language.program).string()));
  const std::string why = write_lab_file(program_in(folder), script);
  return why.empty() ? "" : "build/lab: " + why + "\n";
}

std::string copy_other_files(const std::filesystem::path& submission, const std::filesystem::path& into) {
  namespace fs = std::filesystem;
  constexpr std::uintmax_t most = 64'000'000;
  std::uintmax_t bytes = 0;
  std::error_code error;
  for (fs::recursive_directory_iterator it(submission, error), end; it != end && !error; it.increment(error)) {
    const fs::path inner = it->path().lexically_relative(submission);
    if (inner == "build" || inner == "failures" || inner == ".git") it.disable_recursion_pending();
    if (!fs::is_regular_file(it->symlink_status(error)) || fs::exists(into / inner, error)) continue;
    if ((bytes += it->file_size(error)) > most) return "its files have more than 64 MB";
    if (std::string why = note_input(it->path().string()); !why.empty()) return why;
    fs::create_directories((into / inner).parent_path(), error);
    if (!fs::copy_file(it->path(), into / inner, error)) break;
  }
  return error ? "its files cannot be copied: " + error.message() : "";
}

std::string write_lab_file(const std::filesystem::path& file, const std::string& text) {
  using std::filesystem::perms;
  std::string why = write_file(file.string(), text);
  std::error_code none;
  if (why.empty() && text.starts_with("#!"))
    std::filesystem::permissions(file, perms::owner_exec | perms::group_exec | perms::others_exec,
                                 std::filesystem::perm_options::add, none);
  return why;
}

}  // namespace sim::cli::lab
