#include "protocols/platform/container/config.hpp"

#include <algorithm>
#include <set>

namespace protocols::container {

namespace {

template <class T>
std::string read_object(void* into, const sim::Value& from) {
  const auto errors = sim::check::read_config(*static_cast<T*>(into), from, "");
  if (errors.empty()) return {};
  const sim::Error& first = errors.front();
  return first.where + (first.where.empty() || first.what.starts_with('/') ? "" : ": ") + first.what;
}

template <class T>
std::string read_list(void* into, const sim::Value& from) {
  if (from.list() == nullptr) return "found " + from.to_json() + ", expected a list of objects";
  auto& all = *static_cast<std::vector<T>*>(into);
  all.assign(from.list()->size(), T{});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string wrong = read_object<T>(&all[i], (*from.list())[i]);
    if (!wrong.empty()) return "/" + std::to_string(i) + (wrong.starts_with('/') ? "" : ": ") + wrong;
  }
  return {};
}

std::string read_healthcheck(void* into, const sim::Value& from) {
  return read_object<Healthcheck>(&static_cast<std::optional<Healthcheck>*>(into)->emplace(), from);
}

std::string read_json(void* into, const sim::Value& from) {
  if (from.map() == nullptr) return "found " + from.to_json() + ", expected an object";
  static_cast<Settings*>(into)->json = from.to_json();
  return {};
}

}  // namespace

}  // namespace protocols::container

namespace sim::check::detail {
namespace box = protocols::container;
template <>
inline constexpr SettingType kSettingType<std::vector<box::Layer>>{nullptr, box::read_list<box::Layer>, nullptr};
template <>
inline constexpr SettingType kSettingType<std::vector<box::Children>>{nullptr, box::read_list<box::Children>, nullptr};
template <>
inline constexpr SettingType kSettingType<std::vector<box::Dependency>>{nullptr, box::read_list<box::Dependency>, nullptr};
template <>
inline constexpr SettingType kSettingType<box::Behaviour>{nullptr, box::read_object<box::Behaviour>, nullptr};
template <>
inline constexpr SettingType kSettingType<box::Cgroup>{nullptr, box::read_object<box::Cgroup>, nullptr};
template <>
inline constexpr SettingType kSettingType<std::optional<box::Healthcheck>>{nullptr, box::read_healthcheck, nullptr};
template <>
inline constexpr SettingType kSettingType<box::Settings>{nullptr, box::read_json, nullptr};
}  // namespace sim::check::detail

namespace protocols::container {

namespace {

constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 44U;

std::string in_quotes(const std::string& text) { return sim::Value(text).to_json(); }

std::string unknown_service(const Config& config, const std::string& name) {
  std::vector<std::string> names;
  names.reserve(config.services.size());
  for (const Service& service : config.services) names.push_back(service.name);
  return "there is no service " + in_quotes(name) + (names.empty() ? "" : ", " + sim::expected_one_of(name, names));
}

std::string wrong_stand_in(const Config& config, const Service& service) {
  const Behaviour& it = service.stand_in;
  Behaviour plain;
  plain.startup = it.startup;
  const bool for_stand_in = it != plain || service.limits.memory_high > 0 || service.limits.pids > 0 || service.init;
  if (!service.protocol.empty() && for_stand_in)
    return R"(with a "protocol", it has no "init", "memory_high" or "pids", and "stand_in" only has "startup")";
  if (service.protocol.empty() && (!service.settings.json.empty() || !service.mutant.empty()))
    return R"("settings" and "mutant" need a "protocol")";
  std::uint64_t tasks = it.threads;
  std::uint64_t bytes = std::max({it.memory, it.leak, service.limits.memory});
  for (const Children& children : it.children) {
    tasks += children.count;
    bytes = std::max({bytes, children.memory, children.leak});
    if (children.oom_score_adj < -1000 || children.oom_score_adj > 1000) return "\"oom_score_adj\" must be from -1000 to 1000";
  }
  if (tasks > 1000) return "it may have at most 1000 threads and children";
  if (bytes > kMostBytes) return "an amount of memory must be at most 2^44";
  for (const std::string& needed : it.needs) {
    if (config.find(needed) == nullptr) return unknown_service(config, needed);
  }
  return {};
}

std::string wrong_service(const Config& config, const Service& service) {
  if (config.find(service.name) != &service) return "another service has this name";
  if (service.name.empty() || service.name == "clients" || service.name == config.registry) return "it needs a \"name\" of its own";
  if (!signal_number(service.stop_signal))
    return "found " + in_quotes(service.stop_signal) + ", expected a signal such as \"SIGTERM\"";
  if (service.max_restarts > 0 && service.restart != Policy::on_failure) return R"("max_restarts" needs "restart": "on-failure")";
  const Cgroup& limits = service.limits;
  if (limits.cpu_weight < 1 || limits.cpu_weight > 10'000) return "\"cpu_weight\" must be from 1 to 10000";
  if (limits.cpu_period < 1_ms || limits.cpu_period > 1_s) return "\"cpu_period\" must be from 1ms to 1s";
  if (limits.cpus > Ratio::percent(1'000'000)) return "\"cpus\" must be at most 10000";
  if (limits.cpus > Ratio{} && limits.limits().cpu_quota < 1_ms) return "\"cpus\" must give at least 1ms in each period";
  if (service.oom_score_adj < -1000 || service.oom_score_adj > 1000) return "\"oom_score_adj\" must be from -1000 to 1000";
  if (const auto& check = service.healthcheck;
      check && (std::min({check->interval, check->timeout, check->start_interval}) < 1_ms || check->retries == 0))
    return R"(the times of its "healthcheck" must be at least 1ms, and "retries" at least 1)";
  for (const Dependency& on : service.depends_on) {
    const Service* other = config.find(on.service);
    if (other == nullptr) return unknown_service(config, on.service);
    if (on.condition == Condition::healthy && !other->healthcheck)
      return "it waits for " + on.service + " to be healthy, which has no \"healthcheck\"";
    if (on.required && config.enabled(service) && !config.enabled(*other))
      return "it depends on " + on.service + ", whose profile is off";
  }
  return wrong_stand_in(config, service);
}

/// A service that waits for a cycle, or nullptr.
const Service* behind_a_cycle(const Config& config) {
  std::set<std::string> can_start;
  const Service* stuck = nullptr;
  for (bool grew = true; grew;) {
    grew = false;
    stuck = nullptr;
    for (const Service& service : config.services) {
      const auto met = [&](const Dependency& on) { return can_start.contains(on.service); };
      const bool free = std::all_of(service.depends_on.begin(), service.depends_on.end(), met);
      if (free) grew = can_start.insert(service.name).second || grew;
      if (!free) stuck = &service;
    }
  }
  return stuck;
}

bool names_containers(const Config& config, const std::string& name, std::size_t hosts) {
  return std::any_of(config.services.begin(), config.services.end(), [&](const Service& service) {
    bool named = name == service.name;
    for (std::size_t i = 0; name.starts_with(service.name) && i < service.replicas * hosts; ++i)
      named = named || name == service.name + "-" + std::to_string(i);
    return named && config.enabled(service);
  });
}

std::string wrong_command(const Config& config, const Command& command, std::size_t hosts) {
  const std::vector<std::string> words = command.words();
  const std::string verb = words.empty() ? "" : words[0];
  if (verb == "prune" && words.size() == 1) return {};
  const bool simple = verb == "start" || verb == "stop" || verb == "restart" || verb == "rm" || verb == "kill" || verb == "crash";
  const bool with_signal = verb == "kill" && words.size() == 3 && signal_number(words[2]);
  const bool with_path = (verb == "write" || verb == "delete") && words.size() == 3 && plain_path(words[2]);
  if (!(simple && words.size() == 2) && !with_signal && !with_path)
    return "expected start, stop, restart, rm or crash NAME, kill NAME [SIGNAL], write or delete NAME etc/motd, or prune";
  return names_containers(config, words[1], std::max<std::size_t>(1, hosts)) ? ""
                                                                             : "no service or container that runs has this name";
}

}  // namespace

std::string read_services(void* into, const sim::Value& from) { return read_list<Service>(into, from); }
std::string read_commands(void* into, const sim::Value& from) { return read_list<Command>(into, from); }
std::string read_images(void* into, const sim::Value& from) { return read_list<Image>(into, from); }

sim::Limits Cgroup::limits() const {
  const Duration quota{static_cast<std::int64_t>(cpus.billionths / 1000) * (cpu_period.ns / 1000) / 1000};
  return {.cpu_weight = cpu_weight, .cpu_quota = quota, .cpu_period = cpu_period, .memory = memory};
}

std::vector<std::string> Command::words() const {
  std::vector<std::string> out;
  for (std::size_t from = run.find_first_not_of(' '); from != std::string::npos;
       from = run.find_first_not_of(' ', from + out.back().size()))
    out.push_back(run.substr(from, run.find(' ', from) - from));
  return out;
}

const Service* Config::find(std::string_view name) const {
  const auto found = std::find_if(services.begin(), services.end(), [&](const Service& s) { return s.name == name; });
  return found == services.end() ? nullptr : &*found;
}

bool Config::enabled(const Service& service) const {
  return service.profiles.empty() || std::any_of(profiles.begin(), profiles.end(), [&](const std::string& profile) {
           return profile == "*" || std::count(service.profiles.begin(), service.profiles.end(), profile) > 0;
         });
}

std::string Config::wrong(std::size_t hosts) const {
  if (max_concurrent_downloads == 0 || max_download_attempts == 0) return "a pull needs at least one download, and one attempt";
  if (unpack_rate < 1000) return "\"unpack_rate\" must be at least 1000";
  std::uint64_t containers = 0;
  for (const Service& service : services) containers += std::max(1U, service.replicas);
  if (containers > kMostContainers) return "a host has at most " + std::to_string(kMostContainers) + " containers";
  for (const Service& service : services) {
    if (const std::string what = wrong_service(*this, service); !what.empty())
      return "service " + in_quotes(service.name) + ": " + what;
  }
  if (const Service* stuck = behind_a_cycle(*this))
    return "service " + in_quotes(stuck->name) + " waits for a cycle of \"depends_on\"";
  for (const std::string& profile : profiles) {
    const auto has_it = [&](const Service& s) { return std::count(s.profiles.begin(), s.profiles.end(), profile) > 0; };
    if (profile != "*" && std::none_of(services.begin(), services.end(), has_it))
      return "no service has the profile " + in_quotes(profile);
  }
  for (const Command& command : commands) {
    if (const std::string what = wrong_command(*this, command, hosts); !what.empty())
      return "command " + in_quotes(command.run) + ": " + what;
  }
  return {};
}

std::vector<std::string> Config::dependencies() const {
  return registry.empty() ? std::vector<std::string>() : std::vector{registry + ":container-registry"};
}

std::vector<std::string> Config::starts() const {
  std::set<std::string> out;
  for (const Service& service : services) {
    if (!service.protocol.empty()) out.insert(service.protocol);
  }
  return {out.begin(), out.end()};
}

std::vector<sim::check::Launched> Config::launches() const {
  std::vector<sim::check::Launched> out;
  for (const Service& service : services) {
    if (service.protocol.empty() || !enabled(service)) continue;
    out.push_back({.what = "the service " + in_quotes(service.name),
                   .program = {.protocol = service.protocol, .settings = service.settings.json, .mutant = service.mutant}});
  }
  return out;
}

std::string RegistryConfig::wrong() const {
  if (torn > Ratio::one()) return "\"torn\" must be at most 100%";
  if (other_images > std::uint64_t{1} << 40U) return "\"other_images\" must be at most 2^40";
  std::set<std::string> names;
  for (const Image& image : images) {
    if (image.name.empty() || !names.insert(image.name).second) return "each image needs a \"name\" of its own";
    for (const Layer& layer : image.layers) {
      if (const std::string what = layer.wrong(); !what.empty()) return "image " + in_quotes(image.name) + ": " + what;
    }
  }
  return {};
}

}  // namespace protocols::container
