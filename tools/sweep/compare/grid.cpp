#include "tools/sweep/compare/grid.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <mutex>
#include <optional>

#include "sim/core/digest.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/figures.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/sweep/crew.hpp"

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

/// Gives out runs, and adds up their results. Run number n has the cell n % cells and the seed n / cells. So the first seeds are
/// complete in all cells, however early the work ends.
class Work {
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
        if (next_ == all_) return std::nullopt;
        if (next_ < added_ + kWindow) return next_++;
      }
      usleep(200);
    }
  }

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

std::optional<Sample> run_cell(const Scenario& scenario, std::uint64_t seed, bool measures, bool judged, Work& work, bool main) {
  constexpr std::uint64_t piece = 4096;  // number of events, for one or two milliseconds
  const RunningSeed running(seed);
  Run run(scenario, seed, {.measures = measures});
  PartitionLog partitions;
  const auto finish = [&] {
    for (std::uint64_t steps = 1; run.step(); ++steps) {
      partitions.see(run);
      if (steps % piece == 0 && !work.wanted(main)) return false;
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
  out.figures = figures_in(run, report, measures ? &partitions : nullptr, judged);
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
  const Interrupt interrupt;
  Work work(cells, bounds);
  run_crew(jobs, [&](bool main) {
    while (const auto number = work.next(main)) {
      const std::uint64_t seed = bounds.seeds.first + *number / cells.size();
      if (auto sample = run_cell(cells[*number % cells.size()].scenario, seed, measures, judged, work, main))
        work.done(*number, *std::move(sample));
    }
  });
  return work.result();
}

}  // namespace sim::cli
