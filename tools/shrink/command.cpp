// simulate shrink.
#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>

#include "sim/core/numerals.hpp"
#include "sim/explain/recording.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/shrink.hpp"
#include "tools/explain/infection_text.hpp"
#include "tools/explain/story.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"
#include "tools/shrink/command.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/reasons.hpp"

namespace sim::cli {

namespace {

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

std::string size_text(const RunSize& size) {
  std::string text = fmt::format("{}, {}", plural(size.events, "event"), plural(size.faults, "fault"));
  if (size.clients > 0) text += ", " + plural(size.clients, "client");
  return text + ", " + brief(size.virtual_time);
}

/// "raft has 3 nodes, not 5", for each system that has lost some.
std::vector<std::string> removed_nodes(const Scenario& original, const Scenario& smallest) {
  std::vector<std::string> sentences;
  for (const SystemPlan& system : original.systems) {
    const auto same = std::ranges::find(smallest.systems, system.name, &SystemPlan::name);
    const std::size_t left = same == smallest.systems.end() ? 0 : same->members.size();
    if (left < system.members.size())
      sentences.push_back(fmt::format("{} has {}, not {}", system.name, plural(left, "node"), system.members.size()));
  }
  return sentences;
}

/// What may have made it the run of another bug.
std::string changes_lines(const OpenedBundle& original, const ShrinkCase& smallest) {
  std::string out;
  if (const std::vector<std::string> removed = removed_nodes(original.scenario, smallest.scenario); !removed.empty())
    out += labelled_lines("nodes", fmt::format("{}. --keep-nodes forbids that", fmt::join(removed, "; ")));
  if (smallest.seed != original.bundle.seed)
    out += labelled_lines("seed", fmt::format("{}, not {}. --keep-seed forbids that", smallest.seed, original.bundle.seed));
  const std::vector<Omission>& omissions = smallest.decisions.omissions;
  const auto timers = static_cast<std::size_t>(std::ranges::count(omissions, Omission::Kind::timer, &Omission::kind));
  if (!omissions.empty()) {
    out += labelled_lines("omitted", fmt::format("{} that the seed would deliver, and {} that it would fire",
                                                 plural(omissions.size() - timers, "message"), plural(timers, "timer")));
  }
  return out;
}

std::string shrunk_json(const OpenedBundle& original, const Shrunk& shrunk, const Report& report, const Value& bundle,
                        double wall) {
  return json_report(caveats_of(shrunk.smallest.scenario)
                         .added_to({{"claim", Value(shrunk.claim)},
                                    {"message", Value(report.violation()->message)},
                                    {"before", size_json(shrunk.before)},
                                    {"after", size_json(shrunk.after)},
                                    {"seed_before", count(original.bundle.seed)},
                                    {"seed_after", count(shrunk.smallest.seed)},
                                    {"omitted", count(shrunk.smallest.decisions.omissions.size())},
                                    {"runs", count(shrunk.runs)},
                                    {"complete", Value(shrunk.complete)},
                                    {"seconds", Value(wall)},
                                    {"bundle", bundle}}));
}

/// The search gets a tenth of the time that shrinking had, which is `limit` seconds. It adds the events to `decisive`.
std::string decisive_lines(const ShrinkCase& smallest, double limit, unsigned jobs, std::vector<EventId>& decisive) {
  Patience patience{.jobs = jobs};
  patience.seconds = std::clamp(limit / 10, 1.0, patience.seconds);
  std::string out = infection_line(smallest);
  decisive.push_back(infection_event(smallest));
  if (const auto reasons = reasons_of(smallest, patience)) {
    out += labelled_lines("decisive", decisive_text(smallest, *reasons));
    decisive.push_back(decisive_events(smallest, *reasons).strongest);
  }
  return out;
}

std::string effort_lines(const Shrunk& shrunk, double wall) {
  return labelled_lines("before", size_text(shrunk.before)) + labelled_lines("after", size_text(shrunk.after)) +
         fmt::format(
             "shrunk     {} in {:.1f} s; {}\n", plural(shrunk.runs, "run"), wall,
             shrunk.complete ? "none of what is left can go" : yellow("stopped before its end: more runs may make it smaller"));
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
    return shrink({opened->scenario, opened->bundle.seed, opened->decisions}, registry,
                  {.runs = arguments.runs,
                   .work = work_for(opened->scenario),
                   .watcher = &progress,
                   .any_cause = arguments.any_cause,
                   .keeps_nodes = arguments.keep_nodes,
                   .keeps_seed = arguments.keep_seed});
  }();
  if (!shrunk) {
    complain(fmt::format("{}: {}: there is nothing to shrink", arguments.path, shrunk.error().what));
    return Exit::usage;
  }
  const double wall = wall_seconds() - begun;
  const ShrinkCase& it = shrunk->smallest;
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  TimelineRecorder recorder(run.scenario(), {.values = story::needs_fields(it.scenario)});
  run.world().watch(&recorder);
  finish(run);
  run.world().watch(nullptr);
  const Report report = run.report();
  const bool kept = write_output(*out, bundle_at(*out, it.scenario, report, it.decisions));
  const Exit exit = kept ? Exit::ok : Exit::usage;
  if (*out == "-") return exit;  // the bundle itself is the output
  if (arguments.json) {
    print(shrunk_json(*opened, *shrunk, report, kept ? Value(*out) : Value(), wall));
    return exit;
  }
  std::vector<EventId> decisive;
  std::string text = fmt::format("{}  seed {}\n\n", bold(it.scenario.name), it.seed);
  text += effort_lines(*shrunk, wall) + changes_lines(*opened, it) + decisive_lines(it, *seconds, arguments.jobs, decisive);
  text += "\n" + story_rows(story_for_screen(std::move(recorder).finish(run, report), decisive));
  text += "verdict    " + violation_text(*without_quoted_log(report).violation());
  if (kept) text += "reproduce  " + replay_command(arguments.program, *out) + "\n";
  print(text);
  return exit;
}

}  // namespace sim::cli
