// All that passes between a node of the simulation and the process that is its host (servers/machine/machine.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "tools/programs/guest/test_case.hpp"
#include "tools/programs/linux/attachment.hpp"
#include "tools/programs/linux/settings.hpp"
#include "tools/programs/linux/shared_change.hpp"
#include "tools/programs/linux/trap.hpp"
#include "tools/programs/linux/unsynced_files.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::guest {

/// A command of the node, with all processes that it starts.
enum class Task : std::uint8_t {
  setup,
  server,
  healthcheck,
  role,
  client,
  test,
  driver_1,
  driver_2,
  driver_3,
  anytime,
  inspection
};
SIM_DESCRIBE_ENUM(Task, setup, server, healthcheck, role, client, test, driver_1, driver_2, driver_3, anytime, inspection)

/// The descriptor of a host's process that the orders about a snapshot use.
inline constexpr int kSnapshotFd = 3;

namespace order {

/// The first of a host's life.
struct Boot {
  rootfs::Layout layout{};
  kernel::IpAddress address{};
  std::int64_t epoch = kernel::kDefaultEpoch;
  bool follows_posix = false;     ///< only the sync of a directory makes its entries durable
  bool crashes_at_calls = false;  ///< these two as in kernel::Settings
  bool preempts_at_calls = false;
  bool has_sdk = false;         ///< the library and the output file of Antithesis's SDKs are there
  bool keeps_cores = false;     ///< of processes that crash
  bool lists_unsynced = false;  ///< UnsyncedFiles is an event, after each step that has changed them
  bool has_own_kernel = false;  ///< as in sim/engine/own_kernel.hpp
  std::optional<kernel::ContainerOptions> docker{};
  kernel::Attachment attachment{};  ///< of a container, until its first Attach
  SIM_DESCRIBE(Boot, layout, address, epoch, follows_posix, crashes_at_calls, preempts_at_calls, has_sdk, keeps_cores,
               lists_unsynced, has_own_kernel, docker, attachment)
};
/// The addresses of a container, or those of others, have changed.
struct Attach {
  kernel::Attachment attachment{};
  std::string hosts{};  ///< the new text of /etc/hosts; empty: it stays
  SIM_DESCRIBE(Attach, attachment, hosts)
};
/// The answer is event::Commands.
struct ListCommands {
  SIM_DESCRIBE(ListCommands)
};
/// No thread runs while it is paused.
struct SetPaused {
  bool is_paused = false;
  SIM_DESCRIBE(SetPaused, is_paused)
};
struct Start {
  Task task{};
  std::string line{};                      ///< for the shell
  std::vector<std::string> environment{};  ///< NAME=value
  std::vector<std::string> arguments{};    ///< a program and its arguments, in place of `line`
  SIM_DESCRIBE(Start, task, line, environment, arguments)
};
/// A line for its stdin.
struct Input {
  Task task{};
  std::string line{};
  SIM_DESCRIBE(Input, task, line)
};
/// To its process group. SIGKILL goes to all its processes.
struct Signal {
  Task task{};
  int signal = 0;
  SIM_DESCRIBE(Signal, task, signal)
};
/// As `docker stop` begins: a signal to the server's first process alone.
struct Stop {
  int signal = 0;
  bool is_init = false;  ///< it stands for process 1, on which no signal has its default action
  SIM_DESCRIBE(Stop, signal, is_init)
};
/// The processes end, and what they have written stays.
struct KillAll {
  SIM_DESCRIBE(KillAll)
};
struct LosePower {
  std::int64_t at = 0;  ///< by the steady clock
  SIM_DESCRIBE(LosePower, at)
};
struct SetDisk {
  bool is_full = false;
  bool lies = false;
  SIM_DESCRIBE(SetDisk, is_full, lies)
};
/// The delegated faults that are active from now on.
struct SetFaults {
  std::vector<kernel::Trap> traps{};
  bool fails_syncs = false;
  SIM_DESCRIBE(SetFaults, traps, fails_syncs)
};
/// Of all processes, into rootfs::kCoresFolder.
struct DumpCores {
  SIM_DESCRIBE(DumpCores)
};
/// The answer to event::Flush.
struct Flushed {
  SIM_DESCRIBE(Flushed)
};
struct SyncAll {
  SIM_DESCRIBE(SyncAll)
};
/// Into a folder of the user's machine, which only the process of the node can reach.
struct SaveFiles {
  std::string folder;
  SIM_DESCRIBE(SaveFiles, folder)
};
/// The answer to event::FaultAsked.
struct FaultDone {
  SIM_DESCRIBE(FaultDone)
};
/// From now on, event::TestCases comes before each event::Exited.
struct ListTestCases {
  SIM_DESCRIBE(ListTestCases)
};
/// These two come before any task. With the digest, a Journal tells one snapshot from another.
struct BeginSnapshot {
  std::uint64_t recipe_digest = 0;
  SIM_DESCRIBE(BeginSnapshot, recipe_digest)
};
struct LoadSnapshot {
  std::uint64_t recipe_digest = 0;
  SIM_DESCRIBE(LoadSnapshot, recipe_digest)
};
/// Ends all processes, and saves what has changed since BeginSnapshot.
struct SaveSnapshot {
  SIM_DESCRIBE(SaveSnapshot)
};

}  // namespace order

using Order =
    std::variant<kernel::Segment, order::Boot, order::Start, order::Input, order::Signal, order::KillAll, order::LosePower,
                 order::SetDisk, order::Flushed, order::SyncAll, order::SaveFiles, order::SetFaults, order::DumpCores, order::Stop,
                 kernel::shared::Changes, order::FaultDone, order::ListTestCases, order::BeginSnapshot, order::LoadSnapshot,
                 order::SaveSnapshot, order::Attach, order::SetPaused, order::ListCommands>;

namespace event {

/// A line on the stdout of a task that speaks to the node.
struct Output {
  Task task{};
  std::string line{};
  SIM_DESCRIBE(Output, task, line)
};
struct Exited {
  Task task{};
  int wait_status = 0;
  SIM_DESCRIBE(Exited, task, wait_status)
};
struct Listening {
  kernel::Endpoint at{};
  SIM_DESCRIBE(Listening, at)
};
/// A listener was closed or shut down in this step. It follows each Listening of the step.
struct StoppedListening {
  std::vector<kernel::Endpoint> remaining{};  ///< all that still listen
  SIM_DESCRIBE(StoppedListening, remaining)
};
/// As Tcp::take_abortive.
struct Abortive {
  std::vector<std::int64_t> streams{};
  SIM_DESCRIBE(Abortive, streams)
};
/// The files in the folders of rootfs::kTestTemplates.
struct Commands {
  std::vector<std::string> paths{};
  SIM_DESCRIBE(Commands, paths)
};
/// A sync waits for the disk.
struct Flush {
  SIM_DESCRIBE(Flush)
};
/// As in Findings::note_missing.
struct Missing {
  std::string what;
  SIM_DESCRIBE(Missing, what)
};
/// A program has got ENOSPC, EIO or a short write in this step.
struct DiskError {
  SIM_DESCRIBE(DiskError)
};
/// These two as in kernel::Traps.
struct NewPlace {
  std::string place;
  SIM_DESCRIBE(NewPlace, place)
};
struct Struck {
  std::uint32_t fault = 0;
  std::string where{};
  std::string place{};
  SIM_DESCRIBE(Struck, fault, where, place)
};
/// As in Volume::take_losses.
struct Lost {
  bool by_power_loss = false;  ///< otherwise by a failed sync
  std::vector<std::string> what{};
  SIM_DESCRIBE(Lost, by_power_loss, what)
};
/// A process dies of a signal such as SIGSEGV or SIGABRT.
struct Crashed {
  Task task{};
  std::string program{};
  int signal = 0;
  std::vector<std::string> stack{};  ///< the innermost frame first. One that is cut off ends with kMoreFrames
  SIM_DESCRIBE(Crashed, task, program, signal, stack)
};
inline constexpr const char* kMoreFrames = "...";
/// A line in rootfs::kSdkOutput.
struct Reported {
  std::string line;
  SIM_DESCRIBE(Reported, line)
};
/// A line in kFaultFile.
struct FaultAsked {
  Task task{};
  std::string line{};
  SIM_DESCRIBE(FaultAsked, task, line)
};
struct TestCases {
  int wait_status = 0;
  std::vector<TestCase> cases{};
  SIM_DESCRIBE(TestCases, wait_status, cases)
};

}  // namespace event

using Event =
    std::variant<kernel::Segment, event::Output, event::Exited, event::Listening, event::Flush, event::Missing, event::DiskError,
                 event::NewPlace, event::Struck, event::Lost, event::Crashed, event::Reported, kernel::shared::Changes,
                 event::FaultAsked, event::TestCases, event::StoppedListening, event::Abortive, event::Commands, UnsyncedFiles>;

/// One step of a host.
struct StepRequest {
  std::int64_t steady = 0;
  std::int64_t wall = 0;
  int core = -1;                          ///< that of the caller
  std::vector<kernel::SpinHint> spins{};  ///< only in the first
  std::string orders{};                   ///< one after the other, as wire.hpp writes them
  bool logs_calls = false;
  SIM_DESCRIBE(StepRequest, steady, wall, core, spins, orders, logs_calls)
};

}  // namespace sim::guest
