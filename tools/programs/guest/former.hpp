// The processes and threads of a traced guest, as releases up to 0.3 had them. Faultline itself uses ptrace/traced_thread.hpp and
// linux/processes.hpp. Only for x86-64.
#pragma once

#include <poll.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <vector>

#include "tools/programs/guest/plumbing.hpp"

namespace sim::guest {

/// What a descriptor leads to.
enum class Stream : std::uint8_t {
  unknown,
  in,  ///< these three are the guest's own stdin, stdout and stderr
  out,
  err,
  random,
  prompt,   ///< a file or a device: a call does not wait
  waiting,  ///< a pipe, a socket or an event counter
};

struct Process {
  pid_t pid = 0;
  long id = 0;  ///< the process id that the guest sees
  long parent = 0;
  long group = 0;
  Fd handle{};                      ///< a pidfd
  std::array<Stream, 3> streams{};  ///< of the descriptors 0 to 2, if they are known
  bool exiting = false;
  bool dead = false;
  bool reaped = false;          ///< by its parent
  std::int64_t cpu_before = 0;  ///< its processor time before it executed its program
  long root = 0;                ///< the id of its first ancestor, which the tracer has started
  std::string own_folder{};     ///< its current folder, if that is one of OwnFiles, which the kernel does not know

  /// The same open file in this process.
  Fd copy_of(long fd) const;
};

/// What a thread waits for, at the beginning of a system call. Any one of these ends the wait, and so does a signal.
struct Wait {
  std::int64_t until = kNever;
  bool polls = false;  ///< the call itself would not wait: the thread repeats it in a loop. Input ends the wait too
  std::vector<pollfd> files{};
  std::vector<Fd> copies{};  ///< own those files
  long futex = 0;            ///< its address
  std::uint32_t futex_value = 0;
  std::uint32_t futex_bits = 0;
  bool futex_shared = false;
  std::optional<long> child{};          ///< the end of a child with this id; 0: of any
  long vforked = 0;                     ///< exec or the end of this process; no signal ends this wait
  bool last_thread = false;             ///< the end of all other threads; no signal ends this wait
  std::optional<std::uint64_t> mask{};  ///< the blocked signals during the call, if it sets them
  std::uint64_t awaited = 0;            ///< signals that end it although they are blocked
  bool signals_checked = false;
  bool preempted = false;        ///< only for the processor: its call has not been looked at. No signal ends this wait
  bool uninterruptible = false;  ///< as for a disk
};

struct Thread {
  pid_t tid = 0;
  long id = 0;  ///< the thread id that the guest sees
  Process* process = nullptr;
  user_regs_struct regs{};
  std::optional<Wait> wait{};
  int signal = 0;                ///< to deliver when it continues
  std::optional<long> result{};  ///< replaces the result of the call that it is in
  int polls = 0;                 ///< calls in a row that found nothing to do
  bool signalled = false;        ///< a signal may be pending
  bool dead = false;
  int core = -1;  ///< to which it is bound; -1: that of its parent

  long call() const { return static_cast<long>(regs.orig_rax); }
  long argument(std::size_t n) const;
  /// For parameters of type int, whose upper bits are undefined.
  int small(std::size_t n) const { return static_cast<int>(argument(n)); }
  void set_argument(std::size_t n, long value);
  void load_registers();
  void store_registers();
  /// Skips the call that it is about to make, with this result.
  void answer(long value);

  /// Its memory. What cannot be read is zero.
  bool read(long address, void* to, std::size_t bytes) const;
  void write(long address, const void* from, std::size_t bytes) const;
  template <class T>
  T get(long address) const {
    T value{};
    read(address, &value, sizeof value);
    return value;
  }
  template <class T>
  void put(long address, const T& value) const {
    write(address, &value, sizeof value);
  }
  /// The beginning of a C string.
  std::string text(long address) const;
  /// A timespec, or with `unit` 1000 a timeval, in nanoseconds. kNever for a null pointer, and for centuries.
  std::int64_t span(long address, std::int64_t unit = 1) const;
  void put_span(long address, std::int64_t span, std::int64_t unit = 1) const;

  /// A file of /proc/TID.
  std::string proc_file(const char* name) const;
  /// A bit for each, the lowest for signal 1.
  std::uint64_t pending_signals() const;
  /// Whether a pending signal would end its wait.
  bool interrupted();
};

/// Whether poll() reports any of these files.
bool any_ready(std::vector<pollfd>& files);

}  // namespace sim::guest
