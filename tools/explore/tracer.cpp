#include "tools/explore/tracer.hpp"

#include <cassert>
#include <iterator>
#include <utility>

namespace sim::states {

std::optional<StateView> Tracer::find(std::size_t depth, Number place) {
  if (last_.size() <= depth) last_.resize(depth + 1);
  path_.clear();
  std::optional<StateView> state = at_hand(depth, place);
  for (std::size_t up = depth; !state; --up) {
    path_.push_back(place);
    if (up == 0) break;
    place = (*tree_)[up][place].parent;
    state = at_hand(up - 1, place);
  }
  for (; !path_.empty(); path_.pop_back()) {
    state = retake(depth + 1 - path_.size(), path_.back(), state.value_or(StateView{}));
    if (!state) break;
  }
  return state;
}

std::optional<StateView> Tracer::find_kept(Number place) {
  const auto is_in_last_run = [&] {
    return last_run_ != nullptr && place >= last_run_->first && place - last_run_->first < last_run_->second.size();
  };
  if (!is_in_last_run()) {
    const auto after = kept_.upper_bound(place);
    last_run_ = after == kept_.begin() ? nullptr : &*std::prev(after);
    if (!is_in_last_run()) return std::nullopt;
  }
  return last_run_->second[place - last_run_->first];
}

std::optional<StateView> Tracer::at_hand(std::size_t depth, Number place) {
  if (depth == kept_depth_) {
    if (const std::optional<StateView> kept = find_kept(place)) return kept;
  }
  const Edge& edge = (*tree_)[depth][place];
  const Siblings& siblings = last_[depth];
  const bool is_among = siblings.valid && siblings.parent == edge.parent && siblings.action == edge.action;
  if (is_among && edge.branch < siblings.states.size()) return siblings.states[edge.branch];
  return std::nullopt;
}

// The first level has no `parent`.
std::optional<StateView> Tracer::retake(std::size_t depth, Number place, StateView parent) {
  const Edge& edge = (*tree_)[depth][place];
  Siblings& siblings = last_[depth];
  siblings.valid = true;
  siblings.parent = edge.parent;
  siblings.action = edge.action;
  siblings.states.clear();
  filling_ = &siblings.states;
  filling_depth_ = depth;
  if (depth == 0) {
    space_->begin(*this);
  } else {
    space_->take(parent.words, *parent.recall, edge.action, *this);
  }
  filling_ = nullptr;
  if (edge.branch >= siblings.states.size()) return std::nullopt;
  return siblings.states[edge.branch];
}

void Tracer::reach(std::uint64_t /*print*/, Words state, const SharedRecall& recall) {
  ++steps_;
  if (meter_->may_allocate(filling_->growth(state))) filling_->add(state, recall);
}

std::optional<std::pair<std::size_t, Number>> Tracer::under_way() const {
  if (filling_ == nullptr) return std::nullopt;
  return std::pair(filling_depth_, path_.back());
}

void Tracer::keep(Number place, StateView state) {
  constexpr std::size_t kLongestRun = 256;  // a list doubles as it grows, so it stays short
  if (run_ == nullptr || place != run_end_ || run_->size() == kLongestRun) run_ = &keeping_[place];
  run_end_ = place + 1;
  if (meter_->may_move(state.words.size()) && meter_->may_allocate(run_->growth(state.words)))
    run_->add(state.words, *state.recall);
}

void Tracer::forget(std::size_t depth, Number place) {
  if (depth != kept_depth_) return;
  last_run_ = nullptr;
  while (!kept_.empty() && kept_.begin()->first + kept_.begin()->second.size() <= place) kept_.erase(kept_.begin());
}

void Tracer::end_kept_level(std::size_t depth) {
  assert(depth >= kept_depth_);
  kept_ = std::exchange(keeping_, {});
  kept_depth_ = depth;
  run_ = nullptr;
  last_run_ = nullptr;
}

}  // namespace sim::states
