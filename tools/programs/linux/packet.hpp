// What the sockets of hosts send to each other.
#pragma once

#include <cstdint>
#include <string>

#include "sim/core/describe.hpp"

namespace sim::kernel {

/// Those before `datagram` belong to a TCP connection. Digests have their numbers.
enum class Packet : std::uint8_t {
  open,  ///< asks for a port
  accept,
  refuse,
  data,
  window,  ///< the receiver has room for `number` more bytes
  fin,     ///< the sender has shut down its half
  close,
  reset,
  timed_out,  ///< never sent: the engine has given up. `number` is 1 if there is no such host
  keep_alive,
  alive,
  datagram,
  echo,  ///< these two are of ICMP
  echo_reply,
  open_file,  ///< as `open`, for a Unix socket on a shared volume. `data` is its shared name, and `number` is the Owner who asks
};
SIM_DESCRIBE_ENUM(Packet, open, accept, refuse, data, window, fin, close, reset, timed_out, keep_alive, alive, datagram, echo,
                  echo_reply, open_file)

constexpr bool is_connectionless(Packet packet) {
  return packet == Packet::datagram || packet == Packet::echo || packet == Packet::echo_reply;
}

/// Hosts reach each other by IPv4. Of IPv6 they have only :: and ::1, as a container on Docker's default network.
struct IpAddress {
  /// Stands for all other addresses of IPv6.
  static constexpr std::uint32_t kForeign = 2;

  std::uint32_t value = 0;  ///< in the byte order of this processor
  bool is_v6 = false;
  SIM_DESCRIBE(IpAddress, value, is_v6)

  bool is_any() const { return value == 0; }
  bool is_loopback() const { return is_v6 ? value == 1 : value >> 24U == 127; }
  /// Of multicast, or of broadcast.
  bool is_group() const { return !is_v6 && (value >> 28U == 14 || (value & 0xffffffU) == 0xffffffU); }
  IpAddress loopback() const { return {is_v6 ? 1U : 0x7f000001U, is_v6}; }
};

struct Endpoint {
  IpAddress address{};
  std::uint16_t port = 0;
  SIM_DESCRIBE(Endpoint, address, port)
};

struct Segment {
  Packet kind{};
  Endpoint from{};
  Endpoint to{};
  std::int64_t stream = 0;  ///< names a connection. The host chooses odd numbers, and the engine's node even ones
  std::int64_t number = 0;
  std::string data{};
  bool is_of_init = false;  ///< open: process 1 or a descendant asks, and no health check or test command
  SIM_DESCRIBE(Segment, kind, from, to, stream, number, data, is_of_init)
};

}  // namespace sim::kernel
