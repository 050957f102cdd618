// Sequential consistency of sets, queues, stacks and priority queues.
#pragma once

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/objects/log.hpp"

namespace sim::check::objects {

/// Judges all collections of a history together, one per key. One order must explain every result and keep the order of every
/// process. In the worst case the search is exponential. A linearizable history needs no search. Steps are transitions that were
/// tried. Error: as for log_of.
Result<Judgement> judge_sequential(Kind kind, const History& history, const Limits& limits = {});

}  // namespace sim::check::objects
