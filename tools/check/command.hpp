// simulate check.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `check`.
struct CheckOptions {
  std::vector<std::string> paths;
  std::string model;                  ///< empty: depends on the operations
  std::string consistency;            ///< empty: the default of the model
  std::string format;                 ///< empty: depends on the content
  std::string initial;                ///< the first value of registers, as JSON or EDN; empty: depends on the file
  std::string nil_reads;              ///< "nil" or "any"; empty: depends on the file
  std::string witness;                ///< where to write the order of a valid history; empty: nowhere
  std::string svg;                    ///< where to draw the history
  std::string html;                   ///< the same, with words
  std::optional<std::int64_t> total;  ///< bank: the sum of all accounts
  bool negative_balances = false;     ///< bank: accounts may be overdrawn
  std::uint64_t steps = 0;            ///< 0: the checker's own limit
  std::uint64_t memory_mib = 0;       ///< 0: the checker's own limit
  bool json = false;
};

extern "C" Exit check_histories(const CheckOptions& options);

}  // namespace sim::cli
