// Reads pods and their templates.
#include <utility>

#include "protocols/parts/admission/redacted.hpp"
#include "protocols/platform/kubernetes/read_parts.hpp"

namespace protocols::kubernetes::reading {

namespace {

constexpr std::string_view kMust = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kShould = "preferredDuringSchedulingIgnoredDuringExecution";

std::optional<Probe> probe_at(const Value& container, std::string_view name) {
  const Value& in = tree::at(container, name);
  if (in.is_nil()) return std::nullopt;
  PortRef port;
  for (const std::string_view path : {"httpGet/port", "grpc/port", "tcpSocket/port"}) {
    if (tree::has(in, path)) port = port_at(in, path);
  }
  return Probe{.kind = tree::has(in, "httpGet")     ? ProbeKind::http
                       : tree::has(in, "grpc")      ? ProbeKind::grpc
                       : tree::has(in, "tcpSocket") ? ProbeKind::tcp
                                                    : ProbeKind::exec,
               .initial_delay = seconds_at(in, "initialDelaySeconds"),
               .period = seconds_at(in, "periodSeconds"),
               .timeout = seconds_at(in, "timeoutSeconds"),
               .failure_threshold = int_at(in, "failureThreshold"),
               .success_threshold = int_at(in, "successThreshold"),
               .port = {port}};
}

ContainerPort container_port_of(const Value& in, bool host_network) {
  ContainerPort out{.name = tree::text(in, "name"), .number = int_at(in, "containerPort"), .protocol = transport_of(in)};
  const std::int32_t taken = host_network ? out.number : int_at(in, "hostPort");
  const std::string ip = tree::text(in, "hostIP");
  if (taken != 0) out.host = HostPort{.number = taken, .protocol = out.protocol, .ip = ip == "0.0.0.0" ? "" : ip};
  return out;
}

Container container_of(const Value& in, bool host_network) {
  Container out;
  out.name = tree::text(in, "name");
  out.image = tree::text(in, "image");
  out.limits = resources_at(in, "resources/limits");
  Value requests = tree::members(in, "resources/limits");
  tree::merge(requests, tree::members(in, "resources/requests"));
  out.requests = resources_at(requests, "");
  for (const Value& it : tree::items(in, "ports")) {
    const ContainerPort& port = out.ports->emplace_back(container_port_of(it, host_network));
    out.has_ports = true;
    if (port.host) out.host_ports.push_back(port.host->number);
  }
  out.startup = probe_at(in, "startupProbe");
  out.readiness = probe_at(in, "readinessProbe");
  out.liveness = probe_at(in, "livenessProbe");
  out.pre_stop = seconds_of(admission::sleep_of(tree::at(in, "lifecycle/preStop")).value_or(0));
  out.sidecar = tree::text(in, "restartPolicy") == "Always";
  return out;
}

void read_node_affinity(PodSpec& into, const Value& in) {
  // A term without requirements matches no node, unlike a selector without any.
  const auto term = [](const Value& it) {
    const Selector selector = selector_at(it, "").value_or(Selector{});
    return selector.all.empty() ? Selector{{{std::string(kHostLabel), Operator::in, {}}}} : selector;
  };
  for (const Value& it : tree::items(tree::at(in, kMust), "nodeSelectorTerms")) into.required_nodes.push_back(term(it));
  for (const Value& it : tree::items(in, kShould))
    into.preferred_nodes.push_back({int_at(it, "weight"), term(tree::at(it, "preference"))});
}

std::vector<PodTerm> pod_terms(const Value& in) {
  std::vector<PodTerm> out;
  const auto add = [&](const Value& it, std::int32_t weight) {
    out.push_back({.selector = selector_at(it, "labelSelector"),
                   .topology_key = tree::text(it, "topologyKey"),
                   .spaces = texts_at(it, "namespaces"),
                   .all_spaces = tree::has(it, "namespaceSelector"),
                   .weight = weight});
  };
  for (const Value& it : tree::items(in, kMust)) add(it, 0);
  for (const Value& it : tree::items(in, kShould)) add(tree::at(it, "podAffinityTerm"), int_at(it, "weight"));
  return out;
}

Spread spread_of(const Value& in) {
  return {.max_skew = int_at(in, "maxSkew"),
          .topology_key = tree::text(in, "topologyKey"),
          .required = tree::text(in, "whenUnsatisfiable") == "DoNotSchedule",
          .selector = selector_at(in, "labelSelector"),
          .match_label_keys = texts_at(in, "matchLabelKeys"),
          .min_domains = int_at(in, "minDomains", 1),
          .honor_affinity = tree::text(in, "nodeAffinityPolicy") != "Ignore",
          .honor_taints = tree::text(in, "nodeTaintsPolicy") == "Honor"};
}

Toleration toleration_of(const Value& in) {
  return {.key = tree::text(in, "key"),
          .exists = tree::text(in, "operator") == "Exists",
          .value = tree::text(in, "value"),
          .effect = tree::has(in, "effect") ? std::optional(effect_of(in)) : std::nullopt,
          .seconds = optional_seconds(in, "tolerationSeconds")};
}

}  // namespace

std::vector<std::string> texts_at(const Value& in, std::string_view path) {
  std::vector<std::string> out;
  for (const Value& item : tree::items(in, path)) out.push_back(tree::text(item, ""));
  return out;
}

Labels labels_at(const Value& in, std::string_view path) {
  Labels out;
  for (const auto& [key, value] : tree::members(in, path)) out[key] = tree::text(value, "");
  return out;
}

std::optional<Selector> selector_at(const Value& in, std::string_view path) {
  const Value& selector = tree::at(in, path);
  if (selector.is_nil()) return std::nullopt;
  Selector out = Selector::of(labels_at(selector, "matchLabels"));
  for (const std::string_view list : {"matchExpressions", "matchFields"}) {
    for (const Value& it : tree::items(selector, list)) {
      out.all.push_back({list == "matchFields" ? std::string(kHostLabel) : tree::text(it, "key"),
                         word_at<Operator>(it, "operator", {"In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"}),
                         texts_at(it, "values")});
    }
  }
  return out;
}

Resources resources_at(const Value& in, std::string_view path) {
  constexpr std::int64_t kMostMillicores = 1'000'000'000;
  Resources out;
  for (const auto& [name, amount] : tree::members(in, path)) {
    if (name == "cpu") {
      out.cpu = std::min(admission::milli(amount).value_or(0), kMostMillicores);
    } else if (const std::int64_t units = admission::units(amount).value_or(0); units > 0) {
      (name == "memory" ? out.memory : out.other[name]) = units;
    }
  }
  return out;
}

Effect effect_of(const Value& in) { return word_at<Effect>(in, "effect", {"NoSchedule", "PreferNoSchedule", "NoExecute"}); }

Template pod_template(const Value& pod) {
  const Value& in = tree::at(pod, "spec");
  PodSpec out;
  const bool host_network = tree::flag(in, "hostNetwork");
  for (const Value& it : tree::items(in, "initContainers")) out.init_containers.push_back(container_of(it, host_network));
  for (const Value& it : tree::items(in, "containers")) out.containers.push_back(container_of(it, host_network));
  out.restart = word_at<Restart>(in, "restartPolicy", {"Always", "OnFailure", "Never"});
  out.grace = seconds_at(in, "terminationGracePeriodSeconds");
  out.node_name = tree::text(in, "nodeName");
  out.node_selector = labels_at(in, "nodeSelector");
  read_node_affinity(out, tree::at(in, "affinity/nodeAffinity"));
  out.affinity = pod_terms(tree::at(in, "affinity/podAffinity"));
  out.anti_affinity = pod_terms(tree::at(in, "affinity/podAntiAffinity"));
  for (const Value& it : tree::items(in, "topologySpreadConstraints")) out.spread.push_back(spread_of(it));
  for (const Value& it : tree::items(in, "tolerations")) out.tolerations.push_back(toleration_of(it));
  out.priority_class = tree::text(in, "priorityClassName");
  for (const Value& it : tree::items(in, "volumes")) {
    if (tree::has(it, "persistentVolumeClaim")) out.claims.push_back(tree::text(it, "persistentVolumeClaim/claimName"));
  }
  out.rest = admission::template_digest(pod);
  Labels labels = labels_at(pod, "metadata/labels");
  // Istio leaves these pods alone too.
  const Value* wish = tree::at(pod, "metadata/annotations").find(kInjectLabel);
  if (wish != nullptr && tree::text(*wish, "") == "false") labels.emplace(kInjectLabel, "false");
  if (host_network) labels[std::string(kInjectLabel)] = "false";
  return {std::move(labels), std::move(out)};
}

Transport transport_of(const Value& port) { return word_at<Transport>(port, "protocol", {"TCP", "UDP", "SCTP"}); }

PortRef port_at(const Value& in, std::string_view path) {
  // Scenarios that a release has written from manifests have this word in place of every name of a port.
  constexpr std::string_view kNameRemoved = "removed";
  const std::string* name = tree::at(in, path).text();
  if (name == nullptr) return {.number = int_at(in, path)};
  return *name == kNameRemoved ? PortRef{} : PortRef{.name = *name};
}

Access access_of(const Value& spec) {
  const std::vector<std::string> modes = texts_at(spec, "accessModes");
  const auto has = [&](std::string_view mode) { return std::find(modes.begin(), modes.end(), mode) != modes.end(); };
  if (has("ReadWriteMany")) return Access::read_write_many;
  if (has("ReadOnlyMany")) return Access::read_only_many;
  return has("ReadWriteOncePod") ? Access::read_write_once_pod : Access::read_write_once;
}

Claim claim_of(const Value& spec) {
  Claim out;
  *out.access = access_of(spec);
  out.shared = is_shared(*out.access);
  return out;
}

}  // namespace protocols::kubernetes::reading
