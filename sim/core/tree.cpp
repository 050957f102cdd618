#include "sim/core/tree.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace sim::tree {

namespace {

std::string_view take_step(std::string_view& path) {
  const std::string_view step = path.substr(0, path.find('/'));
  path.remove_prefix(std::min(step.size() + 1, path.size()));
  return step;
}

const Value* item_of(const Value& list, std::string_view step) {
  std::size_t i = 0;
  const auto parsed = std::from_chars(step.data(), step.data() + step.size(), i);
  const bool whole = parsed.ec == std::errc() && parsed.ptr == step.data() + step.size();
  return whole && list.list() != nullptr && i < list.list()->size() ? &(*list.list())[i] : nullptr;
}

/// Appends one line. False: it has become longer than `most`.
bool append_flat(std::string& out, const Value& value, std::size_t most) {
  if (value.list() == nullptr && value.map() == nullptr) return (out += value.to_json()).size() <= most;
  out += value.list() != nullptr ? '[' : '{';
  const char* comma = "";
  for (const Value& item : items(value)) {
    if (!append_flat(out += std::exchange(comma, ", "), item, most)) return false;
  }
  for (const auto& [key, member] : members(value)) {
    append_json_string(out += std::exchange(comma, ", "), key);
    if (!append_flat(out += ": ", member, most)) return false;
  }
  return (out += value.list() != nullptr ? ']' : '}').size() <= most;
}

void append_pretty(std::string& out, const Value& value, std::size_t indent) {
  constexpr std::size_t kWidth = 130;
  const std::size_t begin = out.size();
  const bool empty = items(value).empty() && members(value).empty();
  if (append_flat(out, value, out.rfind('\n') + 1 + kWidth) || empty) return;
  out.resize(begin);
  out += value.list() != nullptr ? '[' : '{';
  const char* comma = "\n";
  for (const Value& item : items(value))
    append_pretty(out.append(std::exchange(comma, ",\n")).append(indent + 2, ' '), item, indent + 2);
  for (const auto& [key, member] : members(value)) {
    append_json_string(out.append(std::exchange(comma, ",\n")).append(indent + 2, ' '), key);
    append_pretty(out += ": ", member, indent + 2);
  }
  out.append("\n").append(indent, ' ') += value.list() != nullptr ? ']' : '}';
}

}  // namespace

const Value& at(const Value& root, std::string_view path) {
  static const Value nil;
  const Value* here = &root;
  while (here != nullptr && !path.empty()) {
    const std::string_view step = take_step(path);
    here = here->list() != nullptr ? item_of(*here, step) : here->find(step);
  }
  return here == nullptr ? nil : *here;
}

bool has(const Value& root, std::string_view path) { return !at(root, path).is_nil(); }

std::string text(const Value& root, std::string_view path, std::string_view otherwise) {
  const std::string* found = at(root, path).text();
  return found == nullptr ? std::string(otherwise) : *found;
}

std::int64_t integer(const Value& root, std::string_view path, std::int64_t otherwise) {
  const std::int64_t* found = at(root, path).integer();
  return found == nullptr ? otherwise : *found;
}

bool flag(const Value& root, std::string_view path, bool otherwise) {
  const bool* found = at(root, path).boolean();
  return found == nullptr ? otherwise : *found;
}

const Value::List& items(const Value& root, std::string_view path) {
  static const Value::List none;
  const Value::List* found = at(root, path).list();
  return found == nullptr ? none : *found;
}

const Value::Map& members(const Value& root, std::string_view path) {
  static const Value::Map none;
  const Value::Map* found = at(root, path).map();
  return found == nullptr ? none : *found;
}

// Value offers only constant access. The casts below are sound, since each begins at a value that is not constant.

Value& slot(Value& map, std::string_view key) {
  if (const Value* found = map.find(key)) return const_cast<Value&>(*found);
  return map_at(map).emplace_back(std::string(key), Value()).second;
}

Value& reach(Value& root, std::string_view path) {
  Value* here = &root;
  while (!path.empty()) {
    const std::string_view step = take_step(path);
    const Value* item = item_of(*here, step);
    here = item != nullptr ? const_cast<Value*>(item) : &slot(*here, step);
  }
  return *here;
}

Value::List& list_at(Value& root, std::string_view path) {
  Value& here = reach(root, path);
  if (here.list() == nullptr) here = Value::List();
  return const_cast<Value::List&>(*here.list());
}

Value::Map& map_at(Value& root, std::string_view path) {
  Value& here = reach(root, path);
  if (here.map() == nullptr) here = Value::Map();
  return const_cast<Value::Map&>(*here.map());
}

void put(Value& root, std::string_view path, Value value) { reach(root, path) = std::move(value); }

void append(Value& root, std::string_view path, Value value) { list_at(root, path).push_back(std::move(value)); }

void erase(Value& root, std::string_view path) {
  const std::size_t key = path.rfind('/') + 1;
  if (at(root, path.substr(0, key)).map() == nullptr) return;
  std::erase_if(map_at(root, path.substr(0, key)), [&](const auto& member) { return member.first == path.substr(key); });
}

void merge(Value& into, const Value& over) {
  if (into.map() == nullptr || over.map() == nullptr) {
    into = over;
    return;
  }
  for (const auto& [key, member] : *over.map()) merge(slot(into, key), member);
}

std::string pretty(const Value& value) {
  std::string out;
  append_pretty(out, value, 0);
  return out + "\n";
}

}  // namespace sim::tree
