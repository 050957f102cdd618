// Cores: how the processes of a host share its cores. It is a plain value: the engine tells it the time, and asks when the next
// work is done.
//
// A process hands in pieces of work, each for one core. They begin in order, and as many run at once as there are cores.
//
// Processes share the cores by weight, in shares of any size (generalized processor sharing). Linux's fair scheduler is close to
// this. No process gets more than it can use, and the others share the rest.
//
// A quota works in periods, like Linux's CFS bandwidth control. If a process has used up its quota, it stops until the next
// period. Periods begin at whole multiples of their length.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "sim/core/ids.hpp"
#include "sim/core/time.hpp"
#include "sim/node/limits.hpp"

namespace sim {

class Cores {
 public:
  Cores() = default;
  /// `count`: number of cores; 0: unlimited. `speed`: 1'000'000'000 is the speed at which work is measured. Twice that halves the
  /// time.
  Cores(std::uint32_t count, std::uint64_t speed) : count_(count), speed_(speed) {}

  /// Sets the limits of a process. Without this call, they are Limits{}.
  void limit(NodeId process, const Limits& limits) { find(process).limits = limits; }
  /// The speed from `now` on.
  void set_speed(Time now, std::uint64_t speed);
  /// The process wants a core for this long, from `now` on. take_done() returns `number` when the work is done.
  void add(Time now, NodeId process, std::uint64_t number, Duration work);
  /// The process stops, or continues.
  void halt(Time now, NodeId process, bool halted);
  /// The process has ended. Its work is deleted.
  void drop(Time now, NodeId process);
  /// The time of the next event if no work is added. Time::max(): never.
  Time next() const { return next_; }
  /// Advances the time to `now`, and takes the next finished piece of work: its process and its number. False: there is none.
  bool take_done(Time now, NodeId& process, std::uint64_t& number);
  /// The core time that a process has used, up to the last call with a time.
  CpuUse use(NodeId process) const;
  /// The same for all processes, also those that have ended.
  Duration used() const;

 private:
  struct Piece {
    std::int64_t left = 0;  // waiting pieces: the work; started pieces: the value of `served` at which the piece is done
    std::uint64_t number = 0;
  };
  struct Share {
    NodeId process{};
    Limits limits;
    bool halted = false;
    bool throttled = false;
    std::int64_t served = 0;   // work that each started piece has got since the first; all pieces of one process get the same
    std::uint64_t rate = 0;    // share of a core for each started piece, in billionths
    std::vector<Piece> begun;  // ordered by the time at which they are done
    std::deque<Piece> waiting;
    std::int64_t spent = 0;    // part of the quota that was used in this period
    std::int64_t period = -1;  // the number of the period that `spent` refers to
    CpuUse use;

    bool wants() const { return !halted && !throttled && !begun.empty(); }
  };

  Share& find(NodeId process);
  void advance(Time now);
  void pass(Share& share, Time until);
  void begin_work(Share& share) const;
  void refill(Share& share);
  void divide();
  void look_ahead();
  Time due(const Share& share) const;

  std::uint32_t count_ = 0;
  std::uint64_t speed_ = 1'000'000'000;
  Duration used_by_ended_{};
  Time now_{};
  Time next_ = Time::max();
  std::vector<Share> shares_;                           // in the order of their first work
  std::vector<std::pair<NodeId, std::uint64_t>> done_;  // not taken yet, latest first
};

}  // namespace sim
