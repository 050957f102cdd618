#include "sim/shrink/document.hpp"

#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

const Value* at(const Value& document, std::string_view path) {
  const Value* out = &document;
  while (out != nullptr && !path.empty()) {
    const std::size_t end = std::min(path.find('.'), path.size());
    const std::string_view key = path.substr(0, end);
    path.remove_prefix(std::min(end + 1, path.size()));
    if (const Value::List* list = out->list()) {
      std::size_t i = 0;
      for (const char c : key) i = 10 * i + static_cast<std::size_t>(c - '0');
      out = i < list->size() ? &(*list)[i] : nullptr;
    } else {
      out = out->find(key);
    }
  }
  return out;
}

std::optional<Duration> time_of(const Value* value) {
  if (value == nullptr || value->text() == nullptr) return std::nullopt;
  const auto time = parse_duration(*value->text());
  return time ? std::optional(*time) : std::nullopt;
}

std::size_t length_at(const Value& document, std::string_view path) {
  const Value* found = at(document, path);
  return found == nullptr || found->list() == nullptr ? 0 : found->list()->size();
}

Value with(Value document, const std::string& path, const Value& value) {
  const auto wrong = set_member(document, path + "=" + value.to_json());
  return wrong ? Value() : document;
}

Value without(Value document, std::string_view path) {
  const Value* gone = at(document, path);
  if (gone == nullptr) return document;
  const std::size_t dot = path.rfind('.');
  const std::string above(dot == std::string_view::npos ? "" : path.substr(0, dot));
  const Value& holder = *at(document, above);
  Value rest;
  if (holder.list() != nullptr) {
    Value::List list = *holder.list();
    list.erase(list.begin() + (gone - holder.list()->data()));
    rest = std::move(list);
  } else {
    Value::Map map = *holder.map();
    std::erase_if(map, [&](const auto& member) { return member.first == path.substr(dot + 1); });
    rest = std::move(map);
  }
  return above.empty() ? rest : with(std::move(document), above, rest);
}

Value with_setting(Value document, const std::string& path, const Value& value) {
  const std::string group = path.substr(0, path.rfind('.'));
  if (at(document, group) == nullptr) document = with(std::move(document), group, Value(Value::Map{}));
  return with(std::move(document), path, value);
}

Value lasting(const Value& document, Duration duration, Duration quiet) {
  return with(with(document, "quiet", Value(to_text(quiet))), "duration", Value(to_text(duration)));
}

}  // namespace sim
