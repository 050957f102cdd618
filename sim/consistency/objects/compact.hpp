// Common parts of the checkers for collections: rows with small positions, their values as items, and sorting without
// comparisons.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/linearizability_table.hpp"
#include "sim/consistency/objects/log.hpp"

namespace sim::check::objects {

/// Sorts pairs of a key and an index by key. It is stable. The time is linear for each 11 bits of the largest key.
struct Keyed {
  std::uint64_t key = 0;
  std::uint32_t index = 0;
};
void sort_by_key(std::vector<Keyed>& all);

/// The positions of a log's operations as small numbers in the same order: `call` and `ret` of rows. A position is the place of
/// an event. A *cell* is the time between one position and the next, and has the number of the earlier one. An operation may take
/// effect in the cells from `call` to `ret` - 1.
struct Places {
  static constexpr std::uint32_t kNever = 0xFFFFFFFFU;

  std::vector<std::uint32_t> call;
  std::vector<std::uint32_t> ret;  ///< kNever if the operation never returned
  std::uint32_t count = 0;         ///< positions are below it
};
Places places_of(const Log& log);

/// Numbers the values of rows in the order of their first use.
class ValueNumbers {
 public:
  /// For the values of this log's rows.
  explicit ValueNumbers(const Log& log);
  /// The number of a value; a new one gets the next.
  std::uint32_t of(std::int64_t value);
  std::uint32_t count() const { return static_cast<std::uint32_t>(values_.size()); }
  std::int64_t value(std::uint32_t number) const { return values_[number]; }

 private:
  bool direct_ = false;
  std::int64_t least_ = 0;
  std::vector<std::uint32_t> at_;  // direct: by value - least_
  std::vector<std::uint32_t> slots_;
  std::vector<std::int64_t> values_;
};

/// All operations about one value of a queue, a stack or a priority queue: one insertion, takes and peeks.
struct Item {
  std::int64_t value = 0;
  std::uint32_t insert = kNoIndex;  ///< row
  std::uint32_t take = kNoIndex;    ///< row; kNoIndex: never taken
  std::uint32_t peek = kNoIndex;    ///< row of the last peek; see Items::previous_peek
  std::uint32_t call = 0;           ///< call of the insertion
  std::uint32_t min_ret = 0;        ///< first return of any of its operations
  std::uint32_t max_call = 0;       ///< last call of any of its operations; kForever if it is never taken
  std::uint32_t take_ret = 0;       ///< return of the take; kNever if it is never taken

  /// Whether the value is surely in the collection at some time: from min_ret to max_call.
  bool present() const { return min_ret < max_call; }
};

/// A log of a queue, a stack or a priority queue by its values.
class Items {
 public:
  static constexpr std::uint32_t kForever = Places::kNever - 1;

  /// The reason why the checkers for distinct values cannot judge a log.
  enum class Trouble : std::uint8_t {
    none,
    repeated,  ///< a value was inserted more than once
    broken,    ///< the operations of one value contradict each other: see `culprit` and `explanation`
  };

  /// `log` must outlive this object. Pending takes and peeks are left out, and also pending insertions whose value nobody saw.
  Items(const Log& log, const Places& places);

  Trouble trouble() const { return trouble_; }
  /// For `broken`: the rows with the contradiction, and its explanation.
  const std::vector<std::size_t>& culprits() const { return culprits_; }
  std::size_t failing() const { return failing_; }
  const std::string& explanation() const { return explanation_; }

  const std::vector<Item>& all() const { return items_; }
  const std::vector<std::uint32_t>& empties() const { return empties_; }        ///< rows that found it empty
  const std::vector<std::uint32_t>& pending_takes() const { return pending_; }  ///< rows, by their calls
  std::uint32_t previous_peek(std::uint32_t row) const { return previous_.empty() ? kNoIndex : previous_[row]; }
  const Log& log() const { return *log_; }
  const Places& places() const { return *places_; }
  /// Assumes that an open take took this item, or removes this assumption.
  void give(std::uint32_t item, std::uint32_t take_row);
  std::string name(const Item& item) const { return text(item.value); }
  std::string text(std::int64_t value) const;
  /// The rows of an item, peeks last.
  void rows_of(const Item& item, std::vector<std::size_t>& out) const;

 private:
  void broken(std::vector<std::size_t> rows, std::size_t failing, std::string explanation);
  void settle(Item& item);

  const Log* log_;
  const Places* places_;
  Trouble trouble_ = Trouble::none;
  std::vector<std::size_t> culprits_;
  std::size_t failing_ = 0;
  std::string explanation_;
  std::vector<Item> items_;
  std::vector<std::uint32_t> empties_;
  std::vector<std::uint32_t> pending_;
  std::vector<std::uint32_t> previous_;
};

/// Knows which cells an item covers. Over time, more cells are covered.
class Cover {
 public:
  explicit Cover(std::uint32_t cells) : next_(cells + 2), last_(cells + 2) {
    for (std::uint32_t i = 0; i < cells + 2; ++i) next_[i] = last_[i] = i;
  }
  /// Covers the cells from `from` up to but not `to`.
  void paint(std::uint32_t from, std::uint32_t to);
  /// The first cell from `from` on that is free; the number of cells if there is none.
  std::uint32_t free_from(std::uint32_t from);
  /// The last free cell up to and including `to`, or kNoIndex.
  std::uint32_t free_to(std::uint32_t to);

 private:
  std::vector<std::uint32_t> next_;  // links towards the first free cell
  std::vector<std::uint32_t> last_;
};

/// The judgement for a violation: the rows of its core, the blamed row, and an explanation.
Judgement violation(const Log& log, std::vector<std::size_t> rows, std::size_t failing, std::string explanation);
/// The judgement for a valid log. Its order has the rows by the time when they took effect. Sorts `effects`.
Judgement valid_in_order(std::vector<Keyed>& effects);

/// A few items that together cover every cell from `from` up to but not `to`, in order of time. Empty if there are none.
std::vector<std::uint32_t> chain_over(const std::vector<Item>& items, std::span<const std::uint32_t> candidates, std::uint32_t from,
                                      std::uint32_t to);

/// For each empty take or peek, the free cell in which it took effect. If there is none, the violation.
struct Gaps {
  std::vector<std::uint32_t> cell;  ///< of empties()[i]
  bool found = true;
  Judgement violation;
};
Gaps gaps_of(const Items& items);

// The checkers, for logs without trouble. A valid judgement has an order of rows. A violation has a core.
Judgement judge_set(const Log& log, const Places& places, const Limits& limits);
Judgement judge_queue(const Items& items);
Judgement judge_stack(const Items& items);
Judgement judge_priority_queue(const Items& items);

}  // namespace sim::check::objects
