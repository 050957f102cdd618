// Who calls whom, and where the load comes in. Manifests do not say so: the names in `env` are the only hint.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <tuple>

#include "sim/core/words.hpp"
#include "tools/manifests/draft.hpp"

namespace sim::manifests {

namespace {

constexpr double kUsualRate = 10;
/// A worker waits for its calls. With only a few, one lost callee would stall its callers, which is for a scenario to say.
constexpr std::int64_t kWorkersOfACaller = 256;
/// Each request makes all calls of its workload, so in a dense graph their number grows exponentially.
constexpr std::size_t kMostCallsOfARequest = 100;

/// The values of a container's variables. Secrets are never read.
std::vector<std::string> environment_of(const Value& container, const std::string& space,
                                        const std::map<std::string, Value>& config_maps) {
  std::vector<std::string> out;
  const auto add_from = [&](const Value& reference) {
    const auto map = config_maps.find(space + "/" + tree::text(reference, "name"));
    if (map == config_maps.end()) return;
    for (const auto& [key, value] : tree::members(map->second)) {
      if (tree::text(reference, "key", key) == key) out.push_back(tree::text(value, ""));
    }
  };
  for (const Value& variable : tree::items(container, "env")) {
    out.push_back(tree::text(variable, "value"));
    add_from(tree::at(variable, "valueFrom/configMapKeyRef"));
  }
  for (const Value& source : tree::items(container, "envFrom")) add_from(tree::at(source, "configMapRef"));
  return out;
}

/// The words of a value that could be hosts: not a step of a path, a URL's scheme, or its user.
std::vector<std::string> hosts_in(const std::string& value) {
  std::vector<std::string> out;
  const auto in_host = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '.' || c == '_'; };
  for (auto at = value.begin(); at != value.end();) {
    const auto begin = std::find_if(at, value.end(), in_host);
    at = std::find_if_not(begin, value.end(), in_host);
    const std::string_view before(value.begin(), begin);
    const std::string_view after(at, value.end());
    const std::size_t stop = after.find_first_of("@/, ");
    const bool user = stop != std::string_view::npos && after[stop] == '@';
    if (begin != at && !user && !after.starts_with("://") && (!before.ends_with('/') || before.ends_with("//")))
      out.emplace_back(begin, at);
  }
  return out;
}

struct CallGraph {
  const App& app;
  std::vector<std::vector<const Service*>> calls;  ///< by workload
  std::vector<std::size_t> costs;                  ///< calls for one request; 0: not visited
  std::vector<bool> open;
  std::vector<std::string> dropped{};

  /// Drops the calls that would close a cycle, or make too many.
  std::size_t prune(std::size_t from) {
    if (costs[from] > 0) return costs[from];
    open[from] = true;
    std::size_t sum = 1;
    std::erase_if(calls[from], [&](const Service* to) {
      std::size_t cost = 0;
      for (const std::size_t callee : to->workloads) cost = std::max(cost, open[callee] ? kMostCallsOfARequest : prune(callee));
      if (sum + cost > kMostCallsOfARequest) dropped.push_back(app.workloads[from].name + " to " + to->key);
      if (sum + cost > kMostCallsOfARequest) return true;
      sum += cost;
      return false;
    });
    open[from] = false;
    return costs[from] = sum;
  }
};

bool has_figure(const Value::List& images, const Workload& workload, std::string_view path) {
  return std::any_of(images.begin(), images.end(),
                     [&](const Value& rule) { return tree::has(rule, path) && applies(rule, workload); });
}

/// Also the name of one of its pods means a Service: "db-0.db".
const Service* service_at(const App& app, const std::string& host, const std::string& space) {
  const Service* whole = app.service(admission::service_of(host, space));
  const std::size_t dot = host.find('.');
  const bool of_pod = dot != std::string::npos && dot > 0 && std::isdigit(static_cast<unsigned char>(host[dot - 1])) != 0;
  return whole != nullptr || !of_pod ? whole : app.service(admission::service_of(host.substr(dot + 1), space));
}

/// Whether it is a name inside the cluster, and stands before a port.
bool is_address(const std::string& host, const std::string& value) {
  const std::size_t at = value.find(host + ":");
  if (at == std::string::npos) return false;
  // A report repeats the host, so "token:7f3a" must not pass for one.
  const std::size_t begin = at + host.size() + 1;
  const std::size_t end = std::min(value.find_first_not_of("0123456789", begin), value.size());
  const bool port = end > begin && end - begin <= 5 && std::isalpha(static_cast<unsigned char>(value[end])) == 0;
  return port && host != "localhost" && host[0] >= 'a' &&
         (host.find('.') == std::string::npos || host.find(".svc") != std::string::npos);
}

/// `missing` gets the addresses that lead to no pods.
std::vector<const Service*> named_services(const App& app, const Workload& workload,
                                           const std::map<std::string, Value>& config_maps, std::set<std::string>& missing) {
  std::vector<const Service*> out;
  for (const Value& container : tree::items(workload.pod, "spec/containers")) {
    for (const std::string& value : environment_of(container, workload.space, config_maps)) {
      for (const std::string& host : hosts_in(value)) {
        const Service* service = service_at(app, host, workload.space);
        if (service == nullptr || service->workloads.empty()) {
          if (is_address(host, value)) missing.insert(host);
        } else if (std::count(out.begin(), out.end(), service) +
                       std::count(workload.services.begin(), workload.services.end(), service->key) ==
                   0) {
          out.push_back(service);
        }
      }
    }
  }
  return out;
}

/// The workloads that get requests from one that has a Service itself.
std::set<std::size_t> called_workloads(const App& app, const Value::List& images) {
  std::set<std::size_t> out;
  for (const Workload& workload : app.workloads) {
    Value calls;
    for (const Value& rule : images) {
      if (workload.services.empty() || !applies(rule, workload)) continue;
      if (tree::has(rule, "calls") || tree::has(rule, "settings/endpoints")) calls = tree::items(rule, "calls");
      for (const Value& endpoint : tree::items(rule, "settings/endpoints")) {
        for (const Value& call : tree::items(endpoint, "calls")) tree::append(calls, "", tree::at(call, "to"));
      }
    }
    for (const Value& call : tree::items(calls)) {
      const std::string name = tree::text(call, "");
      const Service* service = app.service(name.find('/') == std::string::npos ? workload.space + "/" + name : name);
      if (service != nullptr) out.insert(service->workloads.begin(), service->workloads.end());
    }
  }
  return out;
}

std::optional<double> rate_in(Draft& draft, const std::string& field, const Value& value) {
  const double rate = value.real() != nullptr ? *value.real() : static_cast<double>(tree::integer(value, "", -1));
  if (rate == 0 || (rate >= 0.001 && rate <= 1e6)) return rate;
  draft.refuse(field, "found " + value.to_json() + ", expected requests a second, from 0 to 1000000");
  return std::nullopt;
}

std::map<std::string, double> wanted_rates(Draft& draft) {
  const Value& given = tree::at(draft.input.given, "load");
  std::map<std::string, double> out;
  for (const auto& [name, value] : tree::members(given)) {
    std::vector<std::string> known;
    for (const Service& it : draft.app.services) known.push_back(it.key);
    if (const Service* service = draft.app.service(name)) {
      out[service->key] = rate_in(draft, "load/" + name, value).value_or(0);
    } else {
      draft.refuse("load/" + name, "there is no such Service" + (known.empty() ? "" : ", " + expected_one_of(name, known)));
    }
  }
  if (given.map() != nullptr) return out;
  const double rate = given.is_nil() ? kUsualRate : rate_in(draft, "load", given).value_or(0);
  const std::set<std::size_t> called = called_workloads(draft.app, draft.images);
  for (const Service* service : front_services(draft.app, draft.images)) {
    if (std::none_of(service->workloads.begin(), service->workloads.end(), [&](std::size_t it) { return called.contains(it); }))
      out[service->key] = rate;
  }
  for (const auto& [service, traced] : draft.traced_rates) out[service] = given.is_nil() ? traced : rate;
  return out;
}

}  // namespace

void add_named_calls(Draft& draft, const std::map<std::string, Value>& config_maps) {
  const App& app = draft.app;
  const std::size_t count = app.workloads.size();
  Value::List stated = tree::items(draft.input.given, "images");
  stated.insert(stated.end(), draft.images.begin(), draft.images.end());
  CallGraph graph{app, {}, std::vector<std::size_t>(count), std::vector<bool>(count)};
  std::set<std::string> missing;
  for (const Workload& it : app.workloads) {
    const bool known =
        has_figure(stated, it, "calls") || has_figure(stated, it, "settings/endpoints") || has_figure(stated, it, "protocol");
    graph.calls.push_back(known ? std::vector<const Service*>() : named_services(app, it, config_maps, missing));
    // A stand-in's request means nothing to another protocol.
    std::erase_if(graph.calls.back(),
                  [&](const Service* to) { return has_figure(stated, app.workloads[to->workloads.front()], "protocol"); });
  }
  std::size_t calls = 0;
  for (std::size_t i = 0; i < count; ++i) {
    graph.prune(i);
    Value::List names;
    for (const Service* to : graph.calls[i])
      names.emplace_back(to->key.find('/') == std::string::npos && app.workloads[i].space != "default" ? "default/" + to->key
                                                                                                       : to->key);
    calls += names.size();
    if (!names.empty())
      draft.images.emplace_back(
          Value::Map{{"workload", app.workloads[i].key}, {"calls", std::move(names)}, {"workers", kWorkersOfACaller}});
  }
  if (calls > 0)
    draft.remarks.push_back(
        fmt::format("{} call{} from the Services that `env` names; each request makes all calls of its workload", calls,
                    calls == 1 ? "" : "s"));
  if (!graph.dropped.empty())
    draft.remarks.push_back("calls left out, for a cycle or for more than 100 to a request: " + listed(graph.dropped));
  if (!missing.empty())
    draft.remarks.push_back("not called, since the files have no pods for them: " + listed({missing.begin(), missing.end()}));
}

std::vector<const Service*> front_services(const App& app, const Value::List& images) {
  std::vector<const Service*> out;
  for (const Workload& workload : app.workloads) {
    // Of two names, the longer one tends to be for metrics or a webhook.
    const Service* best = nullptr;
    for (const std::string& key : workload.services) {
      const Service* it = app.service(key);
      const auto rank = [](const Service* service) {
        return std::tuple(!service->headless, service->workloads.size(), ~service->key.size());
      };
      if (!it->publishes_unready && (best == nullptr || rank(it) > rank(best))) best = it;
    }
    if (best != nullptr && workload.replicas > 0 && !has_figure(images, workload, "protocol") &&
        std::count(out.begin(), out.end(), best) == 0)
      out.push_back(best);
  }
  return out;
}

Value load_system(const std::string& control, const std::string& service, double rate, std::int64_t from_second) {
  std::string name = "load-" + service;
  std::replace(name.begin(), name.end(), '/', '.');
  const Duration interval{std::max<std::int64_t>(static_cast<std::int64_t>(1e6 / rate), 1) * 1'000};
  const Value config = Value::Map{
      {"control", control}, {"service", service}, {"interval", to_text(interval)}, {"from", fmt::format("{}s", from_second)}};
  return Value::Map{
      {"name", name}, {"protocol", "kubernetes-load"}, {"nodes", Value::List{"to-" + name.substr(5)}}, {"config", config}};
}

void add_load(Draft& draft, std::int64_t from_second) {
  if (draft.has_own("kubernetes-load") && !tree::has(draft.input.given, "load")) return;
  std::map<double, std::vector<std::string>> by_rate;
  for (const auto& [service, rate] : wanted_rates(draft)) {
    if (rate == 0) continue;
    draft.systems.push_back(load_system(draft.control, service, rate, from_second));
    by_rate[rate].push_back(service);
  }
  std::vector<std::string> parts;
  parts.reserve(by_rate.size());
  for (const auto& [rate, services] : by_rate)
    parts.push_back(fmt::format("{:.4g} requests a second to {}", rate, listed(services)));
  if (!parts.empty()) draft.remarks.push_back("load: " + listed(parts));
}

}  // namespace sim::manifests
