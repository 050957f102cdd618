// Packed: a long text as a short one that fits into JSON. It is a zstd frame in base64 (RFC 4648).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"

namespace sim::cli {

std::string packed_text(std::string_view text);
/// Error: it is damaged, or the text has more than `most` bytes.
Result<std::string> unpacked_text(std::string_view packed, std::size_t most);

}  // namespace sim::cli
