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

std::optional<StateView> Tracer::at_hand(std::size_t depth, Number place) const {
  if (depth == kept_depth_) {
    const auto after = kept_.upper_bound(place);
    if (after != kept_.begin()) {
      const auto& [first, run] = *std::prev(after);
      if (place - first < run.size()) return run[place - first];
    }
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
  if (meter_->may_allocate(run_->growth(state.words))) run_->add(state.words, *state.recall);
}

void Tracer::end_kept_level(std::size_t depth) {
  assert(depth >= kept_depth_);
  kept_ = std::exchange(keeping_, {});
  kept_depth_ = depth;
  run_ = nullptr;
}

}  // namespace sim::states
