// Makes a violation small. It finds a few operations that cannot be linearized even alone, and that prove the violation of the
// whole history.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/consistency/linearizability_search.hpp"

namespace sim::check {

/// A small violation.
struct Core {
  std::vector<CompactOp> ops;  ///< in the order of their invocations
  std::size_t failing = 0;     ///< index of the operation whose completion no linearization of the others can pass
};

/// Drops operations while the rest still cannot be linearized. A drop must be safe: if the operations before it have a
/// linearization, the rest must have one too. So the core's violation is a violation of the whole history. These operations can
/// be dropped:
/// - a pure operation;
/// - an operation that was invoked after the completion that cannot be passed (linearizability is prefix-closed);
/// - another operation m, if no remaining operation could see its effect. There are three reasons: its kind (Machine::may_see),
///   it had returned before m was invoked, or a later operation overwrites m before it in real time.
template <Machine M>
class CoreFinder {
 public:
  /// `ops` cannot be linearized: no linearization can pass the completion of ops[failing]. `steps` limits the work.
  CoreFinder(M& machine, std::uint32_t classes, const std::vector<CompactOp>& ops, std::size_t failing, std::uint64_t steps)
      : machine_(machine), classes_(classes), steps_left_(steps), failing_(ops[failing].origin) {
    cut(ops, ops[failing].ret);
  }

  Core find() {
    if (steps_left_ > 0) leap();
    // Pure operations are dropped first, because their results prevent others from being dropped.
    for (const bool pure : {true, false}) {
      for (std::size_t size = items_.size() / 2; size > 0; size /= 2) {
        while (sweep(size, pure) && size == 1) {
        }
      }
    }
    Core core;
    for (std::size_t i = 0; i < items_.size(); ++i) {
      if (items_[i].op.origin == failing_) core.failing = i;
      core.ops.push_back(items_[i].op);
    }
    return core;
  }

 private:
  struct Item {
    CompactOp op;
    bool pinned;  // another operation was dropped because this one overwrites it
  };

  bool fails(const std::vector<Item>& items) {
    std::vector<CompactOp> ops;
    ops.reserve(items.size());
    for (const Item& item : items) ops.push_back(item.op);
    Race<M> race(ops, classes_, machine_);
    const std::uint64_t may = steps_left_ / 4;
    for (std::uint64_t budget = 4096; !race.over() && race.steps() <= may; budget *= 2) {
      race.turn(std::min(budget, may), std::size_t{64} << 20U);
    }
    spend(race.steps() + ops.size() * 8);
    if (race.verdict() != Verdict::invalid) return false;
    failing_ = ops[race.problem().events[race.frontier()] / 2].origin;
    return true;
  }

  // Drops everything after the completion that cannot be passed.
  void cut(const std::vector<CompactOp>& ops, std::uint64_t frontier) {
    for (CompactOp op : ops) {
      const bool later = op.ret > frontier && op.ret != CompactOp::kPending;
      if (op.call > frontier || (later && machine_.pure(op.cls))) continue;
      if (later) op.ret = CompactOp::kPending;
      items_.push_back({op, false});
    }
  }

  // Most violations are in the last few operations, so a few steps make a long history short.
  void leap() {
    for (std::size_t last = 16; last < items_.size() && steps_left_ > 0; last *= 4) {
      std::vector<Item> rest = without(0, items_.size() - last, {.pure = true, .changes = true});
      if (!fails(rest)) continue;
      items_ = std::move(rest);
      return;
    }
  }

  // In every window of `size` operations, tries to drop the pure ones, or the others. True if it dropped any.
  bool sweep(std::size_t size, bool pure) {
    bool changed = false;
    for (std::size_t end = items_.size(); end > 0 && steps_left_ > 0;) {
      const std::size_t begin = end - std::min(size, end);
      const std::vector<Item> rest = without(begin, end, {.pure = pure, .changes = !pure});
      if (rest.size() < items_.size() && fails(rest)) {
        items_ = rest;
        changed = true;
      }
      end = begin;
    }
    return changed;
  }

  struct Which {
    bool pure;
    bool changes;
  };

  std::vector<Item> without(std::size_t begin, std::size_t end, Which which) {
    std::vector<Item> rest = items_;
    std::vector<bool> gone(rest.size(), false);
    for (std::size_t i = begin; i < end; ++i) gone[i] = which.pure && machine_.pure(rest[i].op.cls);
    if (which.changes) {
      list_looks(rest, gone);
      for (std::size_t i = end; i-- > begin;) {  // backwards, because the observers of an operation may be dropped before it
        if (gone[i] || rest[i].pinned || machine_.pure(rest[i].op.cls) || !invisible(rest, gone, i)) continue;
        gone[i] = true;
        forget_look(i);
      }
    }
    std::size_t kept = 0;
    for (std::size_t i = 0; i < rest.size(); ++i) {
      if (!gone[i]) rest[kept++] = rest[i];
    }
    rest.resize(kept);
    return rest;
  }

  void list_looks(const std::vector<Item>& items, const std::vector<bool>& gone) {
    looks_.clear();
    latest_.clear();
    open_looks_.clear();
    pinned_.clear();
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (items[i].pinned) pinned_.push_back(i);
      if (gone[i] || machine_.always(items[i].op.cls)) continue;
      if (items[i].op.ret == CompactOp::kPending) {
        open_looks_.push_back(i);
      } else {
        looks_.push_back(i);
        latest_.push_back(std::max(latest_.empty() ? 0 : latest_.back(), items[i].op.ret));
      }
    }
  }

  void forget_look(std::size_t i) {
    const auto at = std::lower_bound(looks_.begin(), looks_.end(), i);
    if (at == looks_.end() || *at != i) return;
    latest_.erase(latest_.begin() + (at - looks_.begin()));
    looks_.erase(at);
  }

  // Whether no remaining operation can see the effect of items[m].
  bool invisible(std::vector<Item>& items, const std::vector<bool>& gone, std::size_t m) {
    const CompactOp& op = items[m].op;
    std::uint64_t first_look = CompactOp::kPending;  // the first invocation that could see it
    bool seen = false;
    const auto look = [&](std::size_t i) {
      const CompactOp& o = items[i].op;
      if (gone[i] || i == m || o.ret < op.call || o.call >= first_look || !machine_.may_see(o.cls, op.cls)) return;
      first_look = o.call;
      seen = true;
    };
    std::size_t looked = looks_.size();
    for (; looked > 0 && latest_[looked - 1] >= op.call; --looked) look(looks_[looked - 1]);
    for (const std::size_t i : open_looks_) look(i);
    spend(looks_.size() - looked + open_looks_.size() + pinned_.size() + 1);
    if (!seen) return true;
    // Chooses an operation that overwrites m before it is seen. A pinned one is best. Otherwise it is the last one, if possible
    // one that needs no others.
    const auto hides = [&](std::size_t i) {
      const CompactOp& w = items[i].op;
      return !gone[i] && i != m && w.call >= op.ret && w.ret < first_look && machine_.overwrites(w.cls);
    };
    if (std::any_of(pinned_.begin(), pinned_.end(), hides)) return true;
    spend(items.size());
    const auto worth = [&](std::size_t i) { return std::pair(machine_.always(items[i].op.cls), items[i].op.ret); };
    std::size_t shield = items.size();
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (hides(i) && (shield == items.size() || worth(i) > worth(shield))) shield = i;
    }
    if (shield == items.size()) return false;
    items[shield].pinned = true;
    pinned_.push_back(shield);
    return true;
  }

  void spend(std::uint64_t steps) { steps_left_ -= std::min(steps_left_, steps); }

  M& machine_;
  std::uint32_t classes_;
  std::uint64_t steps_left_;
  std::vector<Item> items_;
  // Indices of operations that can see effects, with the latest end up to each. Also of operations that never ended, and of
  // pinned ones.
  std::vector<std::size_t> looks_;
  std::vector<std::uint64_t> latest_;
  std::vector<std::size_t> open_looks_;
  std::vector<std::size_t> pinned_;
  std::uint32_t failing_;  // origin of the operation whose completion cannot be passed
};

}  // namespace sim::check
