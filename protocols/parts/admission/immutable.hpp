// The fields that the API server refuses to change in an object that exists (the Validate...Update functions of pkg/apis).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace protocols::admission {

enum class Mutability : std::uint8_t {
  never,
  once,         ///< it may be set while it is absent
  upwards,      ///< an amount that may grow
  cluster_ip,   ///< the server allocates an absent one, and keeps one that is removed
  must_stay,    ///< an item of a list that may only get more items
  until_start,  ///< of a Job that is suspended: free unless it has run before
  lingers,      ///< a value that no patch removes, and that another field does not tolerate
  always,       ///< only the default of another field depends on it
};
SIM_DESCRIBE_ENUM(Mutability, never, once, upwards, cluster_ip, must_stay, until_start, lingers, always)

/// It has none of the field's text, so a state may hold it.
struct Immutable {
  std::string pointer;
  Mutability rule{};
  std::uint64_t value = 0;  ///< a digest, or an amount; 0: absent
  bool written = true;      ///< false: the manifest lacks it, and `value` is its default
  SIM_DESCRIBE(Immutable, pointer, rule, value, written)
};

/// `admitted` is `written` with its defaults.
std::vector<Immutable> immutable_fields(const sim::Value& admitted, const sim::Value& written);

/// Why `kubectl apply` of an object with the fields `given` is refused. If it is not, `stored` becomes what the server then has.
[[nodiscard]] std::optional<sim::Error> update(std::vector<Immutable>& stored, const std::vector<Immutable>& given);

}  // namespace protocols::admission
