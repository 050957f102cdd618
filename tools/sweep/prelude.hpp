// Prelude: what a command has judged before it sweeps. The sweep's verdict and reports include it.
#pragma once

#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "sim/core/value.hpp"
#include "tools/host/report/junit.hpp"

namespace sim::cli {

struct Prelude {
  std::string violation{};  ///< follows the word "violation". Empty: it has found none
  check::Caveats caveats{};
  Value::Map members{};  ///< for --json
  std::vector<JunitSuite> suites{};
};

}  // namespace sim::cli
