#include "protocols/transactions/two_phase_commit/client.hpp"

#include <algorithm>
#include <vector>

namespace protocols::two_phase_commit {

namespace {
constexpr std::uint64_t kMostAmount = 20;
constexpr std::uint64_t kTooMuch = 2000;  // sometimes a request is up to this large, often more than there is
constexpr std::uint64_t kAbsurd = 1900;   // above this, it is nearly 2^64: a negative number, if somebody takes it for a signed one
constexpr std::uint64_t kOneInGreedy = 32;  // 1 in 32 transfers is such a request
constexpr std::uint64_t kOneInAgain = 8;    // 1 in 8 requests repeats an earlier one
constexpr std::size_t kRemembered = 64;     // number of requests that may be made again

// After a crash, a client starts again as another script, and so has its own new numbers.
std::uint64_t number_of(const sim::Proc& p, std::uint64_t n) {
  return std::uint64_t{index(p.self())} << 40U | p.script() << 24U | n;
}

Transfer draw(sim::Proc& p, const sim::check::Workload& w, std::uint64_t number, std::uint64_t participants) {
  Transfer transfer{.request = number};
  transfer.from = static_cast<std::uint32_t>(p.choose("payer", participants));
  transfer.to = static_cast<std::uint32_t>((transfer.from + 1 + p.choose("payee", participants - 1)) % participants);
  transfer.account = w.key_offset + p.choose("account", w.keys);
  const bool greedy = p.choose("greedy", kOneInGreedy) == 0;
  transfer.amount = p.choose("amount", (greedy ? kTooMuch : kMostAmount) + 1);
  if (transfer.amount > kAbsurd) transfer.amount = kAbsurd - transfer.amount;
  return transfer;
}
}  // namespace

sim::Task<> Payer::run(sim::Proc p, Payer self, State& state) {
  self.workload.arrivals.skip_to(p.now());
  const sim::check::Workload& w = self.workload;
  const auto members = p.members(w.target);
  const std::int64_t wait = std::max<std::int64_t>(1, w.retry_after.ns);
  const auto attempts = static_cast<std::uint32_t>(std::max<std::int64_t>(1, w.give_up_after.ns / wait));
  std::uint64_t generation = 0;
  std::vector<Transfer> earlier;  // the newest overwrites the oldest
  while (members.size() > 2 && (w.operations == 0 || state.asked < w.operations)) {
    const auto after = w.wait(p.now(), w.think);
    if (!after) co_return;  // it has left the system
    co_await p.sleep(*after);
    self.workload.arrivals.take();
    const bool again = !earlier.empty() && p.choose("again", kOneInAgain) == 0;
    const Transfer transfer =
        again ? earlier[p.choose("which", earlier.size())] : draw(p, w, number_of(p, state.asked + 1), members.size() - 1);
    if (!again && earlier.size() < kRemembered) {
      earlier.push_back(transfer);
    } else if (!again) {
      earlier[state.asked % kRemembered] = transfer;
    }
    ++state.asked;
    state.transfer = transfer;
    const std::uint64_t process = number_of(p, generation);
    p.observe(sim::check::Invoked{
        process, sim::check::Function::call, static_cast<std::uint32_t>(transfer.account), std::to_string(transfer.amount), {}});
    const auto done = co_await p.call(members.front(), transfer, {.timeout = {wait}, .attempts = attempts});
    using sim::check::Outcome;
    const Outcome outcome = !done ? Outcome::info : done->committed ? Outcome::ok : Outcome::fail;
    p.observe(sim::check::Returned{process, outcome, true, done && done->committed ? "committed" : "aborted"});
    if (done) {
      ++state.answered;
      state.committed = done->committed;
    } else {
      ++state.given_up;
      ++generation;
    }
  }
}

}  // namespace protocols::two_phase_commit
