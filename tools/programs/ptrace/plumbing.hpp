// What both kinds of guests need: descriptors, the plan of its start, and output as lines.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/ptrace/guest.hpp"

namespace sim::guest {

inline constexpr std::int64_t kMicrosecond = 1'000;
inline constexpr std::int64_t kMillisecond = 1'000'000;
inline constexpr std::int64_t kSecond = 1'000'000'000;

/// A new child has all descriptors of this process for a moment, so a pipe that another thread's guest closes would not end yet.
/// A birth holds this lock alone, and closing a descriptor shares it.
std::shared_mutex& births();

/// Owns a file descriptor.
class Fd {
 public:
  Fd() = default;
  explicit Fd(long fd) : fd_(static_cast<int>(fd)) {}
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Fd();
  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }

 private:
  int fd_ = -1;
};

/// Both ends are closed by exec, and are none of 0, 1 and 2. If there are too many open files, they are empty.
struct Pipe {
  Pipe();
  Fd reader;
  Fd writer;
};

/// The stdin of a guest. The reading end stays open here too, so that a write never raises SIGPIPE.
class Input {
 public:
  Input();
  int reader() const { return pipe_.reader.get(); }
  void add(std::string_view text) { backlog_ += text; }
  /// Writes as much as the pipe takes. False: there was nothing to write.
  bool flush();

 private:
  Pipe pipe_;
  std::string backlog_;
};

/// Splits a stream into lines.
class Lines {
 public:
  /// False: the stream is flooded.
  bool add(std::string_view bytes, std::int64_t now, std::vector<std::string>& lines);
  /// Adds the last line if it has no line break.
  void close(std::vector<std::string>& lines);

 private:
  std::string partial_;
  std::int64_t second_ = 0;
  std::size_t bytes_ = 0;  // in that second
};

/// The arguments and the environment of a guest. The environment has only what runtimes need: with the variables of a terminal
/// session, a replay would have other addresses.
cli::Spawn plan_of(const Command& command);

/// The same as the two lists of execve.
class Words {
 public:
  explicit Words(const Command& command);
  Words(const Words&) = delete;
  Words& operator=(const Words&) = delete;
  char* const* arguments() const { return arguments_.data(); }
  char* const* environment() const { return environment_.data(); }

 private:
  cli::Spawn plan_;
  std::vector<char*> arguments_;
  std::vector<char*> environment_;
};

/// Ends of a guest, as in Step::end.
std::string end_by_status(int wait_status);
std::string end_by_errno(const Command& command, int error);
std::string end_by_failed_start(const Command& command, const cli::Spawned& start);
std::string end_by_lost_track(int error);
std::string end_by_flood(std::string_view stream);
std::string end_by_loop(std::uint32_t cpu_seconds);

/// The processor time of a process, in nanoseconds; 0 if it is gone.
std::int64_t cpu_time_of(pid_t process);

/// The two kinds of guests. The first is nullptr if it cannot be had here, and then `why_not` has the reason.
std::unique_ptr<Guest> start_traced(const Command& command, std::uint64_t seed, std::string& why_not);
std::unique_ptr<Guest> start_piped(const Command& command, std::string why);

}  // namespace sim::guest
