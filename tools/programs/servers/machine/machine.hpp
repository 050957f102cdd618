// Machine: one Linux host of a simulated cluster, as its node sees it. It carries out orders, runs the node's commands as tasks in
// a Kernel (linux/kernel.hpp), and reports events. A step is a function of the seed and of all orders so far.
#pragma once

#include "tools/programs/guest/step_reply.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/servers/machine/disk_snapshot.hpp"
#include "tools/programs/servers/machine/fault_file.hpp"
#include "tools/programs/servers/machine/tasks.hpp"
#include "tools/programs/servers/machine/test_runners.hpp"

namespace sim::servers {

class Machine {
 public:
  /// This process is process 1 of the host, whose root is built.
  Machine(kernel::Settings settings, const guest::order::Boot& boot, const kernel::Mounts& mounts);
  ~Machine() { host_.kill_all(); }

  /// Carries out the orders, lets the programs run until all wait, and returns what has happened. Each entry of `out` is an Event.
  guest::StepReply step(const guest::StepRequest& request);
  /// Takes the partial replies of a step that logs much.
  std::function<void(const guest::StepReply&)> on_partial_reply;

 private:
  void apply(const kernel::Segment& segment);
  void apply(const guest::order::Boot&) {}
  void apply(const guest::order::Start& order);
  void apply(const guest::order::Input& order) { tasks_.add_input(order); }
  void apply(const guest::order::Signal& order) { tasks_.signal(order); }
  void apply(const guest::order::KillAll&);
  void apply(const guest::order::LosePower& order);
  void apply(const guest::order::SetDisk& order);
  void apply(const guest::order::Flushed&) { host_.disk.finish_syncs(); }
  void apply(const guest::order::SyncAll&);
  void apply(const guest::order::SaveFiles&) {}
  void apply(const guest::order::SetFaults& order);
  void apply(const guest::order::DumpCores&);
  void apply(const guest::order::Stop& order) { tasks_.stop(order); }
  void apply(const kernel::shared::Changes& changes) { host_.shared.apply(changes); }
  std::int64_t share_changes();
  void apply(const guest::order::FaultDone&) { fault_file_.confirm(); }
  void apply(const guest::order::ListTestCases&) { test_runners_.emplace(kernel_, tasks_); }
  void apply(const guest::order::BeginSnapshot&) { first_files_ = list_first_files(host_.inodes); }
  void apply(const guest::order::LoadSnapshot&) { load_snapshot(host_, guest::Fd(guest::kSnapshotFd)); }
  void apply(const guest::order::SaveSnapshot&);
  void apply(const guest::order::Attach& order);
  void apply(const guest::order::ListCommands&);
  void apply(const guest::order::SetPaused& order) { is_paused_ = order.is_paused; }
  void clear_memory_of_server();
  void log(std::string line);
  void offer_sdk();
  void note_signal(kernel::Thread& thread, int signal);
  void report_losses(bool by_power_loss);
  void report_unsynced();
  std::int64_t run(const guest::StepRequest& request);
  void report(const guest::Event& event);

  kernel::Kernel kernel_;
  kernel::Host host_;
  guest::Step step_;                     // so far
  std::vector<std::int64_t> log_times_;  // of step_.log
  std::size_t unsent_log_bytes_ = 0;
  Tasks tasks_;
  FaultFile fault_file_{kernel_, tasks_, [this](const guest::Event& event) { report(event); }};
  std::optional<TestRunners> test_runners_;
  bool keeps_cores_;
  std::optional<UnsyncedFiles> unsynced_;  // as last reported. Nothing: nobody wants them
  bool has_own_kernel_;
  bool is_paused_ = false;
  std::vector<std::string> tmpfs_;
  FileVersions first_files_;
  bool has_started_server_ = false;
  bool has_had_disk_error_ = false;          // in this step
  std::map<long, guest::Lines> sdk_output_;  // by process
};

}  // namespace sim::servers
