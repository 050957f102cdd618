#include "tools/programs/linux/network.hpp"

#include "tools/programs/linux/icmp.hpp"

namespace sim::kernel {

void Network::receive(const Segment& segment) {
  if (segment.kind == Packet::datagram) {
    receive_udp(sockets, {segment.from, segment.to, segment.data});
  } else if (is_connectionless(segment.kind)) {
    receive_icmp(sockets, segment);
  } else {
    tcp.receive(segment);
  }
}

// False: there was nothing.
bool Network::deliver_loopback() {
  const bool any = !sockets.loopback.empty();
  for (; !sockets.loopback.empty(); sockets.loopback.pop_front()) receive(sockets.loopback.front());
  return any;
}

void Network::collect(const std::function<void(std::int64_t)>& other) {
  deliver_loopback();
  do {
    watcher.for_each_ready([&](std::int64_t key, std::uint32_t events) {
      if (key >= 0) tcp.collect(key, events);
      if (key < 0 && other) other(key);
    });
  } while (deliver_loopback());
}

void Network::settle_loopback() {
  if (!tcp.has_loopback()) return;
  deliver_loopback();
  do {
    watcher.for_each_ready([&](std::int64_t key, std::uint32_t events) {
      if (tcp.is_loopback(key)) tcp.collect(key, events);
    });
  } while (deliver_loopback());
}

void Network::clear() {
  tcp.clear();
  sockets.clear();
}

}  // namespace sim::kernel
