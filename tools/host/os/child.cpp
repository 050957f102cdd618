#include "tools/host/os/child.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <semaphore.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>
#include <mutex>
#include <set>
#include <thread>

#include "tools/host/os/ending.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/launcher.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli::lab {

namespace {

struct CloseFile {
  void operator()(std::FILE* file) const { static_cast<void>(std::fclose(file)); }
};
/// A file without a name. It is deleted when it is closed.
using Scratch = std::unique_ptr<std::FILE, CloseFile>;

Scratch scratch(const std::string& content = {}) {
  Scratch file(std::tmpfile());
  if (file == nullptr || fcntl(fileno(file.get()), F_SETFD, FD_CLOEXEC) != 0) return nullptr;
  if (std::fwrite(content.data(), 1, content.size(), file.get()) != content.size() || std::fflush(file.get()) != 0) return nullptr;
  std::rewind(file.get());
  return file;
}

std::string content_of(const Scratch& file) {
  std::string out;
  std::array<char, 1 << 16> part{};
  std::rewind(file.get());
  while (const std::size_t n = std::fread(part.data(), 1, part.size(), file.get())) out.append(part.data(), n);
  return out;
}

// ---- what must not outlive this program ----------------------------------------------------------------------------------

bool is_zombie(const std::filesystem::path& process) {
  std::string facts;
  std::getline(std::ifstream(process / "stat"), facts, '\0');
  const std::size_t name_end = facts.rfind(')');
  return name_end == std::string::npos || facts.compare(name_end, 3, ") Z") == 0;
}

/// The living processes in the session of a child.
std::vector<pid_t> family_of(pid_t child) {
  std::vector<pid_t> out;
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end; at.increment(error)) {
    const auto process = static_cast<pid_t>(std::strtol(at->path().filename().c_str(), nullptr, 10));
    if (process > 0 && getsid(process) == child && !is_zombie(at->path())) out.push_back(process);
  }
  return out;
}

/// Ends a child and all that it has started. SIGTERM comes first, so that a compiler deletes its temporary files.
void end_family(pid_t child) {
  constexpr int polite = 50;
  constexpr int most = 500;  // a process that hangs in the kernel cannot be ended
  for (int naps = 0; naps < most; ++naps) {
    const std::vector<pid_t> family = family_of(child);
    if (family.empty()) return;
    for (const pid_t process : family) {
      if (naps == 0 || naps >= polite) kill(process, naps == 0 ? SIGTERM : SIGKILL);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

void remove_folder(const std::filesystem::path& folder) {
  std::error_code error;
  for (int tries = 0; tries < 10; ++tries) {  // another thread may still write into it
    std::filesystem::remove_all(folder, error);
    if (!error) return;
  }
}

/// The children and the temporary folders. A signal handler can do little, so it wakes a thread that removes them. That thread
/// keeps the mutex: no other one starts anything more, or takes the end of its child for a result.
struct Belongings {
  std::mutex mutex;
  std::vector<pid_t> children;
  std::vector<std::filesystem::path> folders;
  std::atomic<int> users{0};  // of both, counted before they exist
  std::atomic<int> signal{0};
  sem_t signalled{};

  void clean_up_at_signal() {
    while (sem_wait(&signalled) != 0) {
    }
    mutex.lock();
    for (const pid_t child : children) end_family(child);
    for (const std::filesystem::path& folder : folders) remove_folder(folder);
    end_now(signal.load());
  }
};

Belongings& belongings() {
  static Belongings* const all = [] {
    static auto* const made = new Belongings;  // never deleted, because its thread never ends
    sem_init(&made->signalled, 0, 0);
    std::thread([] { made->clean_up_at_signal(); }).detach();
    offer_ending_to([](int signal) {
      if (made->users.load() == 0) return false;
      made->signal.store(signal);
      return sem_post(&made->signalled) == 0;
    });
    return made;
  }();
  return *all;
}

/// A use of the belongings is over. If a signal has come meanwhile, it never returns.
void leave(Belongings& all) {
  --all.users;
  while (all.signal.load() != 0) pause();
}

// ---- running -----------------------------------------------------------------------------------------------------------

/// A process may use this many times its processor time by the wall clock.
constexpr double kPatience = 10;
/// As a shell reports a program that it cannot start.
constexpr int kNotStarted = 127;

Spawn plan_of(const std::vector<std::string>& command, const std::string& folder, const Limits& limits) {
  const rlim_t seconds = static_cast<rlim_t>(limits.seconds) + 1;
  Spawn out{.arguments = command,
            .folder = folder,
            .family = Spawn::Family::session,  // a process group is not enough: ninja gives each compiler its own
            .dies_with_thread = true,
            .fixed_addresses = limits.fixed_addresses,
            .limits = {{.resource = RLIMIT_CPU, .soft = seconds, .hard = seconds + 1},  // SIGXCPU, and a second later SIGKILL
                       {.resource = RLIMIT_AS, .soft = limits.memory, .hard = limits.memory},
                       {.resource = RLIMIT_FSIZE, .soft = limits.file_size, .hard = limits.file_size},
                       {.resource = RLIMIT_CORE, .soft = 0, .hard = 0}}};
  if (!limits.environment) {
    const char* path = std::getenv("PATH");
    out.environment = std::vector{std::string("PATH=") + (path == nullptr ? "/usr/bin:/bin" : path)};
  }
  for (const std::string& variable : limits.variables) {
    if (!out.environment) out.environment = whole_environment();
    const std::string name = variable.substr(0, variable.find('=') + 1);
    std::erase_if(*out.environment, [&](const std::string& it) { return it.starts_with(name); });
    out.environment->push_back(variable);
  }
  return out;
}

/// Waits for the end of a child. When the time is up or at Ctrl-C, it kills the child and all processes that the child started.
/// Nothing: its end was not seen.
std::optional<int> wait_for(pid_t child, double seconds, bool& too_long) {
  const double until = wall_seconds() + seconds;
  std::optional<int> status;
  for (int naps = 0;; ++naps) {
    int seen = 0;
    const pid_t ended = waitpid(child, &seen, WNOHANG);
    if (ended == child) status = seen;
    if (ended != 0) break;
    too_long = wall_seconds() > until;
    if (too_long || Interrupt::requested()) {
      end_family(child);
      if (kill(child, SIGKILL) == 0) status = wait_for_end(child);
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(naps < 100 ? 1 : 10));
  }
  end_family(child);  // what it has left behind
  return status;
}

}  // namespace

std::string Ended::words() const {
  if (too_long) return "did not end in time, and used hardly any CPU time. If the computer is busy, try again";
  if (signal == SIGXCPU) return "used too much CPU time";
  if (signal == SIGXFSZ) return "wrote too much output";
  if (signal != 0) return fmt::format("crashed ({})", strsignal(signal));
  if (code == kNotStarted) return "could not be started";
  return fmt::format("stopped with exit code {}", code);
}

namespace {

Ended run_once(const std::vector<std::string>& command, const std::string& folder, const std::string& input, const Limits& limits) {
  const std::array<Scratch, 3> files{scratch(input), scratch(), scratch()};
  Ended out;
  if (files[0] == nullptr || files[1] == nullptr || files[2] == nullptr) {
    out.errors = "there is no room for temporary files";
    return out;
  }
  Spawn plan = plan_of(command, folder, limits);
  for (const Scratch& file : files) plan.descriptors.push_back(fileno(file.get()));
  Belongings& all = belongings();
  ++all.users;
  std::unique_lock lock(all.mutex);
  const Spawned started = spawn(plan);
  if (!started) {
    out.code = kNotStarted;
    out.errors = fmt::format("{}: {}\n", command.front(), started.why());
    lock.unlock();
    leave(all);
    return out;
  }
  const pid_t child = started.pid;
  all.children.push_back(child);
  lock.unlock();
  const std::optional<int> status = wait_for(child, limits.seconds * kPatience, out.too_long);
  lock.lock();
  std::erase(all.children, child);
  lock.unlock();
  leave(all);
  if (status && WIFEXITED(*status)) out.code = WEXITSTATUS(*status);
  if (status && WIFSIGNALED(*status)) out.signal = WTERMSIG(*status);
  out.out = content_of(files[1]);
  out.errors = content_of(files[2]);
  return out;
}

}  // namespace

Ended run_child(const std::vector<std::string>& command, const std::string& folder, const std::string& input,
                const Limits& limits) {
  if (!limits.loads_modules || !home_is_build_tree()) return run_once(command, folder, input, limits);
  Limits asking = limits;
  asking.variables.push_back(std::string(kParentBuilds) + "=1");
  std::set<std::string> built;
  while (true) {
    Ended ended = run_once(command, folder, input, asking);
    const std::string target = wanted_target(ended.errors);
    if (ended.ok() || target.empty() || !built.insert(target).second || !build_for_child(target)) return ended;
  }
}

TemporaryFolder::TemporaryFolder() {
  Belongings& all = belongings();
  ++all.users;
  const std::lock_guard lock(all.mutex);
  std::error_code error;
  std::string name = (std::filesystem::temp_directory_path(error) / "faultline-").string() + std::string(6, 'X');
  if (error || mkdtemp(name.data()) == nullptr) return;
  path_ = std::filesystem::absolute(name, error);
  all.folders.push_back(path_);
}

TemporaryFolder::~TemporaryFolder() {
  Belongings& all = belongings();
  if (!path_.empty()) {
    remove_folder(path_);
    const std::lock_guard lock(all.mutex);
    std::erase(all.folders, path_);
  }
  leave(all);
}

}  // namespace sim::cli::lab
