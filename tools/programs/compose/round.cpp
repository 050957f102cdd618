#include "tools/programs/compose/round.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/sweep/failure_bundle.hpp"

namespace sim::servers::compose {

namespace {

/// Most applications are back by then. For the others, a run with the fault alone has the whole patience.
constexpr Duration kFirstWait = 70_s;
/// For a client that reconnects by itself.
constexpr Duration kReconnectTime = 30_s;

/// A scenario with some of the round's faults, and what has come of it.
struct Trial {
  Scenario scenario;
  Report report{};
  explore::Outcome outcome{};
};

Cell unjudged_cell(const PlainFault& fault, std::string why) {
  return {.fault = fault, .result = Cell::Result::not_judged, .verdict = std::move(why)};
}

class Round {
 public:
  Round(const RoundInput& input, std::unique_ptr<LiveRun> live) : input_(&input), live_(std::move(live)) {}

  /// Nothing: a mistake, which is reported.
  std::optional<Cell> play(PlainFault fault) {
    const cli::Waiting waiting(fault.text());
    if (!live_ && can_start_ && !start()) return std::nullopt;
    if (!live_) return unjudged_cell(fault, "the application has not started");
    Watch watch(plan(), *live_, fault.service);
    inject(fault, watch);
    const Time repaired = live_->now();
    wait(watch, repaired + std::min(plan().patience, kFirstWait + longest_health_interval()));
    failed_after_ = watch.is_hopeless() ? live_->now() - repaired : Duration{};
    Cell cell{.fault = fault};
    if (!watch.has_recovered()) {
      if (!accuse(cell, {at(fault, plan().faults_begin)}, input_->seed)) return std::nullopt;
      if (!cell.cause) wait(watch, repaired + plan().patience);
    }
    if (watch.has_recovered()) {
      note_doubts(cell, watch, repaired);
      chain_.push_back(fault);
    } else if (!cell.cause && !accuse_after_longer_run(cell, watch)) {
      return std::nullopt;
    }
    cell.sufferings = watch.sufferings();
    if (!watch.has_recovered()) live_.reset();
    return cell;
  }

 private:
  const Plan& plan() const { return input_->plan; }

  static PlainFault at(PlainFault fault, Time time) {
    fault.at = time;
    return fault;
  }

  Duration longest_health_interval() const {
    Duration longest{};
    for (const PlannedService& service : plan().services) {
      for (const NodeId node : live_->nodes(service)) {
        const Config& config = live_->server(node).config();
        if (config.has_healthcheck()) longest = std::max(longest, config.health_interval);
      }
    }
    return longest;
  }

  /// False: a mistake. There is no live run either if the application does not start.
  bool start() {
    chain_.clear();
    live_ = LiveRun::open(without_test(plan(), input_->sweep), input_->sweep, input_->seed, input_->registry);
    if (!live_) return false;
    while (live_->now() < plan().faults_begin) live_->tick();
    Watch watch(plan(), *live_, nullptr);
    watch.note_repair();
    wait(watch, live_->now() + plan().patience);
    can_start_ = watch.has_recovered();
    if (!can_start_) live_.reset();
    return true;
  }

  void inject(PlainFault& fault, Watch& watch) {
    Injection injection(fault, *live_);
    while (!injection.is_over()) {
      live_->tick();
      watch.look();
      injection.go_on();
    }
    watch.note_repair();
  }

  void wait(Watch& watch, Time until) {
    while (!watch.has_recovered() && !watch.is_hopeless() && live_->now() < until) {
      live_->tick();
      watch.look();
    }
  }

  void note_doubts(Cell& cell, const Watch& watch, Time repaired) {
    while (watch.lacks_connection() && live_->now() < repaired + kReconnectTime) live_->tick();
    cell.verdict = fmt::format("{}", fmt::join(watch.doubts(), ". "));
    if (!cell.verdict.empty()) cell.result = Cell::Result::not_judged;
  }

  // The application may have to be warm, or worn by the earlier faults. But it may also just have run for too long.
  bool accuse_after_longer_run(Cell& cell, const Watch& watch) {
    const Time repaired = cell.fault.at + cell.fault.lasts;
    const std::optional<Trial> control = try_faults({}, repaired, input_->seed);
    if (!control) return false;
    if (const ClaimReport* violation = control->report.violation()) {
      cell.result = Cell::Result::not_judged;
      cell.verdict = fmt::format("after so long a run, {} without any fault too", violation->failure->what);
      return true;
    }
    const Time warm = chain_.empty() ? cell.fault.at : chain_.front().at;
    if (!accuse(cell, {at(cell.fault, warm)}, input_->seed + 1)) return false;
    std::vector<PlainFault> chain = chain_;
    chain.push_back(cell.fault);
    if (!cell.cause && !accuse(cell, chain, input_->seed)) return false;
    if (cell.cause) return true;
    cell.result = Cell::Result::not_judged;
    cell.verdict = fmt::format("{} after the earlier faults, but not in a new run. More seeds may decide", watch.lack());
    return true;
  }

  std::optional<Trial> try_faults(const std::vector<PlainFault>& faults, Time repaired, std::uint64_t seed) const {
    Value document = without_test(plan(), input_->sweep);
    for (const PlainFault& fault : faults) tree::append(document, "faults", fault.entry());
    // It lasts until the live run's failure, if there was one. A copy goes on for what is still missing at the end.
    const Duration quiet = failed_after_ + plan().recovery + http::kStableFor;
    tree::put(document, "duration", to_text(repaired + quiet - Time{}));
    tree::put(document, "quiet", to_text(quiet));
    std::optional<Scenario> scenario = open_in_folder(document, input_->sweep, input_->registry);
    if (!scenario) return std::nullopt;
    Trial trial{.scenario = *std::move(scenario)};
    Run run(trial.scenario, seed);
    run.finish();
    trial.report = run.report();
    trial.outcome = explore::outcome_of(run, explore::claims_of(trial.scenario));
    return trial;
  }

  /// Gives the cell a cause if those faults violate a claim. False: a mistake.
  bool accuse(Cell& cell, const std::vector<PlainFault>& faults, std::uint64_t seed) {
    const std::optional<Trial> trial = try_faults(faults, faults.back().at + faults.back().lasts, seed);
    if (!trial || trial->report.violation() == nullptr) return trial.has_value();
    const std::vector<explore::ClaimName> claims = explore::claims_of(trial->scenario);
    const bool is_known = input_->known.has(trial->outcome, claims);
    cell.result = is_known || input_->accepts_all ? Cell::Result::known : Cell::Result::violated;
    cell.cause = explore::group_of_one(trial->outcome, claims);
    cell.verdict = trial->report.violation()->failure->what + (faults.size() > 1 ? ", after the earlier faults too" : "");
    if (is_known) return true;
    const std::string stem = fmt::format("round-{}-{}", enum_name(cell.fault.mishap), cell.fault.service->name);
    cell.bundle = cli::failure_bundle_path(input_->sweep.out, stem, seed);
    const std::string bundle = cli::bundle_at(cell.bundle, trial->scenario, trial->report);
    cell.told = cli::story_in_bundle(bundle);
    return cli::write_output(cell.bundle, bundle);
  }

  const RoundInput* input_;
  std::unique_ptr<LiveRun> live_;  // nullptr: the next fault needs a new start
  std::vector<PlainFault> chain_;  // that it has had
  Duration failed_after_{};        // from the end of its last fault to the end of a service
  bool can_start_ = true;
};

}  // namespace

std::optional<std::vector<Cell>> play_round(const RoundInput& input, std::unique_ptr<LiveRun> live,
                                            const std::function<void(const Cell&)>& show) {
  const double begun = cli::wall_seconds();
  Round round(input, std::move(live));
  std::vector<Cell> cells;
  for (const PlainFault& fault : plain_faults(input.plan)) {
    const bool has_time = cli::wall_seconds() - begun < input.seconds;
    std::optional<Cell> cell = has_time ? round.play(fault) : unjudged_cell(fault, "no time is left (--time-limit)");
    if (!cell) return std::nullopt;
    show(cells.emplace_back(*std::move(cell)));
  }
  return cells;
}

}  // namespace sim::servers::compose
