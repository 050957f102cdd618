// Documents: the JSON values or protobuf messages of a file of traces, one after the other. So the file may be of any size.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"
#include "tools/host/os/files.hpp"
#include "tools/traces/recording.hpp"

namespace sim::imports {

/// Like InputFile::open(), but a name that ends in ".zst" may also be the Collector's file of compressed messages.
Result<cli::InputFile> open_traces(const std::string& path);

/// Whether a file with this beginning is compressed, or has protobuf. Of what `import` reads, only traces are.
bool is_binary(std::string_view head);

/// Adds all documents of a file, until the first error, which has its place in the file. The content decides how it is read. A
/// document may have 256 MiB. `head` is what was read from the file already.
std::optional<Error> read_documents(cli::InputFile& file, Recording& into, std::string_view head = {});

using TakeDocument = std::function<std::optional<Error>(const Value&)>;
/// The same for a file of plain JSON, whose values go to `take`.
std::optional<Error> read_documents(cli::InputFile& file, const TakeDocument& take, std::string_view head = {});

}  // namespace sim::imports
