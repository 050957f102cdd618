// The settings of the control plane. The defaults are those of Amazon EC2 and EC2 Auto Scaling. docs/systems/cloud.md explains
// the members of the lists.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/billing/bill.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/node/process.hpp"

namespace protocols::cloud {

using sim::Duration;
using sim::NodeId;
using sim::Ratio;
using sim::Time;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

enum class Action : std::uint8_t {
  run,
  describe,
  stop,
  start,
  terminate,
  create_volume,
  attach,
  detach,
  delete_volume,
  set_desired
};
SIM_DESCRIBE_ENUM(Action, run, describe, stop, start, terminate, create_volume, attach, detach, delete_volume, set_desired)

struct InstanceType {
  std::string name;
  std::uint32_t vcpus = 2;
  std::uint32_t memory_mib = 8192;
  Ratio earns{};          ///< CPU credits an hour, each a vCPU-minute; 0: it needs none
  bool unlimited = true;  ///< without credits it borrows, and does not slow down
  Duration keeps{};       ///< how long its credits survive a stop
  SIM_DESCRIBE(InstanceType, name, vcpus, memory_mib, earns, unlimited, keeps)
};

/// A system of the scenario that has no nodes of its own. A scenario names it, and the loader puts in the rest.
struct Runs {
  std::string system;
  sim::Launch::Program program;
  SIM_DESCRIBE(Runs, system, program)
};

/// A launch template.
struct Image {
  std::string name;
  std::string type = "m5.large";
  bool spot = false;
  Runs runs;
  std::uint32_t addresses = 0;  ///< the members of its system; 0: as many as its groups can have
  std::uint32_t volume = 0;     ///< GiB of a volume for each address
  SIM_DESCRIBE(Image, name, type, spot, runs, addresses, volume)
};

enum class Health : std::uint8_t { instance, balancer };
SIM_DESCRIBE_ENUM(Health, instance, balancer)

/// An autoscaling group.
struct Group {
  std::string name;
  std::string image;  ///< empty: that of its own name
  std::vector<std::string> zones;
  std::uint32_t min = 1;
  std::uint32_t max = 0;      ///< 0: min
  std::uint32_t desired = 0;  ///< at the start; at least min
  Ratio target_cpu{};
  Ratio target_requests{};  ///< a second, for each instance
  Ratio above{};            ///< simple scaling, by CPU
  Ratio below{};
  std::uint32_t step = 1;
  Duration period = 60_s;
  std::uint32_t high_periods = 3;
  std::uint32_t low_periods = 15;
  Duration warmup = 300_s;
  Duration cooldown = 300_s;
  std::string balancer;
  Health health = Health::instance;
  Duration grace{};        // the API's default; the console's is 300 s
  Duration drain = 300_s;  // Elastic Load Balancing: deregistration delay
  SIM_DESCRIBE(Group, name, image, zones, min, max, desired, target_cpu, target_requests, above, below, step, period, high_periods,
               low_periods, warmup, cooldown, balancer, health, grace, drain)
};

enum class Effect : std::uint8_t { allow, deny };
SIM_DESCRIBE_ENUM(Effect, allow, deny)

/// A statement of a policy. A name that ends in "*" is a prefix.
struct Statement {
  Effect effect = Effect::allow;
  std::string principal = "*";  ///< the caller's system
  std::vector<std::string> actions{"*"};
  std::vector<std::string> resources{"*"};
  std::string boundary;  ///< the permissions boundary or organisation policy that it belongs to; these only limit
  SIM_DESCRIBE(Statement, effect, principal, actions, resources, boundary)

  bool applies(std::string_view who, Action action, std::string_view resource) const;
};

/// spec.cpp says what each setting does.
struct Config {
  std::vector<std::string> racks{"racks"};
  std::string storage;
  std::vector<InstanceType> types;
  std::vector<Image> images;
  std::vector<Group> groups;
  std::vector<Statement> policies;
  billing::Prices prices;
  std::uint32_t quota = 0;
  Duration read_lag = 2_s;
  std::uint32_t api_burst = 100;
  std::uint32_t api_rate = 20;
  std::uint32_t launch_burst = 1000;
  std::uint32_t launch_rate = 2;
  Duration heartbeat = 10_s;
  Duration spot_lifetime{};
  Duration spot_notice = 120_s;
  SIM_DESCRIBE(Config, racks, storage, types, images, groups, policies, prices, quota, read_lag, api_burst, api_rate, launch_burst,
               launch_rate, heartbeat, spot_lifetime, spot_notice)

  std::string wrong(std::size_t nodes) const;
  std::vector<std::string> dependencies() const;
  std::vector<std::string> starts() const;
  std::vector<sim::check::Launched> launches() const;
  std::string wrong_references(const sim::check::Surroundings& around) const;

  /// One of `types`, or a stock type. Empty: there is none of that name.
  std::optional<InstanceType> type(std::string_view name) const;
  std::optional<std::uint32_t> image(std::string_view name) const;
  std::optional<std::uint32_t> group(std::string_view name) const;
  std::uint32_t addresses(const Image& image) const;
  /// After this time without a word, a rack or an instance counts as failed.
  Duration patience() const { return heartbeat * 3; }
};

bool matches(std::string_view pattern, std::string_view name);

// Fill in what an object leaves to its other members. `stated` is the object.
void complete(InstanceType& type, const sim::Value& stated);
void complete(Image& image, const sim::Value& stated);
void complete(Group& group, const sim::Value& stated);
template <class T>
void complete(T&, const sim::Value&) {}

template <class T>
std::string read_objects(void* into, const sim::Value& from) {
  if (from.list() == nullptr) return "found " + from.to_json() + ", expected a list of objects";
  auto& all = *static_cast<std::vector<T>*>(into);
  all.assign(from.list()->size(), T{});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto errors = sim::check::read_config(all[i], (*from.list())[i], "/" + std::to_string(i));
    if (!errors.empty()) return errors.front().where + ": " + errors.front().what;
    complete(all[i], (*from.list())[i]);
  }
  return {};
}
std::string read_runs(void* into, const sim::Value& from);

template <class T>
inline constexpr sim::check::detail::SettingType kObjects{[] { return std::string("objects"); }, read_objects<T>,
                                                          sim::detail::json_field<std::vector<T>>};

}  // namespace protocols::cloud

namespace sim::check::detail {

template <>
inline constexpr SettingType kSettingType<protocols::cloud::Runs>{nullptr, protocols::cloud::read_runs, nullptr};
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::cloud::InstanceType>> =
    protocols::cloud::kObjects<protocols::cloud::InstanceType>;
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::cloud::Image>> =
    protocols::cloud::kObjects<protocols::cloud::Image>;
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::cloud::Group>> =
    protocols::cloud::kObjects<protocols::cloud::Group>;
template <>
inline constexpr SettingType kSettingType<std::vector<protocols::cloud::Statement>> =
    protocols::cloud::kObjects<protocols::cloud::Statement>;

}  // namespace sim::check::detail
