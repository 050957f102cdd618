#include "tools/programs/servers/messages.hpp"

#include <fmt/format.h>

#include <cassert>

#include "sim/core/base64.hpp"
#include "sim/trace/packets.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/servers/packet_label.hpp"
namespace sim::servers {

std::string_view Bytes::shown_as() const {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> out;
    for (std::uint8_t i = 0; i <= static_cast<std::uint8_t>(Packet::open_file); ++i) out.push_back(enum_name(Packet{i}));
    return out;
  }();
  return names[static_cast<std::size_t>(packet)];
}

std::uint64_t Bytes::wire_bytes() const {
  constexpr std::uint64_t headers = 40;
  return headers + data.size();
}

void json_into(std::string& out, const Bytes& bytes) {
  out += fmt::format(R"({{"from_port":{},"to_port":{})", bytes.from_port, bytes.to_port);
  if (bytes.connection != 0) out += fmt::format(R"(,"connection":{})", bytes.connection);
  if (!bytes.data.empty()) {
    assert(bytes.secrets);
    const auto shown = [](std::string_view text) { return Value(packets::printable(text)).to_json(); };
    const std::string starred = bytes.secrets->starred(bytes.data);
    const PacketLabel label = label_of_packet(starred, bytes.is_from_opener ? Direction::request : Direction::reply);
    // The parts of a label may give a credential away that its bytes do not.
    out += fmt::format(R"(,"size":{},"label":{},"command":{},"data":{},"bytes":"{}")", bytes.data.size(),
                       shown(guest::clipped(bytes.secrets->masked(label.text), kMaxLabelBytes)), shown(label.command),
                       shown(bytes.secrets->masked(bytes.data)), to_base64(starred));
  }
  out += '}';
}

}  // namespace sim::servers
