#include "tools/traces/queueing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <tuple>

#include "tools/traces/requests.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kMostWorkers = 1000;  // of one instance
constexpr double kLeastWaiters = 10;

/// Where a wait would be: within the server's span, or between the call and that span.
enum class Where : std::uint8_t { within, before };

struct Visit {
  spans::Span* span = nullptr;
  Time begin{};  ///< by the clock of its instance, which orders its requests better than any repair
  Time end{};
  Duration until_call{};  ///< until its first call, or its end
  Duration own{};
  std::optional<Duration> round_trip{};
  std::uint32_t caller = 0;  ///< a service
  Duration delay{};          ///< its round trip beyond the least of this caller

  Time arrival(Where where) const { return where == Where::within ? begin : begin - delay; }
  Duration longest_wait(Where where) const { return where == Where::within ? until_call : delay; }
  /// In seconds, with its wait and without its calls.
  double time(Where where) const { return seconds_of(where == Where::within ? own : own + delay); }
  /// A refused request ends without a worker.
  bool counts() const { return !span->error && !span->open; }
};

/// The requests of one service, by instance and then by their beginning.
using Visits = std::vector<Visit>;

void add_visits(spans::Trace& trace, const std::vector<Duration>& shifts, std::map<std::uint32_t, Visits>& services) {
  const std::vector<Request> requests = requests_of(trace);
  for (const Request& request : requests) {
    spans::Span& span = trace[request.span];
    OwnTime own(span.begin, span.end);
    Time first_call = span.end;
    for (const std::uint32_t callee : request.callees) {
      const spans::Span& call = trace[requests[callee].call];
      first_call = std::clamp(call.begin, span.begin, first_call);
      if (requests[callee].awaited) own.add_call(call.begin, call.end);
    }
    Visit visit{.span = &span,
                .begin = span.begin - shifts[request.span],
                .end = span.end - shifts[request.span],
                .until_call = first_call - span.begin,
                .own = own.total(),
                .caller = trace[request.call].service};
    if (request.call != request.span) visit.round_trip = request.round_trip;
    services[span.service].push_back(visit);
  }
}

void order_and_find_delays(Visits& visits) {
  std::stable_sort(visits.begin(), visits.end(), [](const Visit& a, const Visit& b) {
    return std::tie(a.span->instance, a.begin, a.end) < std::tie(b.span->instance, b.begin, b.end);
  });
  std::map<std::uint32_t, std::vector<Duration>> trips;
  for (const Visit& visit : visits) {
    if (visit.round_trip) trips[visit.caller].push_back(*visit.round_trip);
  }
  for (auto& [caller, all] : trips) std::sort(all.begin(), all.end());
  for (Visit& visit : visits) {
    if (!visit.round_trip) continue;
    const std::vector<Duration>& all = trips[visit.caller];
    visit.delay = std::max(*visit.round_trip - all[all.size() / 50], Duration{});
  }
}

/// Calls `see` for each visit, with the ends of the earlier ones at its instance, the latest first. With c workers, it can start at
/// the c-th of them.
template <class See>
void replay(const Visits& visits, const See& see) {
  std::vector<Time> ends;
  for (std::size_t i = 0; i < visits.size(); ++i) {
    const Visit& visit = visits[i];
    if (i > 0 && visits[i - 1].span->instance != visit.span->instance) ends.clear();
    see(visit, ends);
    ends.insert(std::upper_bound(ends.begin(), ends.end(), visit.end, std::greater<>()), visit.end);
    if (ends.size() > kMostWorkers) ends.pop_back();
  }
}

Duration wait_of(const Visit& visit, const std::vector<Time>& ends, Where where, std::size_t workers) {
  return ends.size() < workers ? Duration{} : std::max(ends[workers - 1] - visit.arrival(where), Duration{});
}

/// Sums over the waits that one number of workers implies.
struct Waits {
  double count = 0;
  double impossible = 0;  ///< the request acted before its wait was over
  double sum = 0;
  double squares = 0;
  double products = 0;  ///< with the request's time
};

/// The number of workers whose waits explain most of the variance of the times, by a regression with a slope near 1. 0: none.
std::size_t best_workers(const Visits& visits, Where where) {
  double count = 0;
  double sum = 0;
  double squares = 0;
  for (const Visit& visit : visits) {
    if (!visit.counts()) continue;
    ++count;
    sum += visit.time(where);
    squares += visit.time(where) * visit.time(where);
  }
  if (count < kLeastWaiters) return 0;
  const double slack = std::min(1e-3, sum / count / 10);  // Node's SDK begins its spans at whole milliseconds
  std::vector<Waits> by_workers(kMostWorkers + 1);
  replay(visits, [&](const Visit& visit, const std::vector<Time>& ends) {
    for (std::size_t workers = 1; visit.counts() && wait_of(visit, ends, where, workers) > Duration{}; ++workers) {
      const double wait = seconds_of(wait_of(visit, ends, where, workers));
      Waits& waits = by_workers[workers];
      ++waits.count;
      waits.impossible += wait > seconds_of(visit.longest_wait(where)) + slack ? 1 : 0;
      waits.sum += wait;
      waits.squares += wait * wait;
      waits.products += wait * visit.time(where);
    }
  });
  std::pair<double, std::size_t> best(0, 0);
  for (std::size_t workers = 1; workers <= kMostWorkers; ++workers) {
    const Waits& waits = by_workers[workers];
    const double variation = waits.squares - waits.sum * waits.sum / count;
    if (waits.count < kLeastWaiters || waits.impossible > waits.count / 20 || variation <= 0) continue;
    const double covariation = waits.products - waits.sum * sum / count;
    const double slope = covariation / variation;
    const double unexplained = std::max(squares - sum * sum / count - slope * covariation, 0.0);
    const double standard_error = std::sqrt(unexplained / count / variation);
    if (slope > 0.7 && slope < 1.3 && slope > 5 * standard_error) best = std::max(best, {2 * covariation - variation, workers});
  }
  return best.second;
}

/// Whether those who waited then took as long as the others, in each quartile.
bool waits_explain(const Visits& visits, Where where, std::size_t workers) {
  std::vector<double> waited;
  std::vector<double> others;
  replay(visits, [&](const Visit& visit, const std::vector<Time>& ends) {
    const Duration wait = wait_of(visit, ends, where, workers);
    if (visit.counts()) (wait > Duration{} ? waited : others).push_back(visit.time(where) - seconds_of(wait));
  });
  if (others.empty()) return false;
  std::sort(waited.begin(), waited.end());
  std::sort(others.begin(), others.end());
  const auto quartile = [](const std::vector<double>& all, std::size_t n) { return all[all.size() * n / 4]; };
  const std::vector<double>& more = waited.size() > others.size() ? waited : others;
  const auto fewer = static_cast<double>(std::min(waited.size(), others.size()));
  const double chance = 3 * (quartile(more, 3) - quartile(more, 1)) / std::sqrt(fewer);
  for (std::size_t n = 1; n <= 3; ++n) {
    if (std::abs(quartile(waited, n) - quartile(others, n)) > 0.15 * quartile(others, n) + chance) return false;
  }
  return true;
}

void mark_waits(const Visits& visits, Where where, std::size_t workers) {
  replay(visits, [&](const Visit& visit, const std::vector<Time>& ends) {
    spans::Span& span = *visit.span;
    span.workers = static_cast<std::uint32_t>(workers);
    span.queued = std::min(wait_of(visit, ends, where, workers), visit.longest_wait(where));
    if (where == Where::before) span.begin = span.begin - span.queued;
  });
}

/// The most requests at once, if a good part of all requests reach that number. Otherwise 0.
std::size_t plateau_of(const Visits& visits) {
  std::map<std::size_t, std::size_t> counts;
  replay(visits, [&](const Visit& visit, const std::vector<Time>& ends) {
    const auto ended = std::lower_bound(ends.begin(), ends.end(), visit.begin, std::greater<>());
    ++counts[static_cast<std::size_t>(ended - ends.begin()) + 1];
  });
  const auto [most, count] = *counts.rbegin();
  return most > 1 && most <= kMostWorkers && count >= 20 && count >= visits.size() / 5 ? most : 0;
}

}  // namespace

void find_queues(Forest& forest, const spans::Names& names) {
  std::map<std::uint32_t, Visits> services;
  for (std::size_t i = 0; i < forest.traces.size(); ++i) add_visits(forest.traces[i], forest.shifts[i], services);
  for (auto& [service, visits] : services) {
    order_and_find_delays(visits);
    const std::string name = spans::printable(names[service]);
    for (const Where where : {Where::within, Where::before}) {
      const std::size_t workers = best_workers(visits, where);
      if (workers == 0 || !waits_explain(visits, where, workers)) continue;
      mark_waits(visits, where, workers);
      if (where == Where::before)
        forest.notes.push_back(fmt::format("the times of {} include the waits before its spans begin", name));
      break;
    }
    const bool from_outside =
        std::all_of(visits.begin(), visits.end(), [](const Visit& v) { return v.span->parent == spans::kNoSpan; });
    if (const std::size_t most = from_outside && visits.front().span->workers == 0 ? plateau_of(visits) : 0; most > 0) {
      forest.notes.push_back(fmt::format(
          "{} often has {} requests at once and never more: if these are its workers, set them; no span shows a wait", name, most));
    }
  }
}

}  // namespace sim::imports
