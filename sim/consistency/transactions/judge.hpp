// Judges transactions: finds the consistency models that a history satisfies, and a minimal cycle for a violation.
//
// The method is Elle's (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 2020).
// The values that transactions read show in which order the versions of an object were installed. This order gives the
// dependencies between transactions: Adya's ww, wr and rw edges. The order of each process and the real-time order add more
// edges. A cycle is an anomaly, and its kind tells which models it rules out.
//
// Append-only lists give the whole order of versions. Registers give only a part of it. So a search continues after the
// inference: it looks for an order of each object's versions without a cycle. Models of sessions (causal consistency and weaker
// ones) are in weak.hpp.
#pragma once

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/transactions/log.hpp"
#include "sim/core/result.hpp"

namespace sim::check::transactions {

/// Assumptions about single registers, like Elle's options with these names. If they are wrong, the verdict is wrong. Lists need
/// none.
struct Assumptions {
  bool sequential_keys = false;    ///< each session sees the versions of an object in their order, whatever the model
  bool linearizable_keys = false;  ///< the versions of an object are in the order of real time, whatever the model
};

/// Judges a log by one model. `satisfied` lists the known results for other models. Sequential and linearizable here refer to
/// whole histories: strong-session-serializable and strict-serializable. If there is no real time (Log::has_realtime), models
/// that need it use the order of sessions, and a note says so. Error: a value is written twice to an object, a read does not fit
/// the kind, or there are more than 2^27 objects. `where` is a line or "operation 3".
Result<Judgement> judge(const Log& log, Kind kind, Consistency wanted = Consistency::strict_serializable, const Limits& limits = {},
                        const Assumptions& assume = {});

/// The kind of a log's transactions. It is list_append if a transaction appends or reads a list.
Kind kind_of(const Log& log);

}  // namespace sim::check::transactions
