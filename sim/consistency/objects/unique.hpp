// Registers and key-value stores whose writes are all different: decided in n log n, before any search.
//
// The method is from P. Gibbons and E. Korach, "Testing shared memories", SIAM J. Comput. 26(4), 1997, section 4. If every value
// is written once, a write and its reads form one block in every linearization. There are two kinds of blocks:
// - forward: some of its operations ended before others began. The block must cover the time between (its *zone*);
// - backward: all its operations overlap. The block can stand anywhere in this common time.
//
// There is a linearization unless two forward zones overlap, a backward zone lies inside a forward one, or a block contradicts
// itself. Appends of different pieces to a text tell more: a read shows the order of the pieces since the last put. So a put, the
// appends to it and the reads of these also form one block.
#pragma once

#include <optional>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"

namespace sim::check::objects {

/// Judges reads and writes of registers, one register per key. Returns nothing if the general search must decide. This is so if
/// the initial value is written, or if there are other operations than reads and writes. It is also so if a value is written
/// twice, and guessing the write for each read gives no order. An unknown write that nobody read did not happen.
std::optional<Judgement> judge_unique_register(const History& history);

/// Judges get, put and append of texts by key (the model kv). Returns nothing if the general search must decide. This is so if a
/// piece is empty or is the beginning of another piece. It is also so if the initial text is not empty, or if there are other
/// operations. The last case: a piece is written twice, and no order is found.
std::optional<Judgement> judge_appends(const History& history);

}  // namespace sim::check::objects
