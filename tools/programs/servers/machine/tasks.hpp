// Tasks: the commands that a node runs on its host, with their input, their output and their log.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "tools/programs/guest/orders.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/rootfs/account.hpp"

namespace sim::servers {

class Tasks {
 public:
  struct Outputs {
    std::function<void(const guest::Event&)> event;
    std::function<void(std::string line)> log;
  };

  Tasks(kernel::Kernel& kernel, kernel::Host& host, const rootfs::Layout& layout, Outputs outputs);

  void start(const guest::order::Start& order);
  void add_input(const guest::order::Input& order);
  void signal(const guest::order::Signal& order);
  void stop(const guest::order::Stop& order);
  /// Reports those that have ended, and passes on their input.
  void between_turns();
  /// For a key of the host's Watcher.
  void read_output(std::int64_t key);
  /// Nothing: its task has ended.
  std::optional<guest::Task> task_of(const kernel::Process& process) const;
  /// Their processes are gone.
  void clear() { running_.clear(); }

  /// If set, it sees each line as the task has logged it.
  std::function<void(guest::Task, const std::string& line)> on_log;

 private:
  enum class Stream : std::uint8_t { to_node, to_log };
  struct Output {
    guest::Fd pipe{};
    guest::Lines lines{};
  };
  struct Running {
    long root = 0;  // its first process
    std::unique_ptr<guest::Input> input{};
    std::array<Output, 2> outputs{};  // by Stream
    std::optional<int> wait_status{};
    bool is_asked_to_stop = false;
  };

  static std::int64_t key_of(guest::Task task, Stream stream);
  void read_output(guest::Task task, Stream stream);
  void log(guest::Task task, std::string line);
  std::vector<std::string> environment_of(const guest::order::Start& order) const;
  void report_failed_start(guest::Task task, const std::string& program, const cli::Spawned& spawned);
  bool has_ended(const Running& running);

  kernel::Kernel& kernel_;
  kernel::Host& host_;
  std::string working_dir_;
  std::optional<rootfs::Account> account_;  // of a container
  Outputs outputs_;
  std::map<guest::Task, Running> running_;
};

}  // namespace sim::servers
