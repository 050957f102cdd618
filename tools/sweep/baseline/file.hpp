// The file of a sweep's known failures. It has no seeds and no counts, so it stays valid while the code changes.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"
#include "sim/shrink/tally.hpp"
#include "tools/sweep/baseline/comments.hpp"

namespace sim::cli {

inline constexpr std::size_t kMaxBaselineBytes = std::size_t{16} << 20U;
inline constexpr std::size_t kMaxBaselineEntries = 100'000;

struct KnownEntry {
  std::set<std::string> also{};  ///< further claims that its seeds may violate
  std::string reason{};
  EntryComments comments{};
};

struct KnownFile {
  std::string scenario{};  ///< the name of the one for which it was written; empty: any
  std::map<explore::GroupKey, KnownEntry> entries{};
  FileComments comments{};
};

/// The first mistake is the error. Its `where` is a line, or a path such as "/known/2/claim". Entries of one cause are merged.
Result<KnownFile> read_known_file(std::string_view text);

/// A line for each cause, sorted, so that a change makes a small diff.
std::string known_file_text(const KnownFile& file);

}  // namespace sim::cli
