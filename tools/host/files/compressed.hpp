// Compressed data: gzip and zstd, told by their first bytes, whatever the file is called.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"

namespace sim::cli {

bool is_compressed(std::string_view bytes);

/// The content of all members or frames, as when compressed files were joined with `cat`. Error: the data is damaged, ends early,
/// or holds more than `limit` bytes.
Result<std::string> decompressed(std::string_view bytes, std::size_t limit);

}  // namespace sim::cli
