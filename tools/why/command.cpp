// simulate why.
#include <fmt/format.h>

#include "sim/scenario/run.hpp"
#include "sim/shrink/price.hpp"
#include "tools/explain/infection_text.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/replay/look.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/reasons.hpp"
#include "tools/why/command.hpp"

namespace sim::cli {

namespace {

/// One bar per moment. A dot means never, and a full bar means always.
std::string curve_text(const std::vector<explore::Risk>& curve) {
  std::string out;
  for (const explore::Risk& risk : curve) out += bar(risk.failed, risk.tried);
  return out;
}

Value risk_json(const explore::Risk& risk) {
  return Value::Map{
      {"event", count(risk.event)}, {"t", Value(risk.at.ns)}, {"failed", count(risk.failed)}, {"tried", count(risk.tried)}};
}

/// A scenario without one of its settings.
struct Simpler {
  std::string without;
  Value document;
};

/// The scenario without each of its mutants and faults, one at a time.
std::vector<Simpler> simpler(const Value& scenario) {
  std::vector<Simpler> out;
  for (const std::string_view member : {"systems", "faults"}) {
    const Value* held = scenario.find(member);
    const std::size_t all = held == nullptr || held->list() == nullptr ? 0 : held->list()->size();
    for (std::size_t i = 0; i < all; ++i) {
      Value::List list = *held->list();
      const std::string path = std::string(member) + "." + std::to_string(i);
      if (member == "faults") {
        list.erase(list.begin() + static_cast<std::ptrdiff_t>(i));
        out.push_back({path, {}});
      } else {
        const Value* mutant = list[i].find("mutant");
        if (mutant == nullptr || mutant->text() == nullptr) continue;
        std::string name = path + ".mutant (" + *mutant->text() + ")";
        Value::Map system = *list[i].map();
        std::erase_if(system, [](const auto& field) { return field.first == "mutant"; });
        list[i] = Value(std::move(system));
        out.push_back({std::move(name), {}});
      }
      Value::Map whole = *scenario.map();
      for (auto& [key, value] : whole) {
        if (key == member) value = Value(list);
      }
      out.back().document = Value(std::move(whole));
    }
  }
  return out;
}

/// For an inevitable failure: the settings without which less than half as many seeds fail, at any node and time.
std::vector<std::string> settings_to_blame(const OpenedBundle& opened, const explore::Reasons& reasons, const Registry& registry) {
  constexpr std::uint64_t tries = 12;
  explore::Sought anywhere = reasons.sought;
  anywhere.node.clear();
  anywhere.until = std::max(anywhere.until, opened.scenario.duration);
  const auto failures = [&](const Scenario& given) {
    const Scenario scenario = explore::long_enough(given, anywhere);
    std::uint64_t failed = 0;
    for (std::uint64_t seed = 1; seed <= tries; ++seed) {
      Run run(scenario, seed, {.history = false, .only = anywhere.claim});
      failed += explore::fails(run, anywhere, explore::most_events(index(reasons.violation.event))) ? 1 : 0;
    }
    return failed;
  };
  const std::uint64_t with_all = failures(opened.scenario);
  std::vector<std::string> out;
  for (const Simpler& one : simpler(opened.bundle.scenario)) {
    const Loaded loaded = load_scenario(one.document, registry);
    if (loaded.scenario && 2 * failures(*loaded.scenario) < with_all) out.push_back(one.without);
  }
  return out;
}

std::string inevitable_text(const std::vector<std::string>& settings) {
  std::string out = "nearly every run fails";
  for (const std::string& setting : settings) out += (&setting == &settings.front() ? ", but not without " : " or ") + setting;
  return out;
}

Value infection_json(const ShrinkCase& failing) {
  const std::optional<explore::Infection> found = explore::first_infection(failing);
  if (!found) return {};
  return Value::Map{{"what", found->event}, {"summary", Value(infection_text(*found))}};
}

std::string reasons_json(const OpenedBundle& opened, const explore::Reasons& reasons, const std::vector<Told>& told,
                         const std::vector<std::string>& settings) {
  Value::List curve;
  for (const explore::Risk& risk : reasons.curve) curve.emplace_back(risk_json(risk));
  Value::List turns;
  for (const Told& one : told) {
    turns.emplace_back(Value::Map{{"event", count(index(one.turn.event))},
                                  {"before", risk_json(one.turn.before)},
                                  {"after", risk_json(one.turn.after)},
                                  {"no_other_fault", Value(one.calm)},
                                  {"what", one.looks.back().event},
                                  {"departures", Value(one.departures)}});
  }
  const ShrinkCase failing{opened.scenario, opened.bundle.seed, opened.decisions};
  return json_report({{"scenario", Value(opened.scenario.name)},
                      {"seed", count(opened.bundle.seed)},
                      {"claim", Value(reasons.violation.name)},
                      {"node", Value(reasons.violation.node)},
                      {"t", Value(reasons.violation.at.ns)},
                      {"event", count(index(reasons.violation.event))},
                      {"until", Value(reasons.sought.until.ns)},
                      {"inevitable", Value(reasons.inevitable)},
                      {"without", Value(Value::List(settings.begin(), settings.end()))},
                      {"complete", Value(reasons.complete)},
                      {"continuations", count(reasons.futures)},
                      {"curve", Value(std::move(curve))},
                      {"decisive", Value(std::move(turns))},
                      {"summary", Value(decisive_text(failing, reasons))},
                      {"mutant", infection_json(failing)}});
}

/// The failures that count.
std::string question_text(const explore::Reasons& reasons) {
  return fmt::format("how often it is violated{} by {} if the run goes on from that moment with other random choices{}",
                     reasons.sought.node.empty() ? "" : " at " + reasons.sought.node, brief(reasons.sought.until - Time{}),
                     reasons.sought.calm ? ", no new faults and nothing left out" : "");
}

std::string reasons_text(const OpenedBundle& opened, const Survey& survey, const explore::Reasons& reasons,
                         const std::vector<Told>& told, const std::vector<std::string>& settings, double wall) {
  const ClaimReport& violation = reasons.violation;
  const std::string event = "event " + grouped(index(violation.event));
  std::string out =
      fmt::format("{}  seed {}\nviolation of {}{}\nat {}, {}\n\n", bold(opened.scenario.name), opened.bundle.seed,
                  red(violation.name), violation.node.empty() ? "" : " at " + violation.node, clock_text(violation.at), event);
  if (reasons.inevitable) {
    out += "risk       " + wrapped(inevitable_text(settings), 80, 11, 11) + "\n";
  } else {
    const std::string end = brief(violation.at - Time{});
    out += "risk       " + curve_text(reasons.curve) + "\n";
    out += fmt::format("           0s{:>{}}\n", end, reasons.curve.size() > 2 ? reasons.curve.size() - 2 : 0);
    out += "           " + wrapped(question_text(reasons), 80, 11, 11) + "\n";
    if (told.empty()) out += "decisive   " + wrapped(no_event_text(reasons), 80, 11, 11) + "\n";
  }
  for (const Told& one : told) {
    out += fmt::format("\nthe risk rises from {} % to {} %{}\n", one.turn.before.percent(),
                       bold(std::to_string(one.turn.after.percent())), one.condition());
    for (const Look& look : one.looks) out += step_text(survey, look);
    if (!one.departures.empty()) out += under_event(one.departures);
  }
  if (const std::string line = infection_line({opened.scenario, opened.bundle.seed, opened.decisions}); !line.empty())
    out += "\n" + line;
  out += fmt::format("\ntried      {} continuations in {:.1f} s{}\n", grouped(reasons.futures), wall,
                     reasons.complete ? "" : yellow("; stopped before its end: more time may tell more"));
  if (told.empty()) return out;
  const char* const points = explore::is_dear(opened.scenario) ? "twenty" : "six";  // it gets fewer continuations
  out += fmt::format("           the risk before and after an event may be wrong by {} points\n", points);
  return out;
}

/// A seed of a scenario, as a bundle without a stored run. Empty: the scenario has mistakes (reported on stderr).
std::optional<OpenedBundle> open_seed(const WhyOptions& options, const Registry& registry) {
  std::optional<Scenario> scenario = open_scenario(options.path, options.sets, registry);
  if (!scenario) return std::nullopt;
  Bundle bundle;
  bundle.scenario = scenario->source;
  bundle.seed = *options.seed;
  return OpenedBundle{.path = options.path, .bundle = std::move(bundle), .scenario = *std::move(scenario), .decisions = {}};
}

}  // namespace

Exit explain_failure(const WhyOptions& options, const Registry& registry) {
  const auto seconds = seconds_of_limit(options.time_limit);
  if (!seconds) return Exit::usage;
  const auto opened = options.seed ? open_seed(options, registry) : open_bundle(options.path, registry);
  if (!opened) return Exit::usage;
  const auto whole = survey(*opened);
  if (!whole) return Exit::nondeterministic;

  const ShrinkCase failing{opened->scenario, opened->bundle.seed, opened->decisions};
  const double begun = wall_seconds();
  const auto reasons = reasons_of(
      failing, {.precision = explore::Precision::full, .events = options.events, .seconds = *seconds, .jobs = options.jobs});
  const double wall = wall_seconds() - begun;
  if (!reasons) {
    complain(fmt::format("{}: {}: there is nothing to explain", options.path, reasons.error().what));
    return Exit::usage;
  }
  const std::vector<Told> told = look_at(failing, whole->causality, *reasons);
  const std::vector<std::string> settings =
      reasons->inevitable ? settings_to_blame(*opened, *reasons, registry) : std::vector<std::string>();
  print(options.json ? reasons_json(*opened, *reasons, told, settings)
                     : reasons_text(*opened, *whole, *reasons, told, settings, wall));
  return Exit::ok;
}

}  // namespace sim::cli
