// LWW-Register: the last writer wins (RR-7506, Specification 8 state-based, 9 op-based).
//
// Every write has a timestamp, and the greatest wins. Replica ids break ties, so timestamps are totally ordered. Of two
// concurrent writes, one is lost, and the clocks decide which. A write that has seen another must win over it, whatever the
// clocks say. So a timestamp is the clock's time, or one more than that of the replaced value, whichever is greater (a hybrid
// logical clock; Lamport 1978, Kulkarni et al. 2014). With its clock alone, a node that is behind would lose its writes to older
// ones.
//
//   merge: the greater timestamp          space: one value
#pragma once

#include <algorithm>
#include <compare>
#include <string>
#include <tuple>

#include "protocols/eventual/crdt/types/crdt.hpp"

namespace protocols::crdt {

/// The written value.
struct WriteEdit {
  std::string value;
  SIM_DESCRIBE(WriteEdit, value)
};

struct LwwRegister {
  std::string held;
  sim::Time time{};  ///< of the write, by its replica's stamp; 0: nothing was written
  ReplicaId writer;  ///< breaks ties
  SIM_DESCRIBE(LwwRegister, held, time, writer)

  using Edit = WriteEdit;
  using Op = LwwRegister;
  using Delta = LwwRegister;

  const std::string& value() const { return held; }
  Op prepare(const Stamp& stamp, const Edit& edit, Mutant mutant = Mutant::none) const {
    sim::Time at = std::max(stamp.now, time + sim::Duration{1});
    SIM_BUG(lww_skew) at = stamp.now;
    SIM_BUG(clock_ignored) at = time + sim::Duration{1};
    return {edit.value, at, stamp.replica};
  }
  void apply(const Op& op, Mutant mutant = Mutant::none) { merge(op, mutant); }
  Delta delta_of(const Op& op) const { return op; }
  Delta whole() const { return *this; }
  void merge(const LwwRegister& other, Mutant /*mutant*/ = Mutant::none) {
    if (std::tie(time, writer) < std::tie(other.time, other.writer)) *this = other;
  }
  void join(const Delta& delta, Mutant mutant = Mutant::none) { merge(delta, mutant); }
  void absorb(const Delta& delta) { merge(delta); }
};
static_assert(Crdt<LwwRegister>);

}  // namespace protocols::crdt
