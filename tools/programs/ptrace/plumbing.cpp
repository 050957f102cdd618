#include "tools/programs/ptrace/plumbing.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <map>
#include <mutex>
#include <system_error>

#include "tools/host/os/spawn.hpp"

namespace sim::guest {

namespace {

constexpr std::size_t kMostBytes = std::size_t{64} << 20U;
constexpr std::size_t kLeastLine = 128;  // a shorter line counts as this, so that a flood of them ends soon

bool is_for_runtimes(std::string_view name) {
  constexpr std::array<std::string_view, 10> names{"PATH",   "HOME",   "USER",    "TMPDIR",  "LD_LIBRARY_PATH",
                                                   "GOPATH", "GOROOT", "GOCACHE", "GODEBUG", "CLASSPATH"};
  constexpr std::array<std::string_view, 15> prefixes{"PYTHON", "PYENV_", "VIRTUAL_ENV", "CONDA_PREFIX", "NODE_",
                                                      "NVM_",   "JAVA_",  "RUBY",        "RBENV_",       "GEM_",
                                                      "RUST",   "CARGO_", "DOTNET_",     "ASDF_",        "ERL_"};
  return std::find(names.begin(), names.end(), name) != names.end() ||
         std::any_of(prefixes.begin(), prefixes.end(), [&](std::string_view prefix) { return name.starts_with(prefix); });
}

Fd above_standard(int fd) {
  Fd own(fd);
  return fd < 0 || fd > 2 ? std::move(own) : Fd(fcntl(fd, F_DUPFD_CLOEXEC, 3));
}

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

std::shared_mutex& births() {
  static std::shared_mutex lock;
  return lock;
}

Fd::~Fd() {
  if (fd_ < 0) return;
  const std::shared_lock lock(births());
  close(fd_);
}

Pipe::Pipe() {
  std::array<int, 2> ends{-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return;
  reader = above_standard(ends[0]);
  writer = above_standard(ends[1]);
}

Input::Input() { fcntl(pipe_.writer.get(), F_SETFL, O_NONBLOCK); }

bool Input::flush() {
  if (backlog_.empty()) return false;
  const ssize_t written = write(pipe_.writer.get(), backlog_.data(), backlog_.size());
  if (written > 0) backlog_.erase(0, static_cast<std::size_t>(written));
  return true;
}

bool Lines::add(std::string_view bytes, std::int64_t now, std::vector<std::string>& lines) {
  if (std::exchange(second_, now / kSecond) != now / kSecond) bytes_ = partial_.size();
  bytes_ += bytes.size();
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos; bytes.remove_prefix(end + 1)) {
    bytes_ += kLeastLine - std::min(end, kLeastLine);
    if (bytes_ > kMostBytes) return false;
    partial_ += bytes.substr(0, end);
    lines.push_back(std::exchange(partial_, {}));
  }
  partial_ += bytes;
  return bytes_ <= kMostBytes;
}

void Lines::close(std::vector<std::string>& lines) {
  if (!partial_.empty()) lines.push_back(std::exchange(partial_, {}));
}

cli::Spawn plan_of(const Command& command) {
  std::error_code none;
  cli::Spawn out{.arguments = {std::filesystem::absolute(command.program, none).lexically_normal().string()}};
  out.arguments.insert(out.arguments.end(), command.arguments.begin(), command.arguments.end());
  // A first run that leaves compiled files would differ from the second. A traced guest sees one processor, and many programs on
  // tokio block one of its workers.
  std::map<std::string, std::string> variables{
      {"LANG", "C.UTF-8"}, {"TZ", "UTC"}, {"PYTHONDONTWRITEBYTECODE", "1"}, {"TOKIO_WORKER_THREADS", "4"}};
  if (!command.diagnostics) variables["DOTNET_EnableDiagnostics"] = "0";
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::string name(text.substr(0, text.find('=')));
    const bool asked = std::find(command.variables.begin(), command.variables.end(), name) != command.variables.end();
    if (name.size() < text.size() && (asked || is_for_runtimes(name))) variables[name] = text.substr(name.size() + 1);
  }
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

std::string end_by_status(int wait_status) {
  if (WIFEXITED(wait_status)) return "exited with code " + std::to_string(WEXITSTATUS(wait_status));
  return "was ended by signal " + std::to_string(WTERMSIG(wait_status)) + " (" + strsignal(WTERMSIG(wait_status)) + ")";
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

std::string end_by_lost_track(int error) {
  return "cannot be traced any further: " + std::generic_category().message(error) +
         (error == EMFILE ? " (raise `ulimit -n`)" : "");
}

std::string end_by_flood(std::string_view stream) {
  return "floods its " + std::string(stream) + ": it wrote 64 MiB, or half a million lines, within a second";
}

std::string end_by_loop(std::uint32_t cpu_seconds) {
  return "loops: it computed for " + std::to_string(cpu_seconds) + " s of processor time without waiting for input or time";
}

std::int64_t cpu_time_of(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &used) != 0) return 0;
  return used.tv_sec * kSecond + used.tv_nsec;
}

#ifndef __x86_64__
std::unique_ptr<Guest> start_traced(const Command&, std::uint64_t, std::string& why_not) {
  why_not = "programs are traced only on x86-64";
  return nullptr;
}
#endif

std::unique_ptr<Guest> start(const Command& command, std::uint64_t seed) {
  static std::once_flag once;
  std::call_once(once, prepare_this_process);
  std::string why = "that was asked for";
  std::unique_ptr<Guest> traced = command.real_time ? nullptr : start_traced(command, seed, why);
  return traced ? std::move(traced) : start_piped(command, std::move(why));
}

}  // namespace sim::guest
