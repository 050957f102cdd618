#include "tools/host/report/figures.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/core/percentile.hpp"
#include "sim/scenario/client_requests.hpp"
#include "sim/scenario/watched_claims.hpp"
#include "tools/host/report/partitions.hpp"

namespace sim::cli {

namespace {

using Values = std::vector<std::pair<std::string, double>>;

double milliseconds(Duration d) { return static_cast<double>(d.ns) / 1e6; }

double percent(std::uint64_t part, std::uint64_t whole) { return 100.0 * static_cast<double>(part) / static_cast<double>(whole); }

/// The groups of clients that stand in a place, by its name.
std::vector<std::string> places_of(const Scenario& scenario) {
  std::vector<std::string> out;
  for (const ClientPlan& group : scenario.clients) {
    if (!group.near.empty() && std::find(out.begin(), out.end(), group.near) == out.end()) out.push_back(group.near);
  }
  return out;
}

std::string place_of(const Scenario& scenario, NodeId client) {
  for (const ClientPlan& group : scenario.clients) {
    if (std::binary_search(group.members.begin(), group.members.end(), client)) return group.near;
  }
  return {};
}

/// The latencies of reads and of changes, for all clients and for each place.
void add_latencies(Values& out, const Run& run) {
  struct Open {
    Time at{};
    std::string kind;
    std::string place;
  };
  std::map<std::uint64_t, Open> open;  // by process
  std::map<std::string, std::vector<Duration>> took;
  const CowLog<Observation>& seen = run.world().observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& o = seen.at(i);
    if (const auto* invoked = o.what.as<check::Invoked>()) {
      open[invoked->process] = {o.at, invoked->function == check::Function::read ? "reads" : "changes",
                                place_of(run.scenario(), o.node)};
    } else if (const auto* returned = o.what.as<check::Returned>(); returned && returned->outcome == check::Outcome::ok) {
      const Open& it = open[returned->process];
      took[it.kind].push_back(o.at - it.at);
      if (!it.place.empty()) took[it.place + "." + it.kind].push_back(o.at - it.at);
    }
  }
  for (auto& [name, all] : took) {
    std::sort(all.begin(), all.end());
    const auto at = [&all = all](std::uint64_t percent) { return milliseconds(percentile(all, Ratio::percent(percent))); };
    out.emplace_back(name + ".p50-ms", at(50));
    out.emplace_back(name + ".p99-ms", at(99));
  }
}

void add_clients(Values& out, const Run& run, const Report& report) {
  const ClientReport& c = report.clients;
  if (c.invoked == 0) return;
  out.emplace_back("clients.ok", static_cast<double>(c.ok));
  out.emplace_back("clients.failed", static_cast<double>(c.failed));
  out.emplace_back("clients.unknown", static_cast<double>(c.unknown));
  const std::uint64_t open = requests_in_flight(run.world());
  out.emplace_back("clients.given-up", static_cast<double>(c.unknown - open));
  out.emplace_back("clients.in-flight", static_cast<double>(open));
  out.emplace_back("clients.per-second", static_cast<double>(c.per_second));
  if (c.ok == 0) return;
  out.emplace_back("clients.p50-ms", milliseconds(c.p50));
  out.emplace_back("clients.p99-ms", milliseconds(c.p99));
  out.emplace_back("clients.max-ms", milliseconds(c.max));
  out.emplace_back("messages.per-operation", static_cast<double>(report.counters.sent) / static_cast<double>(c.ok));
}

/// A yield is the share of answered requests, and a harvest the share of the data that answers reflect (Fox and Brewer, 1999).
void add_partitions(Values& out, const std::vector<DividedStore>& stores) {
  Answers all;
  Harvest harvest;
  bool consistent = true;
  for (const DividedStore& store : stores) {
    all.asked += store.all.asked;
    all.answered += store.all.answered;
    harvest = harvest + store.harvest;
    consistent = consistent && store.order.status != ClaimStatus::violated;
  }
  if (all.asked == 0) return;
  out.emplace_back("partition.yield", percent(all.answered, all.asked));
  if (harvest.reads > 0) out.emplace_back("partition.harvest", percent(harvest.complete, harvest.reads));
  out.emplace_back("partition.consistent", consistent ? 100 : 0);
}

/// Whether the histories of all stores are linearizable. No value if one is undecided.
void add_order(Values& out, const Run& run, const Report& report) {
  bool all = true;
  for (const SystemPlan& system : run.scenario().systems) {
    const auto calls = [&](const ClientPlan& group) {
      return group.workload.target == system.name && group.workload.kind != check::WorkloadKind::own;
    };
    if (std::none_of(run.scenario().clients.begin(), run.scenario().clients.end(), calls)) continue;
    const ClaimStatus order = order_of(run, system, report).status;
    if (order != ClaimStatus::holds && order != ClaimStatus::violated) return;
    all = all && order == ClaimStatus::holds;
  }
  out.emplace_back(kLinearizable, all ? 100 : 0);
}

/// All that systems charge, so that designs with different protocols have one column.
void add_cost(Values& out) {
  std::optional<double> sum;
  for (const auto& [name, number] : out) {
    if (name.ends_with(".cost")) sum = sum.value_or(0) + number;
  }
  if (sum) out.emplace_back("cost", *sum);
}

void add_measures(Values& out, const std::vector<MeasureReport>& measures) {
  for (const MeasureReport& measure : measures) {
    if (const std::int64_t* n = measure.value.integer()) out.emplace_back(measure.name, static_cast<double>(*n));
    if (const double* n = measure.value.real()) out.emplace_back(measure.name, *n);
    if (const std::string* text = measure.value.text()) {  // some measures write their decimals themselves
      char* end = nullptr;
      const double n = std::strtod(text->c_str(), &end);
      if (!text->empty() && *end == '\0') out.emplace_back(measure.name, n);
    }
  }
}

}  // namespace

std::vector<Figure> figures_of(const Scenario& scenario) {
  std::vector<Figure> out;
  const auto latencies = [&](const std::string& who, const std::string& of, bool usual) {
    out.push_back({who + ".p50-ms", "milliseconds within which half of the " + of + " were answered", usual});
    out.push_back({who + ".p99-ms", "milliseconds within which 99 % of the " + of + " were answered", usual});
  };
  if (!scenario.clients.empty()) {
    out.push_back({"clients.ok", "requests that were answered"});
    out.push_back({"clients.failed", "requests that certainly did nothing"});
    out.push_back({"clients.unknown", "requests without an answer"});
    out.push_back({"clients.given-up", "those of them for which no client waits any more", false});
    out.push_back({"clients.in-flight", "those of them that are open at the end", false});
    latencies("clients", "requests", true);
    out.push_back({"clients.max-ms", "milliseconds until the slowest answer", false});
    out.push_back({"clients.per-second", "requests that were answered, per second", false});
    out.push_back({kLinearizable, "percentage of runs with a linearizable history, if you ask for it", false});
    latencies("reads", "reads", false);
    latencies("changes", "other requests", false);
    for (const std::string& place : places_of(scenario)) {
      latencies(place + ".reads", "reads of clients in " + place, false);
      latencies(place + ".changes", "other requests of clients in " + place, false);
    }
    out.push_back({"partition.yield", "percentage of requests that were answered during partitions"});
    out.push_back({"partition.harvest", "percentage of answered reads during partitions that got the newest change of any side"});
    out.push_back({"partition.consistent", "percentage of runs with a linearizable history, of those with a partition"});
    out.push_back({"messages.per-operation", "messages for each request that was answered", false});
  }
  out.push_back({"messages.sent", "messages that were sent", scenario.clients.empty()});
  for (const SystemPlan& system : scenario.systems) {
    for (const check::MeasureInfo& measure : system.protocol->measures)
      out.push_back({scenario.claim_name(system, measure.name), measure.doc});
  }
  if (std::any_of(out.begin(), out.end(), [](const Figure& figure) { return figure.name.ends_with(".cost"); }))
    out.push_back({"cost", "the bills of all systems together", false});
  for (const explore::ClaimName& claim : explore::claims_of(scenario)) {
    const bool sometimes = claim.kind == "sometimes";
    out.push_back(
        {claim.name, std::string("percentage of runs in which this claim was ") + (sometimes ? "reached" : "violated"), false});
  }
  return out;
}

bool needs_measures(const std::string& figure) {
  constexpr std::string_view others[] = {"clients.", "reads.", "changes.", "messages."};
  return std::none_of(std::begin(others), std::end(others), [&](std::string_view begin) { return figure.starts_with(begin); });
}

std::vector<std::pair<std::string, double>> figures_in(const Run& run, const Report& report, const PartitionLog* partitions,
                                                       bool judged) {
  Values out;
  const Report at_end = report.violation() == nullptr ? Report() : run.report();  // the run went on after the violation
  const Report& last = report.violation() == nullptr ? report : at_end;
  add_clients(out, run, last);
  add_latencies(out, run);
  if (judged) add_order(out, run, report);
  out.emplace_back("messages.sent", static_cast<double>(last.counters.sent));
  if (partitions != nullptr) {
    add_partitions(out, partitions->stores(run, report));
    add_measures(out, run.measures());
    add_cost(out);
  }
  for (const ClaimReport& claim : report.claims) {
    const bool came = claim.status == ClaimStatus::violated || claim.status == ClaimStatus::reached;
    out.emplace_back(claim.name, came ? 100 : 0);
  }
  return out;
}

}  // namespace sim::cli
