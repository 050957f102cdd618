// Budget: asks Effort::go_on about once a millisecond, and before each large allocation.
//
// The limits are looked at by the work that was done and not by states, because one state may have a million steps of a megabyte
// each.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>

#include "tools/explore/search.hpp"

namespace sim::states {

/// Shared by all workers. Once it has said no, it stays spent.
class Budget {
 public:
  /// `tally` changes only while no worker runs.
  Budget(const Effort& effort, const Tally& tally) : effort_(&effort), tally_(&tally) {}

  bool is_spent() const { return spent_.load(std::memory_order_relaxed); }
  /// Whether the search goes on, and may take so many bytes at once.
  bool ask(std::size_t allocates = 0);

 private:
  const Effort* effort_;
  const Tally* tally_;
  std::atomic<bool> spent_ = false;
  std::mutex asking_;
};

/// Counts the work of one worker. Each function returns false if the search must stop.
class Meter {
 public:
  explicit Meter(Budget& budget) : budget_(&budget) {}

  /// Before a move, which copies a state with so many words.
  bool may_move(std::size_t words) {
    words_ += words + kWordsOfMove;
    return words_ < kWordsBetweenLooks ? !budget_->is_spent() : may_run();
  }
  /// Around work of unknown size, such as a handler.
  bool may_run();
  bool may_allocate(std::size_t bytes) { return bytes < kSmallBytes || budget_->ask(bytes); }

 private:
  static constexpr std::size_t kWordsOfMove = 64;  // what a move costs apart from that copy
  static constexpr std::size_t kWordsBetweenLooks = std::size_t{1} << 13U;
  static constexpr std::size_t kSmallBytes = std::size_t{1} << 18U;

  Budget* budget_;
  std::size_t words_ = 0;  // since the last look at the clock
  double asked_at_ = 0;
};

}  // namespace sim::states
