// For a node that stands for a whole Linux host or container, and so has a kernel besides its programs.
//
// That kernel works on while the programs are paused, and closes their connections when they are killed. Containers also learn here
// which addresses are in use, as they would from their bridge.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/payload.hpp"
#include "sim/node/connection.hpp"

namespace sim {
class Disk;
struct Stage;
}  // namespace sim

namespace sim::own_kernel {

/// A node asks for all of this by saving one.
struct Kernel {
  bool is_container = false;              ///< its network interfaces go down with its programs
  std::vector<std::uint64_t> abortive{};  ///< the connections that a kill resets, as those with unread data
  SIM_DESCRIBE(Kernel, is_container, abortive)
};

/// Message: its programs are paused or resumed. It gets all its events meanwhile.
struct Paused {
  bool is_paused = false;
  SIM_DESCRIBE(Paused, is_paused)
};

/// Message: the other end was killed and has sent a FIN. Its interface is gone, so nothing answers until it is back.
struct HalfClosed {
  tcp::Connection connection;
  SIM_DESCRIBE(HalfClosed, connection)
};

/// A connection with this bit in its number crosses no network, like that of a Unix socket.
inline constexpr std::uint64_t kWithinMachine = std::uint64_t{1} << 48U;
inline bool is_within_machine(const tcp::Connection& connection) { return (connection.number & kWithinMachine) != 0; }

/// For Ctx::tell: a message that crosses no network and takes no time.
struct Direct {
  NodeId to{};
  Payload what;
  SIM_DESCRIBE(Direct, to, what)
};

/// For Ctx::tell: how a container is attached from now on.
struct Port {
  NodeId node{};
  bool is_up = false;        ///< the engine clears it when the node goes down
  bool must_move = false;    ///< the engine sets it for a fault with `new_address`
  std::uint32_t starts = 0;  ///< of the container
  std::vector<std::uint32_t> addresses{};
  std::vector<std::uint32_t> vacated{};    ///< it had these before it moved. Containers outside of the scenario have them now
  std::vector<std::uint16_t> listening{};  ///< only of containers that share their addresses
  std::optional<NodeId> owner{};           ///< of a sidecar: the container whose network it has joined
  std::uint32_t starts_of_owner = 0;       ///< at that time
  SIM_DESCRIBE(Port, node, is_up, must_move, starts, addresses, vacated, listening, owner, starts_of_owner)
};

/// For Ctx::saved: the ports of all containers. A node that has told its own has a current copy.
struct Bridge {
  std::vector<Port> ports{};
  SIM_DESCRIBE(Bridge, ports)

  /// nullptr: that node has told none.
  const Port* port_of(NodeId node) const;
};

/// nullptr: the node with this disk has none.
const Kernel* kernel_on(const Disk& disk);

/// Carries out what a node has told, if it is a Direct or a Port.
void hear(Stage& stage, NodeId from, const Payload& told);
// These ignore a node without a kernel.
void note_pause(Stage& stage, NodeId id, bool is_paused);
void note_halt(Stage& stage, NodeId id);
void note_move(Stage& stage, NodeId id);

}  // namespace sim::own_kernel
