// getsockopt and setsockopt. socket_options.hpp has the options that only have a value.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <array>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

constexpr uint32_t kSegmentBytes = 1448;

Outcome get_peer_credentials(Call& call, const OpenFile& file, Ptr<ucred> value, Ptr<socklen_t> size) {
  if (const long result = call.execute(); result != 0 || call.memory.read(size) != sizeof(ucred)) return returns(result);
  const pid_t id = call.memory.read(value).pid;
  if (const std::optional<Owner> foreign = id == 0 ? call.host().network.tcp.foreign_peer_of(file.fd) : std::nullopt)
    call.memory.write(value, {.pid = 0, .uid = foreign->uid, .gid = foreign->gid});
  if (const Thread* peer = call.kernel.processes.find_thread(id))
    call.memory.write(value, {.pid = id, .uid = peer->credentials.user.effective, .gid = peer->credentials.group.effective});
  return returns(0);
}

std::string tcp_info_of(const Socket& socket) {
  constexpr size_t kBytesOfLinux = 232;
  tcp_info info{};
  info.tcpi_state = static_cast<std::uint8_t>(tcp_state_of(socket));
  info.tcpi_rto = 200'000;
  info.tcpi_snd_mss = kSegmentBytes;
  info.tcpi_rcv_mss = kSegmentBytes;
  info.tcpi_pmtu = 1500;
  info.tcpi_snd_cwnd = 10;
  std::string bytes(bytes_of(info));
  bytes.resize(kBytesOfLinux);
  return bytes;
}

/// Of an option that follows from the socket's state. Nothing: it is none of those.
std::optional<std::string> state_option(Socket& socket, const OpenFile& file, int level, int name) {
  const auto number = [](int value) { return std::string(bytes_of(value)); };
  const bool is_tcp = socket.protocol == Protocol::tcp;
  if (level == IPPROTO_TCP && name == TCP_INFO && is_tcp) return tcp_info_of(socket);
  if (level == IPPROTO_TCP && name == TCP_MAXSEG && is_tcp && socket.state == Socket::State::connected)
    return number(kSegmentBytes);
  if (level != SOL_SOCKET) return std::nullopt;
  switch (name) {
    case SO_ERROR: return number(take_error(socket, file));
    case SO_TYPE: return number(is_tcp ? SOCK_STREAM : socket.protocol == Protocol::udp ? SOCK_DGRAM : SOCK_RAW);
    case SO_DOMAIN: return number(socket.family);
    case SO_PROTOCOL: return number(is_tcp ? IPPROTO_TCP : socket.protocol == Protocol::udp ? IPPROTO_UDP : 0);
    case SO_ACCEPTCONN: return number(socket.state == Socket::State::listening ? 1 : 0);
    case SO_SNDLOWAT: return number(1);
    case SO_PEERCRED: return std::string(bytes_of(ucred{0, ~uid_t{0}, ~gid_t{0}}));
    default: return std::nullopt;
  }
}

bool is_about_groups(int level, int name) {
  constexpr std::array kOfV4{IP_ADD_MEMBERSHIP,         IP_DROP_MEMBERSHIP, IP_ADD_SOURCE_MEMBERSHIP,
                             IP_DROP_SOURCE_MEMBERSHIP, MCAST_JOIN_GROUP,   MCAST_LEAVE_GROUP};
  constexpr std::array kOfV6{IPV6_JOIN_GROUP, IPV6_LEAVE_GROUP, MCAST_JOIN_GROUP, MCAST_LEAVE_GROUP};
  return (level == IPPROTO_IP && std::ranges::count(kOfV4, name) > 0) ||
         (level == IPPROTO_IPV6 && std::ranges::count(kOfV6, name) > 0);
}

Outcome unknown_option(Call& call, const Socket& socket, int level, int name, int error) {
  if (level == IPPROTO_IPV6 && !socket.options.has_level(level)) return fails(error);  // so does Linux, for a socket of IPv4
  call.kernel.findings.note_missing("the socket option " + std::to_string(name) + " of the level " + std::to_string(level));
  return fails(error);
}

}  // namespace

Outcome sys_getsockopt(Call& call, int fd, int level, int name, Ptr<char> value, Ptr<socklen_t> size) {
  const OpenFile file = call.file(fd);
  const bool asks_for_user = level == SOL_SOCKET && name == SO_PEERCRED && call.kernel.settings.is_container();
  if (file.kind != FileKind::socket) return asks_for_user ? get_peer_credentials(call, file, value.as<ucred>(), size) : passes();
  Socket& socket = socket_of(call, fd, file);
  const auto room = static_cast<int>(call.memory.read(size));
  if (room < 0) return fails(EINVAL);
  std::optional<std::string> bytes = state_option(socket, file, level, name);
  if (!bytes && socket.options.knows(level, name)) bytes = socket.options.get(level, name);
  if (!bytes) return unknown_option(call, socket, level, name, socket.options.has_level(level) ? ENOPROTOOPT : EOPNOTSUPP);
  bytes->resize(std::min(bytes->size(), static_cast<size_t>(room)));
  call.memory.write_bytes(value, *bytes);
  call.memory.write(size, static_cast<socklen_t>(bytes->size()));
  return returns(0);
}

Outcome sys_setsockopt(Call& call, int fd, int level, int name, Ptr<char> value, socklen_t size) {
  constexpr socklen_t kMaxValueBytes = 256;
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return passes();
  Socket& socket = socket_of(call, fd, file);
  if (level == SOL_NETLINK && socket.protocol == Protocol::netlink) return returns(0);
  if (is_about_groups(level, name)) {
    call.kernel.findings.remark("joins a multicast group, which is not simulated");
    return returns(0);
  }
  if (!socket.options.knows(level, name)) return unknown_option(call, socket, level, name, ENOPROTOOPT);
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY && socket.own.port != 0) return fails(EINVAL);
  // The resolver of glibc sets it at each lookup, and a container never gets an error for it to show.
  const bool is_of_resolver = call.kernel.settings.docker && level == IPPROTO_IP && name == IP_RECVERR;
  if (const auto inert = name_of_inert_option(level, name); inert && !is_of_resolver)
    call.kernel.findings.note_missing(std::string("the effect of ").append(*inert));
  socket.options.set(level, name, call.memory.read_bytes(value, std::min(size, kMaxValueBytes)));
  return returns(0);
}

}  // namespace sim::kernel
