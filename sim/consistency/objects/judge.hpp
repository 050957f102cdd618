// Linearizability of sets, queues, stacks and priority queues.
//
// The method is from Z. H. Lee and U. Mathur, "Efficient decrease-and-conquer linearizability monitoring", OOPSLA 2025. It needs
// histories in which every value is inserted once. It deletes a value that can be linearized first (or last, or at the bottom),
// and repeats this. The history is linearizable if no value is left.
//
// To find such a value faster, this code uses the time in which a value is surely in the collection. This time is from the first
// return to the last call of its operations. After sorting, sets and priority queues take nearly linear time; queues and stacks
// take n log n. An operation that found the collection empty needs a moment that no value covers. Such moments cut the history
// into independent parts.
#pragma once

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/objects/log.hpp"

namespace sim::check::objects {

/// Judges a log. Indices in the judgement are those of the log's rows, and `order` is a linearization. In two cases the general
/// search decides, within the limits. First: values repeat. Second: a take that never returned may have taken a value that is
/// left over. So the verdict is exact or undecided. Steps are rows, or steps of the search. There is no Error for a log from
/// log_of or from a reader.
Result<Judgement> judge(const Log& log, const Limits& limits = {});

/// Judges a general history; indices are those of its operations. Error: as log_of.
Result<Judgement> judge(Kind kind, const History& history, const Limits& limits = {});

}  // namespace sim::check::objects
