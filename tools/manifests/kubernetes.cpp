// Kubernetes objects as a scenario: a control plane with the objects, nodes, stand-ins for the images, and load.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

#include "sim/core/numerals.hpp"
#include "tools/host/files/named_files.hpp"
#include "tools/manifests/assumptions.hpp"
#include "tools/manifests/custom_resources.hpp"
#include "tools/manifests/draft.hpp"
#include "tools/manifests/helm_hooks.hpp"
#include "tools/manifests/objects.hpp"
#include "tools/manifests/pace.hpp"
#include "tools/manifests/redact.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::manifests {

namespace {

constexpr std::int64_t kQuiet = 120;  // the bound of the claims that all comes to rest

/// The scenario's own system of the control plane, if it has one.
Value* own_control(Value& given) {
  if (tree::at(given, "systems").list() == nullptr) return nullptr;
  Value::List& systems = tree::list_at(given, "systems");
  const auto found =
      std::find_if(systems.begin(), systems.end(), [](const Value& it) { return tree::text(it, "protocol") == "kubernetes"; });
  return found == systems.end() ? nullptr : &*found;
}

/// These lists add to what the manifests give, wherever the scenario has them. Returns the name of the control plane.
std::string lift_lists(Input& input, std::vector<Error>& errors) {
  Value* control = own_control(input.given);
  std::string name = control == nullptr ? "control" : tree::text(*control, "name", "kubernetes");
  std::map<std::string, Value> lifted;
  for (const std::string list : {"objects", "images", "actions"}) {
    if (tree::has(input.given, list) && tree::at(input.given, list).list() == nullptr)
      errors.push_back({input.path + ": /" + list, "expected a list"});
    if (control == nullptr || tree::at(*control, "config/" + list).list() == nullptr) continue;
    lifted[list] = tree::at(*control, "config/" + list);
    tree::erase(*control, "config/" + list);
  }
  for (auto& [list, entries] : lifted) {
    for (const Value& entry : tree::items(input.given, list)) tree::append(entries, "", entry);
    tree::put(input.given, list, std::move(entries));
  }
  return name;
}

/// Replaces the names of files in `apply` by their objects, which are also added to `later`.
Value::List actions_of(Draft& draft, Value::List& later, Value::List& not_simulated) {
  Value::List actions = tree::items(draft.input.given, "actions");
  for (Value& action : actions) {
    const Value applied = tree::at(action, "apply");
    if (applied.is_nil()) continue;
    std::vector<yaml::Document> documents;
    for (const Value& entry : applied.list() != nullptr ? *applied.list() : Value::List{applied}) {
      if (entry.text() == nullptr) {
        documents.push_back(yaml::document_of(entry, draft.input.path));
      } else if (const auto files = cli::read_manifest_files({cli::NamedFiles{draft.input.folder}.path_of(*entry.text())})) {
        add_documents(documents, *files, draft.errors);
      } else {
        draft.errors.push_back(files.error());
      }
    }
    const Objects objects = sorted_out(documents, draft.input.registry);
    draft.errors.insert(draft.errors.end(), objects.errors.begin(), objects.errors.end());
    const std::string prefix = fmt::format("of the action at {}: ", tree::text(action, "at"));
    for (const std::string& remark : objects.remarks) draft.remarks.push_back(prefix + remark);
    for (const std::string& remark : objects.not_simulated) not_simulated.emplace_back(prefix + remark);
    Value::List& inlined = tree::list_at(action, "apply") = {};
    for (const yaml::Document& it : objects.kept) inlined.push_back(stripped(later.emplace_back(it.value)));
  }
  return actions;
}

Value named_object(std::string_view api, std::string_view kind, const std::string& space, const std::string& name) {
  Value out = Value::Map{{"apiVersion", api}, {"kind", kind}, {"metadata", Value::Map{{"name", name}}}};
  if (space != "default") tree::put(out, "metadata/namespace", space);
  return out;
}

/// The first port of its server that could take requests, with those for metrics last. nullptr if it has none.
const kubernetes::ContainerPort* likely_port(const Workload& workload) {
  const kubernetes::ContainerPort* out = nullptr;
  for (const kubernetes::ContainerPort& port : *workload.server_container().ports) {
    if (port.protocol != kubernetes::Transport::tcp) continue;
    if (!kubernetes::is_for_metrics(port.name)) return &port;
    if (out == nullptr) out = &port;
  }
  return out;
}

/// A Deployment often comes without its Service, and without one it would get no load. Returns the workloads that got one.
std::vector<std::string> add_missing_services(Value::List& objects, const App& app) {
  std::set<std::string> taken;
  for (const Value& object : objects) taken.insert(identity_of(object));
  std::vector<std::string> out;
  for (const Workload& it : app.workloads) {
    const kubernetes::ContainerPort* port = likely_port(it);
    if (!it.rolls_out() || it.written == 0 || !it.services.empty() || port == nullptr) continue;
    Value service = named_object("v1", "Service", it.space, it.name);
    tree::put(service, "spec/selector", tree::at(it.pod, "metadata/labels"));
    tree::append(service, "spec/ports", Value::Map{{"port", std::int64_t{port->number}}});
    if (!admission::admit(service).errors.empty() || !taken.insert(identity_of(service)).second) continue;
    mark_assumed(service, Assumed::service);
    objects.push_back(std::move(service));
    out.push_back(it.name);
  }
  return out;
}

/// Claims and priority classes that pods name, and that a real cluster may well have.
void add_missing_objects(Draft& draft, const App& later) {
  std::set<std::string> known;
  std::vector<std::string> added;
  const auto is_new = [&](const Value& object) { return known.insert(identity_of(object)).second; };
  const auto add = [&](Value object, Assumed what) {
    if (!is_new(object)) return;
    // Every cluster has the classes of the system.
    if (const std::string name = tree::text(object, "metadata/name");
        what != Assumed::priority_class || !name.starts_with("system-")) {
      added.push_back(tree::text(object, "kind") + " " + name);
      mark_assumed(object, what);
    }
    draft.objects.push_back(std::move(object));
  };
  for (const App* app : {&draft.app, &later}) {
    for (const admission::Admitted& it : app->objects) is_new(it.object);
  }
  for (const Workload& it : draft.app.workloads) {
    if (const std::string& name = it.pod_spec().priority_class; !name.empty()) {
      Value object = named_object("scheduling.k8s.io/v1", "PriorityClass", "default", name);
      tree::put(object, "value",
                std::int64_t{name == "system-node-critical"      ? 2'000'001'000
                             : name == "system-cluster-critical" ? 2'000'000'000
                                                                 : 0});
      add(std::move(object), Assumed::priority_class);
    }
    for (const std::string& claim : it.pod_spec().claims) {
      Value object = named_object("v1", "PersistentVolumeClaim", it.space, claim);
      tree::append(object, "spec/accessModes", "ReadWriteOnce");
      tree::put(object, "spec/resources/requests/storage", "1Gi");
      if (admission::admit(object).errors.empty()) add(std::move(object), Assumed::claim);
    }
  }
  if (!added.empty()) draft.remarks.push_back("assumed to exist: " + listed(added));
}

void note_empty_subsets(const App& app, const kubernetes::DestinationRule& rule, std::set<std::string>& loose) {
  const Service* service = app.service(rule.host);
  if (service == nullptr) return;
  for (const kubernetes::Subset& subset : rule.subsets) {
    const kubernetes::Selector selector = kubernetes::Selector::of(subset.labels);
    const auto belongs = [&](std::size_t it) { return selector.matches(app.workloads[it].labels()); };
    if (std::none_of(service->workloads.begin(), service->workloads.end(), belongs))
      loose.insert("pods of the subset " + subset.name + " of " + service->key);
  }
}

/// What a rule or a policy names, and the files do not have.
void note_loose_ends(Draft& draft) {
  const App& app = draft.app;
  std::set<std::string> loose;
  const auto need_service = [&](const std::string& host) {
    if (app.service(host) == nullptr) loose.insert("Service " + host.substr(host.starts_with("default/") ? 8 : 0));
  };
  for (std::size_t i = 0; i < app.objects.size(); ++i) {
    // The simulation has no use for these two fields.
    const Value& spec = tree::at(app.objects[i].object, "spec");
    const auto scales = [&](const Workload& it) { return it.name == tree::text(spec, "scaleTargetRef/name"); };
    if (app.objects[i].simulated == "HorizontalPodAutoscaler" && std::none_of(app.workloads.begin(), app.workloads.end(), scales))
      loose.insert(tree::text(spec, "scaleTargetRef/kind") + " " + tree::text(spec, "scaleTargetRef/name"));
    if (const std::string name = tree::text(spec, "serviceName"); !name.empty())
      need_service(admission::service_of(name, admission::namespace_of(app.objects[i].object)));
    if (const auto* route = app.as<kubernetes::Route>(i)) {
      for (const kubernetes::HttpRule& rule : route->rules) {
        for (const kubernetes::Destination& to : rule.to) need_service(to.host);
      }
    }
    if (const auto* rule = app.as<kubernetes::DestinationRule>(i)) {
      need_service(rule->host);
      note_empty_subsets(app, *rule, loose);
    }
  }
  for (const Service& it : app.services) {
    if (it.workloads.empty() && it.key != "kubernetes") loose.insert("pods of the Service " + it.key);
  }
  if (!loose.empty()) draft.remarks.push_back("named, but not in the files: " + listed({loose.begin(), loose.end()}, 6));
}

std::string totals_text(const App& app) {
  std::int64_t pods = 0;
  double cpu = 0;
  double memory = 0;
  for (const Workload& it : app.workloads) {
    pods += it.written;
    cpu += static_cast<double>(it.written) * static_cast<double>(it.request("cpu"));
    memory += static_cast<double>(it.written) * static_cast<double>(it.request("memory")) / 1'000 / (1 << 20);
  }
  return fmt::format("{}, requests of {:.0f}m and {:.0f}Mi", plural(static_cast<std::uint64_t>(pods), "pod", Digits::plain), cpu,
                     memory);
}

std::string images_text(const Value& given) {
  const bool stated = tree::has(given, "images") || tree::has(given, "traces");
  return fmt::format(
      "{}{}: it is pulled in 2s, listens 2s later, and takes 2ms a request. On TERM it refuses new requests and finishes the open "
      "ones",
      kImagesAreAssumed, stated ? ", unless the scenario says otherwise" : "");
}

/// Until the last action or fault has had its effect.
std::int64_t seconds_for(const Value& given, const Pace& pace) {
  std::int64_t out = pace.start;
  for (const char* list : {"actions", "faults"}) {
    for (const Value& it : tree::items(given, list)) {
      std::int64_t end = pace.roll_out;
      for (const char* time : {"at", "for"}) {
        if (const auto length = parse_duration(tree::text(it, time))) end += length->ns / 1'000'000'000;
      }
      out = std::max(out, end);
    }
  }
  return out;
}

Value scenario_of(Draft& draft, const Value::List& actions, const Value::List& not_simulated, std::int64_t seconds) {
  Value config = Value::Map{{"objects", std::move(draft.objects)}, {"images", std::move(draft.images)}};
  if (!actions.empty()) tree::put(config, "actions", actions);
  tree::merge(config, draft.mesh);
  Value::List systems{
      Value::Map{{"name", draft.control}, {"protocol", "kubernetes"}, {"nodes", std::int64_t{3}}, {"config", std::move(config)}}};
  systems.insert(systems.end(), draft.systems.begin(), draft.systems.end());
  Value out = Value::Map{{"name", draft.input.name}, {"remarks", Value::List(draft.remarks.begin(), draft.remarks.end())}};
  if (!not_simulated.empty()) tree::put(out, "not_simulated", not_simulated);
  tree::put(out, "systems", std::move(systems));
  Value::Map& zones = tree::map_at(draft.zones);
  const auto spread = [&](const std::string& system, std::size_t nodes) {
    const Value::List& own = tree::items(draft.input.given, "systems");
    const auto sized = [&](const Value& it) {
      return tree::text(it, "name", tree::text(it, "protocol")) == system && tree::has(it, "nodes");
    };
    for (std::size_t i = 0; i < nodes && !zones.empty() && std::none_of(own.begin(), own.end(), sized); ++i)
      tree::append(zones[i % zones.size()].second, "", fmt::format("{}-{}", system, i + 1));
  };
  spread(draft.control, 3);
  if (draft.meshed()) spread("mesh-control", kMeshReplicas);
  if (!zones.empty()) tree::put(out, "zones", std::move(draft.zones));
  tree::put(out, "duration", fmt::format("{}s", seconds + kQuiet));
  if (!tree::has(draft.input.given, "duration")) tree::put(out, "quiet", fmt::format("{}s", kQuiet));
  return out;
}

/// `error.where` begins with the place of its object.
Error in_its_file(const Error& error, const std::vector<yaml::Document>& documents) {
  const std::size_t end = std::min(error.where.find('/', 1), error.where.size());
  return documents[std::stoul(error.where.substr(1, end - 1))].mistake(error.where.substr(end), error.what);
}

}  // namespace

bool Draft::has_own(std::string_view protocol) const {
  const Value::List& own = tree::items(input.given, "systems");
  return std::any_of(own.begin(), own.end(), [&](const Value& it) { return tree::text(it, "protocol") == protocol; });
}

Value assumed_image() { return Value::Map{{"pull", "2s"}, {"start", "2s"}, {"cost", "2ms"}, {"on_term", "drain"}}; }

Output from_kubernetes(Input& input) {
  Output out;
  const std::string control = lift_lists(input, out.errors);
  for (const Value& object : tree::items(input.given, "objects")) input.documents.push_back(yaml::document_of(object, input.path));
  auto read = std::make_shared<Objects>(sorted_out(input.documents, input.registry));
  out.errors.insert(out.errors.end(), read->errors.begin(), read->errors.end());
  if (!out.errors.empty()) return out;
  leave_out_idle_hooks(*read);
  raise_to_scaled_minimum(*read, input.documents);
  Value::List written;
  for (const yaml::Document& it : read->kept) written.push_back(it.value);
  App app(written);
  for (const Error& error : app.errors) out.errors.push_back(in_its_file(error, read->kept));
  if (!out.errors.empty()) return out;
  const std::vector<std::string> served = add_missing_services(written, app);
  if (!served.empty()) app = App(written);
  Draft draft{input, app, control, {}, {assumed_image()}};
  for (const Value& object : written) {
    draft.objects.push_back(stripped(object));
    if (is_deleted_after_success(object)) mark_assumed(draft.objects.back(), Assumed::hook_deleted);
    if (has_other_volume(object)) mark_assumed(draft.objects.back(), Assumed::other_volume);
  }
  mark_custom_resources(draft);
  draft.remarks = {images_text(input.given), fmt::format("read {}: {}", read->census, totals_text(app))};
  if (!served.empty()) draft.remarks.push_back("ports but no Service, so one is assumed: " + listed(served));
  Value::List applied;
  Value::List not_simulated;
  const Value::List actions = actions_of(draft, applied, not_simulated);
  const App later(applied);
  add_mesh(draft, later, read->injected);
  add_machines(draft, later);
  add_traced_images(draft);
  add_named_calls(draft, read->config_maps);
  for (const Value& rule : tree::items(input.given, "images")) draft.images.push_back(rule);
  add_probe_needs(draft);
  const Pace pace(app, draft.images, 3);
  add_load(draft, pace.start);
  add_missing_objects(draft, later);
  note_loose_ends(draft);
  draft.remarks.insert(draft.remarks.end(), read->remarks.begin(), read->remarks.end());
  not_simulated.insert(not_simulated.end(), read->not_simulated.begin(), read->not_simulated.end());
  for (std::string& remark : admission::not_simulated(app.objects)) not_simulated.emplace_back(std::move(remark));
  out.errors = std::move(draft.errors);
  out.scenario = scenario_of(draft, actions, not_simulated, seconds_for(input.given, pace));
  const std::int64_t longest_phase = std::max(pace.start, actions.empty() ? 0 : pace.roll_out);
  if (longest_phase == Pace::kLongestPhase && !tree::has(input.given, "duration"))
    tree::append(out.scenario, "not_simulated", Value(Pace::kCut));
  out.place_of = [read](std::size_t object, std::string_view pointer) {
    return object < read->kept.size() ? read->kept[object].place_of(pointer) : "";
  };
  out.redact = redact;
  for (const char* field : {"objects", "images", "traces", "nodes", "load", "actions"}) tree::erase(input.given, field);
  return out;
}

}  // namespace sim::manifests
