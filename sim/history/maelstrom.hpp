// The rules of Maelstrom's workloads that no simulated run is judged by.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"

namespace sim::check::workloads {

/// `echo`: the answer is the request's value, or a message with it as its member echo. Findings: wrong-echo; unanswered, for a
/// request that ended otherwise than with ok.
Judgement judge_echo(const History& history);

/// `add` and `read` of counters that converge, one for each key. A final read must return the sum of the adds that succeeded and
/// of any choice of those with an unknown outcome. `closing` marks the final reads. If it marks none, they are the reads at the end
/// of the history, one of each process. Finding: wrong-sum. Error: a value that is no whole number, or an overflow.
Result<Judgement> judge_final_reads(const History& history, const std::vector<bool>& closing);

/// Whether a history ends as Maelstrom's tests of counters do: when no add is open, each process that has not crashed reads.
bool ends_with_final_reads(const History& history);

/// The position at which Jepsen's last polls of a log begin, which must see every message. It is an `assign` that `closing` marks.
/// A file without marks shows it as an `assign` after a `crash` after the last send.
std::optional<std::uint64_t> start_of_last_polls(const History& history, const std::vector<bool>& closing);

/// `list_committed_offsets` may return an old offset, but none beyond all that `commit_offsets` had asked for: a consumer that went
/// on from there would miss messages. Finding: uncommitted-offset. Error: offsets that are no map of whole numbers.
Result<Judgement> judge_committed_offsets(const History& history);

/// Reads of sets, comments and long-fork return only what an add, a broadcast or a write may have put there by then. Jepsen's
/// checkers of these do not ask that. Finding: unexpected.
Judgement judge_origins(const History& history);

}  // namespace sim::check::workloads
