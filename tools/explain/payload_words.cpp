#include "tools/explain/payload_words.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <vector>

#include "tools/explain/look_text.hpp"

namespace sim::cli {

namespace {

using FieldPaths = std::set<std::string>;

constexpr std::string_view kLacksFields = ", ...";

bool is_zero(const Value& value) { return value.integer() != nullptr && *value.integer() == 0; }

bool is_empty(const Value& value) {
  const bool no_text = value.text() != nullptr && value.text()->empty();
  const bool no_elements = value.list() != nullptr && value.list()->empty();
  const bool no_members = value.map() != nullptr && value.map()->empty();
  return value.is_nil() || is_zero(value) || no_text || no_elements || no_members;
}

bool is_struct(const Value& value) { return value.map() != nullptr && !value.map()->empty(); }

std::string field_path(const std::string& outer, const std::string& key) { return outer.empty() ? key : outer + "." + key; }

/// Calls visit(path, key, value) for the fields of a struct and of the structs in it.
template <class Visit>
void for_each_field(const Value& fields, const std::string& outer, const Visit& visit) {
  for (const auto& [key, member] : *fields.map()) {
    if (is_struct(member)) {
      for_each_field(member, field_path(outer, key), visit);
    } else {
      visit(field_path(outer, key), key, member);
    }
  }
}

/// A struct without its empty fields, except for those in `kept`.
Value with_only(const Value& fields, const FieldPaths& kept, const std::string& outer = {}) {
  Value::Map out;
  for (const auto& [key, member] : *fields.map()) {
    const std::string path = field_path(outer, key);
    Value rest = is_struct(member) ? with_only(member, kept, path) : member;
    if (!is_empty(rest) || kept.contains(path)) out.emplace_back(key, std::move(rest));
  }
  return out;
}

/// A value with short texts in place of inner structs: "ballot 1-anna" and not "ballot {round 1, owner anna}".
Value shorter(const Value& value, bool inner = false) {
  if (const Value::List* list = value.list()) {
    Value::List out;
    for (const Value& element : *list) out.push_back(shorter(element, true));
    return out;
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  std::string text;
  bool plain = inner;
  for (const auto& [key, member] : *value.map()) {
    plain = plain && (member.text() != nullptr || member.integer() != nullptr);
    if (plain) text += (text.empty() ? "" : "-") + (member.text() != nullptr ? *member.text() : member.to_json());
    out.emplace_back(key, shorter(member, true));
  }
  return plain ? Value(std::move(text)) : Value(std::move(out));
}

/// How much of the inner structs and lists a line shows.
struct Detail {
  int depth = 1;
  bool shortened = false;

  std::string line(const std::string& type, const Value& fields) const {
    return is_struct(fields) ? type + " " + fields_text(shortened ? shorter(fields) : fields, depth) : type;
  }
  bool reaches(const std::string& path) const { return std::count(path.begin(), path.end(), '.') < depth; }
};

/// The most detail that fits. Empty: none does.
std::optional<Detail> detail_for(const std::string& type, const Value& fields, std::size_t width) {
  for (const bool shortened : {false, true}) {
    for (const int depth : {200, 3, 2, 1}) {
      const Detail detail{.depth = depth, .shortened = shortened};
      const std::string line = detail.line(type, fields);
      if (line.size() > width) continue;
      if (shortened || line.find("{...}") == std::string::npos) return detail;
      break;
    }
  }
  return std::nullopt;
}

/// An empty field that is worth its room.
struct EmptyField {
  std::string path;
  bool needed = false;
  bool varies = false;
};

}  // namespace

bool has_words(std::string_view sentence, std::string_view words) {
  const auto in_word = [&](std::size_t i) {
    return i < sentence.size() && (std::isalnum(static_cast<unsigned char>(sentence[i])) != 0 || sentence[i] == '.');
  };
  for (std::size_t at = sentence.find(words); at != std::string_view::npos; at = sentence.find(words, at + 1)) {
    const std::size_t end = at + words.size();
    const bool ends = !in_word(end) || (sentence[end] == '.' && !in_word(end + 1));  // the end of the sentence
    if (ends && (at == 0 || !in_word(at - 1))) return true;
  }
  return false;
}

void PayloadWords::see(const std::string& type, const Value& fields) {
  if (!is_struct(fields)) return;
  FieldPaths& filled = filled_[type];
  for_each_field(fields, "", [&](const std::string& path, const std::string&, const Value& value) {
    if (!is_empty(value)) filled.insert(path);
  });
}

PayloadWords::Text PayloadWords::text(const std::string& type, const Value& fields, const Wish& wish) const {
  if (!is_struct(fields)) return {type, {}};
  std::vector<EmptyField> empties;
  FieldPaths all;
  for_each_field(fields, "", [&](const std::string& path, std::string key, const Value& value) {
    std::replace(key.begin(), key.end(), '_', ' ');
    const bool varies = filled_.at(type).contains(path);
    // A text or a list that is empty in the whole run is a part of the protocol that the run does not use.
    if (!is_empty(value) || (!is_zero(value) && !varies)) return;
    empties.push_back(
        {.path = path, .needed = is_zero(value) && (wish.decisive || has_words(wish.violation, key)), .varies = varies});
    all.insert(path);
  });
  std::stable_sort(empties.begin(), empties.end(), [](const EmptyField& a, const EmptyField& b) {
    return std::pair(a.needed, a.varies) > std::pair(b.needed, b.varies);
  });

  const Value filled = with_only(fields, {});
  const std::optional<Detail> detail = detail_for(type, filled, wish.width);
  const auto fits = [&](const FieldPaths& kept) {
    const std::size_t mark = kept.size() < all.size() ? kLacksFields.size() : 0;
    return detail && std::all_of(kept.begin(), kept.end(), [&](const std::string& path) { return detail->reaches(path); }) &&
           detail->line(type, with_only(fields, kept)).size() + mark <= wish.width;
  };
  FieldPaths kept = fits(all) ? all : FieldPaths();
  Text out;
  std::size_t below = 0;
  for (const EmptyField& field : empties) {
    if (!kept.insert(field.path).second || fits(kept)) continue;
    kept.erase(field.path);
    if (!field.needed) continue;
    out.more += (below == 0 ? "" : ", ") + field.path + " 0";
    ++below;
  }
  out.line = detail.value_or(Detail{.depth = 1, .shortened = true}).line(type, with_only(fields, kept));
  const std::string_view mark = out.line == type ? " ..." : kLacksFields;
  if (kept.size() + below < all.size() && out.line.size() + mark.size() <= wish.width) out.line += mark;
  out.line = cut_to(out.line, wish.width);
  return out;
}

}  // namespace sim::cli
