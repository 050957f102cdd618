#include "tools/manifests/app.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "protocols/parts/admission/image_names.hpp"

namespace sim::manifests {

namespace {

/// Far more than can run, and little enough that sums do not overflow.
constexpr std::int64_t kMostCounted = 1'000'000;

std::string short_key(const std::string& space, const std::string& name) { return space == "default" ? name : space + "/" + name; }

Workload workload_of(const admission::Admitted& it, std::size_t place, const std::string& pointer) {
  Workload out;
  out.object = place;
  out.kind = it.simulated;
  out.space = admission::namespace_of(it.object);
  out.name = tree::text(it.object, "metadata/name");
  for (const char c : out.kind == "ReplicationController" ? "ReplicaSet" : out.kind) out.key += static_cast<char>(std::tolower(c));
  out.key += "/" + short_key(out.space, out.name);
  out.pointer = pointer;
  out.spec = tree::at(it.object, "spec");
  out.pod = tree::at(it.object, pointer.empty() ? "" : pointer.substr(1));
  out.written = out.kind == "Pod" ? 1 : std::min(tree::integer(out.spec, "replicas"), kMostCounted);
  const std::int64_t others = tree::integer(out.spec, "parallelism", tree::integer(out.spec, "jobTemplate/spec/parallelism", 1));
  out.replicas = out.most = tree::has(out.spec, "replicas") ? out.written : std::min(others, kMostCounted);
  return out;
}

void add_autoscaler(std::vector<Workload>& workloads, const Value& object, std::size_t place) {
  for (Workload& it : workloads) {
    const bool target = it.kind == tree::text(object, "spec/scaleTargetRef/kind") &&
                        it.name == tree::text(object, "spec/scaleTargetRef/name") && it.space == admission::namespace_of(object);
    if (!target || it.written == 0) continue;
    it.autoscaler = place;
    it.replicas = std::max(it.written, std::min(tree::integer(object, "spec/minReplicas"), kMostCounted));
    it.most = std::max(it.written, std::min(tree::integer(object, "spec/maxReplicas"), kMostCounted));
  }
}

Service service_in(std::vector<Workload>& workloads, const Value& object) {
  const std::string space = admission::namespace_of(object);
  Service out{short_key(space, tree::text(object, "metadata/name")), tree::text(object, "spec/clusterIP") == "None",
              tree::flag(object, "spec/publishNotReadyAddresses")};
  const Value selector = Value::Map{{"matchLabels", tree::at(object, "spec/selector")}};
  if (tree::members(selector, "matchLabels").empty() || tree::text(object, "spec/type") == "ExternalName") return out;
  for (std::size_t i = 0; i < workloads.size(); ++i) {
    Workload& it = workloads[i];
    if (it.space != space || it.finishes() || !admission::selects(selector, tree::at(it.pod, "metadata/labels"))) continue;
    it.services.push_back(out.key);
    out.workloads.push_back(i);
  }
  return out;
}

std::int64_t pods_of(const Value& amount, std::int64_t all, std::int64_t bias) {
  const auto share = admission::percent(amount);
  return std::min(share ? (all * *share + bias) / 100 : tree::integer(amount, ""), all);
}

}  // namespace

std::size_t Workload::server() const {
  const Value::List& all = tree::items(pod, "spec/containers");
  const auto first = std::find_if(all.begin(), all.end(), [](const Value& it) { return !tree::items(it, "ports").empty(); });
  return first == all.end() ? 0 : static_cast<std::size_t>(first - all.begin());
}

std::int64_t Workload::request(const std::string& resource) const {
  constexpr std::int64_t kMost = std::int64_t{1} << 60;
  const auto of = [&](const Value& container) {
    const Value* amount = tree::at(container, "resources/requests").find(resource);
    if (amount == nullptr) amount = tree::at(container, "resources/limits").find(resource);
    return amount == nullptr ? 0 : admission::milli(*amount).value_or(0);
  };
  std::int64_t running = 0;
  std::int64_t peak = 0;
  for (const Value& init : tree::items(pod, "spec/initContainers")) {
    peak = std::max(peak, running + of(init));
    if (tree::text(init, "restartPolicy") == "Always") running = std::min(running + of(init), kMost);
  }
  for (const Value& container : tree::items(pod, "spec/containers")) running = std::min(running + of(container), kMost);
  return std::max(running, peak);
}

std::int64_t Workload::surge(std::int64_t pods) const {
  return pods_of(tree::at(spec, "strategy/rollingUpdate/maxSurge"), pods, 99);
}

std::int64_t Workload::unavailable(std::int64_t pods) const {
  return tree::text(spec, "strategy/type") == "Recreate"
             ? pods
             : pods_of(tree::at(spec, "strategy/rollingUpdate/maxUnavailable"), pods, 0);
}

App::App(const Value::List& written) {
  for (const Value& object : written) {
    const admission::Admitted& it = objects.emplace_back(admission::admit(object));
    if (const auto pointer = admission::template_of(it.simulated))
      workloads.push_back(workload_of(it, objects.size() - 1, *pointer));
  }
  for (std::size_t i = 0; i < objects.size(); ++i) {
    if (objects[i].simulated == "HorizontalPodAutoscaler") add_autoscaler(workloads, objects[i].object, i);
    if (objects[i].simulated == "Service") services.push_back(service_in(workloads, objects[i].object));
  }
}

const Service* App::service(std::string key) const {
  if (key.starts_with("default/")) key.erase(0, 8);
  const auto found = std::find_if(services.begin(), services.end(), [&](const Service& it) { return it.key == key; });
  return found == services.end() ? nullptr : &*found;
}

std::vector<std::size_t> App::budgets_of(const Workload& workload) const {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < objects.size(); ++i) {
    const Value& it = objects[i].object;
    if (objects[i].simulated == "PodDisruptionBudget" && admission::namespace_of(it) == workload.space &&
        tree::has(it, "spec/selector") &&
        admission::selects(tree::at(it, "spec/selector"), tree::at(workload.pod, "metadata/labels")))
      out.push_back(i);
  }
  return out;
}

const Value::List& keep_independent(Value::List& objects) {
  std::vector<admission::Admitted> all;
  all.reserve(objects.size());
  for (const Value& object : objects) all.push_back(admission::admit(object));
  const std::vector<bool> owned = admission::owned(all);
  Value::List kept;
  for (std::size_t i = 0; i < owned.size(); ++i) {
    if (!owned[i]) kept.push_back(std::move(objects[i]));
  }
  return objects = std::move(kept);
}

bool applies(const Value& rule, const Workload& workload) {
  if (tree::text(rule, "workload", workload.key) != workload.key) return false;
  const auto matches = [&](const Value& container) {
    return admission::matches_image(tree::text(rule, "image"), tree::text(container, "image"));
  };
  const Value::List& init = tree::items(workload.pod, "spec/initContainers");
  const Value::List& main = tree::items(workload.pod, "spec/containers");
  return std::any_of(init.begin(), init.end(), matches) || std::any_of(main.begin(), main.end(), matches);
}

std::string listed(const std::vector<std::string>& names, std::size_t most) {
  std::string out;
  for (std::size_t i = 0; i < std::min(most, names.size()); ++i) out += (i == 0 ? "" : ", ") + names[i];
  return names.size() > most ? fmt::format("{} and {} more", out, names.size() - most) : out;
}

}  // namespace sim::manifests
