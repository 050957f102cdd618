// Explains findings in words: the transactions, their reads and writes, and the contradiction.
#pragma once

#include <string>
#include <vector>

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/transactions/cycles.hpp"
#include "sim/consistency/transactions/infer.hpp"

namespace sim::check::transactions {

/// Names transactions: "T3 (process 1, line 6)" the first time, and then "T3".
class Names {
 public:
  explicit Names(const Log& log) : log_(log) {}
  std::string operator()(std::size_t txn);

 private:
  const Log& log_;
  std::vector<std::size_t> said_;
};

/// The finding for a cycle: a sentence, and a link for each edge. For a long cycle, the sentence describes only both ends.
Finding explain_cycle(const Inferred& all, Kind kind, const std::string& name, const Cycle& cycle);

/// The steps of a long list that a sentence describes: [0, first) and [last, count). Up to 8 steps, it describes all.
struct Told {
  explicit Told(std::size_t count) : first(count <= 8 ? count : 4), last(count <= 8 ? count : count - 3) {}
  bool tells(std::size_t i) const { return i < first || i >= last; }
  std::size_t left_out() const { return last - first; }
  std::size_t first;
  std::size_t last;
};
/// The finding of an anomaly that needs no cycle.
Finding explain_shown(const Inferred& all, Kind kind, Anomaly anomaly, const Shown& shown);

/// Describes a few transactions whose reads and writes fit no order of the writes.
std::string no_order_text(const Log& log, Kind kind, std::span<const std::size_t> txns);

/// "[2 3 4]". In a long list, the middle is omitted.
std::string list_text(const Log& log, std::span<const Atom> elements);

}  // namespace sim::check::transactions
