// Infers dependencies between transactions from their reads, and finds the anomalies that need no cycle.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "sim/consistency/transactions/anomalies.hpp"
#include "sim/consistency/transactions/graph.hpp"
#include "sim/consistency/transactions/log.hpp"
#include "sim/core/result.hpp"

namespace sim::check::transactions {

/// One occurrence of an anomaly: the accesses that show it, by their numbers in the log.
struct Shown {
  std::vector<std::uint32_t> accesses;
  std::uint32_t part = 0;  ///< if one element of a list shows it: the element's place in the list
};

/// All occurrences of one kind of anomaly.
struct Sightings {
  std::uint64_t count = 0;   ///< how many there are
  std::vector<Shown> first;  ///< the first kMostTold of them
};
using ShownAll = std::array<Sightings, kAnomalies>;

/// A log ordered by objects, with all inferred facts.
struct Inferred {
  explicit Inferred(const Log& of);

  const Log& log;
  std::vector<std::uint32_t> by_key;    ///< numbers of accesses, by object, those of one transaction together and in its order
  std::vector<std::uint32_t> key_from;  ///< object k has [key_from[k], key_from[k + 1]) of by_key
  std::vector<std::uint8_t> live;       ///< by transaction: committed; or unknown, but a committed one read its write
  bool any_unknown = false;             ///< at least one transaction has an unknown outcome
  Graph graph;
  ShownAll shown;
  Beyond session = Beyond::session;    ///< for registers: the level of version orders that follow from the order of a session
  Beyond realtime = Beyond::realtime;  ///< the same for real time

  std::span<const std::uint32_t> of_key(std::uint32_t key) const {
    return {by_key.data() + key_from[key], key_from[key + 1] - key_from[key]};
  }
  void show(Anomaly anomaly, std::vector<std::uint32_t> accesses, std::uint32_t part = 0);
  bool clean() const;  ///< no anomaly was found
};

/// Adds the dependencies of all objects to the graph. Marks transactions with an unknown outcome if their writes were seen.
/// Error: an element is appended twice, a value is written twice, or an access does not fit the kind.
Result<bool> infer_lists(Inferred& out);
Result<bool> infer_registers(Inferred& out);
/// Adds the order of each process, and the real-time order if it is known.
void add_orders(Inferred& out);

/// Finds the write of a value among the accesses of one object. Cleared in constant time.
class Writes {
 public:
  struct Write {
    Atom atom;             ///< the value
    std::uint32_t access;  ///< the access, or another number that the owner stores
    std::uint32_t place;   ///< place where reads show it, or kNone
    std::uint32_t stamp;
  };
  /// Makes room for `count` values and forgets the old ones.
  void clear(std::size_t count);
  /// Stores the access of a value. If the value already has one, returns that, otherwise kNone.
  std::uint32_t insert(Atom atom, std::uint32_t access);
  /// nullptr if it is missing.
  Write* find(Atom atom) {
    Write& write = slots_[slot_of(atom)];
    return write.stamp == stamp_ ? &write : nullptr;
  }

 private:
  std::size_t slot_of(Atom atom) const;
  std::vector<Write> slots_;  // a hash table
  std::size_t mask_ = 0;
  std::uint32_t stamp_ = 0;
};

/// Finds the runs in an object's accesses that belong to one transaction.
template <class Take>
void each_run(const Inferred& all, std::uint32_t key, Take take) {
  const auto of = all.of_key(key);
  for (std::size_t i = 0; i < of.size();) {
    std::size_t j = i + 1;
    while (j < of.size() && all.log.access(of[j]).txn == all.log.access(of[i]).txn) ++j;
    take(of.subspan(i, j - i));
    i = j;
  }
}

Error written_twice(const Log& log, std::uint32_t first, std::uint32_t second);

}  // namespace sim::check::transactions
