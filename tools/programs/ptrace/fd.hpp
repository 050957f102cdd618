// Descriptors of this process.
#pragma once

#include <shared_mutex>
#include <string>
#include <utility>

namespace sim::guest {

/// A new child has all descriptors of this process for a moment, so a pipe that another thread's guest closes would not end yet.
/// A birth holds this lock alone, and closing a descriptor shares it.
std::shared_mutex& births();

/// Where this process has its /proc, with a final slash. Only a PidNamespace changes it.
std::string& own_proc();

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
  /// A name by which this process can open the file again.
  std::string proc_path() const { return own_proc() + "self/fd/" + std::to_string(fd_); }

 private:
  int fd_ = -1;
};

/// Both ends are closed by exec, and are none of 0, 1 and 2. If there are too many open files, they are empty.
struct Pipe {
  Pipe();
  Fd reader;
  Fd writer;
};

}  // namespace sim::guest

namespace sim::kernel {

using guest::Fd;
using guest::Pipe;

/// All of a small file, as those of /proc. Empty if it cannot be read.
std::string read_text(const std::string& path);
/// The target of a symbolic link. Empty if it is none.
std::string read_link(const std::string& path);
/// The same for a link that was opened with O_PATH and O_NOFOLLOW.
std::string read_link(const Fd& link);
/// "/proc/ID/NAME", of a process or a thread, by the id that this process knows.
std::string path_in_proc(long id, const std::string& name);
/// The same as a guest would name it, by the id in its own namespace.
std::string path_in_guest_proc(long vpid, const std::string& name);

}  // namespace sim::kernel
