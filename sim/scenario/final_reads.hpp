// "final_reads": which clients examine the real servers in the quiet time, and which role is replaced meanwhile.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// For each system of real servers, its first client whose workload has reads and no steps.
std::vector<NodeId> final_readers(const Scenario& scenario);
/// By the name of a system: the role of its leader. Only systems whose leader may be cut off have an entry.
std::map<std::string, std::string> replaced_roles(const Scenario& scenario);
/// By default there are final reads wherever a client can make them.
void read_final_reads(Scenario& scenario, Errors& errors);

}  // namespace sim::reading
