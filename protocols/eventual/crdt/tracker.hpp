// Lets the viewer follow one edit.
#pragma once

#include "sim/check/tracker.hpp"

namespace protocols::crdt {

const sim::check::Tracking& edit_tracking();

}  // namespace protocols::crdt
