// simulate export: writes a run as a file for another tool.
#include "sim/export/export.hpp"

#include <fmt/format.h>

#include <unistd.h>
#include <algorithm>
#include <functional>
#include <utility>

#include "sim/core/words.hpp"
#include "sim/explain/recording.hpp"
#include "sim/explain/teller.hpp"
#include "sim/export/otlp.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/why.hpp"
#include "sim/spans/recorder.hpp"
#include "sim/trace/jsonl.hpp"
#include "sim/trace/packets.hpp"
#include "tools/explain/timeline_story.hpp"
#include "tools/export/command.hpp"
#include "tools/host/files/source.hpp"
#include "tools/host/files/window_svg.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/running.hpp"
#include "tools/sweep/reasons.hpp"

namespace sim::cli {

namespace {

// Three formats that are not exports of a timeline: the trace itself, the run as lines of text, and its requests as spans.
constexpr std::string_view kOtlp = "otlp";
constexpr std::string_view kJsonl = "jsonl";
constexpr std::string_view kStory = "story";
constexpr std::size_t kStoryLines = 400;

/// The requested export.
struct Wanted {
  std::optional<ExportFormat> format;  // empty: jsonl, story or otlp
  ExportOptions part;
};

std::optional<Time> time_of(const char* option, const std::string& text, Time unless_told) {
  if (text.empty()) return unless_told;
  const auto time = parse_duration(text);
  if (time) return Time{} + *time;
  complain(fmt::format("{}: found \"{}\", expected a time as \"4.2s\": {}", option, text, time.error().what));
  return std::nullopt;
}

/// Empty if the options do not fit together (reported on stderr).
std::optional<Wanted> wanted_of(const ExportArguments& arguments) {
  Wanted out;
  std::vector<std::string> formats = enum_names<ExportFormat>();
  const auto at = std::find(formats.begin(), formats.end(), arguments.to);
  if (at != formats.end()) {
    out.format = static_cast<ExportFormat>(at - formats.begin());
  } else if (arguments.to != kJsonl && arguments.to != kStory && arguments.to != kOtlp) {
    formats.emplace_back(kOtlp);
    formats.emplace_back(kJsonl);
    formats.emplace_back(kStory);
    complain(fmt::format("--to: unknown format \"{}\", {}", arguments.to, expected_one_of(arguments.to, formats)));
    return std::nullopt;
  }
  const bool part =
      !arguments.from.empty() || !arguments.until.empty() || !arguments.nodes.empty() || (arguments.most && arguments.to != kStory);
  if (!out.format && part) {
    complain(
        fmt::format("--to {}: it is the whole run; --from, --until, --node and --most are for the other formats", arguments.to));
    return std::nullopt;
  }
  const auto from = time_of("--from", arguments.from, out.part.from);
  const auto until = from ? time_of("--until", arguments.until, out.part.to) : std::nullopt;
  if (!until) return std::nullopt;
  if (*until < *from) {
    complain(fmt::format("--until: {} is before --from, {}", arguments.until, arguments.from));
    return std::nullopt;
  }
  out.part.from = *from;
  out.part.to = *until;
  out.part.most = arguments.most;
  out.part.embed = arguments.embed;
  if (arguments.embed && out.format != ExportFormat::html) {
    complain(fmt::format("--embed: it is for --to html, not for {}", arguments.to));
    return std::nullopt;
  }
  return out;
}

Report run_watched(Run& run, Sink& sink) {
  run.world().watch(&sink);
  finish(run);
  return run.report();
}

/// The run to export, before its first event. Not for a trace.
Run run_of(const RunSource& source) {
  return prepared([&] { return source.bundle ? source.bundle->run() : Run(*source.scenario, source.seed); });
}

Exit write_trace(RunSource& source, OutputFile& file) {
  const auto write = [&](std::string_view text) { file.write(text); };
  if (source.trace) {
    const auto copy = [&](std::string_view line) {
      file.write(line);
      file.write("\n");
    };
    return read_trace(source, copy) ? Exit::ok : Exit::usage;
  }
  Run run = run_of(source);
  JsonlWriter writer(trace_header(run.scenario(), source.seed, kVersion), run.world().directory().node_names, write);
  const Report report = run_watched(run, writer);
  writer.finish();
  file.write(trace_ending(run, report));
  return Exit::ok;
}

Exit write_story(RunSource& source, std::optional<std::uint64_t> most, OutputFile& file) {
  std::optional<Timeline> timeline;
  if (source.trace) {
    timeline = read_trace(source, [](std::string_view) {});
    if (!timeline) return Exit::usage;
  } else {
    Run run = run_of(source);
    TimelineRecorder recorder(run.scenario(), {.values = story::needs_fields(run.scenario())});
    const Report report = run_watched(run, recorder);
    timeline = std::move(recorder).finish(run, report);
    timeline->notice = source.notice;
  }
  if (!timeline->notice.empty()) file.write(wrapped(timeline->notice, 80, 0, 0) + "\n\n");
  file.write(timeline_story(*timeline, most == 0U ? SIZE_MAX : most.value_or(kStoryLines)));
  return Exit::ok;
}

Exit write_spans(RunSource& source, OutputFile& file) {
  if (source.trace) {
    complain("--to otlp: a stored run has no spans; export its scenario with --seed, or its bundle with --today");
    return Exit::usage;
  }
  Run run = run_of(source);
  spans::Recorder recorder(false);
  {
    const Waiting waiting("running");
    while (run.step()) recorder.see(run.world(), run.world().last().node);
  }
  recorder.finish(run.world());
  if (recorder.done.empty()) {
    complain("--to otlp: this run has no spans; they come from the requests to a \"service\"");
    return Exit::usage;
  }
  write_otlp(recorder.done, recorder.names, run.report().digest, [&](std::string_view text) { file.write(text); });
  return Exit::ok;
}

/// Adds the reasons of the failure to a timeline that has the run only up to `until`.
void add_reasons(const RunSource& source, Time until, Timeline& timeline) {
  auto reasons = reasons_of(source.bundle ? ShrinkCase{source.bundle->scenario, source.seed, source.bundle->decisions}
                                          : ShrinkCase{*source.scenario, source.seed, {}});
  if (!reasons) return;
  const auto left_out = [last = timeline.last_until(until)](const explore::Turn& turn) { return index(turn.event) > last; };
  std::erase_if(reasons->turns, left_out);
  if (reasons->fault && left_out(*reasons->fault)) reasons->fault.reset();
  explore::tell(*reasons, timeline);
}

/// Why the timeline makes no capture. Empty: it does.
std::string obstacle_to_capture(const Timeline& timeline, const std::string& out) {
  if (std::ranges::none_of(timeline.nodes, &Timeline::Node::has_packets))
    return "this run has no packets, since it has no real servers. --to jsonl has its messages";
  for (std::uint32_t event = 1; event <= timeline.events.size(); ++event) {
    if (packets::is_reduced(timeline.value_of(event))) {
      return "this stored run lacks the bytes of its packets. --today runs a bundle again, which needs its programs. "
             "A new bundle has them with \"stored_packets\": \"bytes\", or with `simulate test --store-packets`";
    }
  }
  return out == "-" && isatty(STDOUT_FILENO) != 0 ? "a capture is binary: say --out FILE, or pipe it to `tshark -r -`" : "";
}

void tell_omissions(const ExportArguments& arguments, const Wanted& wanted, const std::string& notice) {
  const char* const remedy = wanted.format == ExportFormat::pcap ? "" : " --most, --from, --until and --node choose others.";
  if (!notice.empty()) complain(fmt::format("{}: {}{}", arguments.to, notice, remedy));
}

/// Empty: this program has no viewer.
std::optional<Exit> write_svg_of_viewer(const ExportArguments& arguments, const Wanted& wanted, RunSource& source,
                                        OutputFile& file) {
  const WantedSvg part{.from = arguments.from.empty() ? std::nullopt : std::optional(wanted.part.from),
                       .until = wanted.part.to,
                       .nodes = arguments.nodes,
                       .max_events = arguments.most.value_or(usual_limit(ExportFormat::svg))};
  DrawnSvg svg;
  faultline_draw_svg(source, part, svg);
  if (svg.status == DrawnSvg::Status::no_viewer) return std::nullopt;
  if (svg.status == DrawnSvg::Status::refused) return Exit::usage;
  file.write(svg.document);
  tell_omissions(arguments, wanted, svg.notice);
  return Exit::ok;
}

Exit write_timeline(const ExportArguments& arguments, Wanted& wanted, RunSource& source, OutputFile& file) {
  if (wanted.format == ExportFormat::svg) {
    if (const std::optional<Exit> result = write_svg_of_viewer(arguments, wanted, source, file)) return *result;
    complain("svg: this program has no viewer, so it draws the diagram of --to html, without logs and fields");
  }
  std::optional<Timeline> timeline;
  bool violated = false;
  const TimelineBuilder::Options kept{.values = true, .values_from = wanted.part.from, .until = wanted.part.to};
  if (source.trace) {
    timeline = read_trace(
        source, [](std::string_view) {}, kept);
    if (!timeline) return Exit::usage;
    if (arguments.from.empty() && timeline->complete_from <= wanted.part.to) wanted.part.from = timeline->complete_from;
  } else {
    Run run = run_of(source);
    TimelineRecorder recorder(run.scenario(), kept);
    const Report report = run_watched(run, recorder);
    timeline = std::move(recorder).finish(run, report);
    timeline->notice = source.notice;
    violated = report.violation() != nullptr;
  }
  if (const std::string why = wanted.format == ExportFormat::pcap ? obstacle_to_capture(*timeline, arguments.out) : "";
      !why.empty()) {
    complain("--to pcap: " + why);
    return Exit::usage;
  }
  std::vector<std::string> names;
  for (const Timeline::Node& node : timeline->nodes) names.push_back(node.name);
  for (const std::string& name : arguments.nodes) {
    if (std::find(names.begin(), names.end(), name) == names.end()) {
      complain(fmt::format("--node: unknown node \"{}\", {}", name, expected_one_of(name, names)));
      return Exit::usage;
    }
    for (std::uint32_t node = 0; node < names.size(); ++node) {  // a later process may take the name of an earlier one
      if (names[node] == name) wanted.part.nodes.push_back(node);
    }
  }
  const bool has_place =
      wanted.format == ExportFormat::html || wanted.format == ExportFormat::svg || wanted.format == ExportFormat::perfetto;
  if (has_place && violated) add_reasons(source, wanted.part.to, *timeline);
  if (wanted.format == ExportFormat::html && story::first_violated(*timeline) != nullptr)
    timeline->story = story::story_for_window(*timeline);
  const auto write = wanted.format == ExportFormat::pcap ? &OutputFile::write_bytes : &OutputFile::write;
  const std::string notice =
      export_timeline(*timeline, *wanted.format, wanted.part, [&](std::string_view text) { (file.*write)(text); });
  tell_omissions(arguments, wanted, notice);
  return Exit::ok;
}

}  // namespace

Exit export_run(const ExportArguments& arguments, const Registry& registry) {
  auto wanted = wanted_of(arguments);
  if (!wanted || !all_writable({arguments.out})) return Exit::usage;
  auto source = open_source(arguments.path, arguments.seed, arguments.sets, registry, which_run(arguments.stored, arguments.today));
  if (!source) return Exit::usage;
  auto file = OutputFile::create(arguments.out);
  if (!file) {
    complain(fmt::format("{}: cannot write it: {}", arguments.out, file.error().what));
    return Exit::usage;
  }
  const Exit result = wanted->format           ? write_timeline(arguments, *wanted, *source, *file)
                      : arguments.to == kOtlp  ? write_spans(*source, *file)
                      : arguments.to == kStory ? write_story(*source, arguments.most, *file)
                                               : write_trace(*source, *file);
  if (result != Exit::ok) return result;
  if (!check_write(arguments.out, file->commit())) return Exit::usage;
  // The run that was asked for is lost, and today's stands in its place.
  const bool another = source->bundle && !source->bundle->bundle.digest.empty() && !source->notice.empty() && !arguments.today;
  return another ? Exit::nondeterministic : Exit::ok;
}

}  // namespace sim::cli
