// The course project: a student's program, which grows from an election to a sharded store. docs/labs/project.md has its messages.
//
// Nothing here looks into the program, or at what the messages between its nodes mean. It is judged by what it answers, by how much
// it sends and by how much it saves. Beside each node sits a monitor: a client that asks `status` after each message of a peer.
// That is when a leader is elected and an entry is committed, so it misses nothing of an event loop, and adds no event to a run.
//
// A program with threads may answer before it has handled that message, out of order, or never. With `status_within`, the monitor
// therefore also asks when a node without a leader has sent something, and when it has had no answer for a while. The labs' first
// edition lacks that setting.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/node/node.hpp"
#include "tools/programs/maelstrom/program.hpp"

namespace sim::project {

using maelstrom::Message;

struct Config {
  std::uint32_t messages_per_second = 150;
  std::uint32_t messages_per_request = 10;
  std::uint32_t bytes_per_message = 10'000;
  std::uint32_t disk_bytes = 1'000'000;
  std::vector<std::string> groups{};
  Ratio preemption{};
  Duration status_within{};
  SIM_DESCRIBE(Config, messages_per_second, messages_per_request, bytes_per_message, disk_bytes, groups, preemption, status_within)

  bool monitors_threads() const { return status_within > Duration{}; }
  std::string wrong(std::size_t nodes) const;
  std::vector<std::string> dependencies() const;
};

/// The same for a group whose monitors also ask for the committed entries.
struct LogConfig : Config {};

/// Told: a node has named the leader of a term.
struct Named {
  std::uint64_t term = 0;
  std::string leader;
  std::string trigger{};  ///< if it names itself: the message of a peer after which it was asked. Empty: unknown
  SIM_DESCRIBE(Named, term, leader, trigger)
};

/// A further line for the message of a violation, or nothing if the trigger is unknown.
std::string how_elected(const std::string& leader, const std::string& trigger);

/// Told: a node has shown a committed entry, or a client was told its index.
struct Committed {
  std::uint64_t index = 0;
  std::string value;  ///< JSON
  SIM_DESCRIBE(Committed, index, value)
};

/// Told: a node has got a message.
struct Received {
  NodeId from{};
  SIM_DESCRIBE(Received, from)
};

/// The monitor's timer: it has had no answer for half of `status_within`.
struct MonitorAsks {
  SIM_DESCRIBE(MonitorAsks)
};

inline constexpr std::string_view kNoDeadlock = "no-deadlock";
inline constexpr std::string_view kElectedByMajority = "elected-by-majority";
inline constexpr std::string_view kSmallDisk = "small-disk";

class Node {
 public:
  explicit Node(const Config& given);
  explicit Node(const LogConfig& given);

  using Inbox = Accepts<Message, maelstrom::Wake, MonitorAsks>;
  void start(Ctx& ctx);
  void on(Ctx& ctx, NodeId from, const Message& message);
  void on(Ctx& ctx, const maelstrom::Wake&);
  void on(Ctx& ctx, const MonitorAsks&);

  // What it has last told its monitor.
  std::uint64_t term = 0;
  std::string leader;  ///< empty: it knows none
  bool leads = false;
  std::uint64_t committed = 0;

  /// A `status` that is not answered yet.
  struct Question {
    std::string after;       ///< the peer whose message it followed; empty: none
    std::uint64_t from = 0;  ///< the first index that it asks for
    std::string trigger{};   ///< `last_message` when it was asked
    bool overtaken = false;  ///< another one has been answered meanwhile, perhaps from a newer state
    SIM_DESCRIBE(Question, after, from, trigger, overtaken)
  };
  std::uint64_t asked = 0;
  std::map<std::uint64_t, Question> questions;  ///< by msg_id
  std::map<std::string, std::uint64_t> heard;   ///< by peer: this node's highest term after one of its messages
  std::string last_message;                     ///< of a peer, in words
  std::optional<Time> silent_since;             ///< the time of the first question after its last answer
  std::uint32_t silent_periods = 0;             ///< how often MonitorAsks has fired since its last answer
  std::uint64_t posted_when_asked = 0;          ///< Program::posted() at the last question

  maelstrom::Program program;
  Config config;
  bool shows_log = false;
  SIM_DESCRIBE(Node, term, leader, leads, committed, asked, questions, heard, last_message, silent_since, silent_periods,
               posted_when_asked, program, config, shows_log)

 private:
  Message next_question(const Ctx& ctx, const std::string& after);
  void ask(Ctx& ctx);
  bool may_have_won() const;
  void after_step(Ctx& ctx, const std::vector<maelstrom::Local>& answers);
  void take_status(Ctx& ctx, const Message& answer);
  Question close_question(Ctx& ctx, std::uint64_t id);
  void take_view(Ctx& ctx, const Question& question, Named view);
  void take_entries(Ctx& ctx, std::uint64_t from, std::string_view list);
  void expect_majority(Ctx& ctx, const std::string& trigger) const;
};

}  // namespace sim::project
