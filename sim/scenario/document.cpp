// Changes a member of a document, for `--set`.
#include <algorithm>
#include <charconv>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

namespace {

std::vector<std::string> split_path(std::string_view path) {
  const char separator = path.starts_with('/') ? '/' : '.';
  if (path.starts_with('/')) path.remove_prefix(1);
  std::vector<std::string> out;
  while (true) {
    const std::size_t end = path.find(separator);
    out.emplace_back(path.substr(0, end));
    if (end == std::string_view::npos) return out;
    path.remove_prefix(end + 1);
  }
}

/// What a path may call an entry of a list: a system or a container by its name, a group of clients by its target, an object of
/// Kubernetes by its name or as "Deployment:web". Empty: it has no name.
std::vector<std::string> names_of(const Value& entry) {
  const std::string object = tree::text(entry, "metadata/name");
  if (!object.empty()) return {object, tree::text(entry, "kind") + ":" + object};
  for (const char* key : {"name", "protocol", "target"}) {
    if (std::string name = tree::text(entry, key); !name.empty()) return {std::move(name)};
  }
  return {};
}

/// The place in a list that a step of a path means: an index, or a name that only one entry has.
Result<std::size_t> place_in(const Value::List& list, const std::string& step) {
  std::size_t index = 0;
  const auto parsed = std::from_chars(step.data(), step.data() + step.size(), index);
  if (parsed.ec == std::errc() && parsed.ptr == step.data() + step.size() && index < list.size()) return index;
  std::vector<std::string> known;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < list.size(); ++i) {
    for (std::string& name : names_of(list[i])) {
      if (name == step) places.push_back(i);
      known.push_back(std::move(name));
    }
  }
  if (places.size() == 1) return places.front();
  if (!places.empty()) {
    return Error{"", "the entries " + std::to_string(places[0]) + " and " + std::to_string(places[1]) + " are both called \"" +
                         step + "\": use an index"};
  }
  const bool numeric = step.find_first_not_of("-0123456789") == std::string::npos;
  if (!numeric && !known.empty()) return Error{"", "no entry is called \"" + step + "\", " + expected_one_of(step, known)};
  return Error{"", "found \"" + step + "\", expected an index below " + std::to_string(list.size())};
}

/// Replaces the member at `path`. Only the last step of the path may name a new member.
std::optional<Error> replace(Value& at, std::span<const std::string> path, const Value& value, const std::string& walked) {
  if (path.empty()) {
    at = value;
    return std::nullopt;
  }
  const std::string here = walked + "/" + path.front();
  if (const Value::List* list = at.list(); list != nullptr) {
    const Result<std::size_t> place = place_in(*list, path.front());
    if (!place) return Error{here, place.error().what};
    Value::List changed = *list;
    if (auto error = replace(changed[*place], path.subspan(1), value, here)) return error;
    at = Value(std::move(changed));
    return std::nullopt;
  }
  if (at.map() == nullptr && !at.is_nil()) return Error{here, "found " + at.to_json() + " above it, which has no members"};
  Value::Map changed = at.is_nil() ? Value::Map() : *at.map();
  auto member = std::find_if(changed.begin(), changed.end(), [&](const auto& m) { return m.first == path.front(); });
  if (member == changed.end()) member = changed.insert(changed.end(), {path.front(), Value()});
  if (auto error = replace(member->second, path.subspan(1), value, here)) return error;
  at = Value(std::move(changed));
  return std::nullopt;
}

}  // namespace

std::optional<Error> set_member(Value& document, std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return Error{"", "found \"" + std::string(assignment) + "\", expected PATH=VALUE, as in systems.0.nodes=7"};
  }
  // A bundle could not keep such bytes, and would hold another scenario.
  if (exports::valid(assignment) != assignment) return Error{"", "found bytes that are not UTF-8"};
  constexpr std::size_t deepest = 200;  // as in a file
  const std::vector<std::string> path = split_path(assignment.substr(0, equals));
  if (path.size() > deepest) return Error{"", "the path is deeper than " + std::to_string(deepest) + " levels"};
  const std::string_view text = assignment.substr(equals + 1);
  // In any other value, "#" and "//" belong to a text.
  auto parsed = text.starts_with('{') || text.starts_with('[') ? parse_lenient_json(text) : parse_json(text);
  return replace(document, path, parsed ? *parsed : Value(text), "");
}

}  // namespace sim
