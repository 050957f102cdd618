// A client of a transactional store. It runs one transaction after the other and reports the results for the history.
//
// It reads rows one after the other at a server near it, all at the snapshot of the first read. Then it sends the commit to the
// leader. An aborted transaction is run again, up to five times in all, because an abort promises that nothing happened. If a
// read is not answered, or not served, the transaction starts again at another server. An unanswered commit goes to another
// server with the same number. After `give_up_after` its outcome is unknown, and the client continues as a new process.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/parts/clients/closed_loop.hpp"
#include "protocols/parts/transactions/messages.hpp"
#include "protocols/parts/transactions/operations.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::transactions {

using clients::Begin;
using clients::Next;
using clients::Retry;

enum class Phase : std::uint8_t { idle, reading, committing };
SIM_DESCRIBE_ENUM(Phase, idle, reading, committing)

struct Client {
  static constexpr bool kReplays = true;
  Client(const sim::check::Workload& workload, Does does);

  clients::ClosedLoop loop;
  Does does{};
  Phase phase{};
  Operation operation;
  std::optional<std::uint64_t> snapshot;  ///< the snapshot of the attempt, once a server has chosen it
  Rows known;                             ///< rows that the attempt has read
  Effect effect;                          ///< committing: the effect of the operation
  clients::Asked asked;                   ///< committing
  std::uint32_t attempts = 0;             ///< started for this operation, up to an abort
  std::uint64_t writes = 0;               ///< since it changed to fresh keys
  std::uint32_t first_key = 0;
  SIM_DESCRIBE(Client, loop, does, phase, operation, snapshot, known, effect, asked, attempts, writes, first_key)

  using Inbox = sim::Accepts<ReadReply, CommitReply, Begin, Next, Retry>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Begin&);
  void on(sim::Ctx& ctx, sim::NodeId from, const ReadReply& reply);
  void on(sim::Ctx& ctx, sim::NodeId from, const CommitReply& reply);
  void on(sim::Ctx& ctx, const Next&);
  void on(sim::Ctx& ctx, const Retry&);

 private:
  void attempt(sim::Ctx& ctx);
  void read_next(sim::Ctx& ctx);
  void read_elsewhere(sim::Ctx& ctx);
  void commit(sim::Ctx& ctx);
  void ask_leader(sim::Ctx& ctx);
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome);
};

}  // namespace protocols::transactions
