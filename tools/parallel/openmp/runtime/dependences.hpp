// The order that `depend` clauses give to sibling tasks.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

namespace omp {

struct Task;

/// An item of a `depend` clause.
struct Dependence {
  /// `inout` is the same as `out`. `mutexinoutset` counts as `out` too, which is one of the orders that it allows.
  enum class Type : std::uint8_t { in, out, inoutset };

  const void* address;
  Type type;

  bool is_all_memory() const { return address == nullptr && type == Type::out; }
};

/// From the array that gcc passes to the runtime.
std::vector<Dependence> read_dependences(void* const* depend);

/// The children of a task that a new one may have to wait for.
class Dependences {
 public:
  using Tasks = std::vector<std::shared_ptr<Task>>;

  /// It leaves out some that come before those which it returns.
  Tasks predecessors(const Dependence& dependence) const;
  void add(const Dependence& dependence, const std::shared_ptr<Task>& task);
  void clear() { *this = {}; }

 private:
  /// The newest tasks with a dependence on one address.
  struct Users {
    Tasks writers;  ///< one with `out`, or several with `inoutset`
    Tasks readers;  ///< since then
    Tasks before_set;
    bool is_set_open = false;  ///< the newest has `inoutset`, so the next such task waits only for `before_set`

    Tasks predecessors(Dependence::Type type) const;
  };

  std::shared_ptr<Task> all_memory_;    ///< the newest with `omp_all_memory`
  std::map<const void*, Users> users_;  ///< since then
};

}  // namespace omp
