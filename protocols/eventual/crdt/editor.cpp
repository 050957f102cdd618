#include "protocols/eventual/crdt/editor.hpp"

#include <algorithm>
#include <concepts>

#include "protocols/eventual/crdt/types/g_counter.hpp"
#include "protocols/eventual/crdt/types/g_set.hpp"
#include "protocols/eventual/crdt/types/lww_register.hpp"
#include "protocols/eventual/crdt/types/mv_register.hpp"
#include "protocols/eventual/crdt/types/or_map.hpp"
#include "protocols/eventual/crdt/types/or_set.hpp"
#include "protocols/eventual/crdt/types/pn_counter.hpp"
#include "protocols/eventual/crdt/types/text.hpp"
#include "protocols/eventual/crdt/types/two_phase_set.hpp"
#include "protocols/parts/clients/lives.hpp"
#include "sim/check/steps.hpp"

namespace protocols::crdt {

namespace {

using sim::check::ClientStep;
using sim::check::StepArgument;
using sim::check::StepFunction;
using sim::check::StepType;

StepArgument string_argument(std::string name, std::string doc, const char* example) {
  return {.name = std::move(name), .type = StepType::string, .doc = std::move(doc), .example = example};
}

StepArgument integer_argument(std::string name, std::string doc, std::int64_t example) {
  return {.name = std::move(name), .type = StepType::integer, .doc = std::move(doc), .example = example};
}

StepFunction read_function(StepType type, std::string result) {
  return {.name = "read", .doc = "reads what one replica shows", .result = sim::check::StepResult{type, std::move(result)}};
}

template <class T>
std::vector<StepFunction> functions_of() {
  using Edit = typename T::Edit;
  if constexpr (std::same_as<Edit, Amount>) {
    StepArgument amount = integer_argument("value", "the amount", 1);
    if (std::same_as<T, PnCounter>) amount.min = -amount.max;
    return {{"add", "adds to the counter", {amount}}, read_function(StepType::integer, "the sum")};
  } else if constexpr (std::same_as<Edit, WriteEdit>) {
    const StepFunction write{"write", "sets the register", {string_argument("value", "the string to write", "x")}};
    if (std::same_as<T, MvRegister>) return {write, read_function(StepType::set, "the list of concurrent values, in any order")};
    return {write, read_function(StepType::string, "the string, which is empty at first")};
  } else if constexpr (std::same_as<Edit, SetEdit>) {
    const StepArgument element = string_argument("value", "the element", "x");
    const StepFunction add{"add", "adds an element", {element}};
    const StepFunction read = read_function(StepType::set, "the list of elements, in any order");
    if (std::same_as<T, GSet>) return {add, read};
    return {add, {"remove", "removes an element, if the replica has it", {element}}, read};
  } else if constexpr (std::same_as<Edit, MapEdit>) {
    const StepArgument key = string_argument("key", "the key", "k");
    return {{"put", "sets a key", {key, string_argument("value", "the string to write", "x")}},
            {"delete", "removes a key", {key}},
            read_function(StepType::map_of_sets, "an object with the list of concurrent values of each key")};
  } else {
    const StepArgument position = integer_argument("position", "the number of characters before it", 0);
    return {{"insert", "types a string", {position, string_argument("value", "ASCII characters", "x")}},
            {"erase", "erases characters", {position, integer_argument("count", "how many", 1)}},
            read_function(StepType::string, "the text")};
  }
}

std::string wrong_edit(const ClientStep& step) {
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  if (step.function != "insert" || std::ranges::all_of(step.string("value"), is_ascii)) return {};
  return R"(expected only ASCII in "value": the positions of a text count bytes)";
}

Any edit_of(const ClientStep& step) {
  const std::string& function = step.function;
  if (function == "add" && step.arguments.find("value")->integer() != nullptr) return Amount{step.integer("value")};
  if (function == "add") return SetEdit{SetAct::add, step.string("value")};
  if (function == "remove") return SetEdit{SetAct::remove, step.string("value")};
  if (function == "write") return WriteEdit{step.string("value")};
  if (function == "put") return MapEdit{step.string("key"), step.string("value")};
  if (function == "delete") return MapEdit{step.string("key"), std::nullopt};
  const auto position = static_cast<std::uint64_t>(step.integer("position"));
  if (function == "insert") return TextEdit{.position = position, .insert = step.string("value")};
  assert(function == "erase");
  return TextEdit{.position = position, .erase = static_cast<std::uint64_t>(step.integer("count")), .insert = {}};
}

/// As the history shows it: nothing, the only argument, or all of them.
std::string input_of(const ClientStep& step) {
  const sim::Value::Map& arguments = *step.arguments.map();
  if (arguments.empty()) return {};
  return arguments.size() == 1 ? arguments.front().second.to_json() : step.arguments.to_json();
}

// Processes are numbered as those of the other stock clients, with which they may share a history.
constexpr std::uint64_t kProcessesPerNode = 1000;
constexpr std::uint64_t kProcessesPerGeneration = 1'000'000'000;

}  // namespace

template <class T>
void EditorOf<T>::step_grammar(const sim::check::Workload&, const sim::Value&, sim::check::StepGrammar& out) {
  out = {.functions = functions_of<T>(), .needs_steps = true, .wrong = wrong_edit};
}
template struct EditorOf<GCounter>;
template struct EditorOf<PnCounter>;
template struct EditorOf<LwwRegister>;
template struct EditorOf<MvRegister>;
template struct EditorOf<GSet>;
template struct EditorOf<TwoPhaseSet>;
template struct EditorOf<OrSet>;
template struct EditorOf<OrMap>;
template struct EditorOf<Text>;

void Editor::start(sim::Ctx& ctx) {
  request = clients::first_number(ctx);
  process = request * kProcessesPerGeneration + index(ctx.self()) * kProcessesPerNode;
  workload.arrivals.skip_to(ctx.steady_now());
  arm_next(ctx);
}

void Editor::arm_next(sim::Ctx& ctx) const {
  if (const auto after = workload.wait(ctx.steady_now(), {})) ctx.set_timer(NextStep{}, *after);
}

void Editor::on(sim::Ctx& ctx, const NextStep&) {
  const auto replicas = ctx.members(workload.target);
  if (replicas.empty()) return;
  workload.arrivals.take();
  const ClientStep& step = current_step(workload);
  ++request;
  waits = true;
  ctx.observe(sim::check::Called{.process = process, .function = step.function, .input = input_of(step)});
  ctx.observe(step_began(workload));
  const sim::NodeId replica = step.to.value_or(replicas[index(ctx.self()) % replicas.size()]);
  if (step.function == "read") {
    ctx.send(replica, ReadRequest{request});
  } else {
    ctx.send(replica, EditRequest{request, edit_of(step)});
  }
  ctx.set_timer(GiveUp{}, workload.give_up_after);
}

void Editor::on(sim::Ctx& ctx, const GiveUp&) {
  finish(ctx, sim::check::Outcome::info, {});
  process += kProcessesPerGeneration;
}

void Editor::on(sim::Ctx& ctx, sim::NodeId, const Reply& reply) {
  if (!waits || reply.request != request) return;
  ctx.cancel_timer(GiveUp{});
  finish(ctx, sim::check::Outcome::ok, reply.value);
}

void Editor::finish(sim::Ctx& ctx, sim::check::Outcome outcome, const std::string& result) {
  waits = false;
  ctx.observe(sim::check::Answered{.process = process, .outcome = outcome, .output = result});
  ctx.observe(step_ended(workload, outcome, result));
  arm_next(ctx);
}

}  // namespace protocols::crdt
