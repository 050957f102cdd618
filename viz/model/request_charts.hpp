// The charts of a run's requests: throughput, errors, latency, and the promises about them.
#pragma once

#include <span>
#include <vector>

#include "sim/scenario/requests.hpp"
#include "viz/model/chart.hpp"

namespace viz {

/// The operations of a trace's clients, in the order of their ends.
std::vector<sim::SeenRequest> requests_in(const sim::Timeline& timeline);

/// "requests", "latency" and "errors". None if the requests are too few for a curve.
std::vector<Chart> request_charts(std::span<const sim::SeenRequest> requests, sim::Time end);

/// The figure that a promise bounds, computed by the code that judges it. With a window, the line has the judged windows. Without,
/// one line has short windows, and another the figure since the beginning, whose last value is the judged one.
Chart promise_chart(sim::Promise promise, std::span<const sim::SeenRequest> requests, const sim::Timeline& timeline);

/// The line of a promise on its chart.
Chart::Bound bound_of(const sim::Promise& promise, const sim::Timeline& timeline);

}  // namespace viz
