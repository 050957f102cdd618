// A protocol on one screen, for somebody who has not run it yet.
#pragma once

#include <string>

#include "sim/check/system_info.hpp"

namespace sim::cli {

std::string overview_text(const check::SystemInfo& system);

}  // namespace sim::cli
