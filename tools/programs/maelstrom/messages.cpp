#include "tools/programs/maelstrom/messages.hpp"

#include <algorithm>
#include <array>

#include "sim/core/parse_json.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

constexpr std::array<std::pair<std::int64_t, std::string_view>, 11> kErrorNames{{{0, "timeout"},
                                                                                 {1, "node-not-found"},
                                                                                 {10, "not-supported"},
                                                                                 {11, "temporarily-unavailable"},
                                                                                 {12, "malformed-request"},
                                                                                 {13, "crash"},
                                                                                 {14, "abort"},
                                                                                 {20, "key-does-not-exist"},
                                                                                 {21, "key-already-exists"},
                                                                                 {22, "precondition-failed"},
                                                                                 {30, "txn-conflict"}}};

/// Readers of traces refuse more than nodes do: a key that stands twice, or a text that is no UTF-8.
bool suits_a_trace(std::string_view body) {
  if (!body.starts_with('{')) return false;
  for (const auto& [key, value] : json::members(body)) {
    if (!json::naturals(value)) continue;
    const auto offset = static_cast<std::size_t>(value.data() - body.data());
    return parse_json(std::string(body).replace(offset, value.size(), "[]")).ok();  // the long list needs no parser
  }
  return parse_json(body).ok();
}

}  // namespace

void json_into(std::string& out, const Message& message) {
  if (!suits_a_trace(message.body)) {
    out += "{\"body\":" + json::quoted(message.body) + "}";
    return;
  }
  std::string shown = "{}";
  for (const auto& [key, value] : json::members(message.body)) {
    if (key != "\"type\"" || message.type.empty()) json::append(shown, std::string(key).append(":").append(value));
  }
  out += shown;
}

Message message_of(std::string src, std::string type, std::string_view members) {
  std::string body = "{\"type\":" + json::quoted(type) + "}";
  if (!members.empty()) json::append(body, members);
  return {.type = std::move(type), .src = std::move(src), .body = std::move(body)};
}

void post(Ctx& ctx, NodeId to, Message message) {
  const Payload shared = ctx.share(std::move(message));
  ctx.send(to, shared);
  ctx.tell(Posted{to, shared});
}

std::string_view error_name(std::int64_t code) {
  const auto* const found = std::find_if(kErrorNames.begin(), kErrorNames.end(), [&](const auto& it) { return it.first == code; });
  return found == kErrorNames.end() ? "unknown" : found->second;
}

bool is_definite(std::int64_t code) {
  const std::string_view name = error_name(code);
  return name != "timeout" && name != "crash" && name != "unknown";
}

std::string clipped(std::string_view text, std::size_t most) { return guest::clipped(text, most); }

}  // namespace sim::maelstrom
