// The report of a run on one screen.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/pieces.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/services.hpp"
#include "tools/host/report/steps.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kAfterLabel = kScreenColumns - kLabelColumns;

std::string labelled(std::string_view label, std::string_view text) {
  return fmt::format("{:<{}}{}\n", label, kLabelColumns, text);
}

std::string cluster_summary(const Scenario& scenario) {
  std::string out;
  if (scenario.systems.size() <= 2) {
    for (const SystemPlan& system : scenario.systems) {
      std::string line = system_line(scenario, system);
      if (const std::size_t names = line.rfind(" (", line.rfind("), fsync")); line.size() > kScreenColumns + 1)
        line.erase(names, line.rfind("), fsync") + 1 - names);
      out += line;
    }
    return out;
  }
  std::string mutants;
  for (const SystemPlan& system : scenario.systems) {
    out +=
        fmt::format(", {} ({})", system.name, out.empty() ? plural(system.members.size(), "node") : grouped(system.members.size()));
    if (!system.mutant.empty()) mutants += ", " + (system.mutant_hidden ? "a hidden one" : system.mutant) + " in " + system.name;
  }
  out = labelled("cluster", clipped(fmt::format("{} systems: {}", scenario.systems.size(), out.substr(2)), kAfterLabel));
  return mutants.empty() ? out : out + labelled("mutant", yellow(clipped(mutants.substr(2), kAfterLabel)));
}

std::string clients_summary(const Scenario& scenario) {
  if (scenario.clients.empty()) return {};
  const bool replays = static_cast<bool>(scenario.clients.front().workload.arrivals);  // a misread file must show
  std::string line = clients_line(scenario.clients.front());
  if (scenario.clients.size() == 1 && (replays || line.size() <= kScreenColumns)) return line;
  std::string out;
  for (const ClientPlan& group : scenario.clients) out += ", " + clients_text(group);
  return labelled("clients", clipped(out.substr(2), kAfterLabel));
}

ScreenPart choices_part(const Report& report) {
  ScreenPart out{.items = {}, .least = 0};
  for (const std::string& choice : report.choices) {
    const std::size_t colon = choice.find(':');
    if (!choice.starts_with("maybe"))
      out.items.push_back(labelled(choice.substr(0, colon), clipped(choice.substr(colon + 2), kAfterLabel)));
  }
  return out;
}

constexpr std::size_t kMaxHitsShown = 4;

/// A real server fails by what its last crashes have left on its disk. So those stand in full, wherever they are in the list.
ScreenPart last_crashes_part(const Report& report) {
  constexpr std::size_t kIndent = 23;
  std::vector<FaultReport> crashes = report.faults;
  std::erase_if(crashes, [&](const FaultReport& fault) {
    return !fault.names_files || report.violation() == nullptr || fault.at > report.violation()->at;
  });
  std::string lines;
  for (const FaultReport& fault : std::span(crashes).last(std::min(crashes.size(), kMaxHitsShown))) {
    lines += fmt::format("{:<{}}{:>9.3f}s  {}\n", lines.empty() ? "last hits" : "", kLabelColumns,
                         static_cast<double>(fault.at.ns) / 1e9, wrapped(fault.text, kScreenColumns, kIndent, kIndent));
  }
  return {{lines}};
}

/// The faults that happened, and then those that were left out: one entry for each reason.
std::vector<ScreenPart> fault_parts(const Scenario& scenario, const Report& report) {
  const std::vector<ListedFault> faults = listed_faults(scenario, report);
  if (faults.empty()) return {{{labelled("faults", "none")}}};
  const bool shows_all =
      scenario.has(&check::SystemTraits::has_real_files) && report.faults.size() <= 2 * kMaxHitsShown;  // as after `shrink`
  ScreenPart happened{.items = {}, .least = shows_all ? report.faults.size() : 2, .counted = true};
  ScreenPart omitted{.items = {}, .least = 2, .counted = true};
  constexpr std::size_t indent = 23;
  const auto begin = [](bool first, Time at) {
    return fmt::format("{:<{}}{:>9.3f}s  ", first ? "faults" : "", kLabelColumns, static_cast<double>(at.ns) / 1e9);
  };
  std::map<std::string, std::size_t> by_reason;
  for (const ListedFault& fault : faults) ++by_reason[fault.reason];
  for (const ListedFault& fault : faults) {
    if (fault.reason.empty()) {
      const std::string text =
          shows_all ? wrapped(fault.text, kScreenColumns, indent, indent) : clipped(fault.text, kScreenColumns - indent);
      happened.items.push_back(begin(happened.items.empty(), fault.at) + text + "\n");
    } else if (const std::size_t all = std::exchange(by_reason[fault.reason], 0); all > 0) {
      const std::string text = fmt::format("left out: {}{}, because {}", clipped(fault.text, 40),
                                           all > 1 ? " and " + grouped(all - 1) + " more" : "", fault.reason);
      omitted.items.push_back(begin(report.faults.empty() && omitted.items.empty(), fault.at) + clipped_lines(text, 3, indent));
    }
  }
  return {std::move(happened), std::move(omitted), shows_all ? ScreenPart() : last_crashes_part(report)};
}

std::string traffic_summary(const Scenario& scenario, const Report& report, bool terse) {
  const ClientReport& c = report.clients;
  const Counters& n = report.counters;
  std::string out;
  if (c.invoked > 0) out += operations_line(scenario, report);
  if (c.ok > 0) out += latency_line(c);
  if (terse) return out;
  return out + labelled("messages", fmt::format("{} sent, {} dropped, {} duplicated", grouped(n.sent),
                                                grouped(n.lost + n.cut + n.to_down + (scenario.checksums ? n.corrupt : 0)),
                                                grouped(n.duplicated)));
}

/// The measures that fit a line. A system declares its main measure first, so the first of each system comes before any second.
ScreenPart measures_part(const Report& report) {
  std::map<std::string, std::size_t> seen;
  std::multimap<std::size_t, std::string> by_rank;
  for (const MeasureReport& measure : report.measures) {
    if (measure.value.is_nil() || has_own_place(measure) || is_remarks(measure)) continue;
    const std::string value = measure_text(measure.value);
    const std::string whole = fmt::format("{:<28} {}", measure.name, value);
    const std::string line = clipped(whole, kAfterLabel);
    if (value.find('\n') != std::string::npos || (line != whole && measure.value.text() == nullptr)) continue;
    const std::size_t rank = ++seen[measure.name.substr(0, measure.name.rfind('.'))];
    by_rank.emplace(measure.name.ends_with("partition.outcome") ? 0 : rank, line);
  }
  ScreenPart out{.items = {}, .least = 3};
  for (const auto& [rank, line] : by_rank) out.items.push_back(labelled(out.items.empty() ? "measures" : "", line));
  return out;
}

/// The lines of measures that are named "table". For a user's own files, which have remarks, they may run over the screen.
ScreenPart tables_part(const Scenario& scenario, const Report& report) {
  ScreenPart out{.items = {}, .least = scenario.remarks.empty() ? 0U : 40U, .counted = true};
  for (const MeasureReport& measure : report.measures) {
    if (!measure.name.ends_with(".table") || measure.name == kServiceTable || measure.value.list() == nullptr) continue;
    for (const Value& line : *measure.value.list()) out.items.push_back(clipped(measure_text(line), kScreenColumns) + "\n");
  }
  return out;
}

/// An open breaker is often the cause of all other figures.
ScreenPart breakers_part(const Report& report) {
  ScreenPart out{.items = {}, .least = 1, .counted = true};
  for (const MeasureReport& measure : report.measures) {
    if (!measure.name.ends_with(".breakers") || measure.value.list() == nullptr) continue;
    for (const Value& line : *measure.value.list())
      out.items.push_back(labelled(out.items.empty() ? "breakers" : "", clipped(measure_text(line), kAfterLabel)));
  }
  return out;
}

/// The lines of a screen that the parts leave free, if they show as little as they may.
std::size_t free_lines(std::vector<ScreenPart> parts) {
  std::size_t used = 0;
  for (ScreenPart& part : parts) {
    used += part.counted && part.least < part.items.size() ? 1 : 0;
    part.items.resize(std::min(part.least, part.items.size()));
    for (const std::string& item : part.items) used += static_cast<std::size_t>(std::count(item.begin(), item.end(), '\n'));
  }
  return kScreenLines - std::min(used, kScreenLines);
}

/// The critical path, the table of services and the measures. They get the `room` in that order, unless remarks have
/// filled the screen anyway.
std::vector<ScreenPart> figure_parts(const Report& report, std::size_t room, bool remarked) {
  ScreenPart measures = measures_part(report);
  const Value* services = measure_named(report, kServiceTable);
  if (services == nullptr) return {measures};
  if (!remarked) measures.least = 0;
  if (remarked) room = std::max(room, kScreenLines / 2);
  const ScreenPart path{{critical_path_lines(*measure_named(report, kCriticalPath), 1)}, std::min<std::size_t>(room, 1)};
  ScreenPart table{.items = service_lines(*services), .least = 0, .counted = true};
  const bool whole = table.items.size() + 2 <= room;
  if (!whole && room < 4) return {path};
  table.least = whole ? table.items.size() : room - 3;  // beside the path, the heading and the count of the others
  return {table, path, measures};
}

ClaimCounts::As counted_as(ClaimStatus status) {
  switch (status) {
    case ClaimStatus::holds: return ClaimCounts::As::holds;
    case ClaimStatus::violated: return ClaimCounts::As::violated;
    case ClaimStatus::reached: return ClaimCounts::As::reached;
    case ClaimStatus::not_reached: return ClaimCounts::As::not_reached;
    case ClaimStatus::not_judged: return ClaimCounts::As::not_judged;
    case ClaimStatus::undecided: break;
  }
  return ClaimCounts::As::undecided;
}

/// The rest of a test case's message is a stack or a listing, which the JUnit file has.
std::string headline_of(const ClaimReport& claim) {
  return is_test_case(claim.name) ? claim.message.substr(0, claim.message.find('\n')) : claim.message;
}

std::string claims_summary(const Scenario& scenario, const Report& report) {
  ClaimCounts counts;
  std::string in_full;
  const Value* services = measure_named(report, kServiceTable);
  const bool one_row = services != nullptr && scenario.systems.size() > 1;  // their table needs the room
  for (const ClaimReport& claim : report.claims) {
    counts.add(one_row ? "all." : claim.name, counted_as(claim.status));
    const bool kept_promise = claim.kind == "promise" && claim.status == ClaimStatus::holds;
    if (kept_promise) in_full += labelled("promise", wrapped(claim.message, kScreenColumns, kLabelColumns, kLabelColumns));
    if (claim.status == ClaimStatus::violated || &claim == report.slowest()) in_full += claim_line(scenario, claim);
    if (claim.status == ClaimStatus::violated && &claim != report.violation())  // the verdict has the message of the first
      in_full += labelled("", wrapped(headline_of(claim), kScreenColumns, kLabelColumns, kLabelColumns));
  }
  return counts.text() + in_full;
}

/// After a violation, the end of the run is the reason for most of them. These would only take its room.
std::string caveats_summary(const Scenario& scenario, const Report& report) {
  check::Caveats caveats = caveats_in(scenario, report);
  if (report.violation() == nullptr) return caveats_text(caveats);
  std::erase_if(caveats.not_checked, [](const check::Caveat& it) { return !it.why.empty(); });
  return caveats_text(caveats);
}

}  // namespace

std::string summary_text(const Scenario& scenario, const Report& report, double wall, const std::string& last_lines) {
  if (std::string advice = refusal_text(report.remarks); !advice.empty() && report.violation() == nullptr) return advice;
  // A table of services needs room. Beside a violation, it takes that of the description and of the count of messages.
  const bool has_table = measure_named(report, kServiceTable) != nullptr;
  const bool terse = has_table && report.violation() != nullptr;
  const std::string description = terse ? "" : clipped_lines(scenario.description, has_table ? 2 : 3, 0) + "\n";
  std::vector<ScreenPart> parts{{{fmt::format("{}  seed {}\n", bold(scenario.name), report.seed) + description +
                                  cluster_summary(scenario) + clients_summary(scenario)}},
                                {.items = {network_lines(scenario)}, .least = 0},
                                choices_part(report)};
  for (ScreenPart& part : fault_parts(scenario, report)) parts.push_back(std::move(part));
  if (auto steps = step_lines(report); !steps.empty()) parts.push_back({.items = std::move(steps), .least = 4, .counted = true});
  parts.push_back({{traffic_summary(scenario, report, terse)}});
  if (ScreenPart breakers = breakers_part(report); !breakers.items.empty()) parts.push_back(std::move(breakers));
  if (ScreenPart tables = tables_part(scenario, report); !tables.items.empty()) parts.push_back(std::move(tables));
  parts.push_back({{claims_summary(scenario, report) + labelled("", faint("--verbose lists every fault, measure and claim")) +
                    caveats_summary(scenario, report) + closing_lines(scenario, report, wall) + last_lines}});
  const std::vector<ScreenPart> figures = figure_parts(report, free_lines(parts), !scenario.remarks.empty());
  parts.insert(parts.end() - 1, figures.begin(), figures.end());
  return fitted(parts);
}

}  // namespace sim::cli
