// OR-Map: a map. Its keys behave like the elements of an OR-Set, and its values like MV-Registers. (Almeida, Shoker, Baquero
// 2018: a map of dotted stores with one causal context for all keys.)
//
// A put replaces the values that its source knew under the key. An erase removes only the values that its source knew. So a
// concurrent put wins over an erase. Two concurrent puts stand beside each other until somebody puts again.
//
//   value: for each key its values          merge: join_entries()          left out: other types under a key
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/eventual/crdt/types/dots.hpp"

namespace protocols::crdt {

/// A put of a value, or an erase if there is no value.
struct MapEdit {
  std::string key;
  std::optional<std::string> value;
  SIM_DESCRIBE(MapEdit, key, value)
};

struct OrMapOp {
  std::string key;
  std::optional<std::string> value;
  Dot dot;  ///< of the put; in an erase, n is 0
  std::vector<Dot> replaced;
  SIM_DESCRIBE(OrMapOp, key, value, dot, replaced)
};

struct OrMap {
  std::map<std::string, std::map<Dot, std::string>> entries;
  DotContext seen;
  SIM_DESCRIBE(OrMap, entries, seen)

  using Edit = MapEdit;
  using Op = OrMapOp;
  using Delta = OrMap;

  std::map<std::string, std::set<std::string>> value() const {
    std::map<std::string, std::set<std::string>> out;
    for (const auto& [key, values] : entries) {
      for (const auto& [dot, v] : values) out[key].insert(v);
    }
    return out;
  }
  Op prepare(const Stamp& stamp, const Edit& edit, Mutant /*mutant*/ = Mutant::none) const {
    Op op{edit.key, edit.value, {}, {}};
    if (const auto at = entries.find(edit.key); at != entries.end()) {
      for (const auto& [dot, v] : at->second) op.replaced.push_back(dot);
    }
    if (edit.value) op.dot = seen.next(stamp.replica);
    return op;
  }
  void apply(const Op& op, Mutant mutant = Mutant::none) {
    std::map<Dot, std::string>& values = entries[op.key];
    for (const Dot& dot : op.replaced) values.erase(dot);
    if (op.value) {
      values.emplace(op.dot, *op.value);
      seen.add(op.dot);
    }
    SIM_BUG(keeps_removed) return;
    if (values.empty()) entries.erase(op.key);
  }
  Delta delta_of(const Op& op) const {
    OrMap delta;
    delta.apply(op);
    for (const Dot& dot : op.replaced) delta.seen.add(dot);
    return delta;
  }
  Delta whole() const { return *this; }
  void merge(const OrMap& other, Mutant mutant = Mutant::none) {
    join_entries(entries, seen, other.entries, other.seen, mutant);
    seen.join(other.seen);
  }
  void join(const Delta& delta, Mutant mutant = Mutant::none) { merge(delta, mutant); }
  void absorb(const Delta& delta) { merge(delta); }
};
static_assert(Crdt<OrMap>);

}  // namespace protocols::crdt
