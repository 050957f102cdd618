#include "tools/programs/linux/udp.hpp"

#include <sys/socket.h>

#include <array>
#include <cstring>

#include "tools/programs/linux/unix_sockets.hpp"

namespace sim::kernel {

namespace {

constexpr std::size_t kMaxDataOfV4 = 65'507;
constexpr std::size_t kMaxDataOfV6 = 65'527;

struct Header {
  Endpoint from;
  Endpoint to;
};

}  // namespace

int post_datagram(const Socket& socket, const Datagram& datagram) {
  return send_to_name(socket.name(), std::string(bytes_of(Header{datagram.from, datagram.to})).append(datagram.data));
}

// A message without a header only makes the socket readable, for its error.
std::optional<Datagram> take_datagram(int fd, bool only_peeks) {
  static std::array<char, sizeof(Header) + kMaxDataOfV6> bytes{};
  ssize_t size = 0;
  while ((size = recv(fd, bytes.data(), bytes.size(), MSG_DONTWAIT | (only_peeks ? MSG_PEEK : 0))) == 1) {
    if (only_peeks) recv(fd, bytes.data(), 1, MSG_DONTWAIT);
  }
  if (size < static_cast<ssize_t>(sizeof(Header))) return std::nullopt;
  Header header;
  std::memcpy(&header, bytes.data(), sizeof header);
  return Datagram{header.from, header.to,
                  std::string(bytes.data() + sizeof header, static_cast<std::size_t>(size) - sizeof header)};
}

void connect_udp(Sockets& sockets, Socket& socket, Endpoint to) {
  if (socket.own.port == 0) sockets.bind_anywhere(socket);
  socket.own.address = socket.bound.address;
  socket.own.address = sockets.source_for(socket, to.address);
  socket.peer = to;
  socket.state = Socket::State::connected;
}

void send_udp(Sockets& sockets, Socket& socket, Endpoint to, std::string data) {
  if (data.size() > (to.address.is_v6 ? kMaxDataOfV6 : kMaxDataOfV4)) fail_with(EMSGSIZE);
  const Endpoint from{sockets.source_for(socket, to.address), socket.own.port};
  if (to.address.is_group()) return;
  if (!sockets.is_local(to.address))
    return sockets.send({.kind = Packet::datagram, .from = from, .to = to, .data = std::move(data)});
  if (sockets.attachment().is_shared && sockets.receiver_of(Protocol::udp, from, to) == nullptr)
    return sockets.to_other_hosts({.kind = Packet::datagram, .from = from, .to = to, .data = std::move(data)});
  // Only on loopback does ICMP say that a port is closed.
  if (receive_udp(sockets, {from, to, std::move(data)}) || socket.state != Socket::State::connected || socket.peer != to) return;
  socket.error = ECONNREFUSED;
  send_to_name(socket.name(), "!");
}

bool receive_udp(Sockets& sockets, const Datagram& datagram) {
  while (const std::shared_ptr<Socket> socket = sockets.receiver_of(Protocol::udp, datagram.from, datagram.to)) {
    if (post_datagram(*socket, datagram) != ECONNREFUSED) return true;
    sockets.forget(*socket);
  }
  return false;
}

}  // namespace sim::kernel
