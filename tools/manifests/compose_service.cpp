// The fields of a service that are simulated, as settings of `container`.
#include <algorithm>
#include <cmath>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

void leave_out(const Draft& draft, const Field& field, const std::string& name) {
  if (field) field.findings->unsimulated[name].insert(draft.name);
}

template <class T>
void set_given(Draft& draft, std::string_view setting, const std::optional<T>& value) {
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
  set_given(draft, "limits/memory", bytes ? std::max<std::int64_t>(0, *bytes) : bytes);
}

void set_cpus(Draft& draft, const Field& field) {
  const auto cpus = field.number();
  if (cpus > 0.0 && cpus < 0.01) field.wrong("Docker's smallest limit is 0.01");
  set_given(draft, "limits/cpus", cpus ? std::round(*cpus * 1e6) / 1e6 : cpus);
}

void set_pids(Draft& draft, const Field& field) {
  const auto pids = field.integer(-1, 1 << 30);
  set_given(draft, "limits/pids", pids ? std::max<std::int64_t>(0, *pids) : pids);
}

void set_restart(Draft& draft, const Field& field) {
  const auto word = field.text();
  if (!word) return;
  constexpr std::string_view kCounted = "on-failure:";
  const std::string count = word->starts_with(kCounted) ? word->substr(kCounted.size()) : "";
  if (!count.empty() && count.size() < 10 && count.find_first_not_of("0123456789") == std::string::npos) {
    tree::put(draft.settings, "restart", "on-failure");
    tree::put(draft.settings, "max_restarts", static_cast<std::int64_t>(std::stol(count)));
  } else if (*word != "none" && *word != "any") {
    const auto n = field.choice("no always on-failure unless-stopped");
    if (n == 0U) tree::put(draft.settings, "notes/no_restart", true);
    if (n > 0U) tree::put(draft.settings, "restart", *n == 1 ? "always" : *n == 2 ? "on-failure" : "unless-stopped");
  } else if (*word == "any") {
    tree::put(draft.settings, "restart", "always");
  }
}

void set_healthcheck(Draft& draft, const Field& check) {
  const std::vector<std::string> keys = check.keys();
  if (std::none_of(keys.begin(), keys.end(), [&](const std::string& key) { return static_cast<bool>(check[key]); })) return;
  tree::map_at(draft.settings, "healthcheck");
  for (const std::string key : {"interval", "timeout", "start_period", "start_interval"})
    set_given(draft, "healthcheck/" + key, time_above_zero(check[key]));
  const auto retries = check["retries"].integer(0, 1 << 30);
  set_given(draft, "healthcheck/retries", retries > 0 ? retries : std::nullopt);
  draft.unchecked = check["disable"].flag().value_or(false) || tree::text(*check["test"].value, "0") == "NONE";
  if (!draft.unchecked) leave_out(draft, check["test"], "healthcheck.test");
}

/// For one definition. A name in a list means service_started, whatever an earlier definition said.
void set_depends_on(Draft& draft, const Field& all) {
  const auto depend = [&](const std::string& name, const Field& where) -> Value& {
    draft.dependencies.insert_or_assign(name, where);
    tree::put(draft.depends_on[name], "service", name);
    return draft.depends_on[name];
  };
  if (all.value->list() != nullptr) {
    for (const Field& item : all.items()) {
      const std::string name = item.text().value_or("");
      draft.depends_on.erase(name);
      depend(name, item);
    }
    return;
  }
  for (const std::string& name : all.keys()) {
    const Field entry = all[name];
    if (entry.replaces()) {
      draft.depends_on.erase(name);
      draft.dependencies.erase(name);
      if (!entry) continue;
    }
    if (!entry["condition"] && !draft.depends_on.contains(name))
      entry.wrong("it needs a condition, such as {condition: service_started}");
    Value& on = depend(name, entry);
    if (const auto n = entry["condition"].choice("service_started service_healthy service_completed_successfully"))
      tree::put(on, "condition", *n == 0 ? "started" : *n == 1 ? "healthy" : "completed");
    if (const auto required = entry["required"].flag()) tree::put(on, "required", *required);
    leave_out(draft, entry["restart"], "depends_on.restart");
  }
}

/// These fields are not simulated, but Compose orders the start by them.
void imply_dependencies(Draft& draft, const std::string& key, const Field& field) {
  const bool shares = key != "links" && key != "volumes_from";
  for (const Field& item : shares ? std::vector{field} : field.items()) {
    const std::string word = item.text().value_or("");
    if (word.empty() || word.starts_with("container:") || (shares && !word.starts_with("service:"))) continue;
    draft.dependencies.emplace(shares ? word.substr(8) : word.substr(0, word.find(':')), item);
  }
}

/// It takes the place of `restart`. Compose passes a missing condition on to Docker, to which that means "no".
void set_restart_policy(Draft& draft, const Field& policy) {
  if (!policy) return;
  policy["delay"].duration();
  policy["window"].duration();
  tree::put(draft.settings, "notes/policy_in_deploy", true);
  if (!policy["condition"])
    policy.findings->remarks.push_back("the restart_policy of " + draft.name +
                                       " has no condition: Compose does not restart it; a swarm would");
  leave_out(draft, policy["delay"], "deploy.restart_policy.delay");
  leave_out(draft, policy["window"], "deploy.restart_policy.window");
  const std::size_t n = policy["condition"].choice("any always none no on-failure unless-stopped").value_or(2);
  tree::put(draft.settings, "restart", n < 2 ? "always" : n < 4 ? "no" : n == 4 ? "on-failure" : "unless-stopped");
  tree::erase(draft.settings, "notes/no_restart");
  if (policy["condition"] && (n == 2 || n == 3)) tree::put(draft.settings, "notes/no_restart", true);
  tree::erase(draft.settings, "max_restarts");
  if (n == 4) set_given(draft, "max_restarts", policy["max_attempts"].integer(0, 1 << 30));
  if (n != 4) leave_out(draft, policy["max_attempts"], "deploy.restart_policy.max_attempts");
}

void set_deploy(Draft& draft, const Field& deploy) {
  for (const std::string& key : deploy.keys()) {
    if (key != "replicas" && key != "resources" && key != "restart_policy") leave_out(draft, deploy[key], "deploy." + key);
  }
  set_given(draft, "replicas", deploy["replicas"].integer(0, 1000));
  set_restart_policy(draft, deploy["restart_policy"]);
  const Field resources = deploy["resources"];
  leave_out(draft, resources["reservations"], "deploy.resources.reservations");
  const Field limits = resources["limits"];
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
  set_given(draft, "image", open ? std::optional(*raw) : name);
}

/// The port of the host that only one container can have, as "[ADDRESS:]NUMBER/PROTOCOL". Empty: Docker chooses a free one.
std::string published_port(const Field& port) {
  const auto text_of = [&](const Value& written) {
    std::set<std::string> unset;
    if (written.text() == nullptr) return written.is_nil() ? std::string() : written.to_json();
    const auto text = interpolate(*written.text(), port.source->variables, unset);
    return text ? *text : std::string();
  };
  std::string host;
  std::string protocol;
  if (port.value->map() != nullptr) {
    const std::string address = text_of(*port["host_ip"].value);
    host = (address.empty() ? "" : address + ":") + text_of(*port["published"].value);
    protocol = text_of(*port["protocol"].value);
  } else {
    const std::string text = text_of(*port.value);
    if (const std::size_t colon = text.rfind(':'); colon != std::string::npos) host = text.substr(0, colon);
    if (const std::size_t slash = text.find('/'); slash != std::string::npos) protocol = text.substr(slash + 1);
  }
  if (host.starts_with("0.0.0.0:")) host.erase(0, host.find(':') + 1);
  const bool is_one = !host.empty() && !host.ends_with(':') && host != "0" && host.find('-') == std::string::npos;
  return is_one ? host + "/" + (protocol.empty() ? "tcp" : protocol) : "";
}

void set_own(Draft& draft, const Field& own) {
  for (const std::string& key : own.keys("failing_hook limits mutant oci probe protocol requests settings stand_in")) {
    if (key == "oci") continue;
    if (key == "probe" || key == "requests") continue;  // for `simulate test`
    for (const Field& layer : own[key].layers()) tree::merge(tree::slot(draft.own, key), *layer.value);
  }
  std::vector<cli::TextFile> files;
  Field last = own["oci"];
  last.earlier.clear();
  for (const Field& item : last.items()) {
    const std::filesystem::path beside = std::filesystem::path(item.source->document.file).parent_path();
    const std::string path = (beside / item.text().value_or("")).lexically_normal();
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
  set_given(draft, "oom_score_adj", service["oom_score_adj"].integer(-1000, 1000));
  const auto microseconds = [](const Field& field) -> std::optional<std::int64_t> {
    if (field.value->text() == nullptr || !field.text().value_or("").ends_with('s')) return field.integer(-1, 1'000'000'000);
    return field.duration().value_or(Duration{}).ns / 1000;
  };
  if (const auto period = microseconds(service["cpu_period"]); period > 0)
    tree::put(draft.settings, "limits/cpu_period", to_text(1_us * *period));
  draft.cpu_quota = microseconds(service["cpu_quota"]);
  // The defaults, 1024 and 100, are the same share.
  const auto shares = service["cpu_shares"].integer(0, 262'144);
  set_given(draft, "limits/cpu_weight",
            shares > 0 ? std::optional(std::clamp<std::int64_t>(*shares * 100 / 1024, 1, 10'000)) : std::nullopt);
}

/// The only label that is read.
void set_accepted(Draft& draft, const Field& labels) {
  const std::string name = "faultline.dev/accept";
  for (const Field& layer : labels.layers()) {
    if (const auto text = layer[name].peek()) tree::put(draft.settings, "notes/accept", *text);
    for (const Field& item : layer.items()) {
      const std::string text = item.peek().value_or("");
      if (text.starts_with(name + "=")) tree::put(draft.settings, "notes/accept", text.substr(name.size() + 1));
    }
  }
}

}  // namespace

void read_service(Draft& draft) {
  const Field& definition = draft.definition;
  static const std::set<std::string> kSimulated{"cpu_period",  "cpu_quota",         "cpu_shares",   "cpus",    "depends_on",
                                                "deploy",      "extends",           "healthcheck",  "image",   "init",
                                                "mem_limit",   "pids_limit",        "profiles",     "restart", "scale",
                                                "stop_signal", "stop_grace_period", "oom_score_adj"};
  for (const Field& layer : definition["depends_on"].layers()) set_depends_on(draft, layer);
  for (const std::string& key : definition.keys()) {
    if (key.starts_with("x-")) continue;
    const Field field = definition[key];
    if (!kSimulated.contains(key)) leave_out(draft, field, key);
    if (key == "build" || key == "provider") draft.built = draft.built || field;
    if (key == "links" || key == "volumes_from" || key == "network_mode" || key == "ipc" || key == "pid" || key == "uts")
      imply_dependencies(draft, key, field);
  }
  check_ports(definition["ports"]);
  for (const Field& port : definition["ports"].items()) {
    const std::string published = published_port(port);
    if (published.empty()) continue;
    draft.binds_port = true;
    tree::append(draft.settings, "notes/published", published);
  }
  for (const Field& profile : definition["profiles"].items()) {
    if (const auto name = profile.text()) tree::append(draft.settings, "profiles", *name);
  }
  set_image(draft, definition["image"]);
  set_given(draft, "replicas", definition["scale"].integer(0, 1000));
  set_given(draft, "init", definition["init"].flag());
  set_given(draft, "stop_signal", definition["stop_signal"].text());
  const auto grace = definition["stop_grace_period"].duration();
  set_given(draft, "stop_grace_period", grace ? std::optional(to_text(*grace)) : std::nullopt);
  set_restart(draft, definition["restart"]);
  set_healthcheck(draft, definition["healthcheck"]);
  set_limits(draft, definition);
  set_deploy(draft, definition["deploy"]);
  set_accepted(draft, definition["labels"]);
  set_own(draft, definition["x-faultline"]);
}

}  // namespace sim::manifests::compose
