// Your supervisor. It starts its children, and so far does nothing when one ends.
#pragma once

#include <map>

#include "children.hpp"

struct Supervisor {
  Plan plan;
  std::map<sim::NodeId, std::size_t> running;  // the process of each child that runs, and the child's number
  SIM_DESCRIBE(Supervisor, plan, running)      // list every field here
  using Inbox = sim::Accepts<sim::Exited>;
  explicit Supervisor(Plan its_plan) : plan(std::move(its_plan)) {}

  void start(sim::Ctx& ctx) {
    for (std::size_t child = 0; child < plan.children.size(); ++child) running[start_child(ctx, plan, child)] = child;
  }

  // A child has ended. `end.code` is 0 unless it has failed or was killed.
  void on([[maybe_unused]] sim::Ctx& ctx, sim::NodeId process, [[maybe_unused]] const sim::Exited& end) { running.erase(process); }
};
