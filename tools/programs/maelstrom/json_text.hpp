// JSON as text. Messages pass between programs with their numbers and the order of their members unchanged, and need no tree.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/standard.hpp"

namespace sim::maelstrom::json {

/// One JSON value without white space. Empty: the text is something else, or has more than 150 levels.
std::optional<std::string> compact(std::string_view text);

// These take what compact() returns, or parts of it. An empty text stands for a missing value.

/// The members of an object, with the quotes of their keys. Empty for any other value.
std::vector<std::pair<std::string_view, std::string_view>> members(std::string_view object);
/// The last member of that name.
std::string_view member(std::string_view object, std::string_view name);
/// The elements of a list. Empty for any other value.
std::vector<std::string_view> elements(std::string_view list);
std::optional<std::int64_t> integer(std::string_view value);
/// Of a list of one or more integers from 0 to below 10^18, as the read of a set has thousands. It takes any text.
std::optional<std::vector<std::int64_t>> naturals(std::string_view list);
std::optional<std::string> text(std::string_view value);
/// The same value with sorted members, so that equal values are equal texts.
std::string canonical(std::string_view value);

std::string quoted(std::string_view text);
/// Adds `item` to the end of an object or a list.
void append(std::string& container, std::string_view item);

}  // namespace sim::maelstrom::json
