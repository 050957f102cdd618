// Client: makes the requests of one of Maelstrom's workloads, one at a time, always to the same node. It never repeats one.
//
// Workloads that converge stop when faults stop, and end with final reads: 10 s later, or after two thirds of a shorter quiet time.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/schedule.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"
#include "tools/programs/maelstrom/messages.hpp"

namespace sim::maelstrom {

enum class Load : std::uint8_t {
  lin_kv,
  echo,
  unique_ids,
  broadcast,
  g_set,
  g_counter,
  pn_counter,
  kafka,
  txn_list_append,
  txn_rw_register
};
SIM_DESCRIBE_ENUM(Load, lin_kv, echo, unique_ids, broadcast, g_set, g_counter, pn_counter, kafka, txn_list_append, txn_rw_register)

constexpr bool converges(Load load) { return load >= Load::broadcast && load <= Load::kafka; }
inline constexpr Duration kRecovery = 10_s;
/// The quiet time that the final reads need.
inline constexpr Duration kConvergence = 15_s;
/// The same for clients of kafka that catch up: they poll for up to 10 s.
inline constexpr Duration kCatchingUp = 21_s;

/// Timers.
struct Next {
  SIM_DESCRIBE(Next)
};
struct FinalRead {
  SIM_DESCRIBE(FinalRead)
};
struct Timeout {
  SIM_DESCRIBE(Timeout)
};
/// A client that nothing has stopped finishes then, so that its operations are judged.
struct RunEnds {
  SIM_DESCRIBE(RunEnds)
};

/// From one client of kafka to another: by key, the last offset that it was given for a send.
struct LogEnds {
  std::string target;  ///< as in Workload
  std::map<std::string, std::int64_t> offsets;
  SIM_DESCRIBE(LogEnds, target, offsets)
};

struct Client {
  /// A message that a client wants to send.
  struct Request {
    std::string type;
    std::string members{};
  };
  /// The key that a slot has now, and how often this client has written it.
  struct Slot {
    std::uint64_t key = 0;
    std::uint64_t writes = 0;
    SIM_DESCRIBE(Slot, key, writes)
  };

  Load load{};
  check::Workload workload;
  check::Schedule schedule{};
  NodeId server{};
  std::int64_t process = 0;
  Time born{};
  Time due{};  ///< of the next operation
  std::uint64_t operations = 0;
  std::uint64_t msg_id = 0;
  bool final = false;
  std::optional<Op> open{};
  std::string asked{};  ///< the type of the open request
  std::map<std::uint64_t, Slot> slots{};
  std::map<std::string, std::int64_t> offsets{};  ///< kafka: the assigned keys as JSON, and where to poll each
  std::string polled{};                           ///< kafka: the result of a poll that is being committed
  std::vector<std::uint64_t> unread{};            ///< kafka: keys that the final polls have not reached
  std::uint32_t empty_polls = 0;                  ///< kafka: one more than the empty final polls in a row; 0 before the first
  std::map<std::string, std::int64_t> ends{};     ///< kafka, if it catches up: as in LogEnds, of all sends that it knows
  SIM_DESCRIBE(Client, load, workload, schedule, server, process, born, due, operations, msg_id, final, open, asked, slots, offsets,
               polled, unread, empty_polls, ends)
  using Inbox = Accepts<Message, Next, FinalRead, Timeout, RunEnds, check::Schedule, LogEnds>;

  void start(Ctx& ctx);
  void on(Ctx&, const check::Schedule& given) { schedule = given; }
  void on(Ctx& ctx, const Next&);
  void on(Ctx& ctx, const FinalRead&);
  void on(Ctx& ctx, const Timeout&);
  void on(Ctx& ctx, const RunEnds&) const { ctx.tell(Finished{server, true}); }
  void on(Ctx& ctx, NodeId from, const Message& reply);
  void on(Ctx& ctx, NodeId from, const LogEnds& theirs);

  // client.cpp
  void plan(Ctx& ctx);
  void invoke(Ctx& ctx, std::string f, std::string value, const Request& request);
  void ask(Ctx& ctx, const Request& request);
  void complete(Ctx& ctx, check::Outcome outcome, std::string value, std::int64_t code = -1);
  void malformed(Ctx& ctx, const Message& reply, std::string_view expected) const;
  Time deadline() const;

  // workloads.cpp
  void begin_operation(Ctx& ctx);
  void take_answer(Ctx& ctx, const Message& reply);
  std::uint64_t draw_slot(Ctx& ctx) const;
  std::uint64_t key_in(const Ctx& ctx, std::uint64_t slot) const;
  std::optional<std::uint64_t> fresh_value(const Ctx& ctx, std::uint64_t slot);

  // kafka.cpp
  void begin_log_operation(Ctx& ctx);
  void begin_final_polls(Ctx& ctx);
  /// Whether it consumes as Maelstrom's clients do. A `retry_after` of its own asks for that, and is the longest pause between two
  /// final polls.
  bool catches_up() const { return load == Load::kafka && workload.retry_after != check::Workload{}.retry_after; }
  void share_ends(Ctx& ctx) const;
  void catch_up(Ctx& ctx);
  void after_catching_up(Ctx& ctx, const Op& last);
  void take_log_answer(Ctx& ctx, const Message& reply);
  void take_poll(Ctx& ctx, const Message& reply);
};

/// A client's index among all clients, and their number.
std::uint64_t index_of_client(const Ctx& ctx);
inline std::uint64_t count_of_clients(const Ctx& ctx) { return ctx.peers().size(); }

}  // namespace sim::maelstrom
