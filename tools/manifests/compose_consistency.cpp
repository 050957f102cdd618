// What Compose refuses in a project whose fields all have their types. A value that has a variable without a value is let through:
// the user's shell may set it.
#include <algorithm>
#include <cctype>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

/// Where a service names a network, a volume, a secret, a config or a model.
struct Reference {
  Field where;
  std::optional<std::string> name;
};

bool is_declared(const Field& all, const std::string& name) {
  const std::vector<Field> layers = all.layers();
  const auto has_it = [&](const Field& layer) { return layer.value->find(name) != nullptr; };
  const auto last = std::find_if(layers.rbegin(), layers.rend(), has_it);
  return last != layers.rend() && ((*last)[name] || !(*last)[name].replaces());
}

void require_declared(const Reference& reference, const Field& root, const std::string& section) {
  if (!reference.name || (section == "networks" && *reference.name == "default")) return;
  if (!is_declared(root[section], *reference.name)) reference.where.wrong("it is not declared under the top-level key " + section);
}

/// Of a list of names, or a mapping by name.
std::map<std::string, Field> names_in(const Field& field) {
  std::map<std::string, Field> out;
  for (const Field& layer : field.layers()) {
    if (layer.value->list() != nullptr) {
      for (const Field& item : layer.items()) {
        if (const auto name = item.peek()) out.insert_or_assign(*name, item);
      }
      continue;
    }
    for (const std::string& name : layer.keys()) {
      const Field entry = layer[name];
      out.insert_or_assign(name, entry);
      if (!entry && entry.replaces()) out.erase(name);
    }
  }
  return out;
}

/// The volumes of a service by their targets: a later one takes the place of an earlier one. A bind mount has no name.
std::map<std::string, Reference> mounts_in(const Field& volumes) {
  std::map<std::string, Reference> out;
  for (const Field& item : volumes.items()) {
    if (item.value->map() != nullptr) {
      const bool named = item["type"].peek() == std::optional<std::string>("volume");
      if (!item["target"]) item.wrong("it needs the field target");
      if (const auto target = item["target"].peek()) out[*target] = {item, named ? item["source"].peek() : std::nullopt};
      continue;
    }
    const std::string text = item.peek().value_or("");
    const std::size_t colon = text.find(':');
    const bool drive = colon == 1 && std::isalpha(static_cast<unsigned char>(text[0])) != 0;
    if (text.empty() || drive) continue;
    if (colon == std::string::npos) {
      out[text] = {item, std::nullopt};
      continue;
    }
    const std::string target = text.substr(colon + 1, text.find(':', colon + 1) - colon - 1);
    if (colon == 0 || target.empty()) item.wrong("expected SOURCE:TARGET, or SOURCE:TARGET:OPTIONS");
    const bool path = text.find_first_of("./~\\") == 0;
    out[target] = {item, path ? std::nullopt : std::optional(text.substr(0, colon))};
  }
  return out;
}

/// Secrets or configs, by their targets.
std::map<std::string, Reference> grants_in(const Field& field, const std::string& folder) {
  std::map<std::string, Reference> out;
  for (const Field& item : field.items()) {
    const auto name = (item.value->map() != nullptr ? item["source"] : item).peek();
    if (name) out[item["target"].peek().value_or(folder + *name)] = {item, name};
  }
  return out;
}

void check_references(const Field& service, const Field& root) {
  for (const std::string section : {"networks", "models"}) {
    for (const auto& [name, where] : names_in(service[section])) require_declared({where, name}, root, section);
  }
  for (const auto& [target, it] : grants_in(service["secrets"], "/run/secrets/")) require_declared(it, root, "secrets");
  for (const auto& [target, it] : grants_in(service["build"]["secrets"], "")) require_declared(it, root, "secrets");
  for (const auto& [target, it] : grants_in(service["configs"], "/")) require_declared(it, root, "configs");
  const std::map<std::string, Reference> mounts = mounts_in(service["volumes"]);
  for (const auto& [target, it] : mounts) require_declared(it, root, "volumes");
  for (const Field& item : service["tmpfs"].items()) {
    const std::string text = item.peek().value_or("");
    if (mounts.contains(text.substr(0, text.find(':')))) item.wrong("a volume has this target too");
  }
}

/// A setting has an old field and one under `deploy`. If the mapping of the latter is there, they must agree.
template <class Read>
void check_agreement(const Field& old, const Field& map, const std::string& key, const std::string& path, Read read) {
  if (!old || !map) return;
  const auto value = read(old).value_or(0);
  if (value != 0 && value != read(map[key]).value_or(0))
    old.wrong("it must be the same as " + path + "." + key + "; use only that");
}

void check_resources(const Field& service) {
  const Field deploy = service["deploy"];
  const auto count = [](const Field& field) { return field.integer(-1, 1 << 30); };
  const auto bytes = [](const Field& field) { return field.bytes(); };
  const auto cores = [](const Field& field) { return field.number(); };
  const Field limits = deploy["resources"]["limits"];
  check_agreement(service["cpus"], limits, "cpus", "deploy.resources.limits", cores);
  check_agreement(service["mem_limit"], limits, "memory", "deploy.resources.limits", bytes);
  check_agreement(service["pids_limit"], limits, "pids", "deploy.resources.limits", count);
  check_agreement(service["mem_reservation"], deploy["resources"]["reservations"], "memory", "deploy.resources.reservations",
                  bytes);
  const auto scale = count(service["scale"]);
  const auto replicas = count(deploy["replicas"]);
  if (scale && replicas && scale != replicas) service["scale"].wrong("it must be the same as deploy.replicas; use only that");
}

/// "80" or "8000-8010".
bool is_port_range(std::string_view text) {
  const auto is_port = [](std::string_view it) {
    const bool digits = !it.empty() && it.find_first_not_of("0123456789") == std::string_view::npos;
    return digits && (it.size() < 5 || (it.size() == 5 && it <= "65535"));
  };
  const std::size_t dash = text.find('-');
  return is_port(text.substr(0, dash)) && (dash == std::string_view::npos || is_port(text.substr(dash + 1)));
}

void check_port(const Field& port) {
  const std::optional<std::string> written = port.peek();
  if (!written) return;
  std::string_view rest = std::string_view(*written).substr(0, written->find('/'));
  const std::size_t colon = rest.rfind(':');
  bool sound = is_port_range(rest.substr(colon + 1));
  if (colon != std::string_view::npos) {
    rest = rest.substr(0, colon);
    const std::string_view published = rest.substr(rest.rfind(':') + 1);
    sound = sound && (published.empty() || is_port_range(published));
  }
  if (!sound) port.wrong("expected ports up to 65535, as in 8080:80");
}

}  // namespace

void check_consistency(const Draft& draft, const Field& root) {
  const Field& service = draft.definition;
  if (!draft.built && !tree::has(draft.settings, "image") && !tree::has(draft.own, "image"))
    draft.where.wrong("it needs an image or a build");
  if (service["container_name"] && tree::integer(draft.settings, "replicas") > 1)
    draft.where.wrong("a service with a container_name cannot have several replicas");
  if (service["build"]["dockerfile"] && service["build"]["dockerfile_inline"])
    service["build"].wrong("it has either a dockerfile or a dockerfile_inline");
  if (!service["network_mode"].peek().value_or("").empty() && !names_in(service["networks"]).empty())
    service["network_mode"].wrong("a service has either a network_mode or networks");
  Field test = service["healthcheck"]["test"];
  test.earlier.clear();
  if (!tree::items(*test.value).empty()) {
    const std::string first = test.items().empty() ? "CMD" : test.items().front().peek().value_or("CMD");
    if (first != "CMD" && first != "CMD-SHELL" && first != "NONE") test.wrong("as a list, it begins with CMD, CMD-SHELL or NONE");
  }
  check_resources(service);
  check_references(service, root);
}

void check_ports(const Field& ports) {
  for (const Field& port : ports.items()) check_port(port);
}

void check_declarations(const Field& root) {
  for (const std::string section : {"secrets", "configs"}) {
    const Field all = root[section];
    for (const std::string& name : all.keys()) {
      const Field it = all[name];
      const int sources = (it["file"] ? 1 : 0) + (it["environment"] ? 1 : 0) + (it["content"] ? 1 : 0);
      const std::string fields = section == "secrets" ? "file and environment" : "file, environment and content";
      if (it && (sources > 1 || (sources == 0 && !it["external"]))) it.wrong("it needs exactly one of " + fields + ", or external");
    }
  }
  const Field volumes = root["volumes"];
  for (const std::string& name : volumes.keys()) {
    const Field it = volumes[name];
    const bool external = *it["external"].value == Value(true);
    if (external && (it["driver"] || it["driver_opts"] || it["labels"])) it.wrong("an external volume has only a name");
  }
}

}  // namespace sim::manifests::compose
