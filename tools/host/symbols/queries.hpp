// The instructions of a binary that ask the processor for its counter or its cpuid.
#pragma once

#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/host/os/processor/processor.hpp"

namespace sim::cli {

/// A file with more places that have the bytes of a query is refused. Node.js has a few thousand.
inline constexpr std::size_t kMaxQueriesByBytes = 100'000;

struct QueryInFile {
  processor::Patch patch;  ///< its offset is that in the file
  /// It was reached by decoding from a place that the file's own tables call an instruction. If not, it only lies among what looks
  /// like code, and must not be changed: assembly, as that of OpenSSL, has constants between its functions.
  bool is_certain = false;
};

Result<std::vector<QueryInFile>> queries_in(const std::string& binary);

}  // namespace sim::cli
