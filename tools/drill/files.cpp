#include "tools/drill/files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "tools/drill/written.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/together.hpp"
#include "tools/sweep/baseline/baseline.hpp"

namespace sim::drill {

namespace {

/// The options that write to standard output.
std::vector<std::string> printing_options(const cli::DrillOptions& options) {
  std::vector<std::string> out;
  if (options.json) out.emplace_back("--json");
  if (options.junit == "-") out.emplace_back("--junit -");
  if (options.sarif == "-") out.emplace_back("--sarif -");
  if (options.write_baseline == "-") out.emplace_back("--write-baseline -");
  return out;
}

std::string patch_note(const Patch& patch, const std::string& path) {
  std::string out;
  if (patch.patched == 0) {
    out = fmt::format("Wrote {}, which changes nothing.", path);
  } else if (patch.is_override) {
    out = fmt::format("Wrote the fixes to {}: name it with -f after the compose files.", path);
  } else {
    out = fmt::format("Wrote the fixes to {}: list it under `patches` in a kustomization.", path);
  }
  if (patch.added > 0) out += fmt::format(" List {}, with the new objects, under `resources`.", resources_path(path));
  return out;
}

/// The baseline that --write-baseline replaces, unless --baseline has read it. An empty one if there is none.
Result<BaselineFile> replaced_unread(const cli::DrillOptions& options) {
  const auto text = cli::unread_baseline_text(options.write_baseline, options.baseline);
  return text ? read_baseline_file(*text) : BaselineFile();
}

bool loses_comments(const cli::DrillOptions& options) {
  const auto old = replaced_unread(options);
  return old && baseline_file_text(*old) != baseline_text(old->entries);
}

}  // namespace

std::optional<BaselineFile> open_baseline(const cli::DrillOptions& options) {
  if (options.baseline.empty()) return BaselineFile();
  const std::vector<std::string> manifests = cli::taken_with(options.path);
  if (options.baseline == "-" && std::find(manifests.begin(), manifests.end(), "-") != manifests.end()) {
    cli::complain("the manifests and --baseline - both read standard input");
    return std::nullopt;
  }
  const auto text = cli::read_file(options.baseline);
  if (!text) {
    cli::complain(fmt::format("{}: cannot read it: {}", options.baseline, text.error().what));
    return std::nullopt;
  }
  auto baseline = read_baseline_file(*text);
  if (baseline) return *std::move(baseline);
  const Error& error = baseline.error();
  cli::complain(fmt::format("{}: {}{}{}", options.baseline, error.where, error.where.empty() ? "" : ": ", error.what));
  return std::nullopt;
}

bool plan_outputs(const cli::DrillOptions& options) {
  if (const std::vector<std::string> printing = printing_options(options); printing.size() > 1) {
    cli::complain(fmt::format("{} and {} both write to standard output", printing[0], printing[1]));
    return false;
  }
  if (options.patch == "-") {
    cli::complain("--patch needs the name of a file, since new objects go into a second file beside it");
    return false;
  }
  if (const auto old = replaced_unread(options); !old && old.error().where == "/format") {
    cli::complain(fmt::format("{}: not replaced: {}", options.write_baseline, old.error().what));
    return false;
  }
  std::error_code none;
  if (std::filesystem::equivalent(options.baseline, options.write_baseline, none)) cli::may_replace(options.write_baseline);
  const std::string resources = options.patch.empty() ? "" : resources_path(options.patch);
  return cli::all_writable({options.junit, options.sarif, options.write_baseline, options.patch, resources});
}

bool prints_a_file(const cli::DrillOptions& options) { return !options.json && !printing_options(options).empty(); }

std::optional<std::vector<BaselineEntry>> write_baseline(const cli::DrillOptions& options, const DrillReport& report,
                                                         const BaselineFile& before) {
  BaselineFile renewed = before;
  // The trials that did not run may still have the findings of the old entries.
  if (report.all_trials) renewed.entries.clear();
  const auto add = [&](Rule rule, const Occurrence& it, const std::string& reason) {
    const std::string object = object_name(report.result.objects[it.object]);
    renewed.entries.push_back({.rule = rule, .object = object, .only_warning = !it.is_error(), .reason = reason});
  };
  for (const Finding& finding : report.result.findings) {
    for (const Occurrence& it : finding.occurrences) add(finding.rule, it, "");
  }
  for (const AcceptedFinding& it : report.accepted) {
    if (it.by == AcceptedBy::baseline) add(it.rule, it.occurrence, it.reason);
  }
  if (loses_comments(options))
    cli::complain(fmt::format("{0}: its comments are replaced too. With --baseline {0} they stay", options.write_baseline));
  if (!cli::write_output(options.write_baseline, baseline_file_text(renewed))) return std::nullopt;
  for (const std::string& sentence : dropped_comments(renewed))
    cli::complain(fmt::format("{}: {}", options.write_baseline, sentence));
  return std::move(renewed.entries);
}

bool write_patch(const cli::DrillOptions& options, const Drilled& drilled, DrillReport& report) {
  const Patch& patch = drilled.patch;
  for (const std::string& sentence : drilled.left_out) cli::complain(fmt::format("{}: left out {}", options.patch, sentence));
  report.files_notes.push_back(patch_note(patch, options.patch));
  const std::string resources = resources_path(options.patch);
  // The objects of an earlier drill must not stay beside the patch of this one.
  std::error_code none;
  const bool has_resources = patch.added > 0 || std::filesystem::exists(resources, none);
  return cli::write_output(options.patch, patch.patches) && (!has_resources || cli::write_output(resources, patch.resources));
}

bool write_reports(const cli::DrillOptions& options, const DrillReport& report) {
  const bool junit = options.junit.empty() || cli::write_output(options.junit, drill_junit(report));
  const bool sarif = options.sarif.empty() || cli::write_output(options.sarif, drill_sarif(report));
  return junit && sarif;
}

}  // namespace sim::drill
