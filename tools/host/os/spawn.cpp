// The child runs in the memory of this process until exec, as after vfork, but on a stack of its own. A fork would copy the page
// tables for each node of a cluster, and posix_spawn can set neither limits nor a tracer.
#include "tools/host/os/spawn.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <system_error>

// Neither the C library nor a sanitizer must notice the child: they would take it for the thread whose memory it uses.
#define IN_CHILD __attribute__((no_sanitize("address", "thread", "undefined")))

namespace sim::cli {

namespace {

constexpr std::size_t kChildStackBytes = std::size_t{64} << 10U;

/// A limit as prlimit64 takes it.
struct RawLimit {
  long resource;
  std::uint64_t values[2];
};

/// All that the child reads and writes. It has only plain members, because the child calls no function of a library.
struct Launch {
  const char* program;
  char* const* arguments;
  char* const* environment;
  const char* folder;  // nullptr: it stays
  int* descriptors;
  long descriptor_count;
  long most_descriptors;
  const RawLimit* limits;
  std::size_t limit_count;
  const Spawn* plan;
  pid_t parent;
  const char* volatile failed;
  volatile int error;
  volatile bool fixed_addresses;
};

// Each of these steps returns the name of the system call that failed, or nullptr.

IN_CHILD const char* reset_signals(bool keep_ignored) {
  // The kernel's sigaction. It begins with the handler on x86-64, aarch64 and s390x, and all zeros mean the default action.
  struct RawAction {
    std::uintptr_t handler;
    std::uint64_t rest[3];
  };
  constexpr std::uintptr_t kIgnored = 1;
  const RawAction usual{0, {0, 0, 0}};
  const std::uint64_t no_signals = 0;
  for (long signal = 1; signal < NSIG; ++signal) {
    if (signal == SIGKILL || signal == SIGSTOP) continue;
    RawAction before{0, {0, 0, 0}};
    if (keep_ignored && syscall(SYS_rt_sigaction, signal, 0L, &before, sizeof no_signals) != 0) return "rt_sigaction";
    if (before.handler == kIgnored) continue;
    // valgrind and qemu keep some signals for themselves, and answer EINVAL.
    if (syscall(SYS_rt_sigaction, signal, &usual, 0L, sizeof no_signals) != 0 && errno != EINVAL) return "rt_sigaction";
  }
  if (syscall(SYS_rt_sigprocmask, long{SIG_SETMASK}, &no_signals, 0L, sizeof no_signals) != 0) return "rt_sigprocmask";
  return nullptr;
}

IN_CHILD const char* join_family(const Launch& launch) {
  const Spawn& plan = *launch.plan;
  if (plan.family == Spawn::Family::session && syscall(SYS_setsid) < 0) return "setsid";
  if (plan.family == Spawn::Family::group && syscall(SYS_setpgid, 0L, long{plan.group}) != 0) return "setpgid";
  if (!plan.dies_with_thread) return nullptr;
  if (syscall(SYS_prctl, long{PR_SET_PDEATHSIG}, long{SIGKILL}) != 0) return "prctl";
  // If the parent has died before that call, the signal will never come.
  if (syscall(SYS_getppid) != launch.parent) return "getppid";
  return nullptr;
}

IN_CHILD const char* place_descriptors(const Launch& launch) {
  const long count = launch.descriptor_count;
  // First all move above the child's numbers, so that no dup3 replaces the source of a later one.
  for (long i = 0; i < count; ++i) {
    long source = launch.descriptors[i];
    if (source == Spawn::kNull) {
      source = syscall(SYS_openat, long{AT_FDCWD}, "/dev/null", long{O_RDWR | O_CLOEXEC});
      if (source < 0) return "open";
    }
    launch.descriptors[i] = static_cast<int>(syscall(SYS_fcntl, source, long{F_DUPFD_CLOEXEC}, count));
    if (launch.descriptors[i] < 0) return "fcntl";
  }
  for (long i = 0; i < count; ++i) {
    if (syscall(SYS_dup3, long{launch.descriptors[i]}, i, 0L) < 0) return "dup3";
  }
  return nullptr;
}

IN_CHILD void close_other_descriptors(const Launch& launch) {
  const long first = launch.descriptor_count == 0 ? 3 : launch.descriptor_count;
  if (syscall(SYS_close_range, first, long{~0U}, 0L) == 0) return;
  // Linux has that call since 5.9, and some containers refuse it. Most of these are not open, and close frees one even if it fails.
  for (long descriptor = first; descriptor < launch.most_descriptors; ++descriptor) syscall(SYS_close, descriptor);
}

IN_CHILD const char* execute(Launch& launch) {
  const Spawn& plan = *launch.plan;
  if (const char* failed = join_family(launch)) return failed;
  if (const char* failed = reset_signals(plan.family == Spawn::Family::shared)) return failed;
  if (const char* failed = place_descriptors(launch)) return failed;
  if (!plan.keeps_inherited) close_other_descriptors(launch);
  if (launch.folder != nullptr && syscall(SYS_chdir, launch.folder) != 0) return "chdir";
  // Containers often refuse this. The caller learns of it, and the program runs all the same.
  if (plan.fixed_addresses) launch.fixed_addresses = syscall(SYS_personality, long{ADDR_NO_RANDOMIZE}) >= 0;
  for (std::size_t i = 0; i < launch.limit_count; ++i) {
    if (syscall(SYS_prlimit64, 0L, launch.limits[i].resource, launch.limits[i].values, 0L) != 0) return "prlimit";
  }
  if (plan.before_exec != nullptr) {
    if (const char* failed = plan.before_exec(plan.context)) return failed;
  }
  syscall(SYS_execve, launch.program, launch.arguments, launch.environment);
  return "execve";
}

IN_CHILD int child_main(void* argument) {
  Launch& launch = *static_cast<Launch*>(argument);
  launch.failed = execute(launch);
  launch.error = errno;
  return Spawn::kExecFailed;
}

Spawned failure_of(const char* call, int error) { return {.pid = 0, .failed = call, .error = error}; }

/// The file that a shell would run for this name. Empty: there is none.
std::string find_program(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  const char* variable = std::getenv("PATH");
  const std::string_view path = variable == nullptr ? "/usr/bin:/bin" : variable;
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find(':', begin), path.size());
    std::string file(end == begin ? "." : path.substr(begin, end - begin));
    file.append("/").append(name);
    struct stat facts {};
    if (stat(file.c_str(), &facts) == 0 && S_ISREG(facts.st_mode) && access(file.c_str(), X_OK) == 0) return file;
    begin = end + 1;
  }
  return {};
}

/// As execve takes them. It changes none.
std::vector<char*> pointers_to(const std::vector<std::string>& words) {
  std::vector<char*> out;
  out.reserve(words.size() + 1);
  for (const std::string& word : words) out.push_back(const_cast<char*>(word.c_str()));
  out.push_back(nullptr);
  return out;
}

Spawned clone_child(Launch& launch) {
  const auto stack = std::make_unique_for_overwrite<char[]>(kChildStackBytes);
  // No handler of this process may run in the child. It unblocks the signals after it has reset them.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  if (const int error = pthread_sigmask(SIG_SETMASK, &all, &before); error != 0) return failure_of("sigprocmask", error);
  const pid_t child = clone(child_main, stack.get() + kChildStackBytes, CLONE_VM | CLONE_VFORK | SIGCHLD, &launch);
  const int clone_error = errno;
  [[maybe_unused]] const int restored = pthread_sigmask(SIG_SETMASK, &before, nullptr);
  assert(restored == 0);  // it fails only for a wrong first argument
  if (child < 0) return failure_of("clone", clone_error);
  if (launch.failed == nullptr) return {.pid = child, .fixed_addresses = launch.fixed_addresses};
  wait_for_end(child);
  return failure_of(launch.failed, launch.error);
}

}  // namespace

std::string Spawned::why() const {
  const std::string message = std::generic_category().message(error);
  return std::string_view(failed) == "execve" ? message : failed + (": " + message);
}

Spawned spawn(const Spawn& plan) {
  assert(!plan.arguments.empty());
  assert(plan.descriptors.empty() || plan.descriptors.size() >= 3);
  const std::string program = find_program(plan.arguments.front());
  if (program.empty()) return failure_of("execve", ENOENT);
  std::vector<RawLimit> limits;
  for (const ResourceLimit& wanted : plan.limits) {
    rlimit own{};
    if (getrlimit(wanted.resource, &own) != 0) return failure_of("getrlimit", errno);
    const rlim_t hard = std::min(wanted.hard.value_or(own.rlim_max), own.rlim_max);
    limits.push_back({wanted.resource, {std::min(wanted.soft, hard), hard}});
  }
  const std::vector<char*> arguments = pointers_to(plan.arguments);
  const std::vector<char*> environment = plan.environment ? pointers_to(*plan.environment) : std::vector<char*>();
  std::vector<int> descriptors = plan.descriptors;
  Launch launch{.program = program.c_str(),
                .arguments = arguments.data(),
                .environment = plan.environment ? environment.data() : environ,
                .folder = plan.folder.empty() ? nullptr : plan.folder.c_str(),
                .descriptors = descriptors.data(),
                .descriptor_count = std::ssize(descriptors),
                .most_descriptors = sysconf(_SC_OPEN_MAX),
                .limits = limits.data(),
                .limit_count = limits.size(),
                .plan = &plan,
                .parent = getpid(),
                .failed = nullptr,
                .error = 0,
                .fixed_addresses = false};
  return clone_child(launch);
}

std::optional<int> wait_for_end(pid_t child) {
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return std::nullopt;
  }
  return status;
}

}  // namespace sim::cli

#undef IN_CHILD
