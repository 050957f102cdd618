// The rules for pods and their templates.
#include <algorithm>
#include <set>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

constexpr std::string_view kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kPreferred = "preferredDuringSchedulingIgnoredDuringExecution";

void check_resources(const Field& resources) {
  for (const char* list : {"requests", "limits"}) {
    for (const auto& [name, amount] : resources[list].members()) {
      const bool standard = name == "cpu" || name == "memory" || name == "ephemeral-storage" || name.starts_with("hugepages-");
      amount.refuse_if(!standard && name.find('/') == std::string::npos,
                       "expected cpu, memory, ephemeral-storage, hugepages-SIZE, or a name with a domain such as nvidia.com/gpu");
      const bool extended = name.find('/') != std::string::npos && name.find("kubernetes.io/") == std::string::npos;
      amount.refuse_if(extended && milli(amount.value) < 1'000'000'000 && milli(amount.value).value_or(0) % 1'000 != 0,
                       "this resource comes in whole units");
    }
  }
  const auto states = [&](std::string_view prefix) {
    const auto has = [&](const auto& it) { return it.first.starts_with(prefix); };
    const Value::Map& limits = tree::members(resources.value, "limits");
    const Value::Map& requests = tree::members(resources.value, "requests");
    return std::any_of(limits.begin(), limits.end(), has) || std::any_of(requests.begin(), requests.end(), has);
  };
  resources.refuse_if(states("hugepages-") && !states("cpu") && !states("memory"), "huge pages need cpu or memory beside them");
  for (const auto& [name, request] : resources["requests"].members()) {
    const Value* limit = resources["limits"].value.find(name);
    if (name.find('/') != std::string::npos || name.starts_with("hugepages-")) {
      request.refuse_if(limit == nullptr || milli(*limit) != milli(request.value),
                        "this resource needs a limit equal to its request");
    } else if (limit != nullptr && milli(request.value) > milli(*limit)) {
      request.refuse("the request " + request.value.to_json() + " is above the limit " + limit->to_json());
    }
  }
}

/// `last` is the handler that only a probe has, or only a hook.
void check_handler(const Field& handler, const std::string& last) {
  if (!handler) return;
  int count = 0;
  for (const std::string& key : words_of("exec httpGet tcpSocket " + last, ' ')) count += handler[key] ? 1 : 0;
  if (count != 1) handler.refuse("it needs exactly one handler: exec, httpGet, tcpSocket or " + last);
  check_port(handler["httpGet/port"]);
  check_port(handler["tcpSocket/port"]);
  for (const Field& header : handler["httpGet/httpHeaders"].items()) {
    const std::string name = header["name"].text();
    header["name"].refuse_if(!is_data_key(name) || name.find_first_of("_.") != std::string::npos,
                             "the name of a header has only letters, digits and '-'");
  }
}

void check_probes_and_hooks(const Field& container, std::int64_t grace) {
  for (const std::string_view name : {"livenessProbe", "startupProbe", "readinessProbe"}) {
    const Field probe = container[name];
    check_handler(probe, "grpc");
    probe["successThreshold"].refuse_if(name != "readinessProbe" && probe["successThreshold"].number() > 1, "it must be 1");
  }
  const Field readiness_grace = container["readinessProbe/terminationGracePeriodSeconds"];
  readiness_grace.refuse_if(static_cast<bool>(readiness_grace), "a readiness probe must not have it");
  for (const char* name : {"lifecycle/postStart", "lifecycle/preStop"}) {
    check_handler(container[name], "sleep");
    const Field seconds = container[name]["sleep/seconds"];
    seconds.refuse_if(seconds && seconds.number() > grace, "it must not be longer than terminationGracePeriodSeconds");
  }
  if (const Field hook = container["lifecycle/preStop"]; hook && !sleep_of(hook.value)) hook.not_simulated();
}

void check_container(const Field& container, const std::set<std::string>& volumes, std::int64_t grace) {
  check_name(container["name"], NameRule::label);
  check_resources(container["resources"]);
  check_probes_and_hooks(container, grace);
  check_unique(container["ports"].items(), "name");
  for (const Field& port : container["ports"].items()) {
    if (!port["name"].text().empty()) check_name(port["name"], NameRule::port);
    if (port["hostPort"].number() != 0) check_port(port["hostPort"]);
  }
  check_unique(container["volumeMounts"].items(), "mountPath");
  for (const Field& mount : container["volumeMounts"].items()) {
    if (!volumes.contains(mount["name"].text())) mount["name"].refuse("the pod has no volume " + mount["name"].value.to_json());
  }
}

/// Init containers run one after another, so only the others can collide.
void check_host_ports(const Field& spec) {
  std::set<std::string> taken;
  for (const Field& container : spec["containers"].items()) {
    for (const Field& port : container["ports"].items()) {
      const Field host = port["hostPort"];
      if (host.number() == 0) continue;
      host.refuse_if(tree::flag(spec.value, "hostNetwork") && host.number() != port["containerPort"].number(),
                     "with hostNetwork it must equal containerPort");
      host.refuse_if(!taken.insert(port["protocol"].text() + "/" + port["hostIP"].text() + "/" + host.value.to_json()).second,
                     "an earlier port of the pod takes it");
    }
  }
}

void check_pod_term(const Field& term) {
  if (!term) return;
  check_name(term["topologyKey"], NameRule::qualified);
  for (const Field& space : term["namespaces"].items()) check_name(space, NameRule::label);
  check_selector(term["labelSelector"]);
  if (!term["namespaceSelector"].members().empty()) term["namespaceSelector"].not_simulated();
}

void check_affinity(const Field& affinity) {
  for (const Field& term : affinity["nodeAffinity"][kRequired]["nodeSelectorTerms"].items()) {
    check_selector(term);
    for (const Field& field : term["matchFields"].items())
      field["key"].refuse_if(field["key"].text() != "metadata.name", "expected metadata.name");
  }
  for (const char* kind : {"nodeAffinity", "podAffinity", "podAntiAffinity"}) {
    for (const Field& term : affinity[kind][kRequired].items()) check_pod_term(term);
    for (const Field& wish : affinity[kind][kPreferred].items()) {
      wish["weight"].refuse_if(wish["weight"].number() > 100, "expected a weight from 1 to 100");
      check_selector(wish["preference"]);
      check_pod_term(wish["podAffinityTerm"]);
    }
  }
}

void check_placement(const Field& spec) {
  check_labels(spec["nodeSelector"]);
  check_affinity(spec["affinity"]);
  if (!spec["nodeName"].text().empty()) check_name(spec["nodeName"], NameRule::subdomain);
  if (!spec["priorityClassName"].text().empty()) check_name(spec["priorityClassName"], NameRule::subdomain);
  for (const Field& toleration : spec["tolerations"].items()) {
    const bool exists = toleration["operator"].text() == "Exists";
    if (!toleration["key"].text().empty()) check_name(toleration["key"], NameRule::qualified);
    toleration["operator"].refuse_if(!exists && toleration["key"].text().empty(), "without a key it must be Exists");
    if (!exists) check_label_value(toleration["value"]);
    toleration["value"].refuse_if(exists && !toleration["value"].text().empty(), "the operator Exists takes no value");
    toleration["effect"].refuse_if(toleration["tolerationSeconds"] && toleration["effect"].text() != "NoExecute",
                                   "with tolerationSeconds it must be NoExecute");
  }
  std::set<std::string> seen;
  for (const Field& spread : spec["topologySpreadConstraints"].items()) {
    const std::string when = spread["whenUnsatisfiable"].text();
    check_selector(spread["labelSelector"]);
    spread.refuse_if(!seen.insert(when + spread["topologyKey"].text()).second,
                     "an earlier one has this topologyKey and whenUnsatisfiable");
    spread["matchLabelKeys"].refuse_if(!spread["matchLabelKeys"].items().empty() && !spread["labelSelector"],
                                       "it needs a labelSelector");
    spread["minDomains"].refuse_if(spread["minDomains"] && when != "DoNotSchedule", "it needs whenUnsatisfiable: DoNotSchedule");
  }
}

}  // namespace

void check_pod(const Field& pod, const Value::List& claims) {
  const Field spec = pod["spec"];
  if (!pod.pointer.empty()) check_labels(pod["metadata/labels"]);
  std::set<std::string> volumes;
  for (const Value& claim : claims) volumes.insert(tree::text(claim, "metadata/name"));
  check_unique(spec["volumes"].items(), "name");
  for (const Field& volume : spec["volumes"].items()) {
    check_name(volume["name"], NameRule::label);
    volume.refuse_if(volume.members().size() > 2, "a volume has only one source");
    volumes.insert(volume["name"].text());
  }
  std::vector<Field> containers = spec["initContainers"].items();
  for (const Field& init : containers) {
    if (init["restartPolicy"].text() == "Always") continue;
    for (const char* name : {"lifecycle", "livenessProbe", "readinessProbe", "startupProbe"})
      init[name].refuse_if(static_cast<bool>(init[name]), "an init container may have it only with restartPolicy: Always");
  }
  for (const Field& container : spec["containers"].items()) containers.push_back(container);
  check_unique(containers, "name");
  for (const Field& container : containers) check_container(container, volumes, spec["terminationGracePeriodSeconds"].number());
  check_host_ports(spec);
  check_placement(spec);
  check_runtime(spec, containers);
}

}  // namespace protocols::admission
