// The files of /proc/net.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/interfaces.hpp"
#include "tools/programs/linux/procfs.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

/// Each word of the address as it lies in memory.
std::string endpoint_text(Endpoint endpoint, int family) {
  const std::uint32_t word = htonl(endpoint.address.value);
  if (family == AF_INET) return fmt::format("{:08X}:{:04X}", word, endpoint.port);
  const bool is_mapped = !endpoint.address.is_v6 && !endpoint.address.is_any();
  return fmt::format("{:016X}{:08X}{:08X}:{:04X}", 0, is_mapped ? htonl(0xffff) : 0, word, endpoint.port);
}

}  // namespace

std::string proc_net_dev(const Procfs::Source& source) {
  std::string text =
      "Inter-|   Receive                                                |  Transmit\n"
      " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier "
      "compressed\n";
  for (const Interface& interface : interfaces_of(source.sockets.attachment()))
    text += fmt::format("{:>6}: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n", interface.name);
  return text;
}

std::string proc_net_route(const Procfs::Source& source) {
  std::string routes;
  for (const Interface& interface : interfaces_of(source.sockets.attachment())) {
    if (interface.is_loopback) continue;
    const Subnet& subnet = interface.subnet;
    if (routes.empty())
      routes = fmt::format("{}\t00000000\t{:08X}\t0003\t0\t0\t0\t00000000\t0\t0\t0\n", interface.name, htonl(subnet.gateway));
    routes += fmt::format("{}\t{:08X}\t00000000\t0001\t0\t0\t0\t{:08X}\t0\t0\t0\n", interface.name, htonl(subnet.network),
                          htonl(subnet.netmask()));
  }
  return "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" + routes;
}

std::string proc_net_sockets(const Procfs::Source& source) {
  const Protocol protocol = source.name.starts_with("tcp") ? Protocol::tcp : Protocol::udp;
  const int family = source.name.ends_with('6') ? AF_INET6 : AF_INET;
  std::string text = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
  int row = 0;
  for (const std::shared_ptr<Socket>& socket : source.sockets.all()) {
    const int state = tcp_state_of(*socket);
    if (socket->protocol != protocol || socket->family != family || socket->own.port == 0) continue;
    if (protocol == Protocol::tcp && state == TCP_CLOSE) continue;
    text += fmt::format("{:4}: {} {} {:02X} 00000000:00000000 00:00000000 00000000 {:5} {:8} {} 1 0000000000000000 100 0 0 10 0\n",
                        row++, endpoint_text(socket->own, family), endpoint_text(socket->peer, family), state, kUserId, 0,
                        source.inodes.number_of(socket->file));
  }
  return text;
}

}  // namespace sim::kernel
