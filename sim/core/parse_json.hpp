// Json: parses text into a Value, with nlohmann-json.
#pragma once

#include <string_view>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim {

/// Reads one JSON document. Error: not JSON (with line and column), a key that occurs twice in one object, or more than 200
/// levels.
Result<Value> parse_json(std::string_view text);

}  // namespace sim
