// Process: the messages and options for processes that start and end.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/node/limits.hpp"

namespace sim {

class NodeBox;

namespace detail {

/// Launch::Program: a protocol of the catalogue, as a process runs it.
struct Program {
  std::string protocol{};
  std::string settings{};  ///< JSON; empty: the defaults
  std::string mutant{};    ///< a bug to plant; empty: none
  SIM_DESCRIBE(Program, protocol, settings, mutant)
};

/// Launch::Machine: a host that begins with a process, and loses power for good when that process ends. It stands at the site of
/// another host, as a virtual machine does: it has that host's zone, links, disk and clock, and its crashes and network faults.
struct Machine {
  std::string name{};          ///< empty: that of the process
  std::uint32_t cores = 0;     ///< 0: unlimited
  std::uint64_t memory = 0;    ///< bytes; 0: unlimited
  Ratio speed = Ratio::one();  ///< of a core
  SIM_DESCRIBE(Machine, name, cores, memory, speed)
};

}  // namespace detail

/// Options for the start of a process.
struct Launch {
  using Program = detail::Program;
  using Machine = detail::Machine;

  std::string name{};              ///< name of the node; empty: the name of its group and a number
  std::string group{};             ///< group to join; empty: the protocol's name, or a new group if there is none
  std::optional<NodeId> beside{};  ///< run on the host of that node; empty: on the same host
  Duration takes{};                ///< time until the process begins, for example to load an image or boot a machine
  std::string volume{};            ///< name of a disk area of the host that survives the process, for its next user; empty: none
  Limits limits{};
  std::optional<NodeId> through{};  ///< its sidecar: that node gets every message from it and to it, as an Intercepted
  /// Its address, from Ctx::declare(), with the seat's name and group. A process that still has the seat is killed.
  std::optional<NodeId> seat{};
  /// `volume` is on the network: it follows its name to any host, and survives a wipe. A process that still has it is killed.
  bool volume_moves = false;
  std::string version{};             ///< a violated claim that names this node names its version too
  std::optional<Machine> machine{};  ///< run on a new host, at the site of `beside`
  /// If its host runs out of memory, it counts as larger by so many thousandths of the host's memory. -1000: it is never killed.
  std::int32_t oom_score_adj = 0;
  SIM_DESCRIBE(Launch, name, group, beside, takes, volume, limits, through, seat, volume_moves, version, machine, oom_score_adj)
};
/// The fields from `through` on count only if they are set, so that a run with a Launch in a message has one digest in every
/// release.
void hash_into(Digest& d, const Launch& launch);

/// How a process ended.
enum class Ending : std::uint8_t {
  exited,         ///< by itself, with its own exit code
  stopped,        ///< it was asked to stop and has no handler for Stopping (SIGTERM: code 143)
  killed,         ///< SIGKILL, by a fault or after its grace: code 137
  out_of_memory,  ///< killed because its own limit or the host's memory was exceeded: code 137
  not_found,      ///< it never began: unknown protocol, wrong settings, or a host that is down (code 127)
};
SIM_DESCRIBE_ENUM(Ending, exited, stopped, killed, out_of_memory, not_found)

/// Message to the node that started a process: the process (the sender) has ended. It is sent only if both run on the same host,
/// as with wait(), or if the process has a Launch::Machine at this host's site. For a process on another host, use timeouts.
struct Exited {
  Ending how{};
  std::int32_t code = 0;
  SIM_DESCRIBE(Exited, how, code)
};

/// Message to a process that must end within `grace` (SIGTERM). A process with a handler ends with ctx.exit(), or is killed after
/// `grace`. A process without a handler ends at once.
struct Stopping {
  Duration grace{};
  SIM_DESCRIBE(Stopping, grace)
};

namespace admin {
/// Message of the fault `transfer`: an operator asks this node to hand its role over to another.
struct HandOver {
  SIM_DESCRIBE(HandOver)
};
/// The same if the fault names the successor, with `to`.
struct HandOverTo {
  NodeId successor{};
  SIM_DESCRIBE(HandOverTo, successor)
};
}  // namespace admin

/// Carries the code of exit() to the engine. No node ever receives it.
struct ExitNow {
  std::int32_t code = 0;
  SIM_DESCRIBE(ExitNow, code)
};

/// The engine's part of what a Ctx does to processes and hosts. spawn() and join() return the address at once. The node begins
/// after the handler returns.
class Starter {
 public:
  Starter() = default;
  virtual ~Starter() = default;
  virtual NodeId spawn(NodeBox node, Launch how) = 0;
  virtual NodeId spawn(std::string_view protocol, std::string_view settings, Launch how) = 0;
  virtual NodeId join(std::string_view group, std::span<const NodeId> processes, NodeBox node) = 0;
  virtual NodeId join(std::string_view group, std::span<const NodeId> processes, std::string_view protocol,
                      std::string_view settings) = 0;

  // Without a world these do nothing.
  virtual NodeId run(const Launch::Program& program, Launch how) {
    return spawn(program.protocol, program.settings, std::move(how));
  }
  /// Seats are for `node` if it is not nullptr, and else for `program`.
  virtual std::vector<NodeId> declare(std::string_view, std::size_t, const Launch::Program& /*program*/, const NodeBox* /*node*/) {
    return {};
  }
  virtual void retire(NodeId) {}
  virtual void replace_sidecar(NodeId /*process*/, NodeId /*sidecar*/) {}
  virtual void throttle(NodeId, const host::Throttle&) {}
  virtual host::Usage usage(NodeId) const { return {}; }
  virtual CpuUse cpu_use(NodeId) const { return {}; }
  virtual std::string_view zone_of(NodeId) const { return {}; }
  virtual std::string_view region_of(NodeId) const { return {}; }

 protected:
  Starter(const Starter&) = default;
  Starter& operator=(const Starter&) = default;
};

}  // namespace sim
