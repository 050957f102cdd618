#include "tools/sweep/baseline/report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/baseline/baseline.hpp"
#include "tools/sweep/causes_text.hpp"

namespace sim::cli {

namespace {

std::string reason_for(const Baseline& baseline, const explore::GroupKey& key) {
  const auto entry = baseline.file.entries.find(key);
  return entry == baseline.file.entries.end() ? "" : entry->second.reason;
}

std::string bundle_for(const Baseline& baseline, const explore::GroupKey& key) {
  const auto bundle = baseline.bundles.find(key);
  return bundle == baseline.bundles.end() ? "" : bundle->second;
}

std::string known_text(const SweepReport& report) {
  const explore::Tally& tally = report.swept.tally;
  const std::vector<explore::Group> groups = tally.known_groups();
  if (groups.empty()) return {};
  std::string out = fmt::format("known      {} of {}, {}\n", grouped(tally.known()), plural(tally.seeds(), "seed"),
                                plural(groups.size(), "cause"));
  for (const explore::Group& group : groups) {
    out += brief_cause_text(report, group, bundle_for(*report.baseline, group.key()));
    if (const std::string reason = reason_for(*report.baseline, group.key()); !reason.empty())
      out += detail_lines("reason: " + reason);
  }
  return out;
}

std::string unseen_text(const SweepReport& report) {
  constexpr std::size_t kShown = 10;
  const Baseline& baseline = *report.baseline;
  const std::vector<explore::GroupKey> unseen = baseline.unseen(report.swept.tally);
  if (unseen.empty()) return {};
  std::string out = "unseen     " + plural(unseen.size(), "known cause");
  if (baseline.shows_absence(report.scenario, report.swept)) {
    out += unseen.size() == 1 ? " no longer occurs in these seeds" : " no longer occur in these seeds";
    out += baseline.is_written ? "; dropped\n" : "\n";
  } else {
    out += baseline.is_of_another(report.scenario) ? ", perhaps of another scenario\n" : ", but not all seeds were decided\n";
  }
  const std::size_t shown = report.options.verbose ? unseen.size() : std::min(unseen.size(), kShown);
  for (std::size_t i = 0; i < shown; ++i) out += "  " + unseen[i].claim + "\n" + detail_lines(unseen[i].cause);
  if (shown < unseen.size()) out += detail_lines(fmt::format("... and {} more (in --verbose)", grouped(unseen.size() - shown)));
  return out;
}

Value::Map entry_members(const Baseline& baseline, const explore::GroupKey& key) {
  return {{"claim", key.claim}, {"cause", key.cause}, {"reason", text_or_null(reason_for(baseline, key))}};
}

Value known_json(const SweepReport& report, const explore::Group& group) {
  Value::Map out = entry_members(*report.baseline, group.key());
  out.emplace_back("also", Value::List(group.also.begin(), group.also.end()));
  out.emplace_back("seeds", count(group.seeds));
  out.emplace_back("first", count(group.first));
  out.emplace_back("bundle", text_or_null(bundle_for(*report.baseline, group.key())));
  out.emplace_back("reproduce", command_for(report, group.cheapest.seed));
  return out;
}

}  // namespace

std::string baseline_text(const SweepReport& report) {
  if (report.baseline == nullptr) return {};
  std::string out = known_text(report) + unseen_text(report);
  if (report.baseline->is_written)
    out += fmt::format("baseline   wrote {}: name it with --baseline\n", report.options.write_baseline);
  return out;
}

Value baseline_json(const SweepReport& report) {
  if (report.baseline == nullptr) return {};
  const Baseline& baseline = *report.baseline;
  const explore::Tally& tally = report.swept.tally;
  Value::List known;
  for (const explore::Group& group : tally.known_groups()) known.push_back(known_json(report, group));
  Value::List unseen;
  for (const explore::GroupKey& key : baseline.unseen(tally)) unseen.emplace_back(entry_members(baseline, key));
  const auto& rehearsed = baseline.of_rehearsal;
  return Value::Map{{"seeds", count(tally.known())},
                    {"known", std::move(known)},
                    {"unseen", std::move(unseen)},
                    {"complete", baseline.shows_absence(report.scenario, report.swept)},
                    {"without_faults", rehearsed ? Value(entry_members(baseline, rehearsed->key())) : Value()},
                    {"written", baseline.is_written ? Value(report.options.write_baseline) : Value()}};
}

void add_baseline_junit(const SweepReport& report, JunitSuite& suite) {
  if (report.baseline == nullptr) return;
  const explore::Tally& tally = report.swept.tally;
  suite.properties.push_back({.name = "known seeds", .value = std::to_string(tally.known())});
  for (const explore::GroupKey& key : report.baseline->unseen(tally))
    suite.properties.push_back({.name = "unseen", .value = key.claim + ": " + key.cause});
  for (const explore::Group& group : tally.known_groups()) {
    std::string message = fmt::format("a known failure, in {} of {}: {}", group.seeds, plural(tally.seeds(), "seed"), group.cause);
    if (const std::string reason = reason_for(*report.baseline, group.key()); !reason.empty()) message += " (" + reason + ")";
    suite.cases.push_back({.name = group.claim, .result = JunitCase::Result::skipped, .message = std::move(message)});
  }
}

check::Caveats baseline_caveats(const SweepReport& report) {
  check::Caveats out;
  if (report.baseline == nullptr) return out;
  const Baseline& baseline = *report.baseline;
  if (is_used_up(report.swept.tally))
    out.add_not_checked({.what = "what follows the known failures", .why = "each seed has ended at one", .asked_for = true});
  if (const auto& rehearsed = baseline.of_rehearsal) {
    out.add_not_checked({.what = "the rest of the run without the nemesis",
                         .why = fmt::format("it has ended at a known failure of {}: {}", rehearsed->claim, rehearsed->cause)});
  }
  if (baseline.is_of_another(report.scenario))
    out.add_assumed({.what = fmt::format("the baseline of the scenario \"{}\" applies to this one", baseline.file.scenario)});
  return out;
}

}  // namespace sim::cli
