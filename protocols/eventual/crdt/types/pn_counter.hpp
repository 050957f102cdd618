// PN-Counter: a counter that grows and falls (RR-7506, Specification 7; op-based: Specification 5).
//
// Two G-Counters: one for added amounts, one for taken amounts. A single number per replica that goes up and down would not do,
// because a merge could not see which value is newer.
//
//   value: sum of added - sum of taken          merge: of both counters
#pragma once

#include "protocols/eventual/crdt/types/g_counter.hpp"

namespace protocols::crdt {

struct PnCounter {
  GCounter added;
  GCounter taken;
  SIM_DESCRIBE(PnCounter, added, taken)

  using Edit = Amount;
  using Op = AddOp;
  using Delta = PnCounter;

  std::int64_t value() const { return added.value() - taken.value(); }
  Op prepare(const Stamp& stamp, const Edit& edit, Mutant mutant = Mutant::none) const {
    SIM_BUG(amount_cut) return {stamp.replica, static_cast<std::int32_t>(edit.amount)};
    return {stamp.replica, edit.amount};
  }
  void apply(const Op& op, Mutant /*mutant*/ = Mutant::none) {
    if (op.amount >= 0) {
      added.apply(op);
    } else {
      taken.apply({op.replica, -op.amount});
    }
  }
  Delta delta_of(const Op& op) const {
    PnCounter delta;
    if (op.amount >= 0) {
      delta.added = added.delta_of(op);
    } else {
      delta.taken = taken.delta_of({op.replica, -op.amount});
    }
    return delta;
  }
  Delta whole() const { return *this; }
  void merge(const PnCounter& other, Mutant mutant = Mutant::none) {
    SIM_BUG(pn_max) {
      if (other.value() > value()) *this = other;
      return;
    }
    added.merge(other.added);
    taken.merge(other.taken);
  }
  void join(const Delta& delta, Mutant mutant = Mutant::none) { merge(delta, mutant); }
  void absorb(const Delta& delta) { merge(delta); }
};
static_assert(Crdt<PnCounter>);

}  // namespace protocols::crdt
