// Carries out the plans of collectives. Their packets have queues of their own, so no receive of the program can take one.
#include <algorithm>

#include "protocols/compute/mpi/node.hpp"

namespace protocols::mpi {

namespace {

Bytes joined(const std::vector<Bytes>& pieces) {
  if (pieces.size() == 1) return pieces.front();
  std::string out;
  for (const Bytes& piece : pieces) out += piece.view();
  return Bytes(std::move(out));
}

std::vector<Bytes> cut(std::string_view whole, std::uint64_t blocks, std::uint64_t element) {
  const std::uint64_t elements = whole.size() / element;
  std::vector<Bytes> out;
  for (std::uint64_t i = 0; i < blocks; ++i) {
    const std::uint64_t begin = elements * i / blocks;
    out.emplace_back(std::string(whole.substr(begin * element, (elements * (i + 1) / blocks - begin) * element)));
  }
  return out;
}

Shape shape_of(const Frame& frame, std::uint32_t ranks) {
  return {.kind = frame.kind,
          .rank = frame.rank,
          .ranks = ranks,
          .root = frame.peer,
          .flags = frame.tag,
          .bytes = frame.signature.bytes,
          .elements = frame.signature.bytes / static_cast<std::uint64_t>(frame.amount)};
}

/// Whether some rank can leave it before another has entered.
bool one_way(Kind kind) {
  using enum Kind;
  return kind == bcast || kind == gather || kind == scatter || kind == reduce || kind == scan || kind == exscan;
}

}  // namespace

void Node::enter(sim::Ctx& ctx, Frame& frame) {
  const Key key{frame.context, frame.sequence};
  const Shape shape = shape_of(frame, frame.numbers.empty() ? ranks_ : static_cast<std::uint32_t>(frame.numbers.size()));
  Collective& c = collectives_[key];
  c.request = frame.request;
  c.call = call_of(frame);
  c.members = std::move(frame.numbers);
  c.plan = frame.kind == Kind::neighbors ? plan_of_neighbors(frame.to, frame.from)
                                         : plan_of(shape, choose_algorithm(shape, *config_), mutant);
  c.next = 0;
  if (c.plan.cut && !frame.pieces.empty())
    frame.pieces = cut(frame.pieces.front().view(), c.plan.blocks, static_cast<std::uint64_t>(frame.amount));
  c.slots.resize(std::max<std::size_t>(c.plan.slots, c.plan.input + frame.pieces.size()));
  std::move(frame.pieces.begin(), frame.pieces.end(), c.slots.begin() + c.plan.input);
  totals.algorithms.emplace(frame.kind, c.plan.algorithm);
  ctx.tell(Entered{.call = c.call,
                   .context = frame.context,
                   .sequence = frame.sequence,
                   .world_rank = rank,
                   .rank = frame.rank,
                   .ranks = shape.ranks,
                   .root = frame.peer,
                   .irregular = (frame.tag & kIrregular) != 0,
                   .op = std::move(frame.text),
                   .gives = std::move(frame.gives),
                   .takes = std::move(frame.takes)});
  // Without buffers a sender cannot leave before its receivers have come. They say so at once, which costs no time if all come
  // together.
  if (buffering_ == Buffering::never && one_way(frame.kind)) {
    std::set<std::uint32_t> senders;
    for (const Step& step : c.plan.steps) {
      if (step.act != Act::fence && !step.local) (step.act == Act::send ? c.receivers : senders).insert(c.world_rank(step.peer));
    }
    for (const std::uint32_t sender : senders)
      transmit(ctx, sender, {.sort = Sort::entered, .call = c.call, .envelope = {.context = key.first}, .sequence = key.second});
  }
  proceed(ctx, key);
}

void Node::proceed(sim::Ctx& ctx, Key key) {
  Collective& c = collectives_[key];
  if (c.request == 0) return;
  for (;; ++c.next) {
    if (c.folds_until > ctx.steady_now()) return wake_at(ctx, c.folds_until);
    if (c.next == c.plan.steps.size()) break;
    if (state == State::failed || state == State::finished || !take_step(ctx, key, c)) return;
  }
  if (c.entered.size() < c.receivers.size()) return;
  Frame frame{{.request = c.request}};
  frame.clock = c.heard;
  frame.pieces.assign(c.slots.begin() + c.plan.result, c.slots.begin() + c.plan.result + c.plan.results);
  if (c.plan.cut && !frame.pieces.empty()) frame.pieces = {joined(frame.pieces)};
  collectives_.erase(key);
  complete(ctx, std::move(frame), ctx.steady_now());
}

// False: the next step must wait.
bool Node::take_step(sim::Ctx& ctx, Key key, Collective& c) {
  const Step& step = c.plan.steps[c.next];
  if (step.act == Act::fence) {
    if (c.sent_until > ctx.steady_now()) wake_at(ctx, c.sent_until);
    return c.sent_until <= ctx.steady_now();
  }
  std::vector<Bytes> pieces;
  if (step.act == Act::send) {
    for (const std::uint32_t slot : c.plan.slots_of(step)) pieces.push_back(c.slots[slot]);
    Packet packet{.sort = Sort::collective,
                  .call = c.call,
                  .envelope = {.context = key.first},
                  .pieces = std::move(pieces),
                  .sequence = key.second};
    packet.call.clock.join(c.heard);
    c.sent_until = std::max(c.sent_until, transmit(ctx, c.world_rank(step.peer), std::move(packet)));
    return true;
  }
  if (step.local) {
    pieces = {c.slots[step.peer]};
  } else {
    const auto it = c.arrived.lower_bound(c.world_rank(step.peer));
    if (it == c.arrived.end() || it->first != c.world_rank(step.peer)) return false;
    pieces = std::move(it->second);
    c.arrived.erase(it);
  }
  const std::vector<std::uint32_t> slots = c.plan.slots_of(step);
  pieces.resize(slots.size());  // it has another size only if the ranks' calls do not match, which a claim reports
  if (step.act != Act::take && !fold(ctx, c, step, pieces)) return false;
  for (std::size_t i = 0; i < slots.size(); ++i) c.slots[slots[i]] = std::move(pieces[i]);
  return true;
}

// Only the program knows its types and operators. It is blocked in some call, and folds meanwhile. `theirs` becomes the result.
bool Node::fold(sim::Ctx& ctx, Collective& c, const Step& step, std::vector<Bytes>& theirs) {
  std::vector<Bytes> mine;
  for (const std::uint32_t slot : c.plan.slots_of(step)) mine.push_back(c.slots[slot]);
  Frame ask{{.verb = Verb::fold, .request = c.request}};
  ask.pieces = {joined(theirs), joined(mine)};
  const std::size_t size = ask.pieces[0].size();
  if (size == 0 || size != ask.pieces[1].size()) return true;
  if (step.act == Act::fold_right) std::swap(ask.pieces[0], ask.pieces[1]);
  std::string question;
  encode(question, ask);
  std::vector<Frame> answer = exchange(question);
  for (Frame& frame : answer) {
    if (frame.verb == Verb::output || frame.verb == Verb::fail) obey(ctx, frame);
  }
  const Frame& last = answer.back();
  if (last.verb != Verb::folded || last.pieces.size() != 1 || last.pieces[0].size() != size) {
    if (state != State::failed) fail(ctx, Promise::ranks_survive, "does not return from its operator in " + c.call.text());
    return false;
  }
  std::string_view rest = last.pieces[0].view();
  for (Bytes& piece : theirs) {
    piece = theirs.size() == 1 ? last.pieces[0] : Bytes(std::string(rest.substr(0, piece.size())));
    rest.remove_prefix(piece.size());
  }
  c.folds_until = ctx.steady_now() + time_of(size, config_->reduce_bandwidth);
  return true;
}

}  // namespace protocols::mpi
