// The anomalies of transactions, and the models that forbid them. The names are those of Adya (thesis, 1999) and of Elle (Kingsbury
// and Alvaro, VLDB 2020).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "sim/consistency/consistency.hpp"

namespace sim::check::transactions {

/// The kinds of mistakes in a history of transactions.
enum class Anomaly : std::uint8_t {
  unwritten_read,      ///< a read returns a value that nobody wrote
  duplicate_elements,  ///< a list holds an element twice that was appended once
  incompatible_order,  ///< two reads of a list, neither of which is a prefix of the other; or not as its transaction appended
  cyclic_versions,     ///< the versions of an object replace each other in a cycle
  g1a,                 ///< aborted read: a value of a failed transaction is read
  dirty_update,        ///< a version of a failed transaction underlies one of a committed transaction
  g1b,                 ///< intermediate read: a value is read that its transaction overwrote
  internal,            ///< a read contradicts what the same transaction did before
  future_read,         ///< a transaction reads a value that it writes only later
  g0,                  ///< a cycle of ww edges
  g1c,                 ///< a cycle of ww and wr edges, with a wr
  lost_update,         ///< two transactions read the same version of an object, and both write the object
  g_single,            ///< a cycle with exactly one rw edge
  g_nonadjacent,       ///< a cycle with several rw edges, no two of which follow each other
  g2_item,             ///< a cycle with rw edges that follow each other
};
inline constexpr std::size_t kAnomalies = 15;
/// All anomalies are counted. Of each kind, this many are described.
inline constexpr std::size_t kMostTold = 100;

/// "G1a", "lost-update", ...
std::string_view to_text(Anomaly anomaly);

/// The orders that a cycle needs in addition to the dependencies of the data.
enum class Beyond : std::uint8_t {
  data,      ///< none
  session,   ///< the order of a process
  realtime,  ///< real time
};

/// "G-single", "G-single-process", "G-single-realtime"
std::string name_of(Anomaly anomaly, Beyond beyond);

/// Whether the model forbids the anomaly. `sessions`: every model keeps the order of sessions, even if Adya's definition does not.
bool forbids(Consistency model, Anomaly anomaly, Beyond beyond, bool sessions);

/// The orders that a serializability or snapshot model keeps in addition to the dependencies of the data.
Beyond keeps(Consistency model, bool sessions);

/// The models that dependencies between transactions decide: PL-1 to strict serializability.
bool is_isolation(Consistency model);

}  // namespace sim::check::transactions
