// Vocabulary: the messages, timers and roles that the faults of a scenario can name.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::reading {

struct Vocabulary {
  std::vector<check::InboxEntry> messages{};
  std::vector<check::InboxEntry> timers{};
  std::vector<check::InboxEntry> roles{};  ///< only their names count
};

/// That of the scenario's systems, of the protocols that they start, and of its clients. An entry that names itself stands for
/// names that only a run can tell.
Vocabulary vocabulary_of(const Scenario& scenario);

}  // namespace sim::reading
