// A failure in a JSON report. docs/reference/report.md has the members.
#pragma once

#include "sim/check/failure.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

Value failure_json(const verdicts::Failure& failure);

}  // namespace sim::cli
