#include "sim/explain/recording.hpp"

#include "sim/check/failure.hpp"
#include "sim/scenario/timeline_recorder.hpp"

namespace sim::story {

namespace {

/// Passes on all records from an event on, and the outline of the run before it.
class Tail final : public Sink {
 public:
  Tail(Sink& sink, std::uint64_t first_event) : sink_(&sink), first_event_(first_event) {}

  void write(const Record& record) override {
    if (index(record.event) >= first_event_ || outlines(record.kind)) sink_->write(record);
  }

 private:
  Sink* sink_;
  std::uint64_t first_event_;
};

}  // namespace

bool needs_fields(const Scenario& scenario) { return !scenario.has(&check::SystemTraits::has_real_files); }

Timeline record_again(const Scenario& scenario, const Decisions& decisions, const Report& report) {
  const ClaimReport* violation = report.violation();
  const bool ends_at_violation = violation != nullptr && violation->failure != nullptr && !violation->failure->needs_whole_run;
  const std::uint64_t last = ends_at_violation ? index(violation->event) : report.counters.events;
  // The report has the verdicts, so no claim is checked again.
  Run run(scenario, report.seed, {.claims = false, .history = false, .decisions = decisions});
  TimelineRecorder recorder(run.scenario(), {.values = needs_fields(scenario)});
  Tail tail(recorder, last > kMaxRecordedEvents ? last - kMaxRecordedEvents : 0);
  run.world().watch(&tail);
  while (run.world().counters().events < last && run.step()) {
  }
  run.world().watch(nullptr);
  return std::move(recorder).finish(run, report);
}

}  // namespace sim::story
