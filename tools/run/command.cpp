// simulate run.
#include <fmt/format.h>

#include "sim/history/formats/formats.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "sim/trace/jsonl.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/deferred_signal.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/expected.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/services.hpp"
#include "tools/host/report/words.hpp"
#include "tools/run/command.hpp"

namespace sim::cli {

namespace {

/// The result of a run, and of writing the requested files.
struct Done {
  Report report;
  bool written = true;  ///< all files were written; if not, the error was reported on stderr
};

/// Runs, and writes the requested files. If a file cannot be written, the report is still made.
Done run_and_write(const Scenario& scenario, const RunOptions& options) {
  Done out;
  const auto tell = [&](const std::string& path, const std::string& why) {
    if (!check_write(path, why)) out.written = false;
  };
  Run run = prepared([&] { return Run(scenario, options.seed, {.measures = true}); });
  std::optional<OutputFile> trace_file;
  std::optional<JsonlWriter> trace;
  if (!options.trace.empty()) {
    if (auto file = OutputFile::create(options.trace)) {
      trace_file = *std::move(file);
      trace.emplace(trace_header(scenario, options.seed, kVersion), run.world().directory().node_names,
                    [&](std::string_view text) { trace_file->write(text); });
      run.world().watch(&*trace);
    } else {
      tell(options.trace, file.error().what);
    }
  }
  PartitionLog partitions;
  const std::vector<MeasureReport> services = finish_traced(run, partitions);
  out.report = run.report();
  if (trace) {
    trace->finish();
    trace_file->write(trace_ending(run, out.report));
    tell(options.trace, trace_file->commit());
  }
  out.report.measures = run.measures();
  out.report.measures.insert(out.report.measures.end(), services.begin(), services.end());
  for (MeasureReport& measure : measures_of(scenario, partitions.stores(run, out.report)))
    out.report.measures.push_back(std::move(measure));
  if (!options.history.empty()) tell(options.history, write_file(options.history, check::to_jsonl(run.history())));
  if (!options.bundle.empty() && out.report.stopped_by(verdicts::Limit::interrupted) != nullptr) {
    complain(options.bundle + " is not written, since a bundle is a whole run");
  } else if (!options.bundle.empty()) {
    const CheckedBundle bundle = checked_bundle_at(options.bundle, scenario, out.report, std::nullopt);
    if (!bundle.repeats()) complain(fmt::format("seed {}: {}", options.seed, bundle.warning()));
    tell(options.bundle, write_file(options.bundle, bundle.text));
  }
  if (!options.junit.empty())
    tell(options.junit, write_file(options.junit, report_junit(scenario, out.report, run_command(options))));
  return out;
}

Exit exit_with(const RunOptions& options, const Scenario& scenario, const Report& report) {
  if (!options.as_expected) return exit_of(report);
  const ClaimReport* violation = report.violation();
  const std::vector<std::string> violated(violation == nullptr ? 0 : 1, violation == nullptr ? "" : violation->name);
  return exit_as_expected(options.path, scenario, exit_of(report), violated);
}

}  // namespace

Exit run_scenario(const RunOptions& options, const Registry& registry) {
  const auto scenario = open_scenario(options.path, options.sets, registry);
  if (!scenario) return Exit::usage;
  if (options.as_expected && !says_what_it_expects(options.path, *scenario)) return Exit::usage;
  if (options.verify) return verify_run(*scenario, options.seed);
  if (!all_writable({options.trace, options.history, options.bundle, options.junit})) return Exit::usage;
  const DeferredSignal deferred;
  const double begun = wall_seconds();
  const auto [report, written] = run_and_write(*scenario, options);
  const double wall = wall_seconds() - begun;
  const Exit exit = written ? exit_with(options, *scenario, report) : Exit::usage;
  if (options.json) {
    print(report_json(*scenario, report, wall) + "\n");
    return exit;
  }
  std::string text;
  if (report.violation() != nullptr || report.stopped_by(verdicts::Limit::storm) != nullptr) {
    text += "reproduce  " + run_command(options) + "\n";
    text += "see it     " + run_command(options, "view") + "\n";
    if (!options.bundle.empty() && written) text += "           " + replay_command(options.program, options.bundle) + "\n";
  }
  print(options.verbose ? report_text(*scenario, report, wall) + text : summary_text(*scenario, report, wall, text));
  return exit;
}

}  // namespace sim::cli
