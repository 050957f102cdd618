#include "tools/drill/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "tools/drill/written.hpp"
#include "tools/manifests/app.hpp"

namespace sim::drill {

bool DrillReport::fails() const { return strict ? !result.findings.empty() : errors() > 0; }

std::size_t DrillReport::errors() const {
  const auto is_error = [](const Finding& it) { return it.is_error(); };
  return static_cast<std::size_t>(std::count_if(result.findings.begin(), result.findings.end(), is_error));
}

std::string DrillReport::place(const Occurrence& occurrence) const {
  if (!place_of) return fmt::format("{}, object {}", call.path, occurrence.object);
  std::string out = place_of(occurrence.object, occurrence.pointer);
  if (out.empty() && occurrence.workload != kNoWorkload) out = place_of(result.workloads[occurrence.workload].object, "");
  return out.empty() ? call.path : out;
}

std::string DrillReport::command(const Evidence& evidence) const {
  cli::RunCall run = call;
  run.seed = evidence.seed;
  run.sets.push_back("trial=" + evidence.variant);
  return evidence.in_pods ? cli::run_command(run, "replay") + " --show pods" : cli::run_command(run);
}

std::string DrillReport::subject(const Occurrence& occurrence) const {
  if (occurrence.workload != kNoWorkload) return result.workloads[occurrence.workload].key;
  const std::string named = object_name(result.objects[occurrence.object]);
  std::string kind = result.objects[occurrence.object].kind;
  for (char& c : kind) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return kind + "/" + named.substr(kind.size() + 1);
}

std::vector<std::string> DrillReport::unused_sentences() const {
  std::map<std::pair<AcceptedBy, std::string>, std::vector<std::string>> objects;
  for (const UnusedAcceptance& it : unused) objects[{it.by, it.rule}].push_back(it.object);
  std::vector<std::string> out;
  for (const auto& [key, names] : objects) {
    const auto& [by, rule] = key;
    const std::string_view source = by == AcceptedBy::baseline ? "the baseline" : kAcceptAnnotation;
    const std::string where = manifests::listed(names, 6);
    if (rule_named(rule)) {
      const std::string_view scope = all_trials ? "" : " in these trials";
      out.push_back(fmt::format("{} accepts {} of {}, which matches no finding{}", source, rule, where, scope));
    } else {
      out.push_back(fmt::format("{} of {} names no rule: found \"{}\", {}", source, where, rule, expected_rule(rule)));
    }
  }
  return out;
}

std::string field_text(std::string_view pointer) {
  std::string out;
  while (!pointer.empty()) {
    const std::string_view step = pointer.substr(1, pointer.find('/', 1) - 1);
    const bool index = step == "-" || step.find_first_not_of("0123456789") == std::string_view::npos;
    out += index ? fmt::format("[{}]", step) : fmt::format("{}{}", out.empty() ? "" : ".", step);
    pointer.remove_prefix(step.size() + 1);
  }
  return out;
}

std::string_view level_text(bool is_error) { return is_error ? "error" : "warning"; }

std::string and_list(const std::vector<std::string>& words) {
  std::string out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) out += i + 1 == words.size() ? " and " : ", ";
    out += words[i];
  }
  return out;
}

std::string advice_text(const Occurrence& occurrence) {
  std::string out = occurrence.is_error() ? "" : "It rests on " + and_list(occurrence.rests_on) + ". ";
  if (occurrence.fix) return out + "Fix: " + occurrence.fix->text + ".";
  return out + (occurrence.question.empty() ? "No fix is known." : occurrence.question);
}

}  // namespace sim::drill
