// What a run of real programs depends on, besides its scenario, its seed and the programs. A bundle stores it.
#pragma once

#include <string>
#include <vector>

#include "sim/core/value.hpp"

namespace sim::cli {

/// The revision of the simulated system calls, and what the tracer cannot hide of this machine.
Value this_host();
/// The member `variables` of a host, for programs that inherit some.
Value digests_of_inherited_variables();

/// The processor of a stored run, if that is another kind than this machine's. Otherwise empty.
std::string other_processor_of(const Value& stored);

/// A sentence for each difference, which may be the reason why a stored run does not repeat. `stored` is nil in older bundles.
std::vector<std::string> changes_of_host(const Value& stored, const Value& current);

}  // namespace sim::cli
