// A baseline with its comments, so that a renewal can write them back.
#pragma once

#include <compare>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/drill/baseline.hpp"
#include "tools/sweep/baseline/comments.hpp"

namespace sim::drill {

/// What an entry accepts.
struct BaselineKey {
  Rule rule{};
  std::string object{};
  friend std::strong_ordering operator<=>(const BaselineKey&, const BaselineKey&) = default;
};

/// The comments are kept apart from the entries, so that they outlast a renewal of these.
struct BaselineFile {
  std::vector<BaselineEntry> entries{};
  cli::FileComments file_comments{};
  std::map<BaselineKey, cli::EntryComments> entry_comments{};
};

/// The errors are those of read_baseline().
Result<BaselineFile> read_baseline_file(std::string_view text);

/// As baseline_text(), with each comment at its entry.
std::string baseline_file_text(const BaselineFile& baseline);

/// A sentence for each comment that baseline_file_text() leaves out, because its entry is gone.
std::vector<std::string> dropped_comments(const BaselineFile& baseline);

}  // namespace sim::drill
