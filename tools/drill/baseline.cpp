#include "tools/drill/baseline.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/trace/format.hpp"
#include "tools/drill/baseline_file.hpp"

namespace sim::drill {

namespace {

std::optional<Error> unknown_member(const Value& map, const std::string& where, const std::vector<std::string>& known) {
  for (const auto& [key, member] : tree::members(map)) {
    if (std::find(known.begin(), known.end(), key) == known.end())
      return Error{where, "found the member " + Value(key).to_json() + ", " + expected_one_of(key, known)};
  }
  return std::nullopt;
}

Result<BaselineEntry> read_baseline_entry(const Value& entry, const std::string& where) {
  if (entry.find("rule") == nullptr || entry.find("object") == nullptr)
    return Error{where, R"(expected an entry such as {"rule": "no-pre-stop", "object": "Deployment web"})"};
  if (auto error = unknown_member(entry, where, {"rule", "object", "level", "reason"})) return *std::move(error);
  for (const auto& [key, member] : tree::members(entry)) {
    if (member.text() == nullptr) return Error{path_to(where, key), "expected a string"};
  }
  const std::string id = tree::text(entry, "rule");
  const std::optional<Rule> rule = rule_named(id);
  if (!rule) return Error{where + "/rule", "found " + Value(id).to_json() + ", " + expected_rule(id)};
  const std::string level = tree::text(entry, "level", "error");
  if (level != "error" && level != "warning")
    return Error{where + "/level", "found " + Value(level).to_json() + ", expected error or warning"};
  return BaselineEntry{.rule = *rule,
                       .object = tree::text(entry, "object"),
                       .only_warning = level == "warning",
                       .reason = tree::text(entry, "reason")};
}

}  // namespace

Result<std::vector<BaselineEntry>> read_baseline(std::string_view text) {
  if (text.size() > kMostBaselineBytes) return Error{"", "a baseline may have at most 16 MiB"};
  const auto document = parse_lenient_json(text);
  if (!document) return document.error();
  if (auto error = unknown_format(*document, "baseline")) return *std::move(error);
  const Value::List* entries = tree::at(*document, "accepted").list();
  if (entries == nullptr) return Error{"", R"(expected a baseline, {"accepted": [...]}, as --write-baseline writes it)"};
  if (auto error = unknown_member(*document, "", {"format", "accepted"})) return *std::move(error);
  if (entries->size() > kMostBaselineEntries) return Error{"/accepted", "a baseline may have at most 100,000 entries"};
  std::vector<BaselineEntry> out;
  for (const Value& it : *entries) {
    auto entry = read_baseline_entry(it, "/accepted/" + std::to_string(out.size()));
    if (!entry) return entry.error();
    out.push_back(*std::move(entry));
  }
  return out;
}

std::string baseline_text(std::vector<BaselineEntry> entries) { return baseline_file_text({.entries = std::move(entries)}); }

std::string expected_rule(std::string_view found) {
  std::vector<std::string> ids;
  for (const RuleInfo& it : all_rules()) ids.emplace_back(it.id);
  const std::string near = nearest(found, ids);
  return near.empty() ? "expected the id of a rule, such as no-pre-stop" : "did you mean \"" + near + "\"?";
}

}  // namespace sim::drill
