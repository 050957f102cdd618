// Long fork: two reads that disagree about the order of two writes.
//
// The history has the shape of Jepsen's long-fork test. Every object is written once, alone, and transactions read several
// objects together. Parallel snapshot isolation allows the anomaly. Snapshot isolation does not (Sovran et al., SOSP 2011,
// section 3).
#pragma once

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/transactions/log.hpp"
#include "sim/core/result.hpp"

namespace sim::check::transactions {

/// Checks that no two reads disagree: one saw the write of object x but not of y, and the other saw y but not x. It is exact, and
/// linear in the number of object pairs that are read together. Writes need not be in the log. `satisfied` is left empty. Error:
/// an object is written or read with two values, or with a list. `where` is a line or "operation 3".
Result<Judgement> judge_long_fork(const Log& log, const Limits& limits = {});

}  // namespace sim::check::transactions
