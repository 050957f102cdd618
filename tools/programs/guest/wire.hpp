// Described values as bytes, and frames of them on a socket. Both sides are of one build, so the bytes are no format.
#pragma once

#include <cassert>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim::guest::wire {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

template <class T>
void put(std::string& bytes, const T& value) {
  if constexpr (std::is_same_v<T, std::string>) {
    put(bytes, value.size());
    bytes += value;
  } else if constexpr (is_a<T, std::vector>) {
    put(bytes, value.size());
    for (const auto& element : value) put(bytes, element);
  } else if constexpr (is_a<T, std::optional>) {
    put(bytes, value.has_value());
    if (value) put(bytes, *value);
  } else if constexpr (is_a<T, std::variant>) {
    put(bytes, static_cast<std::uint8_t>(value.index()));
    std::visit([&](const auto& held) { put(bytes, held); }, value);
  } else if constexpr (Described<T>) {
    value.fields([&](const auto&... fields) { (put(bytes, fields), ...); });
  } else {
    static_assert(std::is_integral_v<T> || std::is_enum_v<T>);
    bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
  }
}

/// Removes it from the beginning of `bytes`.
template <class T>
T take(std::string_view& bytes);

template <class Variant, std::size_t Index = 0>
Variant take_alternative(std::string_view& bytes, std::size_t index) {
  if constexpr (Index + 1 < std::variant_size_v<Variant>) {
    if (index != Index) return take_alternative<Variant, Index + 1>(bytes, index);
  }
  return take<std::variant_alternative_t<Index, Variant>>(bytes);
}

template <class T>
T take(std::string_view& bytes) {
  T value{};
  if constexpr (std::is_same_v<T, std::string>) {
    const auto size = take<std::size_t>(bytes);
    assert(size <= bytes.size());
    value = bytes.substr(0, size);
    bytes.remove_prefix(size);
  } else if constexpr (is_a<T, std::vector>) {
    for (auto left = take<std::size_t>(bytes); left > 0; --left) value.push_back(take<typename T::value_type>(bytes));
  } else if constexpr (is_a<T, std::optional>) {
    if (take<bool>(bytes)) value = take<typename T::value_type>(bytes);
  } else if constexpr (is_a<T, std::variant>) {
    const std::size_t index = take<std::uint8_t>(bytes);
    value = take_alternative<T>(bytes, index);
  } else if constexpr (Described<T>) {
    value.fields([&](auto&... fields) { ((fields = take<std::remove_reference_t<decltype(fields)>>(bytes)), ...); });
  } else {
    assert(bytes.size() >= sizeof value);
    std::memcpy(&value, bytes.data(), sizeof value);
    bytes.remove_prefix(sizeof value);
  }
  return value;
}

template <class T>
std::string encode(const T& value) {
  std::string bytes;
  bytes.reserve(256);  // most values fit
  put(bytes, value);
  return bytes;
}

template <class T>
T decode(std::string_view bytes) {
  return take<T>(bytes);
}

/// A request or an answer. False, or nothing: the other side has gone.
bool send_frame(int socket, std::string_view bytes);
std::optional<std::string> receive_frame(int socket);

}  // namespace sim::guest::wire
