#include "protocols/services/mesh/config.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

namespace protocols::mesh {

namespace {

using balancer::Line;

/// Settings of a balancer that a sidecar has no use for.
constexpr auto kNotForSidecars =
    std::to_array<std::string_view>({"preset", "backends", "servers", "mode", "locality_policy", "localities", "local", "check",
                                     "check_interval", "check_timeout", "fall", "rise", "idle_check_interval", "bad_status_at_once",
                                     "shutdown_sessions", "idle_timeout", "max_connection_age", "redispatch", "all_backups"});

bool is_routing(std::string_view key) {
  bool found = false;
  sim::check::detail::for_each_field(Routing{}, [&](std::string_view name, const auto&) { found = found || name == key; });
  return found;
}

std::string read_service(const Line& line, Routing& routing, balancer::Config& cluster) {
  Line for_route = line;
  Line for_cluster = line;
  std::erase_if(for_route.settings, [](const auto& setting) { return !is_routing(setting.first); });
  std::erase_if(for_cluster.settings, [](const auto& setting) { return is_routing(setting.first); });
  for (const auto& [key, value] : for_cluster.settings) {
    if (std::find(kNotForSidecars.begin(), kNotForSidecars.end(), key) != kNotForSidecars.end())
      return line.name + ": only a balancer has the setting \"" + key + "\"";
  }
  const std::string wrong = for_route.read(routing);
  return wrong.empty() ? for_cluster.read(cluster) : wrong;
}

// As Istio's control plane does not know all that Envoy demands, this one leaves the size of Maglev's table to the sidecars.
std::string wrong_service(const Routing& routing, balancer::Config cluster) {
  if (std::max({routing.mirror_share, routing.delay_share, routing.abort_share}) > Ratio::one()) return "a share is at most 100%";
  if (routing.abort_status != 500 && routing.abort_status != 503 && routing.abort_status != 504)
    return "\"abort_status\" is 500, 503 or 504";
  cluster.table_size = balancer::Config{}.table_size;
  return cluster.wrong();
}

// What Istio changes of Envoy's defaults: DefaultPolicy of its retries, getDefaultCircuitBreakerThresholds and
// applyOutlierDetection.
balancer::Config istio_cluster() {
  balancer::Config cluster;
  cluster.policy = balancer::Policy::least_request;
  cluster.attempts = 3;
  cluster.previous_hosts = true;
  cluster.host_selection_retries = 0;
  cluster.timeout = {};
  cluster.connect_timeout = 10_s;
  cluster.max_requests = 0;
  cluster.max_pending = std::numeric_limits<std::uint32_t>::max();
  cluster.max_retries = 0;
  cluster.panic_threshold = {};
  cluster.success_rate_volume = 0;
  return cluster;
}

bool sets(const Line& line, std::string_view key) {
  return std::any_of(line.settings.begin(), line.settings.end(), [&](const auto& setting) { return setting.first == key; });
}

std::string add_service(const Line& defaults, const Line& line, Plan& plan) {
  balancer::Config cluster = istio_cluster();
  if (line.name.empty()) return "a line does not begin with the name of a system";
  if (plan.routes.by_service.contains(line.name)) return line.name + " has two lines";
  Route& route = plan.routes.by_service[line.name].emplace_back();
  for (const Line* one : {&defaults, &line}) {
    if (std::string wrong = read_service(*one, route.routing, cluster); !wrong.empty()) return wrong;
  }
  const auto is_set = [&](std::string_view key) { return sets(defaults, key) || sets(line, key); };
  // Istio keeps a retry at the host of its key. A budget always allows three retries (min_retry_concurrency).
  if (cluster.hashes() && !is_set("previous_hosts")) cluster.previous_hosts = false;
  if (cluster.retry_budget > Ratio{} && !is_set("max_retries")) cluster.max_retries = 3;
  if (const std::string wrong = wrong_service(route.routing, cluster); !wrong.empty()) return line.name + ": " + wrong;
  const auto add_cluster = [&](const std::string& system, std::string_view ending) {
    std::string name = (system == line.name ? "" : line.name + "/") + system + std::string(ending);
    (plan.clusters[name] = cluster).backends = system;
    return name;
  };
  std::uint64_t total = 0;
  for (const std::string& part : balancer::split(route.routing.split.empty() ? line.name + ":1" : route.routing.split, ',')) {
    const std::size_t colon = std::min(part.find(':'), part.size() - 1);
    std::uint32_t weight = 0;
    const auto read = std::from_chars(part.data() + colon + 1, part.data() + part.size(), weight);
    if (read.ec != std::errc() || read.ptr != part.data() + part.size() ||
        !route.weights.emplace(add_cluster(part.substr(0, colon), ""), weight).second)
      return line.name + ", split: found \"" + part + "\", expected SYSTEM:WEIGHT, each system once";
    total += weight;
  }
  cluster.attempts = 1;
  if (!route.routing.mirror.empty()) route.mirror = add_cluster(route.routing.mirror, kMirror);
  return total == 0 ? line.name + ", split: all weights are 0" : "";
}

std::string add_rule(const std::string& text, Plan& plan) {
  const Line line(text);
  Rule& rule = plan.listener.rules.emplace_back();
  if (line.name != "allow" && line.name != "deny") return "\"" + text + "\" begins with neither allow nor deny";
  std::string wrong = line.read(rule);
  rule.deny = line.name == "deny";
  return wrong;
}

}  // namespace

Plan ControlConfig::plan() const {
  Plan out;
  out.listener.mtls = mtls;
  const Line common("defaults " + defaults);
  const auto note = [&](std::string_view setting, const std::string& wrong) {
    if (out.wrong.empty() && !wrong.empty()) out.wrong = std::string("\"").append(setting).append("\": ").append(wrong);
  };
  for (const std::string& text : services) note("services", add_service(common, Line(text), out));
  for (const std::string& text : authorization) note("authorization", add_rule(text, out));
  return out;
}

std::string ControlConfig::wrong() const {
  if (certificate_lifetime < 1_ms || refresh < 1_ms) return R"("certificate_lifetime" and "refresh" must be at least 1ms)";
  if (services.empty() && !defaults.empty()) return R"("defaults" is for the lines of "services", and there are none)";
  if (!source.empty() && !(services.empty() && authorization.empty()))
    return R"("services" and "authorization" name systems, and do not go with "source")";
  return plan().wrong;
}

std::vector<std::string> ControlConfig::dependencies() const {
  if (!source.empty()) return {source + ":kubernetes"};
  const Plan all = plan();
  std::vector<std::string> out;
  for (const auto& [service, routes] : all.routes.by_service) out.push_back(service + ":service");
  for (const auto& [name, cluster] : all.clusters) out.push_back(cluster.backends + ":service");
  for (const Rule& rule : all.listener.rules) out.insert(out.end(), {rule.from, rule.to});
  std::erase_if(out, [](const std::string& name) { return name == "*" || name == "clients"; });
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

}  // namespace protocols::mesh
