// The search for a sequential order. It is a depth-first search over the prefixes of the processes, and remembers the places that
// it has visited.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/consistency/linearizability_problem.hpp"

namespace sim::check {

/// One operation of a process, in the partition of its object.
struct SessionOp {
  std::uint32_t origin = 0;
  std::uint32_t partition = 0;
  std::uint32_t cls = 0;
  std::uint64_t invoked = 0;  ///< affects only the order of the search
};

/// An operation with an unknown outcome, and the operations that must come before it.
struct LooseOp {
  SessionOp op;
  std::uint32_t session = 0;
  std::uint32_t after = 0;  ///< number of the session's operations that come before it
};

/// Processes' operations in their order.
struct Sessions {
  std::vector<std::vector<SessionOp>> all;
  std::vector<LooseOp> loose;
};

/// Searches for an order.
template <Machine M>
class SequentialSearch {
 public:
  SequentialSearch(std::vector<Partition<M>>& partitions, const Sessions& sessions, const Limits& limits)
      : partitions_(partitions), sessions_(sessions), limits_(limits) {
    width_ = sessions.all.size() + partitions.size() + (sessions.loose.size() + 31) / 32;
    now_.assign(width_, 0);
    for (std::size_t p = 0; p < partitions.size(); ++p) state(static_cast<std::uint32_t>(p)) = partitions[p].machine.initial();
  }

  Verdict run() {
    remaining_ = 0;
    for (const auto& session : sessions_.all) remaining_ += session.size();
    look();
    if (remaining_ == 0) return Verdict::valid;
    if (!remember()) return Verdict::undecided;
    frames_.push_back(frame());
    while (!frames_.empty()) {
      Frame& frame = frames_.back();
      if (frame.choice == frame.choices.size()) {
        frames_.pop_back();
        continue;
      }
      if (steps >= limits_.steps || bytes() > limits_.bytes) return Verdict::undecided;
      // back to the state at the beginning of the frame
      now_ = frame.before;
      remaining_ = frame.remaining;
      order_.resize(frame.order);
      if (!choose(frame.choices[frame.choice++])) continue;
      look();
      if (remaining_ == 0) return Verdict::valid;
      furthest_ = std::min(furthest_, remaining_);
      if (remember()) frames_.push_back(this->frame());
    }
    return Verdict::invalid;
  }

  const std::vector<std::size_t>& order() const { return order_; }
  std::size_t furthest() const { return furthest_; }
  std::uint64_t steps = 0;

 private:
  struct Frame {
    std::size_t choice = 0;
    std::vector<std::uint32_t> choices;  // sessions, then loose operations
    std::size_t order = 0;
    std::vector<std::uint32_t> before;
    std::size_t remaining = 0;
  };

  std::uint32_t& position(std::size_t session) { return now_[session]; }
  std::uint32_t& state(std::uint32_t partition) { return now_[sessions_.all.size() + partition]; }
  std::uint32_t& bits(std::size_t loose) { return now_[sessions_.all.size() + partitions_.size() + loose / 32]; }

  // The possible next operations, the earliest first, because most histories are nearly linearizable.
  Frame frame() {
    std::vector<std::pair<std::uint64_t, std::uint32_t>> next;
    for (std::size_t s = 0; s < sessions_.all.size(); ++s) {
      if (position(s) < sessions_.all[s].size()) {
        next.emplace_back(sessions_.all[s][position(s)].invoked, static_cast<std::uint32_t>(s));
      }
    }
    std::sort(next.begin(), next.end());
    Frame out;
    for (const auto& [invoked, session] : next) out.choices.push_back(session);
    // Operations that may never have happened are tried last.
    for (std::size_t k = 0; k < sessions_.loose.size(); ++k) {
      const LooseOp& op = sessions_.loose[k];
      if ((bits(k) & (std::uint32_t{1} << (k % 32))) == 0 && position(op.session) >= op.after) {
        out.choices.push_back(static_cast<std::uint32_t>(sessions_.all.size() + k));
      }
    }
    out.order = order_.size();
    out.before = now_;
    out.remaining = remaining_;
    return out;
  }

  // An operation that changes nothing can be placed as soon as possible.
  void look() {
    for (bool again = true; again;) {
      again = false;
      for (std::size_t s = 0; s < sessions_.all.size(); ++s) {
        const auto& session = sessions_.all[s];
        while (position(s) < session.size()) {
          const SessionOp& op = session[position(s)];
          M& machine = partitions_[op.partition].machine;
          ++steps;
          if (!machine.pure(op.cls) || machine.next(state(op.partition), op.cls) == kNoIndex) break;
          order_.push_back(op.origin);
          ++position(s);
          --remaining_;
          again = true;
        }
      }
    }
  }

  bool choose(std::size_t choice) {
    ++steps;
    const bool loose = choice >= sessions_.all.size();
    if (!loose) {
      if (position(choice) == sessions_.all[choice].size()) return false;
      if (!apply(sessions_.all[choice][position(choice)])) return false;
      ++position(choice);
      --remaining_;
      return true;
    }
    const std::size_t k = choice - sessions_.all.size();
    const LooseOp& op = sessions_.loose[k];
    const std::uint32_t bit = std::uint32_t{1} << (k % 32);
    if ((bits(k) & bit) != 0 || position(op.session) < op.after || !apply(op.op)) return false;
    bits(k) |= bit;
    return true;
  }

  bool apply(const SessionOp& op) {
    const std::uint32_t next = partitions_[op.partition].machine.next(state(op.partition), op.cls);
    if (next == kNoIndex) return false;
    state(op.partition) = next;
    order_.push_back(op.origin);
    return true;
  }

  // False if it has been here before.
  bool remember() {
    std::uint64_t hash = width_;
    for (const std::uint32_t word : now_) hash = mix(hash ^ word) + 0x9E3779B97F4A7C15U;
    const auto fresh = static_cast<std::uint32_t>(been_.size() / width_);
    const auto same = [&](std::uint32_t i) {
      return std::equal(now_.begin(), now_.end(), been_.begin() + static_cast<std::ptrdiff_t>(i * width_));
    };
    if (width_ == 0 || index_.find_or_insert(hash, fresh, same) != fresh) return false;
    been_.insert(been_.end(), now_.begin(), now_.end());
    return true;
  }

  std::size_t bytes() const {
    std::size_t out = been_.capacity() * sizeof(std::uint32_t) + index_.bytes() +
                      frames_.size() * (width_ * 4 + sessions_.all.size() * 4 + sizeof(Frame));
    for (const auto& p : partitions_) out += p.machine.bytes();
    return out;
  }

  std::vector<Partition<M>>& partitions_;
  const Sessions& sessions_;
  const Limits& limits_;
  std::size_t width_ = 0;
  std::vector<std::uint32_t> now_;  // positions of sessions, states of partitions, loose operations that took effect
  std::size_t remaining_ = 0;
  std::size_t furthest_ = ~std::size_t{0};
  std::vector<std::size_t> order_;
  std::vector<Frame> frames_;
  std::vector<std::uint32_t> been_;
  IndexTable index_;
};

namespace detail {

/// The processes of a history, from its operations by object.
Sessions sessions_of(const History& history, const std::vector<std::vector<CompactOp>>& partitions);

/// The verdict without an explanation, and the smallest number of operations that were left.
template <Machine M>
std::pair<Judgement, std::size_t> search_sequential(std::vector<Partition<M>>& partitions, const History& history,
                                                    const Limits& limits) {
  std::vector<std::vector<CompactOp>> ops;
  ops.reserve(partitions.size());
  for (const auto& p : partitions) ops.push_back(p.ops);
  const Sessions sessions = sessions_of(history, ops);
  SequentialSearch<M> search(partitions, sessions, limits);
  Judgement out;
  out.verdict = search.run();
  out.steps = search.steps;
  if (out.verdict == Verdict::valid) out.order = search.order();
  return {std::move(out), search.furthest()};
}

/// An invalid judgement with its sentence.
Judgement unexplained(const History& history, std::vector<std::size_t> core, std::size_t failing);
/// Why a search stopped early: all but `left` operations were explained.
std::string left_open(std::uint64_t steps, std::size_t left, std::size_t operations, const Limits& limits);

}  // namespace detail

}  // namespace sim::check
