// Editor: a client that makes the edits and reads of a scenario's "steps", each at one replica. Random edits come from the
// replicas' own users (user.hpp).
//
// It sends each request once. An edit is not idempotent, and another replica could not tell a repetition from a new one.
#pragma once

#include <cstdint>

#include "protocols/eventual/crdt/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::crdt {

/// Timer: the next step is due.
struct NextStep {
  SIM_DESCRIBE(NextStep)
};
/// Timer: the replica has not answered.
struct GiveUp {
  SIM_DESCRIBE(GiveUp)
};

struct Editor {
  static constexpr bool kSendsOnce = true;
  explicit Editor(sim::check::Workload given) : workload(std::move(given)) {}

  sim::check::Workload workload;
  std::uint64_t request = 0;  ///< the number of the latest one; they rise, also over restarts
  std::uint64_t process = 0;  ///< in the history
  bool waits = false;
  SIM_DESCRIBE(Editor, workload, request, process, waits)

  using Inbox = sim::Accepts<Reply, NextStep, GiveUp>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const NextStep&);
  void on(sim::Ctx& ctx, const GiveUp&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Reply& reply);

 private:
  void arm_next(sim::Ctx& ctx) const;
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, const std::string& result);
};

/// The editor of one of the types in types/.
template <class T>
struct EditorOf : Editor {
  using Editor::Editor;
  static void step_grammar(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);
};

}  // namespace protocols::crdt
