// Models that a user supplies: the Model concept, and the machine that the searches use for all of them.
//
// M. Herlihy and J. Wing, "Linearizability: a correctness condition for concurrent objects", TOPLAS 1990.
#pragma once

#include <concepts>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/linearizability_problem.hpp"

namespace sim::check {

/// A sequential specification.
/// - `State` and `Op` are values with ==. `hash` must agree with it.
/// - `encode` turns an operation into an Op, or returns nullopt to ignore it. It gets operations that are ok or have an unknown
///   outcome (info). For info, `output` is nil and must not matter. Equal Ops must be exchangeable.
/// - `step` applies an Op to a state. It returns false if the Op cannot have its result in that state.
///
/// Three more members are optional:
/// - `bool pure(const Op&) const`: true if the Op never changes a state. This makes searches much faster.
/// - `std::string partition(const Operation&) const`: operations with different names concern different objects.
/// - `std::size_t bytes(const State&) const`: the memory of a state beyond its own size, for Limits::bytes. A State with a
///   capacity() in bytes, such as std::string, does not need it.
template <class M>
concept Model = requires(const M& model, typename M::State& state, const typename M::State& held, const typename M::Op& op,
                         const Operation& operation) {
  { model.initial() } -> std::convertible_to<typename M::State>;
  { model.encode(operation) } -> std::same_as<Result<std::optional<typename M::Op>>>;
  { model.step(state, op) } -> std::same_as<bool>;
  { model.hash(held) } -> std::same_as<std::uint64_t>;
  { model.hash(op) } -> std::same_as<std::uint64_t>;
  { held == held } -> std::convertible_to<bool>;  // NOLINT(misc-redundant-expression): a requirement, not a comparison
  { op == op } -> std::convertible_to<bool>;      // NOLINT(misc-redundant-expression)
};

/// A Model without its static types. It numbers all states and operations that occur.
class AnyModel {
 public:
  AnyModel() = default;
  AnyModel(const AnyModel&) = delete;
  AnyModel& operator=(const AnyModel&) = delete;
  virtual ~AnyModel() = default;
  /// The state after an operation of that class. kNoIndex: the operation is impossible in this state. The first state is 0.
  virtual std::uint32_t step(std::uint32_t state, std::uint32_t cls) = 0;
  virtual bool pure(std::uint32_t cls) const = 0;
  /// How many classes of operations there are.
  virtual std::uint32_t classes() const = 0;
  /// Memory held for states.
  virtual std::size_t bytes() const = 0;
};

/// The Machine for any Model. It remembers every transition, so it asks the model once for each. The searches are compiled for
/// this one machine, and not for each model.
class ModelMachine {
 public:
  /// Create it after every operation has its class.
  explicit ModelMachine(std::unique_ptr<AnyModel> model);

  std::uint32_t initial() const { return 0; }
  std::uint32_t next(std::uint32_t state, std::uint32_t cls) {
    std::uint32_t& known = memo_.at((std::uint64_t{state} << 32U) | cls);
    if (known == kNoIndex) {
      const std::uint32_t after = model_->step(state, cls);
      known = after == kNoIndex ? kNever : after;
    }
    return known == kNever ? kNoIndex : known;
  }
  bool idle(std::uint32_t state, std::uint32_t cls) { return next(state, cls) == state; }
  bool pure(std::uint32_t cls) const { return pure_[cls]; }
  bool always(std::uint32_t) const { return false; }
  bool may_see(std::uint32_t, std::uint32_t) const { return true; }
  bool overwrites(std::uint32_t) const { return false; }
  std::size_t bytes() const { return model_->bytes() + memo_.bytes(); }

 private:
  static constexpr std::uint32_t kNever = kNoIndex - 1;

  std::unique_ptr<AnyModel> model_;
  std::vector<bool> pure_;  // by class
  WordMap memo_;
};

namespace detail {

template <Model M>
class NumberedModel final : public AnyModel {
 public:
  using State = typename M::State;
  using Op = typename M::Op;

  explicit NumberedModel(const M& model) : model_(model) { intern(model.initial()); }

  std::uint32_t class_of(Op op) {
    const auto fresh = static_cast<std::uint32_t>(ops_.size());
    const std::uint32_t cls = op_index_.find_or_insert(mix(model_.hash(op)), fresh, [&](std::uint32_t i) { return ops_[i] == op; });
    if (cls == fresh) ops_.push_back(std::move(op));
    return cls;
  }
  std::uint32_t classes() const override { return static_cast<std::uint32_t>(ops_.size()); }
  std::uint32_t step(std::uint32_t state, std::uint32_t cls) override {
    State after = states_[state];
    return model_.step(after, ops_[cls]) ? intern(std::move(after)) : kNoIndex;
  }
  bool pure(std::uint32_t cls) const override {
    if constexpr (requires { model_.pure(ops_[cls]); }) {
      return model_.pure(ops_[cls]);
    } else {
      return false;
    }
  }
  std::size_t bytes() const override { return states_.capacity() * sizeof(State) + held_ + index_.bytes(); }

 private:
  std::uint32_t intern(State state) {
    const auto fresh = static_cast<std::uint32_t>(states_.size());
    const std::uint32_t id =
        index_.find_or_insert(mix(model_.hash(state)), fresh, [&](std::uint32_t i) { return states_[i] == state; });
    if (id == fresh) {
      held_ += held(state);
      states_.push_back(std::move(state));
    }
    return id;
  }

  std::size_t held(const State& state) const {
    if constexpr (requires { model_.bytes(state); }) {
      return model_.bytes(state);
    } else if constexpr (requires {
                           state.capacity();
                           state.data();
                         }) {
      return state.capacity() * sizeof(*state.data());
    } else {
      return 0;
    }
  }

  M model_;
  std::vector<State> states_;
  std::size_t held_ = 0;  // memory of states beyond their own size, in bytes
  IndexTable index_;
  std::vector<Op> ops_;  // one of each class
  IndexTable op_index_;
};

}  // namespace detail

/// The indices of a history's operations by the order of their invocations.
std::vector<std::uint32_t> by_invocation(const History& history);

/// Cuts the history into the partitions of a model. Error: the error of `encode`; `where` is the operation's line or number.
template <Model M>
Result<std::vector<Partition<ModelMachine>>> partition(const M& model, const History& history) {
  struct Part {
    std::unique_ptr<detail::NumberedModel<M>> model;
    std::vector<CompactOp> ops;
  };
  std::vector<Part> parts;
  std::map<std::string, std::size_t> by_name;
  for (const std::uint32_t i : by_invocation(history)) {
    const Operation& operation = history.operations[i];
    if (operation.outcome == Outcome::fail) continue;
    auto op = model.encode(operation);
    if (!op.ok()) return op.error();
    if (!op->has_value()) continue;
    std::string name;
    if constexpr (requires { model.partition(operation); }) name = model.partition(operation);
    const auto [place, fresh] = by_name.emplace(std::move(name), parts.size());
    if (fresh) parts.push_back({std::make_unique<detail::NumberedModel<M>>(model), {}});
    Part& part = parts[place->second];
    const std::uint32_t cls = part.model->class_of(std::move(**op));
    const bool pending = operation.outcome == Outcome::info;
    if (pending && part.model->pure(cls)) continue;
    part.ops.push_back({i, cls, operation.invoked, pending ? CompactOp::kPending : operation.returned});
  }
  std::vector<Partition<ModelMachine>> out;
  for (Part& part : parts) {
    const std::uint32_t classes = part.model->classes();
    out.push_back({ModelMachine(std::move(part.model)), classes, std::move(part.ops)});
  }
  return out;
}

}  // namespace sim::check
