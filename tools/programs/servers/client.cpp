#include "tools/programs/servers/client.hpp"

#include <fmt/format.h>

#include <csignal>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/programs/guest/plumbing.hpp"

namespace sim::servers {

namespace {

using check::Outcome;

/// A driver may fail at once, without any message.
constexpr Duration kPauseAfterFailure = 50_ms;

/// A member that may have been meant as the value of an answer without one. Some clients repeat their request in the answer.
std::optional<std::string> stand_in_for_value(const Value& answer, const Value& request) {
  if (answer.find("value") != nullptr) return std::nullopt;
  for (const auto& [name, member] : *answer.map()) {
    if (name != "type" && request.find(name) == nullptr) return name;
  }
  return std::nullopt;
}

}  // namespace

void Client::on(Ctx& ctx, const check::Roster& roster) {
  Host::on(ctx, roster);
  adopt_settings_of(target());
}

void Client::start(Ctx& ctx) {
  if (is_script() ? config_.test.empty() : config_.client.empty()) {
    return give_up(
        ctx, fmt::format("has no program: the system {} needs the setting \"{}\"", target(), is_script() ? "test" : "client"));
  }
  operations_.start(ctx, roster_.shared_keys);
  Host::start(ctx);
  const Time now = ctx.steady_now();
  const Duration until_end = std::max(schedule().end - 1_us, now) - now;
  if (is_script()) ctx.set_timer(GiveUp{}, until_end);
  if (is_final_reader(ctx)) ctx.set_timer(FinalReadsDue{}, until_end);
}

void Client::begin(Ctx& ctx) {
  started_ = true;
  const Time now = ctx.steady_now();
  if (is_script()) return ctx.set_timer(Next{}, std::max(Time{} + operations_.workload().from, now) - now);
  plan(ctx, {});
}

std::optional<Time> Client::last_read() const {
  if (has_steps()) return std::nullopt;
  if (operations_.load() != Load::set && operations_.load() != Load::counter) return std::nullopt;
  return schedule().quiet + (schedule().end - schedule().quiet) * 2 / 3;
}

void Client::plan(Ctx& ctx, Duration least) {
  const check::Workload& workload = operations_.workload();
  const Time now = ctx.steady_now();
  const Duration since_last = now - last_begun_;
  const Duration usual =
      workload.interval > Duration{} ? std::max(ctx.jitter({}, workload.interval * 2), since_last) - since_last : workload.think;
  std::optional<Duration> wait = workload.wait(now, std::max(usual, least));
  if (workload.operations != 0 && begun_ >= workload.operations) wait.reset();
  const bool is_served = has_written_ || (served_ && workload.reads >= Ratio::one());
  if (is_final_reader(ctx) && (!wait || is_served || finished_)) return begin_final_reads(ctx, least);
  if (const std::optional<Time> last = last_read()) {
    const Duration left = std::max(*last, now + least) - now;
    wait = std::min(wait.value_or(left), left);
  }
  // One failure while the server recovers does not show that it never serves again.
  if (!wait && unserved_) wait = std::max(usual, least);
  has_left_ = !wait;
  if (wait && !finished_) ctx.set_timer(Next{}, *wait);
}

void Client::on(Ctx& ctx, const Next&) {
  if (is_script()) {
    start_task(ctx, Task::test, config_.test);
    return step(ctx);
  }
  if (has_steps()) turn_to(ctx, operations_.take_step().to);
  if (final_reads_) turn_to_final_read(ctx);
  if ((has_steps() || final_reads_) && program_ == Program::is_killed) return;  // its machine has failed
  assert(program_ != Program::is_killed);                                       // a kill is over within its event
  if (program_ == Program::absent) start_task(ctx, Task::client, config_.client, server_);
  program_ = Program::runs;
  ++begun_;
  last_begun_ = ctx.steady_now();
  if (!waiting_since_) waiting_since_ = last_begun_;
  unserved_ = !has_steps() && !served_ && last_begun_ >= schedule().quiet;
  const bool is_last = last_read() && last_begun_ >= *last_read();
  std::string line = final_reads_ ? operations_.begin_read(ctx, final_reads_->key()) : operations_.begin(ctx, is_last);
  order(guest::order::Input{.task = Task::client, .line = std::move(line)});
  ctx.set_timer(GiveUp{}, operations_.workload().give_up_after);
  step(ctx);
}

// A program reads $SERVER when it starts, so another server needs another program.
void Client::turn_to(Ctx& ctx, std::optional<NodeId> server) {
  if (!server || server == server_) return;
  server_ = server;
  if (program_ != Program::runs) return;
  kill_program();
  step(ctx);
}

void Client::kill_program() {
  program_ = Program::is_killed;
  order(guest::order::Signal{.task = Task::client, .signal = SIGKILL});
}

// Its driver may be in any state, so the next operation gets a new program, as in Jepsen.
void Client::on(Ctx& ctx, const GiveUp&) {
  if (is_script())
    return fail(ctx, kTestPasses,
                started_ ? "has not finished its test when the run ends" : "never began its test: not all servers got ready");
  last_answer_ = fmt::format("nothing within {}", to_text(operations_.workload().give_up_after));
  kill_program();
  complete(ctx, Outcome::info, {});
  step(ctx);
}

void Client::hear(Ctx& ctx, const guest::event::Output& output) {
  if (program_ == Program::runs) take_answer(ctx, output.line);
}

void Client::hear(Ctx& ctx, const guest::event::Exited& exited) {
  if (is_script()) {
    finished_ = true;
    ctx.cancel_timer(GiveUp{});
    if (exited.wait_status != 0) fail(ctx, kTestPasses, test_failure(ctx, "ran the test, which ", exited.wait_status));
  } else if (std::exchange(program_, Program::absent) != Program::is_killed) {
    Failure found = exit_failure(ctx, "has a client program that ", exited.wait_status);
    found.what += ". It must go on reading lines, and answer an error with info";
    fail(ctx, kSpeaksTheProtocol, std::move(found));
  }
}

void Client::take_answer(Ctx& ctx, const std::string& line) {
  last_answer_ = guest::clipped(masked(line));
  if (!operations_.open())
    return fail(ctx, kSpeaksTheProtocol, "wrote a line that answers no operation (logs belong on stderr): " + last_answer_);
  const auto answer = parse_json(line);
  const std::string type = answer && answer->map() != nullptr ? tree::text(*answer, "type") : "";
  const std::string answered = fmt::format("answered {} with {}. Expected: ", operations_.request().to_json(), last_answer_);
  if (type != "ok" && type != "fail" && type != "info")
    return fail(ctx, kSpeaksTheProtocol, answered + R"(a JSON object whose "type" is "ok", "fail" or "info")");
  const Value& value = tree::at(*answer, "value");
  if (const std::string wrong = type == "ok" ? operations_.wrong(value) : ""; !wrong.empty())
    return fail(ctx, kSpeaksTheProtocol, answered + "a \"value\" that is " + wrong);
  if (type != "ok") ctx.note(last_answer_);
  const bool has_read = type == "ok" && tree::text(operations_.request(), "f") == "get";
  if (const auto other = has_read ? stand_in_for_value(*answer, operations_.request()) : std::nullopt)
    remark(ctx, fmt::format(R"(answered a get with "{}" and no "value", which counts as null)", guest::clipped(masked(*other))));
  complete(ctx, type == "ok" ? Outcome::ok : type == "fail" ? Outcome::fail : Outcome::info, value);
}

void Client::complete(Ctx& ctx, Outcome outcome, const Value& value) {
  ctx.cancel_timer(GiveUp{});
  const bool has_succeeded = outcome == Outcome::ok;
  if (has_succeeded && last_begun_ >= schedule().quiet) {
    for (const std::uint64_t slot : operations_.slots_read()) slots_read_.insert(slot);
    has_written_ = has_written_ || operations_.writes();
  }
  operations_.end(ctx, outcome, value);
  if (has_succeeded) {
    served_ = last_begun_ >= schedule().quiet;
    unserved_ = false;
    waiting_since_.reset();
  }
  if (final_reads_) return end_final_read(ctx, has_succeeded);
  if (!has_succeeded) return plan(ctx, kPauseAfterFailure);
  finished_ = last_read() && last_begun_ >= *last_read();
  plan(ctx, {});
}

std::string Client::why_not_served() const {
  if (!started_) return "has not begun, because not all servers were ready";
  if (is_script() || served_) return {};
  const check::Workload& workload = operations_.workload();
  const bool has_left = (workload.operations != 0 && begun_ >= workload.operations) || !workload.steady();
  if (has_left && !unserved_) return {};
  return "has had no success since the faults stopped. Its last answer: " + last_answer_;
}

}  // namespace sim::servers
