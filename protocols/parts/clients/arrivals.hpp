// Arrivals: when a client begins its requests.
//
// Closed loop (`interval` 0): one request at a time, the next one `think` after the reply. Open loop: requests arrive as a
// Poisson process, independently of the answers, up to `in_flight` at once. Further arrivals are dropped, as by a client with a
// bounded queue. Recorded arrivals are an open loop too.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/check/dropped.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/random.hpp"
#include "sim/node/node.hpp"

namespace protocols::clients {

/// The base of a Client with a slot for each request in flight. It has no state. The client has a `workload`, the counters
/// `issued` and `shed`, busy(slot) and begin(ctx, slot). Next is its timer. Its start() calls Replay::skip_to().
template <class Client, class Next>
class Arrivals {
 public:
  /// The highest number of slots that fits into the numbers of processes.
  static constexpr std::uint32_t kMaxSlots = 1000;
  static constexpr bool kReplays = true;
  friend bool operator==(const Arrivals&, const Arrivals&) = default;

  void on(sim::Ctx& ctx, const Next&) {
    if (done()) return;
    client().workload.arrivals.take();
    const std::uint32_t slots = slots_for(client().workload);
    std::uint32_t slot = 0;
    while (slot < slots && client().busy(slot)) ++slot;
    if (slot == slots) {
      ++client().shed;
      ctx.tell(sim::check::RequestDropped{});
    } else {
      client().begin(ctx, slot);
    }
    if (client().workload.open_loop()) arm_next(ctx);
  }

 protected:
  static std::uint32_t slots_for(const sim::check::Workload& w) {
    return w.open_loop() ? std::clamp(w.in_flight, 1U, kMaxSlots) : 1U;
  }
  /// The process of a slot in the history. A slot that gives up a request continues as the next generation.
  static std::uint64_t process_of(const sim::Ctx& ctx, std::uint32_t slot, std::uint64_t generation) {
    return generation * 1'000'000'000 + std::uint64_t{index(ctx.self())} * kMaxSlots + slot;
  }

  void arm_next(sim::Ctx& ctx) {
    if (done()) return;
    const sim::check::Workload& w = client().workload;
    const sim::Duration usual = w.interval > sim::Duration{} ? sim::exponential(ctx.stream("arrival"), w.interval) : w.think;
    if (const auto after = w.wait(ctx.steady_now(), usual)) ctx.set_timer(Next{}, *after);
  }
  /// Call it when the request of a slot has ended.
  void ended(sim::Ctx& ctx, std::uint32_t slot) {
    const sim::check::Workload& w = client().workload;
    if (w.open_loop() || done()) return;
    if (w.think > sim::Duration{} || !w.steady()) {
      arm_next(ctx);
    } else {
      client().begin(ctx, slot);
    }
  }

 private:
  Client& client() { return static_cast<Client&>(*this); }
  bool done() { return client().workload.operations > 0 && client().issued >= client().workload.operations; }
};

}  // namespace protocols::clients
