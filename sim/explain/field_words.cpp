#include "sim/explain/field_words.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "sim/core/numerals.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/tree.hpp"

namespace sim::story {

namespace {

constexpr std::array<std::size_t, 4> kElementLimits{SIZE_MAX, 6, 2, 1};
constexpr std::string_view kGaveWay = ", ...";

bool is_empty(const Value& value) {
  if (value.list() != nullptr) return value.list()->empty();
  if (value.map() != nullptr) return value.map()->empty();
  return value.is_nil() || value == Value(std::int64_t{0}) || value == Value(false) || value == Value("");
}

bool is_struct(const Value& value) { return value.map() != nullptr && !value.map()->empty(); }

bool is_scalar(const Value& value) { return value.text() != nullptr || value.integer() != nullptr; }

/// Maelstrom's protocol gives them to each message.
bool is_message_id(std::string_view key) { return key == "msg_id" || key == "in_reply_to"; }

std::string path_within(const std::string& path, const std::string& key) { return path.empty() ? key : path + "/" + key; }

/// Whether it cannot be mistaken for a number or for more than one value.
bool is_plain(std::string_view text) {
  const auto is_in_word = [](char c) { return scan::is_alnum(c) || scan::contains("._-/:", {&c, 1}); };
  return scan::has_letter(text) && std::ranges::all_of(text, is_in_word) && !scan::is_one_of(text, {"true", "false", "null"});
}

void erase_with_empty_parents(Value& fields, std::string_view path) {
  tree::erase(fields, path);
  const std::size_t slash = path.rfind('/');
  if (slash != scan::kNowhere && tree::members(fields, path.substr(0, slash)).empty())
    erase_with_empty_parents(fields, path.substr(0, slash));
}

}  // namespace

void FieldWords::see_within(Usages& usages, const std::string& path, const Value& value) {
  constexpr std::size_t kMaxFields = 1'000;  // the keys of a map are data, and have no end
  if (usages.size() == kMaxFields && !usages.contains(path)) return;
  const auto [place, is_new] = usages.try_emplace(path);
  Usage& usage = place->second;
  if (is_new && !is_struct(value)) usage.first = value;
  usage.varies = usage.varies || (!is_struct(value) && usage.first != value);
  usage.is_filled = usage.is_filled || !is_empty(value);
  for (const Value& element : tree::items(value)) {
    if (is_struct(element)) see_within(usages, path, element);
  }
  for (const auto& [key, member] : tree::members(value)) see_within(usages, path_within(path, key), member);
}

void FieldWords::see(const std::string& type, const Value& fields) { see_within(usages_[type], "", fields); }

// A 0 or a `false` of the message itself stays even if it never changes: each vote may have been refused.
Value FieldWords::without_unused(const Usages& usages, const std::string& path, const Value& value) const {
  if (const Value::List* list = value.list()) {
    Value::List elements;
    for (const Value& element : *list) elements.push_back(without_unused(usages, path, element));
    return elements;
  }
  if (!is_struct(value)) return value;
  Value::Map members;
  for (const auto& [key, member] : *value.map()) {
    const std::string inner = path_within(path, key);
    const auto usage = usages.find(inner);
    const bool is_own_number = path.empty() && (member.integer() != nullptr || member.boolean() != nullptr);
    const bool is_used = usage == usages.end() || usage->second.is_filled || is_own_number || clues_->names_field(key);
    const bool is_id = path.empty() && key == "id";  // the first one may be all zeros
    Value rest = is_id ? member : without_unused(usages, inner, member);
    const bool is_emptied = is_struct(member) && !is_struct(rest);
    if ((is_used || is_id) && !is_emptied && !is_message_id(key)) members.emplace_back(key, std::move(rest));
  }
  return members;
}

// A struct of plain values, such as a ballot, is one leaf: half of it would mislead.
void FieldWords::list_leaves(const Usages& usages, const std::string& path, const Value& value, std::vector<Leaf>& leaves) const {
  for (const auto& [key, member] : tree::members(value)) {
    const std::string inner = path_within(path, key);
    const auto is_nested = [](const auto& field) { return field.second.map() != nullptr || field.second.list() != nullptr; };
    if (std::ranges::any_of(tree::members(member), is_nested)) {
      list_leaves(usages, inner, member, leaves);
      continue;
    }
    Bearing bearing = Bearing::constant;
    for (auto usage = usages.lower_bound(inner); usage != usages.end() && usage->first.starts_with(inner); ++usage) {
      const bool is_within = usage->first == inner || usage->first[inner.size()] == '/';
      if (is_within && usage->second.varies) bearing = is_empty(member) ? Bearing::empty : Bearing::varying;
    }
    if (bearing == Bearing::constant && !is_empty(member) && member.integer() == nullptr) bearing = Bearing::empty;
    if (clues_->names_field(key)) bearing = Bearing::named;
    if (!clues_->in_field(key, member).empty()) bearing = Bearing::clue;
    leaves.push_back({.path = inner, .bearing = bearing});
  }
}

// Of a long list it keeps the elements with a clue, and else the last ones.
std::string FieldWords::elements_of(const Value::List& list, std::size_t max_elements) const {
  std::set<std::size_t> shown;
  for (std::size_t i = 0; i < list.size() && shown.size() < max_elements; ++i) {
    if (!clues_->in_field("", list[i]).empty()) shown.insert(i);
  }
  for (std::size_t i = list.size(); i > 0 && shown.size() < max_elements; --i) shown.insert(i - 1);
  std::string text;
  std::size_t next = 0;
  for (const std::size_t i : shown) {
    text += std::string(text.empty() ? "" : ", ") + (i > next ? "..., " : "") + words_of(list[i], max_elements);
    next = i + 1;
  }
  if (next < list.size()) text += kGaveWay;
  if (shown.size() == list.size()) return "[" + text + "]";
  text = "[" + text + "] (" + grouped(list.size()) + " in all)";
  constexpr std::size_t kMaxShortList = 4;
  std::string whole = list.size() <= kMaxShortList ? elements_of(list, list.size()) : "";
  return !whole.empty() && whole.size() <= text.size() ? whole : text;
}

std::string FieldWords::members_of(const Value& fields, std::size_t max_elements) const {
  std::string text;
  for (const auto& [key, member] : tree::members(fields))
    text += (text.empty() ? "" : ", ") + key + (scan::has_letter(key) ? " " : ": ") + words_of(member, max_elements);
  return text;
}

std::string FieldWords::words_of(const Value& value, std::size_t max_elements) const {
  if (value.text() != nullptr && is_plain(*value.text())) return *value.text();
  if (value.list() != nullptr) return elements_of(*value.list(), max_elements);
  if (!is_struct(value)) return value.to_json();
  // A node and a number are an id, which needs no names of fields: "4-n1". The keys of a map stay.
  const Value::Map& members = *value.map();
  const auto node_in = [&](const Value& member) -> const std::string* {
    const Value& inner = tree::members(member).size() == 1 ? member.map()->front().second : member;
    return inner.text() != nullptr && clues_->is_node(*inner.text()) ? inner.text() : nullptr;
  };
  const bool is_map = clues_->is_node(members.front().first);
  if (const std::string* node = node_in(value); node != nullptr && !is_map) return *node;
  if (members.size() == 2 && !is_map) {
    const Value& first = members.front().second;
    const Value& second = members.back().second;
    if (node_in(first) != nullptr && is_scalar(second)) return *node_in(first) + "-" + words_of(second, max_elements);
    if (node_in(second) != nullptr && first.integer() != nullptr) return first.to_json() + "-" + *node_in(second);
  }
  return "{" + members_of(value, max_elements) + "}";
}

std::string FieldWords::text(const std::string& type, const Value& fields, std::size_t max_bytes) const {
  const auto known = usages_.find(type);
  const Usages none;
  const Usages& usages = known == usages_.end() ? none : known->second;
  Value shown = without_unused(usages, "", fields);
  for (const std::size_t max_elements : kElementLimits) {
    if (std::string text = members_of(shown, max_elements); text.size() <= max_bytes) return text;
  }
  std::vector<Leaf> leaves;
  list_leaves(usages, "", shown, leaves);
  std::ranges::reverse(leaves);  // among equals, the later field gives way
  std::ranges::stable_sort(leaves, {}, &Leaf::bearing);
  std::string text = members_of(shown, 1);
  for (const Leaf& leaf : leaves) {
    if (text.size() <= max_bytes || leaf.bearing >= Bearing::named) break;
    erase_with_empty_parents(shown, leaf.path);
    text = tree::members(shown).empty() ? "..." : members_of(shown, 1).append(kGaveWay);
  }
  return text;
}

std::string FieldWords::value_text(const Value& value, std::size_t max_bytes) const {
  std::string text;
  for (const std::size_t max_elements : kElementLimits) {
    text = value.text() != nullptr && !value.text()->empty() ? *value.text() : words_of(value, max_elements);
    if (text.size() <= max_bytes) break;
  }
  return text;
}

}  // namespace sim::story
