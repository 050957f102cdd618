// The format number of bundles, traces and reports.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim {

/// It rises only if an older program would misread a new file. New members do not raise it.
inline constexpr std::int64_t kRunFormat = 1;

/// Checks the member "format" of a bundle or of a trace's header. Without it, the format is 1.
inline std::optional<Error> unknown_format(const Value& document, const std::string& kind) {
  const Value* format = document.find("format");
  if (format == nullptr) return std::nullopt;
  if (format->integer() == nullptr || *format->integer() < 1)
    return Error{"/format", "found " + format->to_json() + ", expected the number of the " + kind + "'s format, an integer from 1"};
  if (*format->integer() <= kRunFormat) return std::nullopt;
  return Error{"/format", "this " + kind + " has format " + format->to_json() + ", and this Faultline reads format " +
                              std::to_string(kRunFormat) + ": open it with a newer Faultline"};
}

}  // namespace sim
