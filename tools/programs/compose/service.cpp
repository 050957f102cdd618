// What holds for a service whether it runs its image or not: variables, names, readiness and restarts.
#include "tools/programs/compose/service.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/host/os/processor/processor.hpp"
#include "tools/programs/compose/docker_settings.hpp"
#include "tools/programs/compose/environment.hpp"

namespace sim::servers::compose {

namespace {

bool is_own_platform(std::string_view platform) {
  if (platform.starts_with("linux/")) platform.remove_prefix(std::string_view("linux/").size());
  if (platform == "arm64/v8") platform = "arm64";  // its lowest variant
  return platform == "linux" || platform == processor::kIdentity.architecture || platform == processor::kIdentity.machine;
}

using manifests::compose::Draft;
using manifests::compose::Field;

constexpr Duration kLongestProbe = 10_s;  // a check that began during a fault must end while the service has time to return

/// Of an entry of `ports` or `expose`. Empty: it is a range, or a variable in it has no value.
std::string port_in_container(const Field& entry) {
  const std::string text = (entry.value->map() == nullptr ? entry : entry["target"]).peek().value_or("");
  const std::string last = text.substr(text.rfind(':') + 1);
  return last.find('-') == std::string::npos ? last.substr(0, last.find('/')) : "";
}

void add_environment(const Draft& draft, Service& service) {
  for (const auto& [name, value] : read_environment(draft.definition))
    tree::append(service.config, "env", std::string(name).append("=").append(value));
}

/// Until its first check has passed, if that comes after the start period.
Duration time_to_health(const Draft& draft, const images::Healthcheck& of_image) {
  const Duration usual = of_image.interval == Duration{} ? Duration{30_s} : of_image.interval;
  return manifests::compose::time_at(draft.settings, "healthcheck/start_period", of_image.start_period) +
         manifests::compose::time_at(draft.settings, "healthcheck/interval", usual);
}

void add_ports(const Draft& draft, const Habits& habits, Service& service) {
  if (habits.ignores_ports) {
    if (service.listens) tree::put(service.config, "listens", true);
    return;
  }
  std::vector<Field> ports = draft.definition["ports"].items();
  std::ranges::copy(draft.definition["expose"].items(), std::back_inserter(ports));
  std::erase_if(ports, [](const Field& port) { return port.value->to_json().find("udp") != std::string::npos; });
  service.listens = service.listens || !ports.empty();
  if (service.listens) tree::put(service.config, "listens", true);
  if (std::ranges::any_of(ports, [](const Field& port) { return port_in_container(port).empty(); })) return;
  for (const Field& port : ports) tree::append(service.config, "published", port_in_container(port));
}

void add_ending(const ServiceInput& input, Service& service) {
  const Draft& draft = input.draft;
  const std::string restart = tree::text(draft.settings, "restart", "no");
  const bool may_stay_down = restart == "no" || restart == "on-failure";
  const std::int64_t max_restarts = tree::integer(draft.settings, "max_restarts");
  if (max_restarts > 0 && draft.job) service.unsimulated.insert("the limit on restarts");
  if (draft.job) {
    if (!may_stay_down) service.unsimulated.insert("restarts after a success");
    return tree::put(service.config, "on_exit", "done");
  }
  if (restart == "on-failure") {
    tree::put(service.config, "on_exit", "restart-on-failure");
    if (max_restarts > 0) tree::put(service.config, "max_restarts", max_restarts);
  } else if (restart != "no") {
    tree::put(service.config, "on_exit", "restart");
  }
  const bool serves = service.listens || (service.has_healthcheck && !service.inherits_healthcheck);
  if (!may_stay_down || serves) return;
  service.must_run_on = !input.habits.may_finish;
  if (input.habits.may_finish) tree::put(service.config, "may_finish", true);
}

void note_unsimulated(const Field& fields, const std::set<std::string>& also_read, Service& service) {
  static const std::set<std::string> kRead{"build",       "command",     "configs",  "container_name", "depends_on",
                                           "deploy",      "entrypoint",  "env_file", "environment",    "expose",
                                           "extends",     "healthcheck", "image",    "init",           "labels",
                                           "links",       "platform",    "ports",    "profiles",       "pull_policy",
                                           "read_only",   "restart",     "scale",    "secrets",        "stop_grace_period",
                                           "stop_signal", "tmpfs",       "user",     "volumes",        "volumes_from",
                                           "working_dir"};
  static const std::set<std::string> kGaps{
      "cap_add", "devices",    "external_links", "extra_hosts", "gpus",       "group_add", "ipc", "models",        "network_mode",
      "pid",     "post_start", "pre_start",      "privileged",  "stdin_open", "sysctls",   "tty", "use_api_socket"};
  for (const std::string& key : fields.keys()) {
    if (key.starts_with("x-") || kRead.contains(key) || also_read.contains(key)) continue;
    (kGaps.contains(key) ? service.gaps : service.unsimulated).insert(key);
  }
  for (const std::string& key : fields["deploy"].keys()) {
    if (key != "replicas" && key != "restart_policy") service.unsimulated.insert("deploy." + key);
  }
  if (!is_own_platform(fields["platform"].text().value_or("linux"))) service.unsimulated.insert("platform");
  static const std::set<std::string> kPolicies{"missing", "if_not_present", "never", "build"};
  if (!kPolicies.contains(fields["pull_policy"].text().value_or("missing"))) service.unsimulated.insert("pull_policy");
}

}  // namespace

Words healthcheck_test(const Draft& draft) {
  const Field test = draft.definition["healthcheck"]["test"];
  if (draft.unchecked || !test) return {};
  Words words = test.value->list() == nullptr ? Words{"CMD-SHELL", text_by_name(test)} : words_in(test);
  if (words.empty() || (words.size() > 1 && (words[0] == "CMD" || words[0] == "CMD-SHELL"))) return words;
  test.wrong("expected CMD or CMD-SHELL, and a command");
  return {};
}

Service service_of(const ServiceInput& input) {
  const Draft& draft = input.draft;
  const std::optional<images::Image>& image = input.found.image;
  Service service = image ? as_container(input) : as_stand_in(input);
  add_environment(draft, service);
  const images::Healthcheck check_of_image = image ? image->config.healthcheck : images::Healthcheck();
  const std::set<std::string> also_read = add_docker_settings(input, service);
  if (service.has_healthcheck) service.start_period = time_to_health(draft, check_of_image);
  if (!draft.job) add_ports(draft, input.habits, service);
  add_ending(input, service);
  note_unsimulated(draft.definition, also_read, service);
  return service;
}

}  // namespace sim::servers::compose
