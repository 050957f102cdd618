// The cloud for the command line: settings, claims, measures, mutants.
#pragma once

#include "sim/check/system_info.hpp"

namespace protocols::cloud {

/// "cloud": the control plane. It has the claims and the bill of its racks and its storage too.
sim::check::SystemInfo spec();
sim::check::SystemInfo rack_spec();
sim::check::SystemInfo storage_spec();
sim::check::SystemInfo user_spec();
sim::check::SystemInfo shuffle_spec();

}  // namespace protocols::cloud
