// The operations of a run's clients, each with its beginning and its end, and the time that they need. For claims about progress.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/outcome.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

struct ClientRequest {
  NodeId client{};
  Time began{};
  Time ended{};                             ///< of an open request, now; of one whose client has crashed, its beginning
  std::optional<check::Outcome> outcome{};  ///< empty: it has not ended
  EventId event{};                          ///< in which it ended, or else began
  bool is_read = false;

  bool succeeded() const { return outcome == check::Outcome::ok; }
};

/// In the order of their beginnings.
std::vector<ClientRequest> client_requests(const World& world);
/// How many of them have not ended, and their clients still wait for.
std::uint64_t requests_in_flight(const World& world);

/// For a group that never waits long enough. It repeats the seed without faults and with clients that wait, and returns
/// the time of the fastest answer. Empty: they get none then either, or they get one within the time for which they do wait.
std::optional<Duration> time_if_clients_wait(const Scenario& scenario, std::uint64_t seed, std::size_t group);

}  // namespace sim
