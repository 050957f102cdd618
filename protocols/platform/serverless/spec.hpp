// The serverless platform for the command line: settings, claims, mutants.
#pragma once

#include "sim/check/spec.hpp"

namespace protocols::serverless {

sim::check::SystemInfo spec();

}  // namespace protocols::serverless
