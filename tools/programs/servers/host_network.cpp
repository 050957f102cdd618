// The part of a Host that carries the packets of its machine on the engine's connections.
#include <algorithm>

#include "tools/programs/servers/host.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kSegmentBytes = 1448;  // on Ethernet, with TCP timestamps

}  // namespace

// ---- links ----------------------------------------------------------------------------------------------------------

void Host::add_link(Link link) {
  connections_[link.stream] = link.connection.number;
  links_[link.connection.number] = link;
}

void Host::close_link(Ctx& ctx, std::int64_t stream) {
  const auto number = connections_.extract(stream);
  if (number) ctx.close(links_.extract(number.mapped()).mapped().connection);
}

std::set<Topic> Host::open_connections(const Directory& directory) const {
  std::set<Topic> topics;
  for (const auto& [number, link] : links_) {
    if (!link.is_of_init || link.is_half_closed || dials_.contains(link.stream)) continue;
    const std::string& system = directory.systems[directory.system_of[index(link.connection.acceptor)]].name;
    topics.insert({.system = system, .port = link.peer.port});
    if (link.has_subscribed) topics.insert({.system = system, .port = link.peer.port, .says = kSubscription});
  }
  return topics;
}

void Host::take(Ctx& ctx, const guest::event::Abortive& abortive) {
  own_kernel::Kernel kernel{.is_container = config_.is_docker()};
  for (const std::int64_t stream : abortive.streams) {
    if (connections_.contains(stream)) kernel.abortive.push_back(connections_.at(stream));
  }
  ctx.save(std::move(kernel));
  ctx.disk().sync(ctx.disk().written());
}

// ---- sending --------------------------------------------------------------------------------------------------------

void Host::take(Ctx& ctx, kernel::Segment segment) {
  if (segment.kind == Packet::data && resets(ctx, segment.stream, "to", segment.data.size())) return;
  if (kernel::is_connectionless(segment.kind)) return send_datagram(ctx, segment);
  if (segment.kind == Packet::open_file) return open_within_machine(ctx, node_at(segment.to.address.value), segment);
  if (segment.kind != Packet::open) return send_packet(ctx, std::move(segment));
  if (config_.is_docker()) return begin_dial(ctx, std::move(segment));
  const NodeId to = node_at(segment.to.address.value);
  if (!runs_programs(ctx, to)) return order(kernel::Segment{.kind = Packet::timed_out, .stream = segment.stream, .number = 1});
  open_link(ctx, ctx.connect(to), segment);
}

bool Host::runs_programs(const Ctx& ctx, NodeId id) const {
  const auto is_member = [&](std::string_view system) { return std::ranges::count(ctx.members(system), id) > 0; };
  return is_member("clients") || std::ranges::any_of(roster_.settings, [&](const auto& system) { return is_member(system.first); });
}

Bytes Host::bytes_of(kernel::Segment segment) const {
  return {.packet = segment.kind,
          .from_port = segment.from.port,
          .to_port = segment.to.port,
          .window = segment.number,
          .data = std::move(segment.data),
          .secrets = context_->secrets,
          .from_address = segment.from.address,
          .to_address = segment.to.address};
}

void Host::send_datagram(Ctx& ctx, const kernel::Segment& segment) {
  if (config_.is_docker()) return send_from_container(ctx, segment);
  const NodeId to = node_at(segment.to.address.value);
  if (runs_programs(ctx, to)) ctx.send_at_once(to, bytes_of(segment));
}

void Host::open_link(Ctx& ctx, const tcp::Connection& connection, const kernel::Segment& open) {
  add_link({.connection = connection, .stream = open.stream, .peer = open.to, .is_of_init = open.is_of_init});
  send_packet(ctx, open);
}

// The numbers of the engine's own connections are far smaller.
void Host::open_within_machine(Ctx& ctx, NodeId to, const kernel::Segment& open) {
  const std::uint64_t number = own_kernel::kWithinMachine | ctx.choose("connection within a machine", own_kernel::kWithinMachine);
  const tcp::Connection connection{.opener = ctx.self(), .acceptor = to, .number = number};
  ctx.send(ctx.self(), tcp::SocketCall{connection, tcp::Flag::syn, {}});
  open_link(ctx, connection, open);
}

void Host::send_packet(Ctx& ctx, kernel::Segment segment) {
  const std::int64_t stream = segment.stream;
  const bool is_last = segment.kind == Packet::close || segment.kind == Packet::reset || segment.kind == Packet::refuse;
  if (is_last) end_dial(ctx, stream);
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return;
  Link& link = links_.at(found->second);
  Bytes bytes = bytes_of(std::move(segment));
  bytes.connection = link.connection.number;
  bytes.is_from_opener = link.connection.opener == ctx.self();
  if (bytes.packet == Packet::data && config_.is_docker()) note_sent(ctx, link, bytes);
  if (bytes.packet != Packet::close) ctx.send_on(link.connection, std::move(bytes));
  if (is_last) close_link(ctx, stream);
}

// What it sends while a request waits for its answer is most likely for that request.
void Host::note_sent(const Ctx& ctx, Link& link, Bytes& bytes) {
  link.owes_answer = false;
  if (!link.is_of_init) return;
  link.has_subscribed = link.has_subscribed || subscribes(bytes.data);
  bytes.is_for_request = std::ranges::any_of(links_, [](const auto& entry) { return entry.second.owes_answer; });
  conversations_.note_sent(ctx.group_of(link.connection.acceptor), link.peer.port, bytes.data, bytes.is_for_request,
                           ctx.steady_now());
}

// ---- receiving ------------------------------------------------------------------------------------------------------

void Host::on(Ctx& ctx, NodeId, const tcp::Connected& news) {
  if (news.connection.acceptor != ctx.self()) return;
  add_link({.connection = news.connection, .stream = static_cast<std::int64_t>(2 * news.connection.number)});
}

// False: a container that is down, or that has moved, does not get the packet.
bool Host::address(const Ctx& ctx, NodeId from, const Bytes& bytes, kernel::Segment& segment) const {
  segment.from = {.address = bytes.from_address, .port = bytes.from_port};
  segment.to = {.address = bytes.to_address, .port = bytes.to_port};
  if (!config_.is_docker()) {
    segment.from.address = {address_of(from)};
    segment.to.address = {address_of(ctx.self())};
    return true;
  }
  if (bytes.packet != Packet::open && !kernel::is_connectionless(bytes.packet)) return true;
  if (!port_.is_up) return false;
  const bool is_published = bytes.to_address.is_any();  // the workload `http` comes through the gateway
  if (is_published && !interfaces_.empty()) {
    segment.from.address = {interfaces_.front().subnet.gateway};
    segment.to.address = {interfaces_.front().address};
  }
  return is_own_address(segment.to.address);
}

void Host::note_received(Ctx& ctx, Link& link, const Bytes& bytes) {
  if (bytes.packet == Packet::open) link.peer = {.address = bytes.from_address, .port = bytes.from_port};
  neighbours_.confirm(link.peer.address.value, ctx.steady_now());
  end_dial(ctx, link.stream);
  if (bytes.packet == Packet::fin) link.is_half_closed = true;
  if (bytes.packet != Packet::data) return;
  if (bytes.is_for_request) link.owes_answer = true;
  if (link.is_of_init)
    conversations_.note_received(ctx.group_of(link.connection.acceptor), link.peer.port, link.has_subscribed, ctx.steady_now());
}

void Host::on(Ctx& ctx, NodeId from, const Bytes& bytes) {
  const auto link = links_.find(bytes.connection);
  const bool has_connection = !kernel::is_connectionless(bytes.packet);
  if (has_connection && link == links_.end()) return;
  kernel::Segment segment{.kind = bytes.packet, .stream = has_connection ? link->second.stream : 0, .number = bytes.window};
  if (!address(ctx, from, bytes, segment)) return close_link(ctx, segment.stream);
  if (has_connection && config_.is_docker()) note_received(ctx, link->second, bytes);
  const bool is_data = bytes.packet == Packet::data;
  if (is_data && resets(ctx, segment.stream, "from", bytes.data.size())) return step(ctx);
  const std::size_t piece = is_data && reads_segments(ctx) ? kSegmentBytes : bytes.data.size();
  std::size_t offset = 0;
  do {
    segment.data = bytes.data.substr(offset, piece);
    order(segment);
    step(ctx);
    offset += piece;
  } while (offset < bytes.data.size());
}

void Host::on(Ctx& ctx, NodeId, const own_kernel::HalfClosed& news) {
  const auto link = links_.find(news.connection.number);
  if (link == links_.end()) return;
  const std::int64_t stream = link->second.stream;
  if (dials_.contains(stream)) return lose_syn(ctx, stream);
  link->second.is_half_closed = true;
  order(kernel::Segment{.kind = Packet::fin, .stream = stream});
  step(ctx);
}

void Host::on(Ctx& ctx, NodeId, const tcp::Disconnected& news) {
  const auto link = links_.extract(news.connection.number);
  if (link.empty()) return;
  const std::int64_t stream = link.mapped().stream;
  connections_.erase(stream);
  if (dials_.contains(stream)) return lose_syn(ctx, stream);
  const Packet packet = news.why == tcp::Why::closed      ? Packet::close
                        : news.why == tcp::Why::timed_out ? Packet::timed_out
                                                          : Packet::reset;
  order(kernel::Segment{.kind = packet, .stream = stream});
  step(ctx);
}

}  // namespace sim::servers
