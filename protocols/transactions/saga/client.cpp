#include "protocols/transactions/saga/client.hpp"

#include <algorithm>
#include <vector>

namespace protocols::saga {

namespace {
constexpr std::uint64_t kMostAmount = 5;
constexpr std::uint64_t kTooMuch = 1000;    // sometimes an order is up to this large, often more than there is
constexpr std::uint64_t kOneInGreedy = 64;  // 1 in 64 orders is such an order
constexpr std::uint64_t kOneInAgain = 8;    // 1 in 8 orders repeats an earlier one
constexpr std::size_t kRemembered = 64;     // number of orders that may be placed again

// After a crash, a client starts again as another script, and so has its own new numbers.
std::uint64_t number_of(const sim::Proc& p, std::uint64_t n) {
  return std::uint64_t{index(p.self())} << 40U | p.script() << 24U | n;
}

Place draw(sim::Proc& p, const sim::check::Workload& w, OrderId number) {
  const std::uint64_t account = w.key_offset + p.choose("account", w.keys);
  const bool greedy = p.choose("greedy", kOneInGreedy) == 0;
  return {number, account, p.choose("amount", (greedy ? kTooMuch : kMostAmount) + 1)};
}

std::string text(const std::optional<Outcome>& outcome) {
  if (!outcome) return "";
  if (outcome->approved) return "approved";
  return outcome->unavailable ? "unavailable" : "refused";
}
}  // namespace

sim::Task<> Shopper::run(sim::Proc p, Shopper self, State& state) {
  self.workload.arrivals.skip_to(p.now());
  const sim::check::Workload& w = self.workload;
  const auto attempts =
      static_cast<std::uint32_t>(std::max<std::int64_t>(1, w.give_up_after.ns / std::max<std::int64_t>(1, w.retry_after.ns)));
  const auto members = p.members(w.target);
  const std::vector<sim::NodeId> targets(members.begin(), members.end());  // a new member invalidates the span
  std::uint64_t generation = 0;
  std::vector<Place> earlier;  // the newest overwrites the oldest
  while (!targets.empty() && (w.operations == 0 || state.asked < w.operations)) {
    const auto after = w.wait(p.now(), w.think);
    if (!after) co_return;  // it has left the system
    co_await p.sleep(*after);
    self.workload.arrivals.take();
    const bool again = !earlier.empty() && p.choose("again", kOneInAgain) == 0;
    const Place order = again ? earlier[p.choose("which", earlier.size())] : draw(p, w, number_of(p, state.asked + 1));
    if (!again && earlier.size() < kRemembered) {
      earlier.push_back(order);
    } else if (!again) {
      earlier[state.asked % kRemembered] = order;
    }
    ++state.asked;
    state.order = order;
    const std::uint64_t process = number_of(p, generation);
    p.observe(sim::check::Invoked{
        process, sim::check::Function::call, static_cast<std::uint32_t>(order.account), std::to_string(order.amount), {}});
    const sim::NodeId target = targets[self.any_member ? order.order % targets.size() : 0];
    const auto outcome = co_await p.call(target, order, {.timeout = w.retry_after, .attempts = attempts});
    using sim::check::Outcome;
    const Outcome told = !outcome ? Outcome::info : outcome->approved ? Outcome::ok : Outcome::fail;
    p.observe(sim::check::Returned{process, told, true, text(outcome)});
    if (outcome) {
      ++state.answered;
      state.outcome = *outcome;
      if (outcome->approved) state.approved.append(order.order);
    } else {
      ++state.given_up;
      ++generation;
    }
  }
}

}  // namespace protocols::saga
