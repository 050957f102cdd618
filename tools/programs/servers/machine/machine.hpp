// Machine: one Linux host of a simulated cluster. It is process 1 of its own namespaces (root.hpp), and traces all others there.
//
// The tracer of Maelstrom's nodes (ptrace/traced.hpp) gives it threads, time and chance. It adds tasks, sockets and a disk. A step
// is a function of the seed and of all events so far. Each system call either cannot depend on anything else and goes to the
// kernel, or is simulated, or is refused by name.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/programs/ptrace/filter.hpp"
#include "tools/programs/ptrace/traced.hpp"
#include "tools/programs/servers/machine/sockets.hpp"
#include "tools/programs/servers/machine/volume.hpp"
#include "tools/programs/servers/wire/event.hpp"

namespace sim::servers {

class Machine final : guest::Traced {
 public:
  Machine(std::uint64_t seed, std::uint32_t cpu_seconds, std::uint32_t address);

  /// Carries out a request, lets the programs run until all wait, and returns what has happened.
  std::vector<Event> advance(const std::vector<Event>& request);

 private:
  using Fd = guest::Fd;
  using Thread = guest::Thread;
  using Process = guest::Process;

  struct Output {
    Fd pipe{};
    guest::Lines lines{};
  };
  struct Running {
    long root = 0;  // its first process
    std::unique_ptr<guest::Input> input{};
    std::array<Output, 2> outputs{};  // for the node, and for the log
    std::optional<int> status{};
    bool asked_to_stop = false;
  };
  /// A copy of a program's descriptor.
  struct File {
    Fd copy;
    struct stat facts {};
  };
  struct Syncing {
    Volume::Flush flush;
    pid_t thread = 0;
  };
  /// Stands for a signalfd, which only its owner could poll. It is a socket with a datagram while one of its signals is pending.
  struct SignalFile {
    long process = 0;
    std::uint64_t signals = 0;
    std::string name{};
    bool readable = false;
  };

  // machine.cpp
  void obey(const Event& order);
  void start_task(Task task, const std::string& line);
  void signal_task(Task task, int signal);
  void read_output(Task task, std::size_t stream);
  void log(Task task, std::string line);
  bool has_ended(const Running& running) const;
  void finish_tasks();
  void kill_tasks();
  void between_turns() override;
  void collect_written();
  void process_ended(const Process& process, int status) override;
  std::string place_of_loop(const Thread& t) override;

  // calls.cpp
  static sock_fprog build_filter(guest::Filter& filter);
  Next handle_call(Thread& t) override;
  void time_out(Thread& t) override;
  static Next answer(Thread& t, long result);
  Next try_again_soon(Thread& t);
  std::optional<File> file_of(const Thread& t, long fd);
  Next on_transfer(Thread& t, bool writes);
  Next wait_until_ready(Thread& t, File file, bool writes, int flags);
  Next on_short_sleep(Thread& t);
  Next on_unknown(Thread& t);

  // calls_signals.cpp
  void note_signal(const Process& process, pid_t thread) override;
  void update_signal_files();
  Next on_signal(Thread& t);
  Next on_group(Thread& t);
  Next on_signalfd(Thread& t);
  Next read_signal(Thread& t, File file, SignalFile& signals);

  // calls_sockets.cpp
  Next on_socket(Thread& t);
  Next on_socket_call(Thread& t);
  Next on_unix_socket_call(Thread& t, File file);
  Next on_connect(Thread& t, File file, Socket& socket);
  Next on_accept(Thread& t, File file);
  static Next get_option(Thread& t, const File& file, Socket& socket);
  static Next set_option(Thread& t, Socket& socket);
  Next transfer_datagram(Thread& t, File file, Socket& socket, bool writes);

  // calls_disk.cpp
  bool on_disk(const struct stat& facts) const { return facts.st_dev == disk_; }
  std::optional<std::string> entry_on_disk(const std::string& path) const;
  Next no_space(Thread& t);
  Next wait_for_disk(Thread& t, std::optional<ino_t> file);
  void finish_flushes();
  Next write_file(Thread& t, const File& file);
  Next on_open_file(Thread& t);
  Next on_entry(Thread& t);
  Next on_resize(Thread& t);
  Next on_sync(Thread& t);
  Next on_map(Thread& t);
  Next on_lock(Thread& t);
  Next on_stat(Thread& t);
  Next on_statfs(Thread& t);
  Next on_set_times(Thread& t);

  guest::Filter filter_code_;
  sock_fprog filter_;
  Fd watcher_;  // an epoll of the pipes of tasks, and of the far ends of sockets
  Fd log_file_;
  std::vector<Event> news_;  // of this step so far
  std::vector<std::string> variables_;
  std::map<Task, Running> tasks_;
  Sockets sockets_;

  std::map<ino_t, SignalFile> signal_files_;
  std::uint64_t signal_files_made_ = 0;
  std::set<long> signalled_;  // processes, since their SignalFiles were updated

  Volume volume_;
  Rng disk_luck_;
  dev_t disk_ = 0;
  std::vector<dev_t> volatile_devices_;  // the other file systems of the machine itself
  bool disk_full_ = false;
  bool disk_lies_ = false;
  bool found_disk_full_ = false;  // since the server has started
  std::vector<Syncing> syncing_;  // the engine's disk works on these
  std::vector<Syncing> next_syncs_;
};

/// The path that a call names, such that this process can open it. `folder` is the call's descriptor for relative paths.
std::string path_in_call(const guest::Thread& t, int folder, long address);
/// The flags of a call that reads or writes, such as MSG_DONTWAIT.
int message_flags(const guest::Thread& t);
/// The buffers of such a call.
std::vector<std::pair<long, std::size_t>> buffers_in_call(const guest::Thread& t);

}  // namespace sim::servers
