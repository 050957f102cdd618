// Descriptors: what the descriptors of a guest's processes are. The kernel keeps them, and this process looks at copies.
#pragma once

#include <sys/stat.h>

#include <compare>
#include <map>
#include <optional>
#include <span>

#include "tools/programs/linux/console.hpp"

namespace sim::kernel {

struct FileId {
  dev_t device = 0;
  ino_t inode = 0;

  static FileId of(const struct stat& status) { return {status.st_dev, status.st_ino}; }
  static FileId of(int fd);
  friend auto operator<=>(const FileId&, const FileId&) = default;
};

enum class FileKind : std::uint8_t {
  closed,
  plain,   ///< a file, a folder or a device like /dev/null: no call waits, and the kernel's answer repeats
  stream,  ///< a pipe, a Unix socket, an event counter or a terminal: the kernel's, but a call may wait
  random,
  input,  ///< these three are the Console
  output,
  errors,
  timer,  ///< these two really are pipes, which hold a byte while they are readable
  signals,
  socket,   ///< of a host's network. It really is a Unix socket
  volume,   ///< a regular file on a host's disk
  proc,     ///< a regular file in a host's /proc
  report,   ///< a regular file whose writes go to the owner of the host, and are not stored
  control,  ///< the same, but the owner decides when a write returns
};

struct OpenFile {
  FileKind kind = FileKind::closed;
  int fd = -1;  ///< the same open file in this process
  Fd copy{};    ///< owns `fd`, unless the Console or `kept_copy` does
  std::shared_ptr<const Fd> kept_copy{};
  struct stat status {};

  FileId id() const { return FileId::of(status); }
  /// As F_GETFL gives them.
  int flags() const;
};

/// While it exists, calls on that open file do not wait. Nobody else runs meanwhile, so nobody notices.
class Nonblocking {
 public:
  explicit Nonblocking(const OpenFile& file);
  Nonblocking(const Nonblocking&) = delete;
  Nonblocking& operator=(const Nonblocking&) = delete;
  ~Nonblocking();

 private:
  int fd_;
  int flags_;
};

/// The writing end of a pipe that stands for a timerfd or a signalfd.
class Doorbell {
 public:
  Doorbell() = default;
  explicit Doorbell(Fd writer) : writer_(std::move(writer)) {}

  void ring();
  /// `reader` is a copy of the program's end.
  void silence(int reader);
  bool is_ringing() const { return is_ringing_; }
  /// Whether the programs have closed their end.
  bool is_abandoned() const;

 private:
  Fd writer_;
  bool is_ringing_ = false;
};

class Descriptors {
 public:
  /// To close a lower descriptor is a stop. Some programs close all possible numbers before each exec.
  static constexpr unsigned kKeptBelow = 128;

  /// `console` is null for a host.
  explicit Descriptors(Console* console);

  /// Empty if the process has no such descriptor.
  static Fd copy_of(const Process& process, int fd);
  /// For reading, writing and waiting. On a host, the copy of a socket, an epoll or the like is kept for the next call.
  OpenFile find(const Process& process, int fd);
  /// With a copy of its own and the present status. It fails with EBADF.
  OpenFile get(const Process& process, int fd);
  FileKind kind_of(const struct stat& status) const;
  /// Any descriptor of that process may have changed.
  void forget(const Process& process);
  /// For close, close_range, dup2 and dup3. No other thread may run before the call is made.
  void before_closing(const Request& request);
  void drop_copies() { kept_.clear(); }

  /// Regular files of this device have that kind.
  void set_kind_of_device(dev_t device, FileKind kind) { devices_[device] = kind; }
  void set_kind(FileId file, FileKind kind) { stand_ins_[file] = kind; }
  void forget(FileId file) { stand_ins_.erase(file); }

  struct Made {
    int fd = -1;  ///< in the thread's process
    FileId file{};
    Doorbell doorbell{};
  };
  /// Gives the thread the reading end of a new pipe. `flags` are O_CLOEXEC and O_NONBLOCK.
  Made make_stand_in(Thread& thread, FileKind kind, int flags);

  /// The kernel knows whether a call would wait: it is asked about the copy. That works for epoll too.
  void watch(Wait& wait, const Process& process, int fd, short events);
  static void watch(Wait& wait, OpenFile file, short events);
  /// Sets `revents`, and returns whether there are any.
  bool poll(std::span<pollfd> files);

 private:
  struct Kept {
    std::shared_ptr<const Fd> copy;
    struct stat status {};
  };

  /// The descriptors by which a process has used a pipe.
  struct PipeUse {
    int reader = -1;
    int writer = -1;
  };

  bool has_used_both_ends(const Process& process, int fd, const OpenFile& pipe);
  bool is_for_keeping(const Process& process, int fd, const OpenFile& file);
  bool may_keep(int fd) const { return console_ == nullptr && static_cast<unsigned>(fd) < kKeptBelow; }
  OpenFile inspect(const Process& process, int fd);
  std::optional<FileKind>* known_kind(const Process& process, int fd);

  Console* console_;
  std::map<std::pair<unsigned, long>, Kept> kept_;        // by descriptor and process
  std::map<std::pair<FileId, long>, PipeUse> pipe_uses_;  // by pipe and process
  std::map<dev_t, FileKind> devices_;
  std::map<FileId, FileKind> stand_ins_;
  std::map<long, std::array<std::optional<FileKind>, 3>> standard_streams_;  // by process: most calls of a program are on these
};

/// The events that one descriptor of this process has now.
short poll_now(int fd, short events);

}  // namespace sim::kernel
