#include "tools/programs/compose/traffic.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "tools/programs/compose/environment.hpp"
#include "tools/programs/compose/health_requests.hpp"
#include "tools/programs/servers/container.hpp"

namespace sim::servers::compose {

namespace {

using manifests::compose::Draft;
using manifests::compose::Field;
using manifests::compose::group_name;

/// By the port in the container: that on the user's machine.
using PublishedPorts = std::map<std::uint16_t, std::uint16_t>;

PublishedPorts published_ports(const Draft& draft, Traffic& traffic) {
  const auto last_port = [](const std::string& text) { return http::parse_port(text.substr(text.rfind(':') + 1)); };
  PublishedPorts ports;
  for (const Field& entry : draft.definition["ports"].items()) {
    std::string text = entry.value->map() == nullptr
                           ? entry.text().value_or("")
                           : fmt::format("{}:{}/{}", entry["published"].text().value_or(""), entry["target"].text().value_or(""),
                                         entry["protocol"].text().value_or("tcp"));
    if (text.ends_with("/tcp")) text.erase(text.rfind('/'));
    const std::uint16_t inside = last_port(text);
    const std::uint16_t outside = last_port(text.substr(0, text.rfind(':')));
    if (inside == 0) traffic.leave_out(draft.name + " at " + text, "it is not a single TCP port");
    if (inside != 0) ports.emplace(inside, outside == 0 ? inside : outside);
  }
  return ports;
}

/// The plan needs the method, the port and the statuses. A path, a header or a body may hold a token.
std::string request_by_name(const Field& field) {
  const std::string text = text_by_name(field);
  const std::size_t headers = std::min(text.find('\n'), text.size());
  const std::size_t path = std::min(text.find('/'), headers);
  const std::size_t statuses = std::min(text.find(' ', path), headers);
  return text_with_values(field, text.substr(0, path)) + text.substr(path, statuses - path) +
         text_with_values(field, text.substr(statuses, headers - statuses)) + text.substr(headers);
}

/// An entry of `requests` in the form that http::parse_request() reads.
std::string request_text(const Field& entry) {
  if (entry.value->map() == nullptr) return request_by_name(entry);
  entry.keys("body headers method path port status");
  const auto one_line = [](const Field& field, const std::string& otherwise) {
    std::string text = field.text().value_or(otherwise);
    if (text.find('\n') != std::string::npos) field.wrong("expected a single line");
    return text;
  };
  http::Request request{.method = one_line(entry["method"], "GET"),
                        .port = static_cast<std::uint16_t>(entry["port"].integer(1, UINT16_MAX).value_or(0)),
                        .path = one_line(entry["path"], "/"),
                        .statuses = {},
                        .body = text_by_name(entry["body"])};
  if (request.path != "/") request.path = request_by_name(entry["path"]);
  for (const Field& status : entry["status"].items()) request.statuses.push_back(one_line(status, ""));
  for (const std::string& name : entry["headers"].keys()) {
    const Field header = entry["headers"][name];
    request.add_default(name, one_line(header, "").empty() ? "" : text_by_name(header));
  }
  return request.text();
}

Result<http::Request> named_request(const std::string& text, const PublishedPorts& ports) {
  Result<http::Request> request = http::parse_request(text);
  if (!request || request->port != 0) return request;
  if (ports.size() != 1)
    return Error{"", fmt::format("the service publishes {} ports, so name one of its container, as :8000/PATH", ports.size())};
  request->port = ports.begin()->first;
  return request;
}

void add_requests(const Draft& draft, const Value& config, const cli::TestOptions& options, Traffic& traffic) {
  const Field own = draft.definition["x-faultline"];
  const PublishedPorts ports = published_ports(draft, traffic);
  PublishedPorts unnamed = ports;
  const bool surveys = !options.dry_run;
  const std::size_t of_others = traffic.requests.size();
  const auto add = [&](http::Request request, bool is_named) {
    const std::uint16_t outside = ports.contains(request.port) ? ports.at(request.port) : request.port;
    request.add_default("Host", outside == 80 ? "localhost" : fmt::format("localhost:{}", outside));
    if (is_named) unnamed.erase(request.port);
    const bool is_published = ports.contains(request.port);
    const bool discovers = surveys && !is_named && request.path == "/";
    traffic.requests.push_back({.system = group_name(draft.name),
                                .request = std::move(request),
                                .is_named = is_named,
                                .service = draft.name,
                                .is_published = is_published,
                                .discovers = discovers});
  };
  for (const Field& entry : own["requests"].items()) {
    const auto request = named_request(request_text(entry), ports);
    if (!request) return entry.wrong(request.error().what);
    add(*request, true);
  }
  for (const std::string& entry : options.requests) {
    if (!entry.starts_with(draft.name + "=")) continue;
    const auto request = named_request(entry.substr(draft.name.size() + 1), ports);
    if (!request) return own.findings->errors.push_back({"--request " + draft.name, request.error().what});
    add(*request, true);
  }
  const bool probes = own["probe"].flag().value_or(true);
  std::vector<http::Request> of_healthcheck;
  if (surveys && probes && traffic.requests.size() == of_others)
    of_healthcheck = requests_in_healthcheck(with_image_defaults(config_in(config.to_json())).healthcheck_test, draft.name);
  for (const http::Request& request : of_healthcheck) unnamed.emplace(request.port, request.port);
  for (const auto& [port, outside] : unnamed) {
    if (probes) add({.port = port}, false);
    if (!probes) traffic.leave_out(fmt::format("{}:{}", draft.name, port), "its probe is turned off");
  }
  for (const http::Request& request : of_healthcheck) {
    if (request.path != "/") add(request, false);
  }
}

/// The loader of the scenario checks measures and bounds.
Value read_promises(manifests::compose::Project& project, const cli::TestOptions& options) {
  const Field own = project.root["x-faultline"];
  own.keys("promises");
  Value promises;
  for (const std::string& name : own["promises"].keys()) {
    const Field promise = own["promises"][name];
    Value& stated = tree::slot(promises, name);
    for (const std::string& key : promise.keys("above at_least at_most below from measure until window"))
      tree::slot(stated, key) = promise[key].text().value_or("");
  }
  const std::map<std::string, std::string> relations{{"<", "below"}, {"<=", "at_most"}, {">", "above"}, {">=", "at_least"}};
  for (std::string text : options.promises) {
    std::erase(text, ' ');
    const std::size_t sign = text.find_first_of("<>");
    const std::size_t bound = text.find_first_not_of("<>=", sign);
    const auto relation = bound == std::string::npos ? relations.end() : relations.find(text.substr(sign, bound - sign));
    if (relation == relations.end()) {
      project.findings.errors.push_back({"--promise", "found \"" + text + "\", expected MEASURE<BOUND, as web.errors<5%"});
      continue;
    }
    const std::string measure = text.substr(0, sign);
    tree::slot(promises, measure + "-" + relation->second) =
        Value::Map{{"measure", measure}, {relation->second, text.substr(bound)}};
  }
  return promises;
}

}  // namespace

void Traffic::leave_out(const std::string& target, const std::string& why) {
  std::string line = "requests to " + target + ": " + why;
  if (std::ranges::count(not_checked, line) == 0) not_checked.push_back(std::move(line));
}

Traffic read_traffic(manifests::compose::Project& project, const Value& scenario, const cli::TestOptions& options) {
  Traffic traffic{.promises = read_promises(project, options)};
  if (options.no_traffic) {
    const std::string what = traffic.promises.is_nil() ? "requests" : "requests and promises";
    return {.not_checked = {what + ": --no-traffic turns them off"}};
  }
  std::vector<std::string> services;
  for (const Draft& draft : project.services) {
    const auto is_its_system = [&](const Value& system) { return tree::text(system, "name") == group_name(draft.name); };
    if (draft.job && draft.definition["x-faultline"]["requests"]) traffic.leave_out(draft.name, "it is a job");
    const auto system = std::ranges::find_if(tree::items(scenario, "systems"), is_its_system);
    if (draft.job || system == tree::items(scenario, "systems").end()) continue;
    services.push_back(draft.name);
    add_requests(draft, tree::at(*system, "config"), options, traffic);
  }
  for (const std::string& entry : options.requests) {
    const std::string name = entry.substr(0, entry.find('='));
    if (name == entry) {
      project.findings.errors.push_back({"--request", "expected SERVICE=REQUEST, as web=/orders"});
    } else if (std::ranges::count(services, name) == 0) {
      project.findings.errors.push_back(
          {"--request", fmt::format("no service \"{}\" keeps running, {}", name, expected_one_of(name, services))});
    }
  }
  if (traffic.requests.empty() && traffic.not_checked.empty())
    traffic.not_checked.emplace_back("requests: no service publishes a port, and none is named (--request)");
  return traffic;
}

Value with_traffic(Value scenario, const Traffic& traffic) {
  for (const std::string& line : traffic.not_checked) tree::append(scenario, "not_simulated", line);
  if (!traffic.promises.is_nil()) tree::put(scenario, "promises", traffic.promises);
  if (traffic.requests.empty()) return scenario;
  for (const char* key : {"duration", "quiet"})
    tree::put(scenario, key, to_text(manifests::compose::time_at(scenario, key, {}) + http::kStableFor));
  // `service-returns` tells more about an outage, so it must be the first to fail.
  Duration progress = manifests::compose::time_at(scenario, "quiet", {});
  for (const auto& [claim, bound] : tree::members(scenario, "within"))
    progress = std::max(progress, manifests::compose::time_at(bound, "", {}) + http::kStableFor);
  tree::put(scenario, "within/clients.progress", to_text(progress));
  Value::List systems = tree::items(scenario, "systems");
  for (Value& system : systems) {
    const std::string name = tree::text(system, "name");
    for (const PlannedRequest& planned : traffic.requests) {
      if (planned.system != name) continue;
      tree::append(system, "config/requests", planned.request.text());
      if (planned.discovers) tree::append(system, "config/discovers", std::to_string(planned.request.port));
    }
    if (!tree::has(system, "config/requests")) continue;
    tree::append(scenario, "clients",
                 Value::Map{{"workload", "http"}, {"target", name}, {"think", "200ms"}, {"give_up_after", "5s"}});
    const std::string bound = "within/" + (systems.size() == 1 ? "servers" : name) + ".service-returns";
    tree::put(scenario, bound, to_text(manifests::compose::time_at(scenario, bound, kRecovery) + http::kStableFor));
  }
  tree::put(scenario, "systems", std::move(systems));
  return scenario;
}

std::optional<Value> with_named_traffic(const Value& scenario, Traffic traffic, const std::string& why) {
  const std::size_t probes = std::erase_if(traffic.requests, [&](const PlannedRequest& planned) {
    if (!planned.is_named) traffic.leave_out(fmt::format("{}:{}", planned.system, planned.request.port), why);
    return !planned.is_named;
  });
  if (probes == 0) return std::nullopt;
  return with_traffic(scenario, traffic);
}

std::string requests_text(const Value& scenario) {
  std::string out;
  for (const Value& system : tree::items(scenario, "systems")) {
    for (const Value& request : tree::items(system, "config/requests")) {
      const std::string text = tree::text(request, "");
      out += fmt::format("request    {}={}\n", tree::text(system, "name"), text.substr(0, text.find('\n')));
    }
  }
  return out;
}

}  // namespace sim::servers::compose
