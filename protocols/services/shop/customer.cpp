#include "protocols/services/shop/customer.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace protocols::shop {

/// A customer in its shop.
struct Visit {
  sim::Proc p;
  const sim::check::Workload& workload;
  Shopping::State& state;
  std::uint64_t process = 0;  ///< in the history: two numbers, one for each device
  std::vector<Buy> open{};    ///< orders whose outcome it does not know
  std::optional<Buy> last{};

  void note(Event event, Number number, Articles articles, sim::Time asked) {
    state.diary.append({event, number, articles, asked, p.now()});
  }
};

namespace {

constexpr std::uint64_t kDevices = 4;  // one change in this number comes from two devices at the same time
constexpr std::uint64_t kRegrets = 4;  // one change in this number takes an article out
constexpr std::uint64_t kAgain = 8;    // one order in this number is placed again later
constexpr std::uint64_t kChanges = 4;  // the largest number of changes before it orders
constexpr std::uint64_t kAssortment = 32;
constexpr Number kPlaces = 10'000;  // customers of one life

/// Each customer has its own carts, also after a crash.
Number first_cart(const sim::Proc& p) {
  const auto all = p.members("clients");
  const auto place = static_cast<Number>(std::find(all.begin(), all.end(), p.self()) - all.begin());
  return (static_cast<Number>(p.script()) * kPlaces + place) * kCarts;
}

Number number_of(const Fill& fill) { return fill.cart; }
Number number_of(const Buy& order) { return order.order; }
Number number_of(const Follow& follow) { return follow.order; }

/// Asks one server of the shop after the other. `device` is 0 or 1.
template <class Question>
sim::Task<std::optional<typename Question::Answer>> ask(Visit& visit, Question question, std::uint64_t device = 0) {
  using sim::check::Outcome;
  const sim::check::Workload& w = visit.workload;
  const sim::Time until = visit.p.now() + w.give_up_after;
  const std::uint64_t process = visit.process + device;
  visit.p.observe(
      sim::check::Invoked{process, sim::check::Function::call, number_of(question), std::string(Question::type_name()), {}});
  while (visit.p.now() < until) {
    const auto fronts = visit.p.members(w.target);
    const std::uint64_t front = visit.state.front;
    const auto answer = co_await visit.p.call(fronts[front % fronts.size()], question, {.timeout = w.retry_after});
    if (answer) {
      visit.p.observe(sim::check::Returned{process, Outcome::ok, true, {}});
      co_return answer;
    }
    visit.state.front = front + 1;
  }
  visit.p.observe(sim::check::Returned{process, Outcome::info, false, {}});
  visit.process += 2;
  co_return std::nullopt;
}

sim::Task<> change(Visit& visit, Fill fill, dynamo::Mark& known, std::uint64_t device = 0) {
  const sim::Time asked = visit.p.now();
  if (fill.put != 0) visit.note(Event::puts, fill.cart, fill.put, asked);
  if (fill.take != 0) visit.note(Event::takes, fill.cart, fill.take, asked);
  const auto cart = co_await ask(visit, fill, device);
  if (!cart) co_return;
  known.add(cart->known);
  if (fill.put != 0) visit.note(Event::put, fill.cart, fill.put, asked);
  if (fill.take != 0) visit.note(Event::taken, fill.cart, fill.take, asked);
}

/// Fills a cart. Returns what the page shows in the end; empty if the customer has lost its patience.
sim::Task<std::optional<Articles>> fill_cart(Visit& visit, Number number) {
  sim::Proc& p = visit.p;
  Fill next{.cart = number, .put = 0, .take = 0, .known = {}};
  Articles last = 0;
  for (std::uint64_t left = 1 + p.choose("changes", kChanges); left > 0; --left) {
    co_await p.sleep(visit.workload.think);
    const bool regrets = last != 0 && p.choose("regrets", kRegrets) == 0;
    next.take = regrets ? last : 0;
    next.put = regrets ? 0 : Articles{1} << static_cast<unsigned>(p.choose("article", kAssortment));
    last = next.put;
    if (p.choose("devices", kDevices) == 0) {
      Fill other = next;
      other.take = 0;
      other.put = Articles{1} << static_cast<unsigned>(p.choose("article", kAssortment));
      co_await sim::when_all(change(visit, next, next.known), change(visit, other, next.known, 1));
    } else {
      co_await change(visit, next, next.known);
    }
  }
  next.put = next.take = 0;
  const sim::Time asked = p.now();
  const auto cart = co_await ask(visit, next);
  if (!cart) co_return std::nullopt;
  visit.note(Event::shown, number, cart->articles, asked);
  co_return cart->articles;
}

sim::Task<> buy(Visit& visit, Buy order) {
  const sim::Time asked = visit.p.now();
  visit.note(Event::buys, order.order, order.articles, asked);
  if (!co_await ask(visit, order)) co_return;
  visit.note(Event::accepted, order.order, order.articles, asked);
  visit.open.push_back(order);
  visit.last = order;
}

/// Asks about the order that has been open for the longest time.
sim::Task<> follow(Visit& visit) {
  const Buy order = visit.open.front();
  visit.open.erase(visit.open.begin());
  const sim::Time asked = visit.p.now();
  const auto progress = co_await ask(visit, Follow{order.order});
  if (!progress || progress->stage == Stage::open) {
    visit.open.push_back(order);
  } else {
    visit.note(progress->stage == Stage::paid ? Event::paid : Event::refused, order.order, order.articles, asked);
  }
}

}  // namespace

sim::Task<> Shopping::run(sim::Proc p, Shopping self, State& state) {
  self.workload.arrivals.skip_to(p.now());
  const sim::check::Workload& w = self.workload;
  if (p.members(w.target).empty()) co_return;
  Visit visit{p, w, state, std::uint64_t{index(p.self())} << 40U | p.script() << 24U};
  state.front = p.choose("front", p.members(w.target).size());
  const Number first = first_cart(p);
  const auto orders = static_cast<Number>(w.operations == 0 ? kCarts : std::min<std::uint64_t>(w.operations, kCarts));
  for (Number n = 0; n < orders || !visit.open.empty();) {
    const auto after = w.wait(p.now(), w.think);
    if (!after && visit.open.empty()) co_return;
    co_await p.sleep(after.value_or(w.think));
    self.workload.arrivals.take();
    for (std::size_t left = visit.open.size(); left > 0; --left) co_await follow(visit);
    if (!after || n >= orders) continue;  // it only waits for its outcomes
    const Number number = first + n++;
    const auto shown = co_await fill_cart(visit, number);
    if (shown) co_await buy(visit, {number, *shown});
    if (visit.last && p.choose("again", kAgain) == 0) co_await buy(visit, *visit.last);
  }
}

}  // namespace protocols::shop
