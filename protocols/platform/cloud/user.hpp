// User: makes the calls that a scenario lists, and repeats one that gets no answer, as an SDK does.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/platform/cloud/api.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

/// An entry of `calls`. The first members are those of a Request.
struct Step {
  Action action{};
  std::string name;  ///< empty: that of the image
  std::string image;
  std::string zone;
  std::string volume;
  std::uint32_t count = 1;
  bool shrink = false;
  std::string token = "auto";  ///< "auto": a new one for each call; "none"
  Duration at = 1_s;
  Duration every{};
  std::uint32_t times = 0;  ///< with `every`; 0: no limit
  bool poisson = false;     ///< `every` is a mean
  Duration keep{};          ///< it terminates what it has launched after this time; 0: never
  SIM_DESCRIBE(Step, action, name, image, zone, volume, count, shrink, token, at, every, times, poisson, keep)
};

struct UserConfig {
  std::string cloud = "cloud";
  std::vector<Step> calls;
  Duration timeout = 1_s;
  std::uint32_t attempts = 3;
  SIM_DESCRIBE(UserConfig, cloud, calls, timeout, attempts)

  std::string wrong() const;
  std::vector<std::string> dependencies() const { return {cloud + ":cloud"}; }
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

/// Timer: an entry of `calls` is due.
struct Turn {
  std::uint32_t step = 0;
  std::uint32_t made = 0;
  SIM_DESCRIBE(Turn, step, made)
};
/// Timer: `keep` is over.
struct Release {
  std::string instance;
  SIM_DESCRIBE(Release, instance)
};

struct User {
  static constexpr std::size_t kMostLines = 40;

  explicit User(const UserConfig& settings) : config(settings) {}

  UserConfig config;
  sim::Calls calls;
  std::map<sim::CallId, std::uint32_t> steps;  ///< of the open calls that come from `calls`
  std::map<Code, std::uint64_t> answers;
  std::vector<std::string> lines;  ///< the first of them
  SIM_DESCRIBE(User, config, calls, steps, answers, lines)

  using Inbox = sim::Accepts<sim::Answer, sim::Wake, Turn, Release>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const sim::Wake& timer);
  void on(sim::Ctx& ctx, const Turn& timer);
  void on(sim::Ctx& ctx, const Release& timer);

 private:
  sim::CallId ask(sim::Ctx& ctx, Request request);
  void ended(sim::Ctx& ctx, sim::CallId call, const Reply& reply);
};

}  // namespace protocols::cloud

template <>
inline constexpr sim::check::detail::SettingType sim::check::detail::kSettingType<std::vector<protocols::cloud::Step>> =
    protocols::cloud::kObjects<protocols::cloud::Step>;
