#include "tools/describe/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include "sim/check/steps.hpp"

#include "sim/core/names.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/unknown_protocol.hpp"
#include "tools/describe/overview.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

std::string entry(const std::string& name, const std::string& note, const std::string& doc) {
  return fmt::format("  {}{}\n      {}\n", bold(name), note.empty() ? "" : "  " + faint(note), wrapped(doc, 74, 6));
}

std::string history_doc(const check::HistoryInfo& history) {
  if (history.workload.empty()) return "What the clients saw satisfies this model";
  return "What the clients with the workload " + history.workload + " saw satisfies this model";
}

std::string class_of(const check::ClaimInfo& claim) {
  if (claim.kind == check::ClaimKind::sometimes) return "coverage";
  return claim.conformance ? "conformance" : "promise";
}

/// The claims of one class under a title. Histories follow those of the first class, and need its title.
std::string claims_of(const check::SystemInfo& system, std::string_view wanted, std::string_view title) {
  std::string out;
  for (const check::ClaimInfo& claim : system.claims) {
    if (class_of(claim) != wanted) continue;
    std::string note = enum_name(claim.kind);
    if (claim.kind == check::ClaimKind::eventually)
      note += (claim.usual ? ", usually within " : ", within ") + to_text(claim.within);
    if (claim.kind == check::ClaimKind::always && claim.usual) note += ", with a time limit";
    if (claim.usual) note += ", and waits longer for a slow run";
    out += entry(system.name + "." + claim.name, note, claim.doc);
  }
  return out.empty() && (wanted != "promise" || system.histories.empty()) ? "" : fmt::format("\n{}\n{}", title, out);
}

/// The JSON keeps the released names of these types.
std::string_view type_name_of(const check::ConfigField& field) {
  if (field.type == "text") return "string";
  if (field.type == "texts") return "strings";
  if (field.type == "count") return "integer";
  if (field.type == "counts") return "integers";
  return field.type;
}

/// A step that calls the function with example values.
Value example_step(const check::StepFunction& function) {
  Value::Map out{{"f", function.name}};
  for (const check::StepArgument& argument : function.arguments) out.emplace_back(argument.name, argument.example);
  return out;
}

std::string step_doc(const check::StepFunction& function) {
  std::string out = function.doc;
  for (const check::StepArgument& argument : function.arguments) {
    if (!argument.required) out += fmt::format(". Optional \"{}\": {}", argument.name, argument.doc);
  }
  if (!function.result) return out;
  out += ". Result: " + function.result->doc;
  return function.result->choices.empty() ? out : fmt::format("{} ({})", out, fmt::join(function.result->choices, ", "));
}

/// Workloads share functions, so each example stands once, with the workloads that have it.
std::string steps_text(const check::SystemInfo& system) {
  struct Listed {
    std::string example;
    std::string doc;
    std::vector<std::string> workloads{};
  };
  std::vector<Listed> all;
  for (const check::WorkloadInfo& workload : system.workloads) {
    for (const check::StepFunction& function : check::usual_grammar(workload).functions) {
      const Listed fresh{.example = example_step(function).to_json(), .doc = step_doc(function)};
      auto listed = std::ranges::find_if(
          all, [&](const Listed& other) { return other.example == fresh.example && other.doc.starts_with(function.doc); });
      if (listed == all.end()) listed = all.insert(listed, fresh);
      listed->workloads.push_back(workload.name);
    }
  }
  std::string out = all.empty() ? "" : "\nsteps (\"steps\" of a client in a scenario)\n";
  for (const Listed& listed : all)
    out += entry(listed.example, "", fmt::format("{}: {}", fmt::join(listed.workloads, ", "), listed.doc));
  return out;
}

Value steps_json(const check::WorkloadInfo& workload) {
  Value::List out;
  for (const check::StepFunction& function : check::usual_grammar(workload).functions)
    out.emplace_back(Value::Map{{"f", function.name}, {"doc", step_doc(function)}, {"example", example_step(function)}});
  return out;
}

enum class InboxPart : std::uint8_t { messages, timers };

/// The timers of the servers, or the messages that they and their clients get.
std::vector<check::InboxEntry> inbox_part(const check::SystemInfo& system, InboxPart part) {
  std::vector<check::InboxEntry> out;
  const auto add = [&](const check::InboxEntry& type) {
    const bool is_wanted = type.is_timer == (part == InboxPart::timers);
    if (is_wanted && std::ranges::count(out, type.name, &check::InboxEntry::name) == 0) out.push_back(type);
  };
  std::ranges::for_each(system.inbox, add);
  if (part == InboxPart::timers) return out;
  for (const check::WorkloadInfo& workload : system.workloads) std::ranges::for_each(workload.inbox, add);
  return out;
}

std::string inbox_text(const check::SystemInfo& system, InboxPart part, std::string_view title) {
  std::string out;
  for (const check::InboxEntry& type : inbox_part(system, part)) {
    const std::string_view rest = type.names_itself ? "named by its content, as in a trace" : type.fields;
    out += "  " + wrapped(fmt::format("{}{}{}", type.name, rest.empty() ? "" : ": ", rest), 74, 6) + "\n";
  }
  return out.empty() ? "" : fmt::format("\n{}\n{}", title, out);
}

Value::List inbox_json(const check::SystemInfo& system, InboxPart part) {
  Value::List out;
  for (const check::InboxEntry& type : inbox_part(system, part)) {
    const std::vector<std::string_view> fields = split_names(type.fields);
    out.emplace_back(Value::Map{{"name", type.name}, {"fields", Value::List(fields.begin(), fields.end())}});
  }
  return out;
}

std::string description(const check::SystemInfo& system) {
  std::string out = fmt::format("{}\n  {}\n", bold(system.name), wrapped(system.summary, 78, 2));
  if (!system.config.empty()) out += "\nsettings (\"config\" in a scenario)\n";
  for (const check::ConfigField& field : system.config)
    out += entry(field.name, fmt::format("{}, default {}", type_name_of(field), field.default_value), field.doc);
  out += claims_of(system, "promise", "claims (what a client would notice, or an invariant of the protocol)");
  for (const check::HistoryInfo& history : system.histories)
    out += entry(system.name + "." + history.model, "history", history_doc(history) + ".");
  out += claims_of(system, "conformance", "conformance checks (the code obeys its settings)");
  out += claims_of(system, "coverage", "coverage (some seed of a sweep should reach each)");
  if (!system.roles.empty()) {
    out += "\nroles (a fault can aim at them: {\"role\": \"" + system.roles.back() + "\"})\n ";
    for (const std::string& role : system.roles) out += " " + role;
    out += "\n";
  }
  out += inbox_text(system, InboxPart::messages, R"(messages and their fields ("message" and "when" of a fault))");
  out += inbox_text(system, InboxPart::timers, R"(timers ("timer" of the fault "fire"))");
  if (!system.workloads.empty()) out += "\nworkloads (\"workload\" of clients in a scenario)\n";
  for (const check::WorkloadInfo& workload : system.workloads) out += entry(workload.name, "", workload.doc);
  out += steps_text(system);
  if (!system.measures.empty()) out += "\nmeasures (in the report of a run)\n";
  for (const check::MeasureInfo& measure : system.measures) out += entry(system.name + "." + measure.name, "", measure.doc);
  if (!system.mutants.empty()) out += "\nmutants (\"mutant\" in a scenario)\n";
  for (const check::MutantInfo& mutant : system.mutants)
    out += entry(mutant.name, mutant.origin == check::Origin::paper ? "from a paper" : enum_name(mutant.origin),
                 mutant.doc + (mutant.source.empty() ? "" : " (" + mutant.source + ")"));
  return out;
}

Value json_or_text(const std::string& text) {
  auto parsed = parse_json(text);
  return parsed ? *parsed : Value(text);
}

std::string description_json(const check::SystemInfo& system) {
  Value::List settings;
  for (const check::ConfigField& f : system.config)
    settings.emplace_back(
        Value::Map{{"name", f.name}, {"type", f.type}, {"default", json_or_text(f.default_value)}, {"doc", f.doc}});
  Value::List claims;
  for (const check::ClaimInfo& c : system.claims)
    claims.emplace_back(
        Value::Map{{"name", system.name + "." + c.name}, {"kind", enum_name(c.kind)}, {"class", class_of(c)}, {"doc", c.doc}});
  for (const check::HistoryInfo& history : system.histories)
    claims.emplace_back(Value::Map{{"name", system.name + "." + history.model},
                                   {"kind", "history"},
                                   {"class", "promise"},
                                   {"doc", history_doc(history) + "."}});
  Value::List workloads;
  for (const check::WorkloadInfo& w : system.workloads)
    workloads.emplace_back(Value::Map{{"name", w.name}, {"doc", w.doc}, {"steps", steps_json(w)}});
  Value::List measures;
  for (const check::MeasureInfo& m : system.measures)
    measures.emplace_back(Value::Map{{"name", system.name + "." + m.name}, {"doc", m.doc}});
  Value::List mutants;
  for (const check::MutantInfo& m : system.mutants)
    mutants.emplace_back(Value::Map{{"name", m.name}, {"doc", m.doc}, {"source", m.source}, {"origin", enum_name(m.origin)}});
  Value::List roles;
  for (const std::string& role : system.roles) roles.emplace_back(role);
  return Value(Value::Map{{"name", system.name},
                          {"family", system.family},
                          {"summary", system.summary},
                          {"config", std::move(settings)},
                          {"claims", std::move(claims)},
                          {"roles", std::move(roles)},
                          {"workloads", std::move(workloads)},
                          {"measures", std::move(measures)},
                          {"mutants", std::move(mutants)},
                          {"messages", inbox_json(system, InboxPart::messages)},
                          {"timers", inbox_json(system, InboxPart::timers)},
                          {"format", count(kReportFormat)}})
             .to_json() +
         "\n";
}

Exit print_about(const std::string& name, const Registry& registry, std::string (*text_of)(const check::SystemInfo&)) {
  const check::SystemInfo* system = registry.find(name);
  if (system == nullptr) {
    complain(unknown_protocol_text(name, registry));
    return Exit::usage;
  }
  print(text_of(*system));
  return Exit::ok;
}

}  // namespace

Exit describe_system(const std::string& name, bool json, const Registry& registry) {
  return print_about(name, registry, json ? description_json : description);
}

Exit introduce_system(const std::string& name, const Registry& registry) { return print_about(name, registry, overview_text); }

}  // namespace sim::cli
