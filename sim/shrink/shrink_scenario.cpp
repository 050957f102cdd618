// The stages of shrink() that change the scenario.
//
// After a change, the random choices have other effects, so it must be tried with many seeds. But it is not known which change will
// work, and most never do. So all moves take turns: each gets one seed, then two, then four (Levin's universal search). What is
// easy is found first, and makes all later runs shorter.
#include <algorithm>

#include "sim/core/random.hpp"
#include "sim/shrink/document.hpp"
#include "sim/shrink/moves.hpp"
#include "sim/shrink/price.hpp"

namespace sim {

namespace {

/// Seeds are not greater than this, because a person may have to type them.
constexpr std::uint64_t kGreatestSeed = 100'000;

/// Other seeds of the same scenario get as much work as so many moves.
constexpr std::uint64_t kMovesForSeeds = 16;

/// A small scenario has few moves. It still gets so many combinations of them in each turn.
constexpr std::size_t kLeastMixed = 16;

/// The current document with more time, because fewer nodes need longer for the same work. A liveness claim has a fixed end.
Value roomy(const ShrinkSearch& search) {
  const Value& document = search.current().scenario.source;
  return search.claim().of_liveness() ? document : lasting(document, search.size().virtual_time * 3);
}

/// All these moves at once.
Move together(std::vector<Move> moves) {
  Move out;
  out.risky = std::any_of(moves.begin(), moves.end(), [](const Move& move) { return move.risky; });
  out.edit = [all = std::move(moves)](Value document, const FailingCase& from) {
    for (const Move& move : all) {
      if (Value changed = move.edit(document, from); !changed.is_nil()) document = std::move(changed);
    }
    return document;
  };
  return out;
}

/// Ends a run where its history has become wrong. Where only a few runs can be afforded, a bisection would use them all up.
bool ends_at_violation(ShrinkSearch& search) {
  const ShrinkCase& it = search.current();
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  run.finish();
  const Report report = run.report();
  if (report.violation() == nullptr) return false;
  return search.attempt_same(lasting(it.scenario.source, report.violation()->at - Time{} + 1_ns), search.size().events);
}

/// One descent from the current case.
class Descent {
 public:
  Descent(ShrinkSearch& search, const Descending& how)
      : search_(&search), how_(how), rng_(search.current().seed, "descent", search.runs()) {}

  void run() {
    if (explore::is_dear(search_->current().scenario)) return run_in_order();
    for (std::uint64_t seeds = how_.least_seeds; seeds <= how_.most_seeds && !over();) {
      const std::uint64_t before = search_->size().events;
      while (!over() && search_->attempt_seeds(roomy(*search_), new_seed(), kMovesForSeeds * seeds, search_->size().events - 1))
        shrink_duration(*search_);
      for (const Move& move : shuffled_moves(seeds > 2)) {
        while (shortens(move, seeds)) {
        }
      }
      if (search_->size().events + before / 10 >= before) seeds *= 2;
    }
  }

 private:
  bool over() const { return search_->spent() >= how_.until || search_->stopped(); }

  /// Only some hundred runs can be afforded. The first moves leave out nodes, which makes all later runs cheaper.
  void run_in_order() {
    const std::uint64_t seeds = std::max<std::uint64_t>(2, how_.most_seeds / 4);
    for (const Move& move : moves_of(search_->failing(), search_->claim(), how_.freedom)) {
      if (move.kind == Move::Kind::one_period || move.risky) continue;
      while (shortens(move, move.removes ? seeds : 0)) {
      }
    }
  }

  std::uint64_t new_seed() { return 1 + rng_.below(kGreatestSeed); }

  /// `late`: the easy moves are done. Then several are tried together too.
  std::vector<Move> shuffled_moves(bool late) {
    std::vector<Move> single = moves_of(search_->failing(), search_->claim(), how_.freedom);
    if (!late) std::erase_if(single, [](const Move& move) { return move.kind == Move::Kind::shorter_bound; });
    if (single.empty()) return single;
    std::vector<Move> out = single;
    for (std::size_t i = 0; late && i < std::max(kLeastMixed, single.size() / 2); ++i) out.push_back(several(single));
    for (std::size_t i = 0; search_->size().events > kLong && i < single.size(); ++i) out.push_back(bold_move(single));
    for (std::size_t i = out.size(); i > 1; --i) std::swap(out[i - 1], out[rng_.below(i)]);
    return out;
  }
  const Move& any_of(const std::vector<Move>& moves) { return moves[rng_.below(moves.size())]; }

  /// Two moves, because a longer period may need a later fault. Or a move and many periods, because they depend on each other.
  Move several(const std::vector<Move>& single) {
    std::vector<Move> some{any_of(single), any_of(single)};
    if (rng_.below(2) == 0) return together(std::move(some));
    some.pop_back();
    const std::uint64_t one_in = 2 + rng_.below(4);
    for (const Move& move : single) {
      if (move.kind == Move::Kind::one_period && rng_.below(one_in) == 0) some.push_back(move);
    }
    return together(std::move(some));
  }

  /// Many moves at once. If hardly any seed fails, only a much shorter scenario can be tried with enough of them.
  Move bold_move(const std::vector<Move>& single) {
    std::vector<Move> cuts;
    std::copy_if(single.begin(), single.end(), std::back_inserter(cuts),
                 [](const Move& move) { return move.kind == Move::Kind::last_faults; });
    std::vector<Move> some;
    if (!cuts.empty() && rng_.below(4) != 0) some.push_back(any_of(cuts));
    const std::uint64_t one_in = std::uint64_t{4} << rng_.below(3);
    for (const Move& move : single) {
      if (move.kind == Move::Kind::less_traffic && rng_.below(one_in) == 0) some.push_back(move);
    }
    return together(std::move(some));
  }

  /// Tries the move with the work of so many runs, and keeps it if it works. Whether the run is shorter now.
  bool shortens(const Move& move, std::uint64_t seeds) {
    if (over()) return false;
    const Value now = roomy(*search_);
    Value document = move.edit(now, search_->failing());
    if (document.is_nil() || document == now) return false;
    const FailingCase before = search_->failing();
    const std::uint64_t events = before.size.events;
    const std::uint64_t most = move.removes ? events + events / 8 : events - 1;
    const Trial trial = search_->attempt_changed(document, most);
    if (trial == Trial::no_effect || trial == Trial::invalid) return false;
    // If random choices depend on the time, a later change mostly leaves the failure of the same seed as it is.
    if (how_.freedom != Freedom::parts && events > kReadable)
      document = with(std::move(document), "draws", Value(enum_name(Draws::by_time)));
    if (trial == Trial::holds && !search_->attempt_seeds(document, new_seed(), seeds, most)) return false;
    if (move.risky && !search_->holds_usually(search_->current().scenario.source)) {
      search_->restart(before);
      return false;
    }
    shrink_duration(*search_);
    return search_->size().events < events;
  }

  ShrinkSearch* search_;
  Descending how_;
  Rng rng_;
};

}  // namespace

void shrink_scenario(ShrinkSearch& search, const Descending& how) {
  search.begin_stage("scenario");
  shrink_duration(search);
  Descent(search, how).run();
}

void polish(ShrinkSearch& search, Freedom freedom, std::uint64_t until) {
  constexpr std::uint64_t kSeeds = 2000;
  search.begin_stage("last changes");
  const auto over = [&] { return search.spent() >= until || search.stopped(); };
  // Whether a change works. The run may first be longer, but when more events are left out, it must not be.
  const auto works = [&](auto&& change) {
    const FailingCase before = search.failing();
    if (change(2 * before.size.events)) {
      shrink_duration(search);
      shrink_events(search, until);
      if (search.size().events < before.size.events) return true;
    }
    search.restart(before);
    return false;
  };
  for (std::uint64_t before = 0; before != search.size().events && !over();) {
    before = search.size().events;
    for (const Move& move : moves_of(search.failing(), search.claim(), freedom)) {
      const Value document = move.edit(roomy(search), search.failing());
      if (over()) return;
      if (document.is_nil() || document == roomy(search)) continue;
      works([&](std::uint64_t most) {
        const RunSize size = search.size();
        return (search.attempt_same(document, most) || search.attempt_alike(document, search.happenings().pattern, most)) &&
               search.size() != size && (!move.risky || search.holds_usually(document));
      });
    }
    if (search.keeps_seed()) continue;
    const Pattern pattern = search.happenings().pattern;
    for (std::uint64_t seed = 1; seed <= kSeeds && search.size().events == before && !over(); ++seed)
      works([&](std::uint64_t most) { return search.attempt_alike(seed, pattern, most); });
  }
}

void tidy(ShrinkSearch& search, const Value& original) {
  search.begin_stage("last changes");
  const auto restore = [&](const std::string& path, const Value* value) {
    const FailingCase before = search.failing();
    const Value& now = before.it.scenario.source;
    const Value document = value == nullptr ? without(now, path) : with(now, path, *value);
    if (document != now && search.attempt_same(document, before.size.events) && search.size() != before.size)
      search.restart(before);
  };
  for (std::size_t i = 0; i < length_at(original, "systems"); ++i) {
    const std::string config = "systems." + std::to_string(i) + ".config";
    const std::string group = config + ".";
    const Value* now = at(search.current().scenario.source, config);
    for (const auto& [name, value] : now == nullptr || now->map() == nullptr ? Value::Map() : *now->map())
      restore(group + name, at(original, group + name));
  }
  for (std::size_t i = 0; i < length_at(search.current().scenario.source, "clients"); ++i) {
    for (const char* member : {".from", ".operations"}) restore("clients." + std::to_string(i) + member, nullptr);
  }
  for (const char* member : {"requires", "swarm", "maybe", "core", "zones", "nemesis", "faults"}) restore(member, nullptr);
}

Duration time_to_come_true(const Scenario& scenario, const WantedClaim& claim) {
  if (claim.of_progress()) return scenario.bound_of(claim.name, kProgressWithin);
  for (const SystemPlan& system : scenario.systems) {
    for (const check::ClaimInfo& info : system.protocol->claims) {
      if (scenario.claim_name(system, info.name) == claim.name) return scenario.bound_of(claim.name, info.within);
    }
  }
  return {};
}

// An `always` claim ends the run by itself. A wrong history stays wrong if the run continues, so the time when it became wrong
// can be found by bisection. The same works for the time of faults before a liveness claim fails.
void shrink_duration(ShrinkSearch& search) {
  const Value document = search.current().scenario.source;
  if (search.claim().kind == "always") {
    search.attempt_same(lasting(document, search.size().virtual_time + 1_ns), search.size().events);
    return;
  }
  const bool liveness = !search.claim().at_end();
  if (!liveness && search.fair() && explore::is_dear(search.current().scenario) && ends_at_violation(search)) return;
  const Duration quiet = liveness ? time_to_come_true(search.current().scenario, search.claim()) : Duration{};
  Duration holds{};
  Duration fails = liveness ? search.current().scenario.faults_stop - Time{} : search.size().virtual_time;
  const auto shortened = [&](Duration to) {
    return search.attempt_same(lasting(document, to + quiet, quiet), search.size().events);
  };
  if (liveness && !shortened(fails)) return;
  const Duration exact = liveness ? 1_ms : 1_us;
  const bool roughly = liveness && explore::is_dear(search.current().scenario);
  while (fails - holds > std::max(exact, roughly ? fails / 4 : exact) && !search.stopped()) {
    const Duration middle = holds + (fails - holds) / 2;
    (shortened(middle) ? fails : holds) = middle;
  }
}

}  // namespace sim
