// Checks that a scenario has what its systems need: other systems, protocols and programs.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// If a system calls a missing one, or one that does not understand it, nothing happens, and then every claim holds.
void check_dependencies(const Scenario& scenario, Errors& errors);

/// A system without nodes needs one that starts them. A program needs the user's word.
void check_starts(const Scenario& scenario, Errors& errors);

/// The paths of the programs that nodes with these settings run, themselves or in the processes that they start.
std::vector<std::string> programs_of(const check::SystemInfo& protocol, const Value& config, const Registry& registry);
/// Reports each of them that the command line does not allow, unless `errors` has it already.
void check_programs(const check::SystemInfo& protocol, const Value& config, const Registry& registry, const std::string& path,
                    Errors& errors);

/// Calls SystemInfo::admit with these settings, and with those of the processes that they start.
void admit(const check::SystemInfo& protocol, const Value& config, Scenario& scenario, const std::string& path, Errors& errors);

}  // namespace sim::reading
