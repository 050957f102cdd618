#ifdef __x86_64__

#include "tools/programs/linux/interfaces.hpp"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>

namespace sim::kernel {

namespace {

constexpr unsigned char kPrefixBits = 8;
constexpr int kQueueLength = 1000;

/// One message of netlink.
class Message {
 public:
  template <class Body>
  Message(std::uint16_t type, const Body& body) : type_(type), bytes_(bytes_of(body)) {}

  Message& add(unsigned short type, std::string_view value) {
    bytes_ += bytes_of(rtattr{static_cast<unsigned short>(RTA_LENGTH(value.size())), type});
    bytes_ += value;
    bytes_.resize(NLMSG_ALIGN(bytes_.size()));
    return *this;
  }
  Message& add_address(unsigned short type, std::uint32_t address) { return add(type, bytes_of(htonl(address))); }
  std::string as_answer_to(const nlmsghdr& request, std::uint32_t port, std::uint16_t flags) const {
    const nlmsghdr header{static_cast<std::uint32_t>(sizeof header + bytes_.size()), type_, flags, request.nlmsg_seq, port};
    return std::string(bytes_of(header)).append(bytes_);
  }

 private:
  std::uint16_t type_;
  std::string bytes_;
};

Message link_of(const Interface& interface) {
  constexpr unsigned kLowerUp = 0x10000;
  constexpr unsigned char kUp = 6;  // IF_OPER_UP
  Message message(RTM_NEWLINK, ifinfomsg{AF_UNSPEC, 0, interface.type(), interface.index, interface.flags() | kLowerUp, 0});
  return message.add(IFLA_IFNAME, std::string(interface.name) + '\0')
      .add(IFLA_TXQLEN, bytes_of(kQueueLength))
      .add(IFLA_OPERSTATE, bytes_of(interface.is_loopback ? std::uint8_t{0} : kUp))
      .add(IFLA_MTU, bytes_of(interface.mtu()))
      .add(IFLA_ADDRESS, bytes_of(interface.hardware_address()))
      .add(IFLA_BROADCAST, std::string(interface.hardware_address().size(), interface.is_loopback ? '\0' : '\xff'));
}

std::vector<Message> addresses_of(IpAddress own, int family) {
  std::vector<Message> messages;
  for (const Interface& interface : interfaces_of(own)) {
    if (family == AF_INET6) break;
    const unsigned char scope = interface.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
    Message& message = messages.emplace_back(
        RTM_NEWADDR, ifaddrmsg{AF_INET, kPrefixBits, IFA_F_PERMANENT, scope, static_cast<unsigned>(interface.index)});
    message.add_address(IFA_ADDRESS, interface.address).add_address(IFA_LOCAL, interface.address);
    if (!interface.is_loopback) message.add_address(IFA_BROADCAST, interface.broadcast());
    message.add(IFA_LABEL, std::string(interface.name) + '\0');
  }
  if (family != AF_INET)
    messages.emplace_back(RTM_NEWADDR, ifaddrmsg{AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST, 1})
        .add(IFA_ADDRESS, bytes_of(in6addr_loopback));
  return messages;
}

std::vector<Message> routes_of(IpAddress own, int family) {
  if (family == AF_INET6) return {};
  const Interface ethernet = interfaces_of(own).back();
  Message standard(RTM_NEWROUTE, rtmsg{AF_INET, 0, 0, 0, RT_TABLE_MAIN, RTPROT_BOOT, RT_SCOPE_UNIVERSE, RTN_UNICAST, 0});
  Message cluster(RTM_NEWROUTE, rtmsg{AF_INET, kPrefixBits, 0, 0, RT_TABLE_MAIN, RTPROT_KERNEL, RT_SCOPE_LINK, RTN_UNICAST, 0});
  standard.add_address(RTA_GATEWAY, ethernet.gateway()).add(RTA_OIF, bytes_of(ethernet.index));
  cluster.add_address(RTA_DST, ethernet.network())
      .add_address(RTA_PREFSRC, ethernet.address)
      .add(RTA_OIF, bytes_of(ethernet.index));
  return {standard, cluster};
}

/// Nothing: no such list is simulated.
std::optional<std::vector<Message>> dump(IpAddress own, std::uint16_t type, int family) {
  if (type == RTM_GETADDR) return addresses_of(own, family);
  if (type == RTM_GETROUTE) return routes_of(own, family);
  if (type != RTM_GETLINK) return std::nullopt;
  return std::vector{link_of(interfaces_of(own).front()), link_of(interfaces_of(own).back())};
}

std::optional<Message> single_link(IpAddress own, std::string_view body) {
  ifinfomsg asked{};
  body.copy(reinterpret_cast<char*>(&asked), sizeof asked);
  for (const Interface& interface : interfaces_of(own)) {
    const bool is_named =
        asked.ifi_index == 0 && body.find(std::string(interface.name) + '\0', sizeof asked) != std::string_view::npos;
    if (asked.ifi_index == interface.index || is_named) return link_of(interface);
  }
  return std::nullopt;
}

sockaddr sockaddr_of(std::uint32_t address) {
  const sockaddr_in given{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(address)}, .sin_zero = {}};
  sockaddr out{};
  std::memcpy(&out, &given, sizeof out);
  return out;
}

Outcome list_interfaces(Call& call, IpAddress own, Ptr<ifconf> argument) {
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
    case SIOCGIFBRDADDR: entry.ifr_addr = sockaddr_of(interface.is_loopback ? 0 : interface.broadcast()); return true;
    case SIOCGIFNETMASK: entry.ifr_addr = sockaddr_of(Interface::kNetmask); return true;
    case SIOCGIFMTU: entry.ifr_mtu = interface.mtu(); return true;
    case SIOCGIFMETRIC: entry.ifr_metric = 0; return true;
    case SIOCGIFTXQLEN: entry.ifr_qlen = kQueueLength; return true;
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

std::array<Interface, 2> interfaces_of(IpAddress own) {
  return {{{.index = 1, .name = "lo", .address = own.loopback().value, .is_loopback = true},
           {.index = 2, .name = "eth0", .address = own.value}}};
}

std::vector<std::string> answer_netlink(IpAddress own, std::string_view request, std::uint32_t port) {
  nlmsghdr header{};
  if (request.copy(reinterpret_cast<char*>(&header), sizeof header) < sizeof header) return {};
  const std::string_view body = request.substr(sizeof header);
  const auto error = [&](int number) {
    return std::vector{Message(NLMSG_ERROR, nlmsgerr{-number, header}).as_answer_to(header, port, 0)};
  };
  constexpr std::uint16_t kKinds = 4;  // new, delete, get and set
  if (header.nlmsg_type % kKinds != RTM_GETLINK % kKinds) return error(EPERM);
  if ((header.nlmsg_flags & NLM_F_DUMP) == 0) {
    if (header.nlmsg_type != RTM_GETLINK) return error(EOPNOTSUPP);
    const std::optional<Message> link = single_link(own, body);
    return link ? std::vector{link->as_answer_to(header, port, 0)} : error(ENODEV);
  }
  const std::optional<std::vector<Message>> messages = dump(own, header.nlmsg_type, body.empty() ? AF_UNSPEC : body.front());
  if (!messages) return error(EOPNOTSUPP);
  std::vector<std::string> datagrams(messages->empty() ? 0 : 1);
  for (const Message& message : *messages) datagrams.front() += message.as_answer_to(header, port, NLM_F_MULTI);
  datagrams.push_back(Message(NLMSG_DONE, 0).as_answer_to(header, port, NLM_F_MULTI));
  return datagrams;
}

std::optional<Outcome> answer_interface_ioctl(Call& call, IpAddress own, unsigned request, std::uint64_t argument) {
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

#endif
