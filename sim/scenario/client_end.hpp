// The beginnings and completions of operations, from both kinds of client reports. Internal to sim/scenario.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/check/workload.hpp"
#include "sim/core/payload.hpp"

namespace sim {

/// One end of an operation: its beginning or its completion.
struct End {
  std::uint64_t process = 0;
  bool begins = false;
  check::Outcome outcome{};
  bool is_read = false;  ///< only a beginning tells
};

/// The operation event in an observation. Empty if it is about something else.
inline std::optional<End> end_of(const Payload& what) {
  if (const auto* invoked = what.as<check::Invoked>())
    return End{invoked->process, true, {}, invoked->function == check::Function::read};
  if (const auto* returned = what.as<check::Returned>()) return End{returned->process, false, returned->outcome};
  if (const auto* called = what.as<check::Called>()) return End{called->process, true, {}, called->function == "read"};
  if (const auto* answered = what.as<check::Answered>()) return End{answered->process, false, answered->outcome};
  return std::nullopt;
}

}  // namespace sim
