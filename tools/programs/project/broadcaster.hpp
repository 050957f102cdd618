// Broadcaster: a client that proposes each value once to all nodes, and does not wait for answers.
//
// A leader that is cut off goes on getting its values. So old leaders have long logs, which they do not get from clients that wait.
#pragma once

#include <cstdint>

#include "sim/check/workload.hpp"
#include "tools/programs/project/client.hpp"

namespace sim::project {

struct Broadcaster {
  check::Workload workload;
  std::uint64_t msg_id = 0;
  SIM_DESCRIBE(Broadcaster, workload, msg_id)
  using Inbox = Accepts<maelstrom::Message, Next>;

  void start(Ctx& ctx) const { plan_request(ctx, workload, msg_id); }
  void on(Ctx& ctx, const Next&);
  void on(Ctx& ctx, NodeId from, const maelstrom::Message& answer) const;
};

}  // namespace sim::project
