// The calls on sockets besides transfers and options. sockets.hpp has the model. Unix sockets are the kernel's own.
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

using State = Socket::State;

constexpr int kTypeBits = 0xf;

/// It fails for any other.
Protocol protocol_of(Call& call, int domain, int type, int protocol) {
  const bool is_internet = domain == AF_INET || domain == AF_INET6;
  if (is_internet && type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) return Protocol::tcp;
  if (is_internet && type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) return Protocol::udp;
  if (domain == AF_NETLINK && (type == SOCK_RAW || type == SOCK_DGRAM) && protocol == NETLINK_ROUTE) return Protocol::netlink;
  const bool may_be_raw = type == SOCK_RAW && call.thread.credentials.is_capable(CAP_NET_RAW);
  const bool is_for_ping = domain == AF_INET && protocol == IPPROTO_ICMP && (type == SOCK_DGRAM || may_be_raw);
  if (is_for_ping && call.kernel.settings.docker) return Protocol::icmp;
  if (domain == AF_PACKET || (is_internet && type == SOCK_RAW)) fail_with(EPERM);  // as for any user but root
  call.kernel.findings.note_missing("a socket of the family " + std::to_string(domain) + " with the protocol " +
                                    std::to_string(protocol));
  if (is_internet && type != SOCK_STREAM && type != SOCK_DGRAM) fail_with(type > SOCK_PACKET ? EINVAL : ESOCKTNOSUPPORT);
  fail_with(is_internet || domain == AF_NETLINK ? EPROTONOSUPPORT : EAFNOSUPPORT);
}

/// Puts a new Unix socket in the place of one that is used up. Copies of the descriptor and epolls keep the old one.
OpenFile renew(Call& call, int fd, OpenFile file, Socket& socket) {
  if (!socket.is_used_up) return file;
  socket.is_used_up = false;
  const int closes_on_exec = call.execute(Request::of(SYS_fcntl, fd, F_GETFD)) == FD_CLOEXEC ? O_CLOEXEC : 0;
  const long fresh = call.execute(Request::of(SYS_socket, AF_UNIX, SOCK_STREAM | (file.flags() & O_NONBLOCK), 0));
  if (fresh < 0) fail_with(static_cast<int>(-fresh));
  call.kernel.descriptors.drop_copies();
  call.execute(Request::of(SYS_dup3, fresh, fd, closes_on_exec));
  call.execute(Request::of(SYS_close, fresh));
  const Fd copy = Descriptors::copy_of(call.process, fd);
  call.host().network.sockets.attach(socket.shared_from_this(), copy.get());
  return call.file(fd);
}

// ---- Unix sockets

/// With its final zero. Nothing: the address names no file.
std::optional<std::string> path_of_socket(const Call& call, Ptr<sockaddr> address, socklen_t size) {
  sockaddr_un name{};
  call.memory.try_read(address.as<char>(), &name, std::min<size_t>(size, sizeof name));
  if (name.sun_family != AF_UNIX || name.sun_path[0] == 0) return std::nullopt;
  return std::string(name.sun_path, strnlen(name.sun_path, sizeof name.sun_path)) + '\0';
}

/// The new file matters where files have owners or are shared.
Outcome bind_unix(Call& call, Ptr<sockaddr> address, socklen_t size) {
  const std::optional<std::string> name = path_of_socket(call, address, size);
  if (!name || !(call.kernel.settings.is_container() || call.kernel.settings.shares_files)) return passes();
  const StackScratch path(call.thread, *name);
  return call.host().files.mknod(call, FileName::of_link({.text = path.pointer()}), S_IFSOCK);
}

// ---- connect

/// No virtual time passes until the other host has answered, so even a socket that does not block waits for that.
Outcome connect_to_other_host(Call& call, int fd, const Found& target, std::uint32_t host) {
  Tcp& tcp = call.host().network.tcp;
  const Credentials& who = call.thread.credentials;
  const std::shared_ptr<Socket> socket =
      tcp.connect_to_file(host, call.host().shared.shared_name_of(target), {.uid = who.user.effective, .gid = who.group.effective});
  const auto finish_wait = [&tcp, socket, fd](Call& again, WaitEnd) {
    tcp.join_to_file(*socket, again.file(fd).fd);
    return returns(0);
  };
  return call.block({.condition = [socket] { return socket->state != State::connecting; },
                     .on_signal = Wait::OnSignal::ignore,
                     .then = finish_wait});
}

Outcome connect_unix(Call& call, int fd, const OpenFile& file, Ptr<sockaddr> address, socklen_t size) {
  // A folder of the user's machine may have the socket of a real server.
  if (const std::optional<std::string> name = path_of_socket(call, address, size)) {
    const StackScratch path(call.thread, *name);
    const std::optional<Found> target = look_up(call, FileName::of({.text = path.pointer()}));
    if (target && call.host().inodes.device_of(target->status.st_dev) == Device::user_files) {
      call.kernel.findings.remark("was refused a Unix socket of the real machine");
      return fails(ECONNREFUSED);
    }
    if (target) call.host().permissions.require(call.thread.credentials, *target, W_OK);
    if (const std::optional<std::uint32_t> host = target ? call.host().shared.host_of_socket(*target) : std::nullopt) {
      if (socket_option<int>(file, SO_TYPE) == SOCK_STREAM) return connect_to_other_host(call, fd, *target, *host);
      throw Unsupported{"uses " + target->path() + " of another node, but only stream sockets on a shared volume are simulated"};
    }
  }
  const long result = execute_without_waiting(call, file, call.request);
  const bool finds_backlog_full = result == -EAGAIN && patience_with(call, file, Direction::write) != 0;
  return finds_backlog_full ? call.retry_later() : returns(result);
}

/// After a failure has been reported, the socket can try again.
Outcome report_connect(Call& call, OpenFile file, Socket& socket, bool has_just_begun) {
  if (socket.state == State::connecting) {
    const std::int64_t patience = patience_with(call, file, Direction::write);
    if (patience == 0) return fails(has_just_begun ? EINPROGRESS : EALREADY);
    Wait wait = wait_for_file(call, std::move(file), Direction::write, patience);
    wait.timeout_result = -EINPROGRESS;
    return call.block(std::move(wait));
  }
  if (!socket.is_connect_pending) return fails(EISCONN);
  socket.is_connect_pending = false;
  if (socket.state == State::connected) return returns(0);
  const int error = take_error(socket, file);
  socket.state = State::fresh;
  socket.peer = {};
  call.host().network.sockets.unbind(socket);
  return fails(error == 0 ? ECONNABORTED : error);
}

Outcome connect_tcp(Call& call, int fd, OpenFile file, Socket& socket, AddressBuffer address) {
  if (socket.state != State::fresh) return report_connect(call, std::move(file), socket, false);
  Network& network = call.host().network;
  const Endpoint to = read_destination(call, socket, address);
  if (to.address.is_group() || (!network.sockets.is_local(to.address) && !network.sockets.is_in_cluster(to.address))) {
    call.kernel.findings.remark("tried to connect to an address outside of the cluster, which is unreachable");
    return fails(ENETUNREACH);
  }
  file = renew(call, fd, std::move(file), socket);
  network.tcp.connect(socket, file.fd, to, call.process.task == kInit);
  return report_connect(call, std::move(file), socket, true);
}

Outcome connect_datagrams(Call& call, Socket& socket, AddressBuffer address) {
  Sockets& sockets = call.host().network.sockets;
  if (call.memory.read(address.address.as<sa_family_t>()) != AF_UNSPEC) {
    connect_udp(sockets, socket, read_destination(call, socket, address));
    return returns(0);
  }
  socket.state = State::fresh;
  socket.peer = {};
  sockets.unbind(socket);
  return returns(0);
}

}  // namespace

Outcome sys_socket(Call& call, int domain, int type, int protocol) {
  if (domain == AF_UNIX) return passes();
  const auto socket = std::make_shared<Socket>(protocol_of(call, domain, type & kTypeBits, protocol), domain);
  const int real_type = socket->protocol == Protocol::tcp ? SOCK_STREAM : SOCK_DGRAM;
  const long fd = call.execute(Request::of(SYS_socket, AF_UNIX, real_type | (type & ~kTypeBits), 0));
  if (fd < 0) return returns(fd);
  socket->own.address.is_v6 = domain == AF_INET6;
  if (domain == AF_NETLINK) socket->own.address.value = static_cast<uint32_t>(call.process.id);  // its port
  socket->bound = socket->own;
  socket->is_raw = (type & kTypeBits) == SOCK_RAW;
  if (socket->protocol == Protocol::tcp) call.host().network.tcp.set_defaults(*socket);
  call.host().network.sockets.attach(socket, Descriptors::copy_of(call.process, static_cast<int>(fd)).get());
  return returns(fd);
}

Outcome sys_bind(Call& call, int fd, Ptr<sockaddr> address, socklen_t size) {
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return bind_unix(call, address, size);
  Socket& socket = socket_of(call, fd, file);
  if (socket.protocol == Protocol::netlink) return returns(0);
  const Endpoint to = read_endpoint(call.memory, socket, {.address = address, .size = size});
  if (!to.address.is_v6 && socket.options.is_on(IPPROTO_IPV6, IPV6_V6ONLY)) return fails(EINVAL);
  call.host().network.collect();  // a connection that was closed in this turn may hold the port
  call.host().network.sockets.bind(socket, to);
  return returns(0);
}

Outcome sys_listen(Call& call, int fd, int backlog) {
  OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return passes();
  Socket& socket = socket_of(call, fd, file);
  if (socket.protocol != Protocol::tcp) return fails(EOPNOTSUPP);
  if (socket.state == State::fresh) file = renew(call, fd, std::move(file), socket);
  call.host().network.tcp.listen(socket, file.fd, backlog);
  return returns(0);
}

Outcome sys_connect(Call& call, int fd, Ptr<sockaddr> address, socklen_t size) {
  OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return connect_unix(call, fd, file, address, size);
  Socket& socket = socket_of(call, fd, file);
  if (socket.protocol == Protocol::netlink) return returns(0);
  if (socket.protocol != Protocol::tcp) return connect_datagrams(call, socket, {.address = address, .size = size});
  return connect_tcp(call, fd, std::move(file), socket, {.address = address, .size = size});
}

Outcome sys_accept(Call& call, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size) {
  OpenFile file = call.file(fd);
  if (!S_ISSOCK(file.status.st_mode)) return fails(ENOTSOCK);
  if (file.kind != FileKind::socket) {
    return socket_option<int>(file, SO_ACCEPTCONN) == 0 ? passes() : pass_when_ready(call, std::move(file), Direction::read);
  }
  const Socket& listener = socket_of(call, fd, file);
  if (listener.protocol != Protocol::tcp) return fails(EOPNOTSUPP);
  if (listener.state != State::listening) return fails(EINVAL);
  if (pass_when_ready(call, std::move(file), Direction::read).turn == Turn::ends) return {.turn = Turn::ends};

  const long accepted = call.execute(call.request.with(1, 0).with(2, 0));
  if (accepted < 0) return returns(accepted);
  Socket& socket = call.host().network.tcp.accepted(Descriptors::copy_of(call.process, static_cast<int>(accepted)).get());
  socket.holder = {.process = call.process.id, .fd = static_cast<int>(accepted)};
  write_endpoint(call.memory, socket, socket.peer, {.address = address, .size_field = size});
  return returns(accepted);
}

Outcome sys_shutdown(Call& call, int fd, int how) {
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket || how < SHUT_RD || how > SHUT_RDWR) return passes();
  Socket& socket = socket_of(call, fd, file);
  Tcp& tcp = call.host().network.tcp;
  if (socket.state == State::listening) {
    if (how == SHUT_WR) return returns(0);
    tcp.stop_listening(socket, file.fd);
    return returns(call.execute(call.request.with(1, int{SHUT_RDWR})));  // wakes those who wait in accept
  }
  if (how != SHUT_RD && socket.state != State::fresh) socket.is_shut_down = true;
  if (socket.protocol != Protocol::tcp) {
    call.execute();  // it takes effect even if it fails
    return socket.state == State::connected ? returns(0) : fails(ENOTCONN);
  }
  if (socket.state == State::fresh || socket.state == State::ended) return fails(ENOTCONN);
  if (how != SHUT_RD) return passes();
  tcp.shut_down_reading(socket);
  return returns(0);
}

Outcome sys_getsockname(Call& call, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size) {
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return passes();
  const Socket& socket = socket_of(call, fd, file);
  write_endpoint(call.memory, socket, socket.own, {.address = address, .size_field = size});
  return returns(0);
}

Outcome sys_getpeername(Call& call, int fd, Ptr<sockaddr> address, Ptr<socklen_t> size) {
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::socket) return passes();
  const Socket& socket = socket_of(call, fd, file);
  if (socket.state != State::connected) return fails(ENOTCONN);
  write_endpoint(call.memory, socket, socket.peer, {.address = address, .size_field = size});
  return returns(0);
}

}  // namespace sim::kernel
