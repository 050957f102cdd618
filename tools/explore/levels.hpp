// Levels: one breadth-first pass, a level at a time, by several workers.
//
// Values of a world belong to one thread. So each worker has its own Space, and keeps the states that it has found. They share only
// the prints of all states, each with that of its parent. Among the parents in one level the smallest print wins, whoever is first.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "tools/explore/print_table.hpp"
#include "tools/explore/replay.hpp"
#include "tools/explore/search.hpp"
#include "tools/explore/space.hpp"

namespace sim::states {

class Levels {
 public:
  Levels(const Plan& plan, const Effort& effort);
  Levels(const Levels&) = delete;
  Levels& operator=(const Levels&) = delete;
  ~Levels();

  /// Finds the states of the next level. False: `go_on` has stopped it.
  bool advance();
  bool exhausted() const;
  const Tally& tally() const { return tally_; }
  /// Those of all workers.
  Notes notes() const;
  const std::vector<ClaimUse>& uses() const;

  /// A step of the last level that violates a claim. `parent` is 0 for a start.
  struct Breach {
    std::uint64_t parent = 0;
    std::string claim;
  };
  std::optional<Breach> breach() const;
  /// The moves from the beginning to the end of that step. Empty: the code is no function of the described state.
  std::vector<Made> made_until(const Breach& breach) const;
  std::vector<search::Move> moves_to(const Breach& breach) const { return moves_of(*plan_, made_until(breach)); }

 private:
  class Worker;
  bool merge();
  bool goes_on(std::size_t allocates);
  std::vector<Made> made_until(std::uint64_t last, const std::string* claim) const;

  const Plan* plan_;
  const Effort* effort_;
  std::vector<std::unique_ptr<Worker>> workers_;
  PrintTable parents_;
  Tally tally_;
  bool begun_ = false;
  bool shared_out_ = false;  // until then each worker has all states of a level
  std::atomic<bool> stopped_ = false;
  std::mutex asking_;  // `go_on`
};

}  // namespace sim::states
