#include "tools/programs/servers/step_grammar.hpp"

#include <algorithm>
#include <cassert>

#include "sim/core/tree.hpp"

namespace sim::servers {

namespace {

using check::ClientStep;
using check::StepResult;
using check::StepType;

std::string wrong_keyed_step(const ClientStep& step) {
  if (step.function != "cas" || !step.string("old").empty()) return {};
  return R"("old" is empty: the checker takes that for a missing key, and a server may not)";
}

bool is_list_access(const Value& access) {
  const Value::List& parts = tree::items(access);
  if (parts.size() != 3 || parts[1].integer() == nullptr) return false;
  if (parts[0] == Value("r")) return parts[2].is_nil();
  return parts[0] == Value("append") && parts[2].integer() != nullptr;
}

std::string wrong_transaction(const ClientStep& step) {
  const Value::List& accesses = tree::items(step.arguments, "value");
  if (!accesses.empty() && std::ranges::all_of(accesses, is_list_access)) return {};
  return R"(expected as "value" a list of ["append", KEY, ELEMENT] and ["r", KEY, null], with integers)";
}

std::vector<check::StepWrite> appended_by(const ClientStep& step) {
  std::vector<check::StepWrite> out;
  for (const Value& access : tree::items(step.arguments, "value")) {
    if (tree::text(access, "0") == "append")
      out.push_back({.key = tree::integer(access, "1"), .value = tree::integer(access, "2")});
  }
  return out;
}

std::vector<check::StepWrite> added_by(const ClientStep& step) {
  if (step.function != "add") return {};
  return {{.value = step.integer("value")}};
}

}  // namespace

check::StepGrammar step_grammar_of(Load load, check::WorkloadKind kind) {
  assert(load != Load::script);
  check::StepArgument value{.name = "value", .type = StepType::integer, .doc = "the number to add", .example = std::int64_t{1}};
  check::StepGrammar out;
  switch (load) {
    case Load::keyed: return {.functions = check::keyed_functions(kind), .wrong = wrong_keyed_step};
    case Load::set:
      value.min = -value.max;
      value.example = std::int64_t{-1};
      out.functions.push_back({"add", "adds an element", {value}});
      out.functions.push_back({"read", "reads the set", {}, StepResult{StepType::set, "the list of elements, in any order"}});
      out.unique_writes = added_by;
      break;
    case Load::counter:
      out.functions.push_back({"add", "adds to the counter", {value}});
      out.functions.push_back({"read", "reads the counter", {}, StepResult{StepType::integer, "the sum"}});
      break;
    case Load::unique_ids: out.functions.push_back({"generate", "asks for an id", {}, StepResult{StepType::json, "the id"}}); break;
    case Load::list_append:
      value.type = StepType::json;
      value.doc = "the list of its accesses";
      value.example =
          Value::List{Value::List{"append", std::int64_t{0}, std::int64_t{-1}}, Value::List{"r", std::int64_t{0}, Value()}};
      out.functions.push_back(
          {"txn", "runs a transaction", {value}, StepResult{StepType::json, "its accesses, with the lists read"}});
      out.wrong = wrong_transaction;
      out.unique_writes = appended_by;
      break;
    case Load::script: break;
  }
  return out;
}

}  // namespace sim::servers
