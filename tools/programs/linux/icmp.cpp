#include "tools/programs/linux/icmp.hpp"

#include <netinet/ip.h>
#include <netinet/ip_icmp.h>

#include "tools/programs/linux/udp.hpp"

namespace sim::kernel {

namespace {

constexpr std::size_t kMaxMessageBytes = IP_MAXPACKET - sizeof(iphdr);

/// RFC 1071. The field at `offset` counts as 0.
void set_checksum(std::string& bytes, std::size_t offset) {
  bytes.replace(offset, 2, 2, '\0');
  std::uint32_t sum = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    sum += std::uint32_t{static_cast<unsigned char>(bytes[i])} << (i % 2 == 0 ? 8U : 0U);
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + (sum >> 16U);
  bytes.replace(offset, 2, bytes_of(htons(static_cast<std::uint16_t>(~sum))));
}

std::string ip_header_of(const Segment& reply) {
  iphdr header{};
  header.version = IPVERSION;
  header.ihl = sizeof header / sizeof(std::uint32_t);
  header.tot_len = htons(static_cast<std::uint16_t>(sizeof header + reply.data.size()));
  header.ttl = IPDEFTTL;
  header.protocol = IPPROTO_ICMP;
  header.saddr = htonl(reply.from.address.value);
  header.daddr = htonl(reply.to.address.value);
  std::string bytes(bytes_of(header));
  set_checksum(bytes, offsetof(iphdr, check));
  return bytes;
}

}  // namespace

void send_echo(Sockets& sockets, const Socket& socket, IpAddress to, std::string message) {
  if (message.size() > kMaxMessageBytes) fail_with(EMSGSIZE);
  if (message.size() < sizeof(icmphdr) || message.front() != ICMP_ECHO) fail_with(EINVAL);
  if (!socket.is_raw) message.replace(offsetof(icmphdr, un), 2, bytes_of(htons(socket.own.port)));  // its identifier
  const Endpoint from{sockets.source_for(socket, to), socket.own.port};
  sockets.send({.kind = Packet::echo, .from = from, .to = {.address = to}, .data = std::move(message)});
}

void receive_icmp(Sockets& sockets, const Segment& segment) {
  if (segment.kind == Packet::echo) {
    Segment reply{.kind = Packet::echo_reply, .from = segment.to, .to = segment.from, .data = segment.data};
    reply.data.front() = ICMP_ECHOREPLY;
    set_checksum(reply.data, offsetof(icmphdr, checksum));
    return sockets.send(std::move(reply));
  }
  const std::shared_ptr<Socket> socket = sockets.receiver_of(Protocol::icmp, segment.from, segment.to);
  if (socket == nullptr) return;
  post_datagram(*socket,
                {.from = segment.from, .to = segment.to, .data = (socket->is_raw ? ip_header_of(segment) : "") + segment.data});
}

}  // namespace sim::kernel
