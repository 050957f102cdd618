// Names: reads the lists of names that SIM_DESCRIBE and SIM_DESCRIBE_ENUM store.
#pragma once

#include <string_view>
#include <vector>

namespace sim {

/// "term, voted_for" gives "term" and "voted_for". They point into `list`.
std::vector<std::string_view> split_names(std::string_view list);

}  // namespace sim
