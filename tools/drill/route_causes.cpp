// The causes of requests that fail in an undisturbed cluster with sound workloads. Mostly a route sends them nowhere.
#include <fmt/format.h>

#include <algorithm>

#include "tools/drill/causes.hpp"

namespace sim::drill {

namespace {

using kubernetes::Fate;
using Failures = std::map<Fate, std::int64_t>;

std::optional<std::size_t> route_for(const manifests::App& app, const std::string& key) {
  const std::string host = key.find('/') == std::string::npos ? "default/" + key : key;
  for (std::size_t i = 0; i < app.objects.size(); ++i) {
    const auto* route = app.as<kubernetes::Route>(i);
    if (route != nullptr && std::count(route->hosts.begin(), route->hosts.end(), host) > 0) return i;
  }
  return std::nullopt;
}

/// Whether the files have all that the destination needs, so that no other files can mend it.
bool is_described(const manifests::App& app, const kubernetes::Destination& to) {
  const manifests::Service* service = app.service(to.host);
  if (service == nullptr || service->workloads.empty()) return false;
  for (std::size_t i = 0; i < app.objects.size(); ++i) {
    const auto* rule = app.as<kubernetes::DestinationRule>(i);
    if (rule != nullptr && rule->host == to.host) return true;
  }
  return to.subset.empty();
}

Cause dead_route(const manifests::App& app, std::size_t route) {
  const bool is_istios = tree::has(app.objects[route].object, "spec/http");
  Cause out{.rule = Rule::route_without_backend, .object = route, .pointer = is_istios ? "/spec/http" : "/spec/rules"};
  out.question =
      "Does each destination name a Service with pods, one of its ports, and a subset that has pods? Does a rule match each "
      "request?";
  bool described = true;
  bool matches_all = false;
  for (const kubernetes::HttpRule& rule : app.as<kubernetes::Route>(route)->rules) {
    matches_all = matches_all || rule.matches.empty();
    for (const kubernetes::Destination& to : rule.to) described = described && is_described(app, to);
  }
  if (!described) out.rests_on.emplace_back("a cluster that has only what the files have");
  if (!matches_all) out.rests_on.emplace_back("requests without the paths and headers that its rules ask for");
  return out;
}

bool is_explained(const manifests::Service& service, const std::vector<Cause>& known) {
  return std::any_of(known.begin(), known.end(), [&](const Cause& it) {
    const bool is_behind = std::count(service.workloads.begin(), service.workloads.end(), it.workload) > 0;
    const bool is_stated = it.rule == Rule::promise_violated || it.rule == Rule::claim_violated;
    if (it.rule == Rule::service_without_pods) return it.object == service.object;
    return is_behind && it.harm != Harm{} && !is_stated;
  });
}

std::optional<Cause> cause_of_failures(const Examination& exam, const std::string& host, const Failures& failures) {
  const manifests::Service* service = exam.app.service(host);
  const std::optional<std::size_t> route = route_for(exam.app, host);
  if (service == nullptr && !route) return std::nullopt;
  const bool is_only_injected = failures.size() == 1 && failures.contains(Fate::injected);
  Cause out;
  if (route && !is_only_injected) {
    out = dead_route(exam.app, *route);
  } else if (route) {
    out = {.rule = Rule::requests_fail, .object = *route, .pointer = "/spec/http"};
    out.question = "Is the fault that this route injects meant to stay?";
    out.rests_on.emplace_back("a fault that is injected by mistake");
  } else {
    out = {.rule = Rule::requests_fail, .object = service->object, .pointer = "/spec/selector"};
    out.question = "Should this Service answer? Then it needs a ready pod that its callers can reach.";
    exam.rest_on(out, manifests::Assumed::load, service->key);
  }
  if (service != nullptr && !service->workloads.empty()) out.workload = service->workloads.front();
  std::vector<std::string> parts;
  for (const auto& [fate, count] : failures) {
    out.harm.failed += count;
    parts.push_back(fmt::format("{} {}", count, enum_name(fate)));
  }
  out.detail = fmt::format("failed requests to {}: {}", host, manifests::listed(parts));
  return out;
}

}  // namespace

std::vector<Cause> unexplained_failures(const Examination& exam, const std::vector<Cause>& known) {
  std::vector<Cause> out;
  for (std::size_t run = 0; run < exam.outcomes.size(); ++run) {
    const auto& all = exam.outcomes[run].failures_by_host;
    for (const auto& [host, failures] : all) {
      const bool is_of_callee = failures.size() == 1 && failures.contains(Fate::dependency) && all.size() > 1;
      const manifests::Service* service = exam.app.service(host);
      if (is_of_callee || (service != nullptr && is_explained(*service, known))) continue;
      std::optional<Cause> cause = cause_of_failures(exam, host, failures);
      if (!cause) continue;
      cause->run = run;
      out.push_back(*std::move(cause));
    }
  }
  return out;
}

}  // namespace sim::drill
