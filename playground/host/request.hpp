// Request: the arguments of a command, as the page sends them. Numbers come as texts, because JavaScript's have only 53 bits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/value.hpp"

namespace playground {

/// A list of texts. It is empty if the request has no such member.
std::vector<std::string> texts_of(const sim::Value& request, std::string_view key);

/// Nothing: the member is missing or empty. If it is no whole number of 63 bits, the command ends with a sentence.
std::optional<std::uint64_t> number_of(const sim::Value& request, std::string_view key);

}  // namespace playground
