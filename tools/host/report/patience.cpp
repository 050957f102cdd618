#include "tools/host/report/patience.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>
#include <utility>

#include "sim/core/parse_json.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

/// A member of an object of settings. The loader has reported those that cannot be read.
template <class T>
T member_or(const Value& object, std::string_view name, T usual) {
  if (const Value* value = object.find(name)) check::detail::read(usual, *value);
  return usual;
}

template <class T>
T setting_of(const SystemPlan& system, std::string_view name) {
  T usual{};
  for (const check::ConfigField& field : system.protocol->config) {
    if (field.name != name) continue;
    if (const auto value = parse_json(field.default_value)) check::detail::read(usual, *value);
  }
  return member_or(system.config, name, usual);
}

double real_from(Ratio ratio) { return static_cast<double>(ratio.billionths) / 1e9; }
double real_from(Duration time) { return static_cast<double>(time.ns) / 1e9; }

/// Estimates the seconds that a request to a system takes, and that one in ten exceeds. Of the times that add up, only one is taken
/// to be unlucky.
class Estimator {
 public:
  explicit Estimator(const Scenario& scenario) : scenario_(&scenario) {}

  struct Takes {
    double usual = 0;
    double unlucky = 0;  // beyond that

    void then(const Takes& next, double times) {
      usual += next.usual * times;
      unlucky = std::max(unlucky, next.unlucky);
    }
    void beside(const Takes& other) {
      if (other.usual + other.unlucky > usual + unlucky) *this = other;
    }
  };

  /// Without an endpoint, the slowest one that such requests can get.
  Takes call(const std::string& name, const std::string& endpoint) {
    const auto system = std::ranges::find(scenario_->systems, name, &SystemPlan::name);
    if (system == scenario_->systems.end() || depth_ >= kDeepest) return {};
    const auto [known, first] = known_.try_emplace({name, endpoint});  // a call in a circle counts once
    if (!first) return known->second;
    ++depth_;
    Takes out;
    if (system->protocol->name == "service") out = service(*system, endpoint);
    if (system->protocol->name == "rate-limiter") out = call(setting_of<std::string>(*system, "calls"), "");
    --depth_;
    out.usual += 2 * real_from(scenario_->network.latency.usual());
    return known->second = out;
  }

 private:
  static constexpr std::size_t kDeepest = 64;

  static Takes work(const SystemPlan& system, Duration time, bool varies) {
    const auto distribution = varies ? setting_of<std::string>(system, "service_distribution") : "fixed";
    double ninth_decile = 1;
    if (distribution == "exponential") ninth_decile = std::log(10.0);
    if (distribution == "log-normal") ninth_decile = std::exp(1.28 * std::min(real_from(setting_of<Ratio>(system, "sigma")), 10.0));
    Takes out{.usual = real_from(time), .unlucky = real_from(time) * (ninth_decile - 1)};
    if (setting_of<Ratio>(system, "slow_share") >= Ratio::percent(10))
      out.beside({.usual = real_from(setting_of<Duration>(system, "slow_time"))});
    return out;
  }

  /// A caller waits no longer than its timeout.
  Takes call_of(const SystemPlan& caller, const std::string& name, const std::string& endpoint) {
    Takes out = call(name, endpoint);
    const double timeout = real_from(setting_of<Duration>(caller, "timeout"));
    out.usual = std::min(out.usual, timeout);
    out.unlucky = std::min(out.unlucky, timeout - out.usual);
    return out;
  }

  Takes service(const SystemPlan& system, const std::string& wanted) {
    const Value* endpoints = system.config.find("endpoints");
    if (endpoints == nullptr || endpoints->list() == nullptr || endpoints->list()->empty()) return without_endpoints(system);
    Takes slowest;
    for (const Value& it : *endpoints->list()) {
      const bool meant = wanted.empty() ? member_or(it, "share", Ratio::one()) > Ratio{} : member_or(it, "name", wanted) == wanted;
      if (meant) slowest.beside(with_endpoint(system, it));
    }
    return slowest;
  }

  Takes without_endpoints(const SystemPlan& system) {
    Takes calls;
    auto names = setting_of<std::string>(system, "calls");
    std::ranges::replace(names, ',', ' ');
    std::istringstream words(names);
    for (std::string name; words >> name;) {
      if (setting_of<bool>(system, "calls_in_turn")) {
        calls.then(call_of(system, name, ""), setting_of<std::uint32_t>(system, "fan_out"));
      } else {
        calls.beside(call_of(system, name, ""));
      }
    }
    calls.then(work(system, setting_of<Duration>(system, "service_time"), true), 1);
    return calls;
  }

  Takes with_endpoint(const SystemPlan& system, const Value& endpoint) {
    const Duration time = member_or(endpoint, "time", setting_of<Duration>(system, "service_time"));
    Takes out = work(system, time, endpoint.find("spread") == nullptr);
    const Value* calls = endpoint.find("calls");
    if (calls == nullptr || calls->list() == nullptr) return out;
    std::map<std::uint32_t, Takes> steps;
    for (const Value& it : *calls->list()) {
      const double times = real_from(member_or(it, "times", Ratio::one()));
      if (!member_or(it, "wait", true) || times == 0) continue;
      Takes line;
      line.then(call_of(system, member_or(it, "to", std::string()), member_or(it, "endpoint", std::string())),
                member_or(it, "in_turn", false) ? std::ceil(times) : 1);
      steps[member_or(it, "step", std::uint32_t{0})].beside(line);
    }
    for (const auto& [step, takes] : steps) out.then(takes, 1);
    return out;
  }

  const Scenario* scenario_;
  std::map<std::pair<std::string, std::string>, Takes> known_;  // by system and endpoint
  std::size_t depth_ = 0;
};

/// What the way to its servers and back takes beyond the usual, if they are all in other regions than the group.
double detour_seconds(const Scenario& scenario, const ClientPlan& group) {
  const auto far = std::ranges::find(scenario.distances, Distance::world, &DistancePlan::distance);
  const auto system = std::ranges::find(scenario.systems, group.workload.target, &SystemPlan::name);
  const std::optional<Place> place = group.near.empty() ? std::nullopt : scenario.find_place(group.near);
  if (far == scenario.distances.end() || !place || system->members.empty() || !scenario.links.empty()) return 0;
  for (const Zone& zone : scenario.zones) {
    if (zone.region == place->region && std::ranges::find_first_of(zone.nodes, system->members) != zone.nodes.end()) return 0;
  }
  return 2 * real_from(far->link.latency.usual() - scenario.network.latency.usual());
}

Duration duration_from(double seconds) { return {std::llround(std::min(seconds, 1e9) * 1e9)}; }

/// The default timeouts that are no longer than `takes`, or "".
std::string short_timeouts(const check::Workload& w, Duration takes) {
  const check::Workload usual;
  std::string out;
  if (w.retry_after == usual.retry_after && takes >= w.retry_after)
    out = fmt::format(R"("retry_after" of {})", to_text(w.retry_after));
  if (w.give_up_after == usual.give_up_after && takes >= w.give_up_after)
    out += fmt::format(R"({}"give_up_after" of {})", out.empty() ? "" : " and ", to_text(w.give_up_after));
  return out;
}

/// Requests that one client has open at its highest rate: the mean by Little's law, and one standard deviation.
double open_at_once(const check::Workload& w, double seconds_each) {
  if (w.interval == Duration{}) return 0;
  Ratio highest = w.rate.contains(Duration{}) ? Ratio{} : Ratio::one();
  for (const auto& [from, times] : w.rate) highest = std::max(highest, times);
  const double mean = std::max(seconds_each, 0.0) * real_from(highest) / real_from(w.interval);
  return mean + std::sqrt(mean);
}

}  // namespace

std::vector<std::string> impatient_clients(const Scenario& scenario) {
  std::vector<std::string> out;
  Estimator estimator(scenario);
  for (const ClientPlan& group : scenario.clients) {
    if (group.protocol->name != "service" && group.protocol->name != "rate-limiter") continue;
    const check::Workload& w = group.workload;
    const std::string client = scenario.name_of(group.members.front());
    Estimator::Takes takes = estimator.call(w.target, "");
    takes.usual += detour_seconds(scenario, group);
    const Duration slow = duration_from(takes.usual + takes.unlucky);
    if (const std::string timeouts = short_timeouts(w, slow); !timeouts.empty())
      out.push_back(fmt::format("{} keeps the default {} and drops later answers, but {} may take {}", client, timeouts, w.target,
                                brief(slow)));
    const double open = open_at_once(w, takes.usual);
    if (w.in_flight == check::Workload().in_flight && open > w.in_flight)
      out.push_back(fmt::format(R"({} keeps the default "in_flight" of {} and drops further requests, but {} may need {:.0f})",
                                client, w.in_flight, w.target, std::ceil(open)));
    constexpr std::uint32_t kMostOpen = 1000;  // of one client, whatever "in_flight" says
    const double burst = w.arrivals.recording ? static_cast<double>(w.arrivals.recording->arrivals.size()) : 0;
    if (w.in_flight > kMostOpen && std::max(open, burst) > kMostOpen)
      out.push_back(
          fmt::format(R"({} has at most {} requests open, and drops further ones: for more, raise "count")", client, kMostOpen));
  }
  return out;
}

}  // namespace sim::cli
