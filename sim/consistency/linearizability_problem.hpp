// The input and the result of a linearizability search. The operations of one partition are small integers.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "sim/consistency/linearizability_table.hpp"

namespace sim::check {

/// The transition system that a search explores. States and classes of operations are small integers. Two operations have the
/// same class if they have the same condition and the same effect in every state. `next` may create new states.
template <class M>
concept Machine = requires(M& machine, const M& constant, std::uint32_t index) {
  { constant.initial() } -> std::same_as<std::uint32_t>;
  { machine.next(index, index) } -> std::same_as<std::uint32_t>;  // (state, class) -> state, or kNoIndex: impossible
  { machine.idle(index, index) } -> std::same_as<bool>;           // (state, class): it is possible and does not change the state
  { constant.pure(index) } -> std::same_as<bool>;                 // the class never changes a state
  { constant.always(index) } -> std::same_as<bool>;               // the class is possible in every state
  { constant.may_see(index, index) } -> std::same_as<bool>;       // (observer, writer): can it see the effect directly after?
  { constant.overwrites(index) } -> std::same_as<bool>;           // the state after it does not depend on the one before
  { constant.bytes() } -> std::same_as<std::size_t>;              // memory for states
};

/// One operation of a partition.
struct CompactOp {
  static constexpr std::uint64_t kPending = ~std::uint64_t{0};

  std::uint32_t origin = 0;  ///< index in the history
  std::uint32_t cls = 0;     ///< class in the machine
  std::uint64_t call = 0;    ///< position of the invocation; positions are unique
  std::uint64_t ret = 0;     ///< position of the completion, or kPending: it may take effect at any time, or never
};

/// The operations of one object. Objects can be linearized separately (Herlihy and Wing, 1990: locality).
template <Machine M>
struct Partition {
  M machine;
  std::uint32_t classes = 0;   ///< classes of the machine are below this
  std::vector<CompactOp> ops;  ///< in the order of their invocations
};

/// A partition prepared for search: its events in order, and a slot for every operation. A slot is free again when its operation
/// has returned. So a few machine words can hold a set of operations that are linearized but have not returned.
struct Problem {
  std::vector<std::uint32_t> events;    ///< op * 2 for an invocation, op * 2 + 1 for a completion
  std::vector<std::uint32_t> cls;       ///< by operation
  std::vector<std::uint32_t> slot;      ///< by operation
  std::vector<std::uint32_t> before;    ///< by operation: the previous operation in its slot, or kNoIndex
  std::vector<std::uint32_t> deadline;  ///< by operation: index of its completion in events; beyond them if it has none
  std::vector<std::uint32_t> twin;      ///< by operation: the operation of its class with the next earlier deadline, or kNoIndex
  std::uint32_t slots = 0;              ///< number of slots

  std::size_t size() const { return cls.size(); }
  bool pending(std::uint32_t op) const { return deadline[op] >= events.size(); }

  /// Prepares operations, which must be in the order of their invocations. Their classes are below `classes`.
  static Problem build(std::span<const CompactOp> ops, std::uint32_t classes);
};

/// The state of a search.
enum class Progress : std::uint8_t {
  more,     ///< the budget ran out
  valid,    ///< a linearization was found
  invalid,  ///< there is none
  memory,   ///< it needs more memory than it is allowed to use
};

/// A search that runs in steps.
class Search {
 public:
  virtual ~Search() = default;

  /// Continues for about `steps` transitions, with at most `bytes` of memory. After any answer except `more`, the search is over.
  virtual Progress run(std::uint64_t steps, std::size_t bytes) = 0;
  /// Memory held now.
  virtual std::size_t bytes() const = 0;
  /// Transitions tried so far.
  virtual std::uint64_t steps() const = 0;
  /// After `valid`: a linearization. Pending operations that never took effect are missing.
  virtual std::vector<std::uint32_t> order() const = 0;
  /// The furthest event that it could not pass yet. After `invalid`: the completion that no linearization can pass.
  virtual std::size_t frontier() const = 0;
};

}  // namespace sim::check
