// The part of a Host that attaches a container to its networks, and finds out who has an address at the moment.
#include <algorithm>

#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

// ---- its port -------------------------------------------------------------------------------------------------------

void Host::join_bridge(Ctx& ctx) {
  networks_ = std::make_shared<const Networks>(ctx, roster_, config_);
  const auto saved = ctx.saved<Bridge>();
  const Port* const earlier = saved.port_of(ctx.self());
  port_ = earlier != nullptr ? *earlier : Port{.node = ctx.self()};
  ctx.tell(port_);
}

// The engine's copy lacks what this event has changed.
Bridge Host::bridge(const Ctx& ctx) const {
  auto current = ctx.saved<Bridge>();
  std::ranges::replace_if(
      current.ports, [&](const Port& port) { return port.node == port_.node; }, port_);
  return current;
}

void Host::publish_port(Ctx& ctx) {
  const auto saved = ctx.saved<Bridge>();
  const Port& of_engine = *saved.port_of(ctx.self());
  if (of_engine.starts == port_.starts) port_.must_move = of_engine.must_move;
  ctx.tell(port_);
}

bool Host::may_attach(const Ctx& ctx) const {
  if (!config_.is_docker()) return true;
  const Bridge current = bridge(ctx);
  const auto has_started = [&](NodeId id) { return current.port_of(id) != nullptr && current.port_of(id)->starts > 0; };
  const auto have_started = [&](const std::string& system) { return std::ranges::all_of(ctx.members(system), has_started); };
  const std::optional<NodeId> owner = networks_->owner();
  if (owner && (!has_started(*owner) || !current.port_of(*owner)->is_up)) return false;
  return !is_server() || std::ranges::all_of(config_.starts_after, have_started);
}

void Host::attach(Ctx& ctx) {
  if (!config_.is_docker() || port_.is_up) return;
  while (!connections_.empty()) close_link(ctx, connections_.begin()->first);
  neighbours_ = {};
  if (ctx.saved<Bridge>().port_of(ctx.self())->must_move) vacate_addresses(ctx);
  const Bridge current = bridge(ctx);
  port_.owner = networks_->owner();
  if (port_.owner) {
    port_.addresses = current.port_of(*port_.owner)->addresses;
    port_.starts_of_owner = current.port_of(*port_.owner)->starts;
  } else if (auto addresses = networks_->free_addresses(current)) {
    port_.addresses = *std::move(addresses);
  } else {
    return give_up(ctx, "finds no free address in one of its networks");
  }
  port_.is_up = true;
  port_.must_move = false;
  port_.listening.clear();
  ++port_.starts;
  ctx.tell(port_);
  if (!port_.addresses.empty()) ctx.note("its address is " + address_text(port_.addresses.front()));
  environment_ = make_environment(ctx);
}

// One that another container has taken meanwhile is not free anyway.
void Host::vacate_addresses(Ctx& ctx) {
  if (!can_move(config_)) return remark(ctx, "cannot come back at another address, since it has a fixed one or none of its own");
  const Bridge current = bridge(ctx);
  for (const std::uint32_t address : port_.addresses) {
    if (!holder_of(current, {.address = {address}}) && !networks_->is_fixed(address)) port_.vacated.push_back(address);
  }
}

void Host::detach(Ctx& ctx) {
  if (!port_.is_up) return;
  port_.is_up = false;
  publish_port(ctx);
}

void Host::share_listeners(Ctx& ctx, const std::vector<kernel::Endpoint>& listeners) {
  if (!networks_ || !networks_->is_shared()) return;
  port_.listening.clear();
  for (const kernel::Endpoint& listener : listeners) port_.listening.push_back(listener.port);
  publish_port(ctx);
}

std::string Host::network_orders(const Ctx& ctx) {
  if (!port_.is_up) return {};
  Bridge current = bridge(ctx);
  if (current == told_bridge_) return {};
  guest::order::Attach attach{.attachment = networks_->attachment(ctx, current, port_)};
  const Port* const told = told_bridge_.port_of(port_.node);
  if (told == nullptr || told->starts != port_.starts) attach.hosts = networks_->hosts_file(port_);
  interfaces_ = attach.attachment.interfaces;
  told_bridge_ = std::move(current);
  return guest::wire::encode(guest::Order(std::move(attach)));
}

// ---- other containers -----------------------------------------------------------------------------------------------

bool Host::is_own_address(kernel::IpAddress address) const {
  return address.is_loopback() || std::ranges::count(port_.addresses, address.value) > 0;
}

/// Docker's firewall drops what goes from one of its networks to another.
bool Host::is_on_link(kernel::IpAddress address) const {
  return std::ranges::any_of(interfaces_, [&](const kernel::Ethernet& own) { return own.subnet.contains(address.value); });
}

void Host::send_from_container(Ctx& ctx, const kernel::Segment& datagram) {
  const Bridge current = bridge(ctx);
  if (is_own_address(datagram.to.address)) {
    for (const Port* sharer : sharers_of(current, port_))
      ctx.tell(own_kernel::Direct{.to = sharer->node, .what = ctx.share(bytes_of(datagram))});
    return;
  }
  const std::optional<NodeId> holder =
      is_on_link(datagram.to.address) ? holder_of(current, {.address = datagram.to.address}) : std::nullopt;
  if (!holder) return;
  ctx.send_at_once(*holder, bytes_of(datagram));
  if (datagram.kind == Packet::echo) return;  // one kernel answers for all
  for (const Port* sidecar : sharers_of(current, *current.port_of(*holder))) ctx.send_at_once(sidecar->node, bytes_of(datagram));
}

void Host::begin_dial(Ctx& ctx, kernel::Segment open) {
  const std::int64_t stream = open.stream;
  if (!is_own_address(open.to.address)) {
    dials_[stream] = {.open = std::move(open), .began = ctx.steady_now()};
    return dial(ctx, stream);
  }
  const Bridge current = bridge(ctx);
  for (const Port* sharer : sharers_of(current, port_)) {
    if (std::ranges::count(sharer->listening, open.to.port) > 0) return open_within_machine(ctx, sharer->node, open);
  }
  order(kernel::Segment{.kind = Packet::refuse, .stream = stream});
}

// The engine repeats the SYN itself, as long as the same container has the address.
void Host::dial(Ctx& ctx, std::int64_t stream) {
  Dial& attempt = dials_.at(stream);
  const Time now = ctx.steady_now();
  const kernel::Endpoint to = attempt.open.to;
  const Bridge current = bridge(ctx);
  const auto fail_dial = [&](Packet packet, std::int64_t number) {
    end_dial(ctx, stream);
    close_link(ctx, stream);
    order(kernel::Segment{.kind = packet, .stream = stream, .number = number});
  };
  if (now - attempt.began >= Dial::kGivesUpAfter) return fail_dial(Packet::timed_out, 0);
  ctx.set_timer(Redial{stream}, attempt.next_syn(now) - now);
  if (!is_on_link(to.address)) return;
  if (networks_->is_foreign(current, to.address.value)) return fail_dial(Packet::refuse, 0);

  const std::optional<NodeId> holder = holder_of(current, to);
  if (holder != attempt.callee) {
    close_link(ctx, stream);
    attempt.callee = holder;
    attempt.resolving_since.reset();
    if (holder) open_link(ctx, ctx.connect(*holder), attempt.open);
  }
  if (holder || neighbours_.remembers(to.address.value, now)) return;
  if (!attempt.resolving_since) attempt.resolving_since = now;
  if (now - *attempt.resolving_since >= Neighbours::kResolveTakes) return fail_dial(Packet::timed_out, 1);
  ctx.set_timer(Redial{stream}, Neighbours::kRetransTime);
}

void Host::on(Ctx& ctx, const Redial& timer) {
  dial(ctx, timer.stream);
  if (!orders_.empty()) step(ctx);
}

// Only a container that has the address can refuse. Any other answer of the engine means that it was not there.
void Host::lose_syn(Ctx& ctx, std::int64_t stream) {
  close_link(ctx, stream);
  dials_.at(stream).callee.reset();
}

void Host::end_dial(Ctx& ctx, std::int64_t stream) {
  if (dials_.erase(stream) > 0) ctx.cancel_timer(Redial{stream});
}

}  // namespace sim::servers
