// Events: the syntax of YAML, which libyaml reads. Internal to tools/manifests/yaml.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace sim::yaml {

struct Event {
  enum class Kind : std::uint8_t { scalar, alias, list, map, end, end_of_document };
  Kind kind = Kind::end;
  std::uint32_t line = 0;
  std::string_view text{};
  std::string_view anchor{};
  std::string_view tag{};
  bool plain = false;  ///< a scalar without quotes
};

struct Problem {
  std::uint32_t line = 0;  ///< 0: the whole file
  std::string what;
};

/// Calls `take` for each event, until the first problem.
std::optional<Problem> read_events(std::string_view text, const std::function<std::optional<Problem>(const Event&)>& take);

}  // namespace sim::yaml
