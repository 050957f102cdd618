// Reads and edits the document of a scenario, for shrink(). A path is "clients.0.count". Internal to sim/shrink.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

namespace sim {

/// nullptr: there is nothing at this path.
const Value* at(const Value& document, std::string_view path);
/// The duration that a text stands for. Empty for any other value.
std::optional<Duration> time_of(const Value* value);
/// The length of the list at this path; 0: there is no list.
std::size_t length_at(const Value& document, std::string_view path);
/// The document with one member changed or added. If this is impossible, nil, which never loads as a scenario.
Value with(Value document, const std::string& path, const Value& value);
/// The document without the member or element at this path. If there is none, it stays as it is.
Value without(Value document, std::string_view path);
/// The document with another setting. Its group may be missing, if all settings have their defaults.
Value with_setting(Value document, const std::string& path, const Value& value);
/// The document with a run of this length, and with a quiet time at its end.
Value lasting(const Value& document, Duration duration, Duration quiet = {});

}  // namespace sim
