#include "sim/engine/pattern.hpp"

#include <algorithm>
#include <cassert>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/node/tunnel.hpp"

namespace sim {

namespace {

/// nullptr: it is no envelope.
const Payload* content_of(const Payload& what) {
  if (const auto* forwarded = what.as<detail::Forwarded>()) return &forwarded->what;
  if (const auto* intercepted = what.as<Intercepted>()) return &intercepted->what;
  if (const auto* tunnel = what.as<protocols::balancer::Tunnel>()) return &tunnel->message.what;
  const auto* segment = what.as<tcp::Segment>();
  return segment != nullptr && segment->what ? &segment->what : nullptr;
}

}  // namespace

const Payload& unwrapped(const Payload& what) {
  const Payload* content = content_of(what);
  return content == nullptr ? what : unwrapped(*content);
}

bool has_values(const PayloadPattern& pattern, std::string_view json) {
  if (pattern.values.empty()) return true;
  const Result<Value> actual = parse_json(json);
  if (!actual) return false;  // a flipped bit has left a string that is no UTF-8
  const Result<Value> wanted = parse_json(pattern.values);
  assert(wanted);
  return std::ranges::all_of(tree::members(*wanted), [&](const auto& field) {
    std::string path = field.first;
    std::ranges::replace(path, '.', '/');
    return tree::at(*actual, path) == field.second;
  });
}

bool matches(const PayloadPattern& pattern, const Payload& what, const Directory& directory) {
  const auto is_its_name = [&](const std::string& name) { return name == what.name() || name == what.type().name; };
  if (std::ranges::none_of(pattern.names, is_its_name)) {
    if (const Payload* content = content_of(what)) return matches(pattern, *content, directory);
    if (!pattern.names.empty()) return false;
  }
  if (pattern.values.empty()) return true;
  std::string json;
  what.json(json);
  name_nodes(json, directory.node_names);
  return has_values(pattern, json);
}

std::string pattern_text(const PayloadPattern& pattern, std::string_view noun) {
  std::string out;
  for (const std::string& name : pattern.names) out.append(out.empty() ? "" : " or ").append(name);
  if (out.empty()) out = noun;
  if (!pattern.values.empty()) out += " " + pattern.values;
  return out;
}

std::string cue_text(const Cue& cue) {
  if (cue.kind == CueKind::starts) return enum_name(cue.kind);
  return enum_name(cue.kind) + " " + pattern_text(cue.pattern);
}

std::string skip_text(const PayloadPattern& pattern) {
  return pattern.skip == 0 ? "" : " after the first " + std::to_string(pattern.skip);
}

}  // namespace sim
