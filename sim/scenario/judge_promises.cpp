#include "sim/scenario/judge_promises.hpp"

#include <algorithm>
#include <limits>

#include "sim/core/percentile.hpp"
#include "sim/core/tree.hpp"

namespace sim {

namespace {

using Figure = Promise::Figure;
using How = SeenRequest::End;
using Requests = std::span<const SeenRequest>;

/// A figure of some requests.
struct Measured {
  double value = 0;
  std::string text;     ///< the value, and what it comes from
  SeenRequest witness;  ///< the request to look at
};

std::string time_text(Time at) { return Quantity::of(at - Time{}).text(); }

std::optional<Measured> errors_of(Requests requests) {
  FailureCount count;
  SeenRequest last_lost;
  for (const SeenRequest& it : requests) {
    if (it.how == How::open) continue;
    count.add({.ended = 1, .failed = it.lost() ? 1U : 0U});
    if (it.lost() || count.failed == 0) last_lost = it;
  }
  if (count.ended == 0) return std::nullopt;
  const Quantity share{Quantity::Unit::share, 100 * static_cast<double>(count.failed) / static_cast<double>(count.ended)};
  return Measured{share.value, share.text() + " (" + std::to_string(count.failed) + " of " + std::to_string(count.ended) + ")",
                  last_lost};
}

// By nearest rank. Leaving out what was never answered would let a service that hangs look fast, so that is slower than any
// answer. An error, or a request that is still open, counts once it has taken longer than the bound.
std::optional<Measured> latency_of(Requests requests, const Promise& promise) {
  constexpr double never = std::numeric_limits<double>::infinity();
  std::vector<std::pair<double, const SeenRequest*>> took;
  for (const SeenRequest& it : requests) {
    const double time = it.how == How::unanswered ? never : Quantity::of(it.end - it.begin).value;
    if (it.how == How::ok || time >= promise.bound.value) took.emplace_back(time, &it);
  }
  if (took.empty()) return std::nullopt;
  std::stable_sort(took.begin(), took.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  const auto [time, request] = percentile(took, promise.quantile);
  if (time != never) return Measured{time, Quantity{Quantity::Unit::time, time}.text(), *request};
  const auto unanswered = std::count_if(took.begin(), took.end(), [](const auto& it) { return it.first == never; });
  return Measured{time, "unbounded (" + std::to_string(unanswered) + " of " + std::to_string(took.size()) + " got no answer)",
                  *request};
}

// An outage lies between two successes. It lasts from the first request that failed there to the last, and while one waits for
// the next success. Nobody asks in the pause before that wait, so it counts only if the wait is at least as long.
std::optional<Measured> outage_of(Requests requests, Time from, Time until) {
  // By request: the earliest beginning of it and of those that end later.
  std::vector<Time> waiting_since(requests.size() + 1, Time::max());
  for (std::size_t i = requests.size(); i-- > 0;) waiting_since[i] = std::min(waiting_since[i + 1], requests[i].begin);

  std::optional<Measured> longest;
  const auto consider = [&](Time begin, Time end, const SeenRequest& witness) {
    begin = std::max(begin, from);
    end = std::min(end, until);
    if (begin > end) return;
    const Quantity length = Quantity::of(end - begin);
    if (longest && longest->value >= length.value) return;
    longest = Measured{length.value, length.text() + " (from " + time_text(begin) + " to " + time_text(end) + ")", witness};
  };
  Time served{};
  Time failing_from = Time::max();
  std::optional<Time> failing_until;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const SeenRequest& it = requests[i];
    if (it.lost()) {
      failing_from = std::min(failing_from, std::max(served, waiting_since[i]));
      failing_until = it.end;
      consider(failing_from, it.end, it);
      continue;
    }
    const Time waiting_from = std::max(served, waiting_since[i]);
    const bool joined = failing_until && waiting_from - *failing_until <= it.end - waiting_from;
    consider(joined ? failing_from : waiting_from, it.end, it);
    if (it.how == How::open) continue;
    served = it.end;
    failing_from = Time::max();
    failing_until.reset();
  }
  return longest;
}

Measured successes_of(Requests requests, const Promise& promise, Duration span) {
  const auto ok = std::count_if(requests.begin(), requests.end(), [](const SeenRequest& it) { return it.how == How::ok; });
  Quantity count{Quantity::Unit::number, static_cast<double>(ok)};
  if (promise.figure == Figure::per_second) count.value = count.value * 1e9 / static_cast<double>(span.ns);
  return {count.value, count.text(), requests.empty() ? SeenRequest() : requests.back()};
}

/// Some requests are open at the end of every run, but they are younger than this.
Duration overdue_after(Requests requests) {
  Duration out = 1_s;
  for (const SeenRequest& it : requests) {
    if (it.how == How::ok) out = std::max(out, (it.end - it.begin) * 2);
  }
  return out;
}

/// Whether a bound on errors or latency would be broken if the requests that have been open for so long were given up.
bool depends_on_open(const Promise& promise, Requests requests, Duration age) {
  if (promise.figure != Figure::errors && promise.figure != Figure::failed_attempts && promise.figure != Figure::latency)
    return false;
  std::vector<SeenRequest> given_up(requests.begin(), requests.end());
  for (SeenRequest& it : given_up) {
    if (it.how == How::open && it.end - it.begin >= age) it.how = How::unanswered;
  }
  return judge_requests(promise, given_up).is<verdicts::Failure>();
}

/// A success belongs to the time at which it ends, and all else to the time at which the request was made.
bool counts_by_end(const Promise& promise) { return promise.figure == Figure::per_second || promise.figure == Figure::ok; }

/// Takes the figure of a promise in any window.
class Meter {
 public:
  Meter(const Promise& promise, Requests requests)
      : promise_(promise), requests_(requests), sorted_(requests.begin(), requests.end()) {
    std::stable_sort(sorted_.begin(), sorted_.end(), [&](const auto& a, const auto& b) { return time_of(a) < time_of(b); });
  }

  std::optional<Measured> measure(Time from, Time until) const {
    const Requests inside(first_at(from), first_at(until));
    if (counts_by_end(promise_)) return successes_of(inside, promise_, until - from);
    if (promise_.figure == Figure::outage) return outage_of(requests_, from, until);
    return promise_.figure == Figure::latency ? latency_of(inside, promise_) : errors_of(inside);
  }

 private:
  Time time_of(const SeenRequest& it) const { return counts_by_end(promise_) ? it.end : it.begin; }
  std::vector<SeenRequest>::const_iterator first_at(Time at) const {
    return std::partition_point(sorted_.begin(), sorted_.end(), [&](const SeenRequest& it) { return time_of(it) < at; });
  }

  const Promise& promise_;
  Requests requests_;
  std::vector<SeenRequest> sorted_;
};

verdicts::Holds kept(const Promise& promise, const std::string& worst) { return {.remark = promise.text() + ": " + worst}; }

verdicts::Failure broken(const Promise& promise, const std::string& found) {
  return {.kind = verdicts::FailureKind::promise, .what = "promised " + promise.text() + ", but it is " + found};
}

bool is_worse(const Promise& promise, double value, double than) { return promise.is_upper_bound() ? value > than : value < than; }

}  // namespace

std::optional<Quantity> quantity_in(const Value& value) {
  return Quantity::from(value.text() == nullptr ? value : Value(value.text()->substr(0, value.text()->find(", "))));
}

std::vector<Window> judged_windows(const Promise& promise, Requests requests) {
  // No success is due before the load begins.
  Time first_request = Time::max();
  for (const SeenRequest& it : requests) first_request = std::min(first_request, it.begin);
  const bool waits_for_load = counts_by_end(promise) && promise.from == Time{} && first_request < promise.until;
  const Time from = waits_for_load ? first_request : promise.from;

  const Duration length = std::min(promise.window.value_or(Duration::longest()), promise.until - from);
  std::vector<Window> out;
  for (Time begin = from; begin + length < promise.until; begin = begin + length) out.emplace_back(begin, begin + length);
  out.emplace_back(promise.until - length, promise.until);
  return out;
}

std::vector<std::optional<double>> figures_in(const Promise& promise, Requests requests, std::span<const Window> windows) {
  const Meter meter(promise, requests);
  std::vector<std::optional<double>> out;
  for (const auto& [from, until] : windows) {
    const std::optional<Measured> found = meter.measure(from, until);
    out.push_back(found ? std::optional(found->value) : std::nullopt);
  }
  return out;
}

verdicts::Finding judge_requests(const Promise& promise, Requests requests) {
  assert(promise.about_requests() && promise.from < promise.until);
  const Meter meter(promise, requests);
  std::optional<Measured> worst;
  for (const auto& [from, until] : judged_windows(promise, requests)) {
    std::optional<Measured> found = requests.empty() ? std::nullopt : meter.measure(from, until);
    if (!found) continue;
    if (promise.window) found->text += " from " + time_text(from) + " to " + time_text(until);
    if (!promise.kept_by(found->value)) {
      verdicts::Failure out = broken(promise, found->text);
      out.where.at = found->witness.how == How::open ? found->witness.begin : found->witness.end;
      out.where.event = found->witness.event;
      return out;
    }
    if (!worst || is_worse(promise, found->value, worst->value)) worst = std::move(found);
  }
  if (worst) return kept(promise, worst->text);
  const bool answered = promise.figure == Figure::latency && !requests.empty();
  return verdicts::NotJudged{"no request to " + promise.subject + (answered ? " succeeded" : " ended") + " in its time"};
}

void add_open_requests(const Promise& promise, Requests requests, check::Caveats& caveats) {
  if (!depends_on_open(promise, requests, Duration{})) return;
  const auto open = std::count_if(requests.begin(), requests.end(), [](const SeenRequest& it) { return it.how == How::open; });
  caveats.add_not_checked({.what = "the requests that are open at the end (" + std::to_string(open) + ")",
                           .why = promise.name + " is broken if they get no answer"});
}

verdicts::Finding judge_measure(const Promise& promise, std::span<const Value> values) {
  assert(!promise.about_requests() && !values.empty());
  std::vector<Quantity> points;
  for (const Value& whole : values) {
    const Value& value = tree::at(whole, promise.member);
    const Value::List series = value.list() == nullptr ? Value::List{value} : *value.list();
    if (value.is_nil() || series.empty()) return verdicts::NotJudged{promise.measure + " has no value in this run"};
    points.resize(std::max(points.size(), series.size()), {promise.bound.unit, 0});
    for (std::size_t i = 0; i < series.size(); ++i) {
      const std::optional<Quantity> point = quantity_in(series[i]);
      if (!point || point->unit != promise.bound.unit) {
        return verdicts::NotJudged{promise.measure + " is " + series[i].to_json().substr(0, 200) +
                                   ", which does not compare with " + promise.bound.text()};
      }
      points[i].value += point->value;
    }
  }
  std::size_t worst = 0;
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (is_worse(promise, points[i].value, points[worst].value)) worst = i;
  }
  std::string text = points[worst].text();
  if (points.size() > 1) text += " at point " + std::to_string(worst + 1) + " of " + std::to_string(points.size());
  if (promise.kept_by(points[worst].value)) return kept(promise, text);
  return broken(promise, text);
}

bool depends_on_overdue(const Promise& promise, Requests requests) {
  return depends_on_open(promise, requests, overdue_after(requests));
}

}  // namespace sim
