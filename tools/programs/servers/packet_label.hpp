// PacketLabel: what a packet says, for HTTP/1 (RFC 9112), Redis (RESP2 and RESP3) and PostgreSQL (protocol 3.0).
//
// Each packet is read alone, so one that continues a message gets the label of an unknown protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sim::servers {

/// A label looks at no more of a packet.
inline constexpr std::size_t kMaxLabelledBytes = std::size_t{64} << 10U;
/// Traces cut a longer one, after they have masked it.
inline constexpr std::size_t kMaxLabelBytes = 160;

enum class Direction : std::uint8_t { request, reply };

struct PacketLabel {
  std::string text;     ///< "SADD numbers 50". Of an unknown protocol, the first line if it can be printed, or else the size
  std::string command;  ///< the same without any data of the user: "SADD". Of an unknown protocol, the size
};

PacketLabel label_of_packet(std::string_view data, Direction direction);

}  // namespace sim::servers
