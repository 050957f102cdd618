// A container engine on one host: Docker's daemon, with `docker compose up` as its first command.
//
// It pulls the images (store.hpp), and starts each service when those it depends on have started, are healthy or have completed.
// A container is a process of the engine, with the limits of its cgroup and an address that outlives it. The daemon probes it,
// signals it, and restarts it by its policy.
//
// A container's record is durable before its process starts, and before a stop takes effect. So after a reboot the policies
// alone decide what runs again. Dependencies do not count then, as in Docker.
//
// Left out: networks, ports, mounts, builds and live restore.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/platform/container/store.hpp"

namespace protocols::container {

enum class State : std::uint8_t { created, starting, running, restarting, exited, removed };
SIM_DESCRIBE_ENUM(State, created, starting, running, restarting, exited, removed)

enum class Health : std::uint8_t { starting, healthy, unhealthy };
SIM_DESCRIBE_ENUM(Health, starting, healthy, unhealthy)

/// Each change is appended to the log "containers".
struct Container {
  std::string name;
  std::uint32_t service = 0;
  NodeId address{};
  State state{};
  std::string error;           ///< why it cannot start
  std::uint64_t launches = 0;  ///< tells its processes apart
  std::optional<Time> first_started;
  std::optional<Time> first_healthy;
  Time started{};
  Time ended{};
  std::int32_t exit_code = 0;
  std::uint32_t oom_kills = 0;
  // Health checks.
  Health health{};
  std::uint32_t failing_streak = 0;
  std::uint64_t probe = 0;  ///< the one that is open; 0: none
  Time probe_began{};
  // Stops and restarts.
  bool stopped_by_user = false;
  bool start_after_stop = false;
  std::int32_t signal = kSigTerm;  ///< the last that it got
  std::uint32_t restarts = 0;
  Duration delay{};
  Overlay overlay;
  SIM_DESCRIBE(Container, name, service, address, state, error, launches, first_started, first_healthy, started, ended, exit_code,
               oom_kills, health, failing_streak, probe, probe_began, stopped_by_user, start_after_stop, signal, restarts, delay,
               overlay)
};

/// What the daemon has seen go wrong with a container. It is not durable, and decides nothing: claims and measures read it.
struct Mishaps {
  std::string awaits;  ///< the dependency that has failed, or else one for which it waits
  std::string lacks;   ///< the service without which its latest process has exited
  /// Its last process has failed by itself, and would have done so at this age again. A process that gets older has recovered.
  std::optional<Duration> fails_after;
  SIM_DESCRIBE(Mishaps, awaits, lacks, fails_after)
};

struct Daemon {
  using Inbox = sim::Accepts<Manifest, Chunk, Unpacked, PullAgain, Prepared, Ordered, Due, NextCommand, Probed, Connect,
                             ChildKilled, sim::Exited>;

  Daemon(Config c, Mutant m);
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Manifest& manifest);
  void on(sim::Ctx& ctx, NodeId from, const Chunk& chunk);
  void on(sim::Ctx& ctx, NodeId from, const Unpacked& done);
  void on(sim::Ctx& ctx, const PullAgain& timer) { store.on(ctx, config, timer); }
  void on(sim::Ctx& ctx, NodeId from, const Prepared& prepared);
  void on(sim::Ctx& ctx, NodeId from, const Ordered& order);
  void on(sim::Ctx& ctx, const Due& due);
  void on(sim::Ctx& ctx, const NextCommand& timer);
  void on(sim::Ctx& ctx, NodeId from, const Probed& probed);
  void on(sim::Ctx& ctx, NodeId from, const Connect& connect);
  void on(sim::Ctx& ctx, NodeId from, const ChildKilled& killed);
  void on(sim::Ctx& ctx, NodeId from, const sim::Exited& exited);

  const Service& service_of(const Container& c) const { return config.services[c.service]; }

  Config config;
  Mutant mutant{};
  Store store;
  Runtime runtime;
  std::vector<Container> containers;
  std::uint64_t probes = 0;
  std::uint64_t commands_done = 0;
  std::vector<std::string> refusals;  ///< of commands
  /// By service: the dependencies whose wait has ended well. Compose waits for each by itself, and does not look at it again.
  std::map<std::uint32_t, std::set<std::string>> waits_over;
  std::vector<Mishaps> mishaps;  ///< by container
  SIM_DESCRIBE(Daemon, config, mutant, store, runtime, containers, probes, commands_done, refusals, waits_over, mishaps)

 private:
  enum class Met : std::uint8_t { yes, not_yet, never };

  std::uint32_t number(const Container& c) const { return static_cast<std::uint32_t>(&c - containers.data()); }
  Container* at_address(NodeId address);
  void record(sim::Ctx& ctx, const Container& c) const;
  void declare(sim::Ctx& ctx);
  void restore(sim::Ctx& ctx);
  // Starts and ends (node.cpp).
  void up(sim::Ctx& ctx);
  Met met(const Dependency& on) const;
  void launch(sim::Ctx& ctx, Container& c, Did why);
  void end(sim::Ctx& ctx, Container& c, std::int32_t code);
  bool wants_restart(const Container& c) const;
  // Health checks (health.cpp).
  void schedule_probe(sim::Ctx& ctx, Container& c);
  void probe(sim::Ctx& ctx, Container& c);
  void conclude_probe(sim::Ctx& ctx, Container& c, bool passed);
  bool listens(const sim::Ctx& ctx, const Container& c) const;
  void refuse_unless_ready(sim::Ctx& ctx, const Container& caller, const std::string& service);
  void break_connections(sim::Ctx& ctx, const std::string& service);
  // Commands (commands.cpp). Those that return a text return their error, or "".
  void await_command(sim::Ctx& ctx);
  std::string obey(sim::Ctx& ctx, Container& c, const std::vector<std::string>& words);
  void start_by_user(sim::Ctx& ctx, Container& c);
  std::string change_file(sim::Ctx& ctx, Container& c, bool write, const std::string& path);
  void prune(sim::Ctx& ctx);
};

}  // namespace protocols::container
