#include "tools/explore/space.hpp"

#include <algorithm>
#include <utility>

namespace sim::states {

namespace {

using Kind = search::Move::Kind;

/// Gives a counter its old value at the end of a scope.
class Restore {
 public:
  explicit Restore(std::size_t& counter) : counter_(&counter), before_(counter) {}
  Restore(const Restore&) = delete;
  Restore& operator=(const Restore&) = delete;
  ~Restore() { *counter_ = before_; }

 private:
  std::size_t* counter_;
  std::size_t before_;
};

}  // namespace

Space::Space(const Plan& plan)
    : plan_(&plan),
      locals_(plan, notes_),
      judges_(plan, locals_, notes_),
      first_message_(kNodes + plan.scenario->node_names.size()),
      servers_(plan.scenario->clients.empty() ? plan.scenario->node_names.size()
                                              : index(plan.scenario->clients.front().members.front())) {}

// A copy that lives until `depth_` is restored.
Space::State& Space::scratch(Words from) {
  if (depth_ == scratch_.size()) scratch_.emplace_back();
  State& out = scratch_[depth_++];
  out.assign(from.begin(), from.end());
  return out;
}

// What has no bound is not counted, or equal states would differ.
bool Space::spend(State& state, Word counter, std::uint32_t most) const { return most == kAny || state[counter]++ < most; }

void Space::begin(Visitor& visitor) {
  visitor_ = &visitor;
  State state(kNodes);
  for (std::uint32_t i = 0; kNodes + i < first_message_; ++i) state.push_back(locals_.first(NodeId{i}));
  go_on(state, judges_.fresh());
}

void Space::expand(Words state, const SharedRecall& recall, Visitor& visitor) {
  visitor_ = &visitor;
  for (std::size_t place = first_message_; place < state.size(); ++place) {
    const bool is_first = place == first_message_ || locals_.message(state[place - 1]).order != locals_.message(state[place]).order;
    if (is_first) carry(state, recall, place);
  }
  for (std::uint32_t i = 0; kNodes + i < first_message_; ++i) fire_timers(state, recall, NodeId{i});
  for (std::uint32_t i = 0; i < servers_ && plan_->bounds.crashes > 0; ++i) crash(state, recall, NodeId{i});
}

void Space::fire_timers(Words state, const SharedRecall& recall, NodeId id) {
  const Number local = state[kNodes + index(id)];
  if (locals_[local].timers.empty()) return;
  const Restore restore(depth_);
  State& next = scratch(state);
  if (!spend(next, kTimers, plan_->bounds.timers)) return;
  for (std::size_t i = 0; i < locals_[local].timers.size(); ++i) {
    const std::uint64_t what = locals_[local].timers[i].what.digest();
    handle(next, recall, {.kind = Kind::timer, .node = id, .from = id, .what = what, .clock = locals_.clock_at(local, i)},
           locals_.fire(local, i));
  }
}

// The fates of one message. One that a node sends to itself arrives once.
void Space::carry(Words state, const SharedRecall& recall, std::size_t place) {
  const Message& message = locals_.message(state[place]);
  const Number local = state[kNodes + index(message.to)];
  if (locals_[local].exited) return;
  const Bounds& bounds = plan_->bounds;
  const bool travels = message.from != message.to;
  const bool stays = travels && !message.ordered && bounds.duplicates == kAny;
  search::Move move{.kind = Kind::duplicate,
                    .node = message.to,
                    .from = message.from,
                    .what = message.what.digest(),
                    .clock = locals_[local].clock};
  const Outcomes& outcomes = locals_.deliver(local, state[place]);
  const auto changes_nothing = [&](const Outcome& it) {
    return it.next == local && it.sent.empty() && it.told.empty() && it.observed.empty() && it.marks.empty();
  };
  const bool idle =
      (stays || (bounds.skip_idle && !message.ordered)) && std::all_of(outcomes.begin(), outcomes.end(), changes_nothing);
  if (stays && !idle) handle(state, recall, move, outcomes);
  if ((stays || idle) && bounds.losses == 0) return;
  const Restore restore(depth_);
  if (travels && !stays && !idle && bounds.duplicates > 0) {
    if (State& again = scratch(state); spend(again, kDuplicates, bounds.duplicates)) handle(again, recall, move, outcomes);
  }
  State& without = scratch(state);
  without.erase(without.begin() + static_cast<std::ptrdiff_t>(place));
  move.kind = Kind::deliver;
  if (!stays && !idle) handle(without, recall, move, outcomes);
  if (!travels || !spend(without, kLosses, bounds.losses)) return;
  move.kind = Kind::lose;
  if (keeps_moves_) moves_.push_back(move);
  go_on(without, recall);
  if (keeps_moves_) moves_.pop_back();
}

void Space::handle(Words state, const SharedRecall& recall, search::Move move, const Outcomes& outcomes) {
  const std::size_t word = kNodes + index(move.node);
  for (const Outcome& outcome : outcomes) {
    const bool may_crash =
        index(move.node) < servers_ && (plan_->bounds.crashes == kAny || state[kCrashes] < plan_->bounds.crashes);
    if (outcome.unsynced && !may_crash) continue;
    const Restore restore(depth_);
    State& next = scratch(state);
    next[word] = outcome.next;
    for (const Number message : outcome.sent) send(next, message);
    for (const Payload& what : outcome.observed) next[kPast] = judges_.observe(next[kPast], move.node, what);
    if (judges_.past(next[kPast]).operations > plan_->bounds.operations) continue;
    if (keeps_moves_) {
      move.choices = outcome.choices;
      move.unsynced = outcome.unsynced;
      moves_.push_back(move);
    }
    SharedRecall later = recall;
    const std::string* violated =
        judges_.ask(Words(next).subspan(kNodes, first_message_ - kNodes), state[word], move.from, outcome, later);
    if (violated == nullptr) violated = judges_.past(next[kPast]).violated;
    if (violated != nullptr) {
      visitor_->violate(*violated);
    } else if (outcome.unsynced) {
      crash(next, later, move.node);
    } else if (move.kind == Kind::start || plan_->bounds.instant_self) {
      go_on(next, later);
    } else {
      visitor_->reach(print_of(next, later), next, later);
    }
    if (keeps_moves_) moves_.pop_back();
  }
}

void Space::crash(Words state, const SharedRecall& recall, NodeId id) {
  const Restore restore(depth_);
  State& next = scratch(state);
  Number& local = next[kNodes + index(id)];
  if (locals_[local].exited || !spend(next, kCrashes, plan_->bounds.crashes)) return;
  local = locals_.crashed(local);
  const auto is_own = [&](Number message) { return locals_.message(message).from == id && locals_.message(message).to == id; };
  next.erase(std::remove_if(next.begin() + static_cast<std::ptrdiff_t>(first_message_), next.end(), is_own), next.end());
  if (keeps_moves_) moves_.insert(moves_.end(), {{.kind = Kind::crash, .node = id}, {.kind = Kind::restart, .node = id}});
  go_on(next, recall);
  if (keeps_moves_) moves_.resize(moves_.size() - 2);
}

// Makes the moves that belong to the same step: starts, and instant messages.
void Space::go_on(Words state, const SharedRecall& recall) {
  for (std::size_t word = kNodes; word < first_message_; ++word) {
    const Local& local = locals_[state[word]];
    if (!local.started)
      return handle(state, recall, {.kind = Kind::start, .node = local.id, .from = local.id, .clock = local.clock},
                    locals_.start(state[word]));
  }
  constexpr std::size_t kMostMoves = 1000;
  for (std::size_t place = first_message_; place < state.size() && plan_->bounds.instant_self; ++place) {
    const Message& message = locals_.message(state[place]);
    if (message.from != message.to || locals_[state[kNodes + index(message.to)]].exited) continue;
    if (depth_ < kMostMoves + first_message_) return carry(state, recall, place);
    notes_.refused.insert(plan_->scenario->name_of(message.to) + " sends to itself without end");
    return;
  }
  visitor_->reach(print_of(state, recall), state, recall);
}

void Space::send(State& state, Number message) const {
  const Message& it = locals_.message(message);
  const auto first = state.begin() + static_cast<std::ptrdiff_t>(first_message_);
  const auto at = std::upper_bound(first, state.end(), it.order,
                                   [&](std::uint64_t order, Number other) { return order < locals_.message(other).order; });
  const bool is_there = !it.ordered && plan_->bounds.duplicates == kAny && at != first && at[-1] == message;
  if (!is_there) state.insert(at, message);
}

// Numbers differ between workers, and digests do not.
std::uint64_t Space::print_of(Words state, const SharedRecall& recall) const {
  Digest d;
  d.add(judges_.past(state[kPast]).digest, recall ? recall->digest : 0);
  d.add(std::uint64_t{state[kLosses]} << 32U | state[kDuplicates], std::uint64_t{state[kCrashes]} << 32U | state[kTimers]);
  for (std::size_t word = kNodes; word < first_message_; ++word) d.add(locals_[state[word]].digest);
  for (std::size_t word = first_message_; word < state.size(); ++word) d.add(locals_.message(state[word]).digest);
  return std::max<std::uint64_t>(d.value(), 1);
}

}  // namespace sim::states
