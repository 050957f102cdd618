#include "tools/programs/servers/machine/sockets.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <cstring>
#include <limits>
#include <system_error>

namespace sim::servers {

using guest::Fd;

namespace {

constexpr std::uint32_t kLoopback = 0x7f000001;
constexpr std::uint32_t kFirstPort = 32768;  // Linux: ip_local_port_range
constexpr std::uint32_t kPorts = 28232;
constexpr std::size_t kLongestDatagram = 65507;
constexpr int kStreamType = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC;
/// The two ends of a connection within the machine have streams that differ in this bit.
constexpr std::int64_t kOtherEnd = 2;

/// An abstract address. The network namespace keeps it private.
struct Name {
  explicit Name(const std::string& text = {}) { text.copy(address.sun_path + 1, sizeof address.sun_path - 2); }
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&address); }
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
};

std::string name_of(bool udp, Endpoint at) {
  return (udp ? "udp " : "tcp ") + std::to_string(at.address) + " " + std::to_string(at.port);
}

bool join_to(int file, const std::string& name) { return ::connect(file, Name(name).get(), sizeof(sockaddr_un)) == 0; }

Fd checked(long file) {
  if (file < 0) throw std::system_error(errno, std::generic_category(), "it has no room for a connection");
  return Fd(file);
}

/// The sizes of buffers must not depend on the settings of the real host. This cannot fail for a socket.
void set_buffer(int file) { setsockopt(file, SOL_SOCKET, SO_SNDBUF, &Sockets::kBufferBytes, sizeof(int)); }

ino_t inode_of(int file) {
  struct stat facts {};
  fstat(file, &facts);
  return facts.st_ino;
}

std::array<char, 1U << 16U>& scratch() {
  static std::array<char, 1U << 16U> bytes{};
  return bytes;
}

}  // namespace

bool give_name(int file, const std::string& name) { return ::bind(file, Name(name).get(), sizeof(sockaddr_un)) == 0; }

// A datagram counts against the buffer of its sender until it is read, so each has a sender of its own.
bool post_to(const std::string& name, std::string_view bytes) {
  const Fd sender = checked(socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  return sendto(sender.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL, Name(name).get(), sizeof(sockaddr_un)) >= 0;
}

int Socket::option(int level, int name, int otherwise) const {
  const auto found = options.find({level, name});
  return found == options.end() ? otherwise : found->second;
}

Sockets::Sockets(std::uint32_t address, int watcher, std::vector<Event>& news)
    : address_(address), watcher_(watcher), news_(&news), door_(checked(socket(AF_UNIX, kStreamType, 0))) {
  [[maybe_unused]] const bool opened = give_name(door_.get(), "door") && ::listen(door_.get(), 1) == 0;
  assert(opened);  // the namespace is new
}

bool Sockets::is_local(std::uint32_t address) const { return address == address_ || address == 0 || address >> 24U == 127; }

std::uint16_t Sockets::free_port() { return static_cast<std::uint16_t>(kFirstPort + ports_used_++ % kPorts); }

// Linux keeps the port of a connection that this side has closed first, unless both sockets have SO_REUSEADDR.
void Sockets::begin_time_wait(const Socket& socket, std::int64_t since) {
  constexpr std::int64_t lasts = 60 * guest::kSecond;
  if (socket.state != Socket::State::connected || socket.fin_received) return;
  std::int64_t& until = time_wait_[{socket.own.port, socket.option(SOL_SOCKET, SO_REUSEADDR) != 0}];
  until = std::max(until, since + lasts);
}

bool Sockets::is_in_time_wait(std::uint16_t port, const Socket& asker) const {
  const auto holds = [&](bool reusable) {
    const auto found = time_wait_.find({port, reusable});
    return found != time_wait_.end() && now_ < found->second;
  };
  return holds(false) || (holds(true) && asker.option(SOL_SOCKET, SO_REUSEADDR) == 0);
}

void Sockets::lose_power() {
  clear();
  time_wait_.clear();
}

void Sockets::clear() {
  // A machine learns of a kill only when it starts again. So the wait counts from the last sign of life, and may be too short.
  for (const auto& [stream, socket] : streams_) begin_time_wait(*socket, socket->last_heard);
  by_inode_.clear();
  streams_.clear();
  unaccepted_.clear();
  local_.clear();
}

// ---- what programs do -----------------------------------------------------------------------------------------------

void Sockets::adopt(int file, bool udp) {
  set_buffer(file);
  const ino_t inode = inode_of(file);
  by_inode_[inode] = std::make_shared<Socket>(Socket{.udp = udp, .inode = inode});
}

Socket* Sockets::find(const struct stat& facts) {
  const auto found = S_ISSOCK(facts.st_mode) ? by_inode_.find(facts.st_ino) : by_inode_.end();
  return found == by_inode_.end() ? nullptr : found->second.get();
}

long Sockets::bind(Socket& socket, int file, Endpoint to) {
  if (socket.own.port != 0) return -EINVAL;
  if (!is_local(to.address)) return -EADDRNOTAVAIL;
  if (!socket.udp && is_in_time_wait(to.port, socket)) return -EADDRINUSE;
  if (to.port == 0) to.port = free_port();
  // A TCP socket gets its name only if it listens.
  const Fd trial = checked(::socket(AF_UNIX, kStreamType, 0));
  if (!give_name(socket.udp ? file : trial.get(), name_of(socket.udp, to))) return -EADDRINUSE;
  socket.own = to;
  return 0;
}

long Sockets::listen(Socket& socket, int file) {
  constexpr int backlog = 4096;
  if (socket.udp) return -EOPNOTSUPP;
  if (socket.state == Socket::State::listening) return 0;
  if (socket.state != Socket::State::fresh) return -EINVAL;
  if (socket.own.port == 0) socket.own.port = free_port();
  if (!give_name(file, name_of(false, socket.own)) || ::listen(file, backlog) != 0) return -errno;
  socket.state = Socket::State::listening;
  news_->push_back({.kind = Event::Kind::listening, .to_port = socket.own.port, .address = socket.own.address});
  return 0;
}

long Sockets::connect(Socket& socket, int file, Endpoint to) {
  if (to.address == 0) to.address = kLoopback;
  if (!is_local(to.address) && to.address >> 24U != address_ >> 24U) return -ENETUNREACH;
  if (socket.own.port == 0) bind(socket, file, {});
  if (socket.own.address == 0) socket.own.address = to.address >> 24U == 127 ? kLoopback : address_;
  socket.peer = to;
  socket.state = socket.udp ? Socket::State::connected : Socket::State::connecting;
  if (socket.udp) return 0;

  if (!join_to(file, "door")) return -errno;
  socket.far = checked(accept4(door_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  set_buffer(socket.far.get());
  // It must not be writable before it is connected, so it is filled.
  while (send(file, scratch().data(), scratch().size(), MSG_DONTWAIT) > 0) {
  }
  socket.stream = 4 * opened_++ + 1;
  streams_[socket.stream] = by_inode_.at(socket.inode);
  watch(socket);
  emit(socket, Packet::open);
  return -EINPROGRESS;
}

Socket& Sockets::accepted(int file) {
  Name name;
  socklen_t size = sizeof name.address;
  getpeername(file, name.get(), &size);  // the far end keeps its name even if it is closed
  const std::shared_ptr<Socket> socket = std::move(unaccepted_.extract(std::stoll(name.address.sun_path + 1)).mapped());
  set_buffer(file);
  socket->inode = inode_of(file);
  by_inode_[socket->inode] = socket;
  return *socket;
}

long Sockets::send_datagram(Socket& socket, int file, std::optional<Endpoint> to, std::string bytes) {
  if (!to && socket.state != Socket::State::connected) return -EDESTADDRREQ;
  if (bytes.size() > kLongestDatagram) return -EMSGSIZE;
  const Endpoint receiver = to.value_or(socket.peer);
  if (!is_local(receiver.address) && receiver.address >> 24U != address_ >> 24U) return -ENETUNREACH;
  if (socket.own.port == 0) bind(socket, file, {});
  const auto size = static_cast<long>(bytes.size());
  Event packet{.packet = Packet::datagram,
               .from_port = socket.own.port,
               .to_port = receiver.port,
               .address = receiver.address,
               .text = std::move(bytes)};
  if (is_local(receiver.address)) {
    local_.push_back(std::move(packet));
  } else {
    news_->push_back(std::move(packet));
  }
  return size;
}

bool Sockets::take_datagram(int file, bool peek, Endpoint& from, std::string& bytes) {
  const ssize_t size = recv(file, scratch().data(), scratch().size(), MSG_DONTWAIT | (peek ? MSG_PEEK : 0));
  if (size < static_cast<ssize_t>(sizeof from)) return false;
  std::memcpy(&from, scratch().data(), sizeof from);
  bytes.assign(scratch().data() + sizeof from, static_cast<std::size_t>(size) - sizeof from);
  return true;
}

// ---- sending --------------------------------------------------------------------------------------------------------

void Sockets::emit(Socket& socket, Packet packet, std::int64_t number, std::string bytes) {
  if (socket.peer_closed) return;
  Event event{.packet = packet,
              .from_port = socket.own.port,
              .to_port = socket.peer.port,
              .address = socket.peer.address,
              .stream = socket.stream,
              .number = number,
              .text = std::move(bytes)};
  if (!is_local(socket.peer.address)) return news_->push_back(std::move(event));
  event.stream ^= kOtherEnd;
  local_.push_back(std::move(event));
}

// An epoll always reports a hang-up. With a closed window that must wait, so then the socket is not watched at all.
void Sockets::watch(Socket& socket) {
  const bool reads = socket.state == Socket::State::connected && !socket.fin_sent;
  const bool has_window = socket.unconfirmed < kWindow;
  std::optional<std::uint32_t> wanted = (reads && has_window ? EPOLLIN | EPOLLRDHUP : 0U) | (socket.inbox.empty() ? 0U : EPOLLOUT);
  if (reads && *wanted == 0) wanted.reset();
  if (wanted == socket.watched) return;
  epoll_event event{.events = wanted.value_or(0), .data = {.u64 = static_cast<std::uint64_t>(socket.stream)}};
  const int operation = !wanted ? EPOLL_CTL_DEL : socket.watched ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
  if (epoll_ctl(watcher_, operation, socket.far.get(), &event) != 0) throw std::system_error(errno, std::generic_category());
  socket.watched = wanted;
}

// The program's end now reads an end of file, after the `error`. `socket` may be gone afterwards.
void Sockets::end(Socket& socket, int error) {
  socket.far = Fd();
  socket.inbox.clear();
  socket.error = error;
  socket.state = Socket::State::ended;
  streams_.erase(std::int64_t{socket.stream});
}

void Sockets::closed_by_program(Socket& socket, bool abruptly) {
  emit(socket, abruptly || socket.option(SOL_SOCKET, SO_LINGER, -1) == 0 ? Packet::reset : Packet::close);
  // If both halves are only shut down, the program still has it, and can ask for its addresses.
  if (!socket.fin_received) by_inode_.erase(socket.inode);
  end(socket, 0);
}

void Sockets::collect(std::int64_t stream, std::uint32_t events) {
  const auto found = streams_.find(stream);
  if (found == streams_.end()) return;
  const std::shared_ptr<Socket> held = found->second;
  Socket& socket = *held;
  const bool hung_up = (events & EPOLLHUP) != 0;
  if (socket.state == Socket::State::connecting) return closed_by_program(socket, false);
  while (!socket.fin_sent && socket.unconfirmed < kWindow) {
    const ssize_t size = recv(socket.far.get(), scratch().data(), scratch().size(), 0);
    if (size < 0 && errno == EAGAIN) break;
    if (size < 0) return closed_by_program(socket, true);  // it was closed with unread data
    if (size == 0) {
      socket.fin_sent = true;
      if (socket.option(SOL_SOCKET, SO_LINGER, -1) != 0) begin_time_wait(socket, now_);
      if (!hung_up) emit(socket, Packet::fin);
      break;
    }
    if (socket.peer_closed) return end(socket, EPIPE);
    socket.unconfirmed += size;
    emit(socket, Packet::data, 0, std::string(scratch().data(), static_cast<std::size_t>(size)));
    if (static_cast<std::size_t>(size) < scratch().size() && (events & (EPOLLHUP | EPOLLRDHUP)) == 0) break;
  }
  if (hung_up && socket.fin_sent) return closed_by_program(socket, !socket.inbox.empty());
  hand_over(socket);
}

std::int64_t Sockets::keep_alive() {
  std::int64_t next = std::numeric_limits<std::int64_t>::max();
  std::vector<std::shared_ptr<Socket>> dead;
  for (const auto& [stream, held] : streams_) {
    Socket& socket = *held;
    if (socket.state != Socket::State::connected || socket.peer_closed || socket.option(SOL_SOCKET, SO_KEEPALIVE) == 0) continue;
    // Linux: tcp_keepalive_time, tcp_keepalive_intvl and tcp_keepalive_probes.
    const std::int64_t idle = socket.option(IPPROTO_TCP, TCP_KEEPIDLE, 7200) * guest::kSecond;
    const std::int64_t interval = std::max(1, socket.option(IPPROTO_TCP, TCP_KEEPINTVL, 75)) * guest::kSecond;
    if (socket.last_heard + idle + socket.probes * interval <= now_) {
      if (socket.probes >= socket.option(IPPROTO_TCP, TCP_KEEPCNT, 9)) {
        dead.push_back(held);
        continue;
      }
      emit(socket, Packet::keep_alive);
      socket.last_heard = now_ - idle - socket.probes * interval;  // after a pause, the probes are still spaced
      ++socket.probes;
    }
    next = std::min(next, socket.last_heard + idle + socket.probes * interval);
  }
  for (const std::shared_ptr<Socket>& socket : dead) {
    emit(*socket, Packet::reset);
    end(*socket, ETIMEDOUT);
  }
  return next;
}

// ---- receiving ------------------------------------------------------------------------------------------------------

bool Sockets::deliver_local() {
  const bool any = !local_.empty();
  for (; !local_.empty(); local_.pop_front()) receive(local_.front());
  return any;
}

void Sockets::open(const Event& packet) {
  const std::uint32_t asked = is_local(packet.address) ? packet.address : address_;
  const auto socket = std::make_shared<Socket>(Socket{.state = Socket::State::connected,
                                                      .own = {asked, packet.to_port},
                                                      .peer = {packet.address, packet.from_port},
                                                      .connect_returned = true,
                                                      .stream = packet.stream,
                                                      .far = checked(::socket(AF_UNIX, kStreamType, 0)),
                                                      .last_heard = now_});
  const int far = socket->far.get();
  set_buffer(far);
  give_name(far, std::to_string(packet.stream));
  if (!join_to(far, name_of(false, socket->own)) && !join_to(far, name_of(false, {0, packet.to_port})))
    return emit(*socket, Packet::refuse);
  streams_[packet.stream] = socket;
  unaccepted_[packet.stream] = socket;
  watch(*socket);
  emit(*socket, Packet::accept);
}

void Sockets::receive_datagram(const Event& packet) {
  Endpoint from{};
  std::memset(static_cast<void*>(&from), 0, sizeof from);
  from.address = packet.address == 0 ? kLoopback : packet.address;
  from.port = packet.from_port;
  const std::string bytes = std::string(reinterpret_cast<const char*>(&from), sizeof from) + packet.text;
  const std::uint32_t asked = is_local(from.address) ? from.address : address_;
  if (!post_to(name_of(true, {asked, packet.to_port}), bytes)) post_to(name_of(true, {0, packet.to_port}), bytes);
}

void Sockets::hand_over(Socket& socket) {
  if (!socket.inbox.empty()) {
    const ssize_t taken = send(socket.far.get(), socket.inbox.data(), socket.inbox.size(), MSG_NOSIGNAL);
    if (taken < 0 && errno != EAGAIN) return closed_by_program(socket, true);
    socket.inbox.erase(0, static_cast<std::size_t>(std::max<ssize_t>(taken, 0)));
    socket.unreported += std::max<ssize_t>(taken, 0);
  }
  if (socket.unreported >= kWindow / 4) emit(socket, Packet::window, std::exchange(socket.unreported, 0));
  if (socket.fin_received && socket.inbox.empty()) shutdown(socket.far.get(), SHUT_WR);
  watch(socket);
}

void Sockets::receive(const Event& packet) {
  if (packet.packet == Packet::datagram) return receive_datagram(packet);
  if (packet.packet == Packet::open) return open(packet);
  const auto found = streams_.find(packet.stream);
  if (found == streams_.end()) return;
  const std::shared_ptr<Socket> held = found->second;
  Socket& socket = *held;
  socket.last_heard = now_;
  socket.probes = 0;
  const bool connecting = socket.state == Socket::State::connecting;
  switch (packet.packet) {
    case Packet::accept:
      while (recv(socket.far.get(), scratch().data(), scratch().size(), 0) > 0) {
      }
      socket.state = Socket::State::connected;
      break;
    case Packet::refuse:
    case Packet::reset: return end(socket, connecting ? ECONNREFUSED : ECONNRESET);
    case Packet::timed_out: return end(socket, packet.number == 0 ? ETIMEDOUT : EHOSTUNREACH);
    case Packet::data: socket.inbox += packet.text; break;
    case Packet::window: socket.unconfirmed -= packet.number; break;
    case Packet::close:
      if (connecting) return end(socket, ECONNREFUSED);
      socket.peer_closed = true;
      socket.unconfirmed = 0;  // no window will come, and a writer must get its error
      [[fallthrough]];
    case Packet::fin: socket.fin_received = true; break;
    case Packet::keep_alive: return emit(socket, Packet::alive);
    default: return;
  }
  hand_over(socket);
}

}  // namespace sim::servers
