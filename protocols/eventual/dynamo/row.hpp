// Row: what a host knows of one key. Two hosts that have got the same writes have equal rows, whatever the order was.
//
// With last-writer-wins, a row has one version. The later time stamp wins. If two are equal, a deletion wins, then the greater
// value (Cassandra).
//
// With siblings, a row is a dotted version vector set (Preguica and others, arXiv 1011.5808; Almeida and others, 2014). Each write
// has a dot: a name of the server that took it, and a number. `seen` says which dots the row knows. A version whose dot the other
// row has seen, but does not have any more, was replaced by a writer that knew it. All other versions stay side by side.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "protocols/eventual/dynamo/config.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/shared.hpp"

namespace protocols::dynamo {

/// A name under which a server numbers its writes of one key. It takes a new one whenever it begins a row. So a row that was lost
/// or dropped never gets an old dot again.
struct Actor {
  sim::NodeId host{};
  std::uint64_t life = 0;
  SIM_DESCRIBE(Actor, host, life)
  friend constexpr auto operator<=>(const Actor&, const Actor&) = default;
};

/// One write.
struct Dot {
  Actor by;
  std::uint64_t number = 0;
  SIM_DESCRIBE(Dot, by, number)
  friend constexpr auto operator<=>(const Dot&, const Dot&) = default;
};

/// A version vector: for each name the newest number, in the order of names. It stands for all dots up to these.
using Clock = std::vector<Dot>;

bool covers(const Clock& clock, const Dot& dot);
bool covers(const Clock& clock, const Clock& other);
void join(Clock& into, const Clock& other);

/// Earlier than every time stamp.
inline constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::min();

struct Version {
  Dot dot;               ///< with siblings
  std::int64_t at = 0;   ///< time stamp, in microseconds
  bool deleted = false;  ///< a tombstone
  std::string value;
  SIM_DESCRIBE(Version, dot, at, deleted, value)
};

/// Whether `a` replaces `b` if the last writer wins.
bool wins(const Version& a, const Version& b);

struct Row {
  Clock seen;                     ///< with siblings
  std::vector<Version> versions;  ///< in the order of their dots; none: never written
  SIM_DESCRIBE(Row, seen, versions)

  /// The version that wins, or nullptr.
  const Version* newest() const;
  /// The value for a client that wants only one: the version that wins among those that are not deleted, or nullptr.
  const Version* value() const;
  /// Whether it was written, and is now deleted.
  bool deleted() const { return !versions.empty() && std::ranges::all_of(versions, &Version::deleted); }
  /// Its size in a message.
  std::uint64_t bytes() const;

  /// A write by a client that knows `context`, taken by a server under this name (dvvset's `update`). With siblings only.
  void put(const Clock& context, const Actor& by, Version version);
};

/// What both rows know together.
Row merged(const Row& a, const Row& b, Conflicts conflicts);
/// Whether `a` has everything that `b` knows.
bool knows(const Row& a, const Row& b, Conflicts conflicts);

/// Hosts, logs and messages share the rows that they have in common.
using SharedRow = sim::Shared<Row>;
SharedRow merged(const SharedRow& a, const SharedRow& b, Conflicts conflicts);

}  // namespace protocols::dynamo
