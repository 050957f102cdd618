// What the author of an actor uses. An actor is a described value with an Inbox, and a handler for each message in it:
//
//   struct Counter {
//     std::int64_t count = 0;
//     SIM_DESCRIBE(Counter, count)
//     using Inbox = sim::Accepts<Add, Get>;
//     void on(Self&, const Add&) { ++count; }
//     void on(Self& self, const Get&) { self.reply(Count{count}); }
//   };
//
// `void start(Self&)` and `void stopped(Self&)` are optional. Both also run when the actor is restarted. An entity that persists
// has `using Events = sim::Accepts<...>`, and `void apply(const Event&)` for each.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/compute/actors/config.hpp"

namespace protocols::actors {

struct Node;

/// When a child is restarted, in Erlang's terms: never, only if it failed, or however it ended.
enum class Restart : std::uint8_t { temporary, transient, permanent };
SIM_DESCRIBE_ENUM(Restart, temporary, transient, permanent)

struct Options {
  std::string_view name{};  ///< for named() and the trace; one living actor of a node can have it
  Restart restart = Restart::temporary;
  std::optional<std::uint32_t> mailbox{};  ///< its capacity; 0: no bound. Default: the setting
};

/// How an actor treats its children. With more than `intensity` restarts in `period`, it stops them and ends.
struct Supervision {
  Strategy strategy = Strategy::one_for_one;
  std::uint32_t intensity = 1;
  Duration period = 5_s;
  SIM_DESCRIBE(Supervision, strategy, intensity, period)
};

/// The actor that has this name on that node when a message arrives.
inline Ref named(NodeId node, std::string_view name) { return {node, Ref::kNamed, sim::digest_of_text(name)}; }

/// The entity of that type and id, wherever it is. The first message starts it.
template <class E>
Ref entity(std::uint64_t id) {
  return {NodeId{}, Ref::kEntity | static_cast<std::uint32_t>(sim::digest_of_text(E::type_name()) >> 34U), id};
}

/// All that an actor can do while it handles one message. A call that makes no sense violates `library-used-rightly`.
class Self {
 public:
  Self(Node& node, sim::Ctx& ctx, std::uint32_t slot, const Letter* letter)
      : node_(node), ctx_(ctx), slot_(slot), letter_(letter) {}

  Ref ref() const;
  Ref parent() const;
  /// Where a reply goes. It may be kept, to reply later.
  Ref sender() const;
  /// For clocks, random choices, peers and marks.
  sim::Ctx& ctx() const { return ctx_; }
  const Config& config() const;

  /// At most once, and after this actor's earlier messages to that address.
  template <class M>
  void send(Ref to, M message) {
    post(to, ctx_.share(std::move(message)), 0);
  }
  template <class M>
  void reply(M message) {
    send(sender(), std::move(message));
  }
  /// Either the first reply arrives or TimedOut, never both. Returns the number of the ask.
  template <class M>
  std::uint64_t ask(Ref to, M message, Duration timeout) {
    const std::uint64_t number = open_ask(timeout);
    post(to, ctx_.share(std::move(message)), number);
    return number;
  }
  /// The number of the ask that this message answers; 0: none.
  std::uint64_t answered() const { return letter_ != nullptr && letter_->kind == Kind::answer ? letter_->ask : 0; }
  /// A message to itself. A restart cancels it.
  template <class M>
  void after(Duration delay, M message) {
    alarm(delay, ctx_.share(std::move(message)));
  }
  /// It is busy, and takes no message for this time. Other actors go on.
  void pause(Duration time);

  /// A child. Children start in the order of these calls, before any further message is handled. They end with their parent.
  template <class A>
  Ref spawn(A actor, const Options& options = {}) {
    return add_child(Behaviour::of(std::move(actor)), options);
  }
  /// This value handles the next message. A restart goes back to the value that was spawned.
  template <class A>
  void become(A actor) {
    next_ = Behaviour::of(std::move(actor));
  }
  /// Puts this message aside. The actor fails if the stash is full.
  void stash();
  /// Puts all stashed messages at the front of the mailbox, in their order.
  void unstash_all();

  /// These three take effect when the handler returns. An actor that another one stops is not restarted.
  void stop();
  void stop(Ref other);
  void fail(std::string_view reason);
  /// Replaces the settings `strategy`, `intensity` and `period` for this actor. Call it in start().
  void supervise(const Supervision& how);
  /// Terminated follows exactly once, also if that actor has ended already. A restart is no end.
  void watch(Ref other);
  void unwatch(Ref other);
  /// This actor gets a DeadLetter for each message that dies on this node.
  void listen_to_dead_letters();

  /// Entities of this type begin as this value. Every node must say so, in the start() of its program.
  template <class E>
  void shard(E first) {
    add_kind(entity<E>(0), Behaviour::of(std::move(first)));
  }
  /// The next three are for entities.
  std::uint64_t entity_id() const;
  /// Calls apply() now. What the handler sends after this call, and the next message, wait until the journal has the event.
  template <class E>
  void persist(E event) {
    record(ctx_.share(std::move(event)));
  }
  /// It ends as soon as its mailbox is empty. A later message starts it again.
  void passivate();

  /// If `holds` is false, the claim `program-is-right` is violated.
  void expect(bool holds, std::string_view what_is_wrong);
  /// The claims `program-ends` and `exact-result` compare these two, on each node.
  void expect_result(std::int64_t value);
  void result(std::int64_t value);

 private:
  friend struct Node;
  void post(Ref to, Payload what, std::uint64_t ask);
  std::uint64_t open_ask(Duration timeout);
  void alarm(Duration delay, Payload what);
  Ref add_child(Behaviour actor, const Options& options);
  void add_kind(Ref kind, Behaviour first);
  void record(Payload event);
  bool may(bool allowed, std::string_view what) const;

  Node& node_;
  sim::Ctx& ctx_;
  std::uint32_t slot_;
  const Letter* letter_;  // nullptr in start() and stopped()
  Behaviour next_;
  std::optional<Why> end_;
  std::vector<Ref> stops_;
  std::vector<Payload> events_;
  bool stashed_ = false;
  bool ending_ = false;  // in stopped()
};

}  // namespace protocols::actors
