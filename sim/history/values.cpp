#include "sim/history/values.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/consistency/linearizability_table.hpp"

namespace sim::check {

Value with_sorted_members(const Value& value) {
  if (value.list() != nullptr) {
    Value::List out;
    for (const Value& item : *value.list()) out.push_back(with_sorted_members(item));
    return Value(std::move(out));
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  for (const auto& [name, held] : *value.map()) out.emplace_back(name, with_sorted_members(held));
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  return Value(std::move(out));
}

bool has_unsorted_members(const Value& value) {
  if (const Value::List* list = value.list()) return std::any_of(list->begin(), list->end(), has_unsorted_members);
  const Value::Map* map = value.map();
  if (map == nullptr) return false;
  return !std::is_sorted(map->begin(), map->end(), [](const auto& a, const auto& b) { return a.first < b.first; }) ||
         std::any_of(map->begin(), map->end(), [](const auto& member) { return has_unsorted_members(member.second); });
}

Value sorted_elements(const Value::List& elements) {
  std::vector<std::int64_t> numbers;
  std::vector<std::pair<std::string, const Value*>> others;
  for (const Value& element : elements) {
    if (const std::int64_t* number = element.integer()) {
      numbers.push_back(*number);
    } else {
      others.emplace_back(with_sorted_members(element).to_json(), &element);
    }
  }
  std::sort(numbers.begin(), numbers.end());
  std::sort(others.begin(), others.end());
  Value::List out;
  out.reserve(elements.size());
  for (const std::int64_t number : numbers) out.emplace_back(number);
  for (const auto& other : others) out.push_back(*other.second);
  return Value(std::move(out));
}

std::uint64_t digest_of_value(const Value& value) {
  if (const std::int64_t* number = value.integer()) return mix(static_cast<std::uint64_t>(*number) ^ 0x9E3779B97F4A7C15U);
  if (const std::string* text = value.text()) return mix(hash_text(*text) + 1);
  if (value.list() == nullptr) return mix(hash_text(value.to_json()) + 2);
  std::uint64_t out = 3;
  for (const Value& item : *value.list()) out = mix(mix(out) + digest_of_value(item));
  return out;
}

std::string_view head_of(const Value& step) {
  const Value::List* parts = step.list();
  const std::string* head = parts == nullptr || parts->empty() ? nullptr : parts->front().text();
  return head == nullptr ? std::string_view() : std::string_view(*head);
}

const Value::List* accesses_in(const Value& value) {
  const Value::List* steps = value.list();
  return steps != nullptr && !steps->empty() && is_access(head_of(steps->front())) ? steps : nullptr;
}

const Value::List* pair_of(const Value& value) {
  const Value::List* pair = value.list();
  return pair != nullptr && pair->size() == 2 ? pair : nullptr;
}

}  // namespace sim::check
