// The datagrams of a host. Each waits in the Unix socket of its receiver, behind a header with its addresses.
#pragma once

#include <optional>

#include "tools/programs/linux/sockets.hpp"

namespace sim::kernel {

struct Datagram {
  Endpoint from{};
  Endpoint to{};
  std::string data{};
};

/// Returns 0, EAGAIN if the socket is full, or ECONNREFUSED if it is closed.
int post_datagram(const Socket& socket, const Datagram& datagram);
/// `fd` is a copy of the program's descriptor. Nothing: there is none.
std::optional<Datagram> take_datagram(int fd, bool only_peeks);

/// These fail as the calls do.
void connect_udp(Sockets& sockets, Socket& socket, Endpoint to);
void send_udp(Sockets& sockets, Socket& socket, Endpoint to, std::string data);
/// False: nobody has that port.
bool receive_udp(Sockets& sockets, const Datagram& datagram);

}  // namespace sim::kernel
