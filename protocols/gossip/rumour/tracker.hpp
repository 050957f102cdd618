// Lets the viewer follow one rumour.
#pragma once

#include "sim/check/tracker.hpp"

namespace protocols::gossip {

const sim::check::Tracking& rumour_tracking();

}  // namespace protocols::gossip
