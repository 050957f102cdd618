// Steps: the operations that a scenario has chosen for a client, and the grammar from which it may choose.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/workload.hpp"
#include "sim/core/ids.hpp"
#include "sim/core/value.hpp"

namespace sim::check {

/// The number of steps that one client can have.
inline constexpr std::size_t kMaxSteps = 10'000;

/// The JSON type of an argument or a result.
enum class StepType : std::uint8_t {
  integer,
  string,
  string_or_null,
  boolean,
  set,          ///< a list whose order does not matter
  map_of_sets,  ///< an object of such lists
  json,         ///< anything
};

/// A member of a step beside "f".
struct StepArgument {
  std::string name;
  StepType type{};
  std::string doc;
  Value example;         ///< a valid value
  bool required = true;  ///< false: a step without it has `example`
  std::int64_t min = 0;  ///< of an integer
  std::int64_t max = std::numeric_limits<std::uint32_t>::max();
  std::vector<std::string> choices{};  ///< all strings that it can be beside `example`; empty: any
};

/// What "expect" is compared with.
struct StepResult {
  StepType type{};
  std::string doc;
  std::vector<std::string> choices{};  ///< all strings that it can be; empty: any
};

/// A value of "f".
struct StepFunction {
  std::string name;
  std::string doc;
  std::vector<StepArgument> arguments{};
  std::optional<StepResult> result{};  ///< empty: it returns nothing
};

/// One chosen operation. Its time is that of the Arrival with the same index.
struct ClientStep {
  std::string function;
  Value arguments;  ///< an object with every argument of the function, in the grammar's order
  std::optional<NodeId> to{};
  std::optional<Value> expect{};
  std::optional<Outcome> expect_outcome{};
  std::optional<StepType> result_type{};
  std::vector<std::string> defaulted{};  ///< the arguments that the scenario has left out

  /// The function must have an argument of that name and type.
  std::int64_t integer(std::string_view name) const { return *arguments.find(name)->integer(); }
  const std::string& string(std::string_view name) const { return *arguments.find(name)->text(); }
  bool has_expectation() const { return expect || expect_outcome; }
};

struct ClientSteps {
  std::vector<ClientStep> list;
};

/// A number that a step adds to the set or list of that key.
struct StepWrite {
  std::int64_t key = 0;
  std::int64_t value = 0;
  friend auto operator<=>(const StepWrite&, const StepWrite&) = default;
};

/// What the steps of one workload can say. A client fills it in its
/// `static void step_grammar(const Workload&, const Value& config, StepGrammar&)`, where `config` has the settings of its target.
struct StepGrammar {
  std::vector<StepFunction> functions;
  std::string why_no_to{};   ///< why a step cannot name its server; empty: "to" can name any member of the target
  bool needs_steps = false;  ///< the clients have no random operations
  /// What is wrong with a step whose arguments have the right types, or "". nullptr: nothing ever is.
  std::string (*wrong)(const ClientStep& step) = nullptr;
  /// For a checker that tells writes apart by their values: those of a step. None may occur twice, and beside random clients,
  /// which count from 0, they must be negative. nullptr: values may repeat.
  std::vector<StepWrite> (*unique_writes)(const ClientStep& step) = nullptr;
};

struct WorkloadInfo;  // system_info.hpp

/// The grammar for a target with default settings. It has no functions if the workload takes no steps.
StepGrammar usual_grammar(const WorkloadInfo& info);

/// Beside its history, a client observes these two for each step. The claim clients.steps judges them.
struct StepBegan {
  std::uint32_t index = 0;
  SIM_DESCRIBE(StepBegan, index)
};
struct StepEnded {
  std::uint32_t index = 0;
  Outcome outcome{};
  std::string result;  ///< JSON; empty: there is none
  SIM_DESCRIBE(StepEnded, index, outcome, result)
};

/// These are about the step whose arrival the client has taken last (Replay::take).
const ClientStep& current_step(const Workload& workload);
StepBegan step_began(const Workload& workload);
StepEnded step_ended(const Workload& workload, Outcome outcome, std::string result);

/// The steps of a key-value store or a register: their functions, the operation of one, and its result.
std::vector<StepFunction> keyed_functions(WorkloadKind kind);
Invoked keyed_operation(const ClientStep& step, std::uint64_t process);
std::string keyed_result(Function function, const Returned& returned);

}  // namespace sim::check
