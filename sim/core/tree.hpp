// Tree: reads and changes a Value by paths such as "spec/containers/0/name". A key that has a slash needs Value::find() and slot().
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/core/value.hpp"

namespace sim::tree {

/// Nil if there is no such member. The empty path is the value itself.
const Value& at(const Value& root, std::string_view path);
bool has(const Value& root, std::string_view path);

/// Each gives `otherwise`, or nothing, if the member is absent or of another type.
std::string text(const Value& root, std::string_view path, std::string_view otherwise = {});
std::int64_t integer(const Value& root, std::string_view path, std::int64_t otherwise = 0);
bool flag(const Value& root, std::string_view path, bool otherwise = false);
const Value::List& items(const Value& root, std::string_view path = {});
const Value::Map& members(const Value& root, std::string_view path = {});

/// The member of that name, which is added if it is absent. A value that is no map becomes one.
Value& slot(Value& map, std::string_view key);
/// The same for each step of a path. A step that is an index of a list enters the list.
Value& reach(Value& root, std::string_view path);
/// The list or the map there, to be changed. Anything else is replaced by an empty one.
Value::List& list_at(Value& root, std::string_view path = {});
Value::Map& map_at(Value& root, std::string_view path = {});

void put(Value& root, std::string_view path, Value value);
void append(Value& root, std::string_view path, Value value);
/// Removes a member of a map, if it is there.
void erase(Value& root, std::string_view path);
/// Lays `over` on `into`: maps are merged by key, and anything else replaces.
void merge(Value& into, const Value& over);

/// JSON for people: what fits a line stays on one.
std::string pretty(const Value& value);

}  // namespace sim::tree
