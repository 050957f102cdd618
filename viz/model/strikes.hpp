// Strikes: where crashes fell within real servers, and what their disks have lost.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/trace/timeline.hpp"

namespace viz {

struct Strike {
  std::uint32_t event = 0;
  std::string text;
};

/// The last `count` of them up to that time, in the order of the run. The losses of one event count as one.
std::vector<Strike> last_strikes(const sim::Timeline& timeline, sim::Time until, std::size_t count);

}  // namespace viz
