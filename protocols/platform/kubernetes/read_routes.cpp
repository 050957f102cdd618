// Reads the traffic rules of Istio and of the Gateway API.
#include <array>
#include <utility>

#include "protocols/platform/kubernetes/read_parts.hpp"

namespace protocols::kubernetes::reading {

namespace {

std::uint32_t count_at(const Value& in, std::string_view path, std::uint32_t otherwise = 0) {
  return static_cast<std::uint32_t>(tree::integer(in, path, otherwise));
}

Duration duration_at(const Value& in, std::string_view path, Duration otherwise = {}) {
  return {admission::nanoseconds(tree::text(in, path)).value_or(otherwise.ns)};
}

/// A number of percent, which may have a fraction.
Ratio share_at(const Value& in, std::string_view path, Ratio otherwise = {}) {
  if (!tree::has(in, path)) return otherwise;
  const std::int64_t thousandths = std::clamp<std::int64_t>(admission::milli(tree::at(in, path)).value_or(0), 0, 100'000);
  return Ratio::per_million(static_cast<std::uint64_t>(thousandths) * 10);
}

Destination istio_destination(const Value& in, const std::string& space) {
  return {.host = admission::service_of(tree::text(in, "host"), space),
          .subset = tree::text(in, "subset"),
          .port = {int_at(in, "port/number")}};
}

/// Envoy's conditions in the words of a balancer. False: one of them has no counterpart.
bool read_retry_on(std::string& into, const std::vector<std::string>& conditions) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 14> kWords{
      {{"5xx", "5xx,"},
       {"gateway-error", "http-503,http-504,connect-failure,reset,timeout,"},
       {"reset", "connect-failure,reset,timeout,"},
       {"connect-failure", "connect-failure,"},
       {"refused-stream", "connect-failure,"},
       {"reset-before-request", "connect-failure,"},
       {"unavailable", "http-503,"},
       {"503", "http-503,"},
       {"internal", "http-500,"},
       {"500", "http-500,"},
       {"deadline-exceeded", "http-504,"},
       {"504", "http-504,"},
       {"cancelled", ""},
       {"retriable-status-codes", ""}}};
  bool all = true;
  into.clear();
  for (std::string condition : conditions) {
    std::erase(condition, ' ');
    const auto known = std::find_if(kWords.begin(), kWords.end(), [&](const auto& it) { return it.first == condition; });
    all = all && known != kWords.end();
    if (known != kWords.end()) into += known->second;
  }
  if (!into.empty()) into.pop_back();
  return all;
}

/// Nothing: it asks for what no simulated request has.
std::optional<Match> istio_match(const Value& in) {
  Match out{.headers = {}, .source_labels = labels_at(in, "sourceLabels")};
  for (const auto& [name, test] : tree::members(in, "headers")) {
    if (!tree::has(test, "exact")) return std::nullopt;
    out.headers[name] = tree::text(test, "exact");
  }
  const bool any_path = !tree::has(in, "uri") || tree::text(in, "uri/prefix") == "/";
  return any_path && !tree::has(in, "queryParams") && !tree::has(in, "method") ? std::optional(out) : std::nullopt;
}

std::optional<Match> gateway_match(const Value& in) {
  Match out;
  for (const Value& header : tree::items(in, "headers")) {
    if (tree::text(header, "type") != "Exact") return std::nullopt;
    out.headers[tree::text(header, "name")] = tree::text(header, "value");
  }
  const bool any_path = tree::text(in, "path/value", "/") == "/";
  return any_path && !tree::has(in, "queryParams") && !tree::has(in, "method") ? std::optional(out) : std::nullopt;
}

/// Collects the rules that simulated requests can match. If these do not cover all requests, the first other rule takes the rest;
/// one that forwards is preferred.
struct Rules {
  std::vector<HttpRule> kept;
  std::optional<HttpRule> rest;

  void add(HttpRule rule, const Value::List& matches, std::optional<Match> (*read)(const Value&)) {
    if (rule.to.empty() && rule.abort_share != Ratio::one()) return;  // it redirects or delegates, which admission has named
    for (const Value& it : matches) {
      if (const auto match = read(it)) rule.matches.push_back(*match);
    }
    if (matches.empty() || !rule.matches.empty()) {
      kept.push_back(std::move(rule));
    } else if (!rest || (rest->to.empty() && !rule.to.empty())) {
      rest = std::move(rule);
    }
  }

  std::vector<HttpRule> all() && {
    if (rest) kept.push_back(*std::move(rest));
    return std::move(kept);
  }
};

HttpRule istio_rule(const Value& in, const std::string& space, const std::string& pointer, std::vector<std::string>& unsimulated) {
  HttpRule out;
  const Value::List& targets = tree::items(in, "route");
  for (const Value& it : targets) {
    Destination to = istio_destination(tree::at(it, "destination"), space);
    if (targets.size() > 1) to.weight = count_at(it, "weight");
    if (to.weight > 0) out.to.push_back(std::move(to));
  }
  out.timeout = duration_at(in, "timeout");
  if (tree::has(in, "retries")) out.retries = count_at(in, "retries/attempts");
  out.try_timeout = duration_at(in, "retries/perTryTimeout");
  if (const std::string on = tree::text(in, "retries/retryOn");
      !on.empty() && !read_retry_on(out.retry_on, balancer::split(on, ',')))
    unsimulated.push_back(pointer + "/retries/retryOn");
  out.delay = duration_at(in, "fault/delay/fixedDelay");
  out.delay_share = share_at(in, "fault/delay/percentage/value", share_at(in, "fault/delay/percent"));
  out.abort_status = count_at(in, "fault/abort/httpStatus", out.abort_status);
  out.abort_share = share_at(in, "fault/abort/percentage/value");
  const Value& mirror = tree::at(in, tree::has(in, "mirror") ? "mirror" : "mirrors/0/destination");
  if (!mirror.is_nil()) out.mirror = istio_destination(mirror, space);
  for (const char* path : {"mirror_percent", "mirrorPercent", "mirrorPercentage/value", "mirrors/0/percentage/value"})
    out.mirror_share = share_at(in, path, out.mirror_share);
  return out;
}

std::string gateway_host(const Value& in, const std::string& space) {
  return tree::text(in, "namespace", space) + "/" + tree::text(in, "name");
}

Destination gateway_backend(const Value& in, const std::string& space) {
  return {.host = gateway_host(in, space), .subset = {}, .weight = count_at(in, "weight", 1), .port = {int_at(in, "port")}};
}

HttpRule gateway_rule(const Value& in, const std::string& space) {
  HttpRule out;
  for (const Value& it : tree::items(in, "backendRefs")) {
    if (count_at(it, "weight") > 0) out.to.push_back(gateway_backend(it, space));
  }
  out.timeout = duration_at(in, "timeouts/request");
  out.try_timeout = duration_at(in, "timeouts/backendRequest");
  out.retries = count_at(in, "retry/attempts", out.retries);
  std::vector<std::string> conditions{"connect-failure"};
  for (const Value& code : tree::items(in, "retry/codes")) conditions.push_back(code.to_json());
  read_retry_on(out.retry_on, conditions);  // no simulated answer has any other code
  bool answered = false;                    // by a filter, perhaps
  for (const Value& filter : tree::items(in, "filters")) {
    const std::string type = tree::text(filter, "type");
    answered = answered || type == "RequestRedirect" || type == "ExtensionRef";
    if (!tree::has(filter, "requestMirror")) continue;
    out.mirror = gateway_backend(tree::at(filter, "requestMirror/backendRef"), space);
    out.mirror_share = share_at(filter, "requestMirror/percent", Ratio::one());
  }
  // A backend of weight 0 gets no traffic. A rule without any other still takes the requests that it matches, and fails them.
  if (out.to.empty() && !answered) {
    out.abort_status = 500;
    out.abort_share = Ratio::one();
  }
  return out;
}

void read_balancing(balancer::Config& into, const Value& in) {
  using balancer::Policy;
  const std::string simple = tree::text(in, "simple");
  if (simple == "ROUND_ROBIN") into.policy = Policy::round_robin;
  if (simple == "RANDOM" || simple == "PASSTHROUGH") into.policy = Policy::random;  // as kube-proxy chooses
  const Value& hash = tree::at(in, "consistentHash");
  if (hash.is_nil()) {
    into.slow_start = duration_at(in, "warmup/duration", duration_at(in, "warmupDurationSecs"));
    const std::int64_t aggression = admission::milli(tree::at(in, "warmup/aggression")).value_or(1'000);
    into.aggression = Ratio::per_million(static_cast<std::uint64_t>(std::clamp<std::int64_t>(aggression, 10, 1'000'000)) * 1'000);
    return;
  }
  into.policy = tree::has(hash, "maglev") ? Policy::maglev : Policy::ring_hash;
  into.previous_hosts = false;  // Istio keeps a retry at the host of its key
  if (tree::has(hash, "httpCookie") || tree::flag(hash, "useSourceIp")) into.hash_on = balancer::HashOn::caller;
  if (const std::uint32_t size = count_at(hash, "ringHash/minimumRingSize", count_at(hash, "minimumRingSize")); size > 0)
    into.ring_size = size;
  if (const std::uint32_t size = count_at(hash, "maglev/tableSize"); size > 0) into.table_size = size;
}

void read_pool(balancer::Config& into, const Value& in) {
  into.max_per_host = count_at(in, "tcp/maxConnections");
  into.connect_timeout = std::max(duration_at(in, "tcp/connectTimeout", into.connect_timeout), 1_ms);
  into.max_connection_age = duration_at(in, "tcp/maxConnectionDuration");
  if (const Duration idle = duration_at(in, "http/idleTimeout", duration_at(in, "tcp/idleTimeout")); idle >= 1_ms)
    into.idle_timeout = idle;
  if (const std::uint32_t pending = count_at(in, "http/http1MaxPendingRequests"); pending > 0) into.max_pending = pending;
  into.max_requests = count_at(in, "http/http2MaxRequests");
  into.max_retries = count_at(in, "http/maxRetries");
}

void read_outliers(balancer::Config& into, const Value& in) {
  if (in.is_nil()) return;
  into.ejection = balancer::Ejection::outliers;
  into.success_rate_volume = 0;  // Istio turns this rule off
  const std::uint32_t gateway = count_at(in, "consecutiveGatewayErrors", count_at(in, "consecutiveErrors"));
  const std::uint32_t all = count_at(in, "consecutive5xxErrors", tree::has(in, "consecutiveErrors") ? 0 : into.consecutive_errors);
  into.consecutive_errors = gateway == 0 || all == 0 ? gateway + all : std::min(gateway, all);
  into.ejection_interval = std::max(duration_at(in, "interval", into.ejection_interval), 1_ms);
  into.ejection_time = duration_at(in, "baseEjectionTime", into.ejection_time);
  into.max_ejection_time = std::max(into.max_ejection_time, into.ejection_time);
  into.max_ejection = share_at(in, "maxEjectionPercent", into.max_ejection);
  into.panic_threshold = share_at(in, "minHealthPercent");
}

/// Each section of a subset's policy replaces that of its rule.
balancer::Config policy_of(const Value& rule, const Value& subset, const std::string& pointer,
                           std::vector<std::string>& unsimulated) {
  const auto section = [&](std::string_view name) -> const Value& {
    const Value& own = tree::at(tree::at(subset, "trafficPolicy"), name);
    return own.is_nil() ? tree::at(tree::at(rule, "trafficPolicy"), name) : own;
  };
  balancer::Config out = mesh_defaults();
  read_balancing(out, section("loadBalancer"));
  read_pool(out, section("connectionPool"));
  read_outliers(out, section("outlierDetection"));
  if (!section("retryBudget").is_nil()) out.retry_budget = share_at(section("retryBudget"), "percent", Ratio::percent(20));
  if (!out.wrong().empty()) {
    out.ring_size = mesh_defaults().ring_size;
    out.table_size = mesh_defaults().table_size;
    unsimulated.push_back(pointer + "/trafficPolicy/loadBalancer/consistentHash");
  }
  return out;
}

}  // namespace

Route istio_route(const std::string& space, const Value& spec, std::vector<std::string>& unsimulated) {
  Route out;
  const std::vector<std::string> gateways = texts_at(spec, "gateways");
  if (!gateways.empty() && std::find(gateways.begin(), gateways.end(), "mesh") == gateways.end()) return out;
  Rules rules;
  std::size_t n = 0;
  for (const Value& it : tree::items(spec, "http"))
    rules.add(istio_rule(it, space, "/spec/http/" + std::to_string(n++), unsimulated), tree::items(it, "match"), istio_match);
  out.rules = std::move(rules).all();
  if (out.rules.empty()) return out;
  for (const std::string& host : texts_at(spec, "hosts")) out.hosts.push_back(admission::service_of(host, space));
  return out;
}

Route gateway_route(const std::string& space, const Value& spec) {
  Route out;
  Rules rules;
  for (const Value& it : tree::items(spec, "rules")) rules.add(gateway_rule(it, space), tree::items(it, "matches"), gateway_match);
  if (tree::items(spec, "rules").empty()) rules.add(gateway_rule({}, space), {}, gateway_match);  // the API's default rule
  // Here the match with most headers wins, wherever it stands.
  const auto headers = [](const HttpRule& rule) {
    std::size_t most = 0;
    for (const Match& match : rule.matches) most = std::max(most, match.headers.size());
    return most;
  };
  std::stable_sort(rules.kept.begin(), rules.kept.end(),
                   [&](const HttpRule& a, const HttpRule& b) { return headers(a) > headers(b); });
  out.rules = std::move(rules).all();
  for (const Value& parent : tree::items(spec, "parentRefs")) {
    if (tree::text(parent, "kind") == "Service" && !out.rules.empty()) out.hosts.push_back(gateway_host(parent, space));
  }
  return out;
}

DestinationRule destination_rule(const std::string& space, const Value& spec, std::vector<std::string>& unsimulated) {
  DestinationRule out;
  out.host = admission::service_of(tree::text(spec, "host"), space);
  out.policy = policy_of(spec, {}, "/spec", unsimulated);
  for (const Value& it : tree::items(spec, "subsets")) {
    const std::string pointer = "/spec/subsets/" + std::to_string(out.subsets.size());
    out.subsets.push_back({tree::text(it, "name"), labels_at(it, "labels"), policy_of(spec, it, pointer, unsimulated)});
  }
  return out;
}

Service service_of(const Value& spec) {
  Service out;
  if (tree::text(spec, "type") != "ExternalName") out.selector = labels_at(spec, "selector");
  out.headless = tree::text(spec, "clusterIP") == "None";
  out.publish_not_ready = tree::flag(spec, "publishNotReadyAddresses");
  out.client_affinity = tree::text(spec, "sessionAffinity") == "ClientIP";
  out.local = tree::text(spec, "internalTrafficPolicy") == "Local";
  for (const Value& it : tree::items(spec, "ports")) {
    ServicePort port{.name = tree::text(it, "name"), .number = int_at(it, "port"), .protocol = transport_of(it)};
    const Value& target = tree::at(it, "targetPort");
    const bool stated = target.text() != nullptr ? !target.text()->empty() : int_at(it, "targetPort") != 0;
    port.target = stated ? port_at(it, "targetPort") : PortRef{.number = port.number};
    out.ports->push_back(std::move(port));
  }
  return out;
}

}  // namespace protocols::kubernetes::reading
