// Judges the operations of one subject, and says what the verdict assumes.
#pragma once

#include <optional>
#include <vector>

#include "sim/consistency/question.hpp"
#include "sim/history/subject.hpp"

namespace sim::check {

/// What a file leaves open about its registers.
struct Unstated {
  bool initial = false;
  bool nil_reads = false;
  std::optional<Value> other_initial{};  ///< the first value in the tests of the format's own checker, if that is not nil
};

/// One subject, and the question about it.
struct Trial {
  Subject subject;
  Question question;
  Unstated unstated{};
  Limits limits{};
};

/// Whether History::initial means anything to the subject.
bool has_registers(const Subject& subject);

/// A history that has nothing for the subject to judge is undecided. `closing` is Marks::closing. In `recorded`, other spellings
/// become those that the checkers know, and History::initial becomes the one that the verdict assumes.
Result<Judgement> hold(const Trial& trial, Recorded& recorded, const std::vector<bool>& closing);

}  // namespace sim::check
