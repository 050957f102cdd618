#include "tools/programs/maelstrom/schemas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

struct AnswerForm {
  std::string_view type;
  std::string_view member{};  ///< the only one besides type, in_reply_to and msg_id
  bool map = false;
};

/// Maelstrom has no schema for init_ok and for errors.
constexpr std::array<AnswerForm, 13> kAnswerForms{{{"echo_ok", "echo"},
                                                   {"generate_ok", "id"},
                                                   {"topology_ok"},
                                                   {"broadcast_ok"},
                                                   {"add_ok"},
                                                   {"read_ok", "value"},
                                                   {"write_ok"},
                                                   {"cas_ok"},
                                                   {"txn_ok", "txn"},
                                                   {"send_ok", "offset"},
                                                   {"poll_ok", "msgs", true},
                                                   {"commit_offsets_ok"},
                                                   {"list_committed_offsets_ok", "offsets", true}}};

std::string_view without_quotes(std::string_view key) { return key.substr(1, key.size() - 2); }

/// Of any size, as in Clojure.
bool is_whole_number(std::string_view value) { return value.find_first_not_of("-0123456789") == std::string_view::npos; }

std::string no_whole_number(std::string_view key, std::string_view value) {
  return fmt::format("{} as {}, which is an integer or absent", clipped(value, 40), key);
}

}  // namespace

std::string refused_in_envelope(std::string_view line) {
  for (const auto& [key, value] : json::members(line)) {
    const std::string_view name = without_quotes(key);
    if (name == "id" && !is_whole_number(value)) return no_whole_number(key, value);
    if (name != "id" && name != "src" && name != "dest" && name != "body")
      return fmt::format("the member {} beside src, dest and body", clipped(key, 40));
  }
  return {};
}

std::string refused_in_answer(const Message& answer, bool broadcast) {
  const auto of_type = [&](const AnswerForm& it) { return it.type == answer.type; };
  const auto* const form = std::find_if(kAnswerForms.begin(), kAnswerForms.end(), of_type);
  if (form == kAnswerForms.end()) return {};
  const std::string_view own = broadcast && answer.type == "read_ok" ? "messages" : form->member;
  std::string out;
  bool answers = false;
  for (const auto& [key, value] : json::members(answer.body)) {
    const std::string_view name = without_quotes(key);
    if (name == "in_reply_to") {
      answers = is_whole_number(value);
    } else if (name == "msg_id") {
      if (!is_whole_number(value)) out = no_whole_number(key, value);
    } else if (!own.empty() && name == own) {
      if (form->map && value == "null") out = fmt::format("null as {}, which is a map even if it is empty", key);
    } else if (name != "type") {
      out = fmt::format("the member {} in {}", clipped(key, 40), answer.type);
    }
  }
  return answers ? out : "";  // a client drops anything else unread
}

std::string with_null_for(std::string_view initial, std::string_view body) {
  const std::string wanted = json::canonical(json::compact(initial).value_or("null"));
  std::string out = "{}";
  for (const auto& [key, value] : json::members(body)) {
    std::string steps = "[]";
    const bool transaction = key == "\"txn\"" && value.starts_with('[');
    for (const std::string_view step : json::elements(transaction ? value : "")) {
      const std::vector<std::string_view> parts = json::elements(step);
      const bool unwritten = parts.size() == 3 && parts[0] == "\"r\"" && json::canonical(parts[2]) == wanted;
      json::append(steps, unwritten ? fmt::format("[\"r\",{},null]", parts[1]) : std::string(step));
    }
    json::append(out, fmt::format("{}:{}", key, transaction ? std::string_view(steps) : value));
  }
  return out;
}

}  // namespace sim::maelstrom
