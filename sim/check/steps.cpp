#include "sim/check/steps.hpp"

#include <algorithm>
#include <cassert>

#include "sim/check/system_info.hpp"

namespace sim::check {

namespace {

std::uint32_t current_place(const Workload& workload) {
  assert(workload.has_steps() && workload.arrivals.place > 0);
  return static_cast<std::uint32_t>(workload.arrivals.place - 1);
}

}  // namespace

StepGrammar usual_grammar(const WorkloadInfo& info) {
  Workload workload;
  workload.kind = info.kind;
  StepGrammar out;
  if (info.step_grammar != nullptr) info.step_grammar(workload, {}, out);
  return out;
}

const ClientStep& current_step(const Workload& workload) {
  return workload.arrivals.recording->steps->list[current_place(workload)];
}

StepBegan step_began(const Workload& workload) { return {current_place(workload)}; }

StepEnded step_ended(const Workload& workload, Outcome outcome, std::string result) {
  if (!current_step(workload).result_type) result.clear();
  return {current_place(workload), outcome, std::move(result)};
}

std::vector<StepFunction> keyed_functions(WorkloadKind kind) {
  StepArgument key{.name = "key", .type = StepType::integer, .doc = "the number of the key", .example = std::int64_t{0}};
  if (kind != WorkloadKind::kv) {
    key.required = false;
    key.max = 0;
  }
  const StepArgument value{.name = "value", .type = StepType::string, .doc = "the string to write", .example = "1"};
  const StepArgument old{.name = "old", .type = StepType::string, .doc = "the string that the key must have", .example = "0"};
  std::vector<StepFunction> out;
  out.push_back({"put", "sets the key", {key, value}});
  out.push_back({"get", "reads the key", {key}, StepResult{StepType::string_or_null, "its string, or null if it has none"}});
  if (kind == WorkloadKind::reg) return out;
  out.push_back(
      {"cas", "sets the key if it has the old value", {key, old, value}, StepResult{StepType::boolean, "whether it did"}});
  if (kind == WorkloadKind::cas_register) return out;
  out.push_back({"append", "appends to the key's string", {key, value}});
  out.push_back({"delete", "removes the key", {key}});
  return out;
}

Invoked keyed_operation(const ClientStep& step, std::uint64_t process) {
  Invoked out{.process = process, .key = static_cast<std::uint32_t>(step.integer("key")), .value = {}, .expected = {}};
  if (step.function == "get") out.function = Function::read;
  if (step.function == "put") out.function = Function::write;
  if (step.function == "cas") out.function = Function::cas;
  if (step.function == "append") out.function = Function::append;
  if (step.function == "delete") out.function = Function::erase;
  if (step.arguments.find("value") != nullptr) out.value = step.string("value");
  if (out.function == Function::cas) out.expected = step.string("old");
  return out;
}

std::string keyed_result(Function function, const Returned& returned) {
  if (returned.outcome != Outcome::ok) return {};
  if (function != Function::read) return Value(returned.found).to_json();
  return returned.found ? Value(returned.value).to_json() : "null";
}

}  // namespace sim::check
