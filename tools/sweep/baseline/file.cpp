#include "tools/sweep/baseline/file.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/trace/format.hpp"

namespace sim::cli {

namespace {

/// A member that is there twice would lose its first value, as after a careless merge.
std::optional<Error> misplaced_member(const Value& map, const std::string& where, const std::vector<std::string>& names) {
  std::set<std::string_view> seen;
  for (const auto& [key, member] : tree::members(map)) {
    const std::string found = "found the member " + Value(key).to_json();
    if (std::ranges::count(names, key) == 0) return Error{where, found + ", " + expected_one_of(key, names)};
    if (!seen.insert(key).second) return Error{where, found + " twice"};
  }
  return std::nullopt;
}

bool is_text(const Value& value) { return value.text() != nullptr; }

std::optional<Error> mistake_in_entry(const Value& entry, const std::string& where) {
  if (auto error = misplaced_member(entry, where, {"claim", "cause", "also", "reason"})) return error;
  if (entry.find("claim") == nullptr || entry.find("cause") == nullptr)
    return Error{where, R"(expected an entry such as {"claim": "db.keeps-running", "cause": "..."})"};
  for (const auto& [key, member] : tree::members(entry)) {
    if (key != "also" && !is_text(member)) return Error{path_to(where, key), "expected a string"};
    if (key == "also" && (member.list() == nullptr || !std::ranges::all_of(*member.list(), is_text)))
      return Error{path_to(where, key), "expected a list of claims"};
  }
  return std::nullopt;
}

std::optional<Error> mistake_in_head(const Value& document) {
  if (auto error = unknown_format(document, "baseline")) return error;
  if (tree::has(document, "accepted")) return Error{"/accepted", "this is a baseline of `drill`; a sweep needs a file of its own"};
  const Value::List* entries = tree::at(document, "known").list();
  if (entries == nullptr) return Error{"", R"(expected a baseline, {"known": [...]}, as --write-baseline writes it)"};
  if (auto error = misplaced_member(document, "", {"format", "scenario", "known"})) return error;
  if (const Value* name = document.find("scenario"); name != nullptr && !is_text(*name))
    return Error{"/scenario", "expected a string"};
  if (entries->size() > kMaxBaselineEntries) return Error{"/known", "a baseline may have at most 100,000 entries"};
  return std::nullopt;
}

std::string entry_json(const explore::GroupKey& key, const KnownEntry& entry) {
  std::string out = R"({"claim": )" + Value(key.claim).to_json() + R"(, "cause": )" + Value(key.cause).to_json();
  if (!entry.also.empty()) out += R"(, "also": )" + Value(Value::List(entry.also.begin(), entry.also.end())).to_json();
  if (!entry.reason.empty()) out += R"(, "reason": )" + Value(entry.reason).to_json();
  return out + "}";
}

}  // namespace

Result<KnownFile> read_known_file(std::string_view text) {
  if (text.size() > kMaxBaselineBytes) return Error{"", "a baseline may have at most 16 MiB"};
  const auto document = parse_lenient_json(text);
  if (!document) return document.error();
  if (auto error = mistake_in_head(*document)) return *std::move(error);
  const auto utf8 = as_utf8(text);
  if (!utf8) return utf8.error();
  ScannedComments comments = scan_comments(*utf8);
  const Value::List& items = tree::items(*document, "known");
  comments.of_entries.resize(items.size());
  KnownFile out{.scenario = tree::text(*document, "scenario"), .comments = std::move(comments.of_file)};
  for (std::size_t i = 0; i < items.size(); ++i) {
    const Value& item = items[i];
    if (auto error = mistake_in_entry(item, "/known/" + std::to_string(i))) return *std::move(error);
    KnownEntry& entry = out.entries[{.claim = tree::text(item, "claim"), .cause = tree::text(item, "cause")}];
    for (const Value& claim : tree::items(item, "also")) entry.also.insert(*claim.text());
    if (entry.reason.empty()) entry.reason = tree::text(item, "reason");
    entry.comments.add(comments.of_entries[i]);
  }
  return out;
}

std::string known_file_text(const KnownFile& file) {
  std::string opening = R"({"format": )" + std::to_string(kRunFormat);
  if (!file.scenario.empty()) opening += R"(, "scenario": )" + Value(file.scenario).to_json();
  std::vector<CommentedEntry> lines;
  lines.reserve(file.entries.size());
  for (const auto& [key, entry] : file.entries) lines.push_back({entry_json(key, entry), entry.comments});
  return commented_list(opening + R"(, "known": [)", lines, file.comments);
}

}  // namespace sim::cli
