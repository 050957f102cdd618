#include "sim/scenario/read_steps.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "sim/check/steps.hpp"
#include "sim/scenario/reading.hpp"

namespace sim {

namespace {

using check::StepType;

/// What a value of that type is, if this one is none. Otherwise "".
std::string lacking_step_type(const Value& value, StepType type) {
  const auto is_list = [](const auto& member) { return member.second.list() != nullptr; };
  switch (type) {
    case StepType::integer: return value.integer() != nullptr ? "" : "an integer";
    case StepType::string: return value.text() != nullptr ? "" : "a string";
    case StepType::string_or_null: return value.text() != nullptr || value.is_nil() ? "" : "a string or null";
    case StepType::boolean: return value.boolean() != nullptr ? "" : "true or false";
    case StepType::set: return value.list() != nullptr ? "" : "a list";
    case StepType::map_of_sets:
      return value.map() != nullptr && std::ranges::all_of(*value.map(), is_list) ? "" : "an object of lists";
    case StepType::json: break;
  }
  return {};
}

void check_step_member(const reading::Object& step, std::string_view key, StepType type, const std::vector<std::string>& choices) {
  const Value& value = *step.find(key);
  const std::string found = "found " + value.to_json() + ", ";
  if (const std::string wanted = lacking_step_type(value, type); !wanted.empty())
    return step.wrong(key, found + "expected " + wanted);
  if (value.text() != nullptr && !choices.empty() && std::ranges::count(choices, *value.text()) == 0)
    step.wrong(key, found + expected_one_of(*value.text(), choices));
}

Value read_step_arguments(const reading::Object& step, const check::StepFunction& function) {
  Value::Map out;
  for (const check::StepArgument& argument : function.arguments) {
    const Value* given = step.find(argument.name);
    out.emplace_back(argument.name, given == nullptr ? argument.example : *given);
    if (given == nullptr || *given == argument.example) continue;
    check_step_member(step, argument.name, argument.type, argument.choices);
    const std::int64_t* number = argument.type == StepType::integer ? given->integer() : nullptr;
    if (number == nullptr || (argument.min <= *number && *number <= argument.max)) continue;
    step.wrong(argument.name, "found " + given->to_json() + ", expected from " + std::to_string(argument.min) + " to " +
                                  std::to_string(argument.max));
  }
  return out;
}

void read_step_expectation(const reading::Object& object, const check::StepFunction& function, check::ClientStep& step) {
  if (function.result) step.result_type = function.result->type;
  if (const Value* outcome = object.find("expect_outcome")) {
    check_step_member(object, "expect_outcome", StepType::string, {"ok", "fail", "unknown"});
    step.expect_outcome = check::Outcome::info;
    if (*outcome == Value("ok")) step.expect_outcome = check::Outcome::ok;
    if (*outcome == Value("fail")) step.expect_outcome = check::Outcome::fail;
  }
  if (object.find("expect") == nullptr) return;
  if (!function.result)
    return object.wrong("expect", function.name + R"( has no result; "expect_outcome" can be "ok", "fail" or "unknown")");
  if (step.expect_outcome) return object.wrong("expect_outcome", R"(the result in "expect" already implies an outcome)");
  check_step_member(object, "expect", function.result->type, function.result->choices);
  step.expect = *object.find("expect");
}

/// The steps of one client, in order.
class StepReader {
 public:
  StepReader(const Scenario& scenario, const SystemPlan& target, const check::StepGrammar& grammar, reading::Errors& errors)
      : scenario_(scenario), target_(target), grammar_(grammar), errors_(errors) {}

  void read(const Value& value, const std::string& path) {
    const std::size_t earlier = errors_.size();
    const check::StepFunction* function = function_of(value, path);
    if (function == nullptr) return;
    std::vector<format::Field> arguments;
    arguments.reserve(function->arguments.size());
    for (const check::StepArgument& argument : function->arguments)
      arguments.push_back({.name = argument.name, .type = "any", .doc = argument.doc, .required = argument.required});
    const reading::Object object(value, path, {format::kStep, arguments}, errors_);
    check::ClientStep step{
        .function = function->name, .arguments = read_step_arguments(object, *function), .to = server_of(object)};
    for (const check::StepArgument& argument : function->arguments) {
      if (object.find(argument.name) == nullptr) step.defaulted.push_back(argument.name);
    }
    read_step_expectation(object, *function, step);
    read_time(object);
    if (errors_.size() == earlier && grammar_.wrong != nullptr) {
      if (std::string wrong = grammar_.wrong(step); !wrong.empty()) errors_.push_back({path, std::move(wrong)});
    }
    steps_.list.push_back(std::move(step));
  }

  check::Recording recording(std::uint64_t digest) && {
    return {.arrivals = std::move(arrivals_),
            .functions = {},
            .source = {},
            .digest = digest,
            .steps = std::make_shared<const check::ClientSteps>(std::move(steps_))};
  }

 private:
  const check::StepFunction* function_of(const Value& step, const std::string& path) const {
    const Value* name = step.find("f");
    std::vector<std::string> names;
    for (const check::StepFunction& function : grammar_.functions) {
      if (name != nullptr && *name == Value(function.name)) return &function;
      names.push_back(function.name);
    }
    if (step.map() == nullptr) {
      errors_.push_back({path, "found " + step.to_json() + ", expected an object"});
    } else if (name == nullptr) {
      errors_.push_back({path, R"("f" is missing, )" + expected_one_of("", names)});
    } else {
      const std::string word = name->text() == nullptr ? "" : *name->text();
      errors_.push_back({path + "/f", "unknown function " + name->to_json() + ", " + expected_one_of(word, names)});
    }
    return nullptr;
  }

  std::optional<NodeId> server_of(const reading::Object& step) const {
    if (step.find("to") == nullptr) return std::nullopt;
    if (!grammar_.why_no_to.empty()) {
      step.wrong("to", grammar_.why_no_to);
      return std::nullopt;
    }
    std::string name;
    step.read("to", name);
    const std::optional<NodeId> server = scenario_.find_node(name);
    if (server && std::ranges::binary_search(target_.members, *server)) return server;
    std::vector<std::string> names;
    names.reserve(target_.members.size());
    for (const NodeId member : target_.members) names.push_back(scenario_.name_of(member));
    step.wrong("to", target_.name + " begins with no node " + Value(name).to_json() + ", " + expected_one_of(name, names));
    return std::nullopt;
  }

  // A step without a time is due together with the one before, and so follows it at once.
  void read_time(const reading::Object& step) {
    const Duration before = arrivals_.empty() ? Duration{} : arrivals_.back().at - Time{};
    Duration at = before;
    step.read("at", at);
    if (at < before)
      step.wrong("at", to_text(at) + " is before the previous step, at " + to_text(before) + ": a client takes its steps in order");
    arrivals_.push_back({.at = Time{} + at});
  }

  const Scenario& scenario_;
  const SystemPlan& target_;
  const check::StepGrammar& grammar_;
  reading::Errors& errors_;
  std::vector<check::Arrival> arrivals_;
  check::ClientSteps steps_;
};

check::StepGrammar step_grammar_of(const Scenario& scenario, const ClientPlan& group) {
  check::StepGrammar out;
  if (group.kind->step_grammar != nullptr)
    group.kind->step_grammar(group.workload, reading::find_system(scenario, group.workload.target)->config, out);
  return out;
}

std::string why_no_steps(const ClientPlan& group) {
  std::string others;
  for (const check::WorkloadInfo& workload : group.protocol->workloads) {
    if (workload.step_grammar != nullptr) others += (others.empty() ? "" : ", ") + workload.name;
  }
  const std::string refusal = "the workload " + group.kind->name + " of " + group.protocol->name + " takes no steps; these do: ";
  if (!others.empty()) return refusal + others;
  return refusal + "kv of the stores, gossip and servers, edits of the CRDTs, orders of the sagas, and calls of the services";
}

void refuse_beside_steps(const Value& clients, const std::string& path, const ClientPlan& group, reading::Errors& errors) {
  constexpr std::array<std::string_view, 7> allowed{"steps", "target", "workload", "count", "near", "through", "give_up_after"};
  for (const auto& member : *clients.map()) {
    const std::string& key = member.first;
    const std::string place = path_to(path, key);
    if (std::ranges::count(allowed, key) > 0 || (key == "retry_after" && group.kind->repeats)) continue;
    if (reading::enough(errors) || std::ranges::count(errors, place, &Error::where) > 0) continue;
    errors.push_back({place, R"(it has no effect beside "steps"; random operations need a group of their own)"});
  }
  if (group.members.size() > 1) errors.push_back({path + "/count", R"("steps" are those of one client: give each its own group)"});
}

}  // namespace

void read_steps(const Value& clients, const std::string& group_path, const Scenario& scenario, ClientPlan& group,
                std::vector<Error>& errors) {
  const Value* steps = clients.find("steps");
  // A search loads thousands of scenarios. The clients of a store always have random operations.
  if (steps == nullptr && group.kind->kind != check::WorkloadKind::own) return;
  const SystemPlan& target = *reading::find_system(scenario, group.workload.target);
  check::StepGrammar grammar = step_grammar_of(scenario, group);
  if (steps == nullptr) {
    if (grammar.needs_steps)
      errors.push_back(
          {group_path, R"("steps" is missing: the clients of )" + group.protocol->name + " have no random operations"});
    return;
  }
  const std::string path = group_path + "/steps";
  if (grammar.functions.empty()) return errors.push_back({path, why_no_steps(group)});
  refuse_beside_steps(clients, group_path, group, errors);
  const Value::List* list = steps->list();
  if (list == nullptr || list->empty()) return errors.push_back({path, "found " + steps->to_json() + ", expected a list of steps"});
  if (list->size() > check::kMaxSteps)
    return errors.push_back(
        {path, "found " + std::to_string(list->size()) + " steps, expected at most " + std::to_string(check::kMaxSteps)});
  if (!group.through.empty()) grammar.why_no_to = R"(the proxy in "through" chooses the server)";
  if (target.members.empty()) grammar.why_no_to = "the nodes of " + target.name + " begin only during the run";
  StepReader reader(scenario, target, grammar, errors);
  for (std::size_t i = 0; i < list->size() && !reading::enough(errors); ++i)
    reader.read((*list)[i], path_to(path, std::to_string(i)));
  group.workload.arrivals = {.recording = Rc<check::Recording>::make(std::move(reader).recording(digest_of(steps->to_json())))};
}

void check_unique_writes(const Scenario& scenario, std::vector<Error>& errors) {
  std::set<std::tuple<std::string, std::string, check::StepWrite>> written;  // by target and workload
  for (std::size_t g = 0; g < scenario.clients.size(); ++g) {
    const ClientPlan& group = scenario.clients[g];
    const auto writes_of = group.workload.has_steps() ? step_grammar_of(scenario, group).unique_writes : nullptr;
    if (writes_of == nullptr) continue;
    const bool beside_random = std::ranges::any_of(scenario.clients, [&](const ClientPlan& other) {
      return other.kind == group.kind && other.workload.target == group.workload.target && !other.workload.has_steps();
    });
    const std::vector<check::ClientStep>& steps = group.workload.arrivals.recording->steps->list;
    for (std::size_t i = 0; i < steps.size() && !reading::enough(errors); ++i) {
      for (const check::StepWrite& write : writes_of(steps[i])) {
        const bool is_fresh = written.emplace(group.workload.target, group.kind->name, write).second;
        if (is_fresh && (!beside_random || write.value < 0)) continue;
        const char* why = is_fresh ? " may come from a random client too: use a negative number" : " is written twice";
        errors.push_back({"/clients/" + std::to_string(g) + "/steps/" + std::to_string(i),
                          "the checker of " + group.kind->name + " needs unique values, but " + std::to_string(write.value) + why});
      }
    }
  }
}

}  // namespace sim
