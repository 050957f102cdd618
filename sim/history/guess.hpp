// Guesses what a history is about, from its functions and the shapes of its values. Whether it would pass plays no part.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/consistency/recorded.hpp"
#include "sim/history/subject.hpp"

namespace sim::check {

/// The subject of a history, or why there is none.
struct Guess {
  Subject subject;                     ///< the likeliest one
  std::vector<Subject> candidates{};   ///< not empty: the guess is uncertain, and it may be any of these
  std::vector<std::string> foreign{};  ///< not empty: no model fits; the functions that `subject` lacks

  bool certain() const { return candidates.empty() && foreign.empty(); }
};

/// `closing` is empty, or tells for each operation whether it is marked as one of the last reads.
Guess guess_subject(const Recorded& recorded, const std::vector<bool>& closing);

/// The functions that a workload, or a set that is read as a whole, would pass over. The other checkers refuse them by themselves.
/// A failed operation did not happen, so its function does not count.
std::vector<std::string> functions_passed_over(const Subject& subject, const History& history);

/// The operations of the clients that have one workload.
struct Part {
  Guess guess;
  std::vector<std::size_t> operations;
};

/// Splits the history of a simulated run by its workloads. Each client has one, and workloads share no objects. Empty: the clients
/// cannot be told apart like this.
std::vector<Part> parts_of_run(const History& history);

}  // namespace sim::check
