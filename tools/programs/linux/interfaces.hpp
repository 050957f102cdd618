// The network interfaces of a host, as netlink, ioctl and /proc describe them. The namespace's real ones depend on the
// modules of the kernel, and carry real times.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "tools/programs/linux/attachment.hpp"
#include "tools/programs/linux/call.hpp"

namespace sim::kernel {

struct Interface {
  int index = 0;
  std::string name;
  std::uint32_t address = 0;
  Subnet subnet{};
  bool is_loopback = false;

  static constexpr int kQueueLength = 1000;
  int mtu() const { return is_loopback ? 65536 : 1500; }
  unsigned flags() const;
  unsigned short type() const;
  std::array<unsigned char, 6> hardware_address() const;
};

/// lo is the first.
std::vector<Interface> interfaces_of(const Attachment& own);

/// The datagrams with which the kernel answers a request of NETLINK_ROUTE. `port` is that of the socket.
std::vector<std::string> answer_netlink(const Attachment& own, std::string_view request, std::uint32_t port);
/// For SIOCGIFCONF, and the requests with an ifreq. Nothing: it is none of those.
std::optional<Outcome> answer_interface_ioctl(Call& call, const Attachment& own, unsigned request, std::uint64_t argument);

}  // namespace sim::kernel
