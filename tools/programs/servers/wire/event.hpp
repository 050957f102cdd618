// Event: all that passes between a node of the simulation and the process that is its machine (machine/machine.hpp).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim::servers {

/// What crosses the network. All but a datagram belong to a TCP connection.
enum class Packet : std::uint8_t {
  open,  ///< asks for a port
  accept,
  refuse,
  data,
  window,  ///< the receiver has room for `number` more bytes
  fin,     ///< the sender has shut down its half
  close,
  reset,
  timed_out,  ///< never sent: the engine has given up
  keep_alive,
  alive,
  datagram,
};
SIM_DESCRIBE_ENUM(Packet, open, accept, refuse, data, window, fin, close, reset, timed_out, keep_alive, alive, datagram)

/// A command of the node, with all processes that it starts.
enum class Task : std::uint8_t { setup, server, healthcheck, role, client, test };
SIM_DESCRIBE_ENUM(Task, setup, server, healthcheck, role, client, test)

struct Event {
  enum class Kind : std::uint8_t {
    packet,
    // To the machine. A request begins with `step`, and the first one goes on with `name` to `copy`.
    step,        ///< `number`: the steady time; `stream`: the wall time; `address`: the core of the caller, plus 1
    name,        ///< `text`, and its `address`
    hosts,       ///< `text` is /etc/hosts
    show,        ///< the folder `text` of the real host
    folder,      ///< `text` is an empty folder on the disk
    copy,        ///< `text`: source and target, with a zero between them
    posix,       ///< only the sync of a directory makes its entries durable
    variable,    ///< `text`: NAME=value for the next task
    start,       ///< the `task` with the shell line `text`
    input,       ///< a line for its stdin
    signal,      ///< `number`, to its process group
    kill_all,    ///< the processes end, and what they have written stays
    power_loss,  ///< at the steady time `number`
    disk_full,   ///< `number`: 1 or 0
    disk_lies,
    flushed,  ///< the answer to `flush`
    sync_all,
    save_files,  ///< into the folder `text`. The machine hands it back, for remote.cpp
    // From the machine.
    output,     ///< a line on the stdout of a `task` that speaks to the node
    exited,     ///< `number`: its wait status; `address`: 1 if it had found the disk full
    listening,  ///< on `to_port` of its own `address`
    flush,      ///< a sync waits for the disk
    log,        ///< these four become the members of a guest::Step
    remark,
    wake,
    failed,  ///< `number`: 1 if it is not the program's mistake
  };

  Kind kind{};
  Packet packet{};
  Task task{};
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  std::uint32_t address = 0;  ///< of the other host, in the byte order of this processor
  std::int64_t stream = 0;    ///< names a connection. The machine chooses odd numbers, and the node even ones
  std::int64_t number = 0;
  std::string text{};
};

/// Both sides are of one build, so the bytes are no format.
void append(std::string& bytes, const Event& event);
std::vector<Event> events_in(std::string_view bytes);

/// A request or an answer on a socket. False, or nothing: the other side has gone.
bool send_frame(int socket, std::string_view bytes);
std::optional<std::string> receive_frame(int socket);

/// The PATH of all commands.
inline constexpr std::array kProgramFolders{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"};
/// The folder in which commands run, and the file with all that they have logged.
inline constexpr std::string_view kHome = "/node";
inline constexpr std::string_view kLogFile = "/.machine/log";
/// A power loss empties /run, except for this folder.
inline constexpr std::string_view kSecrets = "/run/secrets";

}  // namespace sim::servers
