// Tracer: makes a state again from the path that leads to it.
//
// A search stores for each state the step by which it first came there. So a state need cost only a few bytes, whatever its nodes
// and claims remember, and any worker can take it on, although the values of a Space belong to one thread. A level is in the order
// of its paths: neighbours share most of theirs, and only the rest is taken again. A worker may also keep its states of one level.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "tools/explore/budget.hpp"
#include "tools/explore/space.hpp"

namespace sim::states {

/// The step to a state.
struct Edge {
  Number parent = 0;  ///< its place in the level before; 0 in the first level
  Number action = 0;  ///< for Space::take()
  Number branch = 0;  ///< which of the states that this action reaches
};

/// The edges of all states, by depth.
using Tree = std::deque<std::deque<Edge>>;

/// A state with the memory of its claims. It refers to a StateList.
struct StateView {
  Words words;
  const SharedRecall* recall = nullptr;
};

class StateList {
 public:
  std::size_t size() const { return entries_.size(); }
  StateView operator[](std::size_t i) const {
    const Entry& entry = entries_[i];
    return {.words = Words(words_).subspan(entry.begin, entry.size), .recall = &entry.recall};
  }
  /// The bytes that add() allocates for that state.
  std::size_t growth(Words state) const { return growth_of(words_, state.size()) + growth_of(entries_, 1); }
  void add(Words state, const SharedRecall& recall) {
    Entry& entry = entries_.emplace_back();
    entry.begin = words_.size();
    entry.size = state.size();
    entry.recall = recall;
    words_.insert(words_.end(), state.begin(), state.end());
  }
  void clear() {
    words_.clear();
    entries_.clear();
  }

 private:
  struct Entry {
    std::size_t begin = 0;
    std::size_t size = 0;
    SharedRecall recall;
  };
  std::vector<Number> words_;
  std::vector<Entry> entries_;
};

class Tracer final : private Space::Visitor {
 public:
  Tracer(const Tree& tree, Space& space, Meter& meter) : tree_(&tree), space_(&space), meter_(&meter) {}

  /// The state at that place of a level, valid until the next call. Nothing: the budget is spent, or a step has not ended as it
  /// did before.
  std::optional<StateView> find(std::size_t depth, Number place);

  /// Keeps a state of the level that is being found. After end_kept_level(), paths through it begin there.
  void keep(Number place, StateView state);
  /// Lets go of the kept states of that level before this place.
  void forget(std::size_t depth, Number place);
  /// Lets go of the level that was kept before.
  void end_kept_level(std::size_t depth);

  /// How many steps it has taken again.
  std::uint64_t steps() const { return steps_; }
  /// The depth of the state that it is making, and its place. Nothing: it is making none.
  std::optional<std::pair<std::size_t, Number>> under_way() const;

 private:
  /// All states that one action reaches.
  struct Siblings {
    bool valid = false;
    Number parent = 0;
    Number action = 0;
    StateList states;
  };
  /// Runs of neighbours, by the place of the first one.
  using Kept = std::map<Number, StateList>;

  std::optional<StateView> at_hand(std::size_t depth, Number place);
  std::optional<StateView> find_kept(Number place);
  std::optional<StateView> retake(std::size_t depth, Number place, StateView parent);

  void reach(std::uint64_t print, Words state, const SharedRecall& recall) override;
  void violate(const std::string& /*claim*/) override {}  // the step has no state, so it is in no path
  bool wants_more(std::size_t words) override { return meter_->may_move(words); }
  bool may_store(std::size_t bytes) override { return meter_->may_run() && meter_->may_allocate(bytes); }

  const Tree* tree_;
  Space* space_;
  Meter* meter_;
  std::vector<Siblings> last_;  // by depth: along the path that was taken last
  std::vector<Number> path_;    // the places that find() has yet to make, the deepest first
  StateList* filling_ = nullptr;
  std::size_t filling_depth_ = 0;
  Kept kept_;
  std::size_t kept_depth_ = 0;
  const Kept::value_type* last_run_ = nullptr;  // in `kept_`: the next state is mostly in it too
  Kept keeping_;
  StateList* run_ = nullptr;  // the newest one in `keeping_`
  Number run_end_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace sim::states
