#include "sim/scenario/narration.hpp"

#include <algorithm>

#include "sim/scenario/read_directed.hpp"

namespace sim {

namespace reading {

namespace {

constexpr std::size_t kMaxCaptions = 200;
constexpr std::size_t kMaxCaptionBytes = 1000;
constexpr std::size_t kMaxLabelBytes = 200;

Time read_moment(const Object& object, std::string_view key) {
  Duration since_start{};
  object.read(key, since_start);
  return Time{} + since_start;
}

Caption read_caption(const Object& object, const Scenario& scenario) {
  Caption out;
  object.read("text", out.text);
  if (out.text.empty() && object.find("text") != nullptr) object.wrong("text", "it is empty");
  if (out.text.size() > kMaxCaptionBytes) object.wrong("text", "expected at most " + std::to_string(kMaxCaptionBytes) + " bytes");
  out.at = read_moment(object, "at");
  if (object.find("from") != nullptr) out.from = read_moment(object, "from");

  if (object.find("when") != nullptr) {
    out.cue = read_observed_cue(object, scenario);
  } else if (object.lacks("at") && object.lacks("when")) {
    object.errors().push_back({object.path(), R"(expected "at" with a time, or "when" with a cue)"});
  } else if (out.from > out.at && object.find("at") != nullptr) {
    object.wrong("from", R"(the span of a caption ends at its moment, so expected a time before "at")");
  }
  return out;
}

std::vector<Caption> read_captions(const Object& document, const Scenario& scenario) {
  const Value* given = document.find("captions");
  if (given == nullptr) return {};
  if (given->list() == nullptr || given->list()->size() > kMaxCaptions) {
    document.wrong("captions", "expected a list of at most " + std::to_string(kMaxCaptions) +
                                   R"( captions, such as {"at": "50ms", "text": "n1 is elected."})");
    return {};
  }
  std::vector<Caption> out;
  Time latest{};
  for (const Value& element : *given->list()) {
    const Object object(element, document.path("captions") + "/" + std::to_string(out.size()), {format::kCaption},
                        document.errors());
    out.push_back(object.valid() ? read_caption(object, scenario) : Caption{});
    if (object.find("at") == nullptr) continue;
    if (out.back().at < latest)
      object.wrong("at", "captions are in the order of time, and an earlier one is at " + to_text(latest));
    latest = std::max(latest, out.back().at);
  }
  return out;
}

/// Empty: its braces are not in pairs around a name.
std::optional<ArrowLabel> parse_arrow_label(std::string_view text) {
  ArrowLabel out;
  while (!text.empty()) {
    const std::size_t open = text.find_first_of("{}");
    if (open == std::string_view::npos) {
      out.pieces.push_back({.text = std::string(text), .field = {}});
      break;
    }
    const std::size_t close = text.find_first_of("{}", open + 1);
    if (text[open] != '{' || close == std::string_view::npos || text[close] != '}' || close == open + 1) return std::nullopt;
    out.pieces.push_back(
        {.text = std::string(text.substr(0, open)), .field = std::string(text.substr(open + 1, close - open - 1))});
    text.remove_prefix(close + 1);
  }
  return out;
}

void read_labels(const Object& document, const Scenario& scenario, Narration& out) {
  const Value* given = document.find("labels");
  if (given == nullptr) return;
  if (given->map() == nullptr)
    return document.wrong("labels", "found " + given->to_json() + R"(, expected an object such as {"Vote": "granted={granted}"})");
  for (const auto& [message, value] : *given->map()) {
    const std::string path = document.path("labels") + "/" + message;
    const bool is_short_text = value.text() != nullptr && value.text()->size() <= kMaxLabelBytes;
    const std::optional<ArrowLabel> label = is_short_text ? parse_arrow_label(*value.text()) : std::nullopt;
    if (!label) {
      document.errors().push_back({path, "found " + value.to_json() + ", expected a string of at most " +
                                             std::to_string(kMaxLabelBytes) + R"( bytes with fields in braces: "term {term}")"});
      continue;
    }
    check_one_line(*value.text(), path, document.errors());
    std::vector<std::string> fields;
    for (const ArrowLabel::Piece& piece : label->pieces) {
      if (!piece.field.empty()) fields.push_back(piece.field);
    }
    if (const auto error = check_message_fields(message, fields, scenario)) document.errors().push_back({path, error->what});
    out.labels.emplace(message, *label);
  }
}

}  // namespace

Narration read_narration(const Object& document, const Scenario& scenario) {
  Narration out;
  out.captions = read_captions(document, scenario);
  read_labels(document, scenario, out);
  return out;
}

}  // namespace reading

Narration narration_of(const Scenario& scenario) {
  reading::Errors errors;
  const reading::Object document(scenario.source, "", {format::kScenario}, errors);
  return reading::read_narration(document, scenario);
}

}  // namespace sim
