#include "tools/programs/compose/docker_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/programs/compose/selection.hpp"
#include "tools/programs/servers/networks.hpp"

namespace sim::servers::compose {

namespace {

using manifests::compose::Draft;
using manifests::compose::Field;

/// Compose allows a list and a mapping for these fields. An entry of a mapping becomes KEY=VALUE.
Words entries_in(const Field& field) {
  Words entries;
  for (const Field& layer : field.layers()) {
    if (layer.value->map() == nullptr) {
      for (const Field& item : layer.items()) entries.push_back(item.text().value_or(""));
      continue;
    }
    for (const std::string& key : layer.keys()) {
      for (const Field& value : layer[key].items()) entries.push_back(key + "=" + value.text().value_or(""));
    }
  }
  return entries;
}

void add_names(const ServiceInput& input, Service& service) {
  const Field& fields = input.draft.definition;
  for (std::int64_t i = 1; i <= replicas_of(input.draft); ++i) {
    const std::string usual = fmt::format("{}-{}-{}", input.project, input.draft.name, i);
    tree::append(service.config, "container_names", fields["container_name"].text().value_or(usual));
  }
  for (const char* key : {"hostname", "domainname"}) {
    if (const auto name = fields[key].text()) tree::put(service.config, key, *name);
  }
  for (std::string entry : entries_in(fields["extra_hosts"])) {
    std::ranges::replace(entry, '=', ':');
    std::erase_if(entry, [](char c) { return c == '[' || c == ']'; });
    tree::append(service.config, "extra_hosts", entry);
  }
}

/// The options of the first IPv4 pool of a declared network.
std::string pool_options(const Field& declared) {
  for (const Field& pool : declared["ipam"]["config"].items()) {
    if (pool["subnet"].text().value_or("").find('.') == std::string::npos) continue;
    std::string options;
    for (const char* key : {"subnet", "ip_range", "gateway"}) {
      if (const auto text = pool[key].text()) options += fmt::format(",{}={}", key, *text);
    }
    return options;
  }
  return {};
}

/// An entry of the setting `networks`. `own`: what the service says about that network.
std::string membership(const ServiceInput& input, const std::string& key, const Field& own, Service& service) {
  const Field declared = input.root["networks"][key];
  const bool is_external = declared["external"] && *declared["external"].value != Value(false);
  std::string entry = declared["name"].text().value_or(is_external ? key : input.project + "_" + key);
  const std::string pool = pool_options(declared);
  entry += pool;
  if (const auto address = own["ipv4_address"].text(); address && !pool.empty()) {
    entry += ",ip=" + *address;
  } else if (address) {
    service.gaps.insert("the address " + *address + " in a network without a subnet");
  }
  for (const Field& alias : own["aliases"].items()) entry += ",alias=" + alias.text().value_or("");

  if (is_external) service.gaps.insert("the other containers of the external network " + key);
  if (declared["driver"].text().value_or("bridge") != "bridge") service.unsimulated.insert("the driver of the network " + key);
  if (declared["enable_ipv6"].flag().value_or(false)) service.gaps.insert("IPv6 in the network " + key);
  for (const std::string& option : own.keys()) {
    if (option != "aliases" && option != "ipv4_address") service.unsimulated.insert("networks." + option);
  }
  return entry;
}

void add_networks(const ServiceInput& input, Service& service) {
  std::map<std::string, Field> joined;
  const Field networks = input.draft.definition["networks"];
  const Field nothing = input.draft.definition[""];
  for (const Field& layer : networks.layers()) {
    if (layer.value->map() != nullptr) {
      for (const std::string& key : layer.keys()) joined.try_emplace(key, nothing).first->second.add(layer[key]);
    } else {
      for (const Field& item : layer.items()) joined.try_emplace(item.text().value_or(""), nothing);
    }
  }
  if (joined.empty()) joined.emplace("default", nothing);
  for (const auto& [key, own] : joined) tree::append(service.config, "networks", membership(input, key, own, service));
}

/// False: that mode is not simulated.
bool add_network_mode(const ServiceInput& input, Service& service) {
  const std::string mode = input.draft.definition["network_mode"].text().value_or("");
  const std::string owner = mode.starts_with(kSidecarOf) ? mode.substr(kSidecarOf.size()) : "";
  if (mode == "none") {
    tree::put(service.config, "network_mode", mode);
  } else if (input.running.contains(owner)) {
    tree::put(service.config, "network_mode", std::string(kSidecarOf) + manifests::compose::group_name(owner));
  } else {
    add_networks(input, service);
  }
  return tree::has(service.config, "network_mode");
}

void add_limits(const Field& fields, Service& service) {
  for (const std::string& name : fields["ulimits"].keys()) {
    const Field limit = fields["ulimits"][name];
    const auto bound = [&](const char* key) { return (limit.value->map() == nullptr ? limit : limit[key]).text().value_or(""); };
    tree::append(service.config, "ulimits", fmt::format("{}={}:{}", name, bound("soft"), bound("hard")));
  }
  for (const std::string& entry : entries_in(fields["sysctls"])) tree::append(service.config, "sysctls", entry);
  for (const char* key : {"cap_add", "cap_drop"}) {
    for (const Field& capability : fields[key].items()) tree::append(service.config, key, capability.text().value_or(""));
  }
  if (const auto bytes = fields["shm_size"].bytes()) tree::put(service.config, "shm_size", std::to_string(*bytes));
}

// What the file leaves open comes from the image, field by field.
void add_times(const Draft& draft, Service& service) {
  if (tree::has(draft.settings, "stop_grace_period"))
    tree::put(service.config, "stop_grace_period", tree::at(draft.settings, "stop_grace_period"));
  if (!service.has_healthcheck) return;
  for (const std::string key : {"interval", "timeout", "retries", "start_period", "start_interval"}) {
    if (tree::has(draft.settings, "healthcheck/" + key))
      tree::put(service.config, "health_" + key, tree::at(draft.settings, "healthcheck/" + key));
  }
}

}  // namespace

std::set<std::string> add_docker_settings(const ServiceInput& input, Service& service) {
  const Field& fields = input.draft.definition;
  std::set<std::string> read{"cap_add",  "cap_drop", "domainname", "extra_hosts", "hostname", "networks",
                             "shm_size", "sysctls",  "stdin_open", "tty",         "ulimits"};
  tree::put(service.config, "behaviour", "docker");
  add_names(input, service);
  if (add_network_mode(input, service)) read.insert("network_mode");
  add_limits(fields, service);
  add_times(input.draft, service);
  for (const char* key : {"init", "stdin_open", "tty"}) {
    if (fields[key].flag().value_or(false)) tree::put(service.config, key, true);
  }
  return read;
}

}  // namespace sim::servers::compose
