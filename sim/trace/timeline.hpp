// Timeline: a whole run as flat arrays, ordered and linked, for viewers and exporters. It shows each event with its cause.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/trace/disk_loss.hpp"
#include "sim/trace/fault_kind.hpp"
#include "sim/trace/record.hpp"

namespace sim {

/// The fate of a message.
enum class MessageFate : std::uint8_t {
  delivered,
  loss,     ///< a link lost it
  cut,      ///< a partition was between the nodes
  omitted,  ///< it was left out by hand or by shrinking
  down,     ///< it arrived at a node that was down
  corrupt,  ///< it arrived with a flipped bit and was dropped
};
SIM_DESCRIBE_ENUM(MessageFate, delivered, loss, cut, omitted, down, corrupt)

/// Whether such a record belongs to the outline of a run: which nodes exist, their roles, and the faults. Where events are left
/// out, the outline is kept, because the other events make no sense without it.
constexpr bool outlines(RecordKind kind) {
  return kind == RecordKind::start || kind == RecordKind::fault || kind == RecordKind::role || kind == RecordKind::spawn ||
         kind == RecordKind::exit;
}

/// A run. Its parts refer to each other by index; kNone means no reference. TimelineBuilder builds it.
struct Timeline {
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};
  static constexpr Time kOpen = Time::max();  ///< the end of things that did not end before the run did

  struct Node {
    std::string name;
    std::string system;
    std::string zone;   ///< empty: none
    std::string epoch;  ///< its protocol's word for an epoch ("term"), or empty
    Time begin{};       ///< the time when the node begins
    Time end = kOpen;   ///< the time when it ends; kOpen: it exists until the run ends
    /// The node whose host it runs on, if it is a further process there. kNone: the host is its own.
    std::uint32_t host = kNone;
    bool has_packets = false;  ///< it runs real programs on sockets. Its timers, and its messages without a label, are Faultline's
    friend bool operator==(const Node&, const Node&) = default;
  };
  /// Event number n is events[n - 1].
  struct Event {
    Time at{};
    std::uint32_t cause = 0;        ///< the number of the event that caused it; 0: the scenario itself
    std::uint32_t node = kNone;     ///< kNone for a fault
    std::uint32_t message = kNone;  ///< for deliver: the message; for fault: index into fault_events
    std::uint16_t type = 0;         ///< index into texts: the type of its message or timer; else ""
    RecordKind kind{};              ///< start, deliver, timer, sync or fault
  };
  /// A message on its way, in the order of sending. A message that a link duplicated is listed twice.
  struct Message {
    Time sent{};              ///< the time of sending; if a clogged link held it: the time when it reached that link
    Time ended{};             ///< when it arrived or was lost
    std::uint32_t cause = 0;  ///< number of the event that sent it
    std::uint32_t event = 0;  ///< number of the event that delivered it; 0: none
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint32_t number = 0;     ///< index among the sender's messages to others, from 0; kNone for a message to itself
    std::uint32_t fault = kNone;  ///< the fault that lost, held or delayed it, if it is known
    std::uint16_t type = 0;
    MessageFate fate{};
    bool again = false;  ///< a duplicate that a link made
    bool late = false;   ///< it took longer than usual, and `fault` is the reason
  };
  /// A fault from its beginning to its end.
  struct Fault {
    std::string kind;  ///< "crash", "partition", ...
    std::string text;  ///< in words, as in reports
    Time begin{};
    Time end{};  ///< equal to `begin` if it has only an immediate effect
    std::uint32_t begin_event = 0;
    std::uint32_t end_event = 0;        ///< 0: it did not end by itself
    std::vector<std::uint32_t> nodes;   ///< the affected nodes; for link faults, one side
    std::vector<std::uint32_t> others;  ///< for link faults: the other side
    bool both_ways = true;
    std::string action{};  ///< as FaultRecord::action
    /// Nothing: a kind of a later release.
    std::optional<FaultKind> type() const { return fault_kind_named(kind); }
    /// Whether it hits only some messages, or one timer.
    bool is_selective() const { return !action.empty(); }
    /// Whether it affects messages between two nodes.
    bool between(std::uint32_t from, std::uint32_t to) const;
    bool hits(std::uint32_t node) const;
  };
  /// A fault begins, strikes or ends.
  struct FaultEvent {
    std::uint32_t event = 0;
    std::uint32_t fault = 0;
    FaultPhase phase{};
    std::string text;  ///< in words, as in reports
  };
  /// A period in which a fault affected one node. Ordered by node, then by beginning.
  struct Ailment {
    Time begin{};
    Time end{};
    std::uint32_t node = 0;
    std::uint32_t fault = 0;
  };
  /// A node has a role from here on. Ordered by node, then by beginning.
  struct Role {
    Time begin{};
    std::uint64_t epoch = 0;
    std::uint32_t event = 0;
    std::uint32_t node = 0;
    std::uint16_t role = 0;  ///< index into texts; 0: none, because the node has crashed
  };
  /// What the `role` line of a trace says besides the role. It holds as long as that role. In the order of events.
  struct RoleDetail {
    std::uint32_t event = 0;
    std::uint32_t node = 0;
    std::string text;  ///< "at ring.c:14"
    std::vector<NodeId> waits_for;
  };
  /// A client's request and its answer, in the order of invocations.
  struct Operation {
    Time begin{};
    Time end{};
    std::uint32_t begin_event = 0;
    std::uint32_t end_event = 0;  ///< 0: never answered
    std::uint32_t node = 0;
    std::uint64_t process = 0;
    std::string function;  ///< "read", "txn", ...
    std::string input;     ///< "key 3", "key 3 = 7"; JSON if it is not an operation of a store
    std::string output;
    std::string outcome;  ///< ok, fail or info (unknown)
    bool found = false;   ///< of a store: a read has found a value, or the comparison of a cas has held
  };
  /// A note or a mark, in their order.
  struct Aside {
    std::uint32_t event = 0;
    std::uint32_t node = 0;
    RecordKind kind{};
    std::string text;
  };
  /// Bytes or a name that the disk of a real server has lost, in the order of events.
  struct Loss {
    std::uint32_t event = 0;
    std::uint32_t node = 0;
    DiskLoss cause{};
    std::string what;
  };
  /// An operation that no order of the history explains, together with others.
  struct Conflict {
    std::uint32_t event = 0;   ///< in which it begins
    std::uint64_t number = 0;  ///< by which the violation's message names it
  };
  /// The result of a claim in the run.
  struct Claim {
    std::string name;
    std::string kind;    ///< always, sometimes, eventually or history
    std::string status;  ///< holds, violated, reached, not-reached, not-judged or undecided
    std::string message;
    Time at{};
    std::uint32_t event = 0;  ///< 0: it does not belong to a single event
    std::string node;         ///< empty: it does not belong to a single node
    // These are of a violation, and traces up to release 0.4.0 lack them.
    std::string summary{};             ///< the message without its quotation of a log. Empty: it has none
    std::vector<std::string> nodes{};  ///< that it is about
    std::vector<Conflict> conflicts{};

    const std::string& headline() const { return summary.empty() ? message : summary; }
  };
  /// What is known of a message that has no event.
  struct LostMessage {
    std::string label;
    std::string value;  ///< JSON, if it was kept
  };
  /// What has led to the violation, as sim/explain tells it.
  struct Story {
    struct Line {
      enum class Kind : std::uint8_t { fault, lost_message, role, operation, message, timer, log };
      Kind kind{};
      std::uint64_t event = 0;  ///< its number in the run
      Time at{};
      std::string node;  ///< empty for a fault
      std::string text;
    };
    std::vector<Line> lines;  ///< in the order of time
    std::string left_out;     ///< "212 messages and 3 faults". Empty: nothing
  };
  /// The share of runs with the violation, if the run continues from this moment with other random choices (`simulate why`).
  struct Risk {
    Time at{};
    std::uint32_t event = 0;  ///< the moment is after this event; 0: before the first
    std::uint32_t percent = 0;
  };
  /// An event at which that risk rose.
  struct Decisive {
    std::uint32_t event = 0;
    std::uint32_t before = 0;  ///< percent
    std::uint32_t after = 0;
    bool calm = false;  ///< it is a fault, and its two figures are of runs in which no other fault follows
    /// "27 % before it, 73 % after it".
    std::string text() const;
  };

  std::string scenario;  ///< name of the scenario
  std::uint64_t seed = 0;
  Time end{};               ///< of the run
  Duration usual_flight{};  ///< the median latency of messages between nodes
  std::string notice;       ///< what every picture of it must say, for example that it is the stored run of a bundle
  Time complete_from{};     ///< before this time, it has only the outline of the run
  /// If events of the run were left out: the number in the run of each of `events`. Otherwise empty.
  std::vector<std::uint32_t> numbers;
  std::vector<Node> nodes;
  std::vector<std::string> texts;  ///< types and roles; 0 is ""
  std::vector<Event> events;
  std::vector<Message> messages;
  std::vector<Fault> faults;
  std::vector<FaultEvent> fault_events;
  std::vector<Ailment> ailments;
  std::vector<Role> roles;
  std::vector<Operation> operations;
  std::vector<Aside> asides;
  std::vector<Claim> claims;
  std::vector<std::string> not_checked;  ///< the caveats of the verdict, a sentence for each
  std::vector<std::string> assumed;
  bool undecided = false;          ///< something that was asked for is among `not_checked`
  std::vector<Risk> risk;          ///< the last entry is the violation itself; empty unless `simulate why` was used
  std::vector<Decisive> decisive;  ///< in the order of events
  /// By node: the indices of its own events, ascending.
  std::vector<std::vector<std::uint32_t>> by_node;
  /// The events that event n caused are effects[effects_begin[n - 1] .. effects_begin[n]). They are numbers, in ascending order.
  std::vector<std::uint32_t> effects_begin;
  std::vector<std::uint32_t> effects;
  /// JSON of the messages and timers of events, if it was kept. The part of event n ends at values_end[n - 1].
  std::string values;
  std::vector<std::uint64_t> values_end;
  std::vector<RoleDetail> role_details{};
  std::vector<Loss> losses{};  ///< each is among `asides` too, in words
  /// Of the packets of real servers, as "POST /orders", by the event that delivers them.
  std::map<std::uint32_t, std::string> labels{};
  /// By sender and Message::number. Only those with a label or a value.
  std::map<std::pair<std::uint32_t, std::uint32_t>, LostMessage> lost_messages{};
  Story story{};  ///< empty until somebody has told it

  const std::string& text(std::uint16_t i) const { return texts[i]; }
  const Event& event(std::uint32_t number) const { return events[number - 1]; }
  /// The number of an event as reports give it. It differs only if events were left out.
  std::uint32_t number_in_run(std::uint32_t number) const { return numbers.empty() || number == 0 ? number : numbers[number - 1]; }
  std::span<const std::uint32_t> effects_of(std::uint32_t number) const;
  /// JSON of the event's message or timer. Empty if there is none, or if it was not kept.
  std::string_view value_of(std::uint32_t number) const;
  /// The same of a message, also of a lost one.
  std::string_view value_of(const Message& message) const;
  /// What a packet of real servers says. Empty: it is another message.
  std::string_view label_of(const Message& message) const;
  /// Its label, or else its type.
  std::string name_of(const Message& message) const;
  /// The reverse of number_in_run(). 0: that event was left out.
  std::uint32_t number_here(std::uint64_t in_run) const;
  /// The number of the last event at or before an instant. 0: there is none.
  std::uint32_t last_until(Time at) const;
  /// The role of a node directly after an event, as an index into `roles`. kNone: none yet.
  std::uint32_t role_at(std::uint32_t node, Time at) const;
  /// "leader, term 3", or "down".
  std::string role_text(const Role& role) const;
  /// The ailments of one node.
  std::span<const Ailment> ailments_of(std::uint32_t node) const;
  /// The roles of one node, in their order.
  std::span<const Role> roles_of(std::uint32_t node) const;
  /// The first violated claim that has an event, or nullptr.
  const Claim* violation() const;
  /// The event at which the risk rose most, or nullptr.
  const Decisive* most_decisive() const;
  /// The height of `risk` after this event, in percent.
  std::uint32_t risk_after(const Decisive& it) const;
  /// Its approximate size in memory, in bytes.
  std::size_t bytes() const;
  /// An event in one line: "n2 gets AppendEntries from n1", "timer ElectionTimeout at n3", "partition n1, n2 | n3, n4, n5".
  std::string describe(std::uint32_t number) const;
  /// The reason why a message was lost, held or late, in one sentence. Empty: it was not.
  std::string explain(const Message& message) const;
};

/// Makes a timeline from a run (World::watch) or from the lines of a trace.
class TimelineBuilder final : public Sink {
 public:
  struct Options {
    bool values = false;  ///< keep the JSON of messages and timers
    Time values_from{};   ///< but not that of earlier events
    /// After this time, keep only the outline, and the ends of the messages and operations that began before.
    Time until = Time::max();
  };
  /// A record as plain data, as in a line of a trace. `record.what` is ignored; the two texts replace it.
  struct Line {
    Record record;
    std::string_view type;
    std::string_view value;
  };
  TimelineBuilder(std::vector<Timeline::Node> nodes, Options options);

  void write(const Record& record) override;
  void write(const Line& line);

  /// A client's operation begins or ends. Callers that know the types of observations report them. `process` is the same as in a
  /// history.
  void begin_operation(std::uint64_t process, NodeId node, EventId event, Time at, std::string function, std::string input);
  void end_operation(std::uint64_t process, EventId event, Time at, std::string outcome, std::string output);
  /// Sets Operation::found. Call it before end_operation().
  void note_found(std::uint64_t process);
  void add_claim(Timeline::Claim claim);
  /// `role` is the record that was written last.
  void add_role_detail(const Record& role, std::string text, std::vector<NodeId> waits_for);

  /// The number of events so far.
  std::size_t events() const { return out_.events.size(); }
  const std::vector<Timeline::Node>& nodes() const { return out_.nodes; }
  /// Orders and links all parts. `end` is the end of the run.
  Timeline finish(Time end) &&;

 private:
  using Sent = std::pair<std::uint32_t, std::uint32_t>;  // a sender and the index of its message
  bool wanted(const Record& record) const;
  std::uint32_t kept_until(EventId event) const;
  std::uint32_t kept_as(EventId event) const;
  Record renumbered(Record record);
  std::uint16_t intern(std::string_view text);
  std::uint16_t type_of(const Payload* what);
  void add(const Record& record, std::uint16_t type);
  void add_node(const Record& record);
  void end_node(const Record& record);
  void add_event(const Record& record, std::uint16_t type);
  void add_message(const Record& record, std::uint16_t type);
  void add_contents(const Record& record, std::string_view type, std::string_view value);
  void add_note(const Record& record);
  void add_fault(const Record& record);
  void add_ailing(const FaultRecord::Ailing& change, const Record& record);
  void blame();
  void order();
  void link();

  Timeline out_;
  Options options_;
  std::vector<bool> plays_;         // by node: whether it has had a role
  std::vector<std::string> names_;  // by node
  std::map<std::string, std::uint16_t, std::less<>> interned_;
  std::map<const PayloadType*, std::uint16_t> types_;
  std::map<std::uint32_t, std::uint32_t> fault_rows_;       // a fault's number -> its row
  std::map<Sent, std::size_t> ailing_;                      // (fault's number, node) -> open ailment
  std::map<std::uint64_t, std::uint32_t> open_operations_;  // process -> row
  std::map<Sent, bool> doubled_;                            // whether the first of the two copies has arrived
  std::map<Sent, Time> held_;                               // the time when a clogged link took it
};

}  // namespace sim
