// The answers of NETLINK_ROUTE about a host's links, addresses and routes.
#include <arpa/inet.h>
#include <linux/rtnetlink.h>

#include "tools/programs/linux/interfaces.hpp"

namespace sim::kernel {

namespace {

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
      .add(IFLA_TXQLEN, bytes_of(Interface::kQueueLength))
      .add(IFLA_OPERSTATE, bytes_of(interface.is_loopback ? std::uint8_t{0} : kUp))
      .add(IFLA_MTU, bytes_of(interface.mtu()))
      .add(IFLA_ADDRESS, bytes_of(interface.hardware_address()))
      .add(IFLA_BROADCAST, std::string(interface.hardware_address().size(), interface.is_loopback ? '\0' : '\xff'));
}

std::vector<Message> addresses_of(const Attachment& own, int family) {
  std::vector<Message> messages;
  for (const Interface& interface : interfaces_of(own)) {
    if (family == AF_INET6) break;
    const unsigned char scope = interface.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
    Message& message = messages.emplace_back(RTM_NEWADDR, ifaddrmsg{AF_INET, interface.subnet.prefix_bits, IFA_F_PERMANENT, scope,
                                                                    static_cast<unsigned>(interface.index)});
    message.add_address(IFA_ADDRESS, interface.address).add_address(IFA_LOCAL, interface.address);
    if (!interface.is_loopback) message.add_address(IFA_BROADCAST, interface.subnet.broadcast());
    message.add(IFA_LABEL, std::string(interface.name) + '\0');
  }
  if (family != AF_INET)
    messages.emplace_back(RTM_NEWADDR, ifaddrmsg{AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST, 1})
        .add(IFA_ADDRESS, bytes_of(in6addr_loopback));
  return messages;
}

std::vector<Message> routes_of(const Attachment& own, int family) {
  std::vector<Message> routes;
  for (const Interface& interface : interfaces_of(own)) {
    if (family == AF_INET6 || interface.is_loopback) continue;
    const Subnet& subnet = interface.subnet;
    if (routes.empty()) {
      routes.emplace_back(RTM_NEWROUTE, rtmsg{AF_INET, 0, 0, 0, RT_TABLE_MAIN, RTPROT_BOOT, RT_SCOPE_UNIVERSE, RTN_UNICAST, 0})
          .add_address(RTA_GATEWAY, subnet.gateway)
          .add(RTA_OIF, bytes_of(interface.index));
    }
    routes
        .emplace_back(RTM_NEWROUTE,
                      rtmsg{AF_INET, subnet.prefix_bits, 0, 0, RT_TABLE_MAIN, RTPROT_KERNEL, RT_SCOPE_LINK, RTN_UNICAST, 0})
        .add_address(RTA_DST, subnet.network)
        .add_address(RTA_PREFSRC, interface.address)
        .add(RTA_OIF, bytes_of(interface.index));
  }
  return routes;
}

/// Nothing: no such list is simulated.
std::optional<std::vector<Message>> dump(const Attachment& own, std::uint16_t type, int family) {
  if (type == RTM_GETADDR) return addresses_of(own, family);
  if (type == RTM_GETROUTE) return routes_of(own, family);
  if (type != RTM_GETLINK) return std::nullopt;
  std::vector<Message> links;
  for (const Interface& interface : interfaces_of(own)) links.push_back(link_of(interface));
  return links;
}

std::optional<Message> single_link(const Attachment& own, std::string_view body) {
  ifinfomsg asked{};
  body.copy(reinterpret_cast<char*>(&asked), sizeof asked);
  for (const Interface& interface : interfaces_of(own)) {
    const bool is_named =
        asked.ifi_index == 0 && body.find(std::string(interface.name) + '\0', sizeof asked) != std::string_view::npos;
    if (asked.ifi_index == interface.index || is_named) return link_of(interface);
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> answer_netlink(const Attachment& own, std::string_view request, std::uint32_t port) {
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

}  // namespace sim::kernel
