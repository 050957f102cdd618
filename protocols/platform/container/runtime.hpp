// What lies below the daemon: the states of the OCI runtime specification (runtime.md), signals, and the memory controller of
// cgroup v2.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/core/describe.hpp"

namespace protocols::container {

enum class Status : std::uint8_t { creating, created, running, stopped };
SIM_DESCRIBE_ENUM(Status, creating, created, running, stopped)

enum class Hook : std::uint8_t { none, prestart, poststart, poststop };
SIM_DESCRIBE_ENUM(Hook, none, prestart, poststart, poststop)

/// An operation returns false in a state that does not allow it, and then changes nothing.
struct Runtime {
  std::map<std::string, Status> containers;
  SIM_DESCRIBE(Runtime, containers)

  std::optional<Status> state(const std::string& id) const;
  bool create(const std::string& id) { return containers.emplace(id, Status::creating).second; }
  /// These two run hooks. One that fails stops and destroys the container.
  bool finish_creating(const std::string& id, Hook failing = Hook::none);
  bool start(const std::string& id, Hook failing = Hook::none);
  /// Whether a signal may be sent.
  bool kill(const std::string& id) const { return state(id) == Status::created || state(id) == Status::running; }
  /// Its process has ended.
  void reap(const std::string& id);
  /// The operation `delete`.
  bool destroy(const std::string& id) { return state(id) == Status::stopped && containers.erase(id) == 1; }

 private:
  bool advance(const std::string& id, Status from, Status to, bool hook_fails);
};

inline constexpr std::int32_t kSigKill = 9;
inline constexpr std::int32_t kSigTerm = 15;
/// Of "TERM", "SIGTERM" or "15", as on Linux for x86. Empty for any other text.
std::optional<std::int32_t> signal_number(std::string_view name);

/// A process in a control group.
struct Task {
  std::uint64_t memory = 0;
  std::int32_t oom_score_adj = 0;
  SIM_DESCRIBE(Task, memory, oom_score_adj)
};

/// The task with the most memory, after adding its oom_score_adj in thousandths of the limit. Empty if all are exempt.
std::optional<std::size_t> oom_victim(std::span<const Task> tasks, std::uint64_t limit);

/// How long a task sleeps that charges so many pages while its group is above memory.high.
sim::Duration high_penalty(std::uint64_t used, std::uint64_t high, std::uint64_t pages);

}  // namespace protocols::container
