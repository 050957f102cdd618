#include "tools/parallel/cc/calls.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <set>
#include <thread>

#include "tools/host/os/exit.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli::cc {

namespace {

constexpr const char* kCallerVariable = "FAULTLINE_CALLS_COMPILER";

/// gcc does not pass a signal on to cc1plus or ld. When it ends they become children of this process, and get the signal then.
void end_descendants(pid_t compiler, int signal) {
  constexpr int kPoliteNaps = 100;
  constexpr int kMostNaps = 500;  // a process that hangs in the kernel cannot be ended
  std::set<pid_t> told{compiler};
  kill(compiler, signal);
  for (int naps = 0; naps < kMostNaps; ++naps) {
    if (waitpid(-1, nullptr, WNOHANG) < 0) return;
    std::ifstream children(fmt::format("/proc/self/task/{}/children", getpid()));
    for (pid_t child = 0; children >> child;) {
      if (told.insert(child).second) kill(child, signal);
      if (naps >= kPoliteNaps) kill(child, SIGKILL);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace

bool called_as_compiler() { return std::getenv(kCallerVariable) != nullptr; }

CompilerCalls::CompilerCalls() {
  std::signal(SIGCHLD, SIG_DFL);  // if the caller has it ignored, the kernel would keep no exit status
  sigemptyset(&awaited_);
  sigaddset(&awaited_, SIGCHLD);
  for (const int signal : {SIGHUP, SIGINT, SIGQUIT, SIGTERM}) {
    struct sigaction action {};
    sigaction(signal, nullptr, &action);
    if (action.sa_handler != SIG_IGN) sigaddset(&awaited_, signal);
  }
  pthread_sigmask(SIG_BLOCK, &awaited_, &blocked_before_);
  prctl(PR_SET_CHILD_SUBREAPER, 1);  // where it is refused, only the compiler itself is ended
  setenv(kCallerVariable, "1", 1);
}

CompilerCalls::~CompilerCalls() {
  unsetenv(kCallerVariable);
  if (ending_ != 0) {
    std::signal(ending_, SIG_DFL);
    std::raise(ending_);
  }
  pthread_sigmask(SIG_SETMASK, &blocked_before_, nullptr);
}

int CompilerCalls::call(const Words& command) {
  const Spawned compiler = spawn({.arguments = command, .keeps_inherited = true, .dies_with_thread = true});
  if (!compiler) {
    complain(fmt::format("cannot start the compiler {}: {}. FAULTLINE_CC, FAULTLINE_CXX and FAULTLINE_FC name another", command[0],
                         compiler.why()));
    return static_cast<int>(Exit::usage);
  }
  int status = 0;
  while (waitpid(compiler.pid, &status, WNOHANG) == 0) {
    const int signal = sigwaitinfo(&awaited_, nullptr);
    if (signal < 0 || signal == SIGCHLD) continue;
    ending_ = signal;
    end_descendants(compiler.pid, signal);
    return 128 + signal;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace sim::cli::cc
