// Sequential consistency: one order of all operations explains every result, and keeps the order of every process.
//
// The definition is from L. Lamport, "How to make a multiprocessor computer that correctly executes multiprocess programs", IEEE
// Trans. Computers 1979. Sequential consistency is not local: objects can be sequential alone but not together. So all objects
// are judged at once.
//
// The decision is NP-complete (P. Gibbons and E. Korach, "Testing shared memories", SIAM J. Comput. 1997). If all values are
// different, the first step looks for violations of causality (A. Bouajjani, C. Enea, R. Guerraoui and J. Hamza, "On verifying
// causal consistency", POPL 2017). Then a depth-first search goes over the prefixes of the processes, and remembers the places
// that it has visited.
#pragma once

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/consistency/models.hpp"

namespace sim::check {

/// Judges a history by one of Faultline's models. An operation with an unknown outcome may take effect at any time after the
/// earlier operations of its process, or never. Later operations of the process do not wait for it. The `order` of a valid
/// history keeps the order of every process. Steps are transitions that were tried. Error: the history has operations that the
/// model does not have. `where` is a line or "operation 3".
Result<Judgement> judge_sequential(ModelName model, const History& history, const Limits& limits = {});

}  // namespace sim::check
