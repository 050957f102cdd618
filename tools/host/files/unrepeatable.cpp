#include "tools/host/files/unrepeatable.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "tools/host/os/call_log.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

struct RunsPart {
  std::string node{};     // empty: at a fault
  std::string program{};  // empty: the node is C++ code, or all its calls were equal
  std::uint64_t event = 0;
  Time at{};
};

RunsPart at_last_event(const World& world) {
  const Step& step = world.last();
  return {.node = step.kind == EventKind::fault ? "" : world.directory().node_names[index(step.node)],
          .event = index(step.event),
          .at = world.now()};
}

const LoggedCall* first_other_call(const std::vector<LoggedCall>& left, const std::vector<LoggedCall>& right) {
  const auto [of_left, of_right] = std::ranges::mismatch(left, right);
  if (of_right == right.end()) return of_left == left.end() ? nullptr : &*of_left;
  return of_left == left.end() || of_left->program.empty() ? &*of_right : &*of_left;
}

// A program's calls differ long before its node sends another message, and by then other programs have followed it.
std::optional<RunsPart> compare_two_runs(const Scenario& scenario, std::uint64_t seed, const Decisions& decisions,
                                         std::uint64_t events) {
  CallLog log;
  const Run::Options options{.claims = false, .history = false, .decisions = decisions};
  Run left(scenario, seed, options);
  Run right(scenario, seed, options);
  std::optional<RunsPart> in_program;
  for (bool goes_on = true; goes_on && left.world().counters().events < events;) {
    goes_on = left.step();
    const std::vector<LoggedCall> left_calls = log.take();
    right.step();
    const std::vector<LoggedCall> right_calls = log.take();
    if (const LoggedCall* call = first_other_call(left_calls, right_calls); call != nullptr && !in_program) {
      in_program = at_last_event(left.world());
      in_program->node = call->node;
      in_program->program = exports::valid(call->program);
    }
    if (left.world().trace_digest() != right.world().trace_digest()) return in_program.value_or(at_last_event(left.world()));
  }
  return in_program;
}

Value value_of(const RunsPart& part) {
  std::string message = "its runs first differ";
  if (!part.program.empty()) message += " in " + part.program;
  if (!part.node.empty()) message += " on " + part.node;
  message += fmt::format(", at {} (event {})", brief(part.at - Time{}), grouped(part.event));
  Value::Map out{{"message", Value(message)}, {"event", count(part.event)}};
  if (!part.node.empty()) out.emplace_back("node", part.node);
  if (!part.program.empty()) out.emplace_back("program", part.program);
  return out;
}

}  // namespace

Scenario with_fresh_steps(Scenario scenario) {
  scenario.program_context = std::make_shared<ProgramContext>(*context_or_default(scenario.program_context));
  scenario.program_context->remembers_steps = false;
  return scenario;
}

Value first_difference_of_runs(const Scenario& scenario, std::uint64_t seed, const Decisions& decisions, std::uint64_t events) {
  constexpr int kPairs = 8;  // a program that fails in half of its runs gives as many equal pairs
  const Scenario fresh = with_fresh_steps(scenario);
  const Waiting waiting(fmt::format("comparing runs of seed {}", seed));
  for (int pair = 0; pair < kPairs; ++pair) {
    if (const auto part = compare_two_runs(fresh, seed, decisions, events)) return value_of(*part);
  }
  return Value::Map{{"message", fmt::format("where its runs differ is not known: {} more pairs of them were equal", kPairs)}};
}

bool is_same_run(const Report& left, const Report& right) {
  const auto violated = [](const Report& report) { return report.violation() == nullptr ? "" : report.violation()->name; };
  return left.digest == right.digest && violated(left) == violated(right);
}

bool run_repeats(const Scenario& scenario, const Report& report) {
  const Scenario fresh = with_fresh_steps(scenario);
  Run run(fresh, report.seed);
  finish(run);
  return is_same_run(run.report(), report);
}

std::string difference_warning(const Value& first_difference) {
  return "it does not repeat: " + tree::text(first_difference, "message");
}

}  // namespace sim::cli
