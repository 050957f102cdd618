// Judgement: the result of every checker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/consistency.hpp"

namespace sim::check {

/// Limits for the cost of a check. Costs are counted and not timed. So a limit stops at the same place on every machine.
struct Limits {
  std::uint64_t steps = 2'000'000'000;          ///< number of transitions, over all partitions
  std::size_t bytes = std::size_t{256} << 20U;  ///< memory of the searches, without the history and its index
  std::uint64_t core_steps = 1'000'000;         ///< work to make a violation small; a long history gets more
  bool details_if_valid = true;  ///< false: a valid result may lack `order`, `satisfied` and `notes`, which saves their work
};

/// The result of a check.
enum class Verdict : std::uint8_t { valid, invalid, undecided };

/// "valid", "invalid" or "undecided".
std::string_view to_text(Verdict verdict);

/// In a violation: the reason why one operation must come before another.
struct Link {
  std::size_t from = 0;  ///< index of an operation
  std::size_t to = 0;
  std::string kind;  ///< "ww", "wr", "rw", "session", "real time", ...
  std::string why;   ///< a clause for people: "T3 appended 4 to x after T1 had appended 2"

  friend bool operator==(const Link&, const Link&) = default;
};

/// One mistake in a history.
struct Finding {
  std::string name;                     ///< its usual name: "G-single", "lost-update", "lost element"
  std::string explanation;              ///< one or a few sentences
  std::vector<std::size_t> operations;  ///< indices of its operations; for a cycle, in its order
  std::vector<Link> links;              ///< the links of a cycle

  friend bool operator==(const Finding&, const Finding&) = default;
};

/// The result of a check. Indices count a history's operations in the order of their invocations.
struct Judgement {
  Verdict verdict = Verdict::undecided;
  std::uint64_t steps = 0;  ///< units of work; the same on every machine
  std::string explanation;  ///< invalid: one sentence about the mistake; undecided: the progress, and the limit that stopped it
  std::vector<std::size_t> core;       ///< invalid: operations that cannot be explained even alone, in the order of invocations
  std::size_t failing = 0;             ///< invalid: the operation in the core whose completion cannot be explained
  std::vector<std::size_t> order;      ///< valid: an order that explains all, if there is a single one; failed operations, and
                                       ///< unknown ones without effect, are missing
  std::vector<Finding> findings;       ///< invalid: one of each kind; `explanation` and `core` are about the first
  std::vector<Consistency> satisfied;  ///< if weaker models were judged too: those without a contradiction
  std::vector<std::string> notes;      ///< figures and remarks that do not affect the verdict: "3 elements stale for up to 1.2 s"
  std::vector<std::string> assumed{};  ///< what the verdict rests on; each is among the notes too

  void assume(const std::string& what) {
    assumed.push_back(what);
    notes.push_back("assumed: " + what);
  }

  friend bool operator==(const Judgement&, const Judgement&) = default;
};

}  // namespace sim::check
