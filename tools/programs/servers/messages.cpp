#include "tools/programs/servers/messages.hpp"

#include <fmt/format.h>

#include <cassert>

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
  constexpr std::size_t most_shown = 96;
  out += fmt::format(R"({{"from_port":{},"to_port":{})", bytes.from_port, bytes.to_port);
  if (!bytes.data.empty()) {
    assert(bytes.secrets);
    std::string shown = bytes.secrets->masked(bytes.data, most_shown);
    for (char& c : shown) c = c >= ' ' && c <= '~' ? c : '.';  // as tcpdump -A
    out += fmt::format(R"(,"size":{},"data":{})", bytes.data.size(), Value(shown).to_json());
  }
  out += '}';
}

}  // namespace sim::servers
