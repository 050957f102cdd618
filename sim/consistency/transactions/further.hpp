// Judges transactions by the further models of Elle.
#pragma once

#include "sim/consistency/elle.hpp"
#include "sim/consistency/transactions/judge.hpp"

namespace sim::check::transactions {

/// As judge(). What the model leaves unchecked is among the assumptions.
Result<Judgement> judge_further(const Log& log, Kind kind, const ElleModel& model, const Limits& limits, const Assumptions& assume);

}  // namespace sim::check::transactions
