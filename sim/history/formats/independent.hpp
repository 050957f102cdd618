// Histories whose values contain the keys, as in Jepsen's tests of several objects (jepsen.independent) and Maelstrom's lin-kv.
#pragma once

#include <optional>

#include "sim/consistency/history.hpp"

namespace sim::check::formats {

/// Whether every input is [key, value], and one of them cannot be meant for a single object: a read or a dequeue of [k nil], or a
/// cas of [k [expected new]]. It looks at no result.
bool keys_in_values(const History& history);

/// Moves the keys out of the values. Error, with the history unchanged: a result is about another key than its call.
std::optional<Error> take_keys(History& history);

}  // namespace sim::check::formats
