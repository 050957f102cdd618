// The balancer between clients and servers. Every figure here is counted from messages.
#include <numeric>

#include "protocols/parts/balancing/hashes.hpp"
#include "protocols/services/balancer/node.hpp"
#include "protocols/services/balancer/tests/balancer_support.hpp"

namespace balancer_traffic_test {

using namespace protocols::balancer;  // NOLINT(google-build-using-namespace)
using namespace proxy_test;           // NOLINT(google-build-using-namespace)
using Counts = std::vector<std::uint64_t>;

// The claims of `service` about its own callers do not bind a balancer.
const std::string kBase = R"({"name": "x", "duration": "10s", "quiet": "0s", "network": {"latency": "1ms"},
  "systems": [{"name": "web", "protocol": "service", "nodes": 3, "config": {"service_time": "1ms", "service_distribution": "fixed"}},
              {"name": "lb", "protocol": "balancer", "nodes": ["lb1"], "config": {}}],
  "clients": [{"through": "lb", "think": "10ms", "retry_after": "100s", "give_up_after": "100s"}],
  "checks": ["balancer.request-ends-once", "balancer.only-available-hosts", "balancer.weights-are-exact", "balancer.keys-stay",
             "balancer.refused-only-without-hosts", "balancer.loads-are-true", "balancer.ejection-is-bounded",
             "balancer.retries-within-budget", "balancer.attempts-are-bounded", "balancer.hosts-are-not-overfilled",
             "balancer.servers-exist"]})";

struct Balanced : Played {
  explicit Balanced(const std::string& config, Sets sets = {}) : Played(with(config, std::move(sets))) {}
  static sim::Scenario with(const std::string& config, Sets sets) {
    sets.push_back("systems.1.config={" + config + "}");
    return scenario_of(kBase, sets);
  }
  const Pool& pool() const { return node<Node>("lb1").router.pool; }
  Counts served(Duration by = Duration::longest()) {
    until(by);
    Counts out;
    for (const Host& host : pool().hosts) out.push_back(host.served);
    return out;
  }
  /// What each host gets in that time.
  Counts served(Duration from, Duration to) {
    Counts before = served(from);
    Counts out = served(to);
    before.resize(out.size());
    for (std::size_t i = 0; i < out.size(); ++i) out[i] -= before[i];
    return out;
  }
  /// The hosts of all attempts, as letters.
  std::string order() {
    std::string out;
    while (run.step()) {
      for (const Deed& deed : sim::check::Told<Deed>(run.world().told())) {
        if (deed.did == Did::sent) out += static_cast<char>('a' + deed.host);
      }
    }
    finish();
    return out;
  }
  Standing standing(std::size_t host, Duration at) { return until(at), pool().hosts[host].standing; }
};

double share(const Counts& counts, std::size_t from, std::size_t to) {
  const auto at = [&](std::size_t place) { return counts.begin() + static_cast<std::ptrdiff_t>(place); };
  return std::accumulate(at(from), at(to), 0.0) / std::accumulate(counts.begin(), counts.end(), 0.0);
}

std::string lines(const std::vector<std::string>& settings) {
  std::string out = R"("servers": [)";
  for (std::size_t i = 0; i < settings.size(); ++i)
    out.append(i == 0 ? "" : ", ").append("\"web-").append(std::to_string(i + 1)).append(" ").append(settings[i]).append("\"");
  return out + "]";
}

const std::string kChecked =
    R"("check": "connect", "check_interval": "100ms", "check_timeout": "50ms", "idle_check_interval": "0s")";
const std::string kSlowFirst = R"(faults=[{"at": "0s", "link": "web-1", "against": "lb", "delay": "25ms"}])";

double sojourn(std::uint32_t choices, const std::string& interval, Duration warm_up, Duration length) {
  Played p(catalog_support::scenario("balancer/two-choices.json",
                                     {"systems.1.config.choices=" + std::to_string(choices), "clients.0.interval=" + interval,
                                      "duration=" + to_text(length), "network.latency=1us"}),
           1, false);
  double sum = 0;
  double count = 0;
  for (const Served& request : p.finish().requests()) {
    if (request.began < Time{} + warm_up) continue;
    sum += static_cast<double>(request.took.ns) / 1e8;
    ++count;
  }
  REQUIRE(p.count(false) == 0);
  return sum / count;
}

// Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing": the mean time in the system, in service times, is the sum
// of load^((d^i - d) / (d - 1)) for infinitely many servers. A hundred are a few percent slower.
TEST_CASE("balancer: the supermarket model at 70 % load", "[balancer]") {
  CHECK(between(sojourn(1, "12857us", 10_s, 60_s), 3.333 * 0.93, 3.333 * 1.07));
  CHECK(between(sojourn(2, "12857us", 5_s, 40_s), 1.614 * 0.96, 1.614 * 1.05));
  CHECK(between(sojourn(3, "12857us", 5_s, 40_s), 1.357 * 0.96, 1.357 * 1.05));
}

TEST_CASE("balancer: the supermarket model at 90 % load", "[balancer][long]") {
  CHECK(between(sojourn(1, "10ms", 200_s, 1000_s), 10 * 0.95, 10 * 1.05));
  CHECK(between(sojourn(2, "10ms", 20_s, 400_s), 2.614 * 0.98, 2.614 * 1.05));
  CHECK(between(sojourn(3, "10ms", 20_s, 400_s), 2.028 * 0.98, 2.028 * 1.05));
}

// nginx's ngx_http_upstream_round_robin.c, and Envoy's earliest deadline first.
TEST_CASE("balancer: weights 5, 1, 1 give a a b a c a a", "[balancer]") {
  const std::string weights = lines({"weight=5"});
  CHECK(Balanced(R"("preset": "nginx", )" + weights, {"clients.0.operations=14"}).order() == "aabacaaaabacaa");
  CHECK(Balanced(weights, {"clients.0.operations=14"}).order() == "aaaaabcaaaaabc");
  CHECK(between(share(Balanced(R"("policy": "random", )" + weights).served(), 0, 1), 0.66, 0.77));
}

TEST_CASE("balancer: least request and peak EWMA shun a slow host", "[balancer]") {
  const Sets sets{kSlowFirst, "clients.0.count=6", "duration=3s"};
  CHECK(between(share(Balanced("", sets).served(), 0, 1), 0.33, 0.34));
  CHECK(between(share(Balanced(R"("policy": "least-request")", sets).served(), 0, 1), 0.10, 0.22));
  CHECK(between(share(Balanced(R"("policy": "peak-ewma")", sets).served(), 0, 1), 0.09, 0.14));  // both draws hit it: 1/9
  CHECK(between(share(Balanced(R"("policy": "peak-ewma", "choices": 0)", sets).served(), 0, 1), 0, 0.02));
  CHECK(between(share(Balanced(R"("policy": "least-request", )" + lines({"weight=4"})).served(), 0, 1), 0.66, 0.67));
}

// Envoy's tests of ring hash and Maglev, with its six hosts 127.0.0.1:90 to 95.
TEST_CASE("balancer: the ring of 12 and Maglev's table of 7 are Envoy's", "[balancer]") {
  const Sets sets{
      R"(systems.0.nodes=["127.0.0.1:90", "127.0.0.1:91", "127.0.0.1:92", "127.0.0.1:93", "127.0.0.1:94", "127.0.0.1:95"])",
      "clients.0.operations=100"};
  const auto table = [](const Balanced& b) { return b.pool().levels.at(0).groups.at("").table; };
  Balanced maglev(R"("policy": "maglev", "table_size": 7)", sets);
  Balanced ring(R"("policy": "ring-hash", "ring_size": 12)", sets);
  const std::string by_table = maglev.order();
  const std::string by_ring = ring.order();
  const std::vector<std::uint32_t> slots{2, 4, 0, 1, 5, 0, 3};
  CHECK(table(maglev).maglev->table == slots);
  CHECK(table(ring).ring->owner(0) == 4);
  CHECK(table(ring).ring->owner(3'551'244'743'356'806'947U) == 5);
  CHECK(table(ring).ring->owner(3'551'244'743'356'806'948U) == 3);
  for (std::size_t n = 0; n < 100; ++n) {
    const std::uint64_t hash = protocols::balancing::xxhash64("0." + std::to_string(n + 1));
    CHECK(by_table.at(n) == static_cast<char>('a' + slots[hash % 7]));
    CHECK(by_ring.at(n) == static_cast<char>('a' + table(ring).ring->owner(hash)));
  }
}

// Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded Loads".
TEST_CASE("balancer: a bound on the load spreads a hot key", "[balancer]") {
  const Sets hot{"clients.0.interval=1ms", "clients.0.in_flight=100", "systems.0.config.service_time=30ms",
                 "systems.0.config.workers=100", "duration=1s"};
  const auto busiest = [](const Counts& counts) {
    return std::max({share(counts, 0, 1), share(counts, 1, 2), share(counts, 2, 3)});
  };
  CHECK(between(busiest(Balanced(R"("policy": "ring-hash", "hash_on": "caller")", hot).served()), 1, 1));
  CHECK(between(busiest(Balanced(R"("policy": "ring-hash", "hash_on": "caller", "load_factor": 125)", hot).served()), 0.36, 0.5));
}

TEST_CASE("balancer: keys and sessions move only with their host", "[balancer]") {
  const Sets sets{"clients.0.count=9", "duration=3s", R"(faults=[{"at": "1s", "for": "1s", "kill": "web-2"}])"};
  for (const std::string policy : {R"("policy": "ring-hash", "hash_on": "caller", )", R"("sticky": true, )"}) {
    Balanced b(policy + kChecked, sets);
    CHECK(b.served(1_s)[1] > 0);
    CHECK(b.served(1400_ms, 2_s)[1] == 0);
    CHECK((b.served(2500_ms, 3_s)[1] > 0) == !b.pool().config.sticky);
  }
}

// Envoy, "Priority levels" and "Locality weighted load balancing".
TEST_CASE("balancer: priorities and localities get their shares of the requests", "[balancer]") {
  const std::string second = "priority=1";
  Balanced levels(
      kChecked + ", " + lines({"", "", "", "", second, second, second, second}),
      {"systems.0.nodes=8", "clients.0.count=4", R"(faults=[{"at": "0s", "kill": ["web-1", "web-2", "web-5", "web-6"]}])"});
  CHECK(between(share(levels.served(1_s, 10_s), 2, 4), 0.67, 0.73));

  const std::string a = "locality=a";
  Balanced weighted(
      kChecked + R"(, "locality_policy": "weighted", "localities": ["a", "b weight=2"], )" + lines({a, a, a, a, a, "locality=b"}),
      {"systems.0.nodes=6", "clients.0.from=1s", "clients.0.operations=100",
       R"(faults=[{"at": "0s", "kill": ["web-1", "web-2"]}])"});
  CHECK(weighted.served().back() == 100 - 29);

  const std::string b = "locality=b";
  Balanced zoned(
      R"("locality_policy": "zone-aware", "local": "a", "localities": ["a callers=40%", "b callers=40%", "c callers=20%"], )" +
          lines({a, a, b, b, b, b, "locality=c", "locality=c"}),
      {"systems.0.nodes=8", "clients.0.operations=320"});
  CHECK(zoned.served() == Counts{100, 100, 20, 20, 20, 20, 20, 20});
}

// HAProxy's configuration manual: "fall", "rise" and "inter".
TEST_CASE("balancer: a host is down after three failed checks and up after two passed ones", "[balancer]") {
  Balanced b(R"("check": "http", "check_interval": "1s", "idle_check_interval": "0s")",
             {R"(faults=[{"at": "500ms", "for": "4s", "kill": "web-1"}])"});
  CHECK(b.standing(0, 2900_ms) == Standing::available);
  CHECK(b.standing(0, 3100_ms) == Standing::failing);
  CHECK(b.standing(0, 5900_ms) == Standing::failing);
  CHECK(b.standing(0, 6100_ms) == Standing::available);
  CHECK(b.count(false, 3100_ms) == 0);
}

TEST_CASE("balancer: checks are rare until the first request", "[balancer]") {
  Balanced b(R"("check": "connect", "fall": 1)", {"clients.0.from=5s", R"(faults=[{"at": "1s", "kill": "web-1"}])"});
  CHECK(b.standing(0, 6900_ms) == Standing::available);
  CHECK(b.standing(0, 7100_ms) == Standing::failing);
}

TEST_CASE("balancer: in a panic dead hosts get their share", "[balancer]") {
  const Sets sets{R"(faults=[{"at": "0s", "kill": ["web-1", "web-2"]}])"};
  CHECK(between(share(Balanced(kChecked, sets).served(1_s, 5_s), 0, 2), 0.66, 0.68));
  CHECK(between(share(Balanced(kChecked + R"(, "panic_threshold": 0)", sets).served(1_s, 5_s), 0, 2), 0, 0));
}

TEST_CASE("balancer: a new host starts slowly, and one that drains finishes its requests", "[balancer]") {
  Balanced grown(R"("slow_start": "4s")", {"systems.0.nodes=1", "clients.0.count=4", R"(faults=[{"at": "1s", "spawn": "web"}])"});
  CHECK(between(share(grown.served(1050_ms, 1350_ms), 1, 2), 0.07, 0.11));  // 0.1 / 1.1
  CHECK(between(share(grown.served(2800_ms, 3200_ms), 1, 2), 0.31, 0.36));  // 0.5 / 1.5
  CHECK(between(share(grown.served(5100_ms, 6_s), 1, 2), 0.49, 0.51));
  Balanced drained(lines({"drain=1s"}), {"systems.0.config.service_time=200ms", "clients.0.count=9"});
  CHECK(drained.standing(0, 1001_ms) == Standing::draining);
  CHECK(drained.pool().hosts[0].active > 0);
  CHECK(drained.served(1001_ms, 10_s)[0] == 0);
  CHECK(drained.count(false) == 0);
}

// Envoy, "Outlier detection": the ejection algorithm.
TEST_CASE("balancer: 10 % of 9, 10 and 25 hosts leave room for 0, 1 and 2 ejections", "[balancer]") {
  for (const auto& [hosts, room] : {std::pair{9, 0U}, {10, 1U}, {25, 2U}}) {
    Balanced b(R"("ejection": "outliers")",
               {"systems.0.nodes=" + std::to_string(hosts), "systems.0.config.failures=100%", "duration=3s"});
    CHECK(b.finish().marks("ejected") == room);
  }
}

TEST_CASE("balancer: five errors in a row eject, for 30 s and then for 60 s", "[balancer]") {
  Balanced b(R"("ejection": "outliers", "max_ejection": "50%")",
             {R"(faults=[{"at": "0s", "kill": "web-1"}])", "clients.0.think=100ms", "duration=115s"});
  CHECK(b.served(39_s)[0] == 5);  // it returns at the first sweep after its time
  CHECK(b.served(109_s)[0] == 10);
  CHECK(b.served(114_s)[0] == 15);
}

TEST_CASE("balancer: a host that fails half of its requests is an outlier among five", "[balancer]") {
  Balanced b(R"("ejection": "outliers", "max_ejection": "20%", "consecutive_errors": 0)",
             {"systems.0.nodes=5", "duration=11s", R"(faults=[{"at": "0s", "for": "5s", "kill": "web-3"}])"});
  CHECK(b.standing(2, 9900_ms) == Standing::available);
  CHECK(b.standing(2, 10100_ms) == Standing::ejected);
  CHECK(b.marks("ejected") == 1);
}

TEST_CASE("balancer: two attempts that each fail with p fail with p squared, at a load of 1 + p", "[balancer]") {
  Balanced b(R"("attempts": 2, "retry_on": "5xx")",
             {"systems.0.config.failures=30%", "clients.0.operations=4000", "duration=200s"});
  const Counts counts = b.served();
  CHECK(between(std::accumulate(counts.begin(), counts.end(), 0.0) / 4000, 1.275, 1.325));
  CHECK(between(static_cast<double>(b.count(false)) / 4000, 0.075, 0.105));
}

// Envoy's RetryPolicy, retry_host_predicate and host_selection_retry_max_attempts; chooseHost of its load balancers.
TEST_CASE("balancer: Envoy's retry avoids a dead host only with previous_hosts, and as often as it may reselect", "[balancer]") {
  const auto failed = [](const std::string& config) {
    Balanced b(R"("attempts": 2, "backoff": "0s", )" + config,
               {"systems.0.nodes=2", "clients.0.operations=800", "clients.0.think=1ms", "duration=20s",
                R"(faults=[{"at": "0s", "kill": "web-1"}])"});
    return static_cast<double>(b.finish().count(false)) / 800;
  };
  CHECK(between(failed(R"("policy": "random")"), 0.21, 0.29));
  CHECK(between(failed(R"("policy": "random", "previous_hosts": true)"), 0.09, 0.16));
  CHECK(between(failed(R"("policy": "random", "previous_hosts": true, "host_selection_retries": 0)"), 0, 0));
  CHECK(between(failed(R"("policy": "round-robin")"), 0, 0));  // the retry takes the next turn
  for (const std::string hash : {R"("policy": "ring-hash")", R"("policy": "maglev", "table_size": 1009)"}) {
    CHECK(between(failed(hash), 0.44, 0.56));  // a key has one host
    CHECK(between(failed(hash + R"(, "previous_hosts": true)"), 0.19,
                  0.38));  // in a table of two hosts, the two slots are not independent
    CHECK(between(failed(hash + R"(, "previous_hosts": true, "host_selection_retries": 0)"), 0, 0));
  }
}

// Envoy's MaglevTable::chooseHost.
TEST_CASE("balancer: Maglev's retry hashes anew", "[balancer]") {
  for (const std::string limit : {"0", "100"}) {
    Balanced b(R"("policy": "maglev", "table_size": 1009, "attempts": 2, "retry_on": "5xx", "previous_hosts": true, )"
               R"("host_selection_retries": )" +
                   limit,
               {"systems.0.nodes=6", "systems.0.config.failures=100%", "clients.0.operations=50"});
    const std::string order = b.order();
    const auto& table = *b.pool().levels.at(0).groups.at("").table.maglev;
    for (std::size_t n = 0; n < 50; ++n) {
      const std::uint64_t hash = protocols::balancing::xxhash64("0." + std::to_string(n + 1));
      std::uint32_t second = table.owner(hash);
      for (std::uint64_t attempt = 1; second == table.owner(hash); ++attempt) second = table.owner(hash ^ (~0ULL - attempt + 1));
      CHECK(order.at(2 * n + 1) == static_cast<char>('a' + second));
    }
  }
}

// Envoy, "Priority levels": a priority has load only by the health of those before it.
TEST_CASE("balancer: Envoy sends neither a retry nor what a full host cannot take to a priority without load", "[balancer]") {
  const std::string backup = lines({"", "priority=1"}) + ", ";
  CHECK(Balanced(backup + R"("attempts": 3, "retry_on": "5xx", "previous_hosts": true, "host_selection_retries": 0)",
                 {"systems.0.nodes=2", "systems.0.config.failures=100%", "clients.0.operations=10"})
            .served() == Counts{30, 0});
  CHECK(Balanced(backup + R"("max_per_host": 1)", {"systems.0.nodes=2", "clients.0.count=5", "clients.0.operations=1"}).served() ==
        Counts{5, 0});
}

// Envoy, "Slow start mode": a host enters it when it joins, and when an active check passes again.
TEST_CASE("balancer: a host starts slowly after failed checks, and not after an ejection", "[balancer]") {
  const Sets sets{"systems.0.nodes=2", "duration=3s", R"(faults=[{"at": "0s", "for": "1950ms", "kill": "web-1"}])"};
  const std::string ejected =
      R"("slow_start": "20s", "ejection": "outliers", "max_ejection": "50%", "ejection_interval": "1s", "ejection_time": "1s")";
  CHECK(between(share(Balanced(ejected, sets).served(2300_ms, 3_s), 0, 1), 0.47, 0.53));
  CHECK(between(share(Balanced(ejected + ", " + kChecked, sets).served(2300_ms, 3_s), 0, 1), 0.05, 0.13));
}

// HAProxy's configuration manual: "retries" and "option redispatch". tests/proxies compares the rest with HAProxy itself.
TEST_CASE("balancer: HAProxy leaves the server of a hash only for the last retry", "[balancer]") {
  const std::string hashed =
      R"("preset": "haproxy", "mode": "request", "policy": "ring-hash", "retry_on": "5xx", "redispatch": true)";
  const std::string order = Balanced(hashed, {"systems.0.config.failures=100%", "clients.0.operations=1"}).order();
  REQUIRE(order.size() == 4);
  CHECK(order.substr(0, 3) == std::string(3, order.front()));
  CHECK(order.back() != order.front());
}

TEST_CASE("balancer: the promises hold for each kind of retry while hosts die, pause and fill up", "[balancer]") {
  for (const std::string kind :
       {R"("preset": "nginx", "fail_timeout": "1s")", R"("preset": "nginx", "policy": "least-request", "max_fails": 2)",
        R"("preset": "haproxy")", R"("preset": "haproxy", "redispatch": true)",
        R"("preset": "haproxy", "redispatch": true, "sticky": true)",
        R"("preset": "haproxy", "redispatch": true, "policy": "ring-hash")", R"("previous_hosts": true, "attempts": 3)",
        R"("previous_hosts": true, "attempts": 3, "policy": "ring-hash")", R"("redispatch": false, "attempts": 3)"}) {
    const sim::Scenario scenario = catalog_support::scenario(
        "balancer/nemesis.json",
        {std::string("systems.1.config={").append(kind).append(", ").append(kChecked).append(", ") +
             lines({"weight=3", "", "drain=5s", "", "priority=1", "priority=1"}) +
             R"(, "mode": "request", "try_timeout": "300ms", "connect_timeout": "200ms", "retry_on": "5xx", "max_per_host": 2})",
         "duration=12s", "quiet=3s", "requires=[]", "within={}"});
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const std::string claim = violated(scenario, seed);
      INFO(kind << ", seed " << seed << ": " << claim);
      CHECK(claim.empty());
    }
  }
}

// Envoy, "Circuit breaking".
TEST_CASE("balancer: circuit breakers and the retry budget bound what is under way", "[balancer]") {
  const Sets burst{"clients.0.count=100", "clients.0.operations=1", "systems.0.config.workers=100",
                   "systems.0.config.service_time=100ms"};
  CHECK(Balanced(R"("max_requests": 30)", burst).finish().count(true) == 30);
  CHECK(Balanced(R"("max_per_host": 2, "max_pending": 14)", burst).finish().count(true) == 20);
  // All hundred fail in one instant.
  Sets failing = burst;
  failing.emplace_back("systems.0.config.failures=100%");
  CHECK(Balanced(R"("attempts": 2, "retry_on": "5xx", "retry_budget": "25%")", failing).finish().marks("retried") == 25);
  CHECK(Balanced(R"("attempts": 2, "retry_on": "5xx")", failing).finish().marks("retried") == 3);
}

TEST_CASE("balancer: a dead process costs a round trip, and a dead host the connect timeout", "[balancer]") {
  for (const auto& [fault, takes] : {std::pair{"kill", 9_ms}, {"crash", 507_ms}}) {
    Balanced b(R"("attempts": 2, "backoff": "0s", "connect_timeout": "500ms")",
               {"clients.0.operations=1", std::string(R"(faults=[{"at": "1ms", ")") + fault + R"(": "web-1"}])"});
    CHECK(b.finish().requests().at(0).took == takes);
    CHECK(b.count(true) == 1);
  }
}

TEST_CASE("balancer: by connection a caller keeps its host, until the connection is old", "[balancer]") {
  const Sets sets{"systems.0.nodes=1", R"(faults=[{"at": "1s", "spawn": "web"}])", "clients.0.until=1s", "clients.0.operations=50"};
  Balanced kept(R"("mode": "connection")", sets);
  CHECK(kept.served() == Counts{1});
  CHECK(kept.count(true) == 50);
  CHECK(Balanced(R"("mode": "connection", "max_connection_age": "200ms")", sets).served() == Counts{4});
}

// nginx 1.22.1 with three servers: one 504, then 502 for fail_timeout and the rest of that second.
TEST_CASE("balancer: one slow request takes every server out of nginx, and each cure differs in one setting", "[balancer]") {
  Played cause(catalog_support::scenario("balancer/one-slow-request.json"));
  CHECK(cause.finish().count(true, {}, 12_s) == 0);
  CHECK(cause.count(false, 13100_ms) == 0);
  for (const std::string cure : {"systems.1.config.max_fails=0", "systems.1.config.retry_on=connect-failure,reset"})
    CHECK(Played(catalog_support::scenario("balancer/one-slow-request.json", {cure})).finish().count(false) == 1);
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CHECK(violated(cause.scenario, seed) == "clients.progress");
    CHECK(violated(catalog_support::scenario("balancer/one-slow-request-cured.json"), seed).empty());
  }
}

// The examples of docker/awesome-compose (nginx-nodejs-redis), of NGINX-Demos (mysql-galera-demo) and of Envoy (fault injection,
// route mirror). Those of Patroni and of Envoy's localities are the scenarios patroni and failover.
TEST_CASE("balancer: the upstreams of published configurations can be said", "[balancer]") {
  const Sets dead{"systems.0.nodes=2", "clients.0.retry_after=500ms", R"(faults=[{"at": "2s", "kill": "web-1"}])"};
  for (const std::string config : {R"("preset": "nginx")", R"("preset": "nginx", "mode": "connection", "check": "http")"}) {
    Balanced b(config, dead);
    CHECK(b.served(2_s)[0] > 0);
    CHECK(b.finish().count(false, 2100_ms) == 0);
    CHECK(b.count(true, 3_s) > 300);
  }
  CHECK(Balanced(R"("policy": "round-robin")", {"systems.0.nodes=1"}).finish().count(false) == 0);
}

TEST_CASE("balancer: it serves a store whose answers come from another node than the one that was asked", "[balancer]") {
  Played p(
      scenario_of(R"({"name": "x", "duration": "4s", "quiet": "0s", "clients": [{"through": "lb", "think": "10ms", "reads": 0}],
    "systems": [{"name": "web", "protocol": "chain", "nodes": 3},
                {"name": "lb", "protocol": "balancer", "nodes": 1, "config": {"policy": "original"}}]})",
                  {}));
  CHECK(p.finish().count(true) > 50);
  CHECK(p.marks("late-answer") == 0);
}

TEST_CASE("balancer: a backup that gets no calls violates no claim of its service", "[balancer]") {
  Played p(scenario_of(R"({"name": "x", "duration": "5s", "quiet": "0s", "clients": [{"through": "lb", "interval": "10ms"}],
    "systems": [{"name": "web", "protocol": "service", "nodes": 2},
                {"name": "lb", "protocol": "balancer", "nodes": ["lb1"], "config": {"servers": ["web-2 priority=1"]}}]})",
                       {}));
  CHECK(p.finish().count(true) > 400);
  CHECK(p.node<Node>("lb1").router.pool.hosts.at(1).served == 0);
}

TEST_CASE("balancer: wrong settings are refused", "[balancer]") {
  for (const auto& [config, what] : {std::pair{R"("servers": ["web-1 wieght=5"])", "did you mean \"weight\""},
                                     {R"("servers": ["web-1 weight=0"])", "from 1 to 1000"},
                                     {R"("servers": ["web-1", "web-1"])", "two lines"},
                                     {R"("servers": ["web-1 locality=a"])", "lacks \"a\""},
                                     {R"("retry_on": "timeot")", "did you mean \"timeout\""},
                                     {R"("table_size": 1000)", "prime"},
                                     {R"("timeout": "0s")", "may never end"},
                                     {R"("preset": "haproxy", "previous_hosts": true)", R"(needs "redispatch")"},
                                     {R"("host_selection_retries": 101)", "at most 100"},
                                     {R"("check": "leader")", "expected \"raft\" or \"paxos\""},
                                     {R"("backends": "wbe")", "unknown system"},
                                     {R"("servers": ["web-9 weight=2"])", R"("servers" names "web-9")"}}) {
    const sim::Loaded loaded = load(kBase, {std::string("systems.1.config={") + config + "}"});
    REQUIRE_FALSE(loaded.errors.empty());
    INFO(loaded.errors.front().what);
    CHECK(loaded.errors.front().what.find(what) != std::string::npos);
  }
  // Whether a fault has added that node by the time of the upgrade, only the run can tell.
  const std::string late =
      R"(faults=[{"at": "1s", "upgrade": "lb", "config": {"servers": ["web-4"]}}, {"at": "5s", "spawn": "web"}])";
  CHECK(violated(Balanced::with("", {late}), 1) == "balancer.servers-exist");
}

}  // namespace balancer_traffic_test
