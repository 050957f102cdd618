#include "sim/engine/stage.hpp"

namespace sim {

namespace {

// A trace shows each hop with the message that it carries.
const Payload* content_of(const Payload* what) {
  if (what == nullptr) return nullptr;
  if (const auto* forwarded = what->as<detail::Forwarded>(); forwarded != nullptr) return content_of(&forwarded->what);
  if (const auto* intercepted = what->as<Intercepted>(); intercepted != nullptr) return content_of(&intercepted->what);
  const auto* segment = what->as<tcp::Segment>();
  return segment != nullptr && segment->what ? content_of(&segment->what) : what;
}

}  // namespace

void Stage::write_record(RecordKind kind, NodeId node, NodeId peer, const Payload* what, std::string_view text, EventId cause,
                         Time sent, std::uint64_t number) {
  observers.write({.kind = kind,
                   .event = last.event,
                   .cause = cause,
                   .at = now,
                   .node = node,
                   .peer = peer,
                   .sent = sent,
                   .number = number,
                   .what = travels(kind) ? content_of(what) : what,
                   .text = text});
}

void Stage::note_hold(NodeId from, NodeId to, Duration takes) {
  holds.add(now, takes);
  for (const NodeId id : {from, to}) {
    const std::uint32_t group = topology[id].system;
    if (group >= holds_by_group.size()) holds_by_group.resize(group + 1);
    holds_by_group[group].add(now, takes);
  }
}

void Stage::deliver_within(NodeId to, NodeId from, Payload what, EventId cause) {
  const bool wrapped = is_wrapped(what);
  queue.push(now, {.what = std::move(what),
                   .cause = cause,
                   .detail = EventDetail::Message{.sent = now, .within = true, .wrapped = wrapped},
                   .to = to,
                   .from = from,
                   .incarnation = topology[to].incarnation,
                   .kind = EventKind::message});
}

void Stage::end_later(NodeId process, Ending how, std::int32_t code, Duration after) {
  queue.push(now + after, {.cause = last.event,
                           .detail = EventDetail::End{how, code},
                           .to = process,
                           .incarnation = topology[process].incarnation,
                           .kind = EventKind::end});
}

void Stage::await_cores(HostId id) {
  const Time next = topology.host(id).cores->next();
  if (next == topology.host(id).cores_due) return;
  Host& host = topology.change(id);
  host.cores_due = next;
  ++host.cores_generation;
  if (next != Time::max()) queue.push(next, {.detail = EventDetail::Cores{id, host.cores_generation}, .kind = EventKind::cores});
}

}  // namespace sim
