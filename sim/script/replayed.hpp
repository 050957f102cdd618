// Replayed: a node around an object that can be neither copied, moved nor compared, such as the handle of a C library.
//
// A deterministic object follows from its constructor's arguments and its inputs, and these are values. So the node records the
// inputs of its present life. A copy builds an object only when it needs one, by repeating them with the effects discarded. Two
// nodes are equal if their inputs were.
//
//   class Server {
//    public:
//     explicit Server(const Config& config);
//     using Inbox = sim::Accepts<Packet, Tick>;
//     void start(sim::Ctx& ctx);
//     void on(sim::Ctx& ctx, sim::NodeId from, const Packet& packet);
//     void on(sim::Ctx& ctx, const Tick& tick);
//     Status state() const;                     // optional: a described value for claims, roles and the viewer
//   };
//   using Node = sim::Replayed<Server, Config>;
//
// A second object repeats every step at once. If any repetition has other effects, writes or state, the step is undone, and the run
// ends with the claim `replayable` undecided. docs/guides/own-library.md has the rules for the object.
#pragma once

#include <concepts>
#include <memory>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "sim/node/node.hpp"
#include "sim/script/replayer.hpp"

namespace sim {

namespace detail {

struct NoState {
  SIM_DESCRIBE(NoState)
};

template <class Object>
auto state_shown_by(Object& object) {
  if constexpr (requires { object.state(); }) {
    return object.state();
  } else {
    return NoState{};
  }
}

template <class Object>
class ObjectModel final : public AnyObject {
 public:
  template <class... Arguments>
  explicit ObjectModel(const Arguments&... arguments) : object_(arguments...) {}

  Payload handle(Ctx& ctx, NodeId from, const Payload& what) override {
    if (what) {
      dispatch(ctx, from, what, typename Object::Inbox{});
    } else {
      object_.start(ctx);
    }
    return ctx.share(state_shown_by(object_));
  }

 private:
  template <class... M>
  void dispatch([[maybe_unused]] Ctx& ctx, [[maybe_unused]] NodeId from, [[maybe_unused]] const Payload& what, Accepts<M...>) {
    // As for any node, a handler whose type the Inbox lacks stops the compiler with NotInTheInbox.
    static_assert(!HandlesMessage<Object, Unlisted<Object, M...>> && !HandlesTimer<Object, Unlisted<Object, M...>>);
    (deliver(ctx, from, what.as<M>()), ...);
  }
  template <class M>
  void deliver(Ctx& ctx, NodeId from, const M* message) {
    if (message == nullptr) return;
    if constexpr (HandlesMessage<Object, M>) {
      object_.on(ctx, from, *message);
    } else {
      object_.on(ctx, *message);
    }
  }

  Object object_;
};

}  // namespace detail

/// A node, or a field of one, that passes its inputs to an Object. Each life constructs that from the Arguments: usually nothing,
/// the settings, or the settings and a mutant. The Object must copy those that it keeps.
template <class Object, Hashable... Arguments>
class Replayed {
 public:
  using Inbox = typename Object::Inbox;
  using State = decltype(detail::state_shown_by(std::declval<Object&>()));
  static_assert(Described<State>, "what state() returns needs SIM_DESCRIBE(Type, field, ...)");
  static_assert(std::constructible_from<Object, const Arguments&...>,
                "list the types of the constructor's arguments: sim::Replayed<Object, Config>");

  explicit(sizeof...(Arguments) > 0) Replayed(const Arguments&... arguments) : arguments_(arguments...) {}

  void start(Ctx& ctx) { step(ctx, ctx.self(), {}); }
  template <Described M>
  requires(detail::lists<M>(Inbox{}) && HandlesMessage<Object, M>) void on(Ctx& ctx, NodeId from, const M& message) {
    step(ctx, from, ctx.share(message));
  }
  template <Described T>
  requires(detail::lists<T>(Inbox{}) && HandlesTimer<Object, T>) void on(Ctx& ctx, const T& timer) {
    step(ctx, ctx.self(), ctx.share(timer));
  }

  /// What the object's state() returned after its last step. Before the start, a default State.
  const State& state() const { return state_; }

  static constexpr std::string_view type_name() { return "Replayed"; }
  static constexpr std::string_view field_list() { return "state, inputs"; }
  void fields(auto&& visitor) const { visitor(state_, inputs_); }
  friend void hash_into(Digest& d, const Replayed& node) {
    std::apply([&](const Arguments&... argument) { (hash_into(d, argument), ...); }, node.arguments_);
    hash_into(d, node.inputs_);
  }
  friend bool operator==(const Replayed&, const Replayed&) = default;

 private:
  static std::unique_ptr<detail::AnyObject> make(const Arguments&... arguments) {
    return std::make_unique<detail::ObjectModel<Object>>(arguments...);
  }
  void step(Ctx& ctx, NodeId from, const Payload& what) {
    const Payload shown = inputs_.step(ctx, from, what, [this] { return std::apply(make, arguments_); });
    if (const State* next = shown.as<State>()) state_ = *next;
  }

  std::tuple<Arguments...> arguments_;
  State state_{};
  detail::Replayer inputs_;
};

}  // namespace sim
