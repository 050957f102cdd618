// Worker: expands pieces of a level. It has its own Space, because the values of a world belong to one thread.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/explore/budget.hpp"
#include "tools/explore/space.hpp"
#include "tools/explore/tracer.hpp"

namespace sim::states {

/// The end of a step, before it is compared with the states that are known.
struct Successor {
  std::uint64_t print = 0;
  Edge edge;
  bool is_new = false;
};

/// Neighbours in a level, and what their steps have led to.
struct alignas(64) Piece {  // different threads write neighbouring pieces
  Number begin = 0;
  Number end = 0;
  std::size_t worker = 0;  ///< who has found these states, and so may have them at hand. Then: who has expanded them
  std::vector<Successor> successors{};
  StateList states{};       ///< those of the successors, if the next level is kept
  std::uint64_t steps = 0;  ///< also those whose end the worker has known to be no new state
  std::size_t words = 0;    ///< of the ends of these steps

  /// A step that violates a claim.
  struct Violation {
    Number parent = 0;
    std::string claim;
  };
  std::optional<Violation> violation{};  ///< the first one
};

class Worker final : private Space::Visitor {
 public:
  Worker(const Plan& plan, const Tree& tree, Budget& budget, KnownImages& images)
      : budget_(&budget), meter_(budget), space_(plan, &images), tracer_(tree, space_, meter_) {}

  /// Fills a piece with the states in which all nodes have started.
  void begin(Piece& piece);
  /// Fills a piece of that level. `keeps`: also with the states of the successors.
  void expand(std::size_t depth, Piece& piece, bool keeps);

  /// The place of the state that it is expanding.
  Number parent() const { return edge_.parent; }
  Space& space() { return space_; }
  Tracer& tracer() { return tracer_; }

 private:
  void reach(std::uint64_t print, Words state, const SharedRecall& recall) override;
  void violate(const std::string& claim) override;
  bool wants_more(std::size_t words) override { return meter_.may_move(words); }
  bool may_store(std::size_t bytes) override { return meter_.may_run() && meter_.may_allocate(bytes); }

  Budget* budget_;
  Meter meter_;
  Space space_;
  Tracer tracer_;
  /// Prints that it has met earlier in the order of the search, by their low bits. Steps that commute end in the same state, and
  /// begin in neighbours. So this saves most look-ups in the large set.
  std::array<std::uint64_t, 4096> recent_{};
  std::pair<std::size_t, Number> last_piece_{};  // its depth and its place
  Piece* piece_ = nullptr;
  bool keeps_ = false;
  Edge edge_;  // of the next successor
};

}  // namespace sim::states
