// Spawn: the one way to start a process. A child gets the descriptors that are named for it, and no others.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace sim::cli {

/// A soft and a hard limit. Either is lowered to the hard limit of this process, which a child could not exceed.
struct ResourceLimit {
  int resource = 0;
  rlim_t soft = 0;
  std::optional<rlim_t> hard{};  ///< nothing: it stays
};

struct Spawn {
  /// In `descriptors`: /dev/null.
  static constexpr int kNull = -1;
  /// What a child that cannot execute its program passes to exit(2). A seccomp filter can let this one call pass.
  static constexpr int kExecFailed = 0x7f7f7f7f;

  enum class Family : unsigned char {
    shared,   ///< it gets the terminal's signals, and ignores those that this process ignores
    group,    ///< it leads a process group, or joins `group`; all signals have their default actions
    session,  ///< it leads a session; all signals have their default actions
  };

  /// The first is the program. Without a slash, it is looked for in PATH.
  std::vector<std::string> arguments{};
  std::optional<std::vector<std::string>> environment{};  ///< "NAME=value". Nothing: that of this process
  std::string folder{};                                   ///< empty: that of this process
  /// They become its 0, 1, 2, ... Empty: it shares the standard three with this process.
  std::vector<int> descriptors{};
  /// For a wrapper, whose caller may have meant descriptors for the child: the job server of make, or /dev/fd/63.
  bool keeps_inherited = false;
  Family family = Family::shared;
  pid_t group = 0;
  bool dies_with_thread = false;  ///< it is killed when the thread that started it ends
  bool fixed_addresses = false;   ///< no address randomisation, where the system allows that
  std::vector<ResourceLimit> limits{};
  /// Runs in the child just before exec, in the memory of this process: only raw system calls, and no sanitizer. It returns the
  /// name of a call that failed, with errno set, or nullptr.
  const char* (*before_exec)(const void* context) = nullptr;
  const void* context = nullptr;
};

struct Spawned {
  pid_t pid = 0;            ///< 0: it could not be started, and nothing is left to wait for
  const char* failed = "";  ///< then the system call that failed, such as "execve"
  int error = 0;            ///< and its errno
  bool fixed_addresses = false;

  explicit operator bool() const { return pid != 0; }
  /// "No such file or directory". A call other than execve is named: "chdir: Permission denied".
  std::string why() const;
};

/// Returns when the child has executed its program, or has failed to. Any thread may call it.
[[nodiscard]] Spawned spawn(const Spawn& plan);

/// Waits for the end of a child, and returns its status as waitpid gives it. Nothing: there is no such child.
std::optional<int> wait_for_end(pid_t child);

}  // namespace sim::cli
