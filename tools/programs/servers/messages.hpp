// What real servers and their clients send to each other.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/node/ctx.hpp"
#include "tools/host/os/secrets.hpp"
#include "tools/programs/guest/orders.hpp"

namespace sim::servers {

using guest::Task;
using kernel::Packet;

/// A datagram, or a packet on a connection of the engine.
struct Bytes {
  Packet packet{};
  std::uint64_t connection = 0;
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  std::int64_t window = 0;
  std::string data{};
  std::shared_ptr<const cli::Secrets> secrets{};  ///< what a trace must not show of `data`. They are no part of its value
  // These follow from the run so far. So they are no part of its digest either, which released runs have.
  kernel::IpAddress from_address{};
  kernel::IpAddress to_address{};
  bool is_from_opener = false;  ///< of the connection. So it is a request, and no reply
  bool is_for_request = false;  ///< it is one of the workload `http`, or was sent while one was served

  static constexpr std::string_view type_name() { return "Bytes"; }
  static constexpr std::string_view field_list() { return "packet, connection, from_port, to_port, window, data"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(packet, connection, from_port, to_port, window, data);
  }
  friend bool operator==(const Bytes& a, const Bytes& b) {
    return a.packet == b.packet && a.connection == b.connection && a.from_port == b.from_port && a.to_port == b.to_port &&
           a.window == b.window && a.data == b.data;
  }

  std::string_view shown_as() const;
  std::uint64_t wire_bytes() const;
};
/// As sim/trace/packets.hpp describes it, without credentials.
void json_into(std::string& out, const Bytes& bytes);

/// From a node that waits for another one, as Compose or a test harness would.
struct AreYouReady {
  SIM_DESCRIBE(AreYouReady)
};
struct Ready {
  SIM_DESCRIBE(Ready)
};

/// Between a Composer and the containers that have test commands.
struct ListCommands {
  SIM_DESCRIBE(ListCommands)
};
struct CommandList {
  std::vector<std::string> paths{};
  SIM_DESCRIBE(CommandList, paths)
};
struct RunCommand {
  Task task{};
  std::string path{};
  SIM_DESCRIBE(RunCommand, task, path)
};
struct KillCommand {
  Task task{};
  SIM_DESCRIBE(KillCommand, task)
};
struct CommandEnded {
  Task task{};
  SIM_DESCRIBE(CommandEnded, task)
};

/// To the nodes that share a volume with the sender.
struct VolumeChanged {
  SIM_DESCRIBE(VolumeChanged)
};

/// From a client to the others: it has moved on to a fresh key.
struct FreshKey {
  std::uint32_t slot = 0;
  std::uint64_t generation = 0;
  SIM_DESCRIBE(FreshKey, slot, generation)
};

/// The claims that nodes and clients check themselves.
inline constexpr std::string_view kKeepsRunning = "keeps-running";
inline constexpr std::string_view kCanBeSimulated = "can-be-simulated";
inline constexpr std::string_view kSpeaksTheProtocol = "speaks-the-protocol";
inline constexpr std::string_view kTestPasses = "test-passes";

}  // namespace sim::servers
