// The part of a Host that serves a user's test: it passes on the faults that the test asks for, and reports its cases.
#include <fmt/format.h>

#include <algorithm>

#include "sim/check/assertion.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/servers/fault_line.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

namespace {

constexpr Duration kPollStopEvery = 20_ms;
/// Less than the machine keeps, so that its cut leaves no part of a password unmasked.
constexpr std::size_t kMaxCaseMessage = 4'000;

NodesByName nodes_by_name(const Ctx& ctx, const check::Roster& roster) {
  NodesByName names;
  for (const NodeId id : ctx.members("clients")) names[ctx.name_of(id)].push_back(id);
  for (const auto& [system, settings] : roster.settings) {
    const Config config = config_in(settings);
    for (std::size_t i = 0; i < std::min(config.container_names.size(), ctx.members(system).size()); ++i)
      names[config.container_names[i]].push_back(ctx.members(system)[i]);
    for (const NodeId id : ctx.members(system)) {
      names[system].push_back(id);
      names[ctx.name_of(id)].push_back(id);
      for (const std::string& alias : config.aliases) names[alias].push_back(id);
      if (!config.hostname.empty()) names[config.hostname].push_back(id);
    }
  }
  return names;
}

/// Each container ends by itself when its own is over.
Duration longest_grace(const Ctx& ctx, const check::Roster& roster, const std::vector<NodeId>& nodes) {
  Duration longest = 1_ms;
  for (const NodeId id : nodes) {
    const auto settings = roster.settings.find(ctx.group_of(id));
    longest = std::max(longest, settings == roster.settings.end() ? kStopGrace : config_in(settings->second).stop_grace_period);
  }
  return longest;
}

bool is_skipped(const guest::TestCase& test) { return test.result == guest::TestResult::skipped; }

/// A parent fails with its subtest, which has the message, and so comes first.
std::vector<guest::TestCase> failures_among(std::vector<guest::TestCase> cases) {
  std::erase_if(cases, [](const guest::TestCase& test) { return test.result != guest::TestResult::failed; });
  std::stable_partition(cases.begin(), cases.end(), [](const guest::TestCase& test) { return !test.message.empty(); });
  return cases;
}

}  // namespace

// A mistake ends the run. Many programs ignore the error of a write, and would pass without their fault.
void Host::take(Ctx& ctx, const guest::event::FaultAsked& asked) {
  Result<FaultLine> line = read_fault_line(asked.line, nodes_by_name(ctx, roster_), ctx.self());
  if (line && line->fault.new_address && !config_.is_docker())
    line = Error{"", R"(only "behaviour": "docker" has other addresses)"};
  if (!line) {
    return fail(
        ctx, kTestPasses,
        fmt::format("wrote \"{}\" to {}: {}", guest::clipped(masked(asked.line)), guest::kFaultFile, masked(line.error().what)));
  }
  Fault fault = line->fault;
  if (fault.kind == FaultKind::stop) fault.delay = longest_grace(ctx, roster_, fault.target.nodes);
  request_ = {.task = asked.task, .at = ctx.steady_now(), .grace = fault.delay, .lasts = line->lasts};
  ctx.tell(requested::BeginFault{std::move(fault)});
}

void Host::on(Ctx& ctx, NodeId, const requested::FaultStatus& status) {
  const Time now = ctx.steady_now();
  // After its grace period, a node is up only if something else has started it again.
  if (status.is_stopping && now - request_.at <= request_.grace)
    return ctx.set_timer(requested::PollFault{status.fault}, kPollStopEvery);
  if (request_.lasts && *request_.lasts < schedule().end - now) {
    ctx.tell(requested::EndFault{status.fault, *request_.lasts});
  } else if (request_.task) {
    open_faults_[*request_.task].push_back(status.fault);
  } else {
    ctx.tell(requested::EndFault{status.fault});
  }
  order(guest::order::FaultDone{});
  step(ctx);
}

// So the services must recover from what a test leaves behind, and are not blamed for it.
void Host::end_faults_of(Ctx& ctx, Task task) {
  if (request_.task == task) request_.task.reset();
  for (const std::uint32_t fault : open_faults_[task]) ctx.tell(requested::EndFault{fault});
  open_faults_.erase(task);
}

// The exit code is the verdict, since a script may have run a failed case again.
void Host::take(Ctx& ctx, const guest::event::TestCases& ended) {
  failed_cases_ = failures_among(ended.cases);
  if (!ended.cases.empty() && std::ranges::all_of(ended.cases, is_skipped)) remark(ctx, "skipped each of its test cases");
  for (const guest::TestCase& test : ended.cases) {
    const bool is_excused = test.result == guest::TestResult::failed && ended.wait_status == 0;
    std::string message = test.message.empty() ? enum_name(test.result) : guest::clipped(masked(test.message), kMaxCaseMessage);
    if (is_excused) {
      message = "it failed, but the test exited with 0";
      remark(ctx, "exited with 0, though " + masked(test.name) + " failed");
    }
    check::programs::Assertion assertion{.name = masked(test.name),
                                         .is_evaluated = !is_skipped(test) && !is_excused,
                                         .condition = test.result == guest::TestResult::passed,
                                         .message = std::move(message),
                                         .is_test_case = true};
    if (assertion.is_evaluated && !assertion.condition) assertion.process = {.error = verdicts::error_in(assertion.message).lines};
    ctx.tell(std::move(assertion));
  }
}

Failure Host::test_failure(const Ctx& ctx, const std::string& task, int wait_status) const {
  Failure found = exit_failure(ctx, task, wait_status);
  if (failed_cases_.empty()) return found;
  const guest::TestCase& first = failed_cases_.front();
  found.what += ": " + masked(first.name) + " failed";
  // The log has the errors of all cases, also of those that have passed.
  found.process->error = verdicts::error_in(guest::clipped(masked(first.message), kMaxCaseMessage)).lines;
  if (failed_cases_.size() > 1)
    found.circumstances.insert(found.circumstances.begin(), fmt::format("so did {} more", failed_cases_.size() - 1));
  return found;
}

}  // namespace sim::servers
