#include "viz/model/request_charts.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "sim/scenario/judge_promises.hpp"

namespace viz {

namespace {

using Figure = sim::Promise::Figure;
using How = sim::SeenRequest::End;
using Seen = std::span<const sim::SeenRequest>;
using Unit = sim::Quantity::Unit;
using Windows = std::vector<sim::Window>;

constexpr std::size_t kMinRequests = 40;
constexpr std::size_t kRequestsPerWindow = 8;
constexpr std::size_t kMaxWindows = 120;
constexpr std::size_t kGrowingWindows = 40;  // each of them costs as much as half of all requests

/// At most `count` equal parts of the time.
Windows parts_of(sim::Time from, sim::Time until, std::size_t count) {
  Windows out;
  const auto parts = std::min(static_cast<std::int64_t>(count), (until - from).ns);
  for (std::int64_t i = 0; i < parts; ++i) {
    const sim::Duration length = (until - from) / parts;
    out.emplace_back(from + length * i, i + 1 == parts ? until : from + length * (i + 1));
  }
  return out;
}

Windows short_windows(Seen requests, sim::Time from, sim::Time until) {
  return parts_of(from, until, std::clamp<std::size_t>(requests.size() / kRequestsPerWindow, 1, kMaxWindows));
}

/// The figure of each of `measured` is drawn over the same one of `drawn`.
Line line_of(std::string name, const sim::Promise& promise, Seen requests, const Windows& measured, const Windows& drawn) {
  Line out{.name = std::move(name)};
  const std::vector<std::optional<double>> figures = sim::figures_in(promise, requests, measured);
  sim::Time reached{};
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    // The last window of a promise may overlap the one before it.
    out.add(std::max(drawn[i].first, reached), figures[i].value_or(kGap));
    reached = drawn[i].second;
  }
  out.add(reached, kGap);
  return out;
}

/// A promise that only names a figure: no value breaks it.
sim::Promise figure_of(Figure figure, sim::Time end, sim::Ratio quantile = {}) {
  return {.name = {},
          .measure = {},
          .figure = figure,
          .quantile = quantile,
          .bound = {.value = std::numeric_limits<double>::infinity()},
          .until = end};
}

}  // namespace

std::vector<sim::SeenRequest> requests_in(const sim::Timeline& timeline) {
  std::vector<sim::SeenRequest> out;
  for (const sim::Timeline::Operation& operation : timeline.operations) {
    if (operation.end_event == 0) continue;
    How how = How::unanswered;
    if (operation.outcome == "ok") how = How::ok;
    if (operation.outcome == "fail") how = How::failed;
    out.push_back({.begin = operation.begin, .end = operation.end, .how = how});
  }
  std::stable_sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.end < b.end; });
  return out;
}

std::vector<Chart> request_charts(Seen requests, sim::Time end) {
  if (requests.size() < kMinRequests || end == sim::Time{}) return {};
  std::vector<sim::SeenRequest> succeeded;
  std::vector<sim::SeenRequest> lost;  // as successes, so that the same figure counts them
  for (sim::SeenRequest request : requests) {
    if (request.how == How::open) continue;
    auto& list = request.lost() ? lost : succeeded;
    request.how = How::ok;
    list.push_back(request);
  }
  const Windows windows = short_windows(requests, sim::Time{}, end);
  const auto line = [&](const char* name, const sim::Promise& figure, Seen of) {
    return line_of(name, figure, of, windows, windows);
  };
  const sim::Promise rate = figure_of(Figure::per_second, end);
  return {{.name = "requests", .lines = {line("succeeded/s", rate, succeeded), line("failed/s", rate, lost)}},
          {.name = "latency",
           .unit = Unit::time,
           .lines = {line("p50", figure_of(Figure::latency, end, sim::Ratio::percent(50)), succeeded),
                     line("p99", figure_of(Figure::latency, end, sim::Ratio::percent(99)), succeeded)}},
          {.name = "errors", .unit = Unit::share, .lines = {line("failed or given up", figure_of(Figure::errors, end), requests)}}};
}

Chart::Bound bound_of(const sim::Promise& promise, const sim::Timeline& timeline) {
  const auto has_status = [&](std::string_view status) {
    return std::any_of(timeline.claims.begin(), timeline.claims.end(),
                       [&](const sim::Timeline::Claim& claim) { return claim.name == promise.name && claim.status == status; });
  };
  Chart::Bound out{
      .label = "not judged: ", .value = promise.bound.value, .broken = has_status("violated"), .holds = has_status("holds")};
  if (out.broken) out.label = "broken: ";
  if (out.holds) out.label = "promised: ";
  out.label += promise.text();
  return out;
}

Chart promise_chart(sim::Promise promise, Seen requests, const sim::Timeline& timeline) {
  Chart out{.name = promise.name, .unit = promise.bound.unit, .bound = bound_of(promise, timeline)};
  promise.until = std::min(promise.until, timeline.end);
  if (promise.until <= promise.from) return out;
  const Windows judged = sim::judged_windows(promise, requests);
  if (promise.window) {
    out.lines.push_back(line_of(promise.measure, promise, requests, judged, judged));
    return out;
  }
  const auto [from, until] = judged.front();
  const Windows parts = parts_of(from, until, kGrowingWindows);
  Windows growing = parts;
  for (sim::Window& window : growing) window.first = from;
  out.lines.push_back(line_of("so far", promise, requests, growing, parts));
  // A count or a length in a short window says nothing beside a bound on the whole run.
  if (promise.figure == Figure::ok || promise.figure == Figure::outage) return out;
  const Windows windows = short_windows(requests, from, until);
  out.lines.push_back(line_of("at the time", promise, requests, windows, windows));
  return out;
}

}  // namespace viz
