#include "protocols/services/balancer/spec.hpp"

#include <algorithm>

#include "protocols/services/balancer/claims.hpp"
#include "protocols/services/balancer/sketch.hpp"

namespace protocols::balancer {

namespace {

using Balancers = sim::check::Cluster<Node>;
using sim::check::Spec;

void add_settings(Spec<Node>& s) {
  s.config<Config, Mutant>({
      {"preset", "whose defaults the other settings have; those that are shown here are Envoy's"},
      {"backends", "the system that it stands in front of; its callers name the balancer in \"through\""},
      {"servers",
       "lines such as \"web-1 weight=5 priority=1 locality=east drain=10s\"; priority 0 comes first, and drain is a time of the "
       "run"},
      {"mode", "whether it chooses a host for each request; messages that it cannot read always go by connection"},
      {"policy", "how it chooses a host; original: the one that the caller addressed"},
      {"choices", "least-request, peak-ewma: the best of this many random hosts; 0: of all"},
      {"ewma_decay", "peak-ewma: the time in which the cost of a slow answer falls to 1/e"},
      {"hash_on", "ring-hash, maglev: the request's key, or the caller; without a key it is the caller"},
      {"ring_size", "ring-hash: the least number of points"},
      {"table_size", "maglev: the number of slots, a prime"},
      {"load_factor", "ring-hash, maglev: a host with more than this percentage of the mean load is passed over; 0: none is"},
      {"sticky", "a caller keeps its host as long as that is available"},
      {"slow_start",
       "the time in which the weight of a new or recovered host grows from 10 % to the whole; not after an outlier's ejection"},
      {"aggression", "slow start: the weight grows with time^(1 / aggression)"},
      {"overprovisioning",
       "in percent: with 140, a priority or locality carries its whole load while 72 % of its hosts are available"},
      {"panic_threshold",
       "with fewer of its hosts available, a priority uses all of them, unless others can carry the load; 0: never"},
      {"locality_policy", "weighted: by weight and health; zone-aware: as much as is fair stays in \"local\", from six hosts on"},
      {"localities", "lines such as \"east weight=2 callers=40%\"; callers is for zone-aware"},
      {"local", "zone-aware: the locality of the balancer"},
      {"check", "the active health check: a connection, a request that a service answers ok, or a read that only a leader answers"},
      {"check_interval", "the time from one check of a host to the next"},
      {"check_timeout", "a check fails after this time; with the preset haproxy, the default is check_interval"},
      {"fall", "a host is down after this many failed checks in a row; its first check decides alone"},
      {"rise", "a host is up again after this many passed checks in a row"},
      {"idle_check_interval", "replaces check_interval until the first request has come; 0: it does not"},
      {"bad_status_at_once", "a check that is answered with an error marks its host down without regard to \"fall\""},
      {"shutdown_sessions", "connections and requests at a host end when a check marks it down"},
      {"ejection", "passive health checks: Envoy's outlier detection, or nginx's max_fails"},
      {"consecutive_errors", "outliers: a host is ejected after this many errors in a row; 0: never"},
      {"ejection_interval", "outliers: the time between two sweeps, in which hosts return and success rates are compared"},
      {"ejection_time", "outliers: how long a host is out, times the number of its recent ejections"},
      {"max_ejection_time", "outliers: the limit of that time"},
      {"max_ejection", "outliers: the share of hosts that may be out; 10 % of fewer than ten hosts is none"},
      {"success_rate_factor", "outliers: a host is ejected if its success rate is this many standard deviations below the mean"},
      {"success_rate_volume", "outliers: that needs five hosts with this many requests since the last sweep; 0: never"},
      {"max_fails", "max-fails: a host is out after this many failures; 0: never"},
      {"fail_timeout", "max-fails: how long it is out, and how long its failures are remembered; then one request tries it first"},
      {"timeout", "for a request with all its attempts; 0: none"},
      {"try_timeout", "for one attempt; with the presets nginx and haproxy it begins when the connection is open; 0: none"},
      {"connect_timeout", "for opening a connection to a host"},
      {"idle_timeout", "by connection: it ends after this time without a message"},
      {"max_connection_age", "by connection: after this time, the next message gets a new choice; 0: never"},
      {"attempts", "for a request, the first included; 0: each host once, whatever redispatch and previous_hosts say"},
      {"retry_on",
       "with commas: connect-failure, reset, timeout, http-500, http-503, http-504, 5xx for all these, misdirected (not the "
       "leader)"},
      {"backoff", "retry n waits for a random time up to (2^n - 1) times this, and at most ten times this"},
      {"max_requests", "circuit breaker: further requests or connections are refused; 0: no limit"},
      {"max_per_host", "requests or connections at one host; further ones wait; 0: no limit"},
      {"max_pending", "circuit breaker: how many may wait for that"},
      {"max_retries", "circuit breaker: requests that are being retried at one time; 0, without a budget: no limit"},
      {"retry_budget", "allows more retries than max_retries: this share of the requests under way"},
      {"redispatch", "a retry gets a new choice of a host, as with HAProxy's option; false: it stays at its host"},
      {"previous_hosts", "a retry avoids the hosts that its request has tried, as with Envoy's predicate"},
      {"host_selection_retries", "previous_hosts: after rejecting this many choices, a retry takes any host; 0: no limit"},
      {"all_backups", "all hosts of a priority above 0 share its load; false: the first that is available takes it"},
      {"reuse_connections", "requests share a connection to each host; false: each attempt opens its own"},
      {"queue_timeout",
       "for the wait for a host with room; 0: try_timeout; with the preset haproxy, the default is connect_timeout"},
  });
}

template <class Look>
auto of_router(Look look) {
  return [look](const Balancers& cluster, NodeId) -> Violation {
    for (const NodeId id : cluster.members()) {
      if (!cluster.up(id)) continue;
      const Names names = [&cluster](NodeId node) { return cluster.name(node); };
      if (const Violation found = look(cluster.node(id).router, cluster.steady_clock(id), names))
        return cluster.name(id) + " " + *found;
    }
    return {};
  };
}

void add_claims(Spec<Node>& s) {
  using sim::check::when_told;
  add_router_claims(s);
  s.always("only-available-hosts",
           "no request goes to a host that is ejected, failing or draining, except in a panic, or as a retry that stays there",
           EachRouter<OnlyAvailableHosts>{}, when_told());
  s.always("refused-only-without-hosts", "a request finds a host if one is available", EachRouter<RefusedOnlyWithoutHosts>{},
           when_told());
  s.always("weights-are-exact",
           "in turn, over the sum of their weights, each host gets exactly its weight; in nginx, until a retry, a full host or a "
           "change of health",
           EachRouter<WeightsAreExact>{}, when_told());
  s.always("keys-stay", "on a ring, a host that goes moves only its own keys; a sticky session keeps its host",
           EachRouter<KeysStay>{}, when_told());
  s.always("ejection-is-bounded", "outlier detection never has more than max_ejection of the hosts out",
           EachRouter<EjectionIsBounded>{}, when_told());
  s.always("loads-are-true", "the load that counts against a host is the number of requests that wait for it",
           of_router([](const Router& router, Time, const Names& names) { return miscounted(router, names); }),
           sim::check::every(100_ms));
  s.eventually("requests-end", "no request is open for longer than its timeouts allow", of_router(overdue),
               sim::check::patiently(1_s));
  s.conformance("servers-exist", "each line of \"servers\" names a node of the backends");
  s.sometimes("panic", "too few hosts are available, so all are used");
  s.sometimes("no-host", "a request finds no host");
  s.sometimes("marked-down", "health checks mark a host down");
  s.sometimes("marked-up", "health checks mark a host up again");
  s.sometimes("connect-failed", "a host refuses a connection, or does not accept it in time");
  s.sometimes("connection-reset", "a connection to a host is reset");
  s.sometimes("queued", "a request waits for a host with room");
  s.sometimes("by-connection", "a message is balanced as a part of its connection");
}

template <std::uint64_t Tally::*Count>
sim::Value total_of(const Balancers& cluster) {
  std::uint64_t sum = 0;
  for (const NodeId id : cluster.members()) sum += cluster.node(id).router.tally.*Count;
  return static_cast<std::int64_t>(sum);
}

sim::Value attempts_by_host(const Balancers& cluster) {
  std::map<NodeId, std::uint64_t> served;
  for (const NodeId id : cluster.members()) {
    for (const Host& host : cluster.node(id).router.pool.hosts) served[host.node] += host.served;
  }
  std::string out;
  for (const auto& [node, count] : served) out.append(out.empty() ? "" : " ").append(std::to_string(count));
  return out;
}

// HAProxy's manual, "timeout check" and "timeout queue".
void follow_other_timeouts(Config& config, const sim::Value& settings) {
  if (settings.find("check_timeout") == nullptr) config.check_timeout = config.check_interval;
  if (settings.find("queue_timeout") == nullptr) config.queue_timeout = config.connect_timeout;
}

// The preset is read first, because it gives the other settings their defaults.
std::optional<sim::NodeBox> make_balancer(const sim::Value& settings, const std::string& mutant, std::size_t,
                                          const std::string& path, std::vector<sim::Error>& errors) {
  Config config;
  if (!settings.is_nil()) {
    const std::vector<sim::Error> wrong = sim::check::read_config(config, settings, path);
    errors.insert(errors.end(), wrong.begin(), wrong.end());
    if (!wrong.empty()) return std::nullopt;
    config = Config::of(config.preset);
    sim::check::read_config(config, settings, path);
    if (config.preset == Preset::haproxy) follow_other_timeouts(config, settings);
  }
  const bool endless = config.timeout == Duration{} && config.try_timeout == Duration{};
  if (std::string wrong = endless ? R"(without "timeout" or "try_timeout" a request may never end)" : config.wrong();
      !wrong.empty()) {
    errors.push_back({path, std::move(wrong)});
    return std::nullopt;
  }
  const std::vector<std::string> bugs = sim::enum_names<Mutant>();
  const auto bug = std::find(bugs.begin(), bugs.end(), mutant);
  return sim::NodeBox(Node(config, bug == bugs.end() ? Mutant::none : static_cast<Mutant>(bug - bugs.begin())));
}

}  // namespace

sim::check::SystemInfo spec() {
  Spec<Node> s("balancer", "A load balancer in front of any system: policies, priorities, health checks, ejection, retries");
  add_settings(s);
  add_claims(s);
  s.mutants<Mutant>();
  s.measure("attempts", "requests or connections that each host got, since the balancer's last start", attempts_by_host);
  s.measure("retries", "attempts after the first, since its last start", total_of<&Tally::retries>);
  s.measure("unanswered", "requests that no host answered, since its last start", total_of<&Tally::failed>);
  s.sketch<&draw_state>();
  sim::check::SystemInfo info = s.info();
  info.make_node = make_balancer;
  return info;
}

}  // namespace protocols::balancer
