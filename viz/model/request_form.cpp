#include "viz/model/request_form.hpp"

#include <algorithm>
#include <cassert>

#include "sim/core/parse_json.hpp"

namespace viz {

namespace {

std::vector<sim::ClientPlan> callers_of(const sim::Scenario& scenario, const sim::SystemPlan& system) {
  std::vector<sim::ClientPlan> out;
  for (const sim::ClientPlan& group : scenario.clients) {
    if (group.workload.target != system.name || group.kind->step_grammar == nullptr) continue;
    if (std::ranges::count(out, group.kind, &sim::ClientPlan::kind) == 0) out.push_back(group);
  }
  for (const sim::check::WorkloadInfo& workload : system.protocol->workloads) {
    if (!out.empty() || workload.step_grammar == nullptr) continue;
    sim::ClientPlan& group = out.emplace_back();
    group.workload.target = system.name;
    group.workload.kind = workload.kind;
    group.kind = &workload;
    group.protocol = system.protocol;
  }
  return out;
}

/// A string is typed without quotes, and all else as JSON.
sim::Value typed_argument(sim::check::StepType type, const std::string& text) {
  if (type == sim::check::StepType::string) return text;
  if (type == sim::check::StepType::string_or_null) return text == "null" ? sim::Value() : sim::Value(text);
  const auto parsed = sim::parse_json(text);
  return parsed ? *parsed : sim::Value(text);
}

std::string example_text(const sim::check::StepArgument& argument) {
  const bool is_bare = argument.example.text() != nullptr && argument.type != sim::check::StepType::json;
  return is_bare ? *argument.example.text() : argument.example.to_json();
}

void add_forms(const sim::Scenario& scenario, const sim::SystemPlan& system, const sim::ClientPlan& group,
               const std::string& prefix, std::vector<RequestForm>& out) {
  sim::check::StepGrammar grammar;
  group.kind->step_grammar(group.workload, system.config, grammar);
  std::vector<std::string> servers;
  if (grammar.why_no_to.empty() && group.through.empty()) {
    for (const sim::NodeId member : system.members) servers.push_back(scenario.name_of(member));
  }
  for (const sim::check::StepFunction& function : grammar.functions) {
    out.push_back(
        {.label = prefix + function.name, .group = client_entry(scenario, group), .function = function, .servers = servers});
    for (const sim::check::StepArgument& argument : function.arguments) out.back().texts.push_back(example_text(argument));
  }
}

}  // namespace

std::vector<RequestForm> request_forms(const sim::Scenario& scenario) {
  std::vector<RequestForm> out;
  for (const sim::SystemPlan& system : scenario.systems) {
    const std::vector<sim::ClientPlan> callers = callers_of(scenario, system);
    for (const sim::ClientPlan& group : callers) {
      std::string prefix;
      if (scenario.systems.size() > 1) prefix += system.name + ": ";
      if (callers.size() > 1) prefix += group.kind->name + ": ";
      add_forms(scenario, system, group, prefix, out);
    }
  }
  return out;
}

sim::Value client_entry(const sim::Scenario& scenario, const sim::ClientPlan& group) {
  sim::Value::Map out;
  if (scenario.systems.size() > 1) out.emplace_back("target", group.workload.target);
  if (group.kind != &group.protocol->workloads.front()) out.emplace_back("workload", group.kind->name);
  if (!group.near.empty()) out.emplace_back("near", group.near);
  if (!group.through.empty()) out.emplace_back("through", sim::Value::List(group.through.begin(), group.through.end()));
  return out;
}

sim::Value step_of(const RequestForm& form, const std::string& to) {
  assert(form.texts.size() == form.function.arguments.size());
  sim::Value::Map out;
  if (!to.empty()) out.emplace_back("to", to);
  out.emplace_back("f", form.function.name);
  for (std::size_t i = 0; i < form.texts.size(); ++i) {
    const sim::check::StepArgument& argument = form.function.arguments[i];
    sim::Value value = typed_argument(argument.type, form.texts[i]);
    if (argument.required || value != argument.example) out.emplace_back(argument.name, std::move(value));
  }
  return out;
}

}  // namespace viz
