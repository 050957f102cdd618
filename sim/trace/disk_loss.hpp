// DiskLoss: why a disk has lost what a program wrote.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/core/standard.hpp"

namespace sim {

enum class DiskLoss : std::uint8_t { power_loss, failed_sync };

/// A trace stores a loss as a note: these words, and then what was lost. They are part of its format.
constexpr std::string_view note_prefix(DiskLoss cause) {
  return cause == DiskLoss::power_loss ? "the power loss took " : "a failed sync took ";
}

}  // namespace sim
