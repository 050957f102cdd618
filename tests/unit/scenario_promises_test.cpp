// A scenario's own promises: each figure against a slow count from its definition (docs/reference/promises.md), and their reader.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/scenario/judge_promises.hpp"
#include "sim/scenario/judges/group_claim.hpp"
#include "tests/unit/scenario_support.hpp"

namespace promises_test {

using namespace toy;  // NOLINT(google-build-using-namespace)

ClaimStatus status_of(const verdicts::Finding& finding) { return verdicts::report_of("promise", "promise", finding).status; }
ClaimStatus status_of_requests(const Promise& promise, std::span<const SeenRequest> requests) {
  return status_of(judge_requests(promise, requests));
}
using How = SeenRequest::End;
using Requests = std::vector<SeenRequest>;

constexpr std::int64_t kTicks = 60;
constexpr std::int64_t kNever = 1'000'000;

Requests random_requests(Rng& rng) {
  Requests out(rng.below(14));
  for (SeenRequest& it : out) {
    it.begin.ns = static_cast<std::int64_t>(rng.below(kTicks));
    it.end.ns = it.begin.ns + 1 + static_cast<std::int64_t>(rng.below(12));
    it.how = it.end.ns >= kTicks ? How::open : static_cast<How>(rng.below(3));
    it.end.ns = std::min(it.end.ns, kTicks);
  }
  std::stable_sort(out.begin(), out.end(), [](const SeenRequest& a, const SeenRequest& b) { return a.end < b.end; });
  // Ends at one instant have an order that a count by ticks cannot know.
  const auto same_end = [](const SeenRequest& a, const SeenRequest& b) { return a.end == b.end && a.how != How::open; };
  out.erase(std::unique(out.begin(), out.end(), same_end), out.end());
  return out;
}

/// Whether the tick that begins at `tick` is part of an outage.
bool is_out(const Requests& all, std::int64_t tick) {
  std::int64_t served = 0;
  std::int64_t next_served = kNever;
  for (const SeenRequest& it : all) {
    if (it.begin.ns <= tick && tick < it.end.ns) return true;
    if (it.how == How::ok && it.end.ns <= tick) served = std::max(served, it.end.ns);
    if (it.how == How::ok && it.end.ns > tick) next_served = std::min(next_served, it.end.ns);
  }
  const auto fails_in = [&](std::int64_t after, std::int64_t until) {
    return std::any_of(all.begin(), all.end(),
                       [&](const auto& it) { return it.lost() && after < it.end.ns && it.end.ns <= until; });
  };
  if (!fails_in(served, tick)) return false;
  if (fails_in(tick, next_served)) return true;
  // The pause between the last failure and the next request.
  std::int64_t pause_from = 0;
  std::int64_t pause_until = kNever;
  for (const SeenRequest& it : all) {
    if (it.end.ns <= tick) pause_from = std::max(pause_from, it.end.ns);
    if (it.begin.ns > tick) pause_until = std::min(pause_until, it.begin.ns);
  }
  return pause_until - pause_from <= std::min(next_served, kTicks) - pause_until;
}

std::int64_t longest_outage(const Requests& all) {
  std::int64_t longest = 0;
  std::int64_t length = 0;
  for (std::int64_t tick = 0; tick < kTicks; ++tick) {
    const bool served = std::any_of(all.begin(), all.end(), [&](const auto& it) { return it.how == How::ok && it.end.ns == tick; });
    if (served) length = 0;
    length = is_out(all, tick) ? length + 1 : 0;
    longest = std::max(longest, length);
  }
  return longest;
}

/// Whether the requests that were made in this window keep an upper bound. Empty: there is nothing to judge.
std::optional<bool> window_keeps(const Promise& promise, const Requests& all, std::int64_t from, std::int64_t until) {
  const auto bound = static_cast<std::int64_t>(promise.bound.value);
  std::int64_t good = 0;
  std::int64_t bad = 0;
  for (const SeenRequest& it : all) {
    if (it.begin.ns < from || it.begin.ns >= until) continue;
    if (promise.figure == Promise::Figure::errors) {
      good += it.how == How::ok ? 1 : 0;
      bad += it.lost() ? 1 : 0;
    } else if (it.how == How::unanswered || (it.end - it.begin).ns >= bound) {
      ++bad;
    } else if (it.how == How::ok) {
      ++good;
    }
  }
  if (good + bad == 0) return std::nullopt;
  if (promise.figure == Promise::Figure::errors) return bad * 100 < bound * (good + bad);
  return static_cast<std::uint64_t>(good) * Ratio::kOne >= promise.quantile.billionths * static_cast<std::uint64_t>(good + bad);
}

ClaimStatus slow_status(const Promise& promise, const Requests& all) {
  const std::int64_t length = promise.window ? promise.window->ns : kTicks;
  ClaimStatus out = ClaimStatus::not_judged;
  for (std::int64_t begin = 0; begin < kTicks; begin += length) {
    const std::int64_t end = std::min(begin + length, kTicks);
    const std::optional<bool> keeps = window_keeps(promise, all, end - length, end);
    if (keeps.has_value() && !*keeps) return ClaimStatus::violated;
    if (keeps.has_value()) out = ClaimStatus::holds;
  }
  return out;
}

Promise below(Promise::Figure figure, std::uint64_t bound) {
  return {
      .name = "promises.p", .measure = "s.m", .figure = figure, .bound = {.value = static_cast<double>(bound)}, .until = {kTicks}};
}

TEST_CASE("errors and percentiles agree with a count of good and bad requests", "[promises]") {
  std::vector<int> seen(6);
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    Rng rng(seed, "promises", 0);
    const Requests all = random_requests(rng);
    Promise promise =
        seed % 2 == 0 ? below(Promise::Figure::errors, rng.below(102)) : below(Promise::Figure::latency, rng.below(14));
    promise.quantile = Ratio::percent(1 + rng.below(100));
    if (rng.below(2) == 0) promise.window = Duration{1 + static_cast<std::int64_t>(rng.below(kTicks))};
    const ClaimStatus status = status_of_requests(promise, all);
    if (status != slow_status(promise, all)) FAIL("seed " << seed);
    ++seen[static_cast<std::size_t>(status)];
  }
  for (const ClaimStatus status : {ClaimStatus::holds, ClaimStatus::violated, ClaimStatus::not_judged})
    CHECK(seen[static_cast<std::size_t>(status)] > 500);
}

TEST_CASE("the longest outage agrees with a look at each instant", "[promises]") {
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    Rng rng(seed, "outages", 0);
    const Requests all = random_requests(rng);
    if (all.empty()) continue;
    const auto longest = static_cast<std::uint64_t>(longest_outage(all));
    const bool exact = status_of_requests(below(Promise::Figure::outage, longest), all) == ClaimStatus::violated &&
                       status_of_requests(below(Promise::Figure::outage, longest + 1), all) == ClaimStatus::holds;
    if (!exact) FAIL("seed " << seed << ": " << longest << " ticks");
  }
  CHECK(status_of_requests(below(Promise::Figure::outage, 1), {}) == ClaimStatus::not_judged);
}

TEST_CASE("a measure is judged at each point, and only in its own unit", "[promises]") {
  const auto status = [](const char* bound, const std::vector<Value>& values) {
    Promise promise = below(Promise::Figure::measure, 0);
    promise.bound = Quantity::from(parsed(bound)).value_or(Quantity());
    return status_of(judge_measure(promise, values));
  };
  CHECK(status("5", {parsed("[1, 4.5, 2]")}) == ClaimStatus::holds);
  CHECK(status("5", {parsed("[1, 5, 2]")}) == ClaimStatus::violated);
  CHECK(status("5", {Value("2.5"), Value("2.75")}) == ClaimStatus::violated);
  CHECK(status(R"("4%")", {Value("3.82%, median wait 500ms")}) == ClaimStatus::holds);
  CHECK(status(R"("1s")", {Value("1500ms")}) == ClaimStatus::violated);
  for (const Value& other : {Value("500ms"), Value("0 of 1020 failed"), Value(), parsed("{}"), parsed("[]")})
    CHECK(status("5", {other}) == ClaimStatus::not_judged);
}

}  // namespace promises_test
