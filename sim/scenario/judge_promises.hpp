// The figures of a scenario's own promises, and whether they keep their bounds. The judge and the viewer share this code.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/check/finding.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

/// `requests` are those to the promise's subject, in the order of their ends.
verdicts::Finding judge_requests(const Promise& promise, std::span<const SeenRequest> requests);
/// For a promise that is kept: whether requests that have been open for unusually long could break it.
bool depends_on_overdue(const Promise& promise, std::span<const SeenRequest> requests);
/// For a promise that is kept: adds a caveat if requests that are still open could break it.
void add_open_requests(const Promise& promise, std::span<const SeenRequest> requests, check::Caveats& caveats);
/// `values` are those of the promise's parts. Each point of a series is judged.
verdicts::Finding judge_measure(const Promise& promise, std::span<const Value> values);

/// From a time until before another.
using Window = std::pair<Time, Time>;
/// The windows in which a promise about requests is judged; at least one. The last ends with the promise's time, and may overlap
/// the one before: a short rest would have too few requests.
std::vector<Window> judged_windows(const Promise& promise, std::span<const SeenRequest> requests);
/// The promise's figure in each of these windows. Empty: no request counts there.
std::vector<std::optional<double>> figures_in(const Promise& promise, std::span<const SeenRequest> requests,
                                              std::span<const Window> windows);
/// The figure of a measure, which may go on after it: "3.8%, median wait 500ms".
std::optional<Quantity> quantity_in(const Value& value);

}  // namespace sim
