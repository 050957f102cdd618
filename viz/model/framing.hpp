// Framing: which part of a run a picture shows, if the user has not chosen one.
#pragma once

#include <cstdint>

#include "viz/model/axis.hpp"
#include "viz/model/contents.hpp"

namespace viz {

/// One picture can show each of fewer events than this.
inline constexpr std::size_t kShortRun = 200;
inline bool is_short(const sim::Timeline& timeline) { return timeline.events.size() < kShortRun; }

struct Framing {
  Scale scale{};
  Range range;
};
/// All events of a short run: over time, or in columns if its messages would cover each other there.
Framing frame_short_run(const sim::Timeline& timeline);

/// A caption's span, with room beyond its end for labels and logs.
Framing frame_span(const sim::Timeline& timeline, sim::Time from, sim::Time until);

/// A span of time around an event in which single messages can be read. For event 0, it is around the first fault after the
/// start, or else the first message.
Range readable_span(const sim::Timeline& timeline, std::uint32_t event);

/// The time from a subject's first message until it has reached the last node.
Range span_of(const sim::Timeline& timeline, const Subject& subject);

}  // namespace viz
