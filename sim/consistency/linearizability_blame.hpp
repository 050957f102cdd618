// The last step for a small violation: finds out which operations are necessary, and which one to blame.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/consistency/linearizability_core.hpp"

namespace sim::check {

/// Searches for an order with required and optional operations. An optional one took effect in its interval, or never did. If a
/// history has a linearization, so has every required part of it. So if a part has none, the history is invalid.
template <Machine M>
class OptionalSearch {
 public:
  using Indices = std::vector<std::uint32_t>;

  /// `ops` must be in the order of their invocations. `steps` limits the work, and is reduced by it.
  OptionalSearch(M& machine, std::uint32_t classes, const std::vector<CompactOp>& ops, std::uint64_t& steps)
      : machine_(machine), ops_(ops), problem_(Problem::build(ops, classes)), left_(steps) {}

  /// Whether no order contains all required operations. `alone`: no optional ones may help. Also false if the steps ran out, or
  /// if more than 64 operations are open at once.
  bool impossible(const Indices& required, bool alone = false) {
    if (problem_.slots > 64) return false;
    std::vector<bool> wanted(ops_.size(), false);
    for (const std::uint32_t op : required) wanted[op] = true;
    const std::vector<bool> helps = alone ? wanted : may_help(wanted, required);
    Indices holder(problem_.slots, kNoIndex);  // the operation that has a slot
    Slots open = 0;
    must_ = 0;
    Configurations now{{{machine_.initial(), 0}, {0}}};
    for (const std::uint32_t event : problem_.events) {
      const std::uint32_t op = event / 2;
      const Slots slot = Slots{1} << problem_.slot[op];
      if (event % 2 == 0) {
        if (!helps[op]) continue;
        holder[problem_.slot[op]] = op;
        open |= slot;
        if (wanted[op]) must_ |= slot;
        continue;
      }
      if (holder[problem_.slot[op]] != op) continue;
      if (!expand(now, open, holder)) return false;
      Configurations next;
      const bool must = wanted[op];
      open &= ~slot;
      must_ &= ~slot;
      for (const auto& [key, optional] : now) {
        if (must && (key.second & slot) == 0) continue;
        for (const Slots done : optional) add(next, key.first, (key.second | done) & open);
      }
      if (next.empty()) return true;
      now = std::move(next);
    }
    return false;
  }

  /// Whether the result of `op` can come from the others. They may be in any order, but must have begun before `op` ended.
  bool has_origin(const Indices& among, std::uint32_t op) {
    constexpr std::size_t states = 256;
    if (among.size() > 64) return true;
    std::vector<std::pair<std::uint32_t, Slots>> reached{{machine_.initial(), 0}};  // states, each by the first way there
    const auto gives_result = [&](std::uint32_t state) { return machine_.next(state, ops_[op].cls) != kNoIndex; };
    if (gives_result(machine_.initial())) return true;
    ++searches_;
    is_new(machine_.initial());
    for (std::size_t at = 0; at < reached.size(); ++at) {
      for (std::size_t i = 0; i < among.size(); ++i) {
        const auto [state, used] = reached[at];
        const Slots bit = Slots{1} << i;
        if (among[i] == op || (used & bit) != 0 || ops_[among[i]].call > ops_[op].ret) continue;
        const std::uint32_t next = machine_.next(state, ops_[among[i]].cls);
        if (next == kNoIndex || !is_new(next)) continue;
        if (reached.size() == states || gives_result(next)) return true;
        reached.emplace_back(next, used | bit);
      }
    }
    return false;
  }

 private:
  using Slots = std::uint64_t;
  // By state and finished required operations: the optional ones that took effect. A smaller set is always as good as a larger
  // one.
  using Configurations = std::map<std::pair<std::uint32_t, Slots>, std::vector<Slots>>;

  // The required operations, and the optional ones that these may see, directly or through each other. Any other would only add a
  // state that is carried to the end, which makes the search quadratic.
  std::vector<bool> may_help(std::vector<bool> helps, const Indices& required) const {
    constexpr std::size_t most = 32;
    Indices observers;  // classes
    const auto observe = [&](std::uint32_t cls) {
      const bool room = observers.size() <= most;
      if (room && !machine_.always(cls) && std::find(observers.begin(), observers.end(), cls) == observers.end())
        observers.push_back(cls);
    };
    for (const std::uint32_t op : required) observe(ops_[op].cls);
    for (std::size_t next = 0; next < observers.size(); ++next) {
      const bool all = observers.size() > most;
      for (std::size_t op = 0; op < ops_.size(); ++op) {
        if (helps[op] || machine_.pure(ops_[op].cls) || (!all && !machine_.may_see(observers[next], ops_[op].cls))) continue;
        helps[op] = true;
        observe(ops_[op].cls);
      }
      if (all) break;
    }
    return helps;
  }

  // Whether has_origin() comes to this state for the first time in its search.
  bool is_new(std::uint32_t state) { return std::exchange(reached_in_.at(state), searches_) != searches_; }

  bool add(Configurations& to, std::uint32_t state, Slots done) const {
    std::vector<Slots>& known = to[{state, done & must_}];
    const Slots optional = done & ~must_;
    if (std::any_of(known.begin(), known.end(), [&](Slots k) { return (k & ~optional) == 0; })) return false;
    known.erase(std::remove_if(known.begin(), known.end(), [&](Slots k) { return (optional & ~k) == 0; }), known.end());
    known.push_back(optional);
    return true;
  }

  // Adds all configurations that open operations can reach. False: the steps ran out.
  bool expand(Configurations& now, Slots open, const Indices& holder) {
    std::vector<std::pair<std::uint32_t, Slots>> fresh;
    for (const auto& [key, optional] : now) {
      for (const Slots done : optional) fresh.emplace_back(key.first, key.second | done);
    }
    while (!fresh.empty()) {
      const auto [state, done] = fresh.back();
      fresh.pop_back();
      for (Slots rest = open & ~done; rest != 0; rest &= rest - 1) {
        if (left_ == 0) return false;
        --left_;
        const Slots slot = rest & (~rest + 1);
        const std::uint32_t cls = ops_[holder[static_cast<std::size_t>(std::countr_zero(rest))]].cls;
        const std::uint32_t next = machine_.next(state, cls);
        if (next == kNoIndex || (next == state && (must_ & slot) == 0)) continue;
        if (add(now, next, done | slot)) fresh.emplace_back(next, done | slot);
      }
    }
    return true;
  }

  M& machine_;
  const std::vector<CompactOp>& ops_;
  Problem problem_;
  std::uint64_t& left_;
  Slots must_ = 0;  // slots of required operations
  std::uint32_t searches_ = 0;
  WordMap reached_in_;  // by state: the last search that came to it
};

/// Finishes a core. `all` has all operations of the violated partition. `steps` limits the work.
template <Machine M>
class Blame {
 public:
  Blame(M& machine, std::uint32_t classes, const std::vector<CompactOp>& all, std::uint64_t steps)
      : machine_(machine), classes_(classes), all_(all), steps_(steps) {}

  /// Chooses the operation to blame. Usually it is the one whose completion cannot be passed. But if an order gets further
  /// without an earlier observation, that one is blamed. If the core compares with a value, it also contains the operation that
  /// wrote it. Every other operation is necessary: without it there is an order.
  Core settle(Core core) {
    const std::uint32_t culprit = blame(core);
    std::uint64_t horizon = 0;  // operations that are invoked later do not matter
    for (CompactOp& op : core.ops) {
      op = all_[place(all_, op.origin)];
      if (op.ret != CompactOp::kPending) horizon = std::max(horizon, op.ret);
    }
    std::vector<CompactOp> ops = all_;
    while (ops.back().call > horizon) ops.pop_back();
    OptionalSearch<M> search(machine_, classes_, ops, steps_);
    Indices found;
    for (const CompactOp& op : core.ops) found.push_back(static_cast<std::uint32_t>(place(ops, op.origin)));
    // The result depends on the assumed origin of values, and on the order in which operations are dropped.
    Indices best;
    std::size_t spare = kNoIndex;
    for (int way = 0; way < 4 && spare > 0; ++way) {
      Indices one = found;
      add_origins(search, ops, one, way < 2);
      minimize(search, ops, one, culprit, way % 2 == 1);
      const std::size_t left = spares(search, one);
      if (std::pair(left, one.size()) >= std::pair(spare, best.size())) continue;
      best = std::move(one);
      spare = left;
    }
    core.ops.clear();
    for (const std::uint32_t i : best) core.ops.push_back(ops[i]);
    core.failing = place(core.ops, culprit);
    if (core.failing == core.ops.size()) core.failing = last_result(core.ops);
    return core;
  }

 private:
  using Indices = typename OptionalSearch<M>::Indices;

  static std::size_t place(const std::vector<CompactOp>& ops, std::uint32_t origin) {
    const auto at = std::find_if(ops.begin(), ops.end(), [&](const CompactOp& op) { return op.origin == origin; });
    return static_cast<std::size_t>(at - ops.begin());
  }

  // Whether the operation has a result.
  bool answers(const CompactOp& op) const { return op.ret != CompactOp::kPending && !machine_.always(op.cls); }

  std::size_t last_result(const std::vector<CompactOp>& ops) const {
    std::size_t last = 0;
    for (std::size_t i = 0; i < ops.size(); ++i) {
      if (answers(ops[i]) && (!answers(ops[last]) || ops[i].ret > ops[last].ret)) last = i;
    }
    return last;
  }

  std::uint32_t blame(const Core& core) {
    constexpr std::size_t most = 16;
    const std::uint32_t stuck = core.ops[core.failing].origin;
    std::vector<std::uint32_t> candidates;
    for (const CompactOp& op : core.ops) {
      if (op.origin != stuck && machine_.pure(op.cls) && answers(op) && candidates.size() < most) candidates.push_back(op.origin);
    }
    if (candidates.empty()) return stuck;
    std::uint32_t best = stuck;
    std::uint64_t furthest = reach_without(stuck);
    for (std::size_t i = candidates.size(); i-- > 0 && furthest != CompactOp::kPending && furthest != 0;) {
      const std::uint64_t reach = reach_without(candidates[i]);
      if (reach <= furthest) continue;
      best = candidates[i];
      furthest = reach;
    }
    return best;
  }

  // Tests how far a search gets if the outcome of this operation is unknown. Returns the position of the completion that no order
  // can pass. kPending: an order explains everything. 0: the search ran out of steps.
  std::uint64_t reach_without(std::uint32_t origin) {
    std::vector<CompactOp> ops = all_;
    const std::size_t at = place(ops, origin);
    if (machine_.pure(ops[at].cls)) {
      ops.erase(ops.begin() + static_cast<std::ptrdiff_t>(at));
    } else {
      ops[at].ret = CompactOp::kPending;
    }
    Race<M> race(ops, classes_, machine_);
    const std::uint64_t may = steps_ / 4;
    for (std::uint64_t budget = 4096; !race.over() && race.steps() <= may; budget *= 2) {
      race.turn(std::min(budget, may), std::size_t{64} << 20U);
    }
    steps_ -= std::min(steps_, race.steps() + ops.size() * 8);
    if (race.verdict() == Verdict::valid) return CompactOp::kPending;
    return race.verdict() == Verdict::invalid ? ops[race.problem().events[race.frontier()] / 2].ret : 0;
  }

  // Adds the last operation that leads to a result, if no other in the core does. With `plain_ones`, also the last plain one
  // (such as a write), if there is none.
  void add_origins(OptionalSearch<M>& search, const std::vector<CompactOp>& ops, Indices& core, bool plain_ones) {
    constexpr std::size_t most = 64;
    for (std::size_t i = 0; i < core.size() && core.size() < most; ++i) {
      const std::uint32_t op = core[i];
      const bool there = std::any_of(core.begin(), core.end(), [&](std::uint32_t o) {
        return o != op && plain(ops[o]) && ops[o].call < ops[op].ret && leads_to(ops[o].cls, ops[op].cls);
      });
      if (there || machine_.always(ops[op].cls)) continue;
      const std::uint32_t origin = origin_of(ops, core, op);
      if (origin != kNoIndex && ((plain_ones && plain(ops[origin])) || !search.has_origin(core, op))) core.push_back(origin);
    }
    std::sort(core.begin(), core.end());
  }

  bool plain(const CompactOp& op) const { return machine_.always(op.cls) && !machine_.pure(op.cls); }

  std::uint32_t origin_of(const std::vector<CompactOp>& ops, const Indices& have, std::uint32_t wanted) {
    std::uint32_t found = kNoIndex;
    for (auto i = static_cast<std::uint32_t>(ops.size()); i-- > 0;) {
      if (ops[i].call > ops[wanted].ret || machine_.pure(ops[i].cls) || (found != kNoIndex && !plain(ops[i]))) continue;
      if (!leads_to(ops[i].cls, ops[wanted].cls) || std::find(have.begin(), have.end(), i) != have.end()) continue;
      found = i;
      if (plain(ops[i])) break;
    }
    return found;
  }

  // Whether the effect of class `from` can give the state that class `to` needs. It tries the initial state and others.
  bool leads_to(std::uint32_t from, std::uint32_t to) {
    if (!machine_.may_see(to, from)) return false;
    const auto leads = [&](std::uint32_t state) {
      const std::uint32_t after = state == kNoIndex ? kNoIndex : machine_.next(state, from);
      return after != kNoIndex && machine_.next(after, to) != kNoIndex;
    };
    if (leads(machine_.initial())) return true;
    if (machine_.always(from) || classes_ > 1000) return false;
    for (std::uint32_t cls = 0; cls < classes_; ++cls) {
      if (leads(machine_.next(machine_.initial(), cls))) return true;
    }
    return false;
  }

  // Drops operations while two conditions hold: the rest is still a violation, and every result in it has an origin.
  void minimize(OptionalSearch<M>& search, const std::vector<CompactOp>& ops, Indices& core, std::uint32_t culprit, bool latest) {
    if (!search.impossible(core)) return;  // it is a violation for another reason: see CoreFinder
    // Observations are dropped first. Then operations that need a certain state, then the earliest (or the latest). The blamed
    // one is last.
    const auto rank = [&](std::uint32_t i) {
      return ops[i].origin == culprit ? 3 : machine_.pure(ops[i].cls) ? 0 : machine_.always(ops[i].cls) ? 2 : 1;
    };
    Indices order = core;
    if (latest) std::reverse(order.begin(), order.end());
    std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return rank(a) < rank(b); });
    for (bool again = true; again;) {
      again = false;
      for (const std::uint32_t i : order) {
        Indices rest = without(core, i);
        if (rest.size() == core.size() || rest.empty() || loses_origin(search, core, rest) || !search.impossible(rest)) continue;
        core = std::move(rest);
        again = true;
      }
    }
  }

  static Indices without(const Indices& all, std::uint32_t one) {
    Indices rest;
    std::copy_if(all.begin(), all.end(), std::back_inserter(rest), [&](std::uint32_t i) { return i != one; });
    return rest;
  }

  // Whether a result in the rest had an origin in the whole core, but has none now.
  bool loses_origin(OptionalSearch<M>& search, const Indices& whole, const Indices& rest) {
    return std::any_of(rest.begin(), rest.end(),
                       [&](std::uint32_t i) { return !search.has_origin(rest, i) && search.has_origin(whole, i); });
  }

  // The number of operations that could be dropped: the others alone still have no order, and each result has its origin. They
  // are only necessary because an operation outside the core could replace them.
  std::size_t spares(OptionalSearch<M>& search, const Indices& core) {
    return static_cast<std::size_t>(std::count_if(core.begin(), core.end(), [&](std::uint32_t i) {
      const Indices rest = without(core, i);
      return !rest.empty() && !loses_origin(search, core, rest) && search.impossible(rest, true);
    }));
  }

  M& machine_;
  std::uint32_t classes_;
  const std::vector<CompactOp>& all_;
  std::uint64_t steps_;
};

}  // namespace sim::check
