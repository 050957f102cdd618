#include "protocols/compute/mpi/plans.hpp"

#include <algorithm>
#include <bit>

namespace protocols::mpi {

namespace {

/// Writes one rank's plan. Ranks are counted from `origin_`, so that the root of a tree is always 0.
class Planner {
 public:
  using u32 = std::uint32_t;
  Planner(const Shape& shape, Algorithm algorithm, Mutant planted)
      : s_(shape), p_(shape.ranks), me_(shape.rank), plan_{.algorithm = algorithm}, mutant(planted) {}

  Plan make() && {
    switch (s_.kind) {
      case Kind::barrier: barrier(); break;
      case Kind::bcast: bcast(); break;
      case Kind::gather:
      case Kind::scatter: rooted(s_.kind == Kind::gather); break;
      case Kind::allgather: allgather(); break;
      case Kind::alltoall: alltoall(); break;
      case Kind::reduce: reduce(); break;
      case Kind::allreduce: allreduce(); break;
      case Kind::reduce_scatter: reduce_scatter(); break;
      case Kind::scan:
      case Kind::exscan: scan(); break;
      case Kind::neighbors: break;
    }
    return std::move(plan_);
  }

 private:
  struct Range {
    u32 first;
    u32 count;
  };

  bool uses(Algorithm algorithm) const { return plan_.algorithm == algorithm; }
  void count_from(u32 root) {
    origin_ = root;
    me_ = (s_.rank + p_ - root) % p_;
  }
  void use_blocks(u32 blocks, bool cut) {
    plan_.blocks = plan_.slots = plan_.results = blocks;
    plan_.cut = cut;
  }
  Range everything() const { return {0, plan_.blocks}; }

  void step(Act act, u32 peer, Range slots, u32 mask = 0) {
    plan_.steps.push_back({.act = act, .peer = (peer + origin_) % p_, .first = slots.first, .count = slots.count, .mask = mask});
  }
  void local(Act act, u32 from, u32 to) { plan_.steps.push_back({.act = act, .local = true, .peer = from, .first = to}); }
  void fence() { plan_.steps.push_back({.act = Act::fence}); }
  void send(u32 to, Range slots) {
    step(Act::send, to, slots);
    fence();
  }
  void exchange(u32 to, Range out, Act act, u32 from, Range in) {
    step(Act::send, to, out);
    step(act, from, in);
    fence();
  }

  // ---- Trees. The subtree of v is v .. v + width(v) - 1. `shares`: each rank has a block; otherwise all blocks travel.
  u32 width(u32 v) const { return v == 0 ? std::bit_ceil(p_) : v & (~v + 1); }
  Range subtree(u32 v, bool shares, u32 shift) const {
    return shares ? Range{(v + shift) % p_, std::min(width(v), p_ - v)} : everything();
  }
  void down_tree(bool shares, u32 shift = 0) {
    if (me_ > 0) step(Act::take, me_ - width(me_), subtree(me_, shares, shift));
    for (u32 d = width(me_) / 2; d > 0; d /= 2) {
      if (me_ + d < p_) send(me_ + d, subtree(me_ + d, shares, shift));
    }
  }
  void up_tree(bool shares, u32 shift = 0) {
    for (u32 d = 1; d < width(me_) && me_ + d < p_; d *= 2)
      step(shares ? Act::take : Act::fold_right, me_ + d, subtree(me_ + d, shares, shift));
    if (me_ > 0) send(me_ - width(me_), subtree(me_, shares, shift));
  }

  // ---- Rank v begins with the block v + `shift`, and passes on what it has got.
  void around_ring(Act act, u32 shift) {
    for (u32 i = 0; i + 1 < p_; ++i)
      exchange(me_ + 1, {(me_ + shift + p_ - i) % p_, 1}, act, me_ + p_ - 1, {(me_ + shift + p_ - i - 1) % p_, 1});
  }

  // ---- Hypercubes. The first 2 * extra() ranks pair up, and the even one of each pair sits out. The others are the corners.
  u32 extra() const { return p_ - std::bit_floor(p_); }
  bool sits_out() const { return me_ < 2 * extra() && me_ % 2 == 0; }
  u32 corner() const { return me_ < 2 * extra() ? me_ / 2 : me_ - extra(); }
  u32 rank_at(u32 corner) const { return corner < extra() ? 2 * corner + 1 : corner + extra(); }
  void pair_up() {
    BUG(extra_ranks_forgotten) return;
    if (sits_out()) return send(me_ + 1, everything());
    if (me_ < 2 * extra()) step(Act::fold_left, me_ - 1, everything());
  }
  void share_result() {
    if (sits_out()) return step(Act::take, me_ + 1, everything());
    if (me_ < 2 * extra()) send(me_ - 1, everything());
  }
  static Range half(u32 corner, u32 d) { return {corner & ~(d - 1), d}; }
  void double_whole() {
    for (u32 d = 1; d < std::bit_floor(p_); d *= 2) {
      const u32 peer = rank_at(corner() ^ d);
      exchange(peer, everything(), peer < me_ ? Act::fold_left : Act::fold_right, peer, everything());
    }
  }
  void halve_blocks() {
    for (u32 d = std::bit_floor(p_) / 2; d > 0; d /= 2)
      exchange(rank_at(corner() ^ d), half(corner() ^ d, d), Act::fold_left, rank_at(corner() ^ d), half(corner(), d));
  }
  void double_blocks() {
    for (u32 d = 1; d < std::bit_floor(p_); d *= 2)
      exchange(rank_at(corner() ^ d), half(corner(), d), Act::take, rank_at(corner() ^ d), half(corner() ^ d, d));
  }
  void gather_blocks(u32 to) {
    for (u32 d = 1; d < std::bit_floor(p_); d *= 2) {
      if (((corner() ^ to) & d) != 0) return send(rank_at(corner() ^ d), half(corner(), d));
      step(Act::take, rank_at(corner() ^ d), half(corner() ^ d, d));
    }
  }

  // ---- The collectives.
  void barrier() {
    plan_.results = 0;
    if (uses(Algorithm::recursive_doubling)) return double_whole();
    for (u32 d = 1; d < p_; d *= 2) exchange(me_ + d, everything(), Act::take, me_ + p_ - d, everything());
  }

  void bcast() {
    count_from(s_.root);
    if (uses(Algorithm::binomial)) return down_tree(false);
    if (uses(Algorithm::pipeline)) return pipeline();
    if (uses(Algorithm::split_binary)) return split_binary();
    use_blocks(p_, true);
    down_tree(true);
    if (uses(Algorithm::scatter_doubling)) return double_blocks();
    around_ring(Act::take, 0);
  }
  u32 segments(std::uint64_t size) const {
    return static_cast<u32>(std::clamp<std::uint64_t>((s_.bytes + size - 1) / size, 1, 4096));
  }
  void pipeline() {
    use_blocks(segments(131'072), true);
    for (u32 i = 0; i < plan_.blocks; ++i) {
      if (me_ > 0) step(Act::take, me_ - 1, {i, 1});
      if (me_ + 1 < p_) step(Act::send, me_ + 1, {i, 1});
    }
    fence();
  }
  // Each half of the data goes down one side of a binary tree, in segments of 1 KiB. Then the two sides exchange them in pairs.
  void split_binary() {
    const u32 n = segments(2048);
    use_blocks(2 * n, true);
    const auto level = [](u32 v) { return std::bit_floor(v + 1) / 2; };  // the number of ranks of v's level on one side
    const auto left = [&](u32 v) { return ((v + 1) & level(v)) == 0; };
    const auto side = [&](u32 v) { return Range{left(v) ? 0 : n, n}; };
    for (u32 i = 0; i < n; ++i) {
      if (me_ > 0) step(Act::take, (me_ - 1) / 2, {side(me_).first + i, 1});
      for (u32 child = 2 * me_ + 1; child <= 2 * me_ + 2 && child < p_; ++child) step(Act::send, child, {side(child).first + i, 1});
    }
    if (me_ == 0) {
      for (u32 v = 1; v < p_; ++v) {
        if (left(v) && v + level(v) >= p_) step(Act::send, v, {n, n});
      }
      return fence();
    }
    const u32 twin = left(me_) ? me_ + level(me_) : me_ - level(me_);
    if (twin < p_) return exchange(twin, side(me_), Act::take, twin, side(twin));
    step(Act::take, 0, {n, n});
    fence();
  }

  void rooted(bool gathers) {
    count_from(s_.root);
    use_blocks(p_, false);
    (gathers ? plan_.input : plan_.result) = s_.rank;
    plan_.results = !gathers ? 1 : me_ == 0 ? p_ : 0;
    if (uses(Algorithm::binomial)) return gathers ? up_tree(true, s_.root) : down_tree(true, s_.root);
    if (me_ > 0) step(gathers ? Act::send : Act::take, 0, {s_.rank, 1});
    for (u32 v = 1; me_ == 0 && v < p_; ++v) step(gathers ? Act::take : Act::send, v, {(v + s_.root) % p_, 1});
    fence();
  }

  void allgather() {
    use_blocks(p_, false);
    plan_.input = me_;
    if (uses(Algorithm::recursive_doubling)) return double_blocks();
    if (uses(Algorithm::ring)) return around_ring(Act::take, 0);
    for (u32 d = 1; d < p_; d *= 2)
      exchange(me_ + p_ - d, {me_, std::min(d, p_ - d)}, Act::take, me_ + d, {(me_ + d) % p_, std::min(d, p_ - d)});
  }

  void alltoall() {
    use_blocks(p_, false);
    plan_.slots = 2 * p_;
    plan_.result = p_;
    if (uses(Algorithm::bruck)) {  // the block that has i ranks to go stays in slot me + i of whoever holds it
      for (u32 d = 1; d < p_; d *= 2) {
        step(Act::send, me_ + d, {me_, p_}, d);
        step(Act::take, me_ + p_ - d, {me_, p_}, d);
        fence();
      }
      for (u32 i = 0; i < p_; ++i) local(Act::take, (me_ + i) % p_, p_ + (me_ + p_ - i) % p_);
      return;
    }
    local(Act::take, me_, p_ + me_);
    for (u32 i = 1; i < p_ && uses(Algorithm::linear); ++i) step(Act::send, me_ + i, {(me_ + i) % p_, 1});
    for (u32 i = 1; i < p_; ++i) {
      if (uses(Algorithm::pairwise)) step(Act::send, me_ + i, {(me_ + i) % p_, 1});
      step(Act::take, me_ + p_ - i, {p_ + (me_ + p_ - i) % p_, 1});
      if (uses(Algorithm::pairwise) || i + 1 == p_) fence();
    }
  }

  void reduce() {
    if (uses(Algorithm::rabenseifner)) {
      count_from(extra() > 0 ? (s_.root + p_ - 1) % p_ : s_.root);  // so the root is corner 0
      use_blocks(std::bit_floor(p_), true);
      pair_up();
      if (!sits_out()) {
        halve_blocks();
        gather_blocks(0);
      }
    } else if ((s_.flags & kKeepsOrder) == 0) {
      count_from(s_.root);
      up_tree(false);
    } else {  // only a tree from rank 0 keeps the order of the ranks
      up_tree(false);
      if (s_.root != 0 && me_ == 0) send(s_.root, everything());
      if (s_.root != 0 && me_ == s_.root) step(Act::take, 0, everything());
    }
    if (s_.rank != s_.root) plan_.results = 0;
  }

  void allreduce() {
    if (uses(Algorithm::reduce_bcast)) {
      up_tree(false);
      return down_tree(false);
    }
    if (uses(Algorithm::ring)) {
      use_blocks(p_, true);
      around_ring(Act::fold_left, 0);
      return around_ring(Act::take, 1);
    }
    if (uses(Algorithm::rabenseifner)) use_blocks(std::bit_floor(p_), true);
    pair_up();
    if (!sits_out() && uses(Algorithm::rabenseifner)) {
      halve_blocks();
      double_blocks();
    } else if (!sits_out()) {
      double_whole();
    }
    share_result();
  }

  void reduce_scatter() {
    use_blocks(p_, false);
    plan_.result = me_;
    plan_.results = 1;
    if (uses(Algorithm::recursive_halving)) return halve_blocks();
    if (uses(Algorithm::binomial)) {
      up_tree(false);
      return down_tree(true);
    }
    for (u32 i = 1; i < p_; ++i) exchange(me_ + i, {(me_ + i) % p_, 1}, Act::fold_left, me_ + p_ - i, {me_, 1});
  }

  // Slot 0 has the fold up to this rank, slot 1 the same without it, and slot 2 what has just arrived.
  void scan() {
    const bool exclusive = s_.kind == Kind::exscan;
    plan_.slots = 3;
    plan_.result = exclusive ? 1 : 0;
    plan_.results = exclusive && me_ == 0 ? 0 : 1;
    for (u32 d = 1; d < p_; d *= 2) {
      if (me_ + d < p_) step(Act::send, me_ + d, {0, 1});
      if (me_ >= d) {
        step(Act::take, me_ - d, {2, 1});
        if (exclusive) local(d == 1 ? Act::take : Act::fold_left, 2, 1);
        local(Act::fold_left, 2, 0);
      }
      fence();
    }
  }

  const Shape& s_;
  u32 p_;
  u32 me_;
  u32 origin_ = 0;
  Plan plan_;
  Mutant mutant;
};

}  // namespace

std::vector<std::uint32_t> Plan::slots_of(const Step& step) const {
  std::vector<std::uint32_t> out;
  for (std::uint32_t i = 0; i < step.count; ++i) {
    if (step.mask == 0 || (i & step.mask) != 0) out.push_back(step.first < blocks ? (step.first + i) % blocks : step.first + i);
  }
  return out;
}

Plan plan_of(const Shape& shape, Algorithm algorithm, Mutant mutant) { return Planner(shape, algorithm, mutant).make(); }

Plan plan_of_neighbors(const std::vector<std::uint32_t>& to, const std::vector<std::uint32_t>& from) {
  const auto out = static_cast<std::uint32_t>(to.size());
  const auto in = static_cast<std::uint32_t>(from.size());
  Plan plan{.algorithm = Algorithm::linear, .blocks = out, .slots = out + in, .result = out, .results = in};
  for (std::uint32_t i = 0; i < out; ++i) plan.steps.push_back({.act = Act::send, .peer = to[i], .first = i});
  for (std::uint32_t i = 0; i < in; ++i) plan.steps.push_back({.act = Act::take, .peer = from[i], .first = out + i});
  plan.steps.push_back({.act = Act::fence});
  return plan;
}

}  // namespace protocols::mpi
