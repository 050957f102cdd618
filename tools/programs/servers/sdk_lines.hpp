// The JSON lines that programs write with the SDKs of Antithesis, or without one as its "fallback SDK".
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

#include "sim/check/assertion.hpp"

namespace sim::servers::sdk {

inline constexpr std::size_t kMaxLineBytes = std::size_t{1} << 20U;

struct SetupComplete {};
/// Guidance, the version of an SDK, or an event of the program's own.
struct Information {};
struct Malformed {
  std::string why;
};
using Line = std::variant<check::programs::Assertion, SetupComplete, Information, Malformed>;

/// The message of an assertion has no subject.
Line read_line(std::string_view text);

}  // namespace sim::servers::sdk
