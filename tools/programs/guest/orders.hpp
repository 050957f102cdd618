// All that passes between a node of the simulation and the process that is its host (servers/machine/machine.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "tools/programs/linux/packet.hpp"
#include "tools/programs/linux/settings.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::guest {

/// A command of the node, with all processes that it starts.
enum class Task : std::uint8_t { setup, server, healthcheck, role, client, test };
SIM_DESCRIBE_ENUM(Task, setup, server, healthcheck, role, client, test)

namespace order {

/// The first of a host's life.
struct Boot {
  rootfs::Layout layout{};
  kernel::IpAddress address{};
  std::int64_t epoch = kernel::kDefaultEpoch;
  bool follows_posix = false;  ///< only the sync of a directory makes its entries durable
  SIM_DESCRIBE(Boot, layout, address, epoch, follows_posix)
};
struct Start {
  Task task{};
  std::string line{};                      ///< for the shell
  std::vector<std::string> environment{};  ///< NAME=value
  SIM_DESCRIBE(Start, task, line, environment)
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

}  // namespace order

using Order = std::variant<kernel::Segment, order::Boot, order::Start, order::Input, order::Signal, order::KillAll,
                           order::LosePower, order::SetDisk, order::Flushed, order::SyncAll, order::SaveFiles>;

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
  bool saw_enospc = false;
  SIM_DESCRIBE(Exited, task, wait_status, saw_enospc)
};
struct Listening {
  kernel::Endpoint at{};
  SIM_DESCRIBE(Listening, at)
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

}  // namespace event

using Event = std::variant<kernel::Segment, event::Output, event::Exited, event::Listening, event::Flush, event::Missing>;

/// One step of a host.
struct StepRequest {
  std::int64_t steady = 0;
  std::int64_t wall = 0;
  int core = -1;                          ///< that of the caller
  std::vector<kernel::SpinHint> spins{};  ///< only in the first
  std::string orders{};                   ///< one after the other, as wire.hpp writes them
  SIM_DESCRIBE(StepRequest, steady, wall, core, spins, orders)
};

}  // namespace sim::guest
