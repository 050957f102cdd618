#include "protocols/services/service/breaker_claims.hpp"

#include <algorithm>
#include <utility>

namespace protocols::services {

using resilience::at_least;
using resilience::Tally;

namespace {

std::string named(const Cluster& cluster, sim::NodeId id, std::uint32_t dependency) {
  return cluster.name(id) + "'s breaker for " + cluster.node(id).dependencies[dependency].name;
}

std::string shown(const Tally& t) {
  return std::to_string(t.calls) + " calls, " + std::to_string(t.failures) + " failed, " + std::to_string(t.slow) + " slow";
}

bool concerns_breaker(const Deed& d) { return d.did == Did::called || d.did == Did::refused || d.did == Did::settled; }

bool over(const Config& c, const Tally& t) {
  return at_least(t.failures, t.calls, c.breaker_failure_rate) || at_least(t.slow, t.calls, c.breaker_slow_rate);
}

/// The number of calls that a breaker's window must hold before it judges.
std::uint32_t minimum_of(const Config& c, bool half_open) {
  if (half_open) return std::max(1U, std::min(c.breaker_minimum_calls, c.breaker_half_open_calls));
  const bool by_calls = c.breaker_window == resilience::WindowKind::count;
  return by_calls ? std::min(c.breaker_minimum_calls, c.breaker_window_size) : c.breaker_minimum_calls;
}

const auto kNothing = [](const Config&, const Book&, const Deed&) { return Violation(); };

}  // namespace

void Book::take(const Deed& deed) {
  if (!known) {
    known = true;
    state = deed.before.state;
    generation = deed.before.generation;
  }
  const bool notices = deed.did != Did::settled || state == BreakerState::half_open;
  if (deed.at < since && notices) since = deed.at;  // the clock was set back: the wait begins again
  if (deed.did == Did::settled) --running;
  if (deed.did != Did::settled || deed.permit != generation) return;
  --outstanding;
  if (deed.outcome == Outcome::ignored) return;
  const sim::Time at = results.empty() ? deed.at : std::max(deed.at, results.back().at);  // in order, if the clock was set back
  results.push_back({at, deed.outcome == Outcome::failure, deed.slow});
}

void Book::turn(const Deed& deed) {
  if (deed.after.generation != generation) {
    state = deed.after.state;
    generation = deed.after.generation;
    since = deed.at;
    outstanding = 0;
    results.clear();
  }
  if (deed.did != Did::called) return;
  ++running;
  if (deed.permit == generation) ++outstanding;
}

Tally Book::recount(const Config& config, sim::Time now) const {
  const std::size_t size = state == BreakerState::half_open ? config.breaker_half_open_calls : config.breaker_window_size;
  const bool by_time = config.breaker_window == resilience::WindowKind::time && state != BreakerState::half_open;
  if (!results.empty()) now = std::max(now, results.back().at);
  const sim::Time oldest = sim::Time{} + 1000_ms * (resilience::stretch(now, 1000_ms) - static_cast<std::int64_t>(size) + 1);
  Tally out;
  for (std::size_t i = results.size(); i-- > 0;) {
    if (by_time ? results[i].at < oldest : results.size() - i > size) break;
    out += Tally{1, results[i].failed ? 1U : 0U, results[i].slow ? 1U : 0U};
  }
  return out;
}

template <class Look, class Turned>
Violation Breakers::follow(const Cluster& cluster, sim::NodeId changed, Look&& look, Turned&& turned) {
  const Node& node = cluster.node(changed);
  if (!node.config.breaker) return {};
  auto& books = books_.of(cluster, changed);
  books.resize(node.dependencies.size());
  for (const Deed& deed : cluster.told<Deed>()) {
    if (!concerns_breaker(deed)) continue;
    Book& book = books[deed.dependency];
    book.take(deed);
    if (auto broken = look(node.config, std::as_const(book), deed)) return named(cluster, changed, deed.dependency) + " " + *broken;
    book.turn(deed);
    if (auto broken = turned(node.config, std::as_const(book), deed)) {
      return named(cluster, changed, deed.dependency) + " " + *broken;
    }
  }
  return {};
}

Violation OpenMeansNoCalls::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(
      cluster, changed,
      [](const Config& c, const Book& book, const Deed& deed) -> Violation {
        if (deed.did != Did::called) return {};
        if (deed.after.state == BreakerState::open) {
          return "is open since " + to_text(book.since) + ", and let a call through at " + to_text(deed.at);
        }
        const bool early = deed.at - book.since < c.breaker_open_for;
        if (book.state == BreakerState::open && early) {
          return "opened at " + to_text(book.since) + " for " + to_text(c.breaker_open_for) + ", and let a call through at " +
                 to_text(deed.at);
        }
        return {};
      },
      kNothing);
}

Violation ProbesBounded::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(cluster, changed, kNothing, [](const Config& c, const Book& book, const Deed&) -> Violation {
    if (book.state != BreakerState::half_open) return {};
    if (book.outstanding + book.results.size() <= c.breaker_half_open_calls) return {};
    return "lets " + std::to_string(c.breaker_half_open_calls) + " calls through while it is half-open; " +
           std::to_string(book.outstanding) + " are running and " + std::to_string(book.results.size()) + " were judged";
  });
}

Violation PermitsReturned::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(cluster, changed, kNothing, [](const Config&, const Book& book, const Deed& deed) -> Violation {
    if (deed.after.out != book.outstanding) {
      return "counts " + std::to_string(deed.after.out) + " running calls, but " + std::to_string(book.outstanding) +
             " calls are running";
    }
    if (book.state != BreakerState::half_open) return {};
    const std::size_t taken = book.outstanding + book.results.size();
    if (deed.after.probes == taken) return {};
    return "counts " + std::to_string(deed.after.probes) + " places taken while it is half-open; " +
           std::to_string(book.outstanding) + " calls are running and " + std::to_string(book.results.size()) + " were judged";
  });
}

Violation AllowedTransitions::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(
      cluster, changed,
      [](const Config&, const Book& book, const Deed& deed) -> Violation {
        using S = BreakerState;
        if (deed.before.state != book.state || deed.before.generation != book.generation) {
          return "was " + sim::enum_name(book.state) + " and is " + sim::enum_name(deed.before.state) + " without a call";
        }
        const S from = deed.before.state;
        const S to = deed.after.state;
        if (deed.before.generation == deed.after.generation && from == to) return {};
        const bool allowed = (from == S::closed && to == S::open) || (from == S::open && to == S::half_open) ||
                             (from == S::half_open && (to == S::open || to == S::closed));
        if (allowed && deed.after.generation == deed.before.generation + 1) return {};
        return "went from " + sim::enum_name(from) + " to " + sim::enum_name(to);
      },
      kNothing);
}

Violation WindowExact::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(
      cluster, changed,
      [](const Config& c, const Book& book, const Deed& deed) -> Violation {
        if (deed.did != Did::settled || deed.outcome == Outcome::ignored) return {};
        if (deed.after.generation != deed.before.generation) return {};
        if (deed.permit != book.generation) {
          if (deed.before.window == deed.after.window) return {};
          return "counted a result of its state number " + std::to_string(deed.permit) + " in state number " +
                 std::to_string(book.generation);
        }
        const Tally own = book.recount(c, deed.at);
        if (own == deed.after.window) return {};
        return "has in its window " + shown(deed.after.window) + "; the right count is " + shown(own);
      },
      kNothing);
}

namespace {

/// The state has not changed with a result. Empty: rightly so.
Violation must_turn(const Config& c, const Book& book, const Deed& deed) {
  const bool half_open = book.state == BreakerState::half_open;
  const bool judges = half_open || book.state == BreakerState::closed;
  if (!judges || deed.permit != book.generation || deed.outcome == Outcome::ignored) return {};
  const Tally own = book.recount(c, deed.at);
  if (own.calls < minimum_of(c, half_open) || (!half_open && !over(c, own))) return {};
  return "is still " + sim::enum_name(book.state) + " after " + shown(own);
}

}  // namespace

Violation JudgedByWindow::operator()(const Cluster& cluster, sim::NodeId changed) {
  return breakers_.follow(
      cluster, changed,
      [](const Config& c, const Book& book, const Deed& deed) -> Violation {
        if (deed.did != Did::settled) return {};
        const bool half_open = book.state == BreakerState::half_open;
        if (deed.after.generation == deed.before.generation) return must_turn(c, book, deed);
        if (half_open && c.breaker_half_open_for > sim::Duration{} && deed.at - book.since >= c.breaker_half_open_for) {
          if (deed.after.state == BreakerState::open) return {};
          return "closed because of a result that came later than breaker_half_open_for, " + to_text(c.breaker_half_open_for);
        }
        const Tally own = book.recount(c, deed.at);
        const std::uint32_t minimum = minimum_of(c, half_open);
        const bool tripped = deed.after.state == BreakerState::open;
        if (own.calls >= minimum && over(c, own) == tripped) return {};
        return "went from " + sim::enum_name(book.state) + " to " + sim::enum_name(deed.after.state) + " after " + shown(own) +
               "; it may judge only after " + std::to_string(minimum) + " calls";
      },
      kNothing);
}

Violation RefusedForReason::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.breaker) {
    return breakers_.follow(cluster, changed, kNothing, [](const Config& c, const Book& book, const Deed& deed) -> Violation {
      if (deed.did != Did::refused) return {};
      if (book.state == BreakerState::open && deed.at - book.since < c.breaker_open_for) return {};
      const std::size_t tests = book.outstanding + book.results.size();
      if (book.state == BreakerState::half_open && tests >= c.breaker_half_open_calls) return {};
      if (c.bulkhead > 0 && book.running >= c.bulkhead) return {};
      return "refused a call at " + to_text(deed.at) + "; it is " + sim::enum_name(book.state) + " since " + to_text(book.since) +
             ", and " + std::to_string(book.running) + " calls are running";
    });
  }
  auto& running = running_.of(cluster, changed);
  running.resize(cluster.node(changed).dependencies.size());
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did == Did::settled) --running[d.dependency];
    if (d.did == Did::called) ++running[d.dependency];
    if (d.did != Did::refused || running[d.dependency] >= config.bulkhead) continue;
    return cluster.name(changed) + " refused a call, though only " + std::to_string(running[d.dependency]) + " are running; its " +
           "bulkhead has " + std::to_string(config.bulkhead) + " places";
  }
  return {};
}

Violation half_open_ends(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId id : cluster.members()) {
    for (const Dependency& d : cluster.node(id).dependencies) {
      const auto& b = d.breaker;
      if (b.state == BreakerState::half_open && b.out == 0 && b.probes >= b.config.half_open_calls) {
        return cluster.name(id) + "'s breaker for " + d.name + " is half-open, has no place, and waits for no call";
      }
    }
  }
  return {};
}

}  // namespace protocols::services
