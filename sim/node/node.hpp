// Node: the requirements for a protocol's node type. AnyNode: the same node, as the engine holds it.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/core/describe.hpp"
#include "sim/core/payload.hpp"
#include "sim/node/ctx.hpp"

namespace sim {

/// The list of types that a node handles. Messages need on(Ctx&, NodeId from, const M&), timers need on(Ctx&, const T&).
template <class... T>
struct Accepts {};

template <class N, class M>
concept HandlesMessage = requires(N& node, Ctx& ctx, NodeId from, const M& message) {
  node.on(ctx, from, message);
};
template <class N, class T>
concept HandlesTimer = requires(N& node, Ctx& ctx, const T& timer) {
  node.on(ctx, timer);
};

/// A node is a value. It can be copied, it describes its whole state, and it handles every type in its Inbox. start() runs when
/// the node boots. After a crash it runs again, on a new value of the node: only the disk has survived.
template <class N>
concept Node = std::copyable<N> && Described<N> && requires(N node, Ctx& ctx) {
  typename N::Inbox;
  node.start(ctx);
};

// These are never defined. The compiler prints their names as an error message.
template <class Message, class N>
struct NoHandlerFor;  // the Inbox lists it: write on(sim::Ctx&, sim::NodeId from, const Message&), or on(sim::Ctx&, const Timer&)
template <class Message, class N>
struct NotInTheInbox;  // it has a handler, and would never arrive: add it to `using Inbox = sim::Accepts<...>`
template <class Message, class N>
struct BothMessageAndTimer;  // it has both handlers, and the timer's would never run: give the timer its own type

namespace detail {

/// Whether an Inbox has that type.
template <class M, class... Listed>
constexpr bool lists(Accepts<Listed...>) {
  return (std::same_as<M, Listed> || ...);
}

// Needs the size of NotInTheInbox, and so it stops the compiler, which prints the names of both types.
template <class Message, class N>
inline constexpr bool kNamed = sizeof(NotInTheInbox<Message, N>) > 0;
// Converts to every type that the Inbox does not list. So a handler that accepts it is missing in the Inbox. The compiler asks for
// each such handler whether kNamed is true.
template <class N, class... Listed>
struct Unlisted {
  template <class T>
  requires(!std::same_as<T, Listed> && ...) && kNamed<T, N> operator const T&() const noexcept;
};
// Chosen if no handler of N accepts the argument.
template <class N>
struct OrNothing : N {
  using N::on;
  struct Nothing {};
  Nothing on(Ctx&, ...);
};

/// Stops the compiler if N cannot be a node. The message names the cause.
template <class N>
struct Sound {
  static_assert(Described<N>, "a node needs SIM_DESCRIBE(Type, field, ...) with its whole state");
  static_assert(std::copyable<N>,
                "a node is a value: it must copy. For a library's object, use sim::Replayed (docs/guides/own-library.md)");
  static_assert(
      requires { typename N::Inbox; }, "a node needs `using Inbox = sim::Accepts<...>`: the messages and timers it handles");
  static_assert(
      requires(N node, Ctx& ctx) { node.start(ctx); }, "a node needs `void start(sim::Ctx&)`");

  template <class M>
  static constexpr bool handled() {
    if constexpr (!HandlesMessage<N, M> && !HandlesTimer<N, M>) return sizeof(NoHandlerFor<M, N>) == 0;
    if constexpr (HandlesMessage<N, M> && HandlesTimer<N, M>) return sizeof(BothMessageAndTimer<M, N>) == 0;
    return true;
  }
  template <class... M>
  static constexpr bool matches(Accepts<M...>) {
    static_assert((handled<M>() && ...));
    if constexpr (sizeof...(M) > 0 && !std::is_final_v<N>) {
      using Any = const Unlisted<N, M...>&;
      using Handlers = OrNothing<N>&;
      using Nothing = typename OrNothing<N>::Nothing;
      static_assert(
          std::same_as<decltype(std::declval<Handlers>().on(std::declval<Ctx&>(), NodeId{}, std::declval<Any>())), Nothing>);
      static_assert(std::same_as<decltype(std::declval<Handlers>().on(std::declval<Ctx&>(), std::declval<Any>())), Nothing>);
    }
    return true;
  }
  static constexpr bool value = matches(typename N::Inbox{});
};

}  // namespace detail

/// A node whose static type is not known.
class AnyNode {
 public:
  virtual ~AnyNode() = default;
  virtual std::unique_ptr<AnyNode> clone() const = 0;
  virtual void start(Ctx& ctx) = 0;
  /// Delivers a message, or one of the node's own timers. Returns false if the node has no handler for its type.
  virtual bool deliver(Ctx& ctx, NodeId from, const Payload& what) = 0;
  virtual void hash(Digest& d) const = 0;
  /// Appends the state as JSON. Call name_nodes() afterwards to put in the names of nodes.
  virtual void json(std::string& out) const = 0;
  virtual std::string_view type_name() const = 0;
  /// Equal for all nodes of one type.
  const void* type() const { return type_; }

  /// The node if its type is N, else nullptr.
  template <class N>
  const N* as() const;

 protected:
  explicit AnyNode(const void* type) : type_(type) {}
  AnyNode(const AnyNode&) = default;
  AnyNode& operator=(const AnyNode&) = default;

 private:
  const void* type_;  // identifies the node's type within this program
};

namespace detail {

template <class N>
inline constexpr char kNodeType = 0;

template <class N>
class NodeModel final : public AnyNode {
  static_assert(Sound<N>::value);

 public:
  explicit NodeModel(N node) : AnyNode(&kNodeType<N>), node_(std::move(node)) {}
  const N& node() const { return node_; }

  std::unique_ptr<AnyNode> clone() const override { return std::unique_ptr<AnyNode>(new NodeModel(node_)); }
  void start(Ctx& ctx) override { node_.start(ctx); }
  bool deliver(Ctx& ctx, NodeId from, const Payload& what) override { return dispatch(ctx, from, what, typename N::Inbox{}); }
  void hash(Digest& d) const override { hash_into(d, node_); }
  void json(std::string& out) const override { json_into(out, node_); }
  std::string_view type_name() const override { return N::type_name(); }

 private:
  template <class... M>
  bool dispatch([[maybe_unused]] Ctx& ctx, [[maybe_unused]] NodeId from, [[maybe_unused]] const Payload& what, Accepts<M...>) {
    return (try_one<M>(ctx, from, what) || ...);
  }
  template <class M>
  bool try_one(Ctx& ctx, NodeId from, const Payload& what) {
    const M* held = what.as<M>();
    if (held == nullptr) return false;
    if constexpr (HandlesMessage<N, M>) {
      node_.on(ctx, from, *held);
    } else {
      node_.on(ctx, *held);
    }
    return true;
  }

  N node_;
};

}  // namespace detail

template <class N>
const N* AnyNode::as() const {
  return type_ == &detail::kNodeType<N> ? &static_cast<const detail::NodeModel<N>*>(this)->node() : nullptr;
}

/// Owns an AnyNode, and copies it when it is copied.
class NodeBox {
 public:
  template <class N>
  requires(!std::same_as<N, NodeBox>) explicit NodeBox(N node) : held_(new detail::NodeModel<N>(std::move(node))) {}
  NodeBox(const NodeBox& other) : held_(other.held_->clone()) {}
  NodeBox(NodeBox&&) noexcept = default;
  NodeBox& operator=(NodeBox other) noexcept {
    held_ = std::move(other.held_);
    return *this;
  }
  ~NodeBox() = default;

  AnyNode& operator*() { return *held_; }
  const AnyNode& operator*() const { return *held_; }
  AnyNode* operator->() { return held_.get(); }
  const AnyNode* operator->() const { return held_.get(); }

 private:
  std::unique_ptr<AnyNode> held_;
};

template <class N>
NodeId Ctx::spawn(N node, Launch how) {
  return env_->starter->spawn(NodeBox(std::move(node)), std::move(how));
}

template <class N>
std::vector<NodeId> Ctx::declare(std::string_view group, std::size_t count, N node) {
  const NodeBox box(std::move(node));
  return env_->starter->declare(group, count, {}, &box);
}

template <class N>
NodeId Ctx::join(std::string_view group, std::span<const NodeId> processes, N node) {
  return env_->starter->join(group, processes, NodeBox(std::move(node)));
}

}  // namespace sim
