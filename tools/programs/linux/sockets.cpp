#include "tools/programs/linux/sockets.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <set>

#include "sim/core/digest.hpp"
#include "tools/programs/linux/unix_sockets.hpp"

namespace sim::kernel {

namespace {

constexpr std::uint32_t kFirstPort = 32768;  // Linux: ip_local_port_range
constexpr std::uint32_t kPorts = 28232;
constexpr std::int64_t kTimeWait = 60 * kSecond;

}  // namespace

// ---- the table ------------------------------------------------------------------------------------------------------

void Sockets::attach(const std::shared_ptr<Socket>& socket, int fd) {
  if (by_age_.size() >= next_sweep_) forget_closed();
  if (by_file_.erase(socket->file) == 0) by_age_.push_back(socket);
  descriptors_.forget(socket->file);
  socket->file = FileId::of(fd);
  by_file_[socket->file] = socket;
  descriptors_.set_kind(socket->file, FileKind::socket);
  set_buffer(fd);
  if (socket->protocol != Protocol::tcp) give_name(fd, socket->name());
}

std::vector<std::shared_ptr<Socket>> Sockets::all() {
  forget_closed();
  std::vector<std::shared_ptr<Socket>> sockets;
  sockets.reserve(by_age_.size());
  for (const std::weak_ptr<Socket>& socket : by_age_) sockets.push_back(socket.lock());
  return sockets;
}

void Sockets::forget(Socket& socket) {
  const std::shared_ptr<Socket> held = socket.shared_from_this();
  descriptors_.forget(socket.file);
  by_file_.erase(std::exchange(socket.file, {}));
  const auto sharing = by_port_.find(socket.own.port);
  if (sharing == by_port_.end()) return;
  std::erase(sharing->second, held);
  if (sharing->second.empty()) by_port_.erase(sharing);
}

// Only the kernel knows whether a close was the last one, so it is asked when it matters.
void Sockets::forget_closed() {
  constexpr std::size_t kMinSweep = 256;
  const std::set<ino_t> open = by_file_.empty() ? std::set<ino_t>() : inodes_of_unix_sockets();
  std::erase_if(by_age_, [&](const std::weak_ptr<Socket>& entry) {
    const std::shared_ptr<Socket> socket = entry.lock();
    if (socket != nullptr && open.contains(socket->file.inode)) return false;
    if (socket != nullptr) forget(*socket);
    return true;
  });
  next_sweep_ = std::max(kMinSweep, 2 * by_age_.size());
}

void Sockets::clear() {
  for (const auto& [file, socket] : by_file_) descriptors_.forget(file);
  by_file_.clear();
  by_age_.clear();
  by_port_.clear();
  loopback.clear();
}

// ---- ports ----------------------------------------------------------------------------------------------------------

Sockets::Claim Sockets::Claim::of(const Socket& socket, Endpoint at) {
  return {.protocol = socket.protocol,
          .at = at,
          .is_v6_only = socket.options.is_on(IPPROTO_IPV6, IPV6_V6ONLY),
          .reuses_address = socket.options.is_on(SOL_SOCKET, SO_REUSEADDR),
          .reuses_port = socket.options.is_on(SOL_SOCKET, SO_REUSEPORT),
          .listens = socket.state == Socket::State::listening};
}

bool Sockets::Claim::covers(IpAddress address) const {
  if (!at.address.is_any()) return at.address == address;
  return at.address.is_v6 == address.is_v6 || (at.address.is_v6 && !is_v6_only);
}

// As inet_bind_conflict and udp_lib_lport_inuse of Linux. `other` has the port already.
bool Sockets::Claim::excludes(const Claim& other) const {
  if (protocol != other.protocol || at.port != other.at.port) return false;
  if (!covers(other.at.address) && !other.covers(at.address)) return false;
  if (reuses_port && other.reuses_port) return false;
  return !reuses_address || !other.reuses_address || other.listens;
}

bool Sockets::is_taken(const Claim& wanted, const Socket& asker) const {
  for (const auto& [file, other] : by_file_) {
    if (other.get() == &asker || other->own.port != wanted.at.port) continue;
    const bool has_left_its_port = other->state == Socket::State::ended && other->bound.port == 0;
    if (!has_left_its_port && wanted.excludes(Claim::of(*other, other->own))) return true;
  }
  const auto waits = time_waits_.find(wanted.at.port);
  if (waits == time_waits_.end()) return false;
  return std::ranges::any_of(waits->second,
                             [&](const TimeWait& wait) { return wait.until > clock_.now() && wanted.excludes(wait.claim); });
}

void Sockets::require_free(const Claim& wanted, const Socket& asker) {
  if (!is_taken(wanted, asker)) return;
  forget_closed();
  if (is_taken(wanted, asker)) fail_with(EADDRINUSE);
}

void Sockets::bind(Socket& socket, Endpoint to) {
  const bool may_be_foreign = to.address.is_group() || socket.options.is_on(IPPROTO_IP, IP_FREEBIND);
  if (!is_local(to.address) && !may_be_foreign) fail_with(EADDRNOTAVAIL);
  if (socket.own.port != 0) fail_with(EINVAL);
  if (to.port != 0) require_free(Claim::of(socket, to), socket);
  socket.bound = to;
  socket.own = to;
  if (to.port == 0) return bind_anywhere(socket);
  by_port_[to.port].push_back(socket.shared_from_this());
}

void Sockets::bind_anywhere(Socket& socket) {
  for (std::uint32_t tried = 0; tried < 2 * kPorts; ++tried) {
    if (tried == kPorts) forget_closed();
    const auto port = static_cast<std::uint16_t>(kFirstPort + ports_chosen_++ % kPorts);
    if (by_port_.contains(port)) continue;
    socket.own.port = port;
    by_port_[port].push_back(socket.shared_from_this());
    return;
  }
  fail_with(EADDRNOTAVAIL);
}

void Sockets::unbind(Socket& socket) {
  if (socket.bound.port == 0) by_port_.erase(socket.own.port);
  socket.own = socket.bound;
}

void Sockets::check_port(const Socket& socket) { require_free(Claim::of(socket, socket.own), socket); }

void Sockets::begin_time_wait(const Socket& socket, std::int64_t since) {
  const Claim claim = Claim::of(socket, socket.own);
  std::vector<TimeWait>& waits = time_waits_[socket.own.port];
  const auto is_alike = [&](const TimeWait& wait) {
    return wait.claim.at == claim.at && wait.claim.reuses_address == claim.reuses_address &&
           wait.claim.reuses_port == claim.reuses_port;
  };
  auto known = std::ranges::find_if(waits, is_alike);
  if (known == waits.end()) known = waits.insert(known, {claim, 0});
  known->until = std::max(known->until, since + kTimeWait);
}

// The most specific one wins. A group with SO_REUSEPORT shares by a hash of the sender.
std::shared_ptr<Socket> Sockets::receiver_of(Protocol protocol, Endpoint from, Endpoint to) const {
  const auto sharing = by_port_.find(to.port);
  if (sharing == by_port_.end()) return nullptr;
  std::vector<std::shared_ptr<Socket>> best;
  int best_score = 0;
  for (const std::shared_ptr<Socket>& socket : sharing->second) {
    const bool is_connected = socket->state == Socket::State::connected;
    const bool takes_it =
        protocol == Protocol::tcp ? socket->state == Socket::State::listening : !is_connected || socket->peer == from;
    if (socket->protocol != protocol || !takes_it || !Claim::of(*socket, socket->own).covers(to.address)) continue;
    const int score = 1 + (is_connected ? 4 : 0) + (socket->own.address.is_any() ? 0 : 2) + (socket->family == AF_INET ? 1 : 0);
    if (score > best_score) best.clear();
    if (score >= best_score) best.push_back(socket);
    best_score = std::max(best_score, score);
  }
  if (best.empty()) return nullptr;
  if (!best.back()->options.is_on(SOL_SOCKET, SO_REUSEPORT)) return best.back();
  return best[mix(std::uint64_t{from.address.value} << 16U | from.port, 0x9E3779B97F4A7C15U) % best.size()];
}

// ---- packets --------------------------------------------------------------------------------------------------------

bool Sockets::is_local(IpAddress address) const {
  if (address.is_any() || address.is_loopback()) return true;
  return !address.is_v6 && std::ranges::count(attachment_.interfaces, address.value, &Ethernet::address) > 0;
}

bool Sockets::is_in_cluster(IpAddress address) const {
  const auto has_it = [&](const Subnet& subnet) { return subnet.contains(address.value); };
  return !address.is_v6 && !attachment_.interfaces.empty() && std::ranges::any_of(attachment_.subnets, has_it);
}

IpAddress Sockets::source_for(const Socket& socket, IpAddress destination) const {
  if (!socket.own.address.is_any() && !socket.own.address.is_group()) return socket.own.address;
  const Ethernet* const route = attachment_.route_to(destination.value);
  return destination.is_loopback() || route == nullptr ? destination.loopback() : IpAddress{route->address};
}

void Sockets::send(Segment segment) {
  if (is_local(segment.to.address)) {
    loopback.push_back(std::move(segment));
  } else {
    to_other_hosts(std::move(segment));
  }
}

}  // namespace sim::kernel
