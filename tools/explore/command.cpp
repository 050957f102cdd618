// simulate explore: searches all states within bounds, and reports what that proves.
#include "tools/explore/command.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "tools/explain/story.hpp"
#include "tools/explore/searches.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/bounds.hpp"

namespace sim::cli {

namespace {

using states::ClaimUse;
using states::Searched;

/// The scenario's bounds, then those of the command line. Nothing: one is wrong (reported on stderr).
std::optional<states::Bounds> bounds_of(const ExploreOptions& options, const Scenario& scenario,
                                        const states::Bounds& defaults = {}) {
  const Value* stated = scenario.source.find("explore");
  const auto own = states::with_bounds(defaults, stated == nullptr ? Value(Value::Map{}) : *stated);
  if (!own) {
    complain_all(options.path, {{"/explore/" + own.error().where, own.error().what}});
    return std::nullopt;
  }
  Value::Map given;
  for (const auto& [name, text] : options.bounds) {
    const auto number = parse_json(text);
    if (!text.empty()) given.emplace_back(name, number ? *number : Value(text));
  }
  const auto all = states::with_bounds(*own, Value(std::move(given)));
  if (!all) {
    complain("--" + all.error().where + ": " + all.error().what);
    return std::nullopt;
  }
  // A timer may fire again before what it has sent arrives. So a protocol that retries has no finite graph without this bound.
  if (all->liveness && !defaults.liveness) return bounds_of(options, scenario, {.liveness = true, .copies = 2});
  return *all;
}

/// A finished search, with all that its report needs.
struct Exploration {
  const Scenario& scenario;
  states::Bounds bounds;
  Searched searched;
  std::string stopped_by;  // "the time limit"
  double seconds = 0;
  bool reduced = false;  // `bounds` are smaller than the user's

  std::vector<std::string> claims(ClaimUse::How how, std::optional<bool> reached = {}) const {
    std::vector<std::string> out;
    for (const ClaimUse& use : searched.claims) {
      if (use.how == how && (!reached || searched.notes.reached.contains(use.name) == *reached)) out.push_back(use.name);
    }
    return out;
  }
  bool checks_nothing() const { return claims(ClaimUse::How::every_path).empty() && claims(ClaimUse::How::one_path).empty(); }
  check::Caveats caveats() const {
    check::Caveats out = searched.caveats;
    std::vector<ClaimUse> uses = searched.claims;  // those with one reason share a line
    std::stable_sort(uses.begin(), uses.end(), [](const ClaimUse& a, const ClaimUse& b) { return a.why < b.why; });
    for (const ClaimUse& use : uses) {
      if (use.how != ClaimUse::How::unchecked) continue;
      const bool is_wanted = scenario.asks_for(use.name) || (bounds.liveness && use.is_liveness);
      out.add_not_checked({.what = use.name, .why = use.why, .asked_for = !searched.counterexample && is_wanted});
    }
    out.add(caveats_of(scenario));
    return out;
  }
  Exit exit() const {
    if (searched.counterexample) return Exit::violated;
    return exit_with(caveats(), searched.end == Searched::End::stopped || checks_nothing() ? Exit::undecided : Exit::ok);
  }
};

template <class Names>
std::string names_line(std::string_view label, const Names& names, const std::string& after = {}) {
  std::string text;
  for (const std::string& name : names) text.append(text.empty() ? "" : ", ").append(name);
  return text.empty() ? "" : fmt::format("{:<12}{}\n", label, wrapped(text + after, 80, 12, 12));
}

std::string scope_text(const Exploration& it) {
  std::vector<std::string> bounds;
  const Value all = to_value(it.bounds);
  for (const auto& [name, most] : *all.map()) {
    if (name == "changes" && it.bounds.changes == 0) continue;
    if (most.integer() != nullptr) bounds.push_back(name + " " + most.to_json());
    if (name == "duplicates" && it.bounds.duplicates == states::kAny) bounds.emplace_back("any duplicates");
    if (most == Value(true)) bounds.push_back(name);
  }
  const std::string renamings = ": states are counted up to " + grouped(it.searched.renamings) + " permutations of these";
  return names_line("bounds", bounds) + names_line("equal", it.searched.renamed, renamings);
}

std::string claim_uses_text(const Exploration& it) {
  using How = ClaimUse::How;
  return names_line("checked", it.claims(How::every_path)) +
         names_line("one path", it.claims(How::one_path),
                    ": these have memory without a hash(), and saw every step, but only one path to each state") +
         names_line("reached", it.claims(How::sometimes, true)) + names_line("not reached", it.claims(How::sometimes, false));
}

std::string size_text(const Exploration& it) {
  const states::Tally& tally = it.searched.tally;
  return fmt::format("states      {} in depth {}, by {} steps\n            {:.3f} seconds of wall clock, {} MB\n",
                     bold(grouped(tally.states)), tally.depth, grouped(tally.steps), it.seconds,
                     grouped(most_memory_used() >> 20U));
}

std::string ending_text(const Exploration& it) {
  const std::string states = grouped(it.searched.tally.states);
  if (it.searched.end == Searched::End::stopped) {
    return fmt::format(
        "verdict     {}: stopped by {}; no violation up to depth {}\n            smaller bounds end sooner: --timers, "
        "--operations, --depth\n{}",
        yellow("undecided"), it.stopped_by, it.searched.tally.depth,
        it.bounds.skip_idle || it.bounds.liveness ? "" : "            --skip-idle leaves out deliveries that change nothing\n");
  }
  if (const check::Caveats caveats = it.caveats(); caveats.undecided() != nullptr)
    return fmt::format("verdict     {}: not checked: {}\n            no violation in {} states\n", yellow("undecided"),
                       caveats.undecided()->what, states);
  if (it.checks_nothing()) return "verdict     " + yellow("undecided") + ": no claim of this scenario can be checked by a search\n";
  return fmt::format("verdict     {} within these bounds, in {} states{}\n", green("no violation"), states,
                     it.searched.end == Searched::End::complete ? "" : "; deeper ones were not seen");
}

std::string exploration_json(const Exploration& it, const Value& message, const Value& bundle) {
  using How = ClaimUse::How;
  const auto list = [](const auto& names) { return Value(Value::List(names.begin(), names.end())); };
  const Searched& searched = it.searched;
  Value::Map wide;
  for (const auto& [name, options] : searched.notes.wide) wide.emplace_back(name, count(options));
  Value::Map members{{"scenario", Value(it.scenario.name)},
                     {"verdict", Value(it.exit() == Exit::ok         ? "ok"
                                       : it.exit() == Exit::violated ? "violation"
                                                                     : "undecided")},
                     {"violation", searched.counterexample ? Value(searched.counterexample->claim) : Value()},
                     {"message", message},
                     {"bundle", bundle},
                     {"bounds", to_value(it.bounds)},
                     {"exhausted", Value(searched.end == Searched::End::complete)},
                     {"states", count(searched.tally.states)},
                     {"steps", count(searched.tally.steps)},
                     {"depth", count(searched.tally.depth)},
                     {"checked", list(it.claims(How::every_path))},
                     {"one_path", list(it.claims(How::one_path))},
                     {"reached", list(it.claims(How::sometimes, true))},
                     {"not_reached", list(it.claims(How::sometimes, false))},
                     {"equal_nodes", list(searched.renamed)},
                     {"permutations", count(searched.renamings)},
                     {"wide_choices", Value(std::move(wide))},
                     {"drawn", list(searched.notes.drawn)},
                     {"wall_seconds", Value(it.seconds)}};
  for (auto& member : it.caveats().members()) members.push_back(std::move(member));
  return json_report(std::move(members));
}

Exit report_counterexample(const ExploreOptions& options, const Exploration& it) {
  constexpr std::size_t kLines = 80;  // each step of a shortest run is needed
  const states::Counterexample& found = *it.searched.counterexample;
  Run run(found.scenario, options.seed, {.decisions = found.decisions});
  const std::string story = story_text(run, kLines);
  const Report report = run.report();
  const bool is_kept = write_output(options.bundle, bundle_of(found.scenario, report, found.decisions));
  if (options.bundle == "-") return Exit::violated;
  if (options.json) {
    print(exploration_json(it, Value(report.violation()->message), is_kept ? Value(options.bundle) : Value()));
  } else {
    print(bold(it.scenario.name) + "\n" + scope_text(it) + size_text(it) + "\n" + story + "\n" + caveats_text(it.searched.caveats) +
          "verdict    " + violation_text(*report.violation()) +
          (found.is_lasso() ? ""
                            : fmt::format("shortest   no run of fewer than {} steps violates a claim\n", it.searched.tally.depth)) +
          (it.reduced ? fmt::format("           with --timers {} --skip-idle, which was tried first\n", it.bounds.timers) : "") +
          (is_kept ? "reproduce  " + replay_command(options.program, options.bundle) + "\n" : ""));
  }
  return is_kept ? Exit::violated : Exit::usage;
}

}  // namespace

Exit explore_states(const ExploreOptions& options, const Registry& registry) {
  const auto limit = seconds_of_limit(options.time_limit);
  if (!limit || !all_writable({options.bundle})) return Exit::usage;
  const auto scenario = open_scenario(options.path, options.sets, registry);
  const auto bounds = scenario ? bounds_of(options, *scenario) : std::nullopt;
  if (!bounds) return Exit::usage;

  const double begun = wall_seconds();
  auto [searched_bounds, searched, stopped_by] = search_within_limits(options, *scenario, *bounds, *limit);
  if (!searched && searched.error().where == "symmetry") {
    complain(options.path + ": --symmetry: " + searched.error().what + "; search with --no-symmetry");
    return Exit::usage;
  }
  if (!searched && searched.error().where == "liveness") {
    complain(options.path + ": --liveness: " + searched.error().what);
    return Exit::usage;
  }
  if (!searched) {
    complain(options.path + ": " + searched.error().what + "; `simulate sweep` tries many runs of any scenario");
    return Exit::usage;
  }
  const Exploration exploration{.scenario = *scenario,
                                .bounds = searched_bounds,
                                .searched = *std::move(searched),
                                .stopped_by = stopped_by,
                                .seconds = wall_seconds() - begun,
                                .reduced = searched_bounds.timers < bounds->timers};
  if (exploration.searched.counterexample) return report_counterexample(options, exploration);
  print(options.json ? exploration_json(exploration, {}, {})
                     : bold(scenario->name) + "\n" + scope_text(exploration) + claim_uses_text(exploration) +
                           size_text(exploration) + caveats_text(exploration.caveats()) + ending_text(exploration));
  return exploration.exit();
}

}  // namespace sim::cli
