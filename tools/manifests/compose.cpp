// From the services of a project to a scenario, with remarks on all that is assumed or left out.
#include "tools/manifests/compose.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"

namespace sim::manifests {

namespace compose {

namespace {

constexpr std::int64_t kBandwidth = 50'000'000;
constexpr std::int64_t kImageBytes = 50'000'000;  // the registry's default
constexpr Duration kLongestRun = 3'600_s * 48;

template <class Texts>
std::string with_commas(const Texts& texts) {
  std::string out;
  for (const std::string& text : texts) out.append(out.empty() ? "" : ", ").append(text);
  return out;
}

bool has_services(const yaml::Document& document) {
  const Value& it = document.value;
  return it.find("kind") == nullptr && (it.find("services") != nullptr || it.find("include") != nullptr);
}

/// Format 1 had the services at the top.
bool has_first_format(const yaml::Document& document) {
  const Value::Map& all = tree::members(document.value);
  const auto is_service = [](const auto& it) { return !tree::text(it.second, "image").empty() || tree::has(it.second, "build"); };
  return !all.empty() && !has_services(document) && std::all_of(all.begin(), all.end(), is_service);
}

Duration time_at(const Value& service, std::string_view path, Duration otherwise) {
  const auto time = parse_duration(tree::text(service, path));
  return time ? *time : otherwise;
}

Draft* find_draft(Project& project, const std::string& name) {
  const auto found = std::find_if(project.services.begin(), project.services.end(), [&](const Draft& d) { return d.name == name; });
  return found == project.services.end() ? nullptr : &*found;
}

/// The engine has a group of this name.
std::string group_name(const std::string& service) { return service == "clients" ? "clients_" : service; }

/// Gives the service that is waited for what the condition needs.
void meet_condition(Draft& other, const std::string& condition, Findings& findings) {
  if (condition == "healthy" && !tree::has(other.settings, "healthcheck")) {
    tree::map_at(other.settings, "healthcheck");
    findings.remarks.push_back("assumed: the image of " + other.name +
                               " has a health check, every 30s; without one, Compose fails");
  }
  const bool ends =
      tree::has(other.own, "protocol") || tree::has(other.own, "stand_in/lifetime") || tree::has(other.own, "stand_in/work");
  if (condition == "completed" && !ends) {
    tree::put(other.own, "stand_in/lifetime", "2s");
    findings.remarks.push_back("assumed: " + other.name + " exits with 0 after 2s, since another service waits for that");
  }
}

void link_dependencies(Project& project, Draft& draft) {
  for (const auto& [name, where] : draft.dependencies) {
    Value on = draft.depends_on.contains(name) ? draft.depends_on.at(name) : Value();
    tree::put(on, "service", group_name(name));
    const bool required = tree::flag(on, "required", true);
    const std::string condition = tree::text(on, "condition");
    Draft* other = find_draft(project, name);
    if (other == nullptr && !required) {
      project.findings.remarks.push_back(draft.name + " starts without " + name + ", which is optional and not in the project");
    } else if (other == nullptr) {
      std::vector<std::string> names;
      for (const Draft& known : project.services) names.push_back(known.name);
      where.wrong("there is no such service, " + expected_one_of(name, names));
    } else if (required && !tree::has(draft.settings, "profiles") && tree::has(other->settings, "profiles")) {
      where.wrong(name + " runs only under a profile, and " + draft.name +
                  " always; give both the profile, or set required: false");
    } else if (condition == "healthy" && other->unchecked) {
      where.wrong("it waits for " + name + " to be healthy, whose health check is disabled");
    } else {
      meet_condition(*other, condition, project.findings);
      tree::append(draft.settings, "depends_on", std::move(on));
    }
  }
}

/// `path` has the services that wait for this one.
bool find_cycle(Project& project, const Draft& draft, std::vector<std::string>& path, std::set<std::string>& seen) {
  if (!seen.insert(draft.name).second) return false;
  path.push_back(draft.name);
  for (const auto& [name, where] : draft.dependencies) {
    if (const auto first = std::find(path.begin(), path.end(), name); first != path.end()) {
      where.wrong("these services depend on each other in a cycle: " + with_commas(std::vector(first, path.end())));
      return true;
    }
    if (const Draft* other = find_draft(project, name); other != nullptr && find_cycle(project, *other, path, seen)) return true;
  }
  path.pop_back();
  return false;
}

/// The protocols themselves judge what `x-faultline` sets.
void check_own(const Draft& draft, const Registry& registry) {
  if (draft.own.is_nil()) return;
  const Field own = draft.where["x-faultline"];
  std::vector<Error> errors;
  if (const std::string name = tree::text(draft.own, "protocol"); !name.empty()) {
    const check::SystemInfo* protocol = registry.find(name);
    if (protocol == nullptr) return own["protocol"].wrong("unknown protocol, " + expected_one_of(name, registry.names()));
    protocol->make_node(tree::at(draft.own, "settings"), "", 0, "settings", errors);
    std::vector<std::string> mutants;
    for (const check::MutantInfo& known : protocol->mutants) mutants.push_back(known.name);
    const std::string mutant = tree::text(draft.own, "mutant");
    if (!mutant.empty() && std::count(mutants.begin(), mutants.end(), mutant) == 0)
      own["mutant"].wrong("unknown mutant, " + expected_one_of(mutant, mutants));
  }
  for (const Error& error : std::exchange(errors, {})) own["settings"].wrong(error.what);
  if (const check::SystemInfo* daemon = registry.find("container"))
    daemon->make_node(Value::Map{{"services", Value::List{draft.own}}}, "", 0, "", errors);
  // The other errors are about the whole project, which is not there yet.
  for (const Error& error : errors) {
    if (error.what.starts_with("/0/")) own.wrong(error.what.substr(3));
  }
}

Value finished(Draft& draft, Findings& findings) {
  Value out(Value::Map{{"name", group_name(draft.name)}});
  if (!draft.built && !tree::has(draft.settings, "image") && !tree::has(draft.own, "image"))
    draft.where.wrong("it needs an image or a build");
  if (draft.built) tree::erase(draft.settings, "image");
  if (draft.unchecked) tree::erase(draft.settings, "healthcheck");
  if (draft.cpu_quota > 0) {
    const auto period = static_cast<double>(time_at(draft.settings, "limits/cpu_period", 100_ms).ns);
    tree::put(draft.settings, "limits/cpus", std::round(static_cast<double>(*draft.cpu_quota) * 1e9 / period) / 1e6);
  }
  if (tree::has(draft.own, "protocol")) {
    for (const auto& [setting, field] : {std::pair{"init", "init"}, std::pair{"limits/pids", "pids_limit"}}) {
      if (tree::has(draft.settings, setting)) findings.unsimulated[field].insert(draft.name);
      tree::erase(draft.settings, setting);
    }
  }
  if (tree::integer(draft.settings, "replicas") > 1) {
    if (draft.named) draft.where.wrong("a service with a container_name cannot have several replicas");
    if (draft.binds_port)
      findings.remarks.push_back("the replicas of " + draft.name +
                                 " publish one port: all run here, as in a swarm; Compose starts only one");
  }
  if (!draft.settings.is_nil()) tree::merge(out, draft.settings);
  if (!draft.own.is_nil()) tree::merge(out, draft.own);
  return out;
}

std::string summary_of(const Project& project) {
  std::size_t dependencies = 0;
  std::size_t checks = 0;
  std::size_t containers = 0;
  for (const Draft& draft : project.services) {
    dependencies += draft.depends_on.size();
    checks += tree::has(draft.settings, "healthcheck") && !draft.unchecked ? 1U : 0U;
    containers += static_cast<std::size_t>(tree::integer(draft.settings, "replicas", 1));
  }
  return counted(project.services.size(), "service") + ", " + std::to_string(dependencies) + " depends_on, " +
         counted(checks, "health check") + ", " + counted(containers, "container");
}

void remark_on_gaps(const Project& project, const Input& input, Findings& findings) {
  for (const Draft& draft : project.services) {
    const std::string profile = tree::text(draft.settings, "profiles/0");
    if (profile.empty()) continue;
    findings.remarks.push_back(draft.name + " runs only under a profile: --set 'systems.0.config.profiles=[" +
                               Value(profile).to_json() + "]'");
  }
  std::filesystem::path beside(input.documents.front().file);
  beside.replace_extension(".override" + beside.extension().string());
  std::error_code none;
  if (input.documents.size() == 1 && std::filesystem::exists(beside, none))
    findings.left_out.push_back("not read, since it was not named: " + beside.string());
  if (!findings.unset.empty())
    findings.remarks.push_back("variables without a value (only the file .env is read): " + with_commas(findings.unset));
  std::vector<std::string> fields;
  for (const auto& [field, services] : findings.unsimulated)
    fields.push_back(services.empty()
                         ? field
                         : field + " (" + (services.size() == 1 ? *services.begin() : counted(services.size(), "service")) + ")");
  if (!fields.empty()) findings.left_out.push_back("not simulated: " + with_commas(fields));
}

/// Upper bounds for the times of a service, counted from the last pull.
struct Times {
  Duration starts{};
  Duration healthy{};
  Duration completes{};
  Duration settles{};  ///< it is healthy or has completed, if it waited for all of that in the services before it
};

Times times_of(const Value::List& services, const Value& service, std::map<std::string, Times>& known) {
  const auto [at, fresh] = known.try_emplace(tree::text(service, "name"));
  if (!fresh) return at->second;
  Times out;
  for (const Value& on : tree::items(service, "depends_on")) {
    const auto other = std::find_if(services.begin(), services.end(),
                                    [&](const Value& s) { return tree::text(s, "name") == tree::text(on, "service"); });
    if (other == services.end()) continue;
    const Times before = times_of(services, *other, known);
    const std::string condition = tree::text(on, "condition");
    out.starts = std::max(out.starts, before.starts);
    if (condition == "healthy") out.starts = std::max(out.starts, before.healthy);
    if (condition == "completed") out.starts = std::max(out.starts, before.completes);
    out.settles = std::max(out.settles, before.settles);
  }
  const auto time = [&](std::string_view path, Duration otherwise) {
    return std::min(time_at(service, path, otherwise), kLongestRun);
  };
  const auto checked_after = [&](Duration ready) {
    if (!tree::has(service, "healthcheck")) return ready;
    const Duration early = time("healthcheck/start_interval", 5_s);
    const bool soon = time("healthcheck/start_period", {}) > ready + early;
    return ready + (soon ? early : std::max(early, time("healthcheck/interval", 30_s)) + early);
  };
  const Duration ready = 1_s + time("stand_in/startup", 1_s);
  const Duration lives = ready + time("stand_in/lifetime", {}) + time("stand_in/work", {});
  out.healthy = out.starts + checked_after(ready);
  out.completes = out.starts + lives;
  out.settles = out.settles + checked_after(lives);
  return at->second = out;
}

Duration pull_time(const Value::List& services, const Value::List& images) {
  std::map<std::string, std::int64_t> bytes;
  for (const Value& service : services) {
    if (tree::has(service, "image")) bytes[tree::text(service, "image")] = kImageBytes;
  }
  for (const Value& image : images) {
    for (const Value& layer : tree::items(image, "layers")) bytes[tree::text(image, "name")] += tree::integer(layer, "size");
  }
  Duration out{};
  for (const auto& [image, size] : bytes)
    out = std::min(out + 2_s * std::min(size / kBandwidth, kLongestRun.ns / (1_s).ns), kLongestRun);
  return out;
}

/// The length of the default run. A service that cannot start within it would look like a violation, so that is an error.
Duration run_time(const Input& input, const Value::List& services, Findings& findings) {
  const bool by_default = !tree::has(input.given, "duration");
  const Duration pulls = pull_time(services, findings.images);
  std::map<std::string, Times> known;
  Duration longest{};
  for (const Value& service : services) {
    const Times times = times_of(services, service, known);
    longest = std::max(longest, pulls + times.settles);
    if (!by_default || tree::has(service, "profiles") || pulls + times.starts < kLongestRun) continue;
    const std::string name = tree::text(service, "name");
    findings.errors.push_back(input.documents.front().mistake(
        path_to("/services", name),
        "it may start only after more than 48h, the longest default run; give a length, as in --set duration=200h"));
  }
  if (by_default && longest > kLongestRun)
    findings.left_out.emplace_back(
        "the run is cut at 48h, before every service is healthy or has ended; --set duration makes it longer");
  return 60_s * (std::min(longest + 10_s, kLongestRun).ns / (60_s).ns + 1);
}

}  // namespace

std::string counted(std::size_t n, const std::string& noun) { return std::to_string(n) + " " + noun + (n == 1 ? "" : "s"); }

Output host_scenario(const Input& input, Value::List services, Findings findings) {
  const Duration duration = run_time(input, services, findings);
  if (!findings.errors.empty()) return {{}, findings.errors};
  const auto free_name = [&](std::string wanted) {
    while (std::any_of(services.begin(), services.end(), [&](const Value& s) { return tree::text(s, "name") == wanted; }))
      wanted += "-x";
    return wanted;
  };
  const std::string hub = free_name("hub");
  Value out(Value::Map{{"name", input.name}});
  findings.remarks.emplace_back(
      "assumed: a container is a stand-in that is ready after 1s and then runs on; an image whose layers are not known has 50 MB; "
      "pulls get 50 MB/s. A service's x-faultline sets more");
  tree::put(out, "remarks", Value::List(findings.remarks.begin(), findings.remarks.end()));
  for (const std::string& line : findings.left_out) tree::append(out, "not_simulated", line);
  tree::append(out, "systems",
               Value::Map{{"name", free_name("docker")}, {"protocol", "container"}, {"nodes", Value::List{free_name("host")}}});
  tree::append(out, "systems",
               Value::Map{{"name", hub},
                          {"protocol", "container-registry"},
                          {"nodes", std::int64_t{1}},
                          {"config", Value::Map{{"images", findings.images}}}});
  for (const Value& service : services) {
    if (!tree::has(service, "protocol")) continue;
    Value system(
        Value::Map{{"name", tree::at(service, "name")}, {"protocol", tree::at(service, "protocol")}, {"nodes", std::int64_t{0}}});
    if (tree::has(service, "settings")) tree::put(system, "config", tree::at(service, "settings"));
    tree::append(out, "systems", std::move(system));
  }
  tree::put(out, "network/bandwidth", kBandwidth);
  tree::put(out, "duration", to_text(duration));
  tree::put(out, "within/container.services-come-up", "5s");
  tree::put(out, "systems/0/config", Value::Map{{"registry", hub}, {"services", std::move(services)}});
  return {std::move(out), {}};
}

}  // namespace compose

bool is_compose(const Input& input) {
  if (input.documents.size() == 1 && compose::has_first_format(input.documents.front())) return true;
  const auto is_object = [](const yaml::Document& it) {
    return it.value.find("apiVersion") != nullptr && it.value.find("kind") != nullptr;
  };
  return std::any_of(input.documents.begin(), input.documents.end(), compose::has_services) &&
         std::none_of(input.documents.begin(), input.documents.end(), is_object);
}

Output from_compose(const Input& input) {
  compose::Project project;
  compose::Findings& findings = project.findings;
  for (const bool overrides : {false, true}) {  // in a folder, compose.override.yaml sorts before compose.yaml
    for (const yaml::Document& document : input.documents) {
      if ((document.file.find(".override.") != std::string::npos) != overrides) continue;
      compose::has_services(document) ? project.add(document)
                                      : findings.left_out.push_back("not read, since it has no services: " + document.file);
    }
  }
  if (project.services.empty() && findings.errors.empty())
    findings.errors.push_back(
        input.documents.front().mistake("/services", "found no service; they stand under the key \"services\""));
  if (!findings.errors.empty()) return {{}, findings.errors};
  findings.remarks.insert(findings.remarks.begin(), compose::summary_of(project));
  std::set<std::string> seen;
  for (compose::Draft& draft : project.services) {
    std::vector<std::string> path;
    compose::find_cycle(project, draft, path, seen);
    compose::check_own(draft, input.registry);
    compose::link_dependencies(project, draft);
  }
  Value::List services;
  for (compose::Draft& draft : project.services) services.push_back(compose::finished(draft, findings));
  if (!findings.errors.empty()) return {{}, findings.errors};
  compose::remark_on_gaps(project, input, findings);
  return compose::host_scenario(input, std::move(services), findings);
}

}  // namespace sim::manifests
