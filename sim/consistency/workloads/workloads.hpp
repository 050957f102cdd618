// The workloads of Jepsen and Maelstrom. Each checker knows the meaning of the operations, and looks for lost or wrong data.
//
// Each has the results of Jepsen's checker with the same name (jepsen.checker, jepsen.tests.bank, jepsen.tests.kafka), and its
// names for findings. Operations of other workloads are ignored; examine() refuses them. Times come from the history, if it has
// them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/core/result.hpp"

namespace sim::check::workloads {

/// The accounts of a bank.
struct BankOptions {
  std::optional<std::int64_t> total{};  ///< sum of all balances; default: that of the first ok read
  std::vector<std::string> accounts{};  ///< default: those of the first ok read
  bool negative_balances = false;       ///< whether a balance may be below zero
};

/// Transfers between accounts. Every ok `read` returns a map from accounts to balances, and all must have the same total.
/// Findings: unexpected-key, nil-balance, wrong-total, negative-value. Error: a read without such a map, a balance that is not an
/// integer, or a total of more than 64 bits.
Result<Judgement> judge_bank(const History& history, const BankOptions& options = {});

/// `add` n and `read`. The smallest possible result of a read counts the adds that had completed when it began. The largest
/// counts those that had begun when it ended. Adds may be negative, which Jepsen's checker forbids. Finding: out-of-bounds.
/// Error: an add or an ok read without an integer, or sums of more than 64 bits.
Result<Judgement> judge_counter(const History& history);

/// `add`, and at the end an ok `read` of all elements. All added elements must be there, and no others. Findings: lost,
/// unexpected. Undecided if there is no read. Error: a read that is not a list.
Result<Judgement> judge_set(const History& history);

/// The allowed delay of a set's reads.
struct SetFullOptions {
  bool linearizable = false;  ///< a read that begins after an element is known must contain it
};

/// `add`, and `read` of all elements at any time. An element is known when its add has completed, or a read that contains it. It
/// is *stable* if all reads after some moment contain it, and *lost* if none of them does. Values may be pairs [key, value]; then
/// each key is a separate set. Maelstrom's `broadcast` is an add that may be read twice.
///
/// Findings: lost; duplicated (an element occurs twice in a read); and stale, if linearizable: a read began after the element was
/// known and did not contain it. Undecided if no element is stable and there is no finding. Error: a read that is not a list.
Result<Judgement> judge_set_full(const History& history, const SetFullOptions& options = {});

/// `generate`: no two ok operations return the same value. Finding: duplicated.
Result<Judgement> judge_unique_ids(const History& history);

/// `enqueue`, `dequeue` and `drain` (a list of dequeued elements). Every enqueued element must come out. Jepsen's checker allows
/// duplicates; they are noted. Findings: lost, unexpected. Undecided if the outcome of a drain is unknown. Error: an ok drain
/// that is not a list. An ok dequeue of nil found the queue empty. An element is not lost if a dequeue with an unknown outcome
/// may have taken it. Jepsen's checker counts it as lost.
Result<Judgement> judge_total_queue(const History& history);

/// Blind `write`s of elements, and `read`s of all elements. If a read contains an element, it must also contain all elements
/// whose writes had completed before the write of this one began. Values may be pairs [key, value]; keys are independent.
/// Finding: causal-reverse. Error: a read that is not a list.
Result<Judgement> judge_comments(const History& history);

/// What a history of logs promises about its end.
struct KafkaOptions {
  std::optional<std::uint64_t> last_polls{};  ///< from this position on, consumers read every log from its beginning to its end
};

/// Logs with offsets. `send`, `poll` and `txn` carry micro-operations. [send, k, v] completes as [send, k, [offset, v]]. [poll]
/// completes as [poll, {k: [[offset, v], ...]}]. `assign` and `subscribe` carry keys. A shorter form, after Maelstrom's messages,
/// is also accepted. There, `send` [k, v] completes with [k, [offset, v]] or only the offset, and `poll` completes with {k:
/// [[offset, v], ...]}. Commits of offsets are ignored.
///
/// The findings are:
/// - G1a: a poll returned a message of a failed send;
/// - inconsistent-offsets: one offset has two values;
/// - duplicate: one value has two offsets;
/// - int-poll-skip, int-nonmonotonic-poll, int-nonmonotonic-send: within one operation;
/// - poll-skip, nonmonotonic-poll, nonmonotonic-send: within one process;
/// - precommitted-read: a transaction polled its own message;
/// - lost-write;
/// - unseen: a message was confirmed before the last polls, and nobody polled it;
/// - unwritten-poll: a poll returned a message that nobody sent (Jepsen's checker stops there).
///
/// After a rebalance consumers may skip or repeat messages. So if there is a `subscribe`, poll-skip and nonmonotonic-poll are only
/// notes. Without last polls, unseen messages are a note too. The checker of transactions finds cycles. Error: an operation of
/// another shape.
Result<Judgement> judge_kafka(const History& history, const KafkaOptions& options = {});

}  // namespace sim::check::workloads
