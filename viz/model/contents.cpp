#include "viz/model/contents.hpp"

#include <algorithm>
#include <set>

#include "sim/core/parse_json.hpp"

namespace viz {

bool Subject::has(std::uint32_t event) const { return std::binary_search(events.begin(), events.end(), event); }

bool Subject::has(const sim::Timeline::Message& message) const {
  if (message.event != 0) return has(message.event);
  return std::binary_search(lost.begin(), lost.end(), MessageKey{.from = message.from, .number = message.number});
}

bool Subject::has(const sim::Timeline& timeline, const sim::Timeline::Operation& operation) const {
  if (has(operation.end_event)) return true;
  auto message = std::ranges::partition_point(timeline.messages, [&](const auto& one) { return one.sent < operation.begin; });
  for (; message != timeline.messages.end() && message->sent == operation.begin; ++message) {
    if (message->cause == operation.begin_event && has(*message)) return true;
  }
  return false;
}

const Subject::Phase* Subject::phase_at(std::uint32_t node, std::uint32_t event) const {
  const auto found =
      std::find_if(phases.rbegin(), phases.rend(), [&](const Phase& phase) { return phase.node == node && phase.event <= event; });
  return found == phases.rend() ? nullptr : &*found;
}

std::string_view Contents::fields_of(std::uint32_t event) const {
  return event == 0 || event > event_fields.size() ? std::string_view() : event_fields[event - 1];
}

std::string_view Contents::fields_of(const sim::Timeline::Message& message) const {
  if (message.event != 0) return fields_of(message.event);
  const auto found = lost_fields.find({.from = message.from, .number = message.number});
  return found == lost_fields.end() ? std::string_view() : found->second;
}

const Subject* Contents::subject_named(std::string_view name) const {
  for (const Subject& subject : subjects) {
    const std::string_view whole = subject.name;
    if (whole == name || whole.substr(whole.find(' ') + 1) == name) return &subject;
  }
  return nullptr;
}

namespace {

struct CaptionField {
  std::string name;
  std::string value;
};

/// Appends the short values within `value`. Lists are left out, and so is what only pairs an answer with its request.
void add_caption_fields(const std::string& name, const sim::Value& value, std::vector<CaptionField>& out) {
  const std::size_t max_length = value.integer() != nullptr ? 5 : 12;  // a longer number is an id or a checksum
  if (name == "id" || name == "session" || name == "sequence" || name == "from" || value.list() != nullptr || value.is_nil())
    return;
  if (value.map() != nullptr) {
    for (const auto& [key, member] : *value.map()) add_caption_fields(key, member, out);
    return;
  }
  std::string text = value.text() != nullptr ? *value.text() : value.to_json();
  if (!text.empty() && text.size() <= max_length) out.push_back({.name = name, .value = std::move(text)});
}

}  // namespace

std::vector<std::string> captions_of(const sim::Timeline& timeline, const Contents& contents) {
  std::vector<std::vector<CaptionField>> fields(timeline.messages.size());
  std::map<std::pair<std::uint16_t, std::string>, std::set<std::string>> values;  // by type and field
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const auto parsed = sim::parse_json(contents.fields_of(timeline.messages[i]));
    if (parsed.ok()) add_caption_fields("", *parsed, fields[i]);
    for (const CaptionField& field : fields[i]) values[{timeline.messages[i].type, field.name}].insert(field.value);
  }
  std::vector<std::string> out(fields.size());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    std::erase_if(fields[i], [&](const CaptionField& field) { return values[{timeline.messages[i].type, field.name}].size() < 2; });
    // A client's bar says what it asks for.
    const bool of_client = timeline.nodes[timeline.messages[i].from].system == "clients";
    if (!fields[i].empty() && !of_client) out[i] = fields[i].front().name + "=" + fields[i].front().value;
  }
  return out;
}

}  // namespace viz
