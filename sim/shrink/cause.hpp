// Cause: a violation's message without the details of one seed. So violations with the same cause can be counted together.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace sim::explore {

/// The message up to the first semicolon, with its details replaced. Each node's name becomes "NODE". Each number (with its unit
/// of time) and each hash becomes "N". Each quoted text with a digit becomes "...". A list of these becomes one. For example, "n3
/// and n4 were both elected leader of term 9" becomes "NODE and NODE were both elected leader of term N".
std::string cause_of(std::string_view message, std::span<const std::string> node_names);

}  // namespace sim::explore
