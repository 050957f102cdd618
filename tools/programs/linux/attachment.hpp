// Attachment: what a host knows of the networks around it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/programs/linux/packet.hpp"

namespace sim::kernel {

struct Subnet {
  std::uint32_t network = 0;
  std::uint8_t prefix_bits = 8;  ///< from 1 to 30
  std::uint32_t gateway = 0;     ///< nothing answers there. Programs find their own address by the default route
  SIM_DESCRIBE(Subnet, network, prefix_bits, gateway)

  std::uint32_t netmask() const { return ~std::uint32_t{0} << (32U - prefix_bits); }
  std::uint32_t broadcast() const { return network | ~netmask(); }
  bool contains(std::uint32_t address) const { return (address & netmask()) == network; }
};

/// eth0, eth1 and so on.
struct Ethernet {
  std::uint32_t address = 0;
  Subnet subnet{};
  SIM_DESCRIBE(Ethernet, address, subnet)
};

struct NameRecord {
  std::string name{};                      ///< in lower case, and without a final dot
  std::vector<std::uint32_t> addresses{};  ///< none: its containers are down or in other networks
  SIM_DESCRIBE(NameRecord, name, addresses)
};

/// How Findings::note_missing names a host outside of the cluster.
inline constexpr std::string_view kMissingName = "the host name ";

struct PointerRecord {
  std::uint32_t address = 0;
  std::string name{};
  SIM_DESCRIBE(PointerRecord, address, name)
};

struct Attachment {
  std::vector<Ethernet> interfaces{};  ///< the first has the default route
  std::vector<Subnet> subnets{};       ///< all of the cluster
  std::vector<NameRecord> names{};     ///< these two are for Docker's resolver
  std::vector<PointerRecord> pointers{};
  bool is_shared = false;  ///< other hosts have the same interfaces, loopback included
  SIM_DESCRIBE(Attachment, interfaces, subnets, names, pointers, is_shared)

  /// That of a host that is no container: all nodes are in 10.0.0.0/8.
  static Attachment of_host(IpAddress address) {
    Subnet cluster{.network = address.value & 0xff000000U};
    cluster.gateway = cluster.broadcast() - 1;
    return {.interfaces = {{.address = address.value, .subnet = cluster}}, .subnets = {cluster}};
  }

  /// nullptr: it has none.
  const Ethernet* route_to(std::uint32_t address) const {
    for (const Ethernet& interface : interfaces) {
      if (interface.subnet.contains(address)) return &interface;
    }
    return interfaces.empty() ? nullptr : &interfaces.front();
  }
};

}  // namespace sim::kernel
