// Which messages and timers a PayloadPattern means.
#pragma once

#include <string>

#include "sim/engine/fault.hpp"
#include "sim/node/ctx.hpp"

namespace sim {

/// The message as its sender wrote it, without the envelopes of proxies and connections.
const Payload& unwrapped(const Payload& what);

/// Whether a message, as the JSON of a trace, has the values of the pattern.
bool has_values(const PayloadPattern& pattern, std::string_view json);

/// Whether the name and the values fit. The caller counts the matches.
bool matches(const PayloadPattern& pattern, const Payload& what, const Directory& directory);

/// `Prepare or Accept {"round":2}`. Without names it begins with `noun`.
std::string pattern_text(const PayloadPattern& pattern, std::string_view noun = "message");
/// " after the first 2", or nothing.
std::string skip_text(const PayloadPattern& pattern);
/// "becomes leader".
std::string cue_text(const Cue& cue);

}  // namespace sim
