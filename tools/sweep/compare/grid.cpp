#include "tools/sweep/compare/grid.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <mutex>
#include <optional>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/figures.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/dispatcher.hpp"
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
};

Value sample_value(const Sample& sample) {
  const auto& [seed, digest, violated, undecided, figures, caveats, unpromised] = sample;
  const auto counts = [](const FailureCount& it) { return Value::List{number_value(it.ended), number_value(it.failed)}; };
  return Value::Map{{"seed", number_value(seed)},
                    {"digest", number_value(digest)},
                    {"violated", violated},
                    {"undecided", undecided},
                    {"figures", Value::Map(figures.begin(), figures.end())},
                    {"caveats", caveats_value(caveats)},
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
             .unpromised = {.requests = counts(tree::at(value, "requests")), .attempts = counts(tree::at(value, "attempts"))}};
  for (const auto& [name, figure] : tree::members(value, "figures")) out.figures.emplace_back(name, *figure.real());
  return out;
}

/// Gives out runs, and adds up their results. Run number n has the cell n % cells and the seed n / cells. So the first seeds are
/// complete in all cells, however early the work ends.
class Work final : public Backlog {
 public:
  Work(const std::vector<Cell>& cells, const SweepBounds& bounds)
      : cells_(cells), bounds_(bounds), all_(cells.size() * bounds.seeds.size()) {
    out_.cells.resize(cells.size());
  }

  std::optional<std::uint64_t> next(bool main) {
    while (true) {
      if (main) attend();
      if (stopped()) return std::nullopt;
      {
        const std::lock_guard lock(mutex_);
        if ((main ? added_ : next_) == all_) return std::nullopt;  // the main thread awaits the other ranks
      }
      if (const auto taken = take(1)) return taken->first;
      usleep(200);
    }
  }

  std::optional<explore::SeedRange> take(std::uint64_t most) override {
    const std::lock_guard lock(mutex_);
    const std::uint64_t end = std::min({next_ + most, added_ + kWindow, all_});
    if (end <= next_) return std::nullopt;
    const explore::SeedRange out{.first = next_, .last = end - 1};
    next_ = end;
    return out;
  }

  void receive(std::uint64_t number, Value result) override { done(number, sample_from(result)); }

  bool wanted(bool main) {
    if (main) attend();
    return !stopped();
  }

  void done(std::uint64_t number, Sample sample) {
    const std::lock_guard lock(mutex_);
    waiting_.emplace(number, std::move(sample));
    // Whole seeds only.
    while (waiting_.size() >= cells_.size() &&
           std::next(waiting_.begin(), static_cast<std::ptrdiff_t>(cells_.size()) - 1)->first == added_ + cells_.size() - 1) {
      for (CellTally& cell : out_.cells) {
        add(cell, waiting_.begin()->second);
        waiting_.erase(waiting_.begin());
      }
      added_ += cells_.size();
      ++out_.seeds;
    }
  }

  GridTally result() {
    out_.digest = digest_.value();
    out_.ended = added_ == all_ ? Ended::all_run : ended_.load();
    out_.wall = wall_seconds() - begun_;
    return std::move(out_);
  }

 private:
  static constexpr std::uint64_t kWindow = 65'536;  // limits the memory

  bool stopped() const { return ended_.load() != Ended::all_run; }

  void add(CellTally& cell, const Sample& sample) {
    digest_.add(sample.digest);
    cell.caveats.add(sample.caveats);
    cell.unpromised.add(sample.unpromised);
    cell.undecided += sample.undecided ? 1 : 0;
    if (!sample.violated.empty()) {
      ++cell.violated;
      Hits& hits = cell.violations[sample.violated];
      if (hits.seeds++ == 0) hits.first = sample.seed;
    }
    for (const auto& [name, number] : sample.figures) cell.figures[name].add(number);
  }

  void attend() {
    const double spent = wall_seconds() - begun_;
    if (Interrupt::requested()) ended_ = Ended::interrupted;
    if (bounds_.seconds > 0 && spent >= bounds_.seconds && !stopped()) ended_ = Ended::time_limit;
    const std::lock_guard lock(mutex_);
    const std::uint64_t back = added_ + waiting_.size();
    const double part = static_cast<double>(back) / static_cast<double>(all_);
    progress_.show(std::max(part, bounds_.seconds > 0 ? spent / bounds_.seconds : 0), 1, back, "runs",
                   fmt::format("{} settings", cells_.size()));
  }

  const std::vector<Cell>& cells_;
  SweepBounds bounds_;
  std::uint64_t all_;  // number of runs
  std::mutex mutex_;
  std::uint64_t next_ = 0;
  std::uint64_t added_ = 0;                  // the first runs, which are in the result
  std::map<std::uint64_t, Sample> waiting_;  // later ones, by number
  GridTally out_;
  Digest digest_;
  std::atomic<Ended> ended_{Ended::all_run};  // all_run, or the reason why it ended early
  double begun_ = wall_seconds();
  Progress progress_;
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
  constexpr std::uint64_t piece = 4096;  // number of events, for one or two milliseconds
  const RunningSeed running(seed);
  Run run(scenario, seed, {.measures = plan.measures});
  PartitionLog partitions;
  const auto finish = [&] {
    for (std::uint64_t steps = 1; run.step(); ++steps) {
      partitions.see(run);
      if (steps % piece == 0 && !ticket.wanted()) return false;
    }
    return true;
  };
  if (!finish()) return std::nullopt;
  const Report report = run.report();
  Sample out{seed, report.digest, {}, report.verdict() == "undecided", {}};
  out.unpromised = report.unpromised;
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
  Work work(cells, bounds);
  const auto run_cells = [&](bool main) {
    while (const auto number = work.next(main)) {
      auto sample = run_cell(plan, {.number = *number, .wanted = [&] { return work.wanted(main); }});
      if (sample) work.done(*number, *std::move(sample));
    }
  };
  dispatcher.share(work, [&] { run_crew(jobs, run_cells); });
  return work.result();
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
