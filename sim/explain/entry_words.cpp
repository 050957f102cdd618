#include "sim/explain/entry_words.hpp"

#include <algorithm>

#include "sim/check/log_line.hpp"
#include "sim/core/ascii.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"

namespace sim::story {

namespace {

class EntryWriter {
 public:
  EntryWriter(const Timeline& timeline, const Entry& entry, std::string_view fields, const FieldWords& field_words,
              std::size_t max_bytes)
      : timeline_(timeline), entry_(entry), fields_(fields), field_words_(field_words), max_bytes_(max_bytes) {}

  std::string words() const {
    switch (entry_.kind) {
      case EntryKind::message: return delivery(timeline_.messages[entry_.item]);
      case EntryKind::timer: return with_fields("timer " + type_of(timeline_, entry_), " ");
      case EntryKind::start: return "starts";
      case EntryKind::fault: return timeline_.fault_events[entry_.item].text;
      case EntryKind::disk_loss: return disk_loss();
      case EntryKind::log: return log_line(timeline_.asides[entry_.item]);
      case EntryKind::role: return new_role(timeline_.roles[entry_.item]);
      case EntryKind::response: return call(timeline_.operations[entry_.item]) + result(timeline_.operations[entry_.item]);
      case EntryKind::invocation: return "begins: " + call(timeline_.operations[entry_.item]);
      case EntryKind::lost: break;
    }
    return loss(timeline_.messages[entry_.item]);
  }

 private:
  std::string with_fields(const std::string& lead, std::string_view separator) const {
    const Result<Value> fields = parse_json(exports::valid(fields_));
    if (!fields) return lead;
    const std::size_t used = lead.size() + separator.size();
    const std::string text = field_words_.text(type_of(timeline_, entry_), *fields, max_bytes_ - std::min(max_bytes_, used));
    return text.empty() ? lead : lead + std::string(separator) + text;
  }

  std::string delivery(const Timeline::Message& message) const {
    // So late a message is a surprise, whatever has delayed it. The usual flight may be that within a host.
    const Duration surprising = std::max<Duration>(timeline_.usual_flight, 2_ms) * 10;
    const Duration took = message.ended - message.sent;
    std::string sender = message.from == message.to ? "itself" : timeline_.nodes[message.from].name;
    if (message.again) sender += ", a duplicate";
    if (message.from != message.to && (message.late || took > surprising) && took >= 1_ms)
      sender += ", " + to_text(took / 1'000'000 * 1'000'000) + " late";
    return with_fields("from " + sender + ": " + timeline_.name_of(message), " ");
  }

  std::string loss(const Timeline::Message& message) const {
    const std::string& receiver = timeline_.nodes[message.to].name;
    const std::string_view label = timeline_.label_of(message);
    std::string lead = "its " + (label.empty() ? timeline_.text(message.type) : "packet") + " to " + receiver + " is lost";
    if (message.fate == MessageFate::cut) lead += " (cut off)";
    if (message.fate == MessageFate::omitted) lead += " (omitted)";
    if (message.fate == MessageFate::corrupt) lead += " (corrupt)";
    if (message.fate == MessageFate::down) lead += label.empty() ? " (" + receiver + " is down)" : " (nobody takes it)";
    return label.empty() ? with_fields(lead, ": ") : lead + ": " + std::string(label);
  }

  std::string disk_loss() const {
    constexpr std::size_t kMaxShown = 3;
    const std::size_t max_shown = max_bytes_ == kWhole ? SIZE_MAX : kMaxShown;
    std::string text(note_prefix(timeline_.losses[entry_.item].cause));
    std::size_t count = 0;
    for (std::size_t i = entry_.item; i < timeline_.losses.size() && timeline_.losses[i].event == entry_.event; ++i, ++count) {
      if (count < max_shown) text += (count == 0 ? "" : ", ") + timeline_.losses[i].what;
    }
    return count > max_shown ? text + ", and " + std::to_string(count - max_shown) + " more" : text;
  }

  std::string log_line(const Timeline::Aside& aside) const {
    if (aside.kind == RecordKind::exit) return "ends: " + aside.text;
    if (!timeline_.nodes[aside.node].has_packets) return aside.text;
    if (max_bytes_ == kWhole) return "log: " + aside.text;
    if (aside.text.starts_with(' ') || aside.text.starts_with('\t')) return "log:   " + std::string(scan::trimmed(aside.text));
    const verdicts::LogLine line = verdicts::read_log_line(aside.text);
    constexpr std::size_t kMinPrefixBytes = 5;  // less is neither a time nor a level, as in "1 failed"
    if (line.message.empty() || line.message.size() + kMinPrefixBytes > aside.text.size()) return "log: " + aside.text;
    const bool says_so = scan::contains_any(ascii::to_lower(line.message), {"error", "fatal", "panic", "exception"});
    const bool needs_level = line.level >= verdicts::LogLine::Level::error && !says_so;
    return (needs_level ? "log: error: " : "log: ") + line.message;
  }

  std::string new_role(const Timeline::Role& role) const {
    const std::string& epoch = timeline_.nodes[role.node].epoch;
    const std::string text = "is " + timeline_.text(role.role) + " now";
    return epoch.empty() ? text : text + " (" + epoch + " " + std::to_string(role.epoch) + ")";
  }

  static bool is_of_store(const Timeline::Operation& operation) { return operation.input.starts_with("key "); }

  std::string value_text(const std::string& text) const {
    const Result<Value> value = parse_json(exports::valid(text));
    return value ? field_words_.value_text(*value, max_bytes_ == kWhole ? kWhole : max_bytes_ / 2) : text;
  }

  // In the words of the violations.
  std::string call(const Timeline::Operation& operation) const {
    std::string function = operation.function;
    if (is_of_store(operation) && function == "read") function = "get";
    if (is_of_store(operation) && function == "write") function = "put";
    if (is_of_store(operation) && function == "erase") function = "delete";
    return operation.input.empty() || operation.input == "null" ? function : function + " " + value_text(operation.input);
  }

  std::string result(const Timeline::Operation& operation) const {
    const bool has_output = !operation.output.empty() && operation.output != "null";
    const std::string reason = has_output ? ": " + value_text(operation.output) : "";
    if (operation.outcome == "fail") return " fails" + reason;
    if (operation.outcome == "info") return " has an unknown outcome" + reason;
    if (is_of_store(operation) && operation.function == "read") {
      if (!has_output) return operation.found ? " returns \"\"" : " returns no value";
      return " returns " + operation.output;
    }
    if (is_of_store(operation) && operation.function == "cas" && !operation.found) return " finds another value";
    return has_output && operation.output != operation.input ? " returns " + value_text(operation.output) : " succeeds";
  }

  const Timeline& timeline_;
  const Entry& entry_;
  std::string_view fields_;
  const FieldWords& field_words_;
  std::size_t max_bytes_;
};

}  // namespace

std::string words_of(const Timeline& timeline, const Entry& entry, std::string_view fields, const FieldWords& field_words,
                     std::size_t max_bytes) {
  std::string words = exports::valid(EntryWriter(timeline, entry, fields, field_words, max_bytes).words());
  // A user's text must not begin a line of its own.
  std::ranges::replace_if(
      words, [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
  return words;
}

const std::string& type_of(const Timeline& timeline, const Entry& entry) {
  const Timeline::Message* message = message_of(timeline, entry);
  return timeline.text(message != nullptr ? message->type : timeline.event(entry.event).type);
}

}  // namespace sim::story
