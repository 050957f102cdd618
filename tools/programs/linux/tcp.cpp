#include "tools/programs/linux/tcp.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <array>
#include <bit>
#include <cassert>
#include <cstdlib>

#include "tools/programs/linux/unix_sockets.hpp"

namespace sim::kernel {

namespace {

using State = Socket::State;

/// The two ends of a connection within the host have streams that differ in this bit.
constexpr std::int64_t kOtherEnd = 2;
constexpr int kSynRetries = 6;
/// The longest that Linux delays an acknowledgement.
constexpr std::int64_t kMaxAckDelay = 200 * kMillisecond;

std::array<char, 1U << 16U>& scratch() {
  static std::array<char, 1U << 16U> bytes{};
  return bytes;
}

std::int64_t user_timeout_of(const Socket& socket) { return socket.options.number(IPPROTO_TCP, TCP_USER_TIMEOUT) * kMillisecond; }

/// The engine's node chooses even numbers.
bool is_opened_here(std::int64_t stream) { return stream % 2 != 0; }

}  // namespace

Tcp::Tcp(Sockets& sockets, const Watcher& watcher, const Clock& clock, Processes& processes)
    : sockets_(sockets), watcher_(watcher), clock_(clock), processes_(processes), door_(unix_socket(SOCK_STREAM)) {
  [[maybe_unused]] const bool opened = give_name(door_.get(), "door") && ::listen(door_.get(), 1) == 0;
  assert(opened);  // the namespace is new
}

// A host learns of a kill only when it starts again. So the wait counts from the last sign of life, and may be too short.
void Tcp::clear() {
  for (const auto& [stream, connection] : connections_) {
    const bool closes_first = connection.closes_first || !connection.fin_received;
    if (connection.socket->state == State::connected && closes_first && !unaccepted_.contains(stream))
      sockets_.begin_time_wait(*connection.socket, connection.last_heard);
  }
  connections_.clear();
  unaccepted_.clear();
  retries_.clear();
  asking_for_files_.clear();
  abortive_.clear();
  changed_.clear();
  maybe_abortive_.clear();
  timers_.clear();
  listeners_.clear();
  loopback_connections_ = 0;
}

void Tcp::configure(const Sysctl& sysctl) {
  const auto value = static_cast<int>(std::clamp(std::atol(sysctl.value.c_str()), 1L, long{INT16_MAX}));
  if (sysctl.name == "net.core.somaxconn") max_backlog_ = value;
  if (sysctl.name == "net.ipv4.tcp_keepalive_time") defaults_[TCP_KEEPIDLE] = value;
  if (sysctl.name == "net.ipv4.tcp_keepalive_intvl") defaults_[TCP_KEEPINTVL] = value;
  if (sysctl.name == "net.ipv4.tcp_keepalive_probes") defaults_[TCP_KEEPCNT] = std::min(value, int{INT8_MAX});
}

void Tcp::set_defaults(Socket& socket) const {
  for (const auto& [name, value] : defaults_) socket.options.set(IPPROTO_TCP, name, bytes_of(value));
}

// ---- what programs do -----------------------------------------------------------------------------------------------

void Tcp::listen(Socket& socket, int fd, int backlog) {
  if (socket.state != State::fresh && socket.state != State::listening) fail_with(EINVAL);
  const bool is_new = socket.state == State::fresh;
  if (is_new && socket.own.port == 0) sockets_.bind_anywhere(socket);
  if (is_new) sockets_.check_port(socket);
  if (is_new) give_name(fd, socket.name());
  if (::listen(fd, backlog < 0 ? max_backlog_ : std::min(backlog, max_backlog_)) != 0) fail_with(errno);
  socket.state = State::listening;
  if (!is_new) return;
  listeners_.push_back({.name = socket.name(), .at = socket.own});
  on_listening(socket.own);
}

void Tcp::stop_listening(Socket& socket, int fd) {
  while (poll_now(fd, POLLIN) == POLLIN) {
    const Fd waiting(accept4(fd, nullptr, nullptr, SOCK_CLOEXEC));
    const std::int64_t stream = std::stoll(name_of_peer(waiting.get()));
    unaccepted_.erase(stream);
    if (const auto found = connections_.find(stream); found != connections_.end()) closed_by_program(found->second, true);
  }
  for (Listener& listener : listeners_) {
    if (listener.name == socket.name()) listener.is_shut_down = true;
  }
  socket.state = State::fresh;
  socket.is_used_up = true;
  sockets_.unbind(socket);
}

// Only the kernel knows when the last descriptor goes, be it by close, dup2, exec or exit. It then frees the name.
bool Tcp::is_closed(const Listener& listener) {
  if (!unnamed_) unnamed_ = unix_socket(SOCK_STREAM);
  if (!give_name(unnamed_.get(), listener.name)) return false;
  unnamed_ = Fd();
  return true;
}

// Sockets does not learn of it here: when it forgets a socket decides which port it chooses next, and so the run.
std::optional<std::vector<Endpoint>> Tcp::take_remaining_listeners() {
  const auto has_gone = [this](const Listener& listener) { return listener.is_shut_down || is_closed(listener); };
  if (std::erase_if(listeners_, has_gone) == 0) return std::nullopt;
  std::vector<Endpoint> remaining;
  remaining.reserve(listeners_.size());
  for (const Listener& listener : listeners_) remaining.push_back(listener.at);
  return remaining;
}

Tcp::Connection& Tcp::add(const std::shared_ptr<Socket>& socket, Fd far) {
  Connection& connection = connections_[socket->stream];
  timers_.erase({connection.due, socket->stream});
  connection = {.socket = socket, .far = std::move(far), .last_heard = clock_.now()};
  note_change(socket->stream);
  if (socket->is_within_host) ++loopback_connections_;
  watch(connection);
  return connection;
}

// Returns the far end.
Fd Tcp::join_to_door(int fd) {
  if (const int error = connect_to_name(fd, "door"); error != 0) fail_with(error);
  Fd far(accept4(door_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!far) throw std::system_error(errno, std::generic_category(), "it has no room for a connection");
  set_buffer(far.get());
  return far;
}

void Tcp::connect(Socket& socket, int fd, Endpoint to, bool is_of_init) {
  if (socket.own.port == 0) sockets_.bind_anywhere(socket);
  const Endpoint from{sockets_.source_for(socket, to.address), socket.own.port};
  const auto is_twin = [&](const auto& entry) { return entry.second.socket->own == from && entry.second.socket->peer == to; };
  if (socket.bound.port != 0 && std::ranges::any_of(connections_, is_twin)) fail_with(EADDRNOTAVAIL);
  socket.own = from;
  socket.peer = to;
  const bool may_be_for_sidecar = sockets_.attachment().is_shared && sockets_.receiver_of(Protocol::tcp, from, to) == nullptr;
  socket.is_within_host = sockets_.is_local(to.address) && !may_be_for_sidecar;
  Fd far = join_to_door(fd);
  // It must not be writable before it is connected, so it is filled.
  while (send(fd, scratch().data(), scratch().size(), MSG_DONTWAIT) > 0) {
  }
  socket.state = State::connecting;
  socket.is_connect_pending = true;
  socket.is_used_up = true;
  socket.stream = 4 * opened_++ + 1;
  Connection& connection = add(socket.shared_from_this(), std::move(far));
  connection.unanswered_since = clock_.now();
  send_segment({.kind = Packet::open, .from = from, .to = to, .stream = socket.stream, .is_of_init = is_of_init},
               socket.is_within_host);
}

std::shared_ptr<Socket> Tcp::connect_to_file(std::uint32_t host, std::string shared_name, Owner caller) {
  auto socket = std::make_shared<Socket>(Protocol::tcp, AF_UNIX);
  socket->state = State::connecting;
  socket->stream = 4 * opened_++ + 1;
  asking_for_files_[socket->stream] = socket;
  sockets_.to_other_hosts({.kind = Packet::open_file,
                           .to = {.address = {host}},
                           .stream = socket->stream,
                           .number = std::bit_cast<std::int64_t>(caller),
                           .data = std::move(shared_name)});
  return socket;
}

void Tcp::join_to_file(const Socket& socket, int fd) {
  const auto found = connections_.find(socket.stream);
  if (found == connections_.end()) fail_with(ECONNREFUSED);
  found->second.far = join_to_door(fd);
  hand_over(found->second);
}

std::optional<Owner> Tcp::foreign_peer_of(int fd) const {
  const auto found = connections_.find(std::atoll(name_of_peer(fd).c_str()));
  return found == connections_.end() ? std::nullopt : found->second.foreign_peer;
}

Socket& Tcp::accepted(int fd) {
  const std::shared_ptr<Socket> socket = std::move(unaccepted_.extract(std::stoll(name_of_peer(fd))).mapped());
  sockets_.attach(socket, fd);
  return *socket;
}

// Unlike a Unix socket, TCP does not tell the other end.
void Tcp::shut_down_reading(const Socket& socket) {
  const auto found = connections_.find(socket.stream);
  if (found == connections_.end()) return;
  found->second.is_reading_shut = true;
  hand_over(found->second);
}

// ---- sending --------------------------------------------------------------------------------------------------------

void Tcp::send_segment(Segment segment, bool is_within_host) {
  if (!is_within_host) return sockets_.to_other_hosts(std::move(segment));
  segment.stream ^= kOtherEnd;
  sockets_.loopback.push_back(std::move(segment));
}

void Tcp::emit(const Connection& connection, Packet kind, std::int64_t number, std::string data) {
  if (connection.is_gone) return;
  const Socket& socket = *connection.socket;
  send_segment(
      {.kind = kind, .from = socket.own, .to = socket.peer, .stream = socket.stream, .number = number, .data = std::move(data)},
      socket.is_within_host);
}

void Tcp::reply(const Segment& to, Packet kind) {
  send_segment({.kind = kind, .from = to.to, .to = to.from, .stream = to.stream}, is_opened_here(to.stream));
}

bool Tcp::is_loopback(std::int64_t stream) const {
  const auto found = connections_.find(stream);
  return found != connections_.end() && found->second.socket->is_within_host;
}

// An epoll always reports a hang-up. With a closed window that must wait, so then the socket is not watched at all.
void Tcp::watch(Connection& connection) {
  const bool reads = connection.socket->state == State::connected && !connection.fin_sent;
  const bool has_window = connection.unconfirmed < kWindow;
  std::optional<std::uint32_t> wanted =
      (reads && has_window ? EPOLLIN | EPOLLRDHUP : 0U) | (connection.inbox.empty() ? 0U : EPOLLOUT);
  if (reads && *wanted == 0) wanted.reset();
  if (wanted == connection.watched) return;
  const int operation = !wanted ? EPOLL_CTL_DEL : connection.watched ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
  watcher_.control(operation, connection.far, connection.socket->stream, wanted.value_or(0));
  connection.watched = wanted;
}

// The program's end now reads an end of file, after the error. `connection` is gone afterwards.
void Tcp::end(Connection& connection, int error) {
  const std::shared_ptr<Socket> socket = connection.socket;
  // poll() shows an error if the far end is closed with something unread.
  if (const Process* holder = error == 0 ? nullptr : processes_.find(socket->holder.process);
      holder != nullptr && holder->is_alive()) {
    const Fd copy = Descriptors::copy_of(*holder, socket->holder.fd);
    if (copy && FileId::of(copy.get()) == socket->file) send(copy.get(), "!", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  if (socket->is_within_host) --loopback_connections_;
  socket->error = error;
  socket->state = State::ended;
  set_timer(connection, kNever);
  changed_.erase(socket->stream);
  maybe_abortive_.erase(socket->stream);
  connections_.erase(socket->stream);
}

// The side that closes first keeps the port, unless it resets the connection. One that nobody has accepted is reset.
void Tcp::closed_by_program(Connection& connection, bool abruptly) {
  Socket& socket = *connection.socket;
  const bool was_accepted = unaccepted_.erase(socket.stream) == 0;
  const bool resets = abruptly || !was_accepted || socket.options.resets_on_close();
  emit(connection, resets ? Packet::reset : Packet::close);
  if (connection.closes_first && !resets) sockets_.begin_time_wait(socket, clock_.now());
  // If both halves are only shut down, the program still has it.
  if (!socket.is_shut_down) sockets_.forget(socket);
  end(connection, 0);
}

void Tcp::collect(std::int64_t stream, std::uint32_t events) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return;
  note_change(stream);
  Connection& connection = found->second;
  const Socket& socket = *connection.socket;
  const bool hung_up = (events & EPOLLHUP) != 0;
  if (socket.state == State::connecting) return closed_by_program(connection, false);
  while (!connection.fin_sent && connection.unconfirmed < kWindow) {
    const ssize_t size = recv(connection.far.get(), scratch().data(), scratch().size(), 0);
    if (size < 0 && errno == EAGAIN) break;
    if (size < 0) return closed_by_program(connection, true);  // it was closed with unread data
    if (size == 0) {
      connection.fin_sent = true;
      connection.closes_first = !connection.fin_received;
      if (!hung_up) emit(connection, Packet::fin);
      break;
    }
    if (connection.is_gone) return end(connection, EPIPE);
    connection.unconfirmed += size;
    if (!connection.unprobed_since && user_timeout_of(socket) != 0) connection.unprobed_since = clock_.now();
    emit(connection, Packet::data, 0, std::string(scratch().data(), static_cast<std::size_t>(size)));
    if (static_cast<std::size_t>(size) < scratch().size() && (events & (EPOLLHUP | EPOLLRDHUP)) == 0) break;
  }
  if (hung_up && connection.fin_sent) return closed_by_program(connection, !connection.inbox.empty() || (events & EPOLLERR) != 0);
  hand_over(connection);
}

// ---- timers ---------------------------------------------------------------------------------------------------------

void Tcp::note_change(std::int64_t stream) {
  if (!connections_.contains(stream)) return;
  changed_.insert(stream);
  maybe_abortive_.insert(stream);
}

void Tcp::set_timer(Connection& connection, std::int64_t due) {
  timers_.erase({connection.due, connection.socket->stream});
  connection.due = due;
  if (due != kNever) timers_.emplace(due, connection.socket->stream);
}

std::optional<std::int64_t> Tcp::keep_alive(Connection& connection) {
  const Socket& socket = *connection.socket;
  if (socket.state != State::connected || connection.is_gone || !socket.options.keep_alive()) return kNever;
  const SocketOptions::KeepAlive times = *socket.options.keep_alive();
  const auto silence = [&] { return times.idle + connection.probes * times.interval; };
  if (connection.last_heard + silence() <= clock_.now()) {
    // TCP_USER_TIMEOUT takes the place of the count.
    const std::int64_t limit = user_timeout_of(socket);
    const bool is_up = limit != 0 ? connection.probes > 0 && silence() >= limit
                                  : connection.probes >= socket.options.number(IPPROTO_TCP, TCP_KEEPCNT);
    if (is_up) return std::nullopt;
    emit(connection, Packet::keep_alive);
    connection.last_heard = clock_.now() - silence();  // after a pause, the probes are still spaced
    ++connection.probes;
  }
  return connection.last_heard + silence();
}

std::optional<std::int64_t> Tcp::await_acknowledgement(Connection& connection) {
  if ((!connection.unprobed_since && !connection.unanswered_since) || connection.is_gone) return kNever;
  const std::int64_t limit = user_timeout_of(*connection.socket);
  if (limit == 0) return kNever;
  if (!connection.unanswered_since) {
    const std::int64_t due = *connection.unprobed_since + std::min(kMaxAckDelay, limit / 4);
    if (due > clock_.now()) return due;
    emit(connection, Packet::keep_alive);
    connection.unanswered_since = clock_.now() - (due - *std::exchange(connection.unprobed_since, std::nullopt));
  }
  if (*connection.unanswered_since + limit <= clock_.now()) return std::nullopt;
  return *connection.unanswered_since + limit;
}

std::int64_t Tcp::run_timers() {
  std::vector<Retry> due;
  std::erase_if(retries_, [&](const auto& entry) {
    if (entry.second.due <= clock_.now()) due.push_back(entry.second);
    return entry.second.due <= clock_.now();
  });
  for (const Retry& retry : due) open(retry.open, retry.attempts);

  for (const auto& [time, stream] : timers_) {
    if (time > clock_.now()) break;
    changed_.insert(stream);
  }
  std::vector<Connection*> dead;
  for (const std::int64_t stream : changed_) {
    Connection& connection = connections_.at(stream);
    const std::optional<std::int64_t> probe = keep_alive(connection);
    const std::optional<std::int64_t> answer = probe ? await_acknowledgement(connection) : std::nullopt;
    if (answer) set_timer(connection, std::min(*probe, *answer));
    if (!answer) dead.push_back(&connection);
  }
  changed_.clear();
  timeouts_ += due.size() + dead.size();
  for (Connection* connection : dead) {
    emit(*connection, Packet::reset);
    end(*connection, ETIMEDOUT);
  }
  std::int64_t next = timers_.empty() ? kNever : timers_.begin()->first;
  for (const auto& [stream, retry] : retries_) next = std::min(next, retry.due);
  return next;
}

// ---- receiving ------------------------------------------------------------------------------------------------------

void Tcp::open(const Segment& segment, int attempts) {
  Fd far = unix_socket(SOCK_STREAM);
  set_buffer(far.get());
  give_name(far.get(), std::to_string(segment.stream));
  std::shared_ptr<Socket> listener;
  int error = ECONNREFUSED;
  while (error == ECONNREFUSED && (listener = sockets_.receiver_of(Protocol::tcp, segment.from, segment.to)) != nullptr) {
    error = connect_to_name(far.get(), listener->name());
    if (error == ECONNREFUSED) sockets_.forget(*listener);
  }
  if (error == EAGAIN && attempts < kSynRetries) {
    retries_[segment.stream] = {.open = segment, .due = clock_.now() + (kSecond << attempts), .attempts = attempts + 1};
    return;
  }
  if (error != 0) return reply(segment, Packet::refuse);

  const auto socket = std::make_shared<Socket>(Protocol::tcp, listener->family);
  socket->options = listener->options;
  socket->state = State::connected;
  socket->own = segment.to;
  socket->peer = segment.from;
  socket->stream = segment.stream;
  socket->is_within_host = is_opened_here(segment.stream);
  unaccepted_[segment.stream] = socket;
  emit(add(socket, std::move(far)), Packet::accept);
}

void Tcp::open_file(const Segment& segment) {
  Fd far = unix_socket(SOCK_STREAM);
  set_buffer(far.get());
  give_name(far.get(), std::to_string(segment.stream));
  if (connect_to_path(far.get(), real_path_of(segment.data)) != 0) return reply(segment, Packet::refuse);
  const auto socket = std::make_shared<Socket>(Protocol::tcp, AF_UNIX);
  socket->state = State::connected;
  socket->stream = segment.stream;
  Connection& connection = add(socket, std::move(far));
  connection.foreign_peer = std::bit_cast<Owner>(segment.number);
  emit(connection, Packet::accept);
}

// tcp_close() of Linux resets a connection with unread data.
bool Tcp::is_abortive(Connection& connection) const {
  if (int unread = 0; connection.may_have_unread)
    connection.may_have_unread = ioctl(connection.far.get(), TIOCOUTQ, &unread) == 0 && unread > 0;
  const Socket& socket = *connection.socket;
  return connection.may_have_unread || socket.options.resets_on_close() || unaccepted_.contains(socket.stream);
}

std::optional<std::vector<std::int64_t>> Tcp::take_abortive() {
  std::erase_if(maybe_abortive_, [this](std::int64_t stream) {
    Connection& connection = connections_.at(stream);
    return connection.socket->is_within_host || !is_abortive(connection);
  });
  const std::vector<std::int64_t> streams(maybe_abortive_.begin(), maybe_abortive_.end());
  if (streams == abortive_) return std::nullopt;
  abortive_ = streams;
  return streams;
}

void Tcp::hand_over(Connection& connection) {
  if (!connection.far) return;  // join_to_file() follows
  std::string& inbox = connection.inbox;
  if (!inbox.empty()) {
    const ssize_t taken =
        connection.is_reading_shut ? std::ssize(inbox) : send(connection.far.get(), inbox.data(), inbox.size(), MSG_NOSIGNAL);
    if (taken < 0 && errno != EAGAIN) return closed_by_program(connection, true);
    inbox.erase(0, static_cast<std::size_t>(std::max<ssize_t>(taken, 0)));
    connection.may_have_unread = true;
    note_change(connection.socket->stream);
    connection.unreported += std::max<ssize_t>(taken, 0);
  }
  if (connection.unreported >= kWindow / 4) emit(connection, Packet::window, std::exchange(connection.unreported, 0));
  if ((connection.fin_received || connection.is_reading_shut) && inbox.empty()) shutdown(connection.far.get(), SHUT_WR);
  watch(connection);
}

void Tcp::receive(const Segment& segment) {
  if (segment.kind == Packet::open) return open(segment, 0);
  if (segment.kind == Packet::open_file) return open_file(segment);
  if (const auto asking = asking_for_files_.extract(segment.stream)) {
    const std::shared_ptr<Socket>& socket = asking.mapped();
    socket->state = segment.kind == Packet::accept ? State::connected : State::ended;
    if (segment.kind == Packet::accept) connections_[segment.stream] = {.socket = socket, .last_heard = clock_.now()};
    return;
  }
  retries_.erase(segment.stream);  // it has given up
  const auto found = connections_.find(segment.stream);
  if (found == connections_.end()) return;
  note_change(segment.stream);
  Connection& connection = found->second;
  Socket& socket = *connection.socket;
  connection.last_heard = clock_.now();
  connection.probes = 0;
  const bool is_connecting = socket.state == State::connecting;
  switch (segment.kind) {
    case Packet::accept:
      while (recv(connection.far.get(), scratch().data(), scratch().size(), 0) > 0) {
      }
      socket.state = State::connected;
      connection.unanswered_since.reset();
      break;
    case Packet::refuse:
    case Packet::reset: return end(connection, is_connecting ? ECONNREFUSED : connection.fin_received ? EPIPE : ECONNRESET);
    case Packet::timed_out: return end(connection, segment.number == 0 ? ETIMEDOUT : EHOSTUNREACH);
    case Packet::data: connection.inbox += segment.data; break;
    case Packet::window: connection.unconfirmed -= segment.number; break;
    case Packet::close:
      if (is_connecting) return end(connection, ECONNREFUSED);
      connection.is_gone = true;
      connection.unconfirmed = 0;  // no window will come, and a writer must get its error
      [[fallthrough]];
    case Packet::fin:
      connection.fin_received = true;
      socket.is_closed_by_peer = true;
      break;
    case Packet::keep_alive: return emit(connection, Packet::alive);
    case Packet::alive: connection.unanswered_since.reset(); return;
    default: return;
  }
  hand_over(connection);
}

}  // namespace sim::kernel
