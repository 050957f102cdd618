// View: read-only access to all nodes at once. Only claims and reports have it; nodes never do.
#pragma once

#include "sim/node/held_back.hpp"
#include "sim/node/node.hpp"

namespace sim {

namespace check {
class Referee;

/// Whether a claim has had anything to judge.
struct Excuses {
  struct Record {
    bool has_judged = false;
    bool has_excused = false;

    void note(bool judges) { (judges ? has_judged : has_excused) = true; }
    bool only_excused() const { return has_excused && !has_judged; }
  };
  Record pairs{};  ///< the answers of Cluster::in_touch() for two nodes
  Record nodes{};  ///< and for a node with itself
  Record own{};    ///< see Cluster::report_excuse()
  const char* why = nullptr;
};
}  // namespace check

/// An event and what caused it, as the simulator itself keeps them: for claims about causes that need not trust any node's word.
struct Happening {
  EventId event{};
  /// The event that sent the message, set the timer, began the sync or restarted the node; none (0): the scenario itself.
  EventId cause{};
  NodeId from{};         ///< of a message its sender, else the node itself
  bool proxied = false;  ///< a proxy has passed the message on in the name of `from`
};

/// What a message from one node to another meets now, apart from faults. Claims about progress must allow for it.
struct Passage {
  bool proxied = false;  ///< a proxy decides whether it arrives, and where
  bool lossy = false;    ///< the link loses or corrupts some messages at all times
  /// The usual time until the receiver has handled it and made the result durable, with the queues of the link and of the receiver.
  Duration takes{};
};

/// The nodes, their disks and the true time.
class View {
 public:
  View() = default;
  virtual ~View() = default;
  /// True virtual time.
  virtual Time now() const = 0;
  /// The state of a node. If the node is down, its state when it crashed.
  virtual const AnyNode& node(NodeId id) const = 0;
  virtual const Disk& disk(NodeId id) const = 0;
  /// Whether the node has started and has not crashed since. A paused node is up.
  virtual bool up(NodeId id) const = 0;
  /// When it last started or went down: since then it has been up, or down.
  virtual Time since(NodeId id) const = 0;
  /// Whether two nodes can work together. Both must run, no active fault may affect them, and messages must pass both ways as
  /// usual. A link that always loses 5 % of them or more does not count.
  virtual bool in_touch(NodeId a, NodeId b) const = 0;
  /// How many times the node was restarted.
  virtual std::uint32_t incarnation(NodeId id) const = 0;
  virtual const Directory& directory() const = 0;
  /// Whether the node has ended for good.
  virtual bool gone(NodeId) const { return false; }
  /// The core time that a process has used on its host.
  virtual CpuUse cpu_use(NodeId) const { return {}; }
  /// What the host of a node has used.
  virtual host::Usage usage(NodeId) const { return {}; }
  /// The values that the node of the last event told observers at that event (ctx.tell), in order.
  virtual std::span<const Payload> told() const { return {}; }
  /// The last event.
  virtual Happening happening() const { return {}; }
  /// What the clock of a node's host shows now.
  virtual Time clock(NodeId) const { return now(); }
  /// The same as if nobody had ever set it: Ctx::steady_now().
  virtual Time steady_clock(NodeId) const { return now(); }
  /// The way from the first node to the second.
  virtual Passage passage(NodeId, NodeId) const { return {}; }
  /// How long an event that comes now waits at a node whose events take time, its own handling included.
  virtual Duration queueing_delay(NodeId) const { return {}; }
  /// What the network and the disks have held back between two times.
  virtual HeldBack held_back(Time, Time) const { return {}; }
  /// The same for the nodes of one group of the directory.
  virtual HeldBack held_back_in(std::uint32_t /*group*/, Time from, Time until) const { return held_back(from, until); }
  /// Whether it is possible for two nodes to work together, however slowly. Both run, their disks take writes, and some messages
  /// pass both ways. Outside a core, which leaves nodes broken on purpose, any fault makes it impossible.
  virtual bool connected(NodeId a, NodeId b) const { return in_touch(a, b); }
  /// The same as now(), for a message or for the engine's own bounds. A search of all states has no time, and leaves out a claim
  /// that reads now().
  virtual Time timestamp() const { return now(); }

 protected:
  View(const View&) = default;
  View& operator=(const View&) = default;
};

/// The facts of a View about one node, looked up once for all claims. Valid until the next event.
struct Sight {
  NodeId id;
  const AnyNode* node;
  const Disk* disk;
  std::uint32_t incarnation;
  bool up;
  check::Referee* referee = nullptr;  ///< of the claim about time that is asked; nullptr: its usual bounds are exact
  bool exhaustive = false;            ///< see Cluster::exhaustive()
  check::Excuses* excuses = nullptr;  ///< of the claim that is asked
};

}  // namespace sim
