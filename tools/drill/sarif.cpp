// The report of a drill as SARIF 2.1.0, which code hosts show beside the lines of a change.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/drill/report.hpp"
#include "tools/drill/written.hpp"
#include "tools/host/os/version.hpp"

namespace sim::drill {

namespace {

constexpr std::string_view kSarifSchema =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

/// In a message, braces are placeholders, and "[text](target)" is a link. The user's names must be neither.
Value sarif_message(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '(' && out.ends_with(']')) out += ' ';
    out.append(c == '{' || c == '}' ? 2 : 1, c);
  }
  return Value::Map{{"text", std::move(out)}};
}

/// Relative if the file lies below the working folder, since a code host looks it up in its repository.
std::string sarif_uri(const std::string& file) {
  if (file == "-") return "stdin";
  std::error_code none;
  const std::filesystem::path whole = std::filesystem::absolute(file, none).lexically_normal();
  const std::filesystem::path below = whole.lexically_relative(std::filesystem::current_path(none));
  const bool inside = !below.empty() && *below.begin() != "..";
  constexpr std::string_view kUnreserved = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/";
  std::string out = inside ? "" : "file://";
  for (const char c : (inside ? below : whole).generic_string()) {
    const bool plain = kUnreserved.find(c) != std::string_view::npos;
    out += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

Value sarif_location(const DrillReport& report, const Occurrence& it) {
  const FilePlace place = report.place_of ? split_place(report.place(it)) : FilePlace{.file = report.call.path};
  const std::string object = object_name(report.result.objects[it.object]);
  Value out;
  tree::put(out, "physicalLocation/artifactLocation/uri", sarif_uri(place.file));
  if (place.line != 0) tree::put(out, "physicalLocation/region/startLine", std::int64_t{place.line});
  const std::string field = it.pointer.empty() ? object : object + ": " + field_text(it.pointer);
  tree::append(out, "logicalLocations", Value::Map{{"name", object}, {"fullyQualifiedName", field}, {"kind", "resource"}});
  return out;
}

Value sarif_result(const DrillReport& report, Rule rule, const std::string& what, const Occurrence& it) {
  const Evidence& worst = it.evidence.front();
  const std::string object = object_name(report.result.objects[it.object]);
  const std::string text = fmt::format("{}: {} In the trial {}: {}. {}", object, what, worst.trial, worst.detail, advice_text(it));
  // Without a line or a figure, so that a result stays the same one while its file changes.
  const std::string fingerprint = fmt::format("{}:{}:{}", info_of(rule).id, object, field_text(it.pointer));
  Value::List trials;
  for (const Evidence& evidence : it.evidence) trials.emplace_back(evidence.trial);
  return Value::Map{{"ruleId", info_of(rule).id},
                    {"ruleIndex", static_cast<std::int64_t>(rule)},
                    {"level", level_text(it.is_error())},
                    {"message", sarif_message(text)},
                    {"locations", Value::List{sarif_location(report, it)}},
                    {"partialFingerprints", Value::Map{{"faultline/v1", fingerprint}}},
                    {"suppressions", Value::List()},
                    {"properties", Value::Map{{"trials", std::move(trials)}, {"command", report.command(worst)}}}};
}

Value::List sarif_results(const DrillReport& report) {
  Value::List out;
  for (const Finding& finding : report.result.findings) {
    for (const Occurrence& it : finding.occurrences) out.push_back(sarif_result(report, finding.rule, finding.what, it));
  }
  for (const AcceptedFinding& it : report.accepted) {
    Value suppression = Value::Map{{"kind", it.by == AcceptedBy::annotation ? "inSource" : "external"}, {"status", "accepted"}};
    if (!it.reason.empty()) tree::put(suppression, "justification", it.reason);
    tree::append(out.emplace_back(sarif_result(report, it.rule, it.what, it.occurrence)), "suppressions", std::move(suppression));
  }
  return out;
}

/// A log without results must not look like a clean one if something was not checked.
Value sarif_invocation(const DrillReport& report) {
  Value::List notes;
  const auto note = [&](std::string_view level, const std::string& text) {
    notes.emplace_back(Value::Map{{"level", level}, {"message", sarif_message(text)}});
  };
  const check::Caveats& caveats = report.result.caveats;
  for (const check::Caveat& it : caveats.assumed) note("note", "assumed: " + it.text());
  for (const check::Caveat& it : caveats.not_checked) note(it.asked_for ? "error" : "note", "not checked: " + it.text());
  for (const std::string& sentence : report.unused_sentences()) note("warning", sentence);
  return Value::Map{{"executionSuccessful", caveats.undecided() == nullptr}, {"toolExecutionNotifications", std::move(notes)}};
}

}  // namespace

std::string drill_sarif(const DrillReport& report) {
  Value driver = Value::Map{{"name", "Faultline"}, {"semanticVersion", cli::kVersion}};
  for (const RuleInfo& it : all_rules())
    tree::append(driver, "rules", Value::Map{{"id", it.id}, {"shortDescription", sarif_message(it.description)}});
  const Value run = Value::Map{{"tool", Value::Map{{"driver", std::move(driver)}}},
                               {"invocations", Value::List{sarif_invocation(report)}},
                               {"results", sarif_results(report)}};
  return tree::pretty(Value::Map{{"$schema", kSarifSchema}, {"version", "2.1.0"}, {"runs", Value::List{run}}});
}

}  // namespace sim::drill
