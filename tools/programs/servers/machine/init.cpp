// faultline-init PROGRAM [ARGUMENT...]: process 1 of a container with `init`, in place of Docker's tini. It passes signals on to
// the program, reaps orphans, and exits as the program has. It runs in any image, so it has no C library.
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdint>

#include "tools/host/os/processor/bare.hpp"

namespace {

using sim::processor::system_call;

constexpr int kNotFound = 127;
constexpr int kNotExecutable = 126;
constexpr int kKilledBySignal = 128;

[[noreturn]] void exit_with(long code) {
  while (true) system_call(SYS_exit_group, code);
}

void block_signals(std::uint64_t signals) { system_call(SYS_rt_sigprocmask, long{SIG_SETMASK}, &signals, 0L, sizeof signals); }

long length_until(const char* text, char end) {
  long length = 0;
  while (text[length] != '\0' && text[length] != end) ++length;
  return length;
}

void complain(const char* text) { system_call(SYS_write, 2L, text, length_until(text, '\0')); }

const char* search_path_in(char** environment) {
  constexpr long kNameBytes = 5;
  for (; *environment != nullptr; ++environment) {
    long same = 0;
    while (same < kNameBytes && (*environment)[same] == "PATH="[same]) ++same;
    if (same == kNameBytes) return *environment + kNameBytes;
  }
  return "/usr/bin:/bin";
}

/// As execvp. Returns the negative errno.
long execute(char** arguments, char** environment) {
  const char* const name = arguments[0];
  const long name_bytes = length_until(name, '\0');
  if (length_until(name, '/') < name_bytes) return system_call(SYS_execve, name, arguments, environment);
  long error = -ENOENT;
  const char* folder = search_path_in(environment);
  while (true) {
    const long folder_bytes = length_until(folder, ':');
    static char path[PATH_MAX];  // a compiler may fill a local one with memset
    if (folder_bytes + name_bytes + 1 >= PATH_MAX) return -ENAMETOOLONG;
    for (long i = 0; i < folder_bytes; ++i) path[i] = folder[i];
    path[folder_bytes] = '/';
    for (long i = 0; i <= name_bytes; ++i) path[folder_bytes + 1 + i] = name[i];
    if (system_call(SYS_execve, +path, arguments, environment) == -EACCES) error = -EACCES;
    if (folder[folder_bytes] == '\0') return error;
    folder += folder_bytes + 1;
  }
}

[[noreturn]] void become_program(char** arguments, char** environment) {
  system_call(SYS_setpgid);
  block_signals(0);
  const long error = execute(arguments, environment);
  complain("init: cannot execute ");
  complain(arguments[0]);
  complain("\n");
  exit_with(error == -ENOENT ? kNotFound : kNotExecutable);
}

void reap_children(long program) {
  int status = 0;
  for (long child = 0; (child = system_call(SYS_wait4, -1L, &status, long{WNOHANG})) > 0;) {
    if (child == program) exit_with(WIFEXITED(status) ? WEXITSTATUS(status) : kKilledBySignal + WTERMSIG(status));
  }
}

}  // namespace

void faultline_start(long* stack) {
  char** const arguments = reinterpret_cast<char**>(stack + 1);
  const std::uint64_t all = ~std::uint64_t{0};
  block_signals(all);
  const long program = system_call(SYS_clone, SIGCHLD);
  if (program < 0) exit_with(1);
  if (program == 0) become_program(arguments + 1, arguments + stack[0] + 1);
  while (true) {
    const long signal = system_call(SYS_rt_sigtimedwait, &all, 0L, 0L, sizeof all);
    if (signal > 0 && signal != SIGCHLD) system_call(SYS_kill, program, signal);
    reap_children(program);
  }
}
