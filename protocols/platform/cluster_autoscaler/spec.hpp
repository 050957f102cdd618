// The cluster autoscaler for the command line.
#pragma once

#include "sim/check/system_info.hpp"

namespace protocols::cluster_autoscaler {

sim::check::SystemInfo spec();

}  // namespace protocols::cluster_autoscaler
