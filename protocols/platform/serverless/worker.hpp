// A worker: a machine that runs instances. They are values inside it, so an instance that has ended leaves nothing behind.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocols/platform/serverless/bugs.hpp"
#include "protocols/platform/serverless/config.hpp"
#include "protocols/platform/serverless/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::serverless {

/// Timer: the init of an instance ends.
struct Initialized {
  std::uint64_t instance = 0;
  SIM_DESCRIBE(Initialized, instance)
};
/// Timer: a handler returns.
struct Returns {
  std::uint64_t instance = 0;
  std::uint64_t request = 0;
  SIM_DESCRIBE(Returns, instance, request)
};
/// Timer: the worker reports.
struct Beat {
  SIM_DESCRIBE(Beat)
};

struct Worker {
  struct Job {
    Run run{};
    sim::Time arrived{};
    sim::Duration waited{};
    SIM_DESCRIBE(Job, run, arrived, waited)
  };
  struct Sandbox {
    Start start{};
    bool ready = false;
    std::vector<Job> running{};
    std::vector<Job> waiting{};  ///< for the init, or in the queue-proxy
    SIM_DESCRIBE(Sandbox, start, ready, running, waiting)
  };

  bool has_proxies = false;  ///< Knative's queue-proxy limits a pod. An environment of Lambda trusts the front end
  Mutant mutant = Mutant::none;
  sim::tcp::Connection link{};  ///< the latest
  bool connected = false;
  std::map<std::uint64_t, Sandbox> sandboxes{};
  SIM_DESCRIBE(Worker, has_proxies, mutant, link, connected, sandboxes)

  void on(sim::Ctx& ctx, const Hello& hello);
  void on(sim::Ctx& ctx, const Start& start);
  void on(sim::Ctx& ctx, const Run& run);
  void on(sim::Ctx& ctx, const Stop& stop);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& end);
  void on(sim::Ctx& ctx, const Initialized& timer);
  void on(sim::Ctx& ctx, const Returns& timer);
  void on(sim::Ctx& ctx, const Beat&);

 private:
  bool current(std::uint64_t number) const { return connected && number == link.number; }
  std::size_t room(const Sandbox& sandbox) const;
  static void admit(sim::Ctx& ctx, Sandbox& sandbox, std::size_t most);
  void end(sim::Ctx& ctx, const Job& job, Status status, sim::Duration ran) const;
  void disconnect(sim::Ctx& ctx);
};

}  // namespace protocols::serverless
