#include "sim/engine/sockets.hpp"

#include <algorithm>

#include "sim/engine/own_kernel.hpp"
#include "sim/engine/transport.hpp"

namespace sim::tcp {

namespace {

// Linux: TCP_TIMEOUT_INIT, TCP_RTO_MIN, TCP_RTO_MAX, tcp_syn_retries and tcp_retries2.
constexpr Duration kFirstSynTimeout = 1_s;
constexpr Duration kFirstTimeout = 200_ms;
constexpr Duration kLongestTimeout = 120_s;
constexpr std::uint32_t kSynRetries = 6;
constexpr std::uint32_t kRetries = 15;

Payload reset_of(Stage& stage, const Connection& connection) {
  return Payload::of(*stage.pool, Segment{connection, Flag::rst, 0, {}});
}

void send_segment(Stage& stage, Transport& transport, NodeId from, Payload what, EventId cause) {
  const Connection connection = what.as<Segment>()->connection;
  const NodeId to = connection.other_end(from);
  if (own_kernel::is_within_machine(connection)) return stage.deliver_within(to, from, std::move(what), cause);
  transport.send_around(stage, from, to, std::move(what), cause);
}

/// Whether a kernel is there to reset a connection that it does not know.
bool answers_strays(const Stage& stage, NodeId id, const Connection& connection) {
  if (own_kernel::is_within_machine(connection)) return true;
  const NodeSlot& node = stage.topology[id];
  if (stage.topology.host(node.host).down) return false;
  const own_kernel::Kernel* const kernel = node.up ? nullptr : own_kernel::kernel_on(node.disk);
  return kernel == nullptr || !kernel->is_container;
}

void tell_own_node(Stage& stage, NodeId node, const Connection& connection, Why why, EventId cause) {
  stage.deliver_within(node, node, Payload::of(*stage.pool, Disconnected{connection, why}), cause);
}

/// The arrival of a segment, as an arrival of `what` at the node. If a proxy has brought it, it keeps the name of its sender.
Event handed_up(Stage& stage, Event event, NodeId from, Payload what) {
  if (from != event.from && what.as<detail::Forwarded>() == nullptr)
    what = Payload::of(*stage.pool, detail::Forwarded{from, std::move(what), event.what.as<detail::Forwarded>()->cause});
  event.detail.message.wrapped = is_wrapped(what);
  event.what = std::move(what);
  return event;
}

Payload news_of(Stage& stage, const Segment& segment) {
  if (segment.flag == Flag::syn) return Payload::of(*stage.pool, Connected{segment.connection});
  if (segment.flag == Flag::fin) return Payload::of(*stage.pool, Disconnected{segment.connection, Why::closed});
  return segment.what;
}

template <class T>
bool brings(const Event& event) {
  const auto* forwarded = event.what.as<detail::Forwarded>();
  return (forwarded == nullptr ? event.what : forwarded->what).template as<T>() != nullptr;
}

}  // namespace

Sockets::End* Sockets::find(NodeId node, const Connection& connection) {
  const auto at = ends_.find({node, connection});
  return at == ends_.end() ? nullptr : &at->second;
}

// ---- sending --------------------------------------------------------------------------------------------------------

void Sockets::call(Stage& stage, Transport& transport, NodeId node, const SocketCall& call, EventId cause) {
  auto& ends = stage.sockets.ends_;
  const Connection& connection = call.connection;
  if (call.flag == Flag::syn) {
    if (connection.acceptor == node) return tell_own_node(stage, node, connection, Why::refused, cause);
    return send(stage, transport, node, ends[{node, connection}], call, cause);
  }
  End* end = stage.sockets.find(node, connection);
  if (end == nullptr || end->closed) {
    if (call.flag == Flag::data) tell_own_node(stage, node, connection, Why::reset, cause);
  } else if (call.flag == Flag::fin && end->expected == 0) {
    ends.erase({node, connection});  // it was never open, so what waits for that is never sent
  } else {
    end->closed = call.flag == Flag::fin;
    send(stage, transport, node, *end, call, cause);
  }
}

void Sockets::send(Stage& stage, Transport& transport, NodeId node, End& end, const SocketCall& call, EventId cause) {
  Event attempt{.what = Payload::of(*stage.pool, Segment{call.connection, call.flag, end.sent++, call.what}),
                .cause = cause,
                .detail = EventDetail::Socket{},
                .to = node,
                .kind = EventKind::socket};
  if (call.flag != Flag::syn && end.expected == 0) return end.unsent.push_back(std::move(attempt));
  transmit(stage, transport, std::move(attempt));
}

void Sockets::transmit(Stage& stage, Transport& transport, Event attempt) {
  const Segment& segment = *attempt.what.as<Segment>();
  send_segment(stage, transport, attempt.to, attempt.what, attempt.cause);
  if (segment.flag == Flag::rst) return;
  const Duration first = segment.flag == Flag::syn ? kFirstSynTimeout : kFirstTimeout;
  const Duration timeout = std::min(first * (std::int64_t{1} << attempt.detail.socket.sent++), kLongestTimeout);
  stage.queue.push(stage.now + timeout, std::move(attempt));
}

void Sockets::send_again(Stage& stage, Transport& transport, const Event& event) {
  const Segment& segment = *event.what.as<Segment>();
  const bool is_of_ended_node = event.detail.socket.sent == 0;
  if (is_of_ended_node) return transmit(stage, transport, event);
  const End* end = stage.sockets.find(event.to, segment.connection);
  // Only the answer acknowledges the opener's SYN.
  if (end == nullptr || (end->expected > 0 && end->acked > segment.sequence)) return;
  if (event.detail.socket.sent <= (segment.flag == Flag::syn ? kSynRetries : kRetries)) return transmit(stage, transport, event);
  if (!end->closed) tell_own_node(stage, event.to, segment.connection, Why::timed_out, event.cause);
  stage.sockets.ends_.erase({event.to, segment.connection});
}

// A kernel closes the connections of killed programs as if they had: tcp_close() of Linux. That of a container is gone a moment
// later, so it sends each FIN only once.
void Sockets::abandon(Stage& stage, NodeId node, bool power_loss) {
  const own_kernel::Kernel* const kernel = own_kernel::kernel_on(stage.topology[node].disk);
  const auto send_last = [&](Payload segment) {
    stage.queue.push(stage.now, {.what = std::move(segment),
                                 .cause = stage.last.event,
                                 .detail = EventDetail::Socket{},
                                 .to = node,
                                 .kind = EventKind::socket});
  };
  // Returns whether the end stays.
  const auto close = [&](const Connection& connection, End& end) {
    const bool is_within = own_kernel::is_within_machine(connection);
    if (power_loss && !is_within) return false;
    if (kernel == nullptr || end.expected == 0 || std::ranges::count(kernel->abortive, connection.number) > 0) {
      send_last(reset_of(stage, connection));
      return false;
    }
    const bool stays = !kernel->is_container || is_within;
    if (end.closed) return stays;
    end.closed = true;
    Segment fin{connection, Flag::fin, end.sent++, {}};
    if (!stays) fin = {connection, Flag::data, fin.sequence, Payload::of(*stage.pool, own_kernel::HalfClosed{connection})};
    send_last(Payload::of(*stage.pool, std::move(fin)));
    return stays;
  };
  auto& ends = stage.sockets.ends_;
  for (auto at = ends.lower_bound({node, {}}); at != ends.end() && at->first.first == node;)
    at = close(at->first.second, at->second) ? std::next(at) : ends.erase(at);
}

// ---- receiving ------------------------------------------------------------------------------------------------------

void Sockets::receive(Stage& stage, Transport& transport, const Event& event, NodeId from, const Segment& segment) {
  const Key key{event.to, segment.connection};
  const NodeSlot& node = stage.topology[event.to];
  End* end = stage.sockets.find(event.to, segment.connection);
  End* sender = stage.sockets.find(from, segment.connection);
  // A late copy of a SYN opens nothing: in TCP the third step of the handshake sees to that.
  const bool opens = segment.flag == Flag::syn && from == segment.connection.opener && (sender == nullptr || sender->expected == 0);
  if (end == nullptr && opens && node.up && !node.starting) {
    end = &stage.sockets.ends_[key];
    send(stage, transport, event.to, *end, {segment.connection, Flag::syn, {}}, event.cause);
  }
  if (end == nullptr) {
    const EventDetail::Message& detail = event.detail.message;
    ++stage.counters.to_down;
    stage.record(RecordKind::drop, event.to, event.from, &event.what, "down", event.cause, detail.sent, detail.number);
    if (segment.flag == Flag::rst || !answers_strays(stage, event.to, segment.connection)) return;
    Payload reset = reset_of(stage, segment.connection);
    if (own_kernel::is_within_machine(segment.connection))
      return stage.deliver_within(from, event.to, std::move(reset), event.cause);
    transport.send_around(stage, event.to, from, std::move(reset), event.cause);
  } else if (segment.flag == Flag::rst) {
    const Disconnected news{segment.connection, end->expected == 0 ? Why::refused : Why::reset};
    if (!end->closed) stage.queue.push(stage.now, handed_up(stage, event, from, Payload::of(*stage.pool, news)));
    stage.sockets.ends_.erase(key);
  } else if (segment.sequence >= end->expected) {
    end->early.emplace(segment.sequence, handed_up(stage, event, from, news_of(stage, segment)));
    take_in_order(stage, transport, key, *end);
  }
}

void Sockets::take_in_order(Stage& stage, Transport& transport, const Key& key, End& end) {
  bool over = false;
  for (auto at = end.early.begin(); at != end.early.end() && at->first == end.expected; at = end.early.erase(at)) {
    ++end.expected;
    over = brings<Disconnected>(at->second);
    if (!end.closed) stage.queue.push(stage.now, std::move(at->second));
  }
  if (end.expected > 0) {
    for (Event& attempt : std::exchange(end.unsent, {})) transmit(stage, transport, std::move(attempt));
  }
  const Key other{key.second.other_end(key.first), key.second};
  if (End* sender = stage.sockets.find(other.first, other.second); sender != nullptr) sender->acked = end.expected;
  if (!over) return;
  stage.sockets.ends_.erase(other);
  stage.sockets.ends_.erase(key);
}

void Sockets::hash(Digest& d) const {
  for (const auto& [key, end] : ends_) {
    hash_into(d, key);
    d.add(end.sent, end.acked);
    d.add(end.expected, end.closed ? 1 : 0);
    for (const Event& waiting : end.unsent) d.add(waiting.what.digest());
    for (const auto& [sequence, arrived] : end.early) d.add(sequence, arrived.what.digest());
  }
}

}  // namespace sim::tcp
