// Point-to-point messages: the eager and the rendezvous protocol, and the two queues.
#include <algorithm>

#include "protocols/compute/mpi/node.hpp"

namespace protocols::mpi {

void Node::post_send(sim::Ctx& ctx, Frame& frame) {
  Packet message{.sort = Sort::eager,
                 .call = call_of(frame),
                 .envelope = {.tag = frame.tag, .context = frame.context},
                 .holds = {frame.signature},
                 .pieces = std::move(frame.pieces),
                 .mode = frame.mode,
                 .rank = frame.rank};
  const bool small = message.wire_bytes() <= config_->largest_eager();
  const bool lucky = buffering_ == Buffering::by_seed ? ctx.choose("buffered", 2) == 0 : buffering_ == Buffering::always;
  if (frame.mode == Mode::buffered || (small && lucky && frame.mode != Mode::synchronous))
    return complete(ctx, {{.request = frame.request}}, transmit(ctx, frame.peer, std::move(message)));
  // A small message brings its data along even so, and only its sender waits. So buffering does not change when data arrives.
  message.send = frame.request;
  Sending& sending = sending_[frame.request] = {.to = frame.peer, .message = message};
  if (!small) {
    message.sort = Sort::request_to_send;
    message.pieces.clear();
  }
  sending.left = transmit(ctx, frame.peer, std::move(message));
}

// The receiver has matched a message whose sender waits.
void Node::release(sim::Ctx& ctx, const Packet& answer) {
  const auto it = sending_.find(answer.send);
  if (it == sending_.end()) return;
  Sending& sending = it->second;
  if (answer.sort == Sort::clear_to_send) {
    sending.message.sort = Sort::data;
    sending.message.receive = answer.receive;
    sending.left = transmit(ctx, sending.to, std::move(sending.message));
  }
  Frame done{{.request = answer.send}};
  done.clock = answer.call.clock;
  complete(ctx, std::move(done), std::max(sending.left, ctx.steady_now()));
  sending_.erase(it);
}

void Node::post_receive(sim::Ctx& ctx, const Frame& frame) {
  posted_.push_back({.call = call_of(frame),
                     .wants = {.source = frame.peer, .tag = frame.tag, .context = frame.context},
                     .mode = frame.mode,
                     .request = frame.request});
  try_match(ctx, posted_.size() - 1);
}

// Only receives can be cancelled. The standard lets the attempt fail for any request.
void Node::cancel(sim::Ctx& ctx, std::uint32_t request) {
  const auto it = std::find_if(posted_.begin(), posted_.end(), [&](const Receive& r) { return r.request == request; });
  if (it == posted_.end()) return;
  if (it->due) --holding_;
  posted_.erase(it);
  complete(ctx, {{.mode = Mode::cancelled, .request = request}}, ctx.steady_now());
  match_all(ctx);
}

bool Node::fits(const Envelope& wants, const Envelope& message) const {
  bool same_communicator = wants.context == message.context;
  BUG(context_ignored) same_communicator = true;
  return same_communicator && (wants.source == kAny || wants.source == message.source) &&
         (wants.tag == kAny || wants.tag == message.tag);
}

void Node::arrive(sim::Ctx& ctx, const Packet& message) {
  const auto first =
      std::find_if(posted_.begin(), posted_.end(), [&](const Receive& r) { return fits(r.wants, message.envelope); });
  // The usual case has no choice in it, so the message need not pass through the queue.
  const bool awaited = first != posted_.end() && first->mode == Mode::plain && first->wants.source != kAny;
  if (awaited && holding_ == 0 && unexpected_.empty()) {
    consume(ctx, *first, message);
    posted_.erase(first);
    return;
  }
  unexpected_.push_back(message);
  unexpected_bytes_ += message.wire_bytes();
  if (first != posted_.end())
    return holding_ > 0 ? match_all(ctx) : void(try_match(ctx, static_cast<std::size_t>(first - posted_.begin())));
  if (message.mode != Mode::ready) return;
  find(ctx, Promise::arguments_valid,
       "has posted no receive for the ready send of rank " + std::to_string(message.envelope.source) + " (" + message.call.text() +
           ")");
}

// The unexpected messages that a posted receive may take: the first of each sender, unless an earlier receive may still want it.
std::vector<std::size_t> Node::candidates(std::size_t receive) const {
  constexpr std::size_t kLookAhead = 256;  // beyond the first one; a long queue must not make each match slow
  const Envelope& wants = posted_[receive].wants;
  std::vector<std::size_t> out;
  std::set<std::uint32_t> senders;
  for (std::size_t i = 0; i < unexpected_.size() && (out.empty() || i < out.front() + kLookAhead); ++i) {
    const Envelope& message = unexpected_[i].envelope;
    if (!fits(wants, message)) continue;
    bool first_of_sender = wants.source != kAny || senders.insert(message.source).second;
    BUG(wildcard_overtakes) first_of_sender = true;
    const auto wants_it = [&](const Receive& earlier) { return fits(earlier.wants, message); };
    const auto end = posted_.begin() + static_cast<std::ptrdiff_t>(receive);
    if (first_of_sender && (holding_ == 0 || std::none_of(posted_.begin(), end, wants_it))) out.push_back(i);
    if (wants.source != kAny) break;
  }
  return out;
}

// True: the receive has left the queue.
bool Node::try_match(sim::Ctx& ctx, std::size_t at) {
  const std::vector<std::size_t> possible = candidates(at);
  if (possible.empty()) return false;
  Receive& receive = posted_[at];
  // A receive gets the message that a probe has just shown.
  auto chosen = std::find_if(possible.begin(), possible.end(), [&](std::size_t i) { return unexpected_[i].envelope == probed_; });
  if (chosen == possible.end()) {
    if (receive.wants.source == kAny && receive.mode != Mode::glance && !receive.due) {
      receive.due = ctx.steady_now() + hesitation(ctx);
      ++holding_;
    }
    if (receive.due && *receive.due > ctx.steady_now()) {
      wake_at(ctx, *receive.due);
      return false;
    }
    chosen = possible.begin() + static_cast<std::ptrdiff_t>(possible.size() > 1 ? ctx.choose("wildcard", possible.size()) : 0);
  }
  const Packet& message = unexpected_[*chosen];
  const std::uint32_t sender = message.envelope.source;
  if (receive.due) --holding_;
  if (receive.wants.source == kAny) ctx.tell(Chose{.call = receive.call, .rank = rank, .source = sender});
  if (receive.mode != Mode::plain) {
    probed_ = message.envelope;
    deliver(ctx, receive.request, message, false);
  } else {
    consume(ctx, receive, message);
    unexpected_bytes_ -= message.wire_bytes();
    unexpected_.erase(unexpected_.begin() + static_cast<std::ptrdiff_t>(*chosen));
  }
  posted_.erase(posted_.begin() + static_cast<std::ptrdiff_t>(at));
  return true;
}

// A receive that is no probe takes a message. The caller removes both from their queues.
void Node::consume(sim::Ctx& ctx, const Receive& receive, const Packet& message) {
  if (message.envelope == probed_) probed_.reset();
  const bool eager = message.sort == Sort::eager;
  if (message.send != 0) {
    Packet matched{.sort = eager ? Sort::matched : Sort::clear_to_send, .send = message.send, .receive = receive.request};
    // Only a synchronous send tells its program that the receive has begun.
    if (message.mode == Mode::synchronous) matched.call.clock = receive.call.clock;
    transmit(ctx, message.envelope.source, std::move(matched));
  }
  if (eager) deliver(ctx, receive.request, message, true);
}

void Node::match_all(sim::Ctx& ctx) {
  // Until the pass is over, a receive may find a message that an earlier one wants, even if no wildcard holds back any more.
  ++holding_;
  for (std::size_t i = 0; i < posted_.size() && !unexpected_.empty();) {
    if (!try_match(ctx, i)) ++i;
  }
  --holding_;
}

void Node::deliver(sim::Ctx& ctx, std::uint32_t request, const Packet& message, bool with_data) {
  Frame frame{{.request = request,
               .peer = message.envelope.source,
               .rank = message.rank,
               .tag = message.envelope.tag,
               .site = message.call.site,
               .signature = message.holds.signature},
              message.call.function};
  frame.clock = message.call.clock;
  if (with_data) frame.pieces = message.pieces;
  complete(ctx, std::move(frame), ctx.steady_now());
}

}  // namespace protocols::mpi
