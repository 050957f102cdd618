// What `replay --until` does with a node. It works on a copy, so the run stays as it is.
#pragma once

#include "tools/host/os/programs.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

struct InspectedNode {
  PersistentState state{};
  DiskCondition disk{};
  bool is_up = false;
  guest::Moment now{};
  std::vector<std::string> environment{};
  std::shared_ptr<const cli::Secrets> secrets{};
};

/// Copies its log and its files into a new folder, and then does what is `wanted`. Returns why it could not, or nothing.
std::string inspect(InspectedNode node, const cli::NodeInspection& wanted, const std::string& folder);

}  // namespace sim::servers
