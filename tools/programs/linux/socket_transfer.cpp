// Reads and writes of a host's sockets.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>

#include <csignal>

#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/icmp.hpp"
#include "tools/programs/linux/interfaces.hpp"
#include "tools/programs/linux/name_server.hpp"
#include "tools/programs/linux/socket_calls.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

namespace sim::kernel {

namespace {

using State = Socket::State;

constexpr std::size_t kTooLongForDatagram = 1U << 16U;

Outcome broken_pipe(Call& call, int flags) {
  if ((flags & MSG_NOSIGNAL) == 0) call.kernel.signals.send(call.thread, SIGPIPE);
  return fails(EPIPE);
}

// ---- control messages

template <class T>
std::string control_message(int level, int type, const T& value) {
  cmsghdr header{};
  header.cmsg_len = CMSG_LEN(sizeof value);
  header.cmsg_level = level;
  header.cmsg_type = type;
  std::string bytes = std::string(bytes_of(header)).append(bytes_of(value));
  bytes.resize(CMSG_SPACE(sizeof value));
  return bytes;
}

std::vector<std::string> control_messages_of(const Call& call, const Socket& socket, const Datagram& datagram) {
  constexpr int kHops = 64;
  const SocketOptions& options = socket.options;
  const IpAddress to = datagram.to.address;
  const std::vector<Interface> interfaces = interfaces_of(call.host().network.sockets.attachment());
  const auto arrival = std::ranges::find(interfaces, to.value, &Interface::address);
  const int index = (arrival == interfaces.end() ? interfaces.front() : *arrival).index;
  const std::int64_t now = call.kernel.clock.read(ClockKind::realtime);
  std::vector<std::string> messages;
  const auto add_if = [&](int level, int option, int type, const auto& value) {
    if (options.is_on(level, option)) messages.push_back(control_message(level, type, value));
  };
  add_if(SOL_SOCKET, SO_TIMESTAMP, SCM_TIMESTAMP, timeval_of(now));
  add_if(SOL_SOCKET, SO_TIMESTAMPNS, SCM_TIMESTAMPNS, timespec_of(now));
  in6_pktinfo of_v6{.ipi6_addr = {}, .ipi6_ifindex = static_cast<unsigned>(index)};
  std::ranges::copy(bytes_of_v6(to), of_v6.ipi6_addr.s6_addr);
  add_if(IPPROTO_IPV6, IPV6_RECVPKTINFO, IPV6_PKTINFO, of_v6);
  if (to.is_v6) {
    add_if(IPPROTO_IPV6, IPV6_RECVHOPLIMIT, IPV6_HOPLIMIT, kHops);
    add_if(IPPROTO_IPV6, IPV6_RECVTCLASS, IPV6_TCLASS, 0);
  } else {
    add_if(IPPROTO_IP, IP_PKTINFO, IP_PKTINFO, in_pktinfo{index, {htonl(to.value)}, {htonl(to.value)}});
    add_if(IPPROTO_IP, IP_RECVTTL, IP_TTL, kHops);
    add_if(IPPROTO_IP, IP_RECVTOS, IP_TOS, std::uint8_t{0});
  }
  return messages;
}

void write_header(const Call& call, Ptr<msghdr> address, const std::vector<std::string>& messages, int flags) {
  msghdr header = call.memory.read(address);
  std::string control;
  for (const std::string& message : messages) {
    if (control.size() + message.size() > header.msg_controllen) flags |= MSG_CTRUNC;
    if ((flags & MSG_CTRUNC) == 0) control += message;
  }
  call.memory.write_bytes(remote<char>(header.msg_control), control);
  header.msg_controllen = control.size();
  header.msg_flags = flags;
  call.memory.write(address, header);
}

/// UDP_SEGMENT, of the socket or of the message; 0: none.
std::size_t segment_size_of(const Call& call, const Socket& socket, const Transfer& transfer) {
  constexpr std::size_t kMaxControlBytes = 20'480;  // net.core.optmem_max
  auto size = static_cast<std::size_t>(socket.options.number(IPPROTO_UDP, UDP_SEGMENT));
  const auto* const address = std::get_if<Ptr<msghdr>>(&transfer.data);
  if (address == nullptr) return size;
  const msghdr header = call.memory.read(*address);
  if (header.msg_controllen > kMaxControlBytes) fail_with(ENOBUFS);
  for (std::size_t offset = 0; offset + sizeof(cmsghdr) <= header.msg_controllen;) {
    const Ptr<char> place = remote<char>(header.msg_control) + offset;
    const auto message = call.memory.read(place.as<cmsghdr>());
    if (message.cmsg_len < sizeof message || message.cmsg_len > header.msg_controllen - offset) fail_with(EINVAL);
    if (message.cmsg_level == IPPROTO_UDP && message.cmsg_type == UDP_SEGMENT)
      size = call.memory.read(place.as<std::uint16_t>(sizeof message));
    offset += CMSG_ALIGN(message.cmsg_len);
  }
  return size;
}

// ---- datagrams

Outcome read_datagram(Call& call, OpenFile file, Socket& socket, const Transfer& transfer) {
  if (transfer.has_flag(MSG_ERRQUEUE)) return fails(EAGAIN);
  if (socket.error != 0) return fails(take_error(socket, file));
  const std::optional<Datagram> datagram = take_datagram(file.fd, transfer.has_flag(MSG_PEEK));
  if (!datagram) {
    const std::int64_t patience = patience_with(call, file, Direction::read, transfer.has_flag(MSG_DONTWAIT));
    if (patience == 0) return fails(EAGAIN);
    if (poll_now(file.fd, POLLRDHUP) != 0) return returns(0);  // it is shut down
    return call.block(wait_for_file(call, std::move(file), Direction::read, patience));
  }
  const std::size_t given = transfer.buffers(call.memory).scatter(0, datagram->data);
  write_endpoint(call.memory, socket, datagram->from, transfer.address(call.memory));
  if (const auto* header = std::get_if<Ptr<msghdr>>(&transfer.data))
    write_header(call, *header, control_messages_of(call, socket, *datagram), given < datagram->data.size() ? MSG_TRUNC : 0);
  return returns_size(transfer.has_flag(MSG_TRUNC) ? datagram->data.size() : given);
}

void check_reachable(Call& call, const Socket& socket, IpAddress to) {
  const Sockets& sockets = call.host().network.sockets;
  if (to.is_group()) {
    const bool is_broadcast = to.value >> 28U != 14;
    if (is_broadcast && !socket.options.is_on(SOL_SOCKET, SO_BROADCAST)) fail_with(EACCES);
    call.kernel.findings.remark("sent a datagram to a group, which reaches nobody: multicast and broadcast are not simulated");
  } else if (!sockets.is_local(to) && !sockets.is_in_cluster(to)) {
    call.kernel.findings.remark("sent a datagram to an address outside of the cluster, which is unreachable");
    fail_with(ENETUNREACH);
  }
}

Outcome write_datagram(Call& call, const OpenFile& file, Socket& socket, const Transfer& transfer) {
  Sockets& sockets = call.host().network.sockets;
  const std::string data = transfer.buffers(call.memory).gather(0, kTooLongForDatagram);
  if (socket.protocol == Protocol::netlink) {
    for (std::string& answer : answer_netlink(sockets.attachment(), data, socket.own.address.value))
      post_datagram(socket, {.data = std::move(answer)});
    return returns_size(data.size());
  }
  if (socket.own.port == 0) sockets.bind_anywhere(socket);  // even if the call fails
  if (transfer.has_flag(MSG_OOB)) return fails(EOPNOTSUPP);
  if (transfer.has_flag(MSG_MORE)) call.kernel.findings.note_missing("the effect of MSG_MORE on datagrams");
  const AddressBuffer address = transfer.address(call.memory);
  const bool names_receiver = address.address && address.size != 0;
  if (!names_receiver && socket.state != State::connected) return fails(EDESTADDRREQ);
  const Endpoint to = names_receiver ? read_destination(call, socket, address) : socket.peer;
  if (names_receiver && to.port == 0 && socket.protocol == Protocol::udp) return fails(EINVAL);
  check_reachable(call, socket, to.address);
  if (socket.error != 0) return fails(take_error(socket, file));
  if (socket.is_shut_down) return fails(EPIPE);
  if (socket.protocol == Protocol::icmp) {
    send_echo(sockets, socket, to.address, data);
    return returns_size(data.size());
  }
  if (to == kNameServer && (call.kernel.settings.is_container() || call.kernel.settings.docker)) {
    if (std::optional<std::string> answer = answer_dns_query(call.kernel, data))
      post_datagram(socket, {.from = to, .to = socket.own, .data = *std::move(answer)});
    return returns_size(data.size());
  }

  const std::size_t segment_size = segment_size_of(call, socket, transfer);
  const std::size_t piece = segment_size == 0 || data.size() == kTooLongForDatagram ? kTooLongForDatagram : segment_size;
  for (std::size_t sent = 0; sent == 0 || sent < data.size(); sent += piece)
    send_udp(sockets, socket, to, data.substr(sent, piece));
  return returns_size(data.size());
}

// ---- connections

/// TCP names no sender, and takes no receiver. Its Unix socket would.
Outcome read_connection(Call& call, OpenFile file, const Transfer& transfer) {
  const AddressBuffer address = transfer.address(call.memory);
  if (!address.address || poll_now(file.fd, POLLIN) == 0) return read_stream(call, std::move(file), transfer);
  const Outcome outcome = read_stream(call, std::move(file), transfer);
  const bool passes = !outcome.result && outcome.turn != Turn::ends;
  const Outcome made = passes ? returns(call.execute()) : outcome;
  if (made.result.value_or(0) >= 0) call.memory.write(address.size_field, 0);
  return made;
}

}  // namespace

Socket& socket_of(Call& call, int fd, const OpenFile& file) {
  Network& network = call.host().network;
  const std::shared_ptr<Socket> socket = network.sockets.of(file).shared_from_this();
  socket->holder = {.process = call.process.id, .fd = fd};
  network.tcp.note_call_on(*socket);
  if (socket->protocol == Protocol::tcp && network.sockets.is_local(socket->peer.address)) network.settle_loopback();
  return *socket;
}

int take_error(Socket& socket, const OpenFile& file) {
  socket_option<int>(file, SO_ERROR);                                  // clears that of the Unix socket
  if (socket.protocol == Protocol::udp) take_datagram(file.fd, true);  // drops what has made it readable
  return std::exchange(socket.error, 0);
}

int tcp_state_of(const Socket& socket) {
  switch (socket.state) {
    case State::listening: return TCP_LISTEN;
    case State::connecting: return TCP_SYN_SENT;
    case State::connected: return socket.is_closed_by_peer ? TCP_CLOSE_WAIT : socket.is_shut_down ? TCP_FIN_WAIT2 : TCP_ESTABLISHED;
    default: return TCP_CLOSE;
  }
}

std::optional<Outcome> check_connection(Call& call, Socket& socket, const OpenFile& file, Direction direction, int flags) {
  if ((flags & MSG_FASTOPEN) != 0) {
    call.kernel.findings.note_missing("TCP Fast Open");
    return fails(EOPNOTSUPP);
  }
  if (socket.state == State::fresh || socket.state == State::listening)
    return direction == Direction::write ? broken_pipe(call, flags) : fails(ENOTCONN);
  if ((flags & MSG_ERRQUEUE) != 0) return fails(EAGAIN);
  if ((flags & MSG_OOB) != 0) {
    if (direction == Direction::write) call.remark_on_limit();
    return fails(direction == Direction::write ? EOPNOTSUPP : EINVAL);
  }
  if (socket.error == 0) return std::nullopt;
  if (direction == Direction::write) {
    const int error = take_error(socket, file);
    return error == EPIPE ? broken_pipe(call, flags) : fails(error);
  }
  // What has arrived before the error is read first. After a FIN, a reset is only for writers.
  if (int unread = 0; ioctl(file.fd, FIONREAD, &unread) == 0 && unread > 0) return std::nullopt;
  return socket.error == EPIPE ? returns(0) : fails(take_error(socket, file));
}

Outcome read_socket(Call& call, OpenFile file, const Transfer& transfer) {
  if (transfer.offset) return fails(ESPIPE);
  Socket& socket = socket_of(call, transfer.fd, file);
  if (socket.protocol != Protocol::tcp) return read_datagram(call, std::move(file), socket, transfer);
  if (const auto outcome = check_connection(call, socket, file, Direction::read, transfer.socket_flags.value_or(0)))
    return *outcome;
  return read_connection(call, std::move(file), transfer);
}

Outcome write_socket(Call& call, OpenFile file, const Transfer& transfer) {
  if (transfer.offset) return fails(ESPIPE);
  Socket& socket = socket_of(call, transfer.fd, file);
  if (socket.protocol != Protocol::tcp) return write_datagram(call, file, socket, transfer);
  if (const auto outcome = check_connection(call, socket, file, Direction::write, transfer.socket_flags.value_or(0)))
    return *outcome;
  if (!transfer.peer.address) return write_stream(call, std::move(file), transfer);
  call.request = call.request.with(4, 0).with(5, 0);  // TCP ignores the receiver of sendto
  if (patience_with(call, file, Direction::write, transfer.has_flag(MSG_DONTWAIT)) == 0) return returns(call.execute());
  return write_stream(call, std::move(file), transfer);
}

}  // namespace sim::kernel
