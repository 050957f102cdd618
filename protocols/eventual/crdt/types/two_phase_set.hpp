// 2P-Set: a set in which each element is added once and removed once (RR-7506, Specification 12).
//
// Two G-Sets: the added elements, and the tombstones of the removed ones. A tombstone wins forever, so a removed element cannot
// come back. The tombstone must also stay forever: a replica that was away may still hold the element and would bring it back.
//
//   value: added without removed          merge: of both          space: all elements that were ever added
#pragma once

#include <algorithm>
#include <iterator>

#include "protocols/eventual/crdt/types/g_set.hpp"

namespace protocols::crdt {

struct TwoPhaseSet {
  GSet added;
  GSet removed;
  SIM_DESCRIBE(TwoPhaseSet, added, removed)

  using Edit = SetEdit;
  using Op = SetEdit;
  using Delta = TwoPhaseSet;

  std::set<std::string> value() const {
    std::set<std::string> out;
    std::set_difference(added.elements.begin(), added.elements.end(), removed.elements.begin(), removed.elements.end(),
                        std::inserter(out, out.end()));
    return out;
  }
  /// Removing an absent element does nothing anywhere (the precondition of Specification 12).
  Op prepare(const Stamp& /*stamp*/, const Edit& edit, Mutant mutant = Mutant::none) const {
    SIM_BUG(removes_absent) return edit;
    if (edit.act == SetAct::remove && added.elements.count(edit.element) == 0) return {};
    return edit;
  }
  void apply(const Op& op, Mutant /*mutant*/ = Mutant::none) {
    if (op.act == SetAct::nothing) return;
    added.elements.insert(op.element);
    if (op.act == SetAct::remove) removed.elements.insert(op.element);
  }
  Delta delta_of(const Op& op) const {
    TwoPhaseSet delta;
    delta.apply(op);
    return delta;
  }
  Delta whole() const { return *this; }
  void merge(const TwoPhaseSet& other, Mutant /*mutant*/ = Mutant::none) {
    added.merge(other.added);
    removed.merge(other.removed);
  }
  void join(const Delta& delta, Mutant mutant = Mutant::none) { merge(delta, mutant); }
  void absorb(const Delta& delta) { merge(delta); }

  /// Deletes the tombstones and their elements. No correct replica does this, because it never knows that all others have heard
  /// of them.
  void collect() {
    added.elements = value();
    removed.elements.clear();
  }
};
static_assert(Crdt<TwoPhaseSet>);

}  // namespace protocols::crdt
