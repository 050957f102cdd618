// Ledger: the operations that clients have told, and what can be said about them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "tools/programs/maelstrom/client.hpp"

namespace sim::maelstrom {

class Ledger {
 public:
  struct Line {
    Op op;
    Time at;
  };
  /// The operations with one function.
  struct Count {
    std::string f;
    std::uint64_t invoked = 0;
    std::uint64_t ok = 0;
    std::uint64_t failed = 0;
    std::uint64_t declined = 0;  ///< of the failed ones: the key was missing, or had another value
  };

  void add(const Op& op, Time at) { lines_.push_back(std::make_shared<const Line>(Line{op, at})); }
  const std::vector<std::shared_ptr<const Line>>& lines() const { return lines_; }

  /// Jepsen judges a set by the read that began last, and the final reads begin at one moment. So their order is free. In these
  /// lines the last one lacks an element, if any does.
  std::vector<std::shared_ptr<const Line>> with_worst_read_last() const;

  /// By function, in the order of their names.
  std::vector<Count> counts() const;
  Count total() const;
  check::History history() const;

  /// A sentence if too few operations have succeeded, or none of one function.
  std::optional<std::string> unavailable(Ratio least) const;
  /// A sentence if a function has no success, however few its attempts. A right lin-kv may decline all of a few reads or
  /// compare-and-sets, so those are left to unavailable().
  std::optional<std::string> function_without_success(Load load) const;
  bool any_final_read() const;
  /// The verdict about a workload that converges. `complete`: all final reads have succeeded. `names` are those of the nodes.
  /// `strict` is Config::complete_final_reads, and `exact` Config::exact_elements.
  check::Judgement convergence(Load load, bool complete, const std::vector<std::string>& names, bool strict = true,
                               bool exact = true) const;
  /// For each element of a set that stayed: the time from when it was known to the beginning of the last read without it. Sorted.
  std::vector<Duration> stable_latencies() const;

 private:
  std::vector<std::shared_ptr<const Line>> lines_;  // claims are copied with their run
};

}  // namespace sim::maelstrom
