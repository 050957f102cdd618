#include "tools/lab/trouble.hpp"

#include <fmt/format.h>
#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <mutex>
#include <string_view>
#include <system_error>
#include <vector>

#include "tools/host/os/files.hpp"
#include "tools/lab/judge.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/program.hpp"
#include "tools/lab/toolchain.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kMegabyte = 1'000'000;

std::string not_installed(const Lab& lab, const std::string& command) {
  if (command.empty()) return {};
  return fmt::format("its language {} needs the command {}, which is not installed here", lab.language ? lab.language->name : "c++",
                     command);
}

std::string lack_of_space(const fs::path& folder, std::uintmax_t megabytes) {
  std::error_code error;
  const fs::space_info space = fs::space(folder, error);
  // Some file systems report no size.
  if (error || space.capacity == 0 || space.available >= megabytes * kMegabyte) return {};
  return fmt::format("{} has less than {} MB of free space", folder.string(), megabytes);
}

/// The shell waits for no part of a pipeline until it has started the last, so all count against a limit at once.
std::string lack_of_processes(std::size_t count) {
  std::string pipeline = ":";
  for (std::size_t i = 1; i < count; ++i) pipeline += "|:";
  // A child's input and output are files, which need not be where TMPDIR is.
  const Ended ended = run_child({"/bin/sh", "-c", pipeline}, "/", std::string(kMegabyte, ' '), {});
  if (ended.ok()) return {};
  return fmt::format("{} processes cannot be started: {}", count,
                     ended.errors.empty() ? ended.words() : first_message(ended.errors));
}

/// A version manager's shim is installed even if its interpreter is not.
std::string failure_of_interpreter(const Lab& lab, const fs::path& folder, const Limits& limits) {
  const auto skeleton = lab.content(lab.language->program);
  std::vector<std::string> command = skeleton ? shebang_of(*skeleton) : std::vector<std::string>();
  if (command.empty()) return {};
  command.emplace_back("/dev/null");
  const Ended ended = run_child(command, folder.string(), "", limits);
  if (ended.ok()) return {};
  return fmt::format("the interpreter of {} {}: {}", lab.language->program, ended.words(), first_message(ended.errors));
}

}  // namespace

std::string lack_of_tool(const Lab& lab) { return not_installed(lab, missing_tool(lab)); }

std::string lack_of_command(const Lab& lab, const fs::path& folder, const std::string& failure) {
  constexpr std::array<std::string_view, 3> not_started{"could not be started", "cannot be started", "exited with code 127"};
  const auto is_said = [&](std::string_view words) { return failure.find(words) != std::string::npos; };
  return std::ranges::any_of(not_started, is_said) ? not_installed(lab, missing_command(lab, folder)) : "";
}

std::string lack_of_resources(const Lab& lab) {
  const bool builds = lab.kind == Kind::build;
  const std::uintmax_t megabytes = builds ? 64 : 1;
  const TemporaryFolder temporary;
  if (temporary.path().empty()) return kNoTemporaryFolder;
  if (std::string why = lack_of_space(temporary.path().parent_path(), megabytes); !why.empty()) return why;
  // Only a write shows a quota.
  if (const std::string why = write_bytes((temporary.path() / "probe").string(), std::string(kMegabyte, ' ')); !why.empty())
    return "temporary files cannot be written: " + why;
  if (const char* home = std::getenv("HOME");
      builds && home != nullptr && access(home, W_OK) == 0) {  // compilers have caches there
    if (std::string why = lack_of_space(home, megabytes); !why.empty()) return why;
  }
  return lack_of_processes(lab.language ? 128 : 8);  // each node of a program is a process, and may have threads
}

std::string lack_of_threads(unsigned count) {
  std::mutex gate;  // keeps each thread alive until all are started
  const auto pass = [](void* mutex) -> void* {
    const std::lock_guard passing(*static_cast<std::mutex*>(mutex));
    return nullptr;
  };
  std::unique_lock closed(gate);
  std::vector<pthread_t> threads;
  int error = 0;
  while (error == 0 && threads.size() < count) {
    pthread_t thread{};
    error = pthread_create(&thread, nullptr, pass, &gate);
    if (error == 0) threads.push_back(thread);
  }
  closed.unlock();
  for (const pthread_t thread : threads) pthread_join(thread, nullptr);
  return error == 0 ? "" : "a thread cannot be started: " + std::generic_category().message(error);
}

std::string failure_of_skeleton(const Lab& lab, const Home& home, const Limits& for_build, const Limits& for_run) {
  const TemporaryFolder temporary;
  const fs::path& folder = temporary.path();
  if (folder.empty()) return kNoTemporaryFolder;
  for (const std::string& file : lab.files()) {
    const auto text = lab.content(file);
    if (const std::string why = text ? write_lab_file(folder / file, *text) : text.error().what; !why.empty())
      return fmt::format("{}: {}", file, why);
  }
  if (const Built built = build_solution(lab, folder, home, for_build); !built.errors.empty()) {
    // CMake needs several lines to say that it or the compiler is too old.
    std::string reason =
        lab.language ? first_message(built.errors) : built.errors.substr(0, built.errors.find_last_not_of('\n') + 1);
    std::ranges::replace(reason, '\n', ' ');
    return "the lab's own skeleton cannot be built here: " + reason;
  }
  const Limits limits = lab.language ? with_room_for_runtimes(for_run) : for_run;
  const Verdict verdict = ask(judge_in(lab, folder).string(), folder.string(), {}, limits);
  if (!verdict.solved) return "the lab's own skeleton cannot be run here: " + first_message(verdict.failure.happened);
  return lab.language ? failure_of_interpreter(lab, folder, limits) : "";
}

}  // namespace sim::cli::lab
