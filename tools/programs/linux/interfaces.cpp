#include "tools/programs/linux/interfaces.hpp"

#include <arpa/inet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>

namespace sim::kernel {

namespace {

sockaddr sockaddr_of(std::uint32_t address) {
  const sockaddr_in given{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(address)}, .sin_zero = {}};
  sockaddr out{};
  std::memcpy(&out, &given, sizeof out);
  return out;
}

Outcome list_interfaces(Call& call, const Attachment& own, Ptr<ifconf> argument) {
  ifconf list = call.memory.read(argument);
  const Ptr<ifreq> entries = remote<ifreq>(list.ifc_req);
  std::size_t count = 0;
  for (const Interface& interface : interfaces_of(own)) {
    if (entries && static_cast<int>((count + 1) * sizeof(ifreq)) > list.ifc_len) break;
    ifreq entry{};
    interface.name.copy(entry.ifr_name, IFNAMSIZ);
    entry.ifr_addr = sockaddr_of(interface.address);
    if (entries) call.memory.write(entries + count, entry);
    ++count;
  }
  list.ifc_len = static_cast<int>(count * sizeof(ifreq));
  call.memory.write(argument, list);
  return returns(0);
}

/// False: no such question is simulated.
bool describe(const Interface& interface, unsigned request, ifreq& entry) {
  switch (request) {
    case SIOCGIFNAME:
      std::memset(entry.ifr_name, 0, IFNAMSIZ);
      interface.name.copy(entry.ifr_name, IFNAMSIZ);
      return true;
    case SIOCGIFINDEX: entry.ifr_ifindex = interface.index; return true;
    case SIOCGIFFLAGS: entry.ifr_flags = static_cast<short>(interface.flags()); return true;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR: entry.ifr_addr = sockaddr_of(interface.address); return true;
    case SIOCGIFBRDADDR: entry.ifr_addr = sockaddr_of(interface.is_loopback ? 0 : interface.subnet.broadcast()); return true;
    case SIOCGIFNETMASK: entry.ifr_addr = sockaddr_of(interface.subnet.netmask()); return true;
    case SIOCGIFMTU: entry.ifr_mtu = interface.mtu(); return true;
    case SIOCGIFMETRIC: entry.ifr_metric = 0; return true;
    case SIOCGIFTXQLEN: entry.ifr_qlen = Interface::kQueueLength; return true;
    case SIOCGIFHWADDR:
      entry.ifr_hwaddr = {.sa_family = interface.type(), .sa_data = {}};
      std::ranges::copy(interface.hardware_address(), entry.ifr_hwaddr.sa_data);
      return true;
    default: return false;
  }
}

}  // namespace

unsigned Interface::flags() const { return IFF_UP | IFF_RUNNING | (is_loopback ? IFF_LOOPBACK : IFF_BROADCAST | IFF_MULTICAST); }

unsigned short Interface::type() const { return is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER; }

// As Docker makes one of the address.
std::array<unsigned char, 6> Interface::hardware_address() const {
  if (is_loopback) return {};
  const auto byte = [&](unsigned shift) { return static_cast<unsigned char>(address >> shift); };
  return {0x02, 0x42, byte(24), byte(16), byte(8), byte(0)};
}

std::vector<Interface> interfaces_of(const Attachment& own) {
  std::vector<Interface> all{{.index = 1, .name = "lo", .address = INADDR_LOOPBACK, .is_loopback = true}};
  for (const Ethernet& ethernet : own.interfaces) {
    const auto before = static_cast<int>(all.size());
    all.push_back(
        {.index = before + 1, .name = "eth" + std::to_string(before - 1), .address = ethernet.address, .subnet = ethernet.subnet});
  }
  return all;
}

std::optional<Outcome> answer_interface_ioctl(Call& call, const Attachment& own, unsigned request, std::uint64_t argument) {
  constexpr unsigned kLastRequest = 0x89ff;
  if (request < SIOCGIFNAME || request > kLastRequest) return std::nullopt;
  if (request == SIOCGIFCONF) return list_interfaces(call, own, {argument});
  ifreq entry = call.memory.read(Ptr<ifreq>{argument});
  for (const Interface& interface : interfaces_of(own)) {
    const std::string_view name(entry.ifr_name, strnlen(entry.ifr_name, IFNAMSIZ));
    if (request == SIOCGIFNAME ? entry.ifr_ifindex != interface.index : name != interface.name) continue;
    if (!describe(interface, request, entry)) return fails(EOPNOTSUPP);
    call.memory.write(Ptr<ifreq>{argument}, entry);
    return returns(0);
  }
  return fails(ENODEV);
}

}  // namespace sim::kernel
