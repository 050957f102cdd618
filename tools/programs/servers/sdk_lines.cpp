#include "tools/programs/servers/sdk_lines.hpp"

#include <algorithm>
#include <array>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"

namespace sim::servers::sdk {

namespace {

constexpr std::size_t kMaxShownBytes = 1000;

/// A report has one line for each fact.
std::string as_one_line(std::string text) {
  if (text.size() > kMaxShownBytes) text.replace(kMaxShownBytes, std::string::npos, "...");
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  return exports::valid(text);
}

/// Python's `json` writes these floats, which JSON lacks.
std::string with_quoted_specials(std::string_view json) {
  constexpr std::array<std::string_view, 3> kSpecials{"NaN", "Infinity", "-Infinity"};
  std::string out;
  bool is_in_string = false;
  while (!json.empty()) {
    const auto* special = std::ranges::find_if(kSpecials, [&](std::string_view word) { return json.starts_with(word); });
    if (!is_in_string && special != kSpecials.end()) {
      out.append("\"").append(*special).append("\"");
      json.remove_prefix(special->size());
      continue;
    }
    const std::string_view next = json.substr(0, json.front() == '\\' ? 2 : 1);
    if (next == "\"") is_in_string = !is_in_string;
    out += next;
    json.remove_prefix(next.size());
  }
  return out;
}

std::string message_of(const Value& assertion, const std::string& name) {
  const bool is_unreachable = tree::text(assertion, "assert_type") == "reachability";
  std::string message = (is_unreachable ? "has reached the unreachable \"" : "has failed the assertion \"") + name + '"';
  if (const std::string file = tree::text(assertion, "location/file"); !file.empty())
    message += " at " + as_one_line(file) + ":" + std::to_string(tree::integer(assertion, "location/begin_line"));
  if (const Value& details = tree::at(assertion, "details"); !details.is_nil() && details != Value(Value::Map{}))
    message += "; details: " + as_one_line(details.to_json());
  return message;
}

Line read_assertion(const Value& assertion) {
  const std::string name = as_one_line(tree::text(assertion, "message", tree::text(assertion, "id")));
  const std::string type = tree::text(assertion, "assert_type");
  const bool is_reachability = type == "reachability";
  if (name.empty()) return Malformed{R"(an assertion without "message")"};
  if (type != "always" && type != "sometimes" && !is_reachability)
    return Malformed{R"(an assertion whose "assert_type" is not "always", "sometimes" or "reachability")"};
  const bool is_hit = tree::flag(assertion, "hit");
  for (const char* flag : {"hit", is_reachability ? "must_hit" : is_hit ? "condition" : "hit"}) {
    if (tree::at(assertion, flag).boolean() == nullptr)
      return Malformed{std::string("an assertion without a boolean \"") + flag + '"'};
  }
  const bool must_hit = tree::flag(assertion, "must_hit", true);
  const bool is_sometimes = type == "sometimes" || (is_reachability && must_hit);
  // Unreachable and AlwaysOrUnreachable hold as long as nobody comes by.
  if (!is_hit)
    return check::programs::Assertion{
        .name = name, .is_sometimes = is_sometimes, .is_evaluated = !is_sometimes && !must_hit, .condition = true};
  return check::programs::Assertion{.name = name,
                                    .is_sometimes = is_sometimes,
                                    .is_evaluated = true,
                                    .condition = is_reachability ? must_hit : tree::flag(assertion, "condition"),
                                    .message = message_of(assertion, name)};
}

}  // namespace

Line read_line(std::string_view text) {
  if (text.size() > kMaxLineBytes) return Malformed{"a line of more than 1 MiB"};
  if (text.find_first_not_of(" \t\r") == std::string_view::npos) return Information{};
  const auto line = parse_json(with_quoted_specials(exports::valid(text)));
  if (!line || line->map() == nullptr) return Malformed{"a line that is no JSON object"};
  if (const Value* assertion = line->find("antithesis_assert")) return read_assertion(*assertion);
  if (tree::text(*line, "antithesis_setup/status") == "complete") return SetupComplete{};
  return Information{};
}

}  // namespace sim::servers::sdk
