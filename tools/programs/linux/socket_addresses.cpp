#include <arpa/inet.h>
#include <linux/netlink.h>

#include <algorithm>
#include <cstring>

#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

constexpr std::size_t kLastWord = 12;

IpAddress address_of(const in6_addr& address) {
  std::uint32_t last = 0;
  std::memcpy(&last, address.s6_addr + kLastWord, sizeof last);
  if (IN6_IS_ADDR_V4MAPPED(&address)) return {.value = ntohl(last)};
  const bool is_own = IN6_IS_ADDR_UNSPECIFIED(&address) || IN6_IS_ADDR_LOOPBACK(&address);
  return {.value = is_own ? ntohl(last) : IpAddress::kForeign, .is_v6 = true};
}

std::string sockaddr_bytes(const Socket& socket, Endpoint endpoint) {
  if (socket.family == AF_NETLINK) return std::string(bytes_of(sockaddr_nl{AF_NETLINK, 0, endpoint.address.value, 0}));
  if (socket.family == AF_INET)
    return std::string(bytes_of(sockaddr_in{AF_INET, htons(endpoint.port), {htonl(endpoint.address.value)}, {}}));
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(endpoint.port);
  if (!endpoint.address.is_any()) std::ranges::copy(bytes_of_v6(endpoint.address), address.sin6_addr.s6_addr);
  return std::string(bytes_of(address));
}

}  // namespace

std::array<unsigned char, 16> bytes_of_v6(IpAddress address) {
  std::array<unsigned char, 16> bytes{};
  if (!address.is_v6) std::fill_n(bytes.begin() + kLastWord - 2, 2, 0xff);
  const std::uint32_t last = htonl(address.value);
  std::memcpy(bytes.data() + kLastWord, &last, sizeof last);
  return bytes;
}

Endpoint read_endpoint(const Memory& memory, const Socket& socket, AddressBuffer from) {
  constexpr socklen_t kShortestOfV6 = 24;  // without a scope
  if (from.size < sizeof(sa_family_t) || from.size > sizeof(sockaddr_storage)) fail_with(EINVAL);
  const sa_family_t family = memory.read(from.address.as<sa_family_t>());
  const bool may_be_v4 = socket.family == AF_INET || (socket.protocol == Protocol::udp && family == AF_INET);
  if (from.size < (may_be_v4 ? sizeof(sockaddr_in) : kShortestOfV6)) fail_with(EINVAL);
  if (family != (may_be_v4 ? AF_INET : AF_INET6)) fail_with(EAFNOSUPPORT);
  if (may_be_v4) {
    const auto given = memory.read(from.address.as<sockaddr_in>());
    return {{.value = ntohl(given.sin_addr.s_addr)}, ntohs(given.sin_port)};
  }
  const in_port_t port = memory.read(from.address.as<in_port_t>(offsetof(sockaddr_in6, sin6_port)));
  return {address_of(memory.read(from.address.as<in6_addr>(offsetof(sockaddr_in6, sin6_addr)))), ntohs(port)};
}

Endpoint read_destination(Call& call, const Socket& socket, AddressBuffer from) {
  Endpoint to = read_endpoint(call.memory, socket, from);
  if (to.address.is_any()) to.address = to.address.loopback();
  const bool crosses_families =
      socket.own.port != 0 && !socket.bound.address.is_any() && socket.bound.address.is_v6 != to.address.is_v6;
  if (!to.address.is_v6 && socket.options.is_on(IPPROTO_IPV6, IPV6_V6ONLY)) fail_with(ENETUNREACH);
  if (crosses_families || to.address == IpAddress{IpAddress::kForeign, true}) fail_with(ENETUNREACH);
  if (socket.bound.address.is_loopback() && !call.host().network.sockets.is_local(to.address)) fail_with(EINVAL);
  return to;
}

void write_endpoint(const Memory& memory, const Socket& socket, Endpoint endpoint, AddressBuffer to) {
  if (!to.address) return;
  const auto room = static_cast<int>(memory.read(to.size_field));
  if (room < 0) fail_with(EINVAL);
  const std::string bytes = sockaddr_bytes(socket, endpoint);
  memory.write_bytes(to.address.as<char>(), std::string_view(bytes).substr(0, static_cast<std::size_t>(room)));
  memory.write(to.size_field, static_cast<socklen_t>(bytes.size()));
}

}  // namespace sim::kernel
