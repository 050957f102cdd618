// Base64 (RFC 4648): any bytes as a text that fits into JSON.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sim {

std::string to_base64(std::string_view bytes);
/// The padding may be left out. Nothing: the text has a character that is not of base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace sim
