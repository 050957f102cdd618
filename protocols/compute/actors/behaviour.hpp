// Behaviour: an actor's value, whatever its type. It copies, compares, hashes and prints as that value does.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/node/node.hpp"

namespace protocols::actors {

class Self;

class AnyActor {
 public:
  AnyActor() = default;
  virtual ~AnyActor() = default;
  virtual std::unique_ptr<AnyActor> clone() const = 0;
  virtual void start(Self& self) = 0;
  virtual void stopped(Self& self) = 0;
  /// Both return false if the actor does not list the type.
  virtual bool receive(Self& self, const sim::Payload& message) = 0;
  virtual bool apply(const sim::Payload& event) = 0;
  virtual void hash(sim::Digest& d) const = 0;
  virtual void json(std::string& out) const = 0;
  virtual bool equals(const AnyActor& other) const = 0;
  virtual const sim::PayloadType& type() const = 0;

 protected:
  AnyActor(const AnyActor&) = default;
  AnyActor& operator=(const AnyActor&) = default;
};

template <class A>
class ActorModel final : public AnyActor {
  static_assert(sim::Described<A>, "an actor needs SIM_DESCRIBE(Type, field, ...) with its whole state");
  static_assert(
      requires { typename A::Inbox; }, "an actor needs `using Inbox = sim::Accepts<...>`: the messages that it handles");

 public:
  explicit ActorModel(A actor) : actor_(std::move(actor)) {}
  const A& actor() const { return actor_; }

  std::unique_ptr<AnyActor> clone() const override { return std::unique_ptr<AnyActor>(new ActorModel(actor_)); }
  void start([[maybe_unused]] Self& self) override {
    if constexpr (requires { actor_.start(self); }) actor_.start(self);
  }
  void stopped([[maybe_unused]] Self& self) override {
    if constexpr (requires { actor_.stopped(self); }) actor_.stopped(self);
  }
  bool receive(Self& self, const sim::Payload& message) override { return receive_any(self, message, typename A::Inbox{}); }
  bool apply([[maybe_unused]] const sim::Payload& event) override {
    if constexpr (requires { typename A::Events; }) return apply_any(event, typename A::Events{});
    return false;
  }
  void hash(sim::Digest& d) const override { sim::hash_into(d, actor_); }
  void json(std::string& out) const override { sim::json_into(out, actor_); }
  bool equals(const AnyActor& other) const override {
    return &other.type() == &type() && static_cast<const ActorModel&>(other).actor_ == actor_;
  }
  const sim::PayloadType& type() const override { return sim::kPayloadType<A>; }

 private:
  template <class... M>
  bool receive_any([[maybe_unused]] Self& self, [[maybe_unused]] const sim::Payload& message, sim::Accepts<M...>) {
    return ((message.as<M>() != nullptr && (actor_.on(self, *message.as<M>()), true)) || ...);
  }
  template <class... E>
  bool apply_any([[maybe_unused]] const sim::Payload& event, sim::Accepts<E...>) {
    return ((event.as<E>() != nullptr && (actor_.apply(*event.as<E>()), true)) || ...);
  }

  A actor_;
};

class Behaviour {
 public:
  Behaviour() = default;
  template <class A>
  static Behaviour of(A actor) {
    Behaviour out;
    out.held_.reset(new ActorModel<A>(std::move(actor)));
    return out;
  }
  Behaviour(const Behaviour& other) : held_(other.held_ ? other.held_->clone() : nullptr) {}
  Behaviour(Behaviour&&) noexcept = default;
  Behaviour& operator=(Behaviour other) noexcept {
    held_ = std::move(other.held_);
    return *this;
  }
  ~Behaviour() = default;

  explicit operator bool() const { return held_ != nullptr; }
  AnyActor* operator->() { return held_.get(); }
  const AnyActor* operator->() const { return held_.get(); }
  /// The actor if its type is A, else nullptr.
  template <class A>
  const A* as() const {
    return held_ && &held_->type() == &sim::kPayloadType<A> ? &static_cast<const ActorModel<A>&>(*held_).actor() : nullptr;
  }

  friend bool operator==(const Behaviour& a, const Behaviour& b) { return a && b ? a->equals(*b.held_) : !a && !b; }
  friend void hash_into(sim::Digest& d, const Behaviour& it) { it ? it->hash(d) : d.add(0); }
  friend void json_into(std::string& out, const Behaviour& it) {
    if (!it) return void(out += "null");
    out.append("{\"").append(it->type().name).append("\":");
    it->json(out);
    out += '}';
  }

 private:
  std::unique_ptr<AnyActor> held_;
};

}  // namespace protocols::actors
