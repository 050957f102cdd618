// Packets between two ranks arrive once and in order, as over InfiniBand's reliable connections or TCP. Acknowledgements are late
// and cumulative, so they cost a run that loses nothing no time and few messages.
#include <algorithm>

#include "protocols/compute/mpi/node.hpp"

namespace protocols::mpi {

sim::Duration time_of(std::uint64_t bytes, std::uint64_t per_second) {
  __extension__ using Wide = unsigned __int128;
  if (per_second == 0) return {};
  const Wide longest = static_cast<Wide>(sim::Duration::longest().ns);
  return {static_cast<std::int64_t>(std::min(static_cast<Wide>(bytes) * 1'000'000'000U / per_second, longest))};
}

// Returns when the packet has left its sender.
sim::Time Node::transmit(sim::Ctx& ctx, std::uint32_t to, Packet&& packet) {
  Link& link = links_[to];
  const std::uint64_t bytes = packet.wire_bytes();
  const bool has_data = !packet.pieces.empty();
  packet.envelope.source = rank;
  packet.number = link.sent++;
  ++balance_;
  burst_ += bytes;
  totals.bytes += bytes;
  if (packet.sort == Sort::eager || packet.sort == Sort::request_to_send || packet.sort == Sort::collective ||
      (packet.sort >= Sort::question && bytes > 0))
    ++totals.messages;
  if (config_->resend_after > sim::Duration{}) {
    if (link.unacked.empty()) link.heard = ctx.steady_now();
    link.unacked.emplace(packet.number, std::pair(ctx.steady_now(), packet));
    expect_resend(ctx);
  }
  ctx.send_at_once((*addresses_)[to], std::move(packet));
  if (to == rank) return ctx.steady_now();
  const sim::Time left = std::max(ctx.steady_now(), port_free_) + config_->send_time + time_of(bytes, config_->send_bandwidth);
  if (config_->single_port && has_data) port_free_ = left;
  return left;
}

void Node::expect_resend(sim::Ctx& ctx) {
  if (!std::exchange(resending_, true)) ctx.set_timer(Resend{}, config_->resend_after / 4);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Packet& packet) {
  if (packet.envelope.source >= ranks_) return;  // a node that joined later is no rank of this job
  Link& link = links_[packet.envelope.source];
  if (config_->resend_after > sim::Duration{}) {
    link.owes_ack = true;
    expect_resend(ctx);
  }
  if (packet.number < link.expected) return;
  bool in_turn = packet.number == link.expected;
  BUG(packets_unordered) in_turn = true;
  if (!in_turn) return void(link.early.emplace(packet.number, packet));
  UNLESS_BUG(packets_unordered) ++link.expected;
  accept(ctx, packet);
  for (; !link.early.empty() && link.early.begin()->first == link.expected; ++link.expected) {
    accept(ctx, link.early.begin()->second);
    link.early.erase(link.early.begin());
  }
  advance(ctx);
}

void Node::accept(sim::Ctx& ctx, const Packet& packet) {
  --balance_;
  const Key key{packet.envelope.context, packet.sequence};
  switch (packet.sort) {
    case Sort::eager:
    case Sort::request_to_send: return arrive(ctx, packet);
    case Sort::clear_to_send:
    case Sort::matched: return release(ctx, packet);
    case Sort::data: return deliver(ctx, packet.receive, packet, true);
    case Sort::question: return serve(ctx, packet);
    case Sort::answer: return take_answer(ctx, packet);
    case Sort::collective: {
      Collective& collective = collectives_[key];
      if (collective.request == 0 && collective.arrived.empty()) collective.call = packet.call;
      collective.arrived.emplace(packet.envelope.source, packet.pieces);
      collective.heard.join(packet.call.clock);
      break;
    }
    case Sort::entered: collectives_[key].entered.insert(packet.envelope.source); break;
  }
  proceed(ctx, key);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Ack& ack) {
  const auto& peers = *addresses_;
  const auto peer = std::find(peers.begin(), peers.end(), from);
  if (peer == peers.end()) return;
  Link& link = links_[static_cast<std::uint32_t>(peer - peers.begin())];
  link.unacked.erase(link.unacked.begin(), link.unacked.lower_bound(ack.number));
  link.heard = ctx.steady_now();
  back_off_ = 0;
}

void Node::on(sim::Ctx& ctx, const Resend&) {
  resending_ = false;
  const sim::Time now = ctx.steady_now();
  const sim::Duration patience{config_->resend_after.ns << back_off_};
  bool resent = false;
  for (auto& [peer, link] : links_) {
    if (std::exchange(link.owes_ack, false)) ctx.send_at_once((*addresses_)[peer], Ack{link.expected});
    for (auto& [number, sent] : link.unacked) {
      if (now - sent.first < patience) continue;
      sent.first = now;
      ctx.send_at_once((*addresses_)[peer], sent.second);
      resent = true;
    }
    if (!link.unacked.empty() && now - link.heard > 900_s) {  // as Linux's TCP gives up
      link.unacked.clear();
      if (state != State::finished)
        fail(ctx, Promise::ranks_survive, "has not reached rank " + std::to_string(peer) + " for 15 minutes");
    }
    if (!link.unacked.empty()) expect_resend(ctx);
  }
  if (resent && back_off_ < 2) ++back_off_;
}

bool Node::has_packet_in_flight_to(const Node& peer) const {
  const auto out = links_.find(peer.rank);
  if (out == links_.end()) return false;
  const auto in = peer.links_.find(rank);
  const std::uint64_t accepted = in == peer.links_.end() ? 0 : in->second.expected;
  return out->second.sent > accepted;
}

}  // namespace protocols::mpi
