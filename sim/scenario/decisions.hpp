// Decisions: the changes of a run, compared with its scenario and seed. Shrinking and people make them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

/// A change directly after one event of a run. Everything before it stays the same.
struct Intervention {
  enum class Kind : std::uint8_t {
    crash,      ///< nodes crash, and restart when it ends
    partition,  ///< nodes are cut off from all others of their systems and from the clients
    pause,      ///< nodes are paused
    reseed,     ///< all later random choices come from `seed`
  };
  EventId after{};
  Kind kind{};
  std::vector<NodeId> nodes{};  ///< crash, partition, pause; at least one
  Duration lasts{};             ///< for the same; 0: until the end of the run
  std::uint64_t seed = 0;       ///< reseed

  friend bool operator==(const Intervention&, const Intervention&) = default;
};
SIM_DESCRIBE_ENUM(Intervention::Kind, crash, partition, pause, reseed)

/// All changes of a run. A bundle stores them.
struct Decisions {
  std::vector<std::uint32_t> faults{};        ///< omitted faults: indices into the list of faults that the seed planned, in order
  std::vector<Omission> omissions{};          ///< omitted messages and timers, in order
  std::vector<Delay> delays{};                ///< in order
  std::vector<Intervention> interventions{};  ///< in the order of their events
  std::vector<search::Move> moves{};          ///< if there are any, they are the whole run (World::follow)
  bool empty() const { return faults.empty() && omissions.empty() && delays.empty() && interventions.empty() && moves.empty(); }
};

/// As JSON: {"faults": [3], "messages": {"n1": [4, 7]}, "timers": {"c1": [0]}}. If there are delays or interventions, also
/// "delays": {"n1": [[5, "31ms"]]}, and "interventions": [{"after": 1204, "crash": ["n2"], "for": "2s"}, {"after": 1300,
/// "reseed": 9}]. Moves: [{"deliver": "n2", "from": "n1", "what": DIGEST, "clock": "150ms", "choices": [1], "unsynced": true}].
Value to_value(const Decisions& decisions, const Scenario& scenario);
/// Error: the value has another form; `where` is a JSON path that begins with `path`.
Result<Decisions> read_decisions(const Value& value, const Scenario& scenario, const std::string& path);

}  // namespace sim
