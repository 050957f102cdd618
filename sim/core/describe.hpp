// Description: one line per struct gives ==, hash, JSON, configuration and the viewer's diff.
//
//   struct Vote { std::uint64_t term = 0; bool granted = false; SIM_DESCRIBE(Vote, term, granted) };
//
// These types can be described: integers, bool, enums, strings, Duration, Time, Ratio, optional, variant, vector, array, map,
// set, pair, and described structs. A double, a pointer or an unordered container does not compile, because its bits may differ
// between machines. A struct with a missing field does not compile either.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/core/ids.hpp"
#include "sim/core/ratio.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

// SIM_EACH_FIELD(check, Type, a, b, ...) expands to check(Type, a) check(Type, b) ..., for up to 80 fields.
#define SIM_EACH_FIELD(check, Type, ...) __VA_OPT__(SIM_SCAN_64(SIM_NEXT_FIELD(check, Type, __VA_ARGS__)))
#define SIM_NEXT_FIELD(check, Type, field, ...) \
  check(Type, field) __VA_OPT__(SIM_NEXT_FIELD_LATER SIM_PARENTHESES(check, Type, __VA_ARGS__))
#define SIM_NEXT_FIELD_LATER() SIM_NEXT_FIELD
#define SIM_PARENTHESES ()
#define SIM_SCAN_64(...) SIM_SCAN_16(SIM_SCAN_16(SIM_SCAN_16(SIM_SCAN_16(__VA_ARGS__))))
#define SIM_SCAN_16(...) SIM_SCAN_4(SIM_SCAN_4(SIM_SCAN_4(SIM_SCAN_4(__VA_ARGS__))))
#define SIM_SCAN_4(...) SIM_SCAN_1(SIM_SCAN_1(SIM_SCAN_1(SIM_SCAN_1(__VA_ARGS__))))
#define SIM_SCAN_1(...) __VA_ARGS__
#define SIM_CHECK_FIELD(Type, field)                                                                                        \
  static_assert(::sim::detail::exact<std::remove_cvref_t<decltype(field)>>,                                                 \
                #Type "::" #field                                                                                           \
                      " is a float, a double, a pointer or an unordered container, or holds one: those differ from one "    \
                      "machine to the next. Use an integer, sim::Ratio, sim::Duration, sim::NodeId, std::map or std::set. " \
                      "For a library's handle, use sim::Replayed (docs/guides/own-library.md)");

/// Describes a struct by all its fields, in the order of declaration. `fields(f)` calls f(field, field, ...). The friend function
/// never runs. Its structured binding compiles only if the list is complete.
///
/// Every message, timer and state of every protocol uses this macro, so compile time per field matters. Therefore it avoids
/// std::tuple, and all code that needs no type is in describe.cpp.
#define SIM_DESCRIBE(Type, ...)                                                                                        \
  static constexpr std::string_view type_name() { return #Type; }                                                      \
  static constexpr std::string_view field_list() { return #__VA_ARGS__; }                                              \
  template <class Visitor>                                                                                             \
  constexpr void fields(Visitor&& sim_visitor) const {                                                                 \
    sim_visitor(__VA_ARGS__);                                                                                          \
  }                                                                                                                    \
  template <class Visitor>                                                                                             \
  constexpr void fields(Visitor&& sim_visitor) {                                                                       \
    sim_visitor(__VA_ARGS__);                                                                                          \
  }                                                                                                                    \
  _Pragma("GCC diagnostic push") _Pragma("GCC diagnostic ignored \"-Wshadow\"") [[maybe_unused]] friend constexpr void \
  sim_every_field_is_described([[maybe_unused]] const Type& described) {                                               \
    __VA_OPT__([[maybe_unused]] const auto& [__VA_ARGS__] = described;)                                                \
    SIM_EACH_FIELD(SIM_CHECK_FIELD, Type, __VA_ARGS__)                                                                 \
  }                                                                                                                    \
  _Pragma("GCC diagnostic pop") [[maybe_unused]] friend bool operator==(const Type&, const Type&) = default;

/// Names the values of an enum class that counts from 0, in order. Texts use '-' instead of '_'. Write it next to the enum, in
/// the same namespace.
#define SIM_DESCRIBE_ENUM(Type, ...)                                 \
  [[maybe_unused]] constexpr std::string_view sim_enum_names(Type) { \
    static_assert([] {                                               \
      using enum Type;                                               \
      unsigned n = 0;                                                \
      for (const Type e : {__VA_ARGS__}) {                           \
        if (static_cast<unsigned>(e) != n++) return false;           \
      }                                                              \
      return true;                                                   \
    }());                                                            \
    return #__VA_ARGS__;                                             \
  }

namespace sim {

namespace detail {
/// False for types whose bits or order differ between machines, and for containers of such types.
template <class T>
inline constexpr bool exact = !std::is_floating_point_v<T> && !std::is_pointer_v<T>;
template <class Container>
concept Unordered = requires {
  typename Container::hasher;
};
template <template <class...> class Container, class... Held>
inline constexpr bool exact<Container<Held...>> = !Unordered<Container<Held...>> && (exact<Held> && ...);
template <class T, std::size_t N>
inline constexpr bool exact<std::array<T, N>> = exact<T>;

struct AnyVisitor {
  template <class... T>
  constexpr void operator()(const T&...) const {}
};
}  // namespace detail

/// A struct with SIM_DESCRIBE.
template <class T>
concept Described = requires(const T& t) {
  t.fields(detail::AnyVisitor{});
  { T::type_name() } -> std::same_as<std::string_view>;
  { T::field_list() } -> std::same_as<std::string_view>;
};

template <class T>
concept NamedEnum = std::is_enum_v<T> && requires(T t) {
  { sim_enum_names(t) } -> std::same_as<std::string_view>;
};

/// The n-th name of a list in the form that the macros store ("term, voted_for").
constexpr std::string_view nth_name(std::string_view list, std::size_t n) {
  while (n > 0) {
    const std::size_t comma = list.find(',');
    if (comma == std::string_view::npos) return {};
    list.remove_prefix(comma + 1);
    --n;
  }
  while (!list.empty() && (list.front() == ' ' || list.front() == '\n')) list.remove_prefix(1);
  list = list.substr(0, list.find(','));
  while (!list.empty() && list.back() == ' ') list.remove_suffix(1);
  return list;
}

namespace detail {
std::string enum_name(std::string_view list, std::size_t n);
std::vector<std::string> enum_names(std::string_view list);
}  // namespace detail

/// The name of an enum's value in texts: with '-' instead of '_'.
template <NamedEnum E>
std::string enum_name(E value) {
  return detail::enum_name(sim_enum_names(value), static_cast<std::size_t>(value));
}

/// All names of an enum, in order.
template <NamedEnum E>
std::vector<std::string> enum_names() {
  return detail::enum_names(sim_enum_names(E{}));
}

// ---- hash ----------------------------------------------------------------------------------------------------------

template <class T>
requires(std::integral<T> || std::is_enum_v<T>) constexpr void hash_into(Digest& d, T value) {
  d.add(static_cast<std::uint64_t>(value));
}
constexpr void hash_into(Digest& d, Duration v) { d.add(static_cast<std::uint64_t>(v.ns)); }
constexpr void hash_into(Digest& d, Time v) { d.add(static_cast<std::uint64_t>(v.ns)); }
constexpr void hash_into(Digest& d, Ratio v) { d.add(v.billionths); }
inline void hash_into(Digest& d, const std::string& v) { d.add(v); }
constexpr void hash_into(Digest& d, std::monostate) { d.add(0); }

template <Described T>
constexpr void hash_into(Digest& d, const T& v);
template <class A, class B>
void hash_into(Digest& d, const std::pair<A, B>& v);
template <class T>
void hash_into(Digest& d, const std::optional<T>& v);
template <class... T>
void hash_into(Digest& d, const std::variant<T...>& v);
template <class T>
void hash_into(Digest& d, const std::vector<T>& v);
template <class T, std::size_t N>
void hash_into(Digest& d, const std::array<T, N>& v);
template <class T>
void hash_into(Digest& d, const std::set<T>& v);
template <class K, class T>
void hash_into(Digest& d, const std::map<K, T>& v);

namespace detail {
// Most fields are numbers. For them the compiler can skip the overload resolution.
template <class T>
constexpr void hash_field(Digest& d, const T& v) {
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    d.add(static_cast<std::uint64_t>(v));
  } else {
    hash_into(d, v);
  }
}
template <class Range>
void hash_range(Digest& d, const Range& range) {
  d.add(range.size());
  for (const auto& element : range) hash_into(d, element);
}
}  // namespace detail

template <class A, class B>
void hash_into(Digest& d, const std::pair<A, B>& v) {
  hash_into(d, v.first);
  hash_into(d, v.second);
}
template <class T>
void hash_into(Digest& d, const std::optional<T>& v) {
  d.add(v.has_value() ? 1 : 0);
  if (v) hash_into(d, *v);
}
template <class... T>
void hash_into(Digest& d, const std::variant<T...>& v) {
  d.add(v.index());
  std::visit([&](const auto& held) { hash_into(d, held); }, v);
}
template <class T>
void hash_into(Digest& d, const std::vector<T>& v) {
  detail::hash_range(d, v);
}
template <class T, std::size_t N>
void hash_into(Digest& d, const std::array<T, N>& v) {
  detail::hash_range(d, v);
}
template <class T>
void hash_into(Digest& d, const std::set<T>& v) {
  detail::hash_range(d, v);
}
template <class K, class T>
void hash_into(Digest& d, const std::map<K, T>& v) {
  detail::hash_range(d, v);
}
template <Described T>
constexpr void hash_into(Digest& d, const T& v) {
  static_assert(!T::field_list().empty() || std::is_empty_v<T>, "SIM_DESCRIBE must list every field");
  constexpr std::uint64_t name = digest_of_text(T::type_name());
  d.add(name);
  v.fields([&](const auto&... field) { (detail::hash_field(d, field), ...); });
}

/// A type that can be part of a message or a state.
template <class T>
concept Hashable = requires(Digest& d, const T& v) {
  hash_into(d, v);
};

/// The digest of a single value.
template <Hashable T>
constexpr std::uint64_t digest_of(const T& v) {
  Digest d;
  hash_into(d, v);
  return d.value();
}

// ---- JSON text -----------------------------------------------------------------------------------------------------

namespace detail {
void json_number(std::string& out, std::uint64_t value);
void json_number(std::string& out, std::int64_t value);
}  // namespace detail

template <class T>
requires(std::integral<T> || std::is_enum_v<T>) void json_into(std::string& out, T value) {
  if constexpr (std::same_as<T, bool>) {
    out += value ? "true" : "false";
  } else if constexpr (NamedEnum<T>) {
    append_json_string(out, enum_name(value));
  } else if constexpr (std::is_enum_v<T>) {
    json_into(out, static_cast<std::underlying_type_t<T>>(value));
  } else {
    detail::json_number(out, static_cast<std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t>>(value));
  }
}
/// Writes a node's number with characters that JSON never contains (0x10 to 0x19). name_nodes() replaces them by a name or by
/// digits.
void json_into(std::string& out, NodeId node);
inline void json_into(std::string& out, Duration v) { append_json_string(out, to_text(v)); }
inline void json_into(std::string& out, Time v) { append_json_string(out, to_text(v)); }
inline void json_into(std::string& out, Ratio v) { append_json_string(out, to_text(v)); }
inline void json_into(std::string& out, const std::string& v) { append_json_string(out, v); }
inline void json_into(std::string& out, std::monostate) { out += "null"; }

template <Described T>
void json_into(std::string& out, const T& v);
template <class A, class B>
void json_into(std::string& out, const std::pair<A, B>& v);
template <class T>
void json_into(std::string& out, const std::optional<T>& v);
template <class... T>
void json_into(std::string& out, const std::variant<T...>& v);
template <class T>
void json_into(std::string& out, const std::vector<T>& v);
template <class T, std::size_t N>
void json_into(std::string& out, const std::array<T, N>& v);
template <class T>
void json_into(std::string& out, const std::set<T>& v);
template <class K, class T>
void json_into(std::string& out, const std::map<K, T>& v);

namespace detail {
template <class Range>
void json_range(std::string& out, const Range& range) {
  out += '[';
  bool first = true;
  for (const auto& element : range) {
    if (!first) out += ',';
    first = false;
    json_into(out, element);
  }
  out += ']';
}
}  // namespace detail

template <class A, class B>
void json_into(std::string& out, const std::pair<A, B>& v) {
  out += '[';
  json_into(out, v.first);
  out += ',';
  json_into(out, v.second);
  out += ']';
}
template <class T>
void json_into(std::string& out, const std::optional<T>& v) {
  if (v) {
    json_into(out, *v);
  } else {
    out += "null";
  }
}
template <class... T>
void json_into(std::string& out, const std::variant<T...>& v) {
  std::visit([&](const auto& held) { json_into(out, held); }, v);
}
template <class T>
void json_into(std::string& out, const std::vector<T>& v) {
  detail::json_range(out, v);
}
template <class T, std::size_t N>
void json_into(std::string& out, const std::array<T, N>& v) {
  detail::json_range(out, v);
}
template <class T>
void json_into(std::string& out, const std::set<T>& v) {
  detail::json_range(out, v);
}
template <class K, class T>
void json_into(std::string& out, const std::map<K, T>& v) {
  detail::json_range(out, v);
}

namespace detail {
/// One field, without its static type.
struct JsonField {
  const void* value;
  void (*write)(std::string& out, const void* value);
};
/// Writes a JSON object with these fields. `names` has the form of field_list().
void json_object(std::string& out, std::string_view names, std::initializer_list<JsonField> fields);

template <class T>
void json_field(std::string& out, const void* value) {
  json_into(out, *static_cast<const T*>(value));
}
extern template void json_field<bool>(std::string&, const void*);
extern template void json_field<std::uint32_t>(std::string&, const void*);
extern template void json_field<std::uint64_t>(std::string&, const void*);
extern template void json_field<std::string>(std::string&, const void*);
extern template void json_field<Duration>(std::string&, const void*);
extern template void json_field<Time>(std::string&, const void*);
extern template void json_field<NodeId>(std::string&, const void*);
extern template void json_field<std::vector<NodeId>>(std::string&, const void*);
extern template void json_field<std::optional<NodeId>>(std::string&, const void*);
}  // namespace detail

template <Described T>
void json_into(std::string& out, const T& v) {
  v.fields([&](const auto&... field) {
    detail::json_object(out, T::field_list(), {{&field, detail::json_field<std::remove_cvref_t<decltype(field)>>}...});
  });
}

/// Finishes the output of json_into() from position `begin` on. A node gets its name from `names`, or its number if there is no
/// name.
void name_nodes(std::string& json, std::span<const std::string> names, std::size_t begin = 0);

/// One value as JSON, with the names of nodes, or their numbers if there are no names.
template <Hashable T>
std::string to_json(const T& v, std::span<const std::string> names = {}) {
  std::string out;
  json_into(out, v);
  name_nodes(out, names);
  return out;
}

}  // namespace sim
