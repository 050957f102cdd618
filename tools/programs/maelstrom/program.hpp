// Program: a process that speaks Maelstrom's protocol, as a part of a node. Its lines on stdout become messages, its sleeps a
// timer, and its stderr stands where a node's state would.
//
// It gets `init` and `topology` in its start, and not through the network. So no fault and no shrinking can take them away.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/node/node.hpp"
#include "tools/programs/maelstrom/journal.hpp"
#include "tools/programs/maelstrom/messages.hpp"

namespace sim::verdicts {
class ErrorFinder;
struct Failure;
}  // namespace sim::verdicts

namespace sim::maelstrom {

/// Which neighbours the message `topology` gives to each node.
enum class Topology : std::uint8_t { none, grid, line, tree2, tree3, tree4, total };
SIM_DESCRIBE_ENUM(Topology, none, grid, line, tree2, tree3, tree4, total)
/// The neighbours of one of `count` nodes, by their indices.
std::vector<std::size_t> neighbours_in(Topology topology, std::size_t node, std::size_t count);

/// The time for the answers to `init` and `topology`.
inline constexpr Duration kSetupTime = 10_s;
/// What Maelstrom allows for `topology` alone: it is a request of a client.
inline constexpr Duration kTopologyTime = 5_s;

struct Config {
  std::string bin{};  ///< empty, as no scenario may leave it: the first program that is allowed
  std::vector<std::string> args{};
  std::vector<std::string> env{};
  Topology topology = Topology::none;
  std::vector<std::string> talks_to{"services"};
  Ratio availability{};
  std::uint32_t cpu_seconds = 5;
  std::uint32_t most_messages = 50'000;
  bool real_time = false;
  bool exact_messages = true;
  Duration stagger = 4_ms;
  Duration call_takes{100};
  bool diagnostics = false;
  Ratio preemption = Ratio::percent(10);
  Ratio split_reads = Ratio::percent(2);
  Ratio joined_reads = Ratio::percent(5);
  bool complete_final_reads = true;
  std::string initial{};
  bool each_function_succeeds = true;
  bool exact_elements = true;
  Duration topology_within = kTopologyTime;
  bool own_files = false;
  SIM_DESCRIBE(Config, bin, args, env, topology, talks_to, availability, cpu_seconds, most_messages, real_time, exact_messages,
               stagger, call_takes, diagnostics, preemption, split_reads, joined_reads, complete_final_reads, initial,
               each_function_succeeds, exact_elements, topology_within, own_files)

  std::string wrong() const;
  std::vector<std::string> programs() const { return {bin}; }
  guest::Command command() const;
};

/// For a lab about a protocol, and not about reading pipes or sharing state: nodes start at once, get whole lines, are never
/// preempted, and may send further members.
inline Config forgiving(Config config) {
  config.exact_messages = false;
  config.stagger = config.call_takes = config.topology_within = {};
  config.preemption = config.split_reads = config.joined_reads = {};
  return config;
}

/// The timer of a program.
struct Wake {
  SIM_DESCRIBE(Wake)
};

/// What a program has sent to "disk".
struct Saved {
  std::string value;  ///< JSON
  SIM_DESCRIBE(Saved, value)
};

/// A message to a name that the owner of the program answers itself.
struct Local {
  std::string dest;
  Message message;
};

class Program {
 public:
  Program() = default;
  /// `locals`: names that it may send to besides nodes.
  explicit Program(Config config, std::vector<std::string> locals = {}) : config_(std::move(config)), locals_(std::move(locals)) {}

  std::vector<Local> start(Ctx& ctx);
  /// The same, and `init` has these further members: `"limit":3`.
  std::vector<Local> start_with(Ctx& ctx, std::string_view members);
  std::vector<Local> deliver(Ctx& ctx, const Message& message);
  /// Two messages in one step, which costs little more than one.
  std::vector<Local> deliver_both(Ctx& ctx, const Message& first, const Message& second);
  std::vector<Local> wake(Ctx& ctx);
  /// The same as deliver(), but a request waits until the program has answered `init` and `topology`.
  std::vector<Local> request(Ctx& ctx, const Message& message);
  /// Ends the run with a sentence about this node, and its last lines.
  void fail(Ctx& ctx, std::string_view claim, const std::string& predicate);

  const Config& config() const { return config_; }
  bool ready() const { return setup_.empty() && journal_.begun(); }
  const std::vector<std::string>& log() const { return log_; }
  /// The number of messages that it has sent through the network.
  std::uint64_t posted() const { return posted_; }

  static constexpr std::string_view type_name() { return "Program"; }
  static constexpr std::string_view field_list() { return "stderr"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(log_);
  }
  friend bool operator==(const Program& a, const Program& b) {
    return a.journal_ == b.journal_ && a.held_ == b.held_ && a.unsent_ == b.unsent_;
  }
  friend void hash_into(Digest& d, const Program& program) {
    d.add(program.journal_.digest(), program.held_.size() + program.unsent_.size());
  }

 private:
  /// With Config::stagger, it is not running at once. Then messages wait until it has dealt with `init`.
  enum class Phase : std::uint8_t { unborn, starting, running };

  std::size_t hold_back(Ctx& ctx, const Message& message, std::size_t bytes);
  void set_wake(Ctx& ctx) const;
  std::string refusal_of(const Ctx& ctx, std::string_view line, const std::string& dest, const Message& message) const;
  std::vector<Local> feed(Ctx& ctx, std::string input);
  std::string line_of(const Ctx& ctx, const Message& message);
  void keep_log(Ctx& ctx, std::vector<std::string> lines);
  verdicts::Failure failure(const Ctx& ctx, std::string_view claim, const std::string& predicate) const;
  void fail_by_exit(Ctx& ctx, const guest::Step& step);
  void take_line(Ctx& ctx, const std::string& line, std::vector<Local>& locals, std::string& input);
  void take_setup_reply(Ctx& ctx, const Message& reply, std::string& input);
  std::optional<NodeId> node_named(const Ctx& ctx, const std::string& name) const;

  Config config_;
  std::vector<std::string> locals_;
  Journal journal_;
  std::vector<std::string> log_;                         // its last lines
  std::shared_ptr<const verdicts::ErrorFinder> errors_;  // nullptr: it has logged nothing
  std::string last_sent_;
  std::vector<Message> setup_;  // not answered yet; it has got the first
  std::vector<Message> held_;
  Phase phase_ = Phase::running;
  std::string unsent_;  // input that has not reached the pipe
  Time unsent_due_{};
  bool amid_line_ = false;    // the pipe has got only a part of its last one
  std::optional<Time> wake_;  // as its last step has asked
  Time setup_due_{};
  std::uint64_t lines_in_ = 0;
  std::uint64_t posted_ = 0;
  std::int64_t second_ = 0;
  std::uint64_t sent_ = 0;  // in that second
  bool failed_ = false;
};

/// The node of the protocol `maelstrom`.
class Node : public Program {
 public:
  explicit Node(const Config& config) : Program(config) {}
  using Inbox = Accepts<Message, Wake>;
  void start(Ctx& ctx) { Program::start(ctx); }
  void on(Ctx& ctx, NodeId from, const Message& message);
  void on(Ctx& ctx, const Wake&) { wake(ctx); }
  friend void hash_into(Digest& d, const Node& node) { hash_into(d, static_cast<const Program&>(node)); }
};

}  // namespace sim::maelstrom
