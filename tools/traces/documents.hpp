// Documents: the JSON values of a file, one after the other. So a file with one request a line may be of any size.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "tools/host/os/files.hpp"

namespace sim::imports {

/// Calls `take` for each value, until the first error. Errors have their line in the file. A value may have 256 MiB.
/// `head` is what was read from the file already.
std::optional<Error> read_documents(cli::InputFile& file, const std::function<std::optional<Error>(const Value&)>& take,
                                    std::string_view head = {});

}  // namespace sim::imports
