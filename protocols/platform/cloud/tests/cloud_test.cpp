// The calculations of the cloud against the figures in the documentation of Amazon EC2, EBS, EC2 Auto Scaling and IAM.
// tests/cli/cloud.sh has whole runs.
#include <algorithm>

#include "protocols/platform/cloud/credits.hpp"
#include "protocols/platform/cloud/scaling.hpp"
#include "protocols/platform/cloud/shuffle.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace protocols::cloud;  // NOLINT(google-build-using-namespace)

constexpr std::int64_t kCredit = 60 * Credits::kSecond;

int seconds_of_burst(std::uint32_t gib) {
  Credits credits = Credits::of_volume(gib, 5'400'000, 3000);
  int seconds = 0;
  for (; credits.allowance() == 3000; ++seconds) credits.pass(1_s, credits.allowance());
  return seconds;
}

std::vector<Sample> cpu_for(std::size_t periods, std::uint64_t percent) {
  return {periods, Sample{.cpu = Ratio::percent(percent)}};
}

Group group_at_half() {
  Group group;
  group.max = 100;
  group.target_cpu = Ratio::percent(50);
  return group;
}

// IAM's flow chart, one question after the other.
bool allowed_slowly(const std::vector<Statement>& all, const std::string& who, Action action, const std::string& resource) {
  const auto says = [&](Effect effect, const std::string* boundary) {
    return std::any_of(all.begin(), all.end(), [&](const Statement& s) {
      return s.effect == effect && (boundary == nullptr || s.boundary == *boundary) && s.applies(who, action, resource);
    });
  };
  if (says(Effect::deny, nullptr)) return false;
  for (const Statement& s : all) {
    if (!s.boundary.empty() && matches(s.principal, who) && !says(Effect::allow, &s.boundary)) return false;
  }
  const std::string identity;
  return says(Effect::allow, &identity);
}

}  // namespace

TEST_CASE("cloud: a gp2 volume bursts for 5.4 million / (3000 - 3 GiB) seconds") {
  CHECK(seconds_of_burst(100) == 2000);
  CHECK(seconds_of_burst(250) == 2400);
  CHECK(seconds_of_burst(500) == 3600);
  CHECK(Credits::of_volume(1, 0, 3000).allowance() == 100);
  CHECK(Credits::of_volume(16'384, 0, 3000).allowance() == 16'000);
}

TEST_CASE("cloud: a t3.nano at 2 % gains 3.6 credits an hour, up to those of a day") {
  Credits credits = Credits::of(*Config{}.type("t3.nano"));
  const auto hours = [&](int n) {
    for (int i = 0; i < n * 3600; ++i) credits.pass(1_s, credits.peak / 50);
  };
  hours(1);
  CHECK(credits.level == kCredit * 36 / 10);
  hours(48);
  CHECK(credits.level == kCredit * 144);
}

TEST_CASE("cloud: credits are conserved, and an instance that does not borrow stays within them") {
  for (const bool unlimited : {false, true}) {
    InstanceType type = *Config{}.type("t3.micro");
    type.unlimited = unlimited;
    Credits credits = Credits::of(type);
    sim::Rng rng(1, "load", 0);
    std::int64_t balance = 0;
    for (int second = 0; second < 50'000; ++second) {
      const auto used = std::min(credits.allowance(), static_cast<std::int64_t>(rng.below(2 * Credits::kSecond)));
      balance += credits.earns - used + credits.pass(1_s, used);
    }
    CHECK(credits.level == balance);
    CHECK((unlimited ? credits.level < -credits.cap / 2 : credits.level >= 0));
  }
}

TEST_CASE("cloud: target tracking rounds to the larger group, and waits for its alarms") {
  const Group group = group_at_half();
  CHECK(tracked_size(group, {.desired = 5, .warm = 5}, cpu_for(3, 65)) == 7);  // 1.5 more
  CHECK(tracked_size(group, {.desired = 5, .warm = 5}, cpu_for(2, 65)) == 5);
  CHECK(tracked_size(group, {.desired = 5, .warm = 5}, cpu_for(15, 35)) == 4);  // 1.5 fewer
  CHECK(tracked_size(group, {.desired = 5, .warm = 5}, cpu_for(14, 35)) == 5);
  CHECK(tracked_size(group, {.desired = 5, .warm = 5}, std::vector<Sample>(15)) == 5);
}

TEST_CASE("cloud: instances that warm up are not asked for twice, and stop a scale-in") {
  const Group group = group_at_half();
  CHECK(tracked_size(group, {.desired = 7, .warm = 5, .warming = 2}, cpu_for(3, 65)) == 7);
  CHECK(tracked_size(group, {.desired = 7, .warm = 5, .warming = 2}, cpu_for(3, 90)) == 9);
  CHECK(tracked_size(group, {.desired = 7, .warm = 5, .warming = 2}, cpu_for(15, 10)) == 7);
}

TEST_CASE("cloud: with two targets a group grows if one wants it, and shrinks only if both do") {
  Group group = group_at_half();
  group.target_requests = Ratio::one();
  const auto size = [&](std::uint64_t cpu, std::uint64_t requests) {
    return tracked_size(group, {.desired = 10, .warm = 10}, std::vector(15, Sample{Ratio::percent(cpu), Ratio::percent(requests)}));
  };
  CHECK(size(10, 200) == 20);
  CHECK(size(10, 100) == 10);
  CHECK(size(10, 50) == 5);
}

TEST_CASE("cloud: policies are decided as by IAM's flow chart") {
  sim::Rng rng(1, "policies", 0);
  const auto one_of = [&](const std::vector<std::string>& all) { return all[rng.below(all.size())]; };
  int granted = 0;
  int differs = 0;
  for (int i = 0; i < 5000; ++i) {
    std::vector<Statement> all(1 + rng.below(5));
    for (Statement& s : all) {
      s.effect = rng.below(4) == 0 ? Effect::deny : Effect::allow;
      s.principal = one_of({"*", "ops", "dev"});
      s.actions = {one_of({"*", "st*", "run"})};
      s.resources = {one_of({"*", "db*", "web"})};
      s.boundary = one_of({"", "", "", "team", "company"});
    }
    const bool expected = allowed_slowly(all, "ops", Action::stop, "db-1");
    REQUIRE(allowed(all, "ops", Action::stop, "db-1") == expected);
    granted += expected ? 1 : 0;
    differs += allowed(all, "ops", Action::stop, "db-1", Mutant::first_statement_wins) != expected ? 1 : 0;
  }
  CHECK(granted > 500);
  CHECK(differs > 100);
}

TEST_CASE("cloud: the numbers of shuffle shards") {
  CHECK(combinations(8, 2) == 28U);
  CHECK(combinations(100, 5) == 75'287'520U);
  CHECK(combinations(2048, 4) == 730'862'190'080U);
  CHECK_FALSE(combinations(2048, 40));
}
