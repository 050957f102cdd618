// What the handlers of calls on a host's sockets share.
#pragma once

#include "tools/programs/linux/sockets.hpp"
#include "tools/programs/linux/transfer.hpp"

namespace sim::kernel {

// socket_addresses.cpp

/// It fails as Linux does if the address is none for that socket.
Endpoint read_endpoint(const Memory& memory, const Socket& socket, AddressBuffer from);
/// Of connect and sendto: no address means this host, and most of the world is unreachable.
Endpoint read_destination(Call& call, const Socket& socket, AddressBuffer from);
void write_endpoint(const Memory& memory, const Socket& socket, Endpoint endpoint, AddressBuffer to);
/// As IPv6 has it.
std::array<unsigned char, 16> bytes_of_v6(IpAddress address);

// socket_transfer.cpp

/// The socket of a file of the kind `socket`. What it has sent to this host has arrived.
Socket& socket_of(Call& call, int fd, const OpenFile& file);
/// Clears it.
int take_error(Socket& socket, const OpenFile& file);
/// As TCP_ESTABLISHED.
int tcp_state_of(const Socket& socket);
/// The result of a transfer on a connection that its Unix socket would not give. Nothing: there is none.
std::optional<Outcome> check_connection(Call& call, Socket& socket, const OpenFile& file, Direction direction, int flags);
Outcome read_socket(Call& call, OpenFile file, const Transfer& transfer);
Outcome write_socket(Call& call, OpenFile file, const Transfer& transfer);

}  // namespace sim::kernel
