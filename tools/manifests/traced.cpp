// The figures of images and their calls, from traces. A traced service is the Service or the workload of its name.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "sim/core/parse_json.hpp"
#include "tools/host/files/named_files.hpp"
#include "tools/manifests/draft.hpp"
#include "tools/traces/documents.hpp"
#include "tools/traces/model.hpp"

namespace sim::manifests {

namespace {

Result<imports::Model> traced_model(const std::vector<std::string>& paths, double sampled) {
  imports::Recording recording;
  for (const std::string& path : paths) {
    auto file = imports::open_traces(path);
    if (!file) return Error{path, "cannot read it: " + file.error().what};
    const auto error = imports::read_documents(*file, recording);
    if (error) return Error{path + (error->where.empty() ? "" : ": ") + error->where, error->what};
  }
  if (recording.spans.empty() == recording.edges.empty())
    return Error{paths.front(), "expected either spans or a list of dependencies"};
  if (!recording.edges.empty()) return imports::model_of(recording.edges, recording.names);
  auto forest = imports::assemble(recording);
  if (!forest) return Error{paths[std::stoul(forest.error().where)], forest.error().what};
  auto model = imports::model_of(*forest, recording.names, sampled);
  if (!model) return Error{paths.front(), model.error().what};
  return model;
}

/// "Cart_Service", "cart-svc" and "cart" are the same.
std::string bare_name(std::string name) {
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const std::string_view ending : {"service", "svc"}) {
    if (name.size() > ending.size() && name.ends_with(ending)) name.resize(name.size() - ending.size());
  }
  return name;
}

const Service* service_named(const App& app, const std::string& traced) {
  const auto serving = [](const Service* it) { return it != nullptr && !it->workloads.empty(); };
  // Istio's proxies report "NAME.NAMESPACE".
  if (const Service* exact = app.service(admission::service_of(traced, "default")); serving(exact)) return exact;
  for (const std::string& wanted : {bare_name(traced), bare_name(traced.substr(0, traced.find('.')))}) {
    for (const Service& it : app.services) {
      if (serving(&it) && bare_name(it.key.substr(it.key.find('/') + 1)) == wanted) return &it;
    }
    for (const Workload& it : app.workloads) {
      if (!it.services.empty() && bare_name(it.name) == wanted) return app.service(it.services.front());
    }
  }
  return nullptr;
}

/// Empty after a mistake.
std::vector<std::string> trace_paths(Draft& draft, double& sampled) {
  const Value& given = tree::at(draft.input.given, "traces");
  const Value& files = given.map() != nullptr ? tree::at(given, "files") : given;
  const Value::List names = files.list() != nullptr ? *files.list() : Value::List{files};
  std::vector<std::string> out;
  for (const Value& name : names) {
    if (name.text() != nullptr) out.push_back(cli::NamedFiles{draft.input.folder}.path_of(*name.text()));
  }
  const Value& written = tree::at(given, "sampled");
  const auto share = written.is_nil() ? Ratio::one() : parse_ratio(tree::text(written, "", written.to_json()));
  const bool known = tree::members(given).size() <= (written.is_nil() ? 1 : 2);
  if (known && share && *share > Ratio{} && *share <= Ratio::one() && !out.empty() && out.size() == names.size()) {
    sampled = static_cast<double>(share->billionths) / 1e9;
    return out;
  }
  draft.refuse("traces", R"(expected the name of a file, a list of them, or {"files": [...], "sampled": "1%"})");
  return {};
}

/// Calls go to Services. Those to a service that the manifests lack are left out.
void redirect_calls(Value& endpoints, const std::map<std::string, const Service*>& services) {
  for (Value& endpoint : tree::list_at(endpoints)) {
    if (!tree::has(endpoint, "calls")) continue;
    Value::List& calls = tree::list_at(endpoint, "calls");
    std::erase_if(calls, [&](const Value& call) { return !services.contains(tree::text(call, "to")); });
    for (Value& call : calls) {
      const std::string& key = services.at(tree::text(call, "to"))->key;
      tree::put(call, "to", key.find('/') == std::string::npos ? "default/" + key : key);
    }
  }
}

}  // namespace

void add_traced_images(Draft& draft) {
  if (!tree::has(draft.input.given, "traces")) return;
  double sampled = 1;
  const std::vector<std::string> paths = trace_paths(draft, sampled);
  if (paths.empty()) return;
  const auto model = traced_model(paths, sampled);
  const auto scenario = model ? parse_json(imports::scenario_text(*model, "traces")) : model.error();
  if (!scenario) return draft.errors.push_back(scenario.error());
  const std::vector<std::string> systems = imports::system_names(*model);
  std::map<std::string, const Service*> services;
  std::vector<std::string> unknown;
  for (std::size_t i = 0; i < systems.size(); ++i) {
    const Service* service = service_named(draft.app, model->services[i].name);
    const bool taken = std::any_of(services.begin(), services.end(), [&](const auto& it) { return it.second == service; });
    if (service != nullptr && !taken) services[systems[i]] = service;
    if (service == nullptr || taken) unknown.push_back(systems[i]);
  }
  if (services.empty())
    return draft.refuse("traces", "no Service or workload has the name of a traced service: " + listed(unknown, 10));
  for (std::size_t i = 0; i < systems.size(); ++i) {
    if (!services.contains(systems[i])) continue;
    const imports::ServiceModel& traced = model->services[i];
    Value endpoints = tree::at(tree::items(*scenario, "systems")[i], "config/endpoints");
    redirect_calls(endpoints, services);
    Value::Map settings{{"service_distribution", "fixed"}, {"endpoints", std::move(endpoints)}};
    if (!imports::calls_of(traced).empty()) settings.emplace_back("timeout", to_text(traced.timeout.value_or(model->timeout)));
    if (traced.attempts > 1) {
      settings.emplace_back("attempts", std::int64_t{traced.attempts});
      settings.emplace_back("backoff_base", to_text(traced.backoff));
    }
    const std::int64_t workers = traced.workers.value_or(imports::kUnlimited);
    for (const std::size_t workload : services[systems[i]]->workloads)
      draft.images.emplace_back(Value::Map{{"workload", draft.app.workloads[workload].key},
                                           {"workers", workers},
                                           {"queue", std::int64_t{imports::kUnlimited}},
                                           {"settings", settings}});
    for (const imports::EndpointModel& endpoint : traced.endpoints) {
      if (endpoint.outside > 0) draft.traced_rates[services[systems[i]]->key] += endpoint.outside;
    }
  }
  draft.remarks.push_back(
      fmt::format("from the traces: the times, calls and load of {} of {} Services", services.size(), draft.app.services.size()));
  if (!unknown.empty()) draft.remarks.push_back("traced, but not in the manifests, and left out: " + listed(unknown));
  for (const std::string& assumed : imports::all_assumptions(*model)) draft.remarks.push_back("of the traces: " + assumed);
}

}  // namespace sim::manifests
