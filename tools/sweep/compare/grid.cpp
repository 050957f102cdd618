#include "tools/sweep/compare/grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "sim/check/remarks.hpp"
#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/figures.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/sweep/letters.hpp"
#include "tools/sweep/seed_task.hpp"

namespace sim::cli {

namespace {

/// The results of one run.
struct Sample {
  std::uint64_t seed = 0;
  std::uint64_t digest = 0;
  std::string violated;  // full name of the claim; empty: none
  bool undecided = false;
  std::vector<std::pair<std::string, double>> figures;
  check::Caveats caveats{};
  Unpromised unpromised{};
  verdicts::Remarks remarks{};
};

Value sample_value(const Sample& sample) {
  const auto& [seed, digest, violated, undecided, figures, caveats, unpromised, remarks] = sample;
  const auto counts = [](const FailureCount& it) { return Value::List{number_value(it.ended), number_value(it.failed)}; };
  return Value::Map{{"seed", number_value(seed)},
                    {"digest", number_value(digest)},
                    {"violated", violated},
                    {"undecided", undecided},
                    {"figures", Value::Map(figures.begin(), figures.end())},
                    {"caveats", caveats_value(caveats)},
                    {"remarks", verdicts::remarks_value(remarks)},
                    {"requests", counts(unpromised.requests)},
                    {"attempts", counts(unpromised.attempts)}};
}

Sample sample_from(const Value& value) {
  const auto counts = [](const Value& it) { return FailureCount{.ended = number_at(it, "0"), .failed = number_at(it, "1")}; };
  Sample out{.seed = number_at(value, "seed"),
             .digest = number_at(value, "digest"),
             .violated = tree::text(value, "violated"),
             .undecided = tree::flag(value, "undecided"),
             .figures = {},
             .caveats = caveats_at(value, "caveats"),
             .unpromised = {.requests = counts(tree::at(value, "requests")), .attempts = counts(tree::at(value, "attempts"))},
             .remarks = verdicts::remarks_from(tree::at(value, "remarks"))};
  for (const auto& [name, figure] : tree::members(value, "figures")) out.figures.emplace_back(name, *figure.real());
  return out;
}

/// Adds up the results. Run number n has the cell n % cells and the seed n / cells. So the first seeds are complete in all cells,
/// however early the work ends.
class GridSums {
 public:
  explicit GridSums(std::size_t cells) { out_.cells.resize(cells); }

  FinishedRun finished(Sample sample) {
    return {.read = [this, sample = std::move(sample)]() mutable {
      of_seed_.push_back(std::move(sample));
      if (of_seed_.size() == out_.cells.size()) add_seed();
      return true;
    }};
  }

  GridTally result(Ended ended) {
    out_.digest = digest_.value();
    out_.ended = ended;
    out_.wall = wall_seconds() - begun_;
    return std::move(out_);
  }

 private:
  void add_seed() {
    for (std::size_t i = 0; i < of_seed_.size(); ++i) add(out_.cells[i], of_seed_[i]);
    of_seed_.clear();
    ++out_.seeds;
  }

  void add(CellTally& cell, const Sample& sample) {
    digest_.add(sample.digest);
    cell.caveats.add(sample.caveats);
    verdicts::add_remarks(cell.remarks, sample.remarks);
    cell.unpromised.add(sample.unpromised);
    cell.undecided += sample.undecided ? 1 : 0;
    if (!sample.violated.empty()) {
      ++cell.violated;
      Hits& hits = cell.violations[sample.violated];
      if (hits.seeds++ == 0) hits.first = sample.seed;
    }
    for (const auto& [name, number] : sample.figures) cell.figures[name].add(number);
  }

  std::vector<Sample> of_seed_;  // by cell, until all are there
  GridTally out_;
  Digest digest_;
  double begun_ = wall_seconds();
};

struct GridPlan {
  std::vector<const Scenario*> scenarios{};  // by cell
  std::uint64_t first_seed = 0;
  bool measures = false;
  bool judged = false;
};

std::optional<Sample> run_cell(const GridPlan& plan, const Ticket& ticket) {
  const Scenario& scenario = *plan.scenarios[ticket.number % plan.scenarios.size()];
  const std::uint64_t seed = plan.first_seed + ticket.number / plan.scenarios.size();
  const RunningSeed running(seed);
  Run run(scenario, seed, {.measures = plan.measures});
  PartitionLog partitions;
  const auto finish = [&] {
    for (std::uint64_t steps = 1; run.step(); ++steps) {
      partitions.see(run);
      if (is_abandoned(ticket, steps)) return false;
    }
    return true;
  };
  if (!finish()) return std::nullopt;
  const Report report = run.report();
  Sample out{seed, report.digest, {}, report.verdict() == "undecided", {}};
  out.unpromised = report.unpromised;
  out.remarks = report.remarks;
  for (const ClaimReport& claim : report.claims) {
    const bool open = claim.status == ClaimStatus::not_judged || claim.status == ClaimStatus::undecided;
    if (open && report.violation() == nullptr)
      out.caveats.add_not_checked({claim.name, "not judged in some runs", out.undecided && scenario.asks_for(claim.name)});
  }
  if (const ClaimReport* violation = report.violation()) {
    out.violated = violation->name;
    run.forget_claims();
    if (!finish()) return std::nullopt;
  }
  out.figures = figures_in(run, report, plan.measures ? &partitions : nullptr, plan.judged);
  return out;
}

Task task_of_grid(const GridPlan& plan) {
  const auto run = [plan](const Ticket& ticket) {
    const auto sample = run_cell(plan, ticket);
    return sample ? sample_value(*sample) : Value();
  };
  return {
      .run = run, .control = [plan] { return digest_of_seed(*plan.scenarios.front(), plan.first_seed); }, .interruptible = true};
}

Value describe_grid(const GridPlan& plan) {
  Value out = Value::Map{{"first_seed", number_value(plan.first_seed)}, {"measures", plan.measures}, {"judged", plan.judged}};
  for (const Scenario* scenario : plan.scenarios) tree::append(out, "cells", scenario->source);
  return out;
}

}  // namespace

void Spread::add(double number) {
  ++count_;
  const double before = number - mean_;
  mean_ += before / static_cast<double>(count_);
  squares_ += before * (number - mean_);
  least_ = count_ == 1 ? number : std::min(least_, number);
  greatest_ = count_ == 1 ? number : std::max(greatest_, number);
}

double Spread::deviation() const { return count_ < 2 ? 0 : std::sqrt(squares_ / static_cast<double>(count_ - 1)); }

GridTally run_grid(const std::vector<Cell>& cells, const SweepBounds& bounds, unsigned jobs, bool measures, bool judged) {
  Ranks alone{Ranks::Alone{}};
  return run_grid(cells, bounds, jobs, measures, judged, alone);
}

GridTally run_grid(const std::vector<Cell>& cells, const SweepBounds& bounds, unsigned jobs, bool measures, bool judged,
                   Ranks& ranks) {
  const Interrupt interrupt;
  GridPlan plan{.first_seed = bounds.seeds.first, .measures = measures, .judged = judged};
  for (const Cell& cell : cells) plan.scenarios.push_back(&cell.scenario);
  Dispatcher dispatcher(ranks, {.task = task_of_grid(plan), .describe = [&] { return describe_grid(plan); }});
  GridSums sums(cells.size());
  const auto run = [&](const Ticket& ticket) {
    auto sample = run_cell(plan, ticket);
    return sample ? std::optional(sums.finished(*std::move(sample))) : std::nullopt;
  };
  const auto from_worker = [&](std::uint64_t, const Value& result) { return sums.finished(sample_from(result)); };
  return sums.result(spread_runs({.count = cells.size() * bounds.seeds.size(),
                                  .threads = jobs,
                                  .run = run,
                                  .seconds = bounds.seconds,
                                  .interruptible = true,
                                  .unit = "runs",
                                  .note = [&](std::uint64_t) { return fmt::format("{} settings", cells.size()); },
                                  .workers = &dispatcher,
                                  .from_worker = from_worker}));
}

Result<Task> grid_task(const Value& description, const Registry& registry) {
  GridPlan plan{.first_seed = number_at(description, "first_seed"),
                .measures = tree::flag(description, "measures"),
                .judged = tree::flag(description, "judged")};
  std::vector<std::shared_ptr<const void>> owned;
  for (const Value& document : tree::items(description, "cells")) {
    const auto scenario = scenario_from_lead(document, registry);
    if (!scenario) return scenario.error();
    plan.scenarios.push_back(scenario->get());
    owned.push_back(*scenario);
  }
  Task task = task_of_grid(plan);
  task.owned = std::move(owned);
  return task;
}

}  // namespace sim::cli
