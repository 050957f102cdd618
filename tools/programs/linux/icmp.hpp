// As much of ICMP as `ping` needs (RFC 792). A socket has a port like one of UDP, by which its replies find it.
#pragma once

#include <string>

#include "tools/programs/linux/sockets.hpp"

namespace sim::kernel {

/// It fails as the call does.
void send_echo(Sockets& sockets, const Socket& socket, IpAddress to, std::string message);
/// For an echo or its reply.
void receive_icmp(Sockets& sockets, const Segment& segment);

}  // namespace sim::kernel
