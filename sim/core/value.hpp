// Value: plain data, as in JSON and EDN. It holds configurations, recorded histories and the data of tools.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "sim/core/compiled_once.hpp"

namespace sim {

/// A tree of plain data. Never use it in a node's state or a message, because it may hold a double.
///
/// None of its functions is inline: each file that uses a std::variant compiles hundreds of functions for it.
class Value {
 public:
  using List = std::vector<Value>;
  using Map = std::vector<std::pair<std::string, Value>>;  ///< in the order of the file; keys are unique

  Value();                    // nil
  Value(bool v);              // NOLINT(google-explicit-constructor)
  Value(std::int64_t v);      // NOLINT(google-explicit-constructor)
  Value(double v);            // NOLINT(google-explicit-constructor)
  Value(std::string v);       // NOLINT(google-explicit-constructor)
  Value(std::string_view v);  // NOLINT(google-explicit-constructor)
  Value(const char* v);       // NOLINT(google-explicit-constructor)
  Value(List v);              // NOLINT(google-explicit-constructor)
  Value(Map v);               // NOLINT(google-explicit-constructor)
  SIM_DECLARE_COPIES(Value)

  bool is_nil() const;
  /// Each of these is nullptr if the value has another type.
  const bool* boolean() const;
  const std::int64_t* integer() const;
  const double* real() const;
  const std::string* text() const;
  const List* list() const;
  const Map* map() const;

  /// The member of that name. nullptr if there is none, or if this value is not a map.
  const Value* find(std::string_view key) const;

  /// JSON text, one line, keys in their order.
  std::string to_json() const;

  friend bool operator==(const Value& a, const Value& b);

 private:
  std::variant<std::monostate, bool, std::int64_t, double, std::string, List, Map> held_;
};

/// Appends `text` to `out` as a JSON string with its quotes. Bytes that are not valid UTF-8 are written as they are.
void append_json_string(std::string& out, std::string_view text);

}  // namespace sim
