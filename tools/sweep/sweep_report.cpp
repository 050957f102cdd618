#include "tools/sweep/sweep_report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/numerals.hpp"
#include "sim/core/tree.hpp"
#include "sim/explain/layout.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/judges/early_end.hpp"
#include "sim/scenario/judges/judges.hpp"
#include "sim/scenario/unmatched.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/baseline/report.hpp"
#include "tools/sweep/causes_text.hpp"
#include "tools/sweep/places.hpp"
#include "tools/sweep/prelude.hpp"

namespace sim::cli {

namespace {

const Prelude& prelude_of(const SweepReport& report) {
  static const Prelude kNone;
  return report.prelude == nullptr ? kNone : *report.prelude;
}

constexpr std::size_t kSeedsShown = 10;

std::string share(std::uint64_t part, std::uint64_t whole) {
  return fmt::format("{:.3g}%", 100.0 * static_cast<double>(part) / static_cast<double>(std::max<std::uint64_t>(1, whole)));
}

std::string range_text(const explore::SeedRange& seeds) { return fmt::format("{}..{}", seeds.first, seeds.last); }

std::string ended_text(Ended ended) {
  switch (ended) {
    case Ended::all_run: return "";
    case Ended::stop_after: return "stop-after";
    case Ended::time_limit: return "time-limit";
    case Ended::interrupted: return "interrupted";
  }
  return {};
}

std::string header_text(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  std::string out = fmt::format("{}  seeds {}\n", bold(report.scenario.name), range_text(report.asked));
  const std::string& description = report.scenario.description;
  const std::size_t lines = tally.failed() > 0 ? 1 : 3;  // failures need the room
  if (!description.empty())
    out += report.options.verbose ? wrapped(description, 80, 0) + "\n" : clipped_lines(description, lines, 0);
  if (report.swept.ended == Ended::all_run) return out;
  const std::string why = report.swept.ended == Ended::stop_after   ? "at failure " + grouped(tally.failed())
                          : report.swept.ended == Ended::time_limit ? "by the time limit"
                                                                    : "by an interrupt";
  const std::string what = tally.seeds() == 0
                               ? "before its first seed was done"
                               : "with seeds " + range_text({report.asked.first, report.asked.first + tally.seeds() - 1});
  return out + "\n" + yellow("ended") + fmt::format("      {}, {}\n", why, what);
}

std::string tallied_text(const explore::ClaimTally& tally, std::uint64_t seeds, bool required) {
  const auto line = [&](const std::string& mark, const std::string& note) {
    return fmt::format("  {}  {:<30} {}\n", mark, tally.claim.name, faint(tally.claim.kind + note));
  };
  const auto in = [&](ClaimStatus status) { return tally.in(status); };
  if (tally.claim.kind == "sometimes") {
    const std::uint64_t reached = in(ClaimStatus::reached);
    if (reached == 0)
      return line(required ? red("NOT REACHED") : yellow("NOT REACHED"), required ? ", required: no seed" : ": no seed");
    return line(green("reached    "), fmt::format(": {}, {}", plural(reached, "seed"), share(reached, seeds)));
  }
  if (const std::uint64_t n = tally.failed(); n > 0)
    return line(red("VIOLATED   "), ": " + plural(n, "seed") + (tally.known > 0 ? ", and " + grouped(tally.known) + " known" : ""));
  if (const std::uint64_t n = in(ClaimStatus::undecided); n > 0) return line(yellow("undecided  "), ": " + plural(n, "seed"));
  if (tally.known > 0) return line(yellow("known      "), ": fails in " + plural(tally.known, "seed"));
  const std::uint64_t not_judged = in(ClaimStatus::not_judged);
  if (not_judged == seeds)
    return line(yellow("NOT JUDGED "), tally.claim.kind == "eventually" ? ": nothing to judge" : ": no seed");
  if (not_judged > 0)
    return line(yellow("not judged "), ": in " + plural(not_judged, "seed") + ", holds in " + grouped(seeds - not_judged));
  return line(green("holds      "), "");
}

std::string claims_text(const Scenario& scenario, const explore::Tally& tally) {
  std::string out = tally.claims().empty() ? "claims     none\n" : "claims\n";
  for (const explore::ClaimTally& claim : tally.claims())
    out += tallied_text(claim, tally.seeds(), scenario.requires_claim(claim.claim.name));
  const std::vector<explore::MarkTally> marks = plain_marks(tally);
  for (const explore::MarkTally& mark : marks) {
    out += fmt::format("  {}  {:<30} {}\n", green("reached    "), mark.name,
                       faint(fmt::format("mark: {}, {}", plural(mark.seeds, "seed"), share(mark.seeds, tally.seeds()))));
  }
  return out;
}

ClaimCounts::As counted_as(const explore::ClaimTally& tally) {
  using enum ClaimCounts::As;
  if (tally.claim.kind == "sometimes") return tally.in(ClaimStatus::reached) > 0 ? reached : not_reached;
  if (tally.failed() > 0) return violated;
  if (tally.in(ClaimStatus::undecided) > 0) return undecided;
  if (tally.known > 0) return known;
  return tally.in(ClaimStatus::holds) == 0 || tally.in(ClaimStatus::not_judged) > 0 ? not_judged : holds;
}

/// Counts for each system, and the claims that decide the verdict in full.
std::string claims_summary(const Scenario& scenario, const explore::Tally& tally) {
  using enum ClaimCounts::As;
  ClaimCounts counts;
  std::string in_full;
  for (const explore::ClaimTally& claim : tally.claims()) {
    const ClaimCounts::As result = counted_as(claim);
    const bool required = scenario.requires_claim(claim.claim.name);
    counts.add(claim.claim.name, result);
    if (result == violated || result == undecided || (result == not_reached && required))
      in_full += tallied_text(claim, tally.seeds(), required);
  }
  return counts.text() + in_full;
}

/// The claims that some seeds could not judge, or gave up on. One that the scenario asks for must be judged by some seed, and
/// a promise by each.
check::Caveats unjudged_claims(const Scenario& scenario, const explore::Tally& tally) {
  check::Caveats out;
  for (const explore::ClaimTally& it : tally.claims()) {
    if (const std::uint64_t n = it.in(ClaimStatus::undecided); n > 0) {
      const std::string why = it.message.empty() ? "" : "; in the first, " + it.message;
      out.add_not_checked({it.claim.name, "undecided in " + plural(n, "seed") + why, true});
    }
    // A seed that ends at a violation leaves the other claims open.
    const std::uint64_t unjudged = it.in(ClaimStatus::not_judged);
    if (unjudged <= tally.failed() + tally.known() || it.claim.kind == "sometimes") continue;
    const std::string& name = it.claim.name;
    if (name == verdicts::kSuccessClaim || name == verdicts::kRunEndsClaim) continue;  // only an undecided seed has them
    const bool is_of_own_clients = it.claim.kind == "history" && scenario.has(&check::SystemTraits::has_foreign_clients);
    const bool asked_for = scenario.asks_for(name) || is_of_own_clients ||
                           (tally.starved().seeds == tally.seeds() && asks_for_progress(scenario, name));
    const bool too_few = unjudged == tally.seeds() || it.claim.kind == "promise";
    out.add_not_checked({name, "not judged in " + plural(unjudged, "seed"), asked_for && too_few});
  }
  return out;
}

check::Caveats sweep_caveats(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  check::Caveats out = prelude_of(report).caveats;
  out.add(caveats_of_seeds(report.scenario, tally));
  if (const explore::SeedCount left_out = tally.left_out(); left_out.seeds > 0) {
    out.add_not_checked({.what = "some faults",
                         .why = fmt::format("left out in {}, first {}; the report of its run says why",
                                            plural(left_out.seeds, "seed"), left_out.first)});
  }
  if (tally.spared().seeds > 0) out.add_not_checked(spared_messages());
  if (report.swept.ended != Ended::all_run && tally.failed() == 0) {
    // A time limit asks for as many seeds as fit.
    const bool wanted = report.swept.ended == Ended::interrupted || tally.seeds() == 0;
    out.add_not_checked({"the seeds from " + std::to_string(report.asked.first + tally.seeds()), "the sweep ended early", wanted});
  }
  if (tally.undecided() > 0 && out.undecided() == nullptr)
    out.add_not_checked({.what = plural(tally.undecided(), "seed"), .why = "no claim was judged", .asked_for = true});
  out.add(after_caveats(report.earlier, report.swept));
  out.add(baseline_caveats(report));
  if (report.search_crashed) {
    out.add_not_checked({.what = "the decisive events of " + report.groups[report.decisive.size()].claim,
                         .why = "the search crashed, as standard error shows"});
  }
  return out;
}

/// What a verdict must add, because the claims of some seeds have seen less than they seem to.
struct SweepWarning {
  std::string name;
  std::string sentence;
  explore::SeedCount count;
};
std::vector<SweepWarning> warnings_in(const explore::Tally& tally) {
  std::vector<SweepWarning> out{{"unhandled", "messages were unhandled", tally.unhandled()},
                                {"no-success", "no operation of any client succeeded", tally.starved()},
                                {"slow", "slow", tally.slow().count}};
  std::erase_if(out, [](const SweepWarning& warning) { return warning.count.seeds == 0; });
  for (SweepWarning& warning : out)
    warning.sentence += fmt::format(" in {}, first {}", plural(warning.count.seeds, "seed"), warning.count.first);
  if (const explore::SlowSeeds& slow = tally.slow(); slow.count.seeds > 0)
    out.back().sentence =
        fmt::format("slow in {}: {} took {} in seed {}", plural(slow.count.seeds, "seed"), slow.claim, brief(slow.took), slow.seed);
  return out;
}

std::string undecided_text(const explore::Tally& tally) {
  if (tally.undecided() == 0) return {};
  std::string seeds;
  for (std::size_t i = 0; i < std::min(tally.undecided_seeds().size(), kSeedsShown); ++i)
    seeds += (i == 0 ? "" : " ") + std::to_string(tally.undecided_seeds()[i]);
  if (tally.undecided() > kSeedsShown) seeds += fmt::format(" ... and {} more (in --json)", tally.undecided() - kSeedsShown);
  return fmt::format("undecided  {}: {}\n", plural(tally.undecided(), "seed"), wrapped(seeds, 69, 11));
}

/// The claim that the scenario expects to fail: the number of seeds that violate it, and the first of them.
struct Expected {
  std::uint64_t seeds = 0;
  std::uint64_t first = 0;
};
Expected expected_in(const SweepReport& report) {
  Expected out;
  for (const explore::Group& group : report.groups) {
    if (group.claim != report.scenario.expect) continue;
    out.first = out.seeds == 0 ? group.first : std::min(out.first, group.first);
    out.seeds += group.seeds;
  }
  return out;
}

/// Real servers that nobody has asked anything keep most claims, so their verdict says how much was asked.
std::string sent_requests_text(const SweepReport& report) {
  const auto is_http = [](const ClientPlan& group) { return group.kind->name == "http"; };
  const std::uint64_t sent = report.swept.tally.requests();
  if (!report.scenario.has(&check::SystemTraits::has_foreign_clients)) return {};
  if (sent == 0) return "           " + yellow("Faultline sent no request in these seeds") + "\n";
  return std::ranges::any_of(report.scenario.clients, is_http) ? "           Faultline sent " + plural(sent, "request") + "\n" : "";
}

std::string outcome_text(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  const std::string verdict = verdict_in(report);
  std::string out = "verdict    ";
  if (verdict == "violation") {
    const std::string& earlier = prelude_of(report).violation;
    out += red("violation") + (earlier.empty() ? "" : " " + earlier + ", and");
    out += fmt::format(" in {} of {} ({})", grouped(tally.failed()), plural(tally.seeds(), "seed"),
                       share(tally.failed(), tally.seeds()));
  } else if (verdict == "not-reached") {
    out += red("not reached") + ": no violation in " + plural(tally.seeds(), "seed") + ", but a required claim was missed";
  } else if (verdict == "undecided") {
    const bool early = tally.undecided() == 0 && report.swept.ended != Ended::all_run;
    const std::string found =
        is_used_up(tally) ? "no seed is left" : "no violation in " + plural(tally.seeds() - tally.known(), "seed");
    out += yellow("undecided") + (early ? ", it ended early" : "") + ": " + found;
  } else {
    out +=
        green("every claim holds") + " in " + plural(tally.seeds() - tally.known(), "seed") + failed_share_text(tally.unpromised());
  }
  if (tally.known() > 0) out += "; " + yellow("known failures used up " + plural(tally.known(), "seed"));
  for (const SweepWarning& warning : warnings_in(tally)) out += "; " + yellow(warning.sentence);
  out += "\n" + sent_requests_text(report);
  const std::vector<std::string> misses = missed(report.scenario, tally);
  if (!misses.empty() && tally.seeds() > 0) {
    std::string names;
    for (const std::string& name : misses) names += (names.empty() ? "" : ", ") + name;
    out += "           " + wrapped("the scenario requires that some seed reaches " + names + ": try more seeds", 80, 11, 11) + "\n";
  }
  if (!report.scenario.expect) return out;
  const Expected found = expected_in(report);
  const std::string kind = report.baseline == nullptr ? "a violation of " : "a new violation of ";
  const std::string note = found.seeds == 0
                               ? kind + *report.scenario.expect + " was expected and not found: try more seeds"
                               : fmt::format("the violation of {} was expected; it took {} to find", *report.scenario.expect,
                                             plural(found.first - report.asked.first + 1, "seed"));
  return out + "           " + wrapped(note, 80, 11, 11) + "\n";
}

/// A case of a user's test. Of the seeds in which it failed, one with a bundle is shown, or else the first.
JunitCase failed_or_skipped(const SweepReport& report, const explore::ClaimTally& test) {
  const std::uint64_t failed = test.in(ClaimStatus::violated);
  if (failed == 0) return {test.claim.name, JunitCase::Result::skipped, test.message};
  if (test.failed() == 0) return {test.claim.name, JunitCase::Result::skipped, "a known failure: " + test.message};
  const auto story = [&](std::uint64_t seed) {
    return fmt::format("It failed in {} of {}. This is seed {}:\n{}\n", failed, plural(report.swept.tally.seeds(), "seed"), seed,
                       command_for(report, seed));
  };
  for (std::size_t i = 0; i < report.bundles.size(); ++i) {
    const explore::Outcome& kept = report.groups[i].cheapest;
    const auto same = std::ranges::find(kept.assertions, test.claim.name, &explore::Outcome::Assertion::name);
    if (report.bundles[i].empty() || same == kept.assertions.end() || same->status != ClaimStatus::violated) continue;
    return {test.claim.name, JunitCase::Result::failure, same->message,
            story(kept.seed) + replay_command(report.options.program, report.bundles[i])};
  }
  return {test.claim.name, JunitCase::Result::failure, test.message, story(test.first_violated)};
}

Value tallied_json(const explore::ClaimTally& tally, const verdicts::Remarks& remarks) {
  Value::Map out{{"name", Value(tally.claim.name)}, {"kind", Value(tally.claim.kind)}};
  std::map<ClaimStatus, std::uint64_t> seeds_by_status;
  for (std::size_t i = 0; i < tally.seeds.size(); ++i)
    seeds_by_status[as_reported(static_cast<ClaimStatus>(i), remarks)] += tally.seeds[i];
  for (const auto& [status, seeds] : seeds_by_status) {
    if (seeds > 0) out.emplace_back(enum_name(status), count(seeds));
  }
  if (tally.known > 0) out.emplace_back("known", count(tally.known));
  if (tally.in(ClaimStatus::reached) > 0) out.emplace_back("first_reached", count(tally.first_reached));
  return out;
}

Value group_json(const SweepReport& report, std::size_t i) {
  const explore::Group& group = report.groups[i];
  return Value::Map{{"claim", Value(group.claim)},
                    {"cause", Value(group.cause)},
                    {"seeds", count(group.seeds)},
                    {"first", count(group.first)},
                    {"cheapest", Value::Map{{"seed", count(group.cheapest.seed)},
                                            {"events", count(group.cheapest.events)},
                                            {"digest", Value(hex(group.cheapest.digest))},
                                            {"message", Value(group.cheapest.message)}}},
                    {"decisive", i < report.decisive.size() ? Value(report.decisive[i].events) : Value(Value::List())},
                    {"bundle", report.bundles.empty() || report.bundles[i].empty() ? Value() : Value(report.bundles[i])},
                    {"first_difference", first_difference_in(report, group)},
                    {"reproduce", Value(command_for(report, group.cheapest.seed))},
                    {"also", Value::List(group.also.begin(), group.also.end())}};
}

Value::List names_json(const std::vector<std::string>& names) { return {names.begin(), names.end()}; }

Value failure_json(const explore::Failure& failure) {
  return Value::Map{{"seed", count(failure.seed)},
                    {"claim", Value(failure.claim)},
                    {"digest", Value(hex(failure.digest))},
                    {"events", count(failure.events)}};
}

}  // namespace

std::vector<std::string> missed(const Scenario& scenario, const explore::Tally& tally) {
  std::vector<std::string> out = tally.not_reached();
  std::erase_if(out, [&](const std::string& name) { return !scenario.requires_claim(name); });
  return out;
}

check::Caveats caveats_of_seeds(const Scenario& scenario, const explore::Tally& tally) {
  check::Caveats out = caveats_with_remarks(scenario, tally.remarks());
  out.add(unjudged_claims(scenario, tally));
  out.add(unreached_calls(scenario, tally));
  add_early_ends(scenario, out);
  const std::vector<explore::MarkTally> marks = tally.marks();
  out.add(unmatched_faults(scenario.plan, scenario.duration, tally.seeds(), [&](const std::string& name) {
    const auto mark = std::ranges::find(marks, name, &explore::MarkTally::name);
    // A seed that fails may end before the fault is due.
    return tally.failed() + tally.known() + (mark == marks.end() ? 0 : mark->seeds);
  }));
  return out;
}

std::string verdict_of(const Scenario& scenario, const Swept& swept) {
  if (swept.tally.failed() > 0) return "violation";
  const bool misses = !missed(scenario, swept.tally).empty();
  // A known failure may have ended the seeds that would reach the claim.
  if (misses && swept.ended == Ended::all_run && swept.tally.known() == 0) return "not-reached";
  const bool cut_short = swept.ended == Ended::interrupted || swept.tally.seeds() == 0 || is_used_up(swept.tally);
  check::Caveats caveats = caveats_of(scenario);
  caveats.add(unjudged_claims(scenario, swept.tally));
  return swept.tally.undecided() > 0 || cut_short || misses || caveats.undecided() != nullptr ? "undecided" : "ok";
}

std::string verdict_in(const SweepReport& report) {
  if (!prelude_of(report).violation.empty()) return "violation";
  const std::string verdict = verdict_of(report.scenario, report.swept);
  check::Caveats caveats = after_caveats(report.earlier, report.swept);
  caveats.add(prelude_of(report).caveats);
  return verdict == "ok" && caveats.undecided() != nullptr ? "undecided" : verdict;
}

std::string sweep_text(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  if (std::string advice = refusal_text(tally.remarks()); !advice.empty() && tally.undecided() == tally.seeds()) return advice;
  const double virtual_seconds = static_cast<double>(tally.virtual_ns()) / 1e9;
  std::string out = baseline_text(report) + places_text(tally, report.options.verbose) + undecided_text(tally) +
                    caveats_text(sweep_caveats(report));
  out += fmt::format("run        digest {}, {}, {}\n", hex(tally.digest()), plural(tally.seeds(), "seed"),
                     plural(tally.events(), "event"));
  out += fmt::format("           {} virtual seconds in {:.3f} of wall clock: {} seeds a second\n",
                     grouped(static_cast<std::uint64_t>(virtual_seconds)), report.swept.wall,
                     rate(static_cast<double>(tally.seeds()) / std::max(report.swept.wall, 1e-9)));
  out += outcome_text(report) + after_text(report.earlier, report.swept) + reproduce_text(report);
  std::string head = header_text(report) + "\n";
  if (report.options.verbose) return head + claims_text(report.scenario, tally) + failures_text(report, SIZE_MAX) + out;
  head += claims_summary(report.scenario, tally) + "           " + faint("--verbose lists every claim") + "\n";
  const std::size_t room = kScreenLines - std::min(kScreenLines, lines_in(head + out));
  return head + failures_text(report, room) + out;
}

std::string sweep_json(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  Value::List failures;
  for (const explore::Failure& failure : tally.failures()) failures.push_back(failure_json(failure));
  Value::List groups;
  for (std::size_t i = 0; i < report.groups.size(); ++i) groups.push_back(group_json(report, i));
  Value::List claims;
  for (const explore::ClaimTally& claim : tally.claims()) claims.push_back(tallied_json(claim, tally.remarks()));
  Value::List marks;
  for (const explore::MarkTally& mark : plain_marks(tally))
    marks.emplace_back(Value::Map{{"name", Value(mark.name)}, {"seeds", count(mark.seeds)}, {"first", count(mark.first)}});
  Value::List undecided;
  for (const std::uint64_t seed : tally.undecided_seeds()) undecided.push_back(count(seed));
  Value::List warnings;
  for (const SweepWarning& warning : warnings_in(tally)) {
    warnings.emplace_back(Value::Map{{"name", Value(warning.name)},
                                     {"message", Value(warning.sentence)},
                                     {"seeds", count(warning.count.seeds)},
                                     {"first", count(warning.count.first)}});
  }
  Value expected;
  if (report.scenario.expect) {
    const Expected found = expected_in(report);
    expected = Value::Map{{"claim", Value(*report.scenario.expect)},
                          {"seeds", count(found.seeds)},
                          {"first", found.seeds == 0 ? Value() : count(found.first)}};
  }
  const std::string ended = ended_text(report.swept.ended);
  Value::Map out{
      {"scenario", Value(report.scenario.name)},
      {"first_seed", count(report.asked.first)},
      {"last_seed", count(report.asked.last)},
      {"seeds", count(tally.seeds())},
      {"ended", ended.empty() ? Value() : Value(ended)},
      {"verdict", Value(verdict_in(report))},
      {"digest", Value(hex(tally.digest()))},
      {"events", count(tally.events())},
      {"virtual_seconds", Value(static_cast<double>(tally.virtual_ns()) / 1e9)},
      {"wall_seconds", Value(report.swept.wall)},
      {"seeds_per_second", Value(static_cast<double>(tally.seeds()) / std::max(report.swept.wall, 1e-9))},
      {"failed", count(tally.failed())},
      {"failures", Value(std::move(failures))},
      {"failures_left_out", count(tally.failed() - tally.failures().size())},
      {"groups", Value(std::move(groups))},
      {"undecided", count(tally.undecided())},
      {"undecided_seeds", Value(std::move(undecided))},
      {"claims", Value(std::move(claims))},
      {"marks", Value(std::move(marks))},
      {"not_reached", Value(names_json(tally.not_reached()))},
      {"required", Value(names_json(report.scenario.required))},
      {"missed", Value(names_json(missed(report.scenario, tally)))},
      {"not_judged", Value(names_json(tally.not_judged()))},
      {"expected", std::move(expected)},
      {"earlier", after_json(report.earlier, report.swept)},
      {"warnings", Value(std::move(warnings))},
      {"seeds_with_faults_left_out", count(tally.left_out().seeds)},
      // The first names of "not_reached" and "not_judged". Scripts may rely on them.
      {"unreached", Value(names_json(tally.not_reached()))},
      {"untested", Value(names_json(tally.not_judged()))},
      {"unpromised", unpromised_json(tally.unpromised())},
      {"baseline", baseline_json(report)},
      {"search_crashed", Value(report.search_crashed)},
  };
  if (report.scenario.has(&check::SystemTraits::has_foreign_clients)) out.emplace_back("requests", count(tally.requests()));
  if (Value::List places = places_json(tally); !places.empty()) out.emplace_back("places", std::move(places));
  std::ranges::copy(prelude_of(report).members, std::back_inserter(out));
  return json_report(sweep_caveats(report).added_to(std::move(out)));
}

std::string sweep_junit(const SweepReport& report) {
  JunitSuite suite{.name = report.scenario.name};
  if (report.scenario.has(&check::SystemTraits::has_foreign_clients))
    suite.properties.push_back({.name = "requests", .value = std::to_string(report.swept.tally.requests())});
  for (const explore::Group& group : report.groups) {
    std::string story = command_for(report, group.cheapest.seed);
    if (const auto told = report.stories.find(group.cheapest.seed); told != report.stories.end())
      story += "\n\n" + story::text_of(told->second, story::kAnyWidth);
    if (const Value difference = first_difference_in(report, group); !difference.is_nil())
      story += "\n" + difference_warning(difference);
    suite.cases.push_back({group.claim, JunitCase::Result::failure, group.cheapest.message, story});
  }
  add_baseline_junit(report, suite);
  const JunitCase::Result if_missed = report.swept.tally.known() > 0 ? JunitCase::Result::error : JunitCase::Result::failure;
  for (const std::string& name : missed(report.scenario, report.swept.tally))
    suite.cases.push_back({name, if_missed, "the scenario requires that some seed reaches it"});
  for (const explore::ClaimTally& it : report.swept.tally.claims()) {
    const bool holds =
        it.in(ClaimStatus::holds) > 0 && it.in(ClaimStatus::violated) == 0 && refusal_in(report.swept.tally.remarks()).empty();
    if (holds) suite.cases.push_back({.name = it.claim.name});
    if (!holds && is_test_case(it.claim.name)) suite.cases.push_back(failed_or_skipped(report, it));
  }
  return claims_junit_xml(suite, sweep_caveats(report), prelude_of(report).suites);
}

}  // namespace sim::cli
