// The system calls of a machine's programs that concern sockets. sockets.hpp has the model.
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>

#include "tools/programs/servers/machine/machine.hpp"

namespace sim::servers {

namespace {

constexpr int kTypeBits = 0xf;

/// Nothing: it is of another family.
std::optional<Endpoint> endpoint_at(const guest::Thread& t, long address) {
  const auto given = t.get<sockaddr_in>(address);
  if (given.sin_family != AF_INET) return std::nullopt;
  return Endpoint{ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
}

/// `size_at` has the room, and gets the size.
void put_endpoint(const guest::Thread& t, long address, long size_at, Endpoint endpoint) {
  if (address == 0) return;
  const sockaddr_in out{
      .sin_family = AF_INET, .sin_port = htons(endpoint.port), .sin_addr = {htonl(endpoint.address)}, .sin_zero = {}};
  t.write(address, &out, std::min<std::size_t>(t.get<socklen_t>(size_at), sizeof out));
  t.put(size_at, socklen_t{sizeof out});
}

/// Where a call that sends or receives has its address, and the size of that.
std::pair<long, long> address_in_call(const guest::Thread& t) {
  if (t.call() == SYS_sendto || t.call() == SYS_recvfrom) return {t.argument(4), t.argument(5)};
  if (t.call() != SYS_sendmsg && t.call() != SYS_recvmsg) return {0, 0};
  return {t.get<long>(t.argument(1)), t.argument(1) + long{offsetof(msghdr, msg_namelen)}};
}

bool is_time_limit(int level, int name) { return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO); }

}  // namespace

Machine::Next Machine::on_socket(Thread& t) {
  const int family = t.small(0);
  const int type = t.small(1) & kTypeBits;
  if (family == AF_UNIX || family == AF_NETLINK) return Next::go;
  if (family == AF_INET6) return answer(t, -EAFNOSUPPORT);  // as on a host without IPv6
  const bool tcp = type == SOCK_STREAM && (t.small(2) == 0 || t.small(2) == IPPROTO_TCP);
  const bool udp = type == SOCK_DGRAM && (t.small(2) == 0 || t.small(2) == IPPROTO_UDP);
  if (family != AF_INET || (!tcp && !udp)) {
    constexpr int multipath = 262;  // Go tries it, and then TCP
    if (t.small(2) != multipath) remark("was refused a socket that is neither TCP nor UDP");
    return answer(t, -EPROTONOSUPPORT);
  }
  const user_regs_struct asked = t.regs;
  t.set_argument(0, AF_UNIX);
  t.set_argument(2, 0);
  if (const long fd = complete(t, asked); fd >= 0) sockets_.adopt(copy_of(*t.process, fd).get(), udp);
  return Next::go;
}

Machine::Next Machine::on_socket_call(Thread& t) {
  std::optional<File> file = file_of(t, t.small(0));
  if (!file) return Next::go;
  Socket* const socket = sockets_.find(file->facts);
  if (socket == nullptr) return on_unix_socket_call(t, *std::move(file));
  switch (t.call()) {
    case SYS_bind: {
      collect_written();  // a connection that was closed in this turn may hold the port
      const std::optional<Endpoint> to = endpoint_at(t, t.argument(1));
      const long result = to ? sockets_.bind(*socket, file->copy.get(), *to) : -EAFNOSUPPORT;
      if (result == -EADDRINUSE && socket->option(SOL_SOCKET, SO_REUSEPORT) != 0)
        remark("was refused a port: SO_REUSEPORT is not simulated");
      return answer(t, result);
    }
    case SYS_listen: return answer(t, sockets_.listen(*socket, file->copy.get()));
    case SYS_connect: return on_connect(t, *std::move(file), *socket);
    case SYS_getsockname: put_endpoint(t, t.argument(1), t.argument(2), socket->own); return answer(t, 0);
    case SYS_getpeername:
      if (socket->state != Socket::State::connected) return answer(t, -ENOTCONN);
      put_endpoint(t, t.argument(1), t.argument(2), socket->peer);
      return answer(t, 0);
    case SYS_getsockopt: return get_option(t, *file, *socket);
    case SYS_setsockopt:
      if (t.small(1) == IPPROTO_IP && t.small(2) == IP_ADD_MEMBERSHIP) remark("joins a multicast group, which is not simulated");
      if (t.small(1) == IPPROTO_TCP && t.small(2) == TCP_USER_TIMEOUT) remark("sets TCP_USER_TIMEOUT, which has no effect here");
      return set_option(t, *socket);
    default: return socket->state == Socket::State::listening ? on_accept(t, *std::move(file)) : answer(t, -EINVAL);
  }
}

Machine::Next Machine::on_unix_socket_call(Thread& t, File file) {
  if (t.call() == SYS_accept || t.call() == SYS_accept4) return wait_until_ready(t, std::move(file), false, 0);
  if (t.call() != SYS_connect || t.get<sa_family_t>(t.argument(1)) != AF_UNIX) return Next::go;
  // A folder of the real host may have a socket of a real server.
  struct stat target {};
  const bool abstract = t.get<char>(t.argument(1) + long{sizeof(sa_family_t)}) == 0;
  if (abstract || stat(path_in_call(t, AT_FDCWD, t.argument(1) + long{sizeof(sa_family_t)}).c_str(), &target) != 0) return Next::go;
  if (on_disk(target) || std::ranges::count(volatile_devices_, target.st_dev) > 0) return Next::go;
  remark("was refused a Unix socket of the real host");
  return answer(t, -ECONNREFUSED);
}

Machine::Next Machine::on_connect(Thread& t, File file, Socket& socket) {
  const bool begins = socket.udp || socket.state == Socket::State::fresh;
  if (begins) {
    const std::optional<Endpoint> to = endpoint_at(t, t.argument(1));
    if (!to && socket.udp) socket.state = Socket::State::fresh;  // AF_UNSPEC ends the association
    if (!to) return answer(t, socket.udp ? 0 : -EAFNOSUPPORT);
    const long result = sockets_.connect(socket, file.copy.get(), *to);
    if (result == -ENETUNREACH && !socket.udp)
      remark("tried to connect to an address outside of the cluster, which is unreachable");
    if (result != -EINPROGRESS) return answer(t, result);
  }
  switch (socket.state) {
    case Socket::State::connecting:
      if ((fcntl(file.copy.get(), F_GETFL) & O_NONBLOCK) != 0) return answer(t, begins ? -EINPROGRESS : -EALREADY);
      return wait_until_ready(t, std::move(file), true, 0);
    case Socket::State::connected: return answer(t, std::exchange(socket.connect_returned, true) ? -EISCONN : 0);
    case Socket::State::ended: return answer(t, socket.error == 0 ? -ECONNABORTED : -std::exchange(socket.error, 0));
    default: return answer(t, -EISCONN);
  }
}

Machine::Next Machine::on_accept(Thread& t, File file) {
  const auto options = sockets_.find(file.facts)->options;
  if (wait_until_ready(t, std::move(file), false, 0) == Next::other) return Next::other;
  const user_regs_struct asked = t.regs;
  t.set_argument(1, 0);
  t.set_argument(2, 0);
  const long fd = complete(t, asked);
  if (fd < 0) return Next::go;
  Socket& accepted = sockets_.accepted(copy_of(*t.process, fd).get());
  accepted.options = options;
  put_endpoint(t, t.argument(1), t.argument(2), accepted.peer);
  return Next::go;
}

// Options are only remembered. sockets.cpp reads those of keep-alive, SO_LINGER and SO_REUSEADDR.
Machine::Next Machine::set_option(Thread& t, Socket& socket) {
  const int level = t.small(1);
  const int name = t.small(2);
  if (is_time_limit(level, name)) return Next::go;
  int value = t.small(4) >= static_cast<int>(sizeof value) ? t.get<int>(t.argument(3)) : t.get<char>(t.argument(3));
  if (level == SOL_SOCKET && name == SO_LINGER) value = value == 0 ? -1 : t.get<linger>(t.argument(3)).l_linger;
  socket.options[{level, name}] = value;
  return answer(t, 0);
}

Machine::Next Machine::get_option(Thread& t, const File& file, Socket& socket) {
  const int level = t.small(1);
  const int name = t.small(2);
  if (is_time_limit(level, name)) return Next::go;
  std::array<int, 64> value{socket.option(level, name)};
  std::size_t size = sizeof(int);
  if (level == IPPROTO_TCP && name == TCP_INFO) size = sizeof value;
  if (level == IPPROTO_TCP && name == TCP_MAXSEG) value[0] = 1460;
  if (level == IPPROTO_IP && name == IP_OPTIONS) size = 0;
  switch (level == SOL_SOCKET ? name : 0) {
    case SO_ERROR: {
      socklen_t room = sizeof(int);
      getsockopt(file.copy.get(), SOL_SOCKET, SO_ERROR, value.data(), &room);  // clears that of the Unix socket
      value[0] = std::exchange(socket.error, 0);
      break;
    }
    case SO_TYPE: value[0] = socket.udp ? SOCK_DGRAM : SOCK_STREAM; break;
    case SO_DOMAIN: value[0] = AF_INET; break;
    case SO_PROTOCOL: value[0] = socket.udp ? IPPROTO_UDP : IPPROTO_TCP; break;
    case SO_ACCEPTCONN: value[0] = socket.state == Socket::State::listening ? 1 : 0; break;
    case SO_SNDBUF:
    case SO_RCVBUF: value[0] = 2 * socket.option(level, name, Sockets::kBufferBytes); break;
    case SO_LINGER:
      value[1] = std::max(0, socket.option(level, name, -1));
      value[0] = socket.option(level, name, -1) >= 0 ? 1 : 0;
      size = sizeof(linger);
      break;
    default: break;
  }
  size = std::min<std::size_t>(size, t.get<socklen_t>(t.argument(4)));
  t.write(t.argument(3), value.data(), size);
  t.put(t.argument(4), static_cast<socklen_t>(size));
  return answer(t, 0);
}

Machine::Next Machine::transfer_datagram(Thread& t, File file, Socket& socket, bool writes) {
  constexpr std::size_t too_long = 1U << 16U;
  const auto [address, size_at] = address_in_call(t);
  std::string bytes;
  if (t.call() == SYS_sendfile) return answer(t, -EINVAL);
  if (writes) {
    for (const auto& [buffer, size] : buffers_in_call(t)) {
      std::string part(std::min(size, too_long), '\0');
      if (!t.read(buffer, part.data(), part.size())) return answer(t, -EFAULT);
      bytes += part;
    }
    const std::optional<Endpoint> to = address == 0 ? std::nullopt : endpoint_at(t, address);
    if (address != 0 && !to) return answer(t, -EAFNOSUPPORT);
    const long result = sockets_.send_datagram(socket, file.copy.get(), to, std::move(bytes));
    if (result == -ENETUNREACH) remark("sent a datagram to an address outside of the cluster, or to a group, which is unreachable");
    return answer(t, result);
  }
  const int flags = message_flags(t);
  Endpoint from;
  if (!Sockets::take_datagram(file.copy.get(), (flags & MSG_PEEK) != 0, from, bytes))
    return wait_until_ready(t, std::move(file), false, flags);
  std::size_t given = 0;
  for (const auto& [buffer, size] : buffers_in_call(t)) {
    const std::size_t part = std::min(size, bytes.size() - given);
    t.write(buffer, bytes.data() + given, part);
    given += part;
  }
  put_endpoint(t, address, size_at, from);
  if (t.call() == SYS_recvmsg) {
    t.put(t.argument(1) + long{offsetof(msghdr, msg_controllen)}, std::size_t{0});
    t.put(t.argument(1) + long{offsetof(msghdr, msg_flags)}, given < bytes.size() ? int{MSG_TRUNC} : 0);
  }
  return answer(t, static_cast<long>((flags & MSG_TRUNC) != 0 ? bytes.size() : given));
}

}  // namespace sim::servers
