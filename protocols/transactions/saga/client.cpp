#include "protocols/transactions/saga/client.hpp"

#include <algorithm>
#include <vector>

#include "sim/check/steps.hpp"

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

Place draw_or_repeat(sim::Proc& p, const sim::check::Workload& w, std::uint64_t asked, std::vector<Place>& earlier) {
  if (!earlier.empty() && p.choose("again", kOneInAgain) == 0) return earlier[p.choose("which", earlier.size())];
  const Place order = draw(p, w, number_of(p, asked + 1));
  if (earlier.size() < kRemembered) {
    earlier.push_back(order);
  } else {
    earlier[asked % kRemembered] = order;
  }
  return order;
}

Place order_of_step(const sim::Proc& p, const sim::check::Workload& w, std::uint64_t asked) {
  const sim::check::ClientStep& step = current_step(w);
  return {.order = number_of(p, asked + 1),
          .account = static_cast<std::uint64_t>(step.integer("account")),
          .amount = static_cast<std::uint64_t>(step.integer("amount"))};
}

std::string text(const std::optional<Outcome>& outcome) {
  if (!outcome) return "";
  if (outcome->approved) return "approved";
  return outcome->unavailable ? "unavailable" : "refused";
}
}  // namespace

void Shopper::step_grammar(const sim::check::Workload&, const sim::Value&, sim::check::StepGrammar& out) {
  using sim::check::StepType;
  const sim::check::StepArgument account{.name = "account",
                                         .type = StepType::integer,
                                         .doc = "the account at each service, modulo its number of accounts",
                                         .example = std::int64_t{0},
                                         .required = false};
  const sim::check::StepArgument amount{
      .name = "amount", .type = StepType::integer, .doc = "what each service takes from the account", .example = std::int64_t{1}};
  const sim::check::StepResult result{StepType::string, "the order's outcome", {"approved", "refused", "unavailable"}};
  out.functions.push_back({"order", "places an order; a service with too small a balance refuses it", {account, amount}, result});
}

sim::Task<> Shopper::run(sim::Proc p, Shopper self, State& state) {
  // A script has only the wall clock, whose offset must not cost it the first steps.
  if (!self.workload.has_steps() || p.script() > 0) self.workload.arrivals.skip_to(p.now());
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
    const Place order = w.has_steps() ? order_of_step(p, w, state.asked) : draw_or_repeat(p, w, state.asked, earlier);
    ++state.asked;
    state.order = order;
    const std::uint64_t process = number_of(p, generation);
    p.observe(sim::check::Invoked{
        process, sim::check::Function::call, static_cast<std::uint32_t>(order.account), std::to_string(order.amount), {}});
    sim::NodeId target = targets[self.any_member ? order.order % targets.size() : 0];
    if (w.has_steps()) {
      p.observe(step_began(w));
      target = current_step(w).to.value_or(target);
    }
    const auto outcome = co_await p.call(target, order, {.timeout = w.retry_after, .attempts = attempts});
    using sim::check::Outcome;
    const Outcome told = !outcome ? Outcome::info : outcome->approved ? Outcome::ok : Outcome::fail;
    p.observe(sim::check::Returned{process, told, true, text(outcome)});
    if (w.has_steps()) p.observe(step_ended(w, told, outcome ? sim::to_json(text(outcome)) : ""));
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
