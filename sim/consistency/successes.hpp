// A history tests an object only if something was changed and something was read.
#pragma once

#include <optional>
#include <string>

#include "sim/consistency/question.hpp"
#include "sim/consistency/recorded.hpp"

namespace sim::check {

/// Makes a valid history undecided if it tried to read, or to update, and that never worked. Any other function without a success
/// gets a note.
void heed_successes(const Recorded& recorded, Judgement& judged);
/// The explanation that such a history would get.
std::optional<std::string> why_nothing_to_judge(const History& history);

}  // namespace sim::check
