// What nodes, clients and services send to each other, and what they tell observers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/check/outcome.hpp"
#include "sim/node/ctx.hpp"

namespace sim::maelstrom {

/// A message of Maelstrom's protocol. It is routed by its receiver alone, so a node can pass a request on in its client's name.
struct Message {
  std::string type;  ///< of its body; empty: it has none
  std::string src;
  std::string body;  ///< JSON
  SIM_DESCRIBE(Message, type, src, body)

  std::string_view shown_as() const { return type.empty() ? "message" : std::string_view(type); }
  std::uint64_t wire_bytes() const { return body.size(); }
};
/// Traces show the members of the body, without its type.
void json_into(std::string& out, const Message& message);

/// A message with this type, and these other members of its body: `"value":3`.
Message message_of(std::string src, std::string type, std::string_view members);

/// Told for each message.
struct Posted {
  NodeId to{};
  Payload message;
  SIM_DESCRIBE(Posted, to, message)
};
/// Sends and tells it.
void post(Ctx& ctx, NodeId to, Message message);

/// Told: a program has written these lines to its stderr.
struct Logged {
  std::vector<std::string> lines;
  SIM_DESCRIBE(Logged, lines)
};

/// Told: the program has done something that is not simulated.
struct Remarked {
  std::string predicate;  ///< "writes files"
  SIM_DESCRIBE(Remarked, predicate)
};

/// Told: a program gets a message of this sender in two parts.
struct Split {
  std::string src;
  SIM_DESCRIBE(Split, src)
};
inline constexpr std::string_view kSplitIsStricter =
    "A pipe allows that, but Maelstrom lets it pass, because it writes short lines whole (--without split-reads)";

/// Told: a line of the history, in Jepsen's form.
struct Op {
  std::int64_t process = 0;
  NodeId server{};
  std::string f{};
  std::string value{};                      ///< JSON
  std::optional<check::Outcome> outcome{};  ///< empty: it is an invocation
  bool final = false;
  std::int64_t code = -1;  ///< of the error that was answered; -1: none was
  std::string error{};     ///< its name
  SIM_DESCRIBE(Op, process, server, f, value, outcome, final, code, error)
};

/// Told: a client will make no more requests.
struct Finished {
  NodeId server{};
  bool complete = false;  ///< its final reads, if it has any, have succeeded
  SIM_DESCRIBE(Finished, server, complete)
};

/// Maelstrom's error codes.
enum ErrorCode : std::uint8_t {
  kTimeout = 0,
  kNotSupported = 10,
  kMalformedRequest = 12,
  kCrash = 13,
  kNoSuchKey = 20,
  kPreconditionFailed = 22
};
/// "key-does-not-exist", or "unknown".
std::string_view error_name(std::int64_t code);
/// Whether an operation with this error has surely not happened.
bool is_definite(std::int64_t code);

/// The claims that nodes and clients check themselves.
inline constexpr std::string_view kKeepsRunning = "keeps-running";
inline constexpr std::string_view kSpeaksTheProtocol = "speaks-the-protocol";
inline constexpr std::string_view kCanBeSimulated = "can-be-simulated";
inline constexpr std::string_view kEchoes = "echoes";

/// The beginning of a text, for a sentence.
std::string clipped(std::string_view text, std::size_t most = 200);

}  // namespace sim::maelstrom
