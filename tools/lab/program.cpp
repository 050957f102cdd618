#include "tools/lab/program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include "sim/core/words.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/lab/edition.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/plain_text.hpp"
#include "tools/lab/rules.hpp"
#include "tools/lab/sources.hpp"
#include "tools/lab/static_watch.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// A sentence about a frequent mistake that compilers describe badly. Empty: none is known.
std::string_view explanation(std::string_view output) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 3> known{{
      {"NotInTheInbox<",
       "Inbox must list each message and each timer that has a function on(...). The first name in NotInTheInbox<...> is missing."},
      {"NoHandlerFor<",
       "Each message and each timer in Inbox needs a function on(...). The first name in NoHandlerFor<...> has none."},
      {"decomposes into", "SIM_DESCRIBE must list all fields of its struct."},
  }};
  for (const auto& [sign, sentence] : known) {
    if (output.find(sign) != std::string_view::npos) return sentence;
  }
  return {};
}

/// The part of a compiler's output that helps: from the first error on.
std::string first_errors(const std::string& output, const fs::path& folder) {
  constexpr std::size_t most = 12;
  std::istringstream lines(output);
  std::string out;
  std::size_t taken = 0;
  for (std::string line; taken < most && std::getline(lines, line);) {
    const auto has = [&](std::string_view words) { return line.find(words) != std::string::npos; };
    if (taken == 0 && !has("error") && !has("Error") && !has("ld: ")) continue;
    out += with_short_paths(line, folder) + "\n";
    ++taken;
  }
  if (const std::string_view sentence = explanation(output); !sentence.empty()) out += "\n" + wrapped(sentence, 80, 0) + "\n";
  return out.empty() ? output : out;
}

bool configured(const fs::path& folder, const Home& home) {
  const auto cache = read_file((folder / "build/CMakeCache.txt").string());
  std::error_code none;  // an interrupted cmake leaves a cache without these files
  if (!fs::exists(folder / "build/build.ninja", none) && !fs::exists(folder / "build/Makefile", none)) return false;
  if (!fs::exists(folder / "build/compile_commands.json", none)) return false;
  return cache && cache->find(kWatchLinkOptions) != std::string::npos &&
         cache->find("CMAKE_PREFIX_PATH:UNINITIALIZED=" + home.package.string() + "\n") != std::string::npos &&
         cache->find("CMAKE_HOME_DIRECTORY:INTERNAL=" + folder.string() + "\n") != std::string::npos;
}

/// A name for a student's version of that file, under which nothing is there yet.
std::string free_name(const fs::path& folder, const std::string& file) {
  std::string out = file + ".changed";
  std::error_code none;
  for (int n = 2; fs::exists(fs::symlink_status(folder / out, none)); ++n) out = fmt::format("{}.changed.{}", file, n);
  return out;
}

/// Returns the reason why it cannot be configured, or an empty text.
std::string configure(const fs::path& folder, const Home& home, const Limits& limits) {
  if (home.package.empty()) return "the libraries of Faultline are not here: install Faultline with `cmake --install`";
  std::string missing = provide(home.package / "include/faultline/sim/stamp.hpp", "libraries", "the engine's libraries");
  if (!missing.empty()) return missing;
  if (!configured(folder, home)) {
    std::error_code none;
    // Only what is CMake's: the student may have other files there.
    for (const char* made : {"CMakeCache.txt", "CMakeFiles", "build.ninja", "Makefile"})
      fs::remove_all(folder / "build" / made, none);
    const Ended ninja = run_child({"ninja", "--version"}, ".", "", limits);
    std::vector<std::string> command{
        "cmake", "-S", ".", "-B", "build", "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_PREFIX_PATH=" + home.package.string()};
    command.push_back(fmt::format("-DCMAKE_CXX_STANDARD_LIBRARIES={}", kWatchLinkOptions));  // LDFLAGS stay as they are
    command.emplace_back("-DCMAKE_EXPORT_COMPILE_COMMANDS=ON");
    if (ninja.ok()) command.emplace_back("-GNinja");
    const Ended ended = run_child(command, folder.string(), "", limits);
    if (!ended.ok()) return "cmake " + ended.words() + "\n" + first_errors(ended.errors, folder);
  }
  return {};
}

/// Returns the first errors, or an empty text.
std::string compile(const fs::path& folder, const Limits& limits) {
  const Ended ended = run_child({"cmake", "--build", "build"}, folder.string(), "", limits);
  if (ended.too_long) return "the compiler " + ended.words() + "\n";
  if (ended.ok()) return {};
  const std::string errors = first_errors(ended.out + ended.errors, folder);
  return errors.empty() ? "the compiler " + ended.words() + "\n" : errors;
}

/// Makes room for the lab's version of a file, and loses nothing that a student has written. Returns the error, or an empty text.
std::string set_aside(const fs::path& folder, const std::string& file, const Result<std::string>& present,
                      const Standing& progress) {
  std::error_code error;
  if (!fs::exists(fs::symlink_status(folder / file, error))) return {};
  if (present && progress.was_given(file, *present)) {
    fs::remove(folder / file, error);
    if (error) return error.message();
    complain(fmt::format("the lab has another version of {}, which is now in this folder", file));
    return {};
  }
  const std::string kept = free_name(folder, file);
  fs::rename(folder / file, folder / kept, error);
  if (error) return error.message();
  complain(progress.knows_given(file) ? fmt::format("{} belongs to the lab, so your changes moved to {}", file, kept)
                                      : fmt::format("the lab has another version of {}, so this folder's moved to {}", file, kept));
  return {};
}

/// The lab that the folder's progress.json names, in that edition.
Result<Lab> lab_of(const fs::path& folder, const Home& home) {
  const auto progress = read_progress(folder);
  if (!progress) return progress.error();
  const auto newest = read_lab(home.labs / progress->lab);
  if (!newest) return newest.error();
  return in_edition(*newest, progress->edition);
}

}  // namespace

std::string Built::text() const { return broken_rule.empty() ? errors : wrapped(broken_rule + ".", 80, 0) + "\n"; }

fs::path program_in(const fs::path& folder) { return folder / "build/lab"; }

Built build(const Lab& lab, const fs::path& folder, const Home& home, const Limits& limits) {
  if (std::string why = configure(folder, home, limits); !why.empty()) return {.errors = std::move(why)};
  // The compiler comes first: the rules would misread code that has mistakes.
  if (std::string why = compile(folder, limits); !why.empty()) return {.errors = std::move(why)};
  Result<std::string> broken = broken_source_rule(lab, folder, home, limits);
  if (broken && broken->empty()) broken = broken_object_rule(folder);
  if (!broken) return {.errors = broken.error().what + "\n"};
  return {.broken_rule = *std::move(broken)};
}

std::string build(const fs::path& folder, const Home& home, const Limits& limits) {
  const Result<Lab> lab = lab_of(folder, home);
  if (!lab) {
    const std::string why = configure(folder, home, limits);
    return why.empty() ? compile(folder, limits) : why;
  }
  return build(*lab, folder, home, limits).text();
}

Built build_solution(const Lab& lab, const fs::path& folder, const Home& home, const Limits& limits) {
  if (lab.kind != Kind::build) return {};
  if (!lab.language) return build(lab, folder, home, limits);
  return {.errors = with_short_paths(build_in_language(lab, folder, limits), folder)};
}

fs::path judge_in(const Lab& lab, const fs::path& folder) {
  std::error_code none;
  return lab.kind == Kind::build ? program_in(folder) : fs::read_symlink("/proc/self/exe", none);
}

std::string first_message(std::string_view output) {
  // Go begins with the name of the package, behind a #.
  while (output.starts_with("# ") && output.find('\n') != std::string_view::npos) output.remove_prefix(output.find('\n') + 1);
  return std::string(output.substr(0, output.find('\n')));
}

void warn_if_old() {
  std::error_code none;
  const fs::path program = fs::read_symlink("/proc/self/exe", none);
  const fs::path folder = program.parent_path().parent_path();
  if (program != program_in(folder) || !has_progress(folder)) return;
  const fs::file_time_type built = fs::last_write_time(program, none);
  for (const fs::directory_entry& file : fs::directory_iterator(folder, none)) {
    const bool code = file.path().extension() == ".hpp" || file.path().extension() == ".cpp";
    if (!code || file.last_write_time(none) <= built) continue;
    complain(fmt::format("{} has changed since this program was built. Build it first: simulate lab check",
                         file.path().filename().string()));
    return;
  }
}

bool restore_files(const Lab& lab, const fs::path& folder, Standing& progress) {
  for (const std::string& file : lab.files()) {
    if (lab.edits(file)) continue;
    const auto original = lab.content(file);
    if (!original) continue;
    const auto present = read_plain_text(folder / file);  // Git may have changed its line ends
    if (!present || *present != plain_text(*original)) {
      std::string why = set_aside(folder, file, present, progress);
      if (why.empty()) why = write_bytes((folder / file).string(), *original);
      if (!why.empty()) {
        complain(fmt::format("{}: cannot put the lab's file back: {}", file, why));
        return false;
      }
    }
    progress.record_given(file, *original);
  }
  return true;
}

bool restore_files(const Lab& lab, const fs::path& folder) {
  Standing without_record;
  return restore_files(lab, folder, without_record);
}

}  // namespace sim::cli::lab
