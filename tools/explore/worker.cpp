#include "tools/explore/worker.hpp"

namespace sim::states {

void Worker::begin(Piece& piece) {
  piece_ = &piece;
  keeps_ = false;
  edge_ = {};
  space_.begin(*this);
}

void Worker::expand(std::size_t depth, Piece& piece, bool keeps) {
  piece_ = &piece;
  keeps_ = keeps;
  const std::pair here(depth, piece.begin);
  if (here < last_piece_) recent_.fill(0);  // what it has met comes later in the order
  last_piece_ = here;
  for (Number place = piece.begin; place < piece.end; ++place) {
    const std::optional<StateView> state = tracer_.find(depth, place);
    if (budget_->is_spent()) return;
    if (!state) {
      space_.notes().refused.insert("a handler or a claim depends on more than the described state");
      return;
    }
    edge_ = {.parent = place};
    space_.expand(state->words, *state->recall, *this);
  }
}

void Worker::reach(std::uint64_t print, Words state, const SharedRecall& recall) {
  if (space_.action() != edge_.action) edge_ = {.parent = edge_.parent, .action = space_.action()};
  const Edge edge = edge_;
  ++edge_.branch;
  ++piece_->steps;
  piece_->words += state.size();
  std::uint64_t& recent = recent_[print % recent_.size()];
  if (recent == print) return;
  recent = print;
  const std::size_t bytes = growth_of(piece_->successors, 1) + (keeps_ ? piece_->states.growth(state) : 0);
  if (!meter_.may_allocate(bytes)) return;
  Successor& successor = piece_->successors.emplace_back();
  successor.print = print;
  successor.edge = edge;
  if (keeps_) piece_->states.add(state, recall);
}

void Worker::violate(const std::string& claim) {
  if (!piece_->violation) piece_->violation = {.parent = edge_.parent, .claim = claim};
}

}  // namespace sim::states
