// Hosts: how many of a service run at once, and how they differ. The nodes of a system in the model are all alike.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/spans/span.hpp"

namespace sim::imports {

struct HostRequest {
  Time begin{};
  Duration took{};
  bool error = false;
};

/// The requests of one service, by the number of their host's name. No entry is empty.
using HostRequests = std::map<std::uint32_t, std::vector<HostRequest>>;

struct Hosts {
  std::uint64_t at_once = 1;  ///< while most requests arrive
  std::string differences{};  ///< in words; empty if chance explains them
};

Hosts fit_hosts(const HostRequests& hosts, const spans::Names& names);

}  // namespace sim::imports
