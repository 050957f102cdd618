// What is said of an invalid history beyond its first violation.
#pragma once

#include <string>

#include "sim/consistency/question.hpp"

namespace sim::check {

/// Finds every operation of an object whose result is impossible. It assumes that the outcome of the blamed one is unknown, and
/// judges again. If there are several, they become the findings.
void find_the_others(const Question& question, const Recorded& recorded, const Limits& limits, Judgement& judgement);

/// Says if the violation returned a number as another type than it was written with: "4" or 4.0 for 4. Otherwise it is empty.
std::string mistaken_type(const Recorded& recorded, const Judgement& judgement);

}  // namespace sim::check
