// Causal contexts, with which a set can forget without tombstones (Bieniusa et al.: An optimized conflict-free replicated set,
// INRIA RR-8083; Almeida, Shoker, Baquero 2018).
//
// Every add gives its element a dot. A state is the set of live dots and the context: all dots that were ever seen. If the other
// side has seen a dot and does not hold it, it was removed there. If it has not seen the dot, the dot is new. So the context
// replaces all tombstones. As a version vector it has one entry per replica.
#pragma once

#include <map>
#include <set>
#include <string>

#include "protocols/eventual/crdt/types/crdt.hpp"

namespace protocols::crdt {

/// All dots that were seen. The dots of a replica without a gap are in the vector. Others are in the cloud until the gap is
/// filled. A state that grew by causal delivery has no cloud; a delta may have one.
struct DotContext {
  VersionVector vector;
  std::set<Dot> cloud;
  SIM_DESCRIBE(DotContext, vector, cloud)

  bool has(const Dot& dot) const { return vector.has(dot) || cloud.count(dot) > 0; }
  Dot next(const ReplicaId& replica) const { return {replica, vector.of(replica) + 1}; }
  void add(const Dot& dot) {
    if (has(dot)) return;
    cloud.insert(dot);
    compact();
  }
  void join(const DotContext& other) {
    vector.join(other.vector);
    for (const Dot& dot : other.cloud) {
      if (!vector.has(dot)) cloud.insert(cloud.end(), dot);
    }
    compact();
  }

 private:
  /// Moves dots that follow the vector without a gap into it. The cloud is sorted by replica, then number, so one pass is enough.
  void compact() {
    for (auto dot = cloud.begin(); dot != cloud.end();) {
      const std::uint64_t known = vector.of(dot->replica);
      if (dot->n > known + 1) {
        dot = cloud.upper_bound({dot->replica, UINT64_MAX});  // the other dots of this replica are behind the gap too
        continue;
      }
      vector.raise(dot->replica, dot->n);
      dot = cloud.erase(dot);
    }
  }
};

/// The dot of an element of a set or a map of dots.
inline const Dot& dot_of(const Dot& dot) { return dot; }
template <class V>
const Dot& dot_of(const std::pair<const Dot, V>& entry) {
  return entry.first;
}

/// Joins two sets (or maps) of live dots, each with the context of its side. Both contexts are those before the join.
template <class Dots>
void join_dots(Dots& mine, const DotContext& my_seen, const Dots& theirs, const DotContext& their_seen, Mutant mutant) {
  for (auto at = mine.begin(); at != mine.end();) {
    const bool removed_there = theirs.count(dot_of(*at)) == 0 && their_seen.has(dot_of(*at));
    at = removed_there ? mine.erase(at) : std::next(at);
  }
  for (const auto& entry : theirs) {
    const Dot& dot = dot_of(entry);
    bool removed_here = my_seen.has(dot);
    SIM_BUG(not_strict) removed_here = dot.n < my_seen.vector.of(dot.replica);
    if (!removed_here) mine.insert(entry);
  }
}

/// The same for each of several elements or keys. Entries without a live dot are removed.
template <class Dots>
void join_entries(std::map<std::string, Dots>& mine, const DotContext& my_seen, const std::map<std::string, Dots>& theirs,
                  const DotContext& their_seen, Mutant mutant) {
  static const Dots nothing;
  for (auto& [name, dots] : mine) {
    const auto other = theirs.find(name);
    join_dots(dots, my_seen, other == theirs.end() ? nothing : other->second, their_seen, mutant);
  }
  for (const auto& [name, dots] : theirs) {
    if (mine.count(name) == 0) join_dots(mine[name], my_seen, dots, their_seen, mutant);
  }
  SIM_UNLESS_BUG(keeps_removed) std::erase_if(mine, [](const auto& entry) { return entry.second.empty(); });
}

}  // namespace protocols::crdt
