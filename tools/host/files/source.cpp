#include "tools/host/files/source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/parse_json.hpp"
#include "sim/core/utf8.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/together.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

/// Whether a text begins like a history of operations, in EDN, in JSON, or as Jepsen's table.
bool begins_like_history(std::string_view text) {
  const std::string_view start = text.substr(0, std::size_t{16} << 10U);
  const auto has = [&](std::string_view word) { return start.find(word) != std::string_view::npos; };
  return has(":invoke") || has("\"invoke\"") || has("{\"faultline\":{") || (has("\"Call\"") && has("\"Return\""));
}

std::string outcome_text(const std::string& claim, std::optional<std::uint64_t> events) {
  return (claim.empty() ? "no violation" : "a violation of " + claim) + (events ? " in " + grouped(*events) + " events" : "");
}

/// Runs today's code. Returns what it gives instead of the stored run, or an empty text if it gives the same.
std::string other_outcome(const OpenedBundle& opened) {
  const Bundle& bundle = opened.bundle;
  Run run = prepared([&] { return opened.run(); });
  finish(run);
  const Report report = run.report();
  const std::string claim = report.violation() == nullptr ? "" : report.violation()->name;
  const bool same = bundle.same_events(run.world()) && (!bundle.events || claim == bundle.claim);
  return same ? "" : outcome_text(claim, report.counters.events);
}

/// `why` says why this is not today's run.
bool take_stored_run(RunSource& source, const Bundle& bundle, const std::string& why) {
  auto text = bundle.run->trace();
  if (!text) {
    complain_all(source.path, {text.error()});
    return false;
  }
  source.trace = InputFile::of_text(*std::move(text));
  source.trace->line(source.header);
  source.label = "stored run";
  source.notice = "This is the stored run, of " + bundle.written_by() + ".";
  if (!bundle.first_difference.empty()) source.notice += " Its seed does not repeat: " + bundle.first_difference + ".";
  complain(fmt::format("{}: this is the stored run, of {}{}", source.path, bundle.written_by(), why));
  return true;
}

/// Chooses between the stored run and today's. False: there is none to show (reported on stderr).
bool take_bundle(RunSource& source, const Bundle& bundle, const Registry& registry, WhichRun which) {
  source.seed = bundle.seed;
  if (which == WhichRun::stored) {
    if (!bundle.run) complain(fmt::format("--stored: {} holds no events; it was made by {}", source.path, bundle.written_by()));
    return bundle.run && take_stored_run(source, bundle, "");
  }
  const bool stored_will_do = bundle.run && which == WhichRun::fitting;
  if (stored_will_do && !bundle.first_difference.empty())
    return take_stored_run(source, bundle, "; its seed does not repeat: " + bundle.first_difference);
  std::vector<Error> errors;
  auto opened = load_bundle(source.path, bundle, registry, errors);
  if (!opened && stored_will_do && !errors.empty()) {
    const Error& first = errors.front();
    const auto needs_allow = [](const Error& error) { return error.what.ends_with("name it with --allow"); };
    if (std::all_of(errors.begin(), errors.end(), needs_allow))
      return take_stored_run(source, bundle, "; without --allow its program is not started");
    if (first.where == "/host/processor") return take_stored_run(source, bundle, "; " + first.what);
    const std::string what = first.what.substr(0, first.what.find(", expected one of"));
    return take_stored_run(source, bundle, fmt::format("; {} cannot repeat it: {}: {}", this_version(), first.where, what));
  }
  complain_all(source.path, errors);
  if (!opened) return false;
  const std::string today = other_outcome(*opened);
  if (!today.empty() && stored_will_do) {
    return take_stored_run(source, bundle,
                           fmt::format("; today's run, of {}, is another one, with {}: --today shows it", this_version(), today));
  }
  source.bundle = *std::move(opened);
  const bool proven = !bundle.digest.empty() || bundle.run;
  source.label = today.empty() && proven ? "stored run" : "today's run";
  if (today.empty()) return true;
  source.notice = "This is today's run, not the stored one, which had " + outcome_text(bundle.claim, bundle.events) + ".";
  complain(fmt::format("{}: this is today's run, not the stored one: {} gives {}; {} gave {}{}", source.path, this_version(), today,
                       bundle.written_by(), outcome_text(bundle.claim, bundle.events),
                       bundle.run ? "" : ", and the bundle holds no events"));
  return true;
}

/// Opens a file that is one JSON document. `fixed` is the option that only a scenario takes, if one was given.
bool take_document(RunSource& source, const std::string& text, const std::vector<std::string>& sets, const std::string& fixed,
                   const Registry& registry, WhichRun which) {
  const auto document = parse_lenient_json(text);
  if (document && has_kind(*document, "bundle")) {
    const auto bundle = read_bundle(*document);
    if (!bundle) complain_all(source.path, {bundle.error()});
    if (bundle && !fixed.empty())
      complain(fmt::format("{}: {} is a bundle, which already has a seed and settings; expected a scenario", fixed, source.path));
    return bundle && fixed.empty() && take_bundle(source, *bundle, registry, which);
  }
  const bool is_scenario = (document && (document->find("systems") != nullptr || document->find("manifests") != nullptr)) ||
                           means_manifests(source.path, text);
  if (!is_scenario && begins_like_history(text)) {
    complain(fmt::format("{}: this is a history of operations, not a run; to draw it: simulate check {} --html history.html",
                         source.path, source.path == "-" ? "-" : shell_path(source.path)));
    return false;
  }
  if (!is_scenario && text.substr(0, 1000).find(R"("kind":"trace")") != std::string::npos) {
    complain(source.path + ": line 1: a trace has its header alone on the first line, and one object on each other line");
    return false;
  }
  if (document && !is_scenario && taken_with(source.path).size() == 1) {
    if (const Value* kind = document->find("kind")) complain(source.path + ": /kind: found " + kind->to_json());
    complain(source.path + ": expected a trace or a bundle, as `simulate run` writes with --trace and --bundle, or a scenario");
    return false;
  }
  source.scenario = open_scenario(source.path, text, sets, registry);
  return source.scenario.has_value();
}

}  // namespace

std::optional<RunSource> open_source(const std::string& path, std::optional<std::uint64_t> seed,
                                     const std::vector<std::string>& sets, const Registry& registry, WhichRun which) {
  RunSource out{.path = path, .header = {}, .trace = {}, .bundle = {}, .scenario = {}, .seed = seed.value_or(1)};
  auto file = is_manifest_folder(located(path)) ? InputFile::of_text("") : InputFile::open(located(path));
  if (!file) {
    complain(fmt::format("{}: cannot read it: {}", path, file.error().what));
    return std::nullopt;
  }
  const std::string fixed = seed ? "--seed" : sets.empty() ? "" : "--set";
  file->line(out.header);
  if (const auto header = parse_json(exports::valid(out.header)); header && has_kind(*header, "trace")) {
    if (!fixed.empty()) {
      complain(fmt::format("{}: {} is a trace, which already has a seed and settings; expected a scenario", fixed, path));
      return std::nullopt;
    }
    out.trace = *std::move(file);
  } else {
    const std::string rest = file->rest();
    const bool one_line = rest.empty() && out.header.size() % 2 == 0;  // one more byte would break UTF-16
    const std::string text = one_line ? out.header : out.header + "\n" + rest;
    if (!file->error().empty() && !begins_like_history(text)) {
      complain(fmt::format("{}: cannot read it: {}", path, file->error()));
      return std::nullopt;
    }
    if (!take_document(out, text, sets, fixed, registry, which)) return std::nullopt;
  }
  if (!out.scenario && taken_with(path).size() > 1) {
    complain(fmt::format("{}: only manifests can be given together, and {} is a finished run", taken_with(path)[1], path));
    return std::nullopt;
  }
  if (which == WhichRun::fitting || !out.label.empty()) return out;
  complain(fmt::format("--{}: it is for a bundle, and {} is none", which == WhichRun::stored ? "stored" : "today", path));
  return std::nullopt;
}

std::optional<Timeline> read_trace(RunSource& source, const std::function<void(std::string_view)>& line,
                                   TimelineBuilder::Options options) {
  auto reader = TraceReader::begin(source.header, options);
  if (!reader) {
    complain(fmt::format("{}: line 1: {}", source.path, reader.error().what));
    return std::nullopt;
  }
  line(source.header);
  std::string text;
  for (std::uint64_t n = 2; source.trace->line(text); ++n) {
    if (text.find_first_not_of(" \t\r") == std::string::npos) continue;
    if (const auto error = reader->line(text)) {
      std::string where = error->where;
      if (where.starts_with("line 1, ")) where.erase(0, 8);  // the text has only this line
      complain(fmt::format("{}: line {}: {}{}{}", source.path, n, where, where.empty() ? "" : ": ", error->what));
      return std::nullopt;
    }
    line(text);
  }
  if (!source.trace->error().empty()) {
    complain(fmt::format("{}: cannot read it: {}", source.path, source.trace->error()));
    return std::nullopt;
  }
  const bool ended = reader->ended();
  const std::uint64_t events = reader->last_event();
  Timeline out = (*std::move(reader)).finish();
  if (!out.notice.empty()) complain(source.path + ": " + out.notice);
  if (!source.notice.empty()) out.notice = source.notice + (out.notice.empty() ? "" : " " + out.notice);
  if (!ended)
    complain(fmt::format("{}: the trace was cut off after event {}, at {}: this is only the beginning of the run", source.path,
                         grouped(events), to_text(out.end)));
  return out;
}

}  // namespace sim::cli
