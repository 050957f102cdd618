// Troubles: what is wrong with a container, as its user would see it in `docker ps`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocols/platform/container/claims.hpp"

namespace protocols::container {

enum class Trouble : std::uint8_t { none, not_started, out_of_memory, dead, crash_loop, unhealthy };
SIM_DESCRIBE_ENUM(Trouble, none, not_started, out_of_memory, dead, crash_loop, unhealthy)

/// `now` is by the host's steady clock. A container that its user has stopped or removed has none.
Trouble trouble_of(const Daemon& daemon, const Container& c, Time now);
/// The rest of a sentence that begins with the container's name.
std::string trouble_text(const Daemon& daemon, const Container& c, Trouble trouble);

Violation services_stay_up(const Hosts& hosts, NodeId changed);

/// The measure `services`, which `drill` reads.
class Outages {
 public:
  void operator()(const Hosts& hosts, NodeId changed);
  sim::Value value(const Hosts& hosts) const;

 private:
  struct Record {
    std::optional<Time> ready_from;  // of its earliest running container; it may lie ahead
    bool began = false;              // time counts from when it was first ready, or first ended
    bool was_ready = false;
    std::string lacks;  // at its last exit; the daemon forgets it in a reboot
    Duration down{};
    std::int64_t restarts = 0;
    std::int64_t forced_stops = 0;
  };

  void advance(Time now);
  void look_at_containers(const Hosts& hosts);

  std::map<std::string, Record> records_;  // by service
  Time until_{};
};

}  // namespace protocols::container
