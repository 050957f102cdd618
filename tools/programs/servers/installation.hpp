// Installation: what the setting `reuse` runs once for all seeds of a command, and the disk that this leaves.
//
// The node runs alone, under a seed that follows from its name. So the disk is a function of the Recipe, and it depends on nothing
// that another node has done or should remember. Every run loads the disk, also the run that has caused it to be made. It is a
// memfd, which ends with this process.
#pragma once

#include "tools/host/os/program_context.hpp"
#include "tools/programs/guest/orders.hpp"
#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/servers/config.hpp"

namespace sim::servers {

/// The listeners that make a server ready, as in the settings with these names.
struct ReadyPorts {
  std::uint16_t port = 0;
  std::vector<std::string> published{};
  SIM_DESCRIBE(ReadyPorts, port, published)

  bool include(kernel::Endpoint listener) const;
  bool include_any(const std::vector<kernel::Endpoint>& listeners) const;
};

struct Recipe {
  guest::order::Boot boot{};
  std::uint32_t cpu_seconds = 0;
  std::optional<guest::Order> setup{};
  std::optional<guest::Order> server{};  ///< this and the rest: only for a first start
  std::optional<guest::Order> healthcheck{};
  guest::Order stop{};
  ReadyPorts ports{};
  SIM_DESCRIBE(Recipe, boot, cpu_seconds, setup, server, healthcheck, stop, ports)
};

struct Installation {
  guest::Fd snapshot{};
  std::uint64_t recipe_digest = 0;
  /// A run waits for these in place of the work, so that other nodes meet the server as late as they would without `reuse`.
  Duration setup_takes{};
  Duration first_start_takes{};  ///< beyond the time of a second start
  std::vector<std::string> log{};
  std::vector<std::string> remarks{};
  std::vector<guest::event::Missing> missing{};
};

/// The first call with a recipe carries it out, and other threads wait for that. nullptr: it leaves no disk that runs can reuse,
/// and stderr has the reason. Scenarios share this cache: a recipe has all that its disk depends on, also the values of variables.
const Installation* installation_of(const Recipe& recipe, const std::shared_ptr<ProgramContext>& context);

}  // namespace sim::servers
