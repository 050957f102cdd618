// Levels: one breadth-first pass, a level at a time, by several workers.
//
// A level is cut into pieces, and a round takes some of them through three stages: the workers expand the pieces, they look the
// successors up in the set of visited states, each in its own shards, and the new ones are appended to the next level. The last two
// stages go through the successors in the order in which one thread would find them. So nothing depends on the number of workers.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "tools/explore/budget.hpp"
#include "tools/explore/replay.hpp"
#include "tools/explore/search.hpp"
#include "tools/explore/visited.hpp"
#include "tools/explore/worker.hpp"

namespace sim::states {

class Levels {
 public:
  Levels(const Plan& plan, const Effort& effort);
  Levels(const Levels&) = delete;
  Levels& operator=(const Levels&) = delete;
  ~Levels();

  /// Finds the states of the next level. False: `go_on` has stopped it.
  bool advance();
  bool exhausted() const { return !tree_.empty() && tree_.back().empty(); }
  const Tally& tally() const { return tally_; }
  /// Those of all workers.
  Notes notes() const;
  const std::vector<ClaimUse>& uses() const;

  /// A step of the last level that violates a claim.
  struct Breach {
    std::uint64_t parent = 0;  ///< its place in the level before
    std::string claim;
  };
  std::optional<Breach> breach() const { return breach_; }
  /// The moves from the beginning to the end of that step. Empty: the code is no function of the described state.
  std::vector<Made> made_until(const Breach& breach) const;
  std::vector<search::Move> moves_to(const Breach& breach) const { return moves_of(*plan_, made_until(breach)); }

 private:
  /// Neighbours in a level that one worker has found.
  struct Share {
    Number begin = 0;
    Number end = 0;
    std::size_t worker = 0;
  };

  std::vector<Share> cut(std::span<const Share> shares) const;
  std::span<Piece> begin_round(std::span<const Share> shares);
  void expand(std::span<Piece> round);
  void work_on(Piece& piece, std::size_t number);
  void look_up(std::span<Piece> round);
  void look_up(Piece& piece, std::size_t first_shard, std::size_t end_shard, Meter& meter);
  void append(Piece& piece);
  void forget_before(Number place);
  void end_level();
  std::vector<Edge> path_to(std::size_t levels, Number place) const;
  std::vector<Made> under_way(Worker& worker) const;

  const Plan* plan_;
  const Effort* effort_;
  Tally tally_;  // of the levels that are complete
  Budget budget_;
  Tree tree_;
  Visited visited_;
  KnownImages images_;
  std::vector<std::unique_ptr<Worker>> workers_;  // each is made when it first has work
  std::vector<Share> shares_;                     // of the last level
  std::vector<Piece> pieces_;                     // each round uses their memory again
  std::optional<Breach> breach_;
  std::set<std::string> reached_;  // up to the last level
  std::uint64_t level_steps_ = 0;
  std::uint64_t level_words_ = 0;    // of the ends of those steps
  std::uint64_t retaken_steps_ = 0;  // up to the last level
  bool keeps_level_ = false;         // the one that is being found
};

}  // namespace sim::states
