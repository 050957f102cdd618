#include "tools/programs/guest/plumbing.hpp"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <map>
#include <mutex>
#include <system_error>

#include "tools/host/os/inherited.hpp"
#include "tools/host/os/spawn.hpp"

namespace sim::guest {

namespace {

void prepare_this_process() {
  // Each guest needs several descriptors, and a sweep has a cluster in each thread.
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
  }
  // The children of a start script must not stay as zombies where process 1 reaps none, as in many containers.
  prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
}

}  // namespace

cli::Spawn plan_of(const Command& command) {
  std::error_code none;
  cli::Spawn out{.arguments = {std::filesystem::absolute(command.program, none).lexically_normal().string()}};
  out.arguments.insert(out.arguments.end(), command.arguments.begin(), command.arguments.end());
  // A first run that leaves compiled files would differ from the second. A traced guest sees one processor, and many programs on
  // tokio block one of its workers.
  std::map<std::string, std::string> variables{
      {"LANG", "C.UTF-8"}, {"TZ", "UTC"}, {"PYTHONDONTWRITEBYTECODE", "1"}, {"TOKIO_WORKER_THREADS", "4"}};
  if (!command.diagnostics) variables["DOTNET_EnableDiagnostics"] = "0";
  for (const auto& [name, value] : cli::inherited_variables(command.variables)) variables[name] = value;
  out.environment.emplace();
  for (const auto& [name, value] : variables) out.environment->push_back(std::string(name).append("=").append(value));
  return out;
}

Words::Words(const Command& command) : plan_(plan_of(command)) {
  for (std::string& argument : plan_.arguments) arguments_.push_back(argument.data());
  arguments_.push_back(nullptr);
  for (std::string& variable : *plan_.environment) environment_.push_back(variable.data());
  environment_.push_back(nullptr);
}

std::string end_by_errno(const Command& command, int error) {
  std::error_code none;
  std::string why = std::generic_category().message(error);
  if (error == ENOENT && std::filesystem::exists(command.program, none)) why = "the interpreter in its first line is missing";
  if (error == ENOEXEC) why = "it is no program. A script needs a first line such as #!/usr/bin/env python3";
  if (error == EACCES) why = "it is not executable (chmod +x)";
  return "cannot be started: " + command.program + ": " + why;
}

std::string end_by_failed_start(const Command& command, const cli::Spawned& start) {
  if (std::string_view(start.failed) == "execve") return end_by_errno(command, start.error);
  return "cannot be started: " + command.program + ": " + start.why();
}

std::string clipped(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return std::string(text);
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xC0U) == 0x80U) --max_bytes;  // not within a character
  return std::string(text.substr(0, max_bytes)) + "...";
}

std::unique_ptr<Guest> start(const Command& command, std::uint64_t seed) {
  static std::once_flag once;
  std::call_once(once, prepare_this_process);
  std::string why = "that was asked for";
  std::unique_ptr<Guest> traced = command.real_time ? nullptr : start_traced(command, seed, why);
  return traced ? std::move(traced) : start_piped(command, std::move(why));
}

}  // namespace sim::guest
