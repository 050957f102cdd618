// The forms that Maelstrom's schemas allow: maelstrom.net for a message, and each workload's defrpc for an answer.
#pragma once

#include <string>
#include <string_view>

#include "tools/programs/maelstrom/messages.hpp"

namespace sim::maelstrom {

// These two say what Maelstrom refuses, such as `the member "x"`, or return an empty text. They take compact JSON.

std::string refused_in_envelope(std::string_view line);
/// `broadcast`: a read is answered with messages, and not with a value. What an answer must have is its client's business.
std::string refused_in_answer(const Message& answer, bool broadcast);

/// The body of a txn_ok, with null for each read of `initial`.
std::string with_null_for(std::string_view initial, std::string_view body);

}  // namespace sim::maelstrom
