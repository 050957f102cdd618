// Config: reads a described struct of settings from data, and lists its fields.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/words.hpp"

namespace sim::check {

/// One setting of a protocol, for `describe`, the schema and error messages. An empty type means that a doc names a field that
/// does not exist. An empty doc means that a field has none. A registry reports both as mistakes.
struct ConfigField {
  std::string name;
  std::string type;  ///< "duration", "count", "ratio", "boolean", "text", "texts", "rates", or the names of an enum joined by '|'
  std::string default_value;  ///< JSON
  std::string doc;            ///< its effect, and its unit if the type does not carry one
};

/// The doc of one field.
struct FieldDoc {
  std::string_view field;
  std::string_view doc;
};

namespace detail {

// Each read sets `into`, or returns a sentence about the mistake in `from`. An empty string means that there is none.
std::string read(Duration& into, const Value& from);
std::string read(Ratio& into, const Value& from);
std::string read(bool& into, const Value& from);
std::string read(std::string& into, const Value& from);
std::string read(std::vector<std::string>& into, const Value& from);
std::string read(std::map<Duration, Ratio>& into, const Value& from);
std::string read_count(std::int64_t& into, const Value& from, std::int64_t least, std::uint64_t most);
std::string read_word(std::size_t& into, const Value& from, std::string_view enum_names);
std::string joined_words(std::string_view enum_names);

/// The functions for settings of one type. There is one constant per type.
struct SettingType {
  std::string (*name)();
  std::string (*read)(void* into, const Value& from);
  void (*json)(std::string& out, const void* value);
};

template <class T>
std::string type_name() {
  if constexpr (std::same_as<T, bool>) {
    return "boolean";
  } else if constexpr (std::integral<T>) {
    return "count";
  } else if constexpr (std::same_as<T, Duration>) {
    return "duration";
  } else if constexpr (std::same_as<T, Ratio>) {
    return "ratio";
  } else if constexpr (NamedEnum<T>) {
    return joined_words(sim_enum_names(T{}));
  } else if constexpr (std::same_as<T, std::vector<std::string>>) {
    return "texts";
  } else if constexpr (std::same_as<T, std::map<Duration, Ratio>>) {
    return "rates";
  } else {
    static_assert(std::same_as<T, std::string>,
                  "a setting is a count, bool, Duration, Ratio, named enum, string, list of strings, or Ratios by times");
    return "text";
  }
}

template <std::integral T>
requires(!std::same_as<T, bool>) std::string read(T& into, const Value& from) {
  std::int64_t n = 0;
  std::string wrong = read_count(n, from, std::is_signed_v<T> ? std::int64_t{std::numeric_limits<T>::min()} : 0,
                                 std::uint64_t{std::numeric_limits<T>::max()});
  if (wrong.empty()) into = static_cast<T>(n);
  return wrong;
}
template <NamedEnum E>
std::string read(E& into, const Value& from) {
  std::size_t n = 0;
  std::string wrong = read_word(n, from, sim_enum_names(E{}));
  if (wrong.empty()) into = static_cast<E>(n);
  return wrong;
}
template <class T>
std::string read_any(void* into, const Value& from) {
  return read(*static_cast<T*>(into), from);
}

template <class T>
inline constexpr SettingType kSettingType{type_name<T>, read_any<T>, sim::detail::json_field<T>};

/// One field of a config, without its static type.
struct Setting {
  void* value;
  const SettingType* type;
};

std::vector<Error> read_settings(std::string_view names, std::span<const Setting> settings, const Value& from,
                                 const std::string& path);
std::vector<ConfigField> describe_settings(std::string_view names, std::span<const Setting> settings,
                                           const std::vector<FieldDoc>& docs);

/// Calls f(name, field) for each field.
template <Described C, class F>
void for_each_field(const C& config, F f) {
  config.fields([&](const auto&... field) {
    std::size_t n = 0;
    (f(nth_name(C::field_list(), n++), field), ...);
  });
}

/// Calls use(settings) with the table of all fields.
template <Described C, class Use>
void with_settings(C& config, Use use) {
  config.fields([&](auto&... field) {
    const std::array<Setting, sizeof...(field)> all{Setting{&field, &kSettingType<std::remove_cvref_t<decltype(field)>>}...};
    use(std::span<const Setting>(all));
  });
}

}  // namespace detail

/// Sets the fields that `from` (a map) names. The other fields keep their values. It reports every mistake, each with its path
/// under `path`. Mistakes are: an unknown field (with the nearest known word), a wrong type, a number out of range.
template <Described C>
std::vector<Error> read_config(C& into, const Value& from, const std::string& path) {
  std::vector<Error> errors;
  detail::with_settings(into, [&](std::span<const detail::Setting> settings) {
    errors = detail::read_settings(C::field_list(), settings, from, path);
  });
  return errors;
}

}  // namespace sim::check
