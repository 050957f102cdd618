#include "tools/drill/baseline_file.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "sim/core/value.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/trace/format.hpp"

namespace sim::drill {

namespace {

std::string baseline_line(const BaselineEntry& entry) {
  std::string out = R"({"rule": )" + Value(info_of(entry.rule).id).to_json();
  out += R"(, "object": )" + Value(entry.object).to_json();
  if (entry.only_warning) out += R"(, "level": "warning")";
  if (!entry.reason.empty()) out += R"(, "reason": )" + Value(entry.reason).to_json();
  return out + "}";
}

BaselineKey key_of(const BaselineEntry& entry) { return {.rule = entry.rule, .object = entry.object}; }

void keep_comments(cli::ScannedComments scanned, BaselineFile& into) {
  into.file_comments = std::move(scanned.of_file);
  for (std::size_t i = 0; i < std::min(scanned.of_entries.size(), into.entries.size()); ++i)
    into.entry_comments[key_of(into.entries[i])].add(scanned.of_entries[i]);  // two entries may name one finding
}

/// Of two entries for one finding the first stays: the one that accepts more, and then the one that has a reason.
std::vector<BaselineEntry> sorted_and_distinct(std::vector<BaselineEntry> entries) {
  const auto order = [](const BaselineEntry& entry) {
    return std::tuple(std::string_view(entry.object), info_of(entry.rule).id, entry.only_warning, entry.reason.empty());
  };
  std::stable_sort(entries.begin(), entries.end(), [&](const auto& a, const auto& b) { return order(a) < order(b); });
  const auto same_finding = [](const auto& a, const auto& b) { return key_of(a) == key_of(b); };
  entries.erase(std::unique(entries.begin(), entries.end(), same_finding), entries.end());
  return entries;
}

}  // namespace

Result<BaselineFile> read_baseline_file(std::string_view text) {
  auto entries = read_baseline(text);
  if (!entries) return entries.error();
  const auto utf8 = as_utf8(text);
  if (!utf8) return utf8.error();
  BaselineFile out{.entries = *std::move(entries)};
  keep_comments(cli::scan_comments(*utf8), out);
  return out;
}

std::string baseline_file_text(const BaselineFile& baseline) {
  std::vector<cli::CommentedEntry> lines;
  for (const BaselineEntry& entry : sorted_and_distinct(baseline.entries)) {
    const auto found = baseline.entry_comments.find(key_of(entry));
    lines.push_back({baseline_line(entry), found == baseline.entry_comments.end() ? cli::EntryComments() : found->second});
  }
  return cli::commented_list(R"({"format": )" + std::to_string(kRunFormat) + R"(, "accepted": [)", lines, baseline.file_comments);
}

std::vector<std::string> dropped_comments(const BaselineFile& baseline) {
  std::set<BaselineKey> listed;
  for (const BaselineEntry& entry : baseline.entries) listed.insert(key_of(entry));
  std::vector<std::string> out;
  for (const auto& [key, comments] : baseline.entry_comments) {
    if (listed.contains(key)) continue;
    const std::string lead = "dropped " + std::string(info_of(key.rule).id) + " of " + key.object + ", with its comment: ";
    for (const std::string& comment : comments.all()) out.push_back(lead + comment);
  }
  return out;
}

}  // namespace sim::drill
