// The settings of the daemon and of the registry. Names and defaults are those of Docker Compose.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/container/image.hpp"
#include "protocols/platform/container/runtime.hpp"
#include "sim/check/config.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/node/limits.hpp"

namespace protocols::container {

using sim::Duration;
using sim::NodeId;
using sim::Ratio;
using sim::Time;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// Processes that the stand-in forks. It replaces one that is killed.
struct Children {
  std::uint32_t count = 1;
  std::uint64_t memory = 1 << 20;
  std::uint64_t leak = 0;  ///< bytes a second
  std::int32_t oom_score_adj = 0;
  SIM_DESCRIBE(Children, count, memory, leak, oom_score_adj)
};

enum class OnSignal : std::uint8_t { exit, no_handler, ignore };
SIM_DESCRIBE_ENUM(OnSignal, exit, no_handler, ignore)

/// How the stand-in for an unknown image behaves.
struct Behaviour {
  Duration startup = 1_s;          ///< until it passes health checks, and others can connect
  std::vector<std::string> needs;  ///< services that it connects to at once; it exits with 1 if one is not ready
  Duration lifetime{};             ///< 0: for ever
  Duration work{};                 ///< core time of each thread, after which it exits; 0: its threads never finish
  std::uint32_t threads = 0;       ///< busy ones; at least 1 with `work`
  std::int32_t exit_code = 0;      ///< after `lifetime` or `work`
  Duration hangs_after{};          ///< from then on it answers no health check; 0: never
  OnSignal on_signal{};
  Duration shutdown = 100_ms;  ///< from a signal to its exit with 0
  std::uint64_t memory = 1 << 20;
  std::uint64_t leak = 0;
  std::vector<Children> children;
  bool reconnects = true;  ///< false: it also exits with 1 when the last ready container of one of `needs` ends
  SIM_DESCRIBE(Behaviour, startup, needs, lifetime, work, threads, exit_code, hangs_after, on_signal, shutdown, memory, leak,
               children, reconnects)
};

struct Cgroup {
  Ratio cpus{};  ///< 0: no quota
  Duration cpu_period = 100_ms;
  std::uint32_t cpu_weight = 100;
  std::uint64_t memory = 0;  ///< memory.max; 0: none, and so for the next two
  std::uint64_t memory_high = 0;
  std::uint32_t pids = 0;
  bool oom_group = false;
  SIM_DESCRIBE(Cgroup, cpus, cpu_period, cpu_weight, memory, memory_high, pids, oom_group)

  sim::Limits limits() const;
};

struct Healthcheck {
  Duration interval = 30_s;
  Duration timeout = 30_s;
  std::uint32_t retries = 3;
  Duration start_period{};
  Duration start_interval = 5_s;
  SIM_DESCRIBE(Healthcheck, interval, timeout, retries, start_period, start_interval)
};

enum class Condition : std::uint8_t { started, healthy, completed };
SIM_DESCRIBE_ENUM(Condition, started, healthy, completed)

struct Dependency {
  std::string service;
  Condition condition{};
  bool required = true;
  SIM_DESCRIBE(Dependency, service, condition, required)
};

enum class Policy : std::uint8_t { no, on_failure, always, unless_stopped };
SIM_DESCRIBE_ENUM(Policy, no, on_failure, always, unless_stopped)

/// The settings of another protocol, as JSON.
struct Settings {
  std::string json;
  SIM_DESCRIBE(Settings, json)
};

struct Service {
  std::string name;
  std::string image;  ///< empty: there is nothing to pull
  std::uint32_t replicas = 1;
  std::vector<std::string> profiles;
  std::vector<Dependency> depends_on;
  std::optional<Healthcheck> healthcheck;
  Policy restart{};
  std::uint32_t max_restarts = 0;  ///< for on-failure; 0: no limit
  std::string stop_signal = "SIGTERM";
  Duration stop_grace_period = 10_s;
  bool init = false;  ///< its program is not PID 1, so a signal without a handler ends it
  Cgroup limits;
  std::int32_t oom_score_adj = 0;
  Hook failing_hook{};
  std::string protocol;  ///< of the catalogue; empty: the stand-in
  Settings settings;
  std::string mutant;
  Behaviour stand_in;
  bool server = false;  ///< it is no job, so an exit with 0 is a failure too
  Settings notes;       ///< for `drill`: what else its compose file says. They change no run
  SIM_DESCRIBE(Service, name, image, replicas, profiles, depends_on, healthcheck, restart, max_restarts, stop_signal,
               stop_grace_period, init, limits, oom_score_adj, failing_hook, protocol, settings, mutant, stand_in, server, notes)
};

/// What a user types: "stop web", "kill web-0 HUP".
struct Command {
  Duration at{};
  std::string run;
  SIM_DESCRIBE(Command, at, run)

  std::vector<std::string> words() const;
};

struct Config {
  static constexpr std::uint64_t kMostContainers = 1'000;

  std::vector<Service> services;
  std::vector<std::string> profiles;
  std::vector<Command> commands;
  std::string registry;
  std::uint32_t max_concurrent_downloads = 3;  // dockerd
  std::uint32_t max_download_attempts = 5;     // dockerd
  std::uint64_t unpack_rate = 100'000'000;     // an estimate
  Duration create_takes = 200_ms;              // an estimate
  bool must_stay_up = false;
  SIM_DESCRIBE(Config, services, profiles, commands, registry, max_concurrent_downloads, max_download_attempts, unpack_rate,
               create_takes, must_stay_up)

  const Service* find(std::string_view name) const;
  bool enabled(const Service& service) const;
  std::string wrong(std::size_t hosts) const;
  std::vector<std::string> dependencies() const;
  std::vector<std::string> starts() const;
  std::vector<sim::check::Launched> launches() const;
};

struct RegistryConfig {
  std::vector<Image> images;
  std::uint64_t other_images = 50'000'000;
  Ratio torn{};
  SIM_DESCRIBE(RegistryConfig, images, other_images, torn)

  std::string wrong() const;
};

// Each reads a list into a vector, and returns its first mistake, or "".
std::string read_services(void* into, const sim::Value& from);
std::string read_commands(void* into, const sim::Value& from);
std::string read_images(void* into, const sim::Value& from);

template <class T>
constexpr sim::check::detail::SettingType list_setting(std::string (*read)(void*, const sim::Value&)) {
  return {[] { return std::string("objects"); }, read, sim::detail::json_field<std::vector<T>>};
}

}  // namespace protocols::container

namespace sim::check::detail {
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::container::Service>> =
    protocols::container::list_setting<protocols::container::Service>(protocols::container::read_services);
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::container::Command>> =
    protocols::container::list_setting<protocols::container::Command>(protocols::container::read_commands);
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::container::Image>> =
    protocols::container::list_setting<protocols::container::Image>(protocols::container::read_images);
}  // namespace sim::check::detail
