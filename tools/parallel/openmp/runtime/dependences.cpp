#include "tools/parallel/openmp/runtime/dependences.hpp"

namespace omp {

namespace {

/// An omp_depend_t has an address and a type. gcc also makes one for each `inoutset`.
Dependence read_depobj(const void* depobj) {
  constexpr std::uintptr_t kIn = 1;        // GOMP_DEPEND_IN
  constexpr std::uintptr_t kInoutset = 5;  // GOMP_DEPEND_INOUTSET
  const auto* words = static_cast<const void* const*>(depobj);
  switch (reinterpret_cast<std::uintptr_t>(words[1])) {
    case kIn: return {.address = words[0], .type = Dependence::Type::in};
    case kInoutset: return {.address = words[0], .type = Dependence::Type::inoutset};
    default: return {.address = words[0], .type = Dependence::Type::out};
  }
}

void append(Dependences::Tasks& to, const Dependences::Tasks& tasks) { to.insert(to.end(), tasks.begin(), tasks.end()); }

}  // namespace

// The array begins with the numbers of all items and of `out`. Its long form begins with 0 and the numbers of all items, of `out`,
// of `mutexinoutset` and of `in`. The addresses follow in that order, and then those of the depobjs.
std::vector<Dependence> read_dependences(void* const* depend) {
  const auto number = [&](std::size_t i) { return reinterpret_cast<std::size_t>(depend[i]); };
  const bool is_short = number(0) != 0;
  const std::size_t count = number(is_short ? 0 : 1);
  if (count == 0) return {};
  const std::size_t writes = is_short ? number(1) : number(2) + number(3);
  const std::size_t addresses = is_short ? count : writes + number(4);
  void* const* items = depend + (is_short ? 2 : 5);
  std::vector<Dependence> out;
  for (std::size_t i = 0; i < addresses; ++i) {
    out.push_back({.address = items[i], .type = i < writes ? Dependence::Type::out : Dependence::Type::in});
  }
  for (std::size_t i = addresses; i < count; ++i) out.push_back(read_depobj(items[i]));
  return out;
}

Dependences::Tasks Dependences::Users::predecessors(Dependence::Type type) const {
  if (type == Dependence::Type::inoutset && is_set_open) return before_set;
  Tasks out = writers;
  if (type != Dependence::Type::in) append(out, readers);
  return out;
}

Dependences::Tasks Dependences::predecessors(const Dependence& dependence) const {
  Tasks out;
  if (all_memory_) out.push_back(all_memory_);
  if (dependence.is_all_memory()) {
    for (const auto& [address, users] : users_) append(out, users.predecessors(Dependence::Type::out));
  } else if (const auto found = users_.find(dependence.address); found != users_.end()) {
    append(out, found->second.predecessors(dependence.type));
  }
  return out;
}

void Dependences::add(const Dependence& dependence, const std::shared_ptr<Task>& task) {
  if (dependence.is_all_memory()) {
    all_memory_ = task;
    users_.clear();
    return;
  }
  Users& users = users_[dependence.address];
  const bool is_inoutset = dependence.type == Dependence::Type::inoutset;
  if (dependence.type == Dependence::Type::in) {
    users.readers.push_back(task);
  } else if (is_inoutset && users.is_set_open) {
    users.writers.push_back(task);
  } else {
    users.before_set = is_inoutset ? users.predecessors(dependence.type) : Tasks();
    users.writers = {task};
    users.readers.clear();
  }
  users.is_set_open = is_inoutset;
}

}  // namespace omp
