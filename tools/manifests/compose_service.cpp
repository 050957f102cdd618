// The fields of a service. A later definition replaces single values, and adds to mappings and lists.
#include <algorithm>
#include <cmath>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr std::string_view kServiceFields =
    "annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs container_name cpu_count "
    "cpu_percent "
    "cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec depends_on deploy develop "
    "device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint env_file environment expose extends external_links "
    "extra_hosts gpus group_add healthcheck hostname image init ipc isolation label_file labels links logging mac_address "
    "mem_limit "
    "mem_reservation mem_swappiness memswap_limit models network_mode networks oom_kill_disable oom_score_adj pid pids_limit "
    "platform "
    "ports post_start pre_stop privileged profiles provider pull_policy pull_refresh_after read_only restart runtime scale secrets "
    "security_opt shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user "
    "userns_mode uts volume_driver volumes volumes_from working_dir";

void leave_out(const Draft& draft, const Field& field, const std::string& name) {
  if (field) field.findings->unsimulated[name].insert(draft.name);
}

template <class T>
void set_from(Draft& draft, const Field& field, std::string_view setting, const std::optional<T>& value) {
  if (field.replaces()) tree::erase(draft.settings, setting);
  if (value) tree::put(draft.settings, setting, *value);
}

/// To Docker, 0 means the default.
std::optional<std::string> time_above_zero(const Field& field) {
  const auto time = field.duration();
  if (time && *time > Duration{} && *time < 1_ms) field.wrong("expected at least 1ms");
  return time > Duration{} ? std::optional(to_text(*time)) : std::nullopt;
}

void set_memory(Draft& draft, const Field& field) {
  const auto bytes = field.bytes();
  if (bytes > 0 && bytes < (6 << 20)) field.wrong("Docker's smallest memory limit is 6m");
  set_from(draft, field, "limits/memory", bytes ? std::max<std::int64_t>(0, *bytes) : bytes);
}

void set_cpus(Draft& draft, const Field& field) {
  const auto cpus = field.number();
  if (cpus > 0.0 && cpus < 0.01) field.wrong("Docker's smallest limit is 0.01");
  set_from(draft, field, "limits/cpus", cpus ? std::round(*cpus * 1e6) / 1e6 : cpus);
}

void set_pids(Draft& draft, const Field& field) {
  const auto pids = field.integer(-1, 1 << 30);
  set_from(draft, field, "limits/pids", pids ? std::max<std::int64_t>(0, *pids) : pids);
}

void set_restart(Draft& draft, const Field& field) {
  if (field.replaces() || field) {
    tree::erase(draft.settings, "restart");
    tree::erase(draft.settings, "max_restarts");
  }
  const auto word = field.text();
  if (!word) return;
  constexpr std::string_view kCounted = "on-failure:";
  const std::string count = word->starts_with(kCounted) ? word->substr(kCounted.size()) : "";
  if (!count.empty() && count.size() < 10 && count.find_first_not_of("0123456789") == std::string::npos) {
    tree::put(draft.settings, "restart", "on-failure");
    tree::put(draft.settings, "max_restarts", static_cast<std::int64_t>(std::stol(count)));
  } else if (*word != "false" && *word != "none") {
    const auto n = field.choice("no always on-failure unless-stopped");
    if (n > 0U) tree::put(draft.settings, "restart", *n == 1 ? "always" : *n == 2 ? "on-failure" : "unless-stopped");
  }
}

void set_healthcheck(Draft& draft, const Field& check) {
  if (check.replaces()) {
    tree::erase(draft.settings, "healthcheck");
    draft.unchecked = false;
  }
  if (check.keys("disable interval retries start_interval start_period test timeout").empty()) return;
  tree::map_at(draft.settings, "healthcheck");
  for (const std::string key : {"interval", "timeout", "start_period", "start_interval"})
    set_from(draft, check[key], "healthcheck/" + key, time_above_zero(check[key]));
  const auto retries = check["retries"].integer(0, 1 << 30);
  set_from(draft, check["retries"], "healthcheck/retries", retries > 0 ? retries : std::nullopt);
  if (check["test"]) draft.unchecked = tree::text(*check.value, "test/0") == "NONE";
  draft.unchecked = check["disable"].flag().value_or(false) || (draft.unchecked && (check["test"] || !check["disable"]));
  if (!draft.unchecked) leave_out(draft, check["test"], "healthcheck.test");
}

void set_depends_on(Draft& draft, const Field& all) {
  if (all.replaces()) {
    for (const auto& [name, on] : std::exchange(draft.depends_on, {})) draft.dependencies.erase(name);
  }
  const auto depend = [&](const std::string& name, const Field& where) -> Value& {
    draft.dependencies.insert_or_assign(name, where);
    tree::put(draft.depends_on[name], "service", name);
    return draft.depends_on[name];
  };
  if (all.value->list() != nullptr) {
    for (const Field& item : all.items()) depend(item.text().value_or(""), item);
    return;
  }
  for (const std::string& name : all.keys()) {
    const Field entry = all[name];
    if (entry.replaces()) {
      draft.depends_on.erase(name);
      draft.dependencies.erase(name);
      if (!entry) continue;
    }
    Value& on = depend(name, entry);
    entry.keys("condition required restart");
    if (const auto n = entry["condition"].choice("service_started service_healthy service_completed_successfully"))
      tree::put(on, "condition", *n == 0 ? "started" : *n == 1 ? "healthy" : "completed");
    if (const auto required = entry["required"].flag()) tree::put(on, "required", *required);
    leave_out(draft, entry["restart"], "depends_on.restart");
  }
}

/// These fields are not simulated, but Compose orders the start by them.
void imply_dependencies(Draft& draft, const std::string& key, const Field& field) {
  for (const Field& item : field.items()) {
    const std::string word = item.text().value_or("");
    const bool shares = key != "links" && key != "volumes_from";
    if (word.empty() || word.starts_with("container:") || (shares && !word.starts_with("service:"))) continue;
    draft.dependencies.emplace(shares ? word.substr(8) : word.substr(0, word.find(':')), item);
  }
}

void set_restart_policy(Draft& draft, const Field& policy) {
  if (policy.keys("condition delay max_attempts window").empty()) return;
  leave_out(draft, policy["delay"], "deploy.restart_policy.delay");
  leave_out(draft, policy["window"], "deploy.restart_policy.window");
  const std::size_t n = policy["condition"].choice("any always none no on-failure unless-stopped").value_or(0);
  tree::put(draft.settings, "restart", n < 2 ? "always" : n < 4 ? "no" : n == 4 ? "on-failure" : "unless-stopped");
  tree::erase(draft.settings, "max_restarts");
  if (n == 4) set_from(draft, policy["max_attempts"], "max_restarts", policy["max_attempts"].integer(0, 1 << 30));
  if (n != 4) leave_out(draft, policy["max_attempts"], "deploy.restart_policy.max_attempts");
}

void set_deploy(Draft& draft, const Field& deploy) {
  if (deploy.replaces()) {
    for (const char* setting : {"replicas", "limits/cpus", "limits/memory", "limits/pids"}) tree::erase(draft.settings, setting);
  }
  for (const std::string& key :
       deploy.keys("endpoint_mode labels mode placement replicas resources restart_policy rollback_config update_config")) {
    if (key != "replicas" && key != "resources" && key != "restart_policy") leave_out(draft, deploy[key], "deploy." + key);
  }
  set_from(draft, deploy["replicas"], "replicas", deploy["replicas"].integer(0, 1000));
  set_restart_policy(draft, deploy["restart_policy"]);
  const Field resources = deploy["resources"];
  resources.keys("limits reservations");
  leave_out(draft, resources["reservations"], "deploy.resources.reservations");
  const Field limits = resources["limits"];
  limits.keys("cpus memory pids");
  set_cpus(draft, limits["cpus"]);
  set_memory(draft, limits["memory"]);
  set_pids(draft, limits["pids"]);
}

/// A name with a variable that has no value stays as it is written, so that different images stay different.
void set_image(Draft& draft, const Field& field) {
  std::set<std::string> unset;
  const std::string* raw = field.value->text();
  const bool open = raw != nullptr && interpolate(*raw, field.source->variables, unset) && !unset.empty();
  const auto name = field.text();
  set_from(draft, field, "image", open ? std::optional(*raw) : name);
}

bool binds_one_port(const Field& port) {
  std::set<std::string> unset;
  const Value& written = port.value->map() != nullptr ? *port["published"].value : *port.value;
  if (written.text() == nullptr) return port.value->map() != nullptr && written.integer() != nullptr;
  const auto text = interpolate(*written.text(), port.source->variables, unset);
  if (!text || text->find('-') != std::string::npos) return false;
  const std::size_t colon = text->rfind(':');
  return port.value->map() != nullptr || (colon != std::string::npos && colon > 0 && (*text)[colon - 1] != ':');
}

void set_own(Draft& draft, const Field& own) {
  for (const std::string& key : own.keys("failing_hook limits mutant oci protocol settings stand_in")) {
    if (key != "oci") tree::merge(tree::slot(draft.own, key), *own[key].value);
  }
  std::vector<cli::TextFile> files;
  for (const Field& item : own["oci"].items()) {
    const std::string path = item.path().value_or("");
    const auto text = read_named_file(path);
    if (!text) return item.wrong(text.error().what);
    files.push_back({path, *text});
  }
  if (files.empty()) return;
  const std::string image = tree::text(draft.settings, "image", draft.name);
  Value::List& images = own.findings->images;
  std::erase_if(images, [&](const Value& known) { return tree::text(known, "name") == image; });
  images.push_back(oci_image(files, image, draft.settings, *own.findings));
  tree::put(draft.own, "image", image);
}

void set_limits(Draft& draft, const Field& service) {
  set_memory(draft, service["mem_limit"]);
  set_cpus(draft, service["cpus"]);
  set_pids(draft, service["pids_limit"]);
  set_from(draft, service["oom_score_adj"], "oom_score_adj", service["oom_score_adj"].integer(-1000, 1000));
  const auto microseconds = [](const Field& field) -> std::optional<std::int64_t> {
    if (field.value->text() == nullptr || !field.text().value_or("").ends_with('s')) return field.integer(-1, 1'000'000'000);
    return field.duration().value_or(Duration{}).ns / 1000;
  };
  if (const auto period = microseconds(service["cpu_period"]); period > 0)
    tree::put(draft.settings, "limits/cpu_period", to_text(1_us * *period));
  if (service["cpu_quota"] || service["cpu_quota"].replaces()) draft.cpu_quota = microseconds(service["cpu_quota"]);
  // The defaults, 1024 and 100, are the same share.
  const auto shares = service["cpu_shares"].integer(0, 262'144);
  set_from(draft, service["cpu_shares"], "limits/cpu_weight",
           shares > 0 ? std::optional(std::clamp<std::int64_t>(*shares * 100 / 1024, 1, 10'000)) : std::nullopt);
}

}  // namespace

void apply_definition(Draft& draft, const Field& definition) {
  static const std::set<std::string> kSimulated{"cpu_period",  "cpu_quota",         "cpu_shares",   "cpus",    "depends_on",
                                                "deploy",      "extends",           "healthcheck",  "image",   "init",
                                                "mem_limit",   "pids_limit",        "profiles",     "restart", "scale",
                                                "stop_signal", "stop_grace_period", "oom_score_adj"};
  for (const std::string& key : definition.keys(kServiceFields)) {
    const Field field = definition[key];
    if (!kSimulated.contains(key)) leave_out(draft, field, key);
    if (key == "build" || key == "provider") draft.built = static_cast<bool>(field);
    if (key == "container_name") draft.named = static_cast<bool>(field);
    if (key == "links" || key == "volumes_from" || key == "network_mode" || key == "ipc" || key == "pid")
      imply_dependencies(draft, key, field);
  }
  if (definition["ports"].replaces()) draft.binds_port = false;
  for (const Field& port : definition["ports"].items()) draft.binds_port = draft.binds_port || binds_one_port(port);
  if (definition["profiles"].replaces()) tree::erase(draft.settings, "profiles");
  for (const Field& profile : definition["profiles"].items()) {
    if (const auto name = profile.text()) tree::append(draft.settings, "profiles", *name);
  }
  set_image(draft, definition["image"]);
  set_from(draft, definition["scale"], "replicas", definition["scale"].integer(0, 1000));
  set_from(draft, definition["init"], "init", definition["init"].flag());
  set_from(draft, definition["stop_signal"], "stop_signal", definition["stop_signal"].text());
  const auto grace = definition["stop_grace_period"].duration();
  set_from(draft, definition["stop_grace_period"], "stop_grace_period", grace ? std::optional(to_text(*grace)) : std::nullopt);
  set_restart(draft, definition["restart"]);
  set_healthcheck(draft, definition["healthcheck"]);
  set_depends_on(draft, definition["depends_on"]);
  set_limits(draft, definition);
  set_deploy(draft, definition["deploy"]);
  set_own(draft, definition["x-faultline"]);
}

}  // namespace sim::manifests::compose
