// The rules for Services.
#include <set>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

void check_service_ports(const Field& spec, const std::string& type) {
  const std::vector<Field> ports = spec["ports"].items();
  check_unique(ports, "name");
  std::set<std::string> seen;
  std::set<std::string> seen_on_nodes;
  for (const Field& port : ports) {
    if (ports.size() > 1 || !port["name"].text().empty()) check_name(port["name"], NameRule::label);
    if (const Field target = port["targetPort"]; target.number() != 0 || !target.text().empty()) check_port(target);
    if (port["appProtocol"]) check_name(port["appProtocol"], NameRule::qualified);
    port["port"].refuse_if(!seen.insert(port["protocol"].text() + port["port"].value.to_json()).second,
                           "an earlier entry has this port");
    const Field node_port = port["nodePort"];
    if (node_port.number() == 0) continue;
    // The range of node ports is a flag of the API server, so any port may be right.
    check_port(node_port);
    node_port.refuse_if(type == "ClusterIP", "a Service of the type ClusterIP has none");
    node_port.refuse_if(!seen_on_nodes.insert(port["protocol"].text() + node_port.value.to_json()).second,
                        "an earlier entry has this port");
  }
}

void check_service_addresses(const Field& spec, const std::string& type) {
  const Field address = spec["clusterIP"];
  const bool headless = address.text() == "None";
  if (!address.text().empty() && !headless && !is_ip(address.text()))
    address.refuse("found " + address.value.to_json() + ", expected an IP address or None");
  if (headless && type != "ClusterIP") address.refuse("a Service of the type " + type + " cannot be headless");
  if (const std::vector<Field> all = spec["clusterIPs"].items(); !all.empty())
    all.front().refuse_if(all.front().text() != address.text(), "it must equal clusterIP");
  for (const Field& external : spec["externalIPs"].items()) {
    const std::string text = external.text();
    const bool special =
        text.starts_with("127.") || text.starts_with("169.254.") || text == "0.0.0.0" || text == "::1" || text == "::";
    external.refuse_if(!is_ip(text) || special, "expected an IP address that is neither unspecified, loopback nor link-local");
  }
  check_unique(spec["ipFamilies"].items(), "");
  if (type != "ExternalName") return;
  address.refuse_if(!address.text().empty() && !headless, "a Service of the type ExternalName has none");
  spec["ipFamilies"].refuse_if(!spec["ipFamilies"].items().empty(), "a Service of the type ExternalName has none");
  if (spec["ipFamilyPolicy"]) spec["ipFamilyPolicy"].refuse("a Service of the type ExternalName has none");
  std::string host = spec["externalName"].text();
  if (host.ends_with('.')) host.pop_back();
  const Value name(host);
  check_name({spec.all, name, spec["externalName"].pointer}, NameRule::subdomain);
}

void check_load_balancer(const Field& spec, const std::string& type) {
  constexpr std::string_view kOnlyBalancers = "it is only for the type LoadBalancer";
  const bool balancer = type == "LoadBalancer";
  const Field ranges = spec["loadBalancerSourceRanges"];
  ranges.refuse_if(!balancer && !ranges.items().empty(), kOnlyBalancers);
  for (const Field& range : ranges.items()) {
    std::string text = range.text();
    std::erase(text, ' ');
    range.refuse_if(!is_cidr(text), "expected a range of addresses such as 10.0.0.0/8");
  }
  for (const char* name : {"loadBalancerClass", "allocateLoadBalancerNodePorts"})
    spec[name].refuse_if(!balancer && spec[name], kOnlyBalancers);
  if (balancer && spec["loadBalancerClass"]) check_name(spec["loadBalancerClass"], NameRule::qualified);
  const bool local = spec["externalTrafficPolicy"].text() == "Local";
  spec["healthCheckNodePort"].refuse_if(spec["healthCheckNodePort"].number() != 0 && !(balancer && local),
                                        "it is only for the type LoadBalancer with externalTrafficPolicy: Local");
}

}  // namespace

void check_service(const Field& spec) {
  const std::string type = spec["type"].text();
  check_labels(spec["selector"]);
  spec["ports"].refuse_if(spec["ports"].items().empty() && spec["clusterIP"].text() != "None" && type != "ExternalName",
                          "it is required");
  check_service_addresses(spec, type);
  const bool from_outside =
      type == "NodePort" || type == "LoadBalancer" || (type == "ClusterIP" && !spec["externalIPs"].items().empty());
  const Field policy = spec["externalTrafficPolicy"];
  policy.refuse_if(policy && !from_outside, "it is only for a Service that is reached from outside");
  if (policy.text() == "Local") policy.not_simulated();
  check_load_balancer(spec, type);
  check_service_ports(spec, type);
  check_as(spec["sessionAffinityConfig"], "SessionAffinity");
  const Field timeout = spec["sessionAffinityConfig/clientIP/timeoutSeconds"];
  timeout.refuse_if(spec["sessionAffinity"].text() == "ClientIP" && timeout && (timeout.number() < 1 || timeout.number() > 86'400),
                    "expected 1 to 86400");
  if (spec["trafficDistribution"]) check_as(spec["trafficDistribution"], "PreferClose|PreferSameZone|PreferSameNode");
}

}  // namespace protocols::admission
