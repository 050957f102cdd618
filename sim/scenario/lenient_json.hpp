// Lenient JSON: scenario files as people type them and as their editors save them.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim {

/// The text in UTF-8, if it is in UTF-16; otherwise unchanged.
Result<std::string> as_utf8(std::string_view bytes);

/// As parse_json(), but it also reads UTF-16, comments (//, /* */ and #) and trailing commas. An error keeps its line.
Result<Value> parse_lenient_json(std::string_view text);

}  // namespace sim
