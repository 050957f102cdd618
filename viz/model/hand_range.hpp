// Hand range: the part of the axis that is shown while the user acts by hand.
#pragma once

#include "viz/model/axis.hpp"

namespace viz {

/// The longest range in which single messages can be told apart, in units of the scale.
double length_for_acting(const sim::Timeline& timeline, Scale scale);

/// `range` if it is no longer than `max_length` and has room on both sides of `position`. Otherwise one that does, within `all`.
Range range_for_acting(const Range& range, double position, double max_length, const Range& all);

}  // namespace viz
