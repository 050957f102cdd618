// Attention: which claims are checked after an event.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/check/occasion.hpp"
#include "sim/check/per_node.hpp"

namespace sim::check {

/// Decides after each event which claims of one group are checked. Each claim has one bit. Claims beyond the 63rd share the last
/// bit.
class Attention {
 public:
  using Claims = std::uint64_t;

  /// The next claim, with its occasion. Returns its bit, or 0 if it shares one.
  Claims add(const Occasion& occasion);
  /// Whether the next claim would share its bit, and so be checked after every event.
  bool full() const { return claims_ >= kLast; }
  /// The claims to check after an event at this node. `told`: it told observers something.
  Claims after(const Sight& changed, Time now, bool told = false);
  /// The same with the values that it told. A claim that waits for other types is left out.
  Claims after(const Sight& changed, Time now, std::span<const Payload> told) {
    const Claims out = after(changed, now);
    return told.empty() ? out : out | hearers_of(told);
  }
  /// Calls `ask(n)` for the number n of each of these claims, in order. The first claim has the number 0.
  template <class Ask>
  void for_each(Claims claims, Ask&& ask) const {
    for (; claims != 0; claims &= claims - 1) {
      const auto n = static_cast<std::size_t>(std::countr_zero(claims));
      if (n >= claims_) return;
      ask(n);
    }
    for (std::size_t n = kLast + 1; n < claims_; ++n) ask(n);
  }
  /// A node has stopped in its event, which no claim sees.
  void note_stop();
  /// The n-th claim need not be checked any more. Without effect for claims that share their bit.
  void drop(std::size_t n);

 private:
  static constexpr std::size_t kLast = 63;
  static constexpr std::size_t kMaxFields = 32;
  struct Watched {
    std::uint64_t (*value)(const Sight&);
    const void* (*place)(const Sight&);
    std::size_t size;
    Claims claims = 0;        // those that look at it
    std::ptrdiff_t from = 0;  // if it has a place: the eight bytes that end with the field begin here, counted from the node
    std::uint64_t mask = 0;   // the field among them

    void find(const Sight& at);
  };
  struct Timed {
    Claims claim;
    Duration every;
    Time due;
  };
  struct Seen {
    std::array<std::uint64_t, kMaxFields> values{};
    std::uint32_t lives = 0;
  };
  struct OfType {
    const void* type;
    Claims claims;
  };
  static void add_to(std::vector<OfType>& known, const void* type, Claims claim);
  static Claims claims_of(const std::vector<OfType>& known, const void* type);
  Claims come_due(Time now);
  Claims hearers_of(std::span<const Payload> told) const;

  std::size_t claims_ = 0;
  Claims always_ = 0;
  Claims told_ = 0;
  Claims hears_all_ = 0;  // those of them that name no type
  std::vector<OfType> by_told_type_;
  std::vector<OfType> by_node_type_;
  OfType last_node_{};      // the type of the last event's node, with its claims. It seldom changes: most groups have one type
  Claims only_timed_ = 0;   // each may look at every node, so thousands of nodes that start must not each ask for it
  Time due_ = Time::max();  // of the next timed claim
  // All nodes of a group have one type. So a field that has a place has the same one in each of them. To compare its bytes there
  // takes a third of the time of a call.
  std::vector<Watched> placed_;
  std::vector<Watched> called_;
  std::vector<Timed> timed_;
  PerNode<Seen> seen_;
  bool heeds_stops_ = false;
};

}  // namespace sim::check
