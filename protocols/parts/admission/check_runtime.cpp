// The rules for what a pod's programs get: variables, files, names and privileges. None of it is simulated, but a mistake in it
// keeps the whole workload out of a real cluster. No message repeats the value of a variable.
#include <algorithm>

#include "protocols/parts/admission/steps.hpp"
#include "sim/core/words.hpp"

namespace protocols::admission {

namespace {

void check_name_if_set(const Field& name, NameRule rule) {
  if (!name.text().empty()) check_name(name, rule);
}

void check_word_if_set(const Field& word, std::string_view words) {
  if (!word.text().empty()) check_as(word, words);
}

bool steps_back(const std::string& path) {
  const std::vector<std::string> steps = words_of(path, '/');
  return std::find(steps.begin(), steps.end(), "..") != steps.end();
}

void check_relative_path(const Field& path) {
  path.refuse_if(path.text().starts_with('/') || steps_back(path.text()), "expected a relative path without '..'");
}

// ---- the downward API -----------------------------------------------------------------------------------------------

/// `paths` are those that may stand here, besides one label or one annotation.
void check_field_ref(const Field& ref, std::string_view paths) {
  if (!ref) return;
  ref["apiVersion"].refuse_if(!ref["apiVersion"].text().empty() && ref["apiVersion"].text() != "v1", "expected v1");
  const Field path = ref["fieldPath"];
  const std::string text = path.text();
  if (text.starts_with("metadata.annotations['") && text.ends_with("']")) return;
  if (constexpr std::string_view kLabel = "metadata.labels['"; text.starts_with(kLabel) && text.ends_with("']")) {
    const Value key(text.substr(kLabel.size(), text.size() - kLabel.size() - 2));
    return check_name({path.all, key, path.pointer}, NameRule::qualified);
  }
  const std::vector<std::string> known = words_of(paths, ' ');
  if (std::find(known.begin(), known.end(), text) == known.end())
    path.refuse("found " + path.value.to_json() + ", " + sim::expected_one_of(text, known));
}

void check_resource_ref(const Field& ref) {
  const std::string name = ref["resource"].text();
  const std::int64_t divisor = milli(ref["divisor"].value).value_or(0);
  ref["divisor"].refuse_if(name.ends_with(".cpu") && divisor != 0 && divisor != 1 && divisor != 1'000, "expected 1m or 1");
  if (!ref || name.starts_with("limits.hugepages-") || name.starts_with("requests.hugepages-")) return;
  check_as(ref["resource"],
           "limits.cpu|limits.memory|limits.ephemeral-storage|requests.cpu|requests.memory|requests.ephemeral-storage");
}

// ---- variables ------------------------------------------------------------------------------------------------------

void check_variables(const Field& container) {
  for (const Field& variable : container["env"].items()) {
    const Field source = variable["valueFrom"];
    const std::string name = variable["name"].text();
    variable["name"].refuse_if(name.find('=') != std::string::npos, "it must not have '='");
    variable["name"].refuse_if(std::any_of(name.begin(), name.end(), [](char c) { return c < ' ' || c > '~'; }),
                               "it may have only printable ASCII characters");
    source.refuse_if(source && !variable["value"].text().empty(), "a variable has either value or valueFrom");
    source.refuse_if(source && source.members().size() != 1, "it needs exactly one source");
    check_field_ref(source["fieldRef"],
                    "metadata.name metadata.namespace metadata.uid spec.nodeName spec.serviceAccountName status.hostIP "
                    "status.hostIPs status.podIP status.podIPs spec.host");
    check_resource_ref(source["resourceFieldRef"]);
    for (const char* kind : {"configMapKeyRef", "secretKeyRef"}) {
      if (!source[kind]) continue;
      check_name(source[kind]["name"], NameRule::subdomain);
      source[kind]["key"].refuse_if(!is_data_key(source[kind]["key"].text()), "a key has only letters, digits, '-', '_' and '.'");
    }
  }
  for (const Field& source : container["envFrom"].items()) {
    source.refuse_if(!source["configMapRef"] == !source["secretRef"], "it needs either configMapRef or secretRef");
    for (const char* kind : {"configMapRef", "secretRef"}) {
      // Here the server takes the name for a prefix, which may end in '-'.
      if (source[kind] && !source[kind]["name"].text().ends_with('-')) check_name(source[kind]["name"], NameRule::subdomain);
    }
  }
}

// ---- files ----------------------------------------------------------------------------------------------------------

void check_mode(const Field& mode) { mode.refuse_if(mode.number() > 0777, "expected a mode from 0 to 0777, which is 511"); }

/// Of a source that makes files: a ConfigMap, a Secret or the downward API.
void check_files(const Field& source) {
  check_mode(source["defaultMode"]);
  for (const Field& item : source["items"].items()) {
    check_relative_path(item["path"]);
    check_mode(item["mode"]);
    item.refuse_if(!item["key"] && !item["fieldRef"] == !item["resourceFieldRef"], "it needs either fieldRef or resourceFieldRef");
    check_field_ref(item["fieldRef"], "metadata.name metadata.namespace metadata.uid metadata.labels metadata.annotations");
    check_resource_ref(item["resourceFieldRef"]);
  }
}

void check_volume_source(const Field& volume) {
  check_as(volume["downwardAPI"], "DownwardVolume");
  check_as(volume["projected"], "ProjectedVolume");
  check_as(volume["nfs"], "NfsVolume");
  check_as(volume["csi"], "CsiVolume");
  check_as(volume["ephemeral"], "EphemeralVolume");
  for (const char* kind : {"configMap", "secret", "downwardAPI", "projected"}) check_files(volume[kind]);
  for (const Field& source : volume["projected/sources"].items()) {
    for (const char* kind : {"configMap", "secret", "downwardAPI"}) check_files(source[kind]);
    const Field lifetime = source["serviceAccountToken/expirationSeconds"];
    lifetime.refuse_if(lifetime && lifetime.number() < 600, "it must be at least 600");
  }
  volume["nfs/path"].refuse_if(volume["nfs/path"] && !volume["nfs/path"].text().starts_with('/'), "expected an absolute path");
  volume["hostPath/path"].refuse_if(steps_back(volume["hostPath/path"].text()), "it must not have '..'");
  check_word_if_set(volume["hostPath/type"], "DirectoryOrCreate|Directory|FileOrCreate|File|Socket|CharDevice|BlockDevice");
}

void check_mounts(const Field& container) {
  for (const Field& mount : container["volumeMounts"].items()) {
    check_relative_path(mount["subPath"]);
    check_relative_path(mount["subPathExpr"]);
    mount["subPathExpr"].refuse_if(!mount["subPath"].text().empty() && !mount["subPathExpr"].text().empty(),
                                   "a mount has either subPath or subPathExpr");
    const Field propagation = mount["mountPropagation"];
    check_as(propagation, "None|HostToContainer|Bidirectional");
    propagation.refuse_if(propagation.text() == "Bidirectional" && !tree::flag(container.value, "securityContext/privileged"),
                          "Bidirectional needs a privileged container");
    check_as(mount["recursiveReadOnly"], "Disabled|IfPossible|Enabled");
    const bool recursive = mount["recursiveReadOnly"].text() == "Enabled" || mount["recursiveReadOnly"].text() == "IfPossible";
    mount["recursiveReadOnly"].refuse_if(recursive && !tree::flag(mount.value, "readOnly"), "it needs readOnly: true");
  }
  check_as(container["volumeDevices"], "[Device]");
}

// ---- privileges -----------------------------------------------------------------------------------------------------

/// What the contexts of a pod and of a container have in common.
void check_security(const Field& context) {
  check_as(context["seLinuxOptions"], "SeLinux");
  check_as(context["windowsOptions"], "Windows");
  for (const char* name : {"seccompProfile", "appArmorProfile"}) {
    const Field profile = context[name];
    if (!check_as(profile, "Profile")) continue;
    const bool local = profile["type"].text() == "Localhost";
    profile["localhostProfile"].refuse_if(local && !profile["localhostProfile"], "the type Localhost needs it");
    profile["localhostProfile"].refuse_if(!local && profile["localhostProfile"], "it is only for the type Localhost");
  }
}

void check_container_security(const Field& context) {
  check_security(context);
  check_as(context["procMount"], "Default|Unmasked");
  if (tree::flag(context.value, "allowPrivilegeEscalation", true)) return;
  const Value::List& added = tree::items(context.value, "capabilities/add");
  const bool all_powerful =
      tree::flag(context.value, "privileged") || std::find(added.begin(), added.end(), Value("CAP_SYS_ADMIN")) != added.end();
  context["allowPrivilegeEscalation"].refuse_if(all_powerful, "it cannot be false with privileged or CAP_SYS_ADMIN");
}

void check_pod_security(const Field& spec) {
  const Field context = spec["securityContext"];
  check_security(context);
  check_as(context["fsGroupChangePolicy"], "OnRootMismatch|Always");
  check_as(context["supplementalGroupsPolicy"], "Merge|Strict");
  check_as(context["seLinuxChangePolicy"], "Recursive|MountOption");
  check_unique(context["sysctls"].items(), "name");
  for (const Field& sysctl : context["sysctls"].items()) {
    sysctl["name"].refuse_if(
        sysctl["name"].text().find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_./") != std::string::npos,
        "expected a name such as net.core.somaxconn");
  }
  const auto has = [&](std::string_view name) { return tree::flag(spec.value, name); };
  spec["shareProcessNamespace"].refuse_if(has("shareProcessNamespace") && has("hostPID"), "it cannot be true with hostPID");
  for (const char* name : {"hostNetwork", "hostPID", "hostIPC"})
    spec[name].refuse_if(has(name) && !tree::flag(spec.value, "hostUsers", true), "it cannot be true with hostUsers: false");
}

// ---- names ----------------------------------------------------------------------------------------------------------

void check_host_names(const Field& spec) {
  check_name_if_set(spec["hostname"], NameRule::label);
  check_name_if_set(spec["subdomain"], NameRule::label);
  const std::vector<Field> servers = spec["dnsConfig/nameservers"].items();
  spec["dnsConfig/nameservers"].refuse_if(servers.empty() && spec["dnsPolicy"].text() == "None", "dnsPolicy: None needs one");
  spec["dnsConfig/nameservers"].refuse_if(servers.size() > 3, "it may have at most 3");
  for (const Field& server : servers) server.refuse_if(!is_ip(server.text()), "expected an IP address");
  for (const Field& domain : spec["dnsConfig/searches"].items()) {
    domain.refuse_if(domain.text().find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != std::string::npos,
                     "expected a domain in small letters");
  }
  for (const Field& alias : spec["hostAliases"].items()) {
    alias["ip"].refuse_if(!is_ip(alias["ip"].text()), "expected an IP address");
    for (const Field& name : alias["hostnames"].items()) check_name(name, NameRule::subdomain);
  }
}

}  // namespace

void check_runtime(const Field& spec, const std::vector<Field>& containers) {
  // The old name counts only if the new one is absent.
  check_name_if_set(spec[spec["serviceAccountName"].text().empty() ? "serviceAccount" : "serviceAccountName"], NameRule::subdomain);
  if (spec["runtimeClassName"]) check_name(spec["runtimeClassName"], NameRule::subdomain);
  check_as(spec["os/name"], "linux|windows");
  for (const Field& gate : spec["readinessGates"].items()) check_name(gate["conditionType"], NameRule::qualified);
  check_host_names(spec);
  check_pod_security(spec);
  for (const Field& volume : spec["volumes"].items()) check_volume_source(volume);
  for (const Field& container : containers) {
    check_variables(container);
    check_mounts(container);
    check_container_security(container["securityContext"]);
    const Field proc = container["securityContext/procMount"];
    proc.refuse_if(proc.text() == "Unmasked" && tree::flag(spec.value, "hostUsers", true), "Unmasked needs hostUsers: false");
    check_as(container["resizePolicy"], "[ResizePolicy]");
  }
}

}  // namespace protocols::admission
