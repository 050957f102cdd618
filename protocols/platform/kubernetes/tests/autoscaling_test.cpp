// The autoscaler and cron schedules. Vectors are from the unit tests of Kubernetes (pkg/controller) and from its documentation.
#include "protocols/platform/kubernetes/autoscaling.hpp"

#include <chrono>

#include "protocols/platform/kubernetes/cron.hpp"
#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace autoscaling_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)

constexpr Time kNow = Time{} + 1000_s;
constexpr std::int64_t kMissing = -1;

/// Ready pods that request one core, and have used this much of it.
struct Target {
  explicit Target(const std::vector<std::int64_t>& millicores) : pods(millicores.size()) {
    PodSpec spec;
    spec.containers.emplace_back().requests.cpu = 1000;
    for (std::size_t i = 0; i < pods.size(); ++i) {
      pods[i].spec = spec;
      pods[i].status.phase = Phase::running;
      pods[i].status.ready = true;
      pods[i].status.started = Time{};
      samples.push_back({.pod = &pods[i], .at = kNow, .window = 15_s});
      if (millicores[i] != kMissing) samples.back().cpu = millicores[i];
    }
    autoscaler.max_replicas = 1000;
    autoscaler.metrics = {{false, 10, 0}};
  }
  std::int32_t size() const { return static_cast<std::int32_t>(pods.size()); }
  std::int32_t wants(std::int32_t percent) const { return replicas_for({false, percent, 0}, size(), samples, kNow).value_or(-1); }
  std::int32_t desired(Duration later = {}) { return desired_replicas(autoscaler, size(), samples, kNow + later, history); }

  std::vector<Pod> pods;
  std::vector<PodSample> samples;
  Autoscaler autoscaler;
  ScalingHistory history;
};

std::vector<std::int64_t> all(std::size_t pods, std::int64_t millicores) {
  std::vector<std::int64_t> out(pods, millicores);
  return out;
}

TEST_CASE("autoscaler: the ratio, its tolerance, and pods without a sample", "[autoscaler]") {
  CHECK(Target({300, 500, 700}).wants(30) == 5);
  CHECK(Target({100, 300, 500, 250, 250}).wants(50) == 3);
  CHECK(Target({1010, 1030, 1020}).wants(100) == 3);
  CHECK(Target({1110, 1110, 1110}).wants(100) == 4);
  CHECK(Target({100, 100, kMissing, kMissing}).wants(50) == 4);
  CHECK(Target({100, 100, 100, kMissing}).wants(50) == 3);
  CHECK(Target({1900, kMissing}).wants(100) == 2);
  CHECK(Target({kMissing}).wants(50) == -1);
  const Target t({300, 500, 700});
  CHECK(replicas_for({false, 0, 250}, 3, t.samples, kNow) == std::optional(6));
}

// computeReplicasForMetrics in horizontal.go.
TEST_CASE("autoscaler: with an unknown metric it scales up and not down, and keeps its bounds", "[autoscaler]") {
  const auto desired = [](std::int64_t millicores, bool has_cpu, std::int32_t least, std::int32_t most) {
    Target t(all(4, millicores));
    if (!has_cpu) t.autoscaler.metrics.clear();
    *t.autoscaler.has_other_metric = true;
    t.autoscaler.min_replicas = least;
    t.autoscaler.max_replicas = most;
    t.desired();
    return t.desired(400_s);
  };
  CHECK(desired(10, true, 1, 9) == 4);
  CHECK(desired(150, true, 1, 9) == 6);
  CHECK(desired(150, false, 1, 9) == 4);
  CHECK(desired(150, false, 5, 9) == 5);
  CHECK(desired(150, false, 1, 3) == 3);
}

TEST_CASE("autoscaler: a utilization needs a request of each container and sidecar", "[autoscaler]") {
  Autoscaler autoscaler;
  PodSpec spec;
  spec.containers.emplace_back().requests.cpu = 100;
  spec.init_containers.emplace_back().name = "log";
  CHECK(reach_of(autoscaler, spec).down);
  spec.init_containers[0].sidecar = true;
  CHECK_FALSE(reach_of(autoscaler, spec).up);
  CHECK(reach_of(autoscaler, spec).missing.at(0).container == "log");
  autoscaler.metrics.push_back({.memory = true, .average = 1000});
  CHECK(reach_of(autoscaler, spec).up);
  CHECK_FALSE(reach_of(autoscaler, spec).down);
}

TEST_CASE("autoscaler: the processor time of a starting pod does not count", "[autoscaler]") {
  Target t({300, 500, 700});
  t.pods[0].status.ready = false;
  CHECK(t.wants(30) == 4);
  t.pods[0].status.ready_changed = Time{} + 100_s;  // it was ready once
  CHECK(t.wants(30) == 5);
  t.pods[0].status.ready = true;
  t.pods[0].status.started = kNow - 60_s;
  t.pods[0].status.ready_changed = kNow - 10_s;  // within the sample
  CHECK(t.wants(30) == 4);
  t.pods[2].meta.deleted = kNow;
  CHECK(t.wants(30) == 3);
}

TEST_CASE("autoscaler: it doubles at most, and shrinks to the highest wish of five minutes", "[autoscaler]") {
  CHECK(Target(all(10, 500)).desired() == 20);
  CHECK(Target(all(1, 900)).desired() == 4);
  Target idle(all(10, 20));
  CHECK(idle.desired() == 10);
  CHECK(idle.desired(300_s) == 10);
  idle.autoscaler.metrics.push_back({true, 50, 0});  // it fails: no memory is requested
  CHECK(idle.desired(301_s) == 10);
  idle.autoscaler.metrics.pop_back();
  CHECK(idle.desired(302_s) == 2);
}

TEST_CASE("autoscaler: behavior limits the change since the start of each period", "[autoscaler]") {
  Target t(all(100, 500));
  Behavior& behavior = t.autoscaler.behavior.emplace();
  behavior.up.policies = {{{150, false}, 120_s}};
  t.history.changes = {{kNow - 100_s, 15}};
  CHECK(t.desired() == 235);

  Target down(all(80, 1));
  ScalingRules& rules = down.autoscaler.behavior.emplace().down;
  rules = {0_s, Select::max, {{{4, false}, 60_s}, {{10, true}, 60_s}}};
  CHECK(down.desired() == 72);
  rules.select = Select::min;
  CHECK(down.desired(60_s) == 76);
  rules.select = Select::disabled;
  CHECK(down.desired(120_s) == 80);
}

// ---- cron -----------------------------------------------------------------------------------------------------------

constexpr Duration kHour = 3600_s;

Schedule schedule(std::string_view text) {
  const auto parsed = Schedule::parse(text);
  REQUIRE(parsed.ok());
  return *parsed;
}

TEST_CASE("cron: only the latest missed time starts", "[cron]") {
  const Schedule hourly = schedule("@hourly");
  const Time now = Time{} + kHour * 5 + 60_s;
  CHECK(cron_due(hourly, Time{} + 10_s, now).start == std::optional(Time{} + kHour * 5));
  CHECK_FALSE(cron_due(hourly, Time{} + 10_s, now).too_many);
  CHECK_FALSE(cron_due(hourly, Time{} + 10_s, now, 30_s).start);
  CHECK(cron_due(schedule("* * * * *"), Time{}, now).too_many);
  CHECK(schedule("@every 1h30m").next(Time{} + 1_s) == Time{} + 5401_s);
  CHECK(schedule("10/20 1 * * ?").next(Time{} + kHour + 600_s) == Time{} + kHour + 1800_s);
  CHECK(schedule("0 0 30 FEB *").next(Time{}) == Time::max());
  for (const char* wrong :
       {"", "* * * *", "60 * * * *", "* * 0 * *", "* * * * 7", "5-1 * * * *", "*/0 * * * *", "@often", "@every x"})
    CHECK_FALSE(Schedule::parse(wrong).ok());
}

TEST_CASE("cron: days agree with the standard library's calendar", "[cron]") {
  namespace chrono = std::chrono;
  sim::Rng rng(1, "cron", 0);
  for (int i = 0; i < 500; ++i) {
    const auto month = static_cast<unsigned>(1 + rng.below(12));
    const auto date = static_cast<unsigned>(1 + rng.below(29));
    const auto weekday = static_cast<unsigned>(rng.below(14));  // from 7 on: any
    const auto from = static_cast<std::int64_t>(rng.below(20'000));
    const auto matches = [&](std::int64_t n) {
      const chrono::sys_days day = chrono::sys_days(chrono::year(2026) / 1 / 1) + chrono::days(n);
      const chrono::year_month_day civil(day);
      return civil.month() == chrono::month(month) &&
             (civil.day() == chrono::day(date) || chrono::weekday(day).c_encoding() == weekday);
    };
    std::int64_t day = from + 1;
    while (!matches(day)) ++day;
    const std::string text =
        "0 0 " + std::to_string(date) + " " + std::to_string(month) + " " + (weekday < 7 ? std::to_string(weekday) : "*");
    REQUIRE(schedule(text).next(Time{} + kHour * (24 * from)) == Time{} + kHour * (24 * day));
  }
}

}  // namespace autoscaling_test
