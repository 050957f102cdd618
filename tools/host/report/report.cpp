#include "tools/host/report/report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/measure_names.hpp"
#include "sim/core/numerals.hpp"
#include "sim/fault/left_out.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/failure_json.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/patience.hpp"
#include "tools/host/report/pieces.hpp"
#include "tools/host/report/services.hpp"
#include "tools/host/report/steps.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

std::string latency_text(const Latency& latency) {
  switch (latency.kind) {
    case LatencyKind::fixed: return to_text(latency.least);
    case LatencyKind::uniform: return to_text(latency.least) + ".." + to_text(latency.greatest);
    case LatencyKind::exponential: return "exponential, mean " + to_text(latency.mean) + " over " + to_text(latency.least);
    case LatencyKind::log_normal: return "log-normal, median " + to_text(latency.median);
    case LatencyKind::pareto: return "pareto from " + to_text(latency.least);
  }
  return {};
}

std::string names_of(const Scenario& scenario, const std::vector<NodeId>& members) {
  std::string out;
  for (const NodeId id : members) {
    if (out.size() > 40) return out + " ...";
    out += (out.empty() ? "" : " ") + scenario.node_names[index(id)];
  }
  return out;
}

/// The place of clients, and their time in the run.
std::string presence_text(const ClientPlan& group) {
  const check::Workload& w = group.workload;
  std::string out = group.near.empty() ? "" : ", in " + group.near;
  if (w.from > Duration{}) out += ", from " + to_text(w.from);
  if (w.until > Duration{}) out += ", until " + to_text(w.until);
  for (const auto& [time, times] : w.rate)
    out += fmt::format(", {:g}x from {}", static_cast<double>(times.billionths) / 1e9, to_text(time));
  return out;
}

std::string cluster_text(const Scenario& scenario) {
  std::string out;
  for (const SystemPlan& system : scenario.systems) out += system_line(scenario, system);
  for (const ClientPlan& group : scenario.clients) out += clients_line(group);
  return out + network_lines(scenario);
}

std::string choices_text(const Report& report) {
  std::string out;
  for (const std::string& choice : report.choices) {
    const std::size_t colon = choice.find(':');
    out += fmt::format("{:<11}{}\n", choice.substr(0, colon), wrapped(choice.substr(std::min(choice.size(), colon + 2)), 69, 11));
  }
  return out;
}

std::string fault_line(const ListedFault& fault) {
  return fault.reason.empty() ? fault.text : "left out: " + fault.text + ", because " + fault.reason;
}

// Faults that were left out have their own limit, so that the others do not hide them.
std::string faults_text(const Scenario& scenario, const Report& report) {
  const std::size_t most = 24 + (scenario.has(&check::SystemTraits::has_real_files) ? report.faults.size() : 0);
  std::string out;
  std::size_t happened = 0;
  std::size_t omitted = 0;
  for (const ListedFault& fault : listed_faults(scenario, report)) {
    if (++(fault.reason.empty() ? happened : omitted) > most) continue;
    out += fmt::format("{:<11}{:>9.3f}s  {}\n", out.empty() ? "faults" : "", static_cast<double>(fault.at.ns) / 1e9,
                       wrapped(fault_line(fault), 56, 23));
  }
  const std::size_t more = std::max(happened, most) + std::max(omitted, most) - 2 * most;
  if (more > 0) out += fmt::format("{:11}... and {} more (all in --json)\n", "", more);
  return out.empty() ? "faults     none\n" : out;
}

std::uint64_t in_flight(const Report& report) {
  const Value* open = measure_named(report, kInFlight);
  return open == nullptr ? 0 : static_cast<std::uint64_t>(*open->integer());
}

/// Rates and latencies count successes. If these are not nearly all, the figures must say so, or they contradict the others.
bool many_failed(const ClientReport& clients) { return (clients.invoked - clients.ok) * 10 > clients.invoked; }

std::string traffic_text(const Scenario& scenario, const Report& report) {
  const ClientReport& c = report.clients;
  const Counters& n = report.counters;
  std::string out;
  if (c.invoked > 0) {
    out += operations_line(scenario, report);
    out += fmt::format("           {} in {}\n", series_text(c.over_time),
                       brief(report.virtual_time / static_cast<std::int64_t>(ClientReport::kParts)));
    out += latency_line(c);
  }
  out += fmt::format(
      "messages   {} sent, {} delivered, {} duplicated\n           lost: {} by chance, {} cut off, {} at nodes that were down\n",
      grouped(n.sent), grouped(n.delivered - n.within), grouped(n.duplicated), grouped(n.lost), grouped(n.cut), grouped(n.to_down));
  std::string more;
  if (n.clogged > 0) more += ", " + grouped(n.clogged) + " held by clogs";
  if (n.corrupt > 0) more += ", " + grouped(n.corrupt) + " corrupt";
  if (n.omitted > 0) more += ", " + grouped(n.omitted) + " messages and timers left out";
  if (report.in_flight > 0) more += ", " + grouped(report.in_flight) + " still on their way";
  const std::uint64_t dropped = n.lost + n.cut + n.to_down + n.omitted + (scenario.checksums ? n.corrupt : 0);
  const std::uint64_t known = n.delivered - n.within + dropped + report.in_flight;
  if (n.sent + n.duplicated > known) more += ", " + grouped(n.sent + n.duplicated - known) + " unread at a crash, or TCP's own";
  if (!more.empty()) out += fmt::format("           {}\n", more.substr(2));
  if (n.unhandled > 0) out += fmt::format("           {} {}\n", yellow("unhandled:"), grouped(n.unhandled));
  return out;
}

// The numbers of a series. Empty if the value is none.
std::vector<std::uint64_t> series_of(const Value& value) {
  std::vector<std::uint64_t> out;
  if (value.list() == nullptr) return out;
  for (const Value& n : *value.list()) {
    if (n.integer() == nullptr || *n.integer() < 0) return {};
    out.push_back(static_cast<std::uint64_t>(*n.integer()));
  }
  return out;
}

// The members of a map, without the empty ones.
std::string row_text(const Value& row) {
  std::string out;
  for (const auto& [name, cell] : *row.map()) {
    const std::string text = cell.to_json();
    if (text != "{}" && text != "[]") out += fmt::format("{}{} {}", out.empty() ? "" : ", ", name, text);
  }
  return out;
}

// A list of texts, or a map of maps or of series: each has a line of its own, below the name of the measure. The bars of all series
// have one scale.
std::string lines_text(const Value& value) {
  std::string out;
  if (const Value::List* list = value.list()) {
    for (const Value& line : *list) {
      if (line.text() == nullptr) return {};
      out += "\n  " + *line.text();
    }
  }
  if (value.map() == nullptr) return out;
  if (std::all_of(value.map()->begin(), value.map()->end(), [](const auto& row) { return row.second.map() != nullptr; })) {
    for (const auto& [name, row] : *value.map()) out += fmt::format("\n    {}\n      {}", name, wrapped(row_text(row), 74, 6));
    return out;
  }
  std::uint64_t top = 0;
  for (const auto& [name, line] : *value.map()) {
    const std::vector<std::uint64_t> numbers = series_of(line);
    if (numbers.empty()) return {};
    top = std::max(top, *std::max_element(numbers.begin(), numbers.end()));
  }
  for (const auto& [name, line] : *value.map()) out += fmt::format("\n    {:<8} {}", name, series_text(series_of(line), top));
  return out;
}

std::string services_text(const Report& report) {
  const Value* services = measure_named(report, kServiceTable);
  if (services == nullptr) return {};
  std::string out;
  for (const std::string& line : service_lines(*services)) out += line;
  return out + critical_path_lines(*measure_named(report, kCriticalPath), 10);
}

std::string measures_text(const Report& report) {
  std::string out;
  std::size_t wide = 29;
  for (const MeasureReport& measure : report.measures) wide = std::max(wide, measure.value.is_nil() ? 0 : measure.name.size());
  for (const MeasureReport& measure : report.measures) {
    if (measure.value.is_nil()) continue;  // it has no value in this run
    if (has_own_place(measure) || is_remarks(measure)) continue;
    const std::string value = measure_text(measure.value);
    const bool lines = value.starts_with('\n');
    const std::string doc = lines || value.size() <= 12 ? (lines ? "" : "  ") + faint(measure.doc) : "";
    out += fmt::format("  {:<{}} {}{}\n", measure.name, wide, lines ? doc : value, lines ? value : doc);
  }
  return out.empty() ? out : "measures\n" + out;
}

/// What a verdict must add, because its claims have seen less than they seem to: names and sentences.
std::vector<std::pair<std::string, std::string>> warnings_of(const Scenario& scenario, const Report& report) {
  std::vector<std::pair<std::string, std::string>> out;
  if (const std::uint64_t n = report.counters.unhandled; n > 0)
    out.emplace_back("unhandled", grouped(n) + (n == 1 ? " message was unhandled" : " messages were unhandled"));
  if (starved(scenario, report)) out.emplace_back("no-success", "no operation of any client succeeded");
  if (const ClaimReport* slowest = report.slowest(); slowest != nullptr)
    out.emplace_back("slow", "slow: " + slowest->name + " took " + brief(slowest->took));
  return out;
}

std::string verdict_text(const Scenario& scenario, const Report& report) {
  std::string warnings;
  for (const auto& [name, sentence] : warnings_of(scenario, report)) warnings += "; " + yellow(sentence);
  const ClaimReport* violation = report.violation();
  if (violation == nullptr) {
    const std::string note =
        scenario.expect ? "; a violation of " + *scenario.expect + " was expected: other seeds may show it" : "";
    const check::Caveat* open = report.caveats.undecided();
    std::string verdict = green("every claim holds");
    if (report.verdict() == "undecided") verdict = yellow("undecided");
    if (report.stopped_by(verdicts::Limit::storm) != nullptr) {
      verdict += ": a storm ended the run";
    } else if (report.stopped_by(verdicts::Limit::interrupted) != nullptr) {
      verdict += ": the run was interrupted";
    } else if (open != nullptr) {
      verdict += report.judged() ? ": " + open->what + " was not checked" : ": no claim was judged";
    }
    return "verdict    " + verdict + failed_share_text(report.unpromised) + note + warnings + "\n";
  }
  const std::string where = violation->node.empty() ? "" : " at " + violation->node;
  std::string out =
      fmt::format("verdict    {} {}{}{}\n           at {:.6f}s, event {}{}\n", red("violation of"), bold(violation->name), where,
                  warnings, static_cast<double>(violation->at.ns) / 1e9, grouped(index(violation->event)),
                  scenario.expect && *scenario.expect == violation->name ? ", as expected" : "");
  return out + "           " + wrapped_message(violation->message, 69, 11) + "\n";
}

Value time_value(Time t) { return Value(static_cast<double>(t.ns) / 1e9); }

Value claim_json(const Scenario& scenario, const Report& report, const ClaimReport& claim) {
  Value::Map out{{"name", Value(claim.name)},
                 {"kind", Value(claim.kind)},
                 {"status", Value(enum_name(as_reported(claim.status, report.remarks)))}};
  if (scenario.requires_claim(claim.name)) out.emplace_back("required", Value(true));
  if (!claim.message.empty()) out.emplace_back("message", Value(claim.message));
  if (claim.took > Duration{}) out.emplace_back("slow_seconds", time_value(Time{} + claim.took));
  if (claim.status == ClaimStatus::violated || claim.status == ClaimStatus::reached) {
    out.emplace_back("at_seconds", time_value(claim.at));
    out.emplace_back("event", count(index(claim.event)));
    if (!claim.node.empty()) out.emplace_back("node", Value(claim.node));
  }
  if (claim.failure != nullptr) out.emplace_back("failure", failure_json(*claim.failure));
  if (claim.limit != verdicts::Limit::none) out.emplace_back("limit", Value(enum_name(claim.limit)));
  return out;
}

Value fault_json(const ListedFault& fault) {
  Value::Map out{{"at_seconds", time_value(fault.at)}, {"what", Value(fault_line(fault))}};
  if (!fault.reason.empty()) out.insert(out.end(), {{"left_out", Value(true)}, {"reason", Value(fault.reason)}});
  return out;
}

std::string run_lines(const Report& report, double wall) {
  const double virtual_seconds = static_cast<double>(report.virtual_time.ns) / 1e9;
  return fmt::format("run        digest {}, {} events\n", hex(report.digest), grouped(report.counters.events)) +
         fmt::format("           {:.3f} virtual seconds in {:.3f} of wall clock: {}x\n", virtual_seconds, wall,
                     grouped(static_cast<std::uint64_t>(virtual_seconds / std::max(wall, 1e-9))));
}

}  // namespace

std::vector<ListedFault> listed_faults(const Scenario& scenario, const Report& report) {
  std::vector<ListedFault> out;
  out.reserve(report.faults.size());
  for (const FaultReport& fault : report.faults) out.push_back({fault.at, fault.text, {}});
  const Time end = Time{} + report.virtual_time;
  for (LeftOut& fault : left_out(scenario.plan, report.seed, scenario.faults_stop, scenario.node_names)) {
    if (fault.at <= end || end >= scenario.duration) out.push_back({fault.at, std::move(fault.fault), std::move(fault.reason)});
  }
  std::stable_sort(out.begin(), out.end(), [](const ListedFault& a, const ListedFault& b) { return a.at < b.at; });
  return out;
}

std::string system_line(const Scenario& scenario, const SystemPlan& system) {
  return fmt::format(
      "cluster    {}: {} ({}), fsync {}{}\n", bold(system.name), plural(system.members.size(), system.protocol->name + " node"),
      names_of(scenario, system.members), latency_text(system.fsync),
      system.mutant.empty() ? "" : ", " + yellow(system.mutant_hidden ? "a hidden mutant" : "mutant " + system.mutant));
}

std::string clients_text(const ClientPlan& group) {
  return fmt::format("{} of {}", plural(group.members.size(), group.kind->name + " client"), group.workload.target);
}

std::string clients_line(const ClientPlan& group) {
  const check::Workload& w = group.workload;
  if (const std::size_t steps = w.has_steps() ? w.arrivals.recording->arrivals.size() : 0; steps > 0)
    return fmt::format("clients    {}, {}{}\n", clients_text(group), plural(steps, "step"), presence_text(group));
  std::string loop = w.interval == Duration{} ? "each awaits its answer" : "each sends every " + to_text(w.interval);
  if (w.arrivals) loop = grouped(w.arrivals.recording->arrivals.size()) + " recorded arrivals";
  std::string out = fmt::format("clients    {}, {}", clients_text(group), loop);
  if (w.kind != check::WorkloadKind::own) out += ", " + plural(w.keys, "key", Digits::plain);
  out += presence_text(group) + "\n";
  if (w.arrivals && !w.arrivals.recording->source.empty())
    out += fmt::format("{:<11}{}\n", "", wrapped(w.arrivals.recording->source, 69, 11));
  return out;
}

std::string network_lines(const Scenario& scenario) {
  std::string out =
      fmt::format("network    latency {}, loss {}, duplicates {}{}\n", latency_text(scenario.network.latency),
                  to_text(scenario.network.loss), to_text(scenario.network.duplicate), scenario.network.fifo ? ", FIFO" : "");
  for (const DistancePlan& plan : scenario.distances) {
    if (plan.distance == Distance::world && !scenario.regions.empty())
      out += fmt::format("           between regions {}, loss {}\n", latency_text(plan.link.latency), to_text(plan.link.loss));
  }
  return out;
}

// Each client of a store in a closed loop has one operation open at the end, which is no news.
std::string operations_line(const Scenario& scenario, const Report& report) {
  const ClientReport& c = report.clients;
  const auto open_loop = [](const ClientPlan& group) { return group.workload.open_loop(); };
  const bool matters = measure_named(report, kServiceTable) != nullptr || std::ranges::any_of(scenario.clients, open_loop);
  const std::uint64_t open = in_flight(report);
  const std::string rest = matters && open > 0 ? fmt::format("{} given up, {} in flight", grouped(c.unknown - open), grouped(open))
                                               : grouped(c.unknown) + " unknown";
  return fmt::format("operations {} ok, {} failed, {}; {} {}a second\n", grouped(c.ok), grouped(c.failed), rest,
                     grouped(c.per_second), many_failed(c) ? "ok " : "");
}

std::string latency_line(const ClientReport& clients) {
  return fmt::format("latency    p50 {}, p99 {}, max {}{}\n", brief(clients.p50), brief(clients.p99), brief(clients.max),
                     many_failed(clients) ? ", of those that were ok" : "");
}

// A list of integers as one line of bars, and other values unchanged.
std::string measure_text(const Value& value) {
  if (value.text() != nullptr) return *value.text();
  if (const std::int64_t* n = value.integer(); n != nullptr && *n >= 0) return grouped(static_cast<std::uint64_t>(*n));
  if (std::string lines = lines_text(value); !lines.empty()) return lines;
  const std::vector<std::uint64_t> numbers = series_of(value);
  return numbers.empty() ? value.to_json() : series_text(numbers);
}

std::string claim_line(const Scenario& scenario, const ClaimReport& claim) {
  const auto line = [&](const std::string& mark, const std::string& note) {
    return fmt::format("  {}  {:<30} {}\n", mark, claim.name, faint(note));
  };
  if (claim.took > Duration{})
    return line(yellow("slow       "), claim.kind) + fmt::format("{:11}{}\n", "", wrapped(claim.why_slow, 69, 11));
  switch (claim.status) {
    case ClaimStatus::holds: return line(green("holds      "), claim.kind == "promise" ? claim.message : claim.kind);
    case ClaimStatus::violated: return line(red("VIOLATED   "), claim.kind);
    case ClaimStatus::reached:
      return line(green("reached    "), fmt::format("sometimes, first at {:.3f}s", static_cast<double>(claim.at.ns) / 1e9));
    case ClaimStatus::not_reached:
      return line(faint("not reached"), scenario.requires_claim(claim.name) ? "sometimes, required" : "sometimes");
    case ClaimStatus::not_judged:
      return line(faint("not judged "), claim.kind + ": " + (claim.message.empty() ? "the run ended before it" : claim.message));
    case ClaimStatus::undecided: return line(yellow("undecided  "), claim.message);
  }
  return {};
}

std::string closing_lines(const Scenario& scenario, const Report& report, double wall) {
  return run_lines(report, wall) + verdict_text(scenario, report);
}

bool is_remarks(const MeasureReport& measure) { return measure.name.substr(measure.name.rfind('.') + 1) == check::kRemarks; }

/// Servers may answer every request in time that a proxy has given up already.
void add_failures_at_proxies(const Scenario& scenario, const Report& report, check::Caveats& caveats) {
  const bool proxied = std::ranges::any_of(scenario.clients, [](const ClientPlan& group) { return !group.through.empty(); }) ||
                       std::ranges::any_of(scenario.systems, [](const SystemPlan& system) { return !system.beside.empty(); });
  if (!proxied || report.clients.failed * 4 <= report.clients.ok) return;
  for (const ClaimReport& claim : report.claims) {
    if (claim.status == ClaimStatus::holds && claim.name.ends_with(".goodput-recovers"))
      caveats.add_not_checked({.what = claim.name, .why = "for the requests that fail or time out at a proxy"});
  }
}

check::Caveats caveats_in(const Scenario& scenario, const Report& report) {
  check::Caveats out = report.caveats;
  add_failures_at_proxies(scenario, report, out);
  add_limits_of_tracer(out, report.remarks);
  for (std::string& sentence : impatient_clients(scenario)) out.add_assumed({.what = std::move(sentence)});
  for (const MeasureReport& measure : report.measures) {
    if (!is_remarks(measure) || measure.value.list() == nullptr) continue;
    for (const Value& remark : *measure.value.list()) {
      const std::string text = measure_text(remark);
      if (std::count(scenario.remarks.begin(), scenario.remarks.end(), text) == 0) out.add_not_checked({.what = text});
    }
  }
  return out;
}

check::Caveats caveats_in(const Scenario& scenario) { return caveats_with_remarks(scenario, {}); }

check::Caveats caveats_with_remarks(const Scenario& scenario, const std::vector<verdicts::Remark>& remarks) {
  std::vector<std::string> names;
  for (const SystemPlan& system : scenario.systems) {
    for (const check::MeasureInfo& measure : system.protocol->measures) {
      if (measure.name == check::kRemarks) names.push_back(scenario.claim_name(system, measure.name));
    }
  }
  Report before;
  before.caveats = caveats_of(scenario);
  before.remarks = remarks;
  if (!names.empty()) before.measures = Run(scenario, 1, {.claims = false}).measures(names);
  check::Caveats out = caveats_in(scenario, before);
  add_unsimulated(out, remarks);
  return out;
}

std::string failed_share_text(const Unpromised& unpromised) {
  const bool seen = unpromised.requests.failed > 0;
  const FailureCount count = seen ? unpromised.requests : unpromised.attempts;
  if (count.failed == 0) return {};
  const double percent = 100 * static_cast<double>(count.failed) / static_cast<double>(count.ended);
  const std::string share = percent < 0.01 ? "under 0.01" : fmt::format("{:.{}f}", percent, percent < 1 ? 2 : 1);
  return "; " + yellow(fmt::format("{}% of {} failed", share, seen ? "requests" : "attempts"));
}

std::string report_without_verdict(const Scenario& scenario, const Report& report, double wall) {
  std::string out = fmt::format("{}  seed {}\n", bold(scenario.name), report.seed);
  if (!scenario.description.empty()) out += wrapped(scenario.description, 80, 0) + "\n";
  out += "\n" + cluster_text(scenario) + choices_text(report) + faults_text(scenario, report);
  for (const std::string& line : step_lines(report)) out += line;
  out += traffic_text(scenario, report) + services_text(report) + measures_text(report) + "claims\n";
  for (const ClaimReport& claim : report.claims) out += claim_line(scenario, claim);
  return out + caveats_text(caveats_in(scenario, report)) + run_lines(report, wall);
}

std::string report_text(const Scenario& scenario, const Report& report, double wall) {
  if (std::string advice = refusal_text(report.remarks); !advice.empty() && report.violation() == nullptr) return advice;
  return report_without_verdict(scenario, report, wall) + verdict_text(scenario, report);
}

std::string report_json(const Scenario& scenario, const Report& report, double wall) {
  Value::List claims;
  for (const ClaimReport& claim : report.claims) claims.push_back(claim_json(scenario, report, claim));
  Value::List choices;
  for (const std::string& choice : report.choices) choices.emplace_back(choice);
  Value::List faults;
  for (const ListedFault& fault : listed_faults(scenario, report)) faults.push_back(fault_json(fault));
  Value::List warnings;
  for (const auto& [name, sentence] : warnings_of(scenario, report))
    warnings.emplace_back(Value::Map{{"name", Value(name)}, {"message", Value(sentence)}});
  Value::Map marks;
  for (const Mark& mark : report.marks) marks.emplace_back(mark.name, count(mark.count));
  Value::Map measures;
  for (const MeasureReport& measure : report.measures) {
    if (measure.name != kInFlight) measures.emplace_back(measure.name, measure.value);
  }
  Value::List over_time;
  for (const std::uint64_t n : report.clients.over_time) over_time.push_back(count(n));
  const ClaimReport* violation = report.violation();
  const ClientReport& c = report.clients;
  const Counters& n = report.counters;
  const auto seconds = [](Duration d) { return Value(static_cast<double>(d.ns) / 1e9); };
  const double virtual_seconds = static_cast<double>(report.virtual_time.ns) / 1e9;
  Value::Map out{
      {"scenario", Value(scenario.name)},
      {"seed", count(report.seed)},
      {"verdict", Value(report.verdict())},
      {"violation", violation == nullptr ? Value() : Value(violation->name)},
      {"digest", Value(hex(report.digest))},
      {"events", count(n.events)},
      {"virtual_seconds", Value(virtual_seconds)},
      {"wall_seconds", Value(wall)},
      {"remarks", Value::List(scenario.remarks.begin(), scenario.remarks.end())},
      {"claims", Value(std::move(claims))},
      {"clients", Value::Map{{"invoked", count(c.invoked)},
                             {"ok", count(c.ok)},
                             {"failed", count(c.failed)},
                             {"unknown", count(c.unknown)},
                             {"given_up", count(c.unknown - in_flight(report))},
                             {"in_flight", count(in_flight(report))},
                             {"per_second", count(c.per_second)},
                             {"ok_over_time", Value(std::move(over_time))},
                             {"p50_seconds", seconds(c.p50)},
                             {"p99_seconds", seconds(c.p99)},
                             {"max_seconds", seconds(c.max)}}},
      {"messages", Value::Map{{"sent", count(n.sent)},
                              {"delivered", count(n.delivered - n.within)},
                              {"within", count(n.within)},
                              {"lost", count(n.lost)},
                              {"cut", count(n.cut)},
                              {"clogged", count(n.clogged)},
                              {"corrupt", count(n.corrupt)},
                              {"omitted", count(n.omitted)},
                              {"to_down", count(n.to_down)},
                              {"duplicated", count(n.duplicated)},
                              {"unhandled", count(n.unhandled)},
                              {"in_flight", count(report.in_flight)}}},
      {"timers", count(n.timers)},
      {"syncs", count(n.syncs)},
      {"choices", Value(std::move(choices))},
      {"faults", Value(std::move(faults))},
      {"marks", Value(std::move(marks))},
      {"measures", Value(std::move(measures))},
      {"warnings", Value(std::move(warnings))},
      {"unpromised", unpromised_json(report.unpromised)},
  };
  out = caveats_in(scenario, report).added_to(std::move(out));
  out.emplace_back("format", count(kReportFormat));
  return Value(std::move(out)).to_json();
}

Value unpromised_json(const Unpromised& unpromised) {
  return Value::Map{{"requests", count(unpromised.requests.ended)},
                    {"failed", count(unpromised.requests.failed)},
                    {"attempts", count(unpromised.attempts.ended)},
                    {"failed_attempts", count(unpromised.attempts.failed)}};
}

std::string report_junit(const Scenario& scenario, const Report& report, const std::string& command) {
  JunitSuite suite{.name = scenario.name};
  if (scenario.has(&check::SystemTraits::has_foreign_clients))
    suite.properties.push_back({.name = "requests", .value = std::to_string(report.clients.invoked)});
  for (const ClaimReport& claim : report.claims) {
    if (as_reported(claim.status, report.remarks) == ClaimStatus::holds) suite.cases.push_back({.name = claim.name});
    if (claim.status == ClaimStatus::violated)
      suite.cases.push_back({claim.name, JunitCase::Result::failure, claim.message, command});
    if (claim.status == ClaimStatus::not_judged && is_test_case(claim.name))
      suite.cases.push_back({claim.name, JunitCase::Result::skipped, claim.message});
  }
  return claims_junit_xml(suite, caveats_in(scenario, report));
}

ClaimStatus as_reported(ClaimStatus status, const std::vector<verdicts::Remark>& remarks) {
  return status == ClaimStatus::holds && !refusal_in(remarks).empty() ? ClaimStatus::not_judged : status;
}

Exit exit_of(const Report& report) {
  if (report.violation() != nullptr) return Exit::violated;
  return report.verdict() == "undecided" ? Exit::undecided : Exit::ok;
}

}  // namespace sim::cli
