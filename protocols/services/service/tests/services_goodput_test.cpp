// The judge of goodput-recovers, against one that recounts every request for every stretch, and against known rates of failure.
#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "protocols/services/service/goodput.hpp"
#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace goodput_test {

using protocols::services::Goodput;
using sim::Duration;
using sim::NodeId;
using sim::Time;
using Answer = Goodput::Answer;
using Finding = Goodput::Finding;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

struct Request {
  NodeId server{};
  Time arrived{};
  Time deadline{};
  Time answered{};
  Answer answer{};
};

struct Load {
  std::uint32_t servers = 1;
  Duration interval = 100_ms;
  Duration work = 10_ms;
  Duration patience = 60_s;
  std::uint32_t percent_failing = 0;  // at once
  std::uint32_t percent_left_out = 0;
  Time outage_from{};  // in an outage, the first server answers far too late
  Time outage_until{};
  Time end = Time{} + 20_s;
};

std::vector<Request> requests_of(const Load& load, sim::Rng& rng) {
  std::vector<Request> out;
  for (Time at = Time{} + sim::exponential(rng, load.interval); at < load.end; at = at + sim::exponential(rng, load.interval)) {
    Request request{
        .server = NodeId{static_cast<std::uint32_t>(rng.below(load.servers))}, .arrived = at, .deadline = at + load.patience};
    request.answered = at + sim::exponential(rng, load.work);
    if (rng.below(100) < load.percent_left_out) request.answer = Answer::left_out;
    if (rng.below(100) < load.percent_failing) {
      request.answer = Answer::error;
      request.answered = at;
    }
    if (request.server == NodeId{0} && at >= load.outage_from && at < load.outage_until) request.answered = request.deadline + 3_s;
    out.push_back(request);
  }
  return out;
}

/// The verdicts at `looks`. The first look begins the quiet time.
std::vector<Goodput::Verdict> verdicts_of(const std::vector<Request>& requests, const std::vector<Time>& looks) {
  std::multimap<Time, std::pair<std::size_t, bool>> events;  // a request, and whether this is its arrival
  for (std::size_t i = 0; i < requests.size(); ++i) {
    events.emplace(requests[i].arrived, std::pair(i, true));
    events.emplace(requests[i].answered, std::pair(i, false));
  }
  Goodput goodput;
  std::vector<Goodput::Verdict> out;
  auto next = events.begin();
  for (const Time look : looks) {
    for (; next != events.end() && next->first <= look; ++next) {
      const auto [number, arrives] = next->second;
      const Request& request = requests[number];
      if (arrives) goodput.arrive(request.server, number, request.arrived, request.deadline);
      if (!arrives) goodput.answer(request.server, number, request.answered, request.answer);
    }
    out.push_back(goodput.judge(look));
  }
  return out;
}

class SlowJudge {
 public:
  SlowJudge(const std::vector<Request>& requests, std::uint32_t servers, Time quiet, Time now)
      : requests_(&requests), servers_(servers), quiet_(quiet), now_(now) {}

  Goodput::Verdict verdict() const {
    const Counted in_quiet = count(std::nullopt, quiet_);
    if (in_quiet.good + in_quiet.failed == 0) return {.finding = Finding::idle};
    bool good = in_quiet.good > 0 && share_met(deciding(std::nullopt));
    const double growth = in_quiet.open - SlowJudge(*requests_, servers_, quiet_, quiet_).count(std::nullopt, quiet_).open;
    if (growth > 0 && z(in_quiet.good, growth) < -4.5 + kRounding) good = false;
    for (std::uint32_t i = 0; i < servers_; ++i) {
      if (failing(NodeId{i})) return {.finding = Finding::failing, .server = NodeId{i}};
      const Counted own = deciding(NodeId{i});
      if (!share_met(own) && own.charged > 0) good = false;
    }
    return {.finding = good ? Finding::good : Finding::unclear};
  }

 private:
  struct Counted {
    double good = 0;
    double failed = 0;
    double charged = 0;
    double open = 0;
  };
  static constexpr double kRounding = 1e-9;

  /// Standard deviations by which the share of good requests lies above 80 %.
  static double z(double good, double failed) {
    const double all = good + failed;
    return all == 0 ? 0 : (good / all - 0.8) / std::sqrt(0.8 * 0.2 / all);
  }
  static bool share_met(const Counted& c) { return z(c.good, c.failed) > -kRounding; }

  Counted count(std::optional<NodeId> server, Time since) const {
    Counted out;
    for (const Request& r : *requests_) {
      if (r.arrived > now_ || (server && r.server != *server)) continue;
      const Time ended = std::min(r.answered, r.deadline);
      const bool failed = r.answered > r.deadline || r.answer == Answer::error;
      if (ended > now_) ++out.open;
      if (ended > now_ || ended < since) continue;
      if (!failed && r.answer == Answer::ok) ++out.good;
      if (failed) ++out.failed;
      if (failed && r.arrived >= quiet_) ++out.charged;
    }
    return out;
  }
  /// The shortest first.
  std::vector<Counted> stretches(std::optional<NodeId> server) const {
    std::vector<Counted> out;
    for (std::int64_t second = now_.ns / 1'000'000'000 - 1; second >= -1; --second)
      out.push_back(count(server, Time{} + 1_s * second));
    return out;
  }
  Counted deciding(std::optional<NodeId> server) const {
    const std::vector<Counted> all = stretches(server);
    for (const Counted& c : all) {
      if (z(c.good, c.failed) > std::sqrt(3.0) - kRounding || z(c.good, c.failed) < -4.5 + kRounding) return c;
    }
    return all.back();
  }
  bool failing(NodeId server) const {
    for (const Counted& c : stretches(server)) {
      if (z(c.good, c.charged) > -kRounding) return false;
      if (z(c.good, c.charged) < -4.5 + kRounding && z(c.good + c.open, c.charged) < -kRounding) return true;
    }
    return false;
  }

  const std::vector<Request>* requests_;
  std::uint32_t servers_;
  Time quiet_;
  Time now_;
};

template <class T>
T one_of(sim::Rng& rng, std::initializer_list<T> choices) {
  return choices.begin()[rng.below(choices.size())];
}

/// In how many of 100 seeds the last of the looks in a quiet time of 10 s finds that.
int percent_found(const Load& load, Finding finding) {
  int out = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    sim::Rng rng(seed);
    out += verdicts_of(requests_of(load, rng), {load.end - 10_s, load.end}).back().finding == finding ? 1 : 0;
  }
  return out;
}

TEST_CASE("services: the judge of goodput agrees with one that recounts everything", "[services]") {
  std::map<Finding, int> found;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    sim::Rng rng(seed);
    const Load load{.servers = one_of(rng, {1U, 2U, 4U}),
                    .interval = one_of(rng, {40_ms, 200_ms, 1000_ms, 4000_ms}),
                    .work = one_of(rng, {10_ms, 800_ms, 3000_ms}),
                    .patience = one_of(rng, {1_s, 5_s, 60_s}),
                    .percent_failing = one_of(rng, {0U, 0U, 10U, 20U, 40U, 90U}),
                    .percent_left_out = one_of(rng, {0U, 50U}),
                    .outage_from = Time{} + one_of(rng, {2_s, 12_s, 30_s}),
                    .outage_until = Time{} + one_of(rng, {8_s, 14_s, 30_s})};
    const std::vector<Request> requests = requests_of(load, rng);
    std::vector<Time> looks;
    for (Time at = Time{} + sim::exponential(rng, 5_s); at < load.end + 3_s; at = at + sim::exponential(rng, 2_s))
      looks.push_back(at);
    const std::vector<Goodput::Verdict> verdicts = verdicts_of(requests, looks);
    for (std::size_t i = 0; i < looks.size(); ++i) {
      INFO("seed " << seed << ", look " << i);
      const Goodput::Verdict slow = SlowJudge(requests, load.servers, looks.front(), looks[i]).verdict();
      REQUIRE(verdicts[i].finding == slow.finding);
      REQUIRE(verdicts[i].server == slow.server);
      ++found[slow.finding];
    }
  }
  for (const Finding finding : {Finding::good, Finding::failing, Finding::unclear, Finding::idle}) CHECK(found[finding] > 200);
}

TEST_CASE("services: the judge of goodput accuses no healthy server, however few or slow its requests are", "[services]") {
  for (const Duration interval : {50_ms, 1000_ms, 3000_ms}) {
    for (const Duration work : {10_ms, 10'000_ms}) {
      INFO(to_text(interval) << " apart, " << to_text(work) << " of work");
      CHECK(percent_found({.servers = 3, .interval = interval, .work = work, .percent_failing = 10}, Finding::failing) == 0);
    }
  }
  CHECK(percent_found({.interval = 1_s, .work = 800_ms}, Finding::good) == 100);
  CHECK(percent_found({.interval = 50_ms, .percent_failing = 5}, Finding::good) == 100);
}

TEST_CASE("services: the judge of goodput passes no server at which most requests fail", "[services]") {
  for (const Duration interval : {50_ms, 1000_ms, 3000_ms}) {
    INFO(to_text(interval) << " apart");
    CHECK(percent_found({.interval = interval, .percent_failing = 70, .end = Time{} + 60_s}, Finding::good) == 0);
  }
  CHECK(percent_found({.interval = 50_ms, .percent_failing = 70}, Finding::failing) == 100);
  // One server in two hangs, and no deadline comes.
  CHECK(percent_found({.servers = 2, .interval = 50_ms, .outage_until = Time::max()}, Finding::good) == 0);
  // One server in four hangs.
  CHECK(percent_found({.servers = 4, .interval = 20_ms, .patience = 1_s, .outage_until = Time::max()}, Finding::failing) == 100);
}

}  // namespace goodput_test
