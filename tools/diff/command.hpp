// simulate diff.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `diff`.
struct DiffOptions {
  std::string left;
  std::string right;
  bool json = false;
};

extern "C" Exit diff_runs(const DiffOptions& options, const Registry& registry);

}  // namespace sim::cli
