// The bounds of a search, as the command line states them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/shrink/ledger.hpp"

namespace sim::cli {

/// Reads "1..1000" or "7", the value of that option. For any other text, it reports an error and returns nothing.
std::optional<explore::SeedRange> seeds_in(std::string_view option, const std::string& text);
/// Reads the value of `--time-limit`, in seconds. An empty text means infinity. Returns nothing if it is not a time (reported on
/// stderr).
std::optional<double> seconds_of_limit(const std::string& limit);

}  // namespace sim::cli
