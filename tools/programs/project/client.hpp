// Client: has one request open at a time, and repeats it with the same msg_id until some node answers it.
//
// It never gives up. If it has waited for the workload's `give_up_after`, that violates `answers-in-time`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"
#include "tools/programs/maelstrom/messages.hpp"
#include "tools/programs/project/controller.hpp"

namespace sim::project {

enum class Load : std::uint8_t { log, store, shards };
SIM_DESCRIBE_ENUM(Load, log, store, shards)

inline constexpr std::string_view kAnswersInTime = "answers-in-time";

/// Timers.
struct Next {
  SIM_DESCRIBE(Next)
};
struct Retry {
  SIM_DESCRIBE(Retry)
};
struct TooLate {
  SIM_DESCRIBE(TooLate)
};

/// Told: a client has begun to propose this value.
struct Proposed {
  std::string value;  ///< JSON
  SIM_DESCRIBE(Proposed, value)
};

/// Sets the timer Next, unless the client has made its last request.
void plan_request(Ctx& ctx, const check::Workload& workload, std::uint64_t made);

struct Client {
  struct Request {
    maelstrom::Message message;
    std::uint32_t key = 0;
    std::string value{};  ///< that it proposes or writes
    SIM_DESCRIBE(Request, message, key, value)
  };

  Load load{};
  check::Workload workload;
  std::uint64_t msg_id = 0;
  std::optional<Request> open{};
  std::optional<NodeId> asked{};                 ///< the node whose refusal counts; empty: it has refused
  std::map<std::string, std::uint64_t> turns{};  ///< by group: the place of the node to ask
  std::map<std::uint32_t, std::string> seen{};   ///< by key: the last value that it knows of, for a cas
  std::uint64_t configuration = 0;
  Owners owners{};  ///< in that configuration; empty: it has heard of none
  SIM_DESCRIBE(Client, load, workload, msg_id, open, asked, turns, seen, configuration, owners)
  using Inbox = Accepts<maelstrom::Message, Next, Retry, TooLate>;

  void start(Ctx& ctx);
  void on(Ctx& ctx, const Next&);
  void on(Ctx& ctx, const Retry&);
  void on(Ctx& ctx, const TooLate&);
  void on(Ctx& ctx, NodeId from, const maelstrom::Message& answer);

  // client.cpp: finding a node that answers
  void ask(Ctx& ctx, bool may_stray);
  void ask_controller(Ctx& ctx) const;
  void take_configuration(const maelstrom::Message& answer);
  void take_refusal(Ctx& ctx, NodeId from, const maelstrom::Message& answer, std::int64_t code);

  // operations.cpp: what it asks, and what the answers mean
  Request begin_proposal(Ctx& ctx) const;
  Request begin_on_key(Ctx& ctx) const;
  /// Returns what was expected if the answer has another form, or an empty text.
  std::string end_proposal(Ctx& ctx, const maelstrom::Message& answer) const;
  std::string end_on_key(Ctx& ctx, const maelstrom::Message& answer, std::optional<std::int64_t> code);
};

}  // namespace sim::project
