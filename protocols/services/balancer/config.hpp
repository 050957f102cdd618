// The settings of a balancer. The defaults are Envoy's; a preset replaces them by those of nginx or HAProxy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/config.hpp"
#include "sim/check/surroundings.hpp"

namespace protocols::balancer {

using sim::Duration;
using sim::NodeId;
using sim::Ratio;
using sim::Time;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

enum class Preset : std::uint8_t { envoy, nginx, haproxy };
SIM_DESCRIBE_ENUM(Preset, envoy, nginx, haproxy)

enum class Mode : std::uint8_t { request, connection };
SIM_DESCRIBE_ENUM(Mode, request, connection)

enum class Policy : std::uint8_t { round_robin, smooth_weighted, random, least_request, peak_ewma, ring_hash, maglev, original };
SIM_DESCRIBE_ENUM(Policy, round_robin, smooth_weighted, random, least_request, peak_ewma, ring_hash, maglev, original)

enum class HashOn : std::uint8_t { key, caller };
SIM_DESCRIBE_ENUM(HashOn, key, caller)

enum class LocalityPolicy : std::uint8_t { off, weighted, zone_aware };
SIM_DESCRIBE_ENUM(LocalityPolicy, off, weighted, zone_aware)

enum class Check : std::uint8_t { off, connect, http, leader };
SIM_DESCRIBE_ENUM(Check, off, connect, http, leader)

enum class Ejection : std::uint8_t { off, outliers, max_fails };
SIM_DESCRIBE_ENUM(Ejection, off, outliers, max_fails)

/// How an attempt ended. The last three have no answer.
enum class Result : std::uint8_t { ok, misdirected, http_500, http_503, http_504, connect_failure, reset, timeout };
SIM_DESCRIBE_ENUM(Result, ok, misdirected, http_500, http_503, http_504, connect_failure, reset, timeout)

/// A line of `servers`, after its name.
struct Server {
  std::uint32_t weight = 1;
  std::uint32_t priority = 0;
  std::string locality;
  Duration drain{};  ///< from this time on it gets nothing new; 0: never
  SIM_DESCRIBE(Server, weight, priority, locality, drain)
};

/// A line of `localities`, after its name.
struct Locality {
  std::uint32_t weight = 1;
  Ratio callers{};  ///< zone-aware: its share of all callers
  SIM_DESCRIBE(Locality, weight, callers)
};

/// spec.cpp says what each setting does.
struct Config {
  Preset preset = Preset::envoy;
  std::string backends = "web";
  std::vector<std::string> servers;
  Mode mode = Mode::request;
  // The choice of a host.
  Policy policy = Policy::round_robin;
  std::uint32_t choices = 2;
  Duration ewma_decay = 10_s;  // Finagle
  HashOn hash_on = HashOn::key;
  std::uint32_t ring_size = 1024;
  std::uint32_t table_size = 65'537;
  std::uint32_t load_factor = 0;
  bool sticky = false;
  Duration slow_start{};
  Ratio aggression = Ratio::one();
  // Priorities and localities.
  std::uint32_t overprovisioning = 140;
  Ratio panic_threshold = Ratio::percent(50);
  LocalityPolicy locality_policy = LocalityPolicy::off;
  std::vector<std::string> localities;
  std::string local;
  // Active health checks. Envoy has no defaults for the first five: these are HAProxy's.
  Check check = Check::off;
  Duration check_interval = 2_s;
  Duration check_timeout = 2_s;
  std::uint32_t fall = 3;
  std::uint32_t rise = 2;
  Duration idle_check_interval = 60_s;
  bool bad_status_at_once = true;
  bool shutdown_sessions = false;
  // Passive ejection.
  Ejection ejection = Ejection::off;
  std::uint32_t consecutive_errors = 5;
  Duration ejection_interval = 10_s;
  Duration ejection_time = 30_s;
  Duration max_ejection_time = 300_s;
  Ratio max_ejection = Ratio::percent(10);
  Ratio success_rate_factor = Ratio::percent(190);
  std::uint32_t success_rate_volume = 100;
  std::uint32_t max_fails = 1;  // nginx
  Duration fail_timeout = 10_s;
  // Timeouts and retries.
  Duration timeout = 15_s;
  Duration try_timeout{};
  Duration connect_timeout = 5_s;
  Duration idle_timeout = 3600_s;
  Duration max_connection_age{};
  std::uint32_t attempts = 1;
  std::string retry_on = "connect-failure";
  Duration backoff = 25_ms;
  // Circuit breakers.
  std::uint32_t max_requests = 1024;
  std::uint32_t max_per_host = 0;
  std::uint32_t max_pending = 1024;
  std::uint32_t max_retries = 3;
  Ratio retry_budget{};
  // Where a retry goes, and what else sets the proxies apart.
  bool redispatch = true;
  bool previous_hosts = false;
  std::uint32_t host_selection_retries = 1;
  bool all_backups = true;
  bool reuse_connections = true;
  Duration queue_timeout{};
  SIM_DESCRIBE(Config, preset, backends, servers, mode, policy, choices, ewma_decay, hash_on, ring_size, table_size, load_factor,
               sticky, slow_start, aggression, overprovisioning, panic_threshold, locality_policy, localities, local, check,
               check_interval, check_timeout, fall, rise, idle_check_interval, bad_status_at_once, shutdown_sessions, ejection,
               consecutive_errors, ejection_interval, ejection_time, max_ejection_time, max_ejection, success_rate_factor,
               success_rate_volume, max_fails, fail_timeout, timeout, try_timeout, connect_timeout, idle_timeout,
               max_connection_age, attempts, retry_on, backoff, max_requests, max_per_host, max_pending, max_retries, retry_budget,
               redispatch, previous_hosts, host_selection_retries, all_backups, reuse_connections, queue_timeout)
  friend void hash_into(sim::Digest& digest, const Config& config);

  static Config of(Preset preset);
  /// The first problem with these settings, or "".
  std::string wrong() const;
  std::vector<std::string> dependencies() const;
  std::string wrong_references(const sim::check::Surroundings& around) const;

  bool hashes() const { return policy == Policy::ring_hash || policy == Policy::maglev; }
  /// nginx's way: a request meets no host twice, and goes on to the backups when the others are tried or full.
  bool tries_each_once() const { return attempts == 0 || (preset == Preset::nginx && previous_hosts); }
  std::size_t max_attempts(std::size_t hosts) const;
  /// How long a request may wait for a host with room. 0: no limit of its own.
  Duration longest_queueing() const { return queue_timeout > Duration{} ? queue_timeout : try_timeout; }
  /// HAProxy's pause before it connects again to a server that has refused.
  Duration turnaround() const;
  /// A bit for each Result in `retry_on`.
  std::uint32_t retry_bits() const;
  /// The line of that name, or the defaults.
  Server server(std::string_view name) const;
  Locality locality(std::string_view name) const;
};

/// The parts of a text between these separators, without empty ones.
std::vector<std::string> split(std::string_view text, char separator);

/// A name and its settings, written as in nginx's `server` directive: "web-1 weight=5 drain=10s".
struct Line {
  explicit Line(std::string_view text);

  std::string name;
  sim::Value::Map settings;

  /// Sets the fields that it names. Returns the first mistake, or "".
  template <class T>
  std::string read(T& into) const {
    const std::vector<sim::Error> errors = sim::check::read_config(into, sim::Value(settings), "");
    return errors.empty() ? "" : name + ", " + errors.front().where.substr(1) + ": " + errors.front().what;
  }
};

}  // namespace protocols::balancer
