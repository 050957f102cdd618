// simulate shrink.
#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/shrink.hpp"
#include "tools/explain/infection_text.hpp"
#include "tools/explain/story.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"
#include "tools/shrink/command.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/reasons.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kStoryLines = 60;

/// Shows the progress. Stops when the time is up or at Ctrl-C.
class ShrinkProgress final : public ShrinkWatcher {
 public:
  explicit ShrinkProgress(double seconds) : begun_(wall_seconds()), until_(begun_ + seconds) {}
  bool go_on(std::string_view stage, const RunSize& best, std::uint64_t runs) override {
    const double now = wall_seconds();
    if (now - said_ >= 0.1) {  // printing costs more than a small run
      said_ = now;
      progress_.say(fmt::format("{:.0f} s, {} runs; {}: {} events, {} deliveries", now - begun_, grouped(runs), stage,
                                grouped(best.events), grouped(best.delivered)));
    }
    return now < until_ && !Interrupt::requested();
  }
  std::uint64_t used() const override { return used_share(wall_seconds(), begun_, until_); }

 private:
  Interrupt interrupt_;
  Progress progress_;
  double begun_;
  double until_;
  double said_ = 0;
};

/// A run of real servers takes seconds, so they get some minutes.
std::uint64_t work_for(const Scenario& scenario) { return ShrinkOptions{}.work * (explore::is_opaque(scenario) ? 4 : 1); }

/// "bug.json" becomes "bug.min.json".
std::string small_name(const std::string& path) {
  for (const std::string_view end : {".json", ".json.zst"}) {
    if (path.ends_with(end)) return path.substr(0, path.size() - end.size()) + ".min" + std::string(end);
  }
  return path + ".min.json";
}

/// The output path. Empty if it cannot be written (reported on stderr).
std::optional<std::string> place_of(const ShrinkArguments& arguments) {
  if (arguments.out.empty() && arguments.path == "-") {
    complain("a bundle from standard input has no name to write beside: say --out FILE");
    return std::nullopt;
  }
  const std::string out = arguments.out.empty() ? small_name(arguments.path) : arguments.out;
  return all_writable({out}) ? std::optional(out) : std::nullopt;
}

std::string size_row(std::string_view name, std::uint64_t before, std::uint64_t after) {
  return fmt::format("{:<11}{:>14} -> {}\n", name, grouped(before), bold(grouped(after)));
}

/// Several systems get a row each: their sum would count services and stores among the nodes.
std::string node_rows(const Scenario& original, const Shrunk& shrunk) {
  if (original.systems.size() == 1) return size_row("nodes", shrunk.before.nodes, shrunk.after.nodes);
  const std::vector<SystemPlan>& left = shrunk.smallest.scenario.systems;
  std::string out;
  for (const SystemPlan& system : original.systems) {
    const auto same = std::find_if(left.begin(), left.end(), [&](const SystemPlan& it) { return it.name == system.name; });
    out += size_row(system.name, system.members.size(), same == left.end() ? 0 : same->members.size());
  }
  return out;
}

std::string table_text(const Scenario& original, const Shrunk& shrunk) {
  const RunSize& before = shrunk.before;
  const RunSize& after = shrunk.after;
  return node_rows(original, shrunk) + size_row("clients", before.clients, after.clients) +
         size_row("events", before.events, after.events) + size_row("deliveries", before.delivered, after.delivered) +
         size_row("timers", before.timers, after.timers) + size_row("faults", before.faults, after.faults) +
         fmt::format("{:<11}{:>14} -> {}\n", "time", brief(before.virtual_time), bold(brief(after.virtual_time)));
}

std::string shrunk_json(const Shrunk& shrunk, const Report& report, const Value& bundle, double wall) {
  return json_report(caveats_of(shrunk.smallest.scenario)
                         .added_to({{"claim", Value(shrunk.claim)},
                                    {"message", Value(report.violation()->message)},
                                    {"before", size_json(shrunk.before)},
                                    {"after", size_json(shrunk.after)},
                                    {"omitted", count(shrunk.smallest.decisions.omissions.size())},
                                    {"runs", count(shrunk.runs)},
                                    {"complete", Value(shrunk.complete)},
                                    {"seconds", Value(wall)},
                                    {"bundle", bundle}}));
}

/// `replay` is the command that runs the result again. Empty: the bundle could not be written. `limit` is the time that
/// shrinking had, in seconds. The search for the decisive event gets a tenth of it more.
std::string shrunk_text(const Scenario& original, const Shrunk& shrunk, const Report& report, const std::string& replay,
                        double wall, double limit) {
  const ShrinkCase& it = shrunk.smallest;
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  std::string out = fmt::format("{}  seed {}\n\n", bold(it.scenario.name), it.seed);
  out += infection_line(it);
  Patience patience;
  patience.seconds = std::clamp(limit / 10, 1.0, patience.seconds);
  std::vector<EventId> named{infection_event(it)};
  if (const auto reasons = reasons_of(it, patience)) {
    out += "decisive   " + wrapped(decisive_text(it, *reasons), 80, 11, 11) + "\n";
    named.push_back(decisive_events(it, *reasons).strongest);
  }
  out += story_text(run, kStoryLines, 80, named);
  out += "\nverdict    " + violation_text(*report.violation());
  out += fmt::format("omitted    {} of this seed's messages and timers\n\n", grouped(it.decisions.omissions.size()));
  out += table_text(original, shrunk);
  out += fmt::format(
      "shrunk     {} runs in {:.1f} s; {}\n", grouped(shrunk.runs), wall,
      shrunk.complete ? "none of what is left can go" : yellow("stopped before its end: more runs may make it smaller"));
  return replay.empty() ? out : out + "reproduce  " + replay + "\n";
}

}  // namespace

Value size_json(const RunSize& size) {
  return Value::Map{{"nodes", count(size.nodes)},
                    {"clients", count(size.clients)},
                    {"events", count(size.events)},
                    {"deliveries", count(size.delivered)},
                    {"timers", count(size.timers)},
                    {"faults", count(size.faults)},
                    {"virtual_ns", Value(size.virtual_time.ns)}};
}

Exit shrink_bundle(const ShrinkArguments& arguments, const Registry& registry) {
  const auto seconds = seconds_of_limit(arguments.time_limit);
  const auto out = place_of(arguments);
  if (!seconds || !out) return Exit::usage;
  const auto opened = open_bundle(arguments.path, registry);
  if (!opened) return Exit::usage;
  name_bundle(*opened);
  Run whole = opened->run();
  finish(whole);
  if (!confirmed(*opened, whole.world())) return Exit::nondeterministic;

  const double begun = wall_seconds();
  auto shrunk = [&] {
    ShrinkProgress progress(*seconds);
    return shrink(
        {opened->scenario, opened->bundle.seed, opened->decisions}, registry,
        {.runs = arguments.runs, .work = work_for(opened->scenario), .watcher = &progress, .any_cause = arguments.any_cause});
  }();
  if (!shrunk) {
    complain(fmt::format("{}: {}: there is nothing to shrink", arguments.path, shrunk.error().what));
    return Exit::usage;
  }
  const double wall = wall_seconds() - begun;
  const ShrinkCase& it = shrunk->smallest;
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  finish(run);
  const Report report = run.report();
  const std::string why = write_file(*out, bundle_at(*out, it.scenario, report, it.decisions));
  if (!why.empty()) complain(fmt::format("{}: cannot write it: {}", *out, why));
  const Exit exit = why.empty() ? Exit::ok : Exit::usage;
  if (*out == "-") return exit;  // the bundle itself is the output
  const bool kept = why.empty();
  print(arguments.json
            ? shrunk_json(*shrunk, report, kept ? Value(*out) : Value(), wall)
            : shrunk_text(opened->scenario, *shrunk, report, kept ? replay_command(arguments.program, *out) : "", wall, *seconds));
  return exit;
}

}  // namespace sim::cli
