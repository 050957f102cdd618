#include "viz/model/arrow_labels.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"

namespace viz {

namespace {

constexpr std::string_view kMissingField = "?";

/// Appends the values at a path, without the lists and objects around them. A name goes into each element of a list.
void add_leaves(const sim::Value& value, std::string_view path, std::vector<std::string>& out) {
  const std::string_view step = path.substr(0, path.find('.'));
  const std::string_view rest = path.substr(std::min(step.size() + 1, path.size()));
  const bool is_index = !step.empty() && step.find_first_not_of("0123456789") == std::string_view::npos;
  if (value.list() != nullptr && is_index) {
    if (sim::tree::has(value, step)) add_leaves(sim::tree::at(value, step), rest, out);
  } else if (value.list() != nullptr) {
    for (const sim::Value& element : *value.list()) add_leaves(element, path, out);
  } else if (value.is_nil()) {
    return;
  } else if (!path.empty()) {
    const sim::Value* member = value.find(step);
    if (member == nullptr) out.emplace_back(kMissingField);
    if (member != nullptr) add_leaves(*member, rest, out);
  } else if (value.map() != nullptr) {
    for (const auto& member : *value.map()) add_leaves(member.second, {}, out);
  } else if (value.text() == nullptr) {
    out.push_back(value.to_json());
  } else if (!value.text()->empty()) {
    out.push_back(*value.text());
  }
}

/// "n1.2715805678:2" is "n1", ".2715805678" and ":2".
struct NumberedName {
  std::string head;
  std::string number;
  std::string tail;
};

std::optional<NumberedName> split_numbered_name(const std::string& text) {
  constexpr std::size_t kMinDigits = 6;
  const std::size_t dot = text.find('.');
  const bool begins_with_letter = !text.empty() && text.front() >= 'A';
  if (dot == std::string::npos || !begins_with_letter) return std::nullopt;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", dot + 1), text.size());
  if (end - dot - 1 < kMinDigits) return std::nullopt;
  return NumberedName{.head = text.substr(0, dot), .number = text.substr(dot, end - dot), .tail = text.substr(end)};
}

/// Makes labels twice: the first pass learns which fields exist, and which numbers tell names apart.
class Labeller {
 public:
  std::string label(const sim::ArrowLabel& form, std::string_view json) {
    const sim::Result<sim::Value> message = sim::parse_json(json);
    if (!message) return {};
    std::string out;
    for (const sim::ArrowLabel::Piece& piece : form.pieces) {
      out += piece.text;
      if (piece.field.empty()) continue;
      const std::string field = field_text(*message, piece.field);
      if (field != kMissingField) found_.insert(&piece);
      if (field == kMissingField && found_.contains(&piece)) return {};  // another kind of message with the same name
      out += field;
    }
    return out;
  }

 private:
  std::string field_text(const sim::Value& message, const std::string& path) {
    constexpr std::size_t kMaxLeaves = 8;
    std::vector<std::string> leaves;
    add_leaves(message, path, leaves);
    if (leaves.empty()) return "none";
    std::string out = shortened(leaves.front());
    for (std::size_t i = 1; i < std::min(leaves.size(), kMaxLeaves); ++i) out += " " + shortened(leaves[i]);
    return leaves.size() > kMaxLeaves ? out + " ..." : out;
  }

  std::string shortened(const std::string& text) {
    const std::optional<NumberedName> name = split_numbered_name(text);
    if (!name) return text;
    std::set<std::string>& numbers = numbers_[name->head];
    numbers.insert(name->number);
    return numbers.size() == 1 ? name->head + name->tail : text;
  }

  std::map<std::string, std::set<std::string>> numbers_;  // by the head of a name
  std::set<const sim::ArrowLabel::Piece*> found_;
};

}  // namespace

std::vector<std::string> labels_of(const sim::Timeline& timeline, const Contents& contents, const sim::Narration& narration) {
  std::vector<std::string> out(timeline.messages.size());
  Labeller labeller;
  for (int pass = 0; pass < 2; ++pass) {
    for (std::size_t i = 0; i < out.size(); ++i) {
      const auto form = narration.labels.find(timeline.text(timeline.messages[i].type));
      if (form != narration.labels.end()) out[i] = labeller.label(form->second, contents.fields_of(timeline.messages[i]));
    }
  }
  return out;
}

}  // namespace viz
