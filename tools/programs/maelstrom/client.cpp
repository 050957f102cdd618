// When a client asks, and how its operations get into the history.
#include "tools/programs/maelstrom/client.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

using check::Outcome;

/// The engine's history has the operations of lin-kv in the form of a key-value store. The value is [key, value].
void observe_of_key(Ctx& ctx, const Op& op) {
  const auto process = static_cast<std::uint64_t>(op.process);
  const std::vector<std::string_view> pair = json::elements(op.value);
  if (op.outcome) {
    const bool ok = op.outcome == Outcome::ok;
    const bool reads = op.f == "read";
    return ctx.observe(check::Returned{.process = process,
                                       .outcome = *op.outcome,
                                       .found = ok && (op.f == "cas" || (reads && pair[1] != "null")),
                                       .value = ok && reads ? std::string(pair[1]) : ""});
  }
  const std::vector<std::string_view> change = json::elements(pair[1]);
  ctx.observe(check::Invoked{.process = process,
                             .function = op.f == "read"    ? check::Function::read
                                         : op.f == "write" ? check::Function::write
                                                           : check::Function::cas,
                             .key = static_cast<std::uint32_t>(*json::integer(pair[0])),
                             .value = std::string(op.f == "read"    ? ""
                                                  : op.f == "write" ? pair[1]
                                                                    : change[1]),
                             .expected = std::string(op.f == "cas" ? change[0] : "")});
}

void record(Ctx& ctx, Load load, const Op& op) {
  const auto process = static_cast<std::uint64_t>(op.process);
  if (load == Load::lin_kv) {
    observe_of_key(ctx, op);
  } else if (op.outcome) {
    ctx.observe(check::Answered{.process = process, .outcome = *op.outcome, .output = op.value});
  } else {
    ctx.observe(check::Called{.process = process, .function = op.f, .input = op.value});
  }
  ctx.tell(op);
}

}  // namespace

std::uint64_t index_of_client(const Ctx& ctx) {
  return static_cast<std::uint64_t>(std::find(ctx.peers().begin(), ctx.peers().end(), ctx.self()) - ctx.peers().begin());
}

void Client::start(Ctx& ctx) {
  const std::span<const NodeId> servers = ctx.members(workload.target);
  if (servers.empty()) return;
  server = servers[index_of_client(ctx) % servers.size()];
  born = ctx.steady_now();
  // After a restart, it uses no number of its earlier life.
  msg_id = static_cast<std::uint64_t>(born.ns / 1000);
  process = static_cast<std::int64_t>(index_of_client(ctx) + msg_id * count_of_clients(ctx));
  due = std::max(born, Time{} + workload.from);
  plan(ctx);
}

Time Client::deadline() const {
  return std::min(schedule.end, schedule.quiet + (catches_up() ? kCatchingUp : kConvergence)) - 1_us;
}

// As in Jepsen, the time between two operations is uniform, and an operation that is late begins at once.
void Client::plan(Ctx& ctx) {
  const Time now = ctx.steady_now();
  const Duration usual = workload.interval > Duration{} ? ctx.jitter({}, workload.interval * 2) : workload.think;
  const Time from = workload.interval > Duration{} ? due : std::max(due, now);
  const std::optional<Duration> wait = workload.wait(from, usual);
  due = std::max(now, from + wait.value_or(Duration{}));
  const bool enough = workload.operations != 0 && operations >= workload.operations;
  const bool late = (converges(load) && due >= schedule.quiet) || (workload.until > Duration{} && due >= Time{} + workload.until);
  if (wait && !enough && !late) {
    const bool may_outlast_run = !converges(load) && due + workload.give_up_after >= schedule.end;
    if (may_outlast_run) ctx.set_timer(RunEnds{}, std::max(schedule.end - 1_us, now) - now);
    return ctx.set_timer(Next{}, due - now);
  }
  if (!converges(load) || schedule.quiet == schedule.end) return ctx.tell(Finished{server, !converges(load)});
  if (catches_up()) share_ends(ctx);
  const Time read = schedule.quiet + std::min(kRecovery, (schedule.end - schedule.quiet) * 2 / 3);
  ctx.set_timer(FinalRead{}, std::max(read, now) - now);
}

void Client::on(Ctx& ctx, const Next&) {
  ++operations;
  begin_operation(ctx);
}

void Client::on(Ctx& ctx, const FinalRead&) {
  if (catches_up()) return catch_up(ctx);
  final = true;
  if (load == Load::kafka) return begin_final_polls(ctx);
  invoke(ctx, "read", "null", {"read"});
}

void Client::invoke(Ctx& ctx, std::string f, std::string value, const Request& request) {
  open = Op{.process = process, .server = server, .f = std::move(f), .value = std::move(value), .final = final};
  record(ctx, load, *open);
  if (!request.type.empty()) ask(ctx, request);
}

void Client::ask(Ctx& ctx, const Request& request) {
  asked = request.type;
  const std::string members = fmt::format("{}{}\"msg_id\":{}", request.members, request.members.empty() ? "" : ",", ++msg_id);
  post(ctx, server, message_of(ctx.name(), asked, members));
  const Time now = ctx.steady_now();
  const Duration left = std::max(deadline(), now) - now;
  ctx.set_timer(Timeout{}, !final ? workload.give_up_after : catches_up() ? std::min(left, workload.give_up_after) : left);
}

void Client::on(Ctx& ctx, const Timeout&) {
  ctx.expect(kEchoes, load != Load::echo, [&] {
    return fmt::format("{} has not answered the echo {} within {}", ctx.name_of(server), open->value,
                       to_text(workload.give_up_after));
  });
  complete(ctx, Outcome::info, open->value, kTimeout);
}

void Client::on(Ctx& ctx, NodeId, const Message& reply) {
  if (!open || !json::compact(reply.body)) return;  // the network may have flipped a bit
  if (json::integer(json::member(reply.body, "in_reply_to")) != static_cast<std::int64_t>(msg_id)) return;
  if (reply.type == asked + "_ok") return load == Load::kafka ? take_log_answer(ctx, reply) : take_answer(ctx, reply);
  const auto code = json::integer(json::member(reply.body, "code"));
  if (reply.type != "error") return malformed(ctx, reply, fmt::format("the type {}_ok or error", asked));
  ctx.expect(kEchoes, load != Load::echo,
             [&] { return fmt::format("{} has answered an echo with {}", reply.src, clipped(reply.body)); });
  complete(ctx, code && is_definite(*code) ? Outcome::fail : Outcome::info, open->value, code.value_or(INT32_MAX));
}

void Client::complete(Ctx& ctx, Outcome outcome, std::string value, std::int64_t code) {
  Op op = *std::exchange(open, std::nullopt);
  ctx.cancel_timer(Timeout{});
  if (outcome == Outcome::info && (op.f == "read" || op.f == "assign")) outcome = Outcome::fail;  // they change nothing
  // Only the commit has failed, and the consumer has seen these messages. Maelstrom's history does not record them.
  if (outcome != Outcome::ok && !polled.empty() && !catches_up()) {
    outcome = Outcome::info;
    value = polled;
  }
  polled.clear();
  op.outcome = outcome;
  op.value = std::move(value);
  op.code = code;
  if (outcome != Outcome::ok) op.error = code == kTimeout ? "timeout" : error_name(code);
  record(ctx, load, op);
  if (outcome == Outcome::info) {
    process += static_cast<std::int64_t>(count_of_clients(ctx));
    offsets.clear();
  }
  if (!final) return plan(ctx);
  if (catches_up()) return after_catching_up(ctx, op);
  if (load == Load::kafka && outcome == Outcome::ok) return begin_final_polls(ctx);
  ctx.tell(Finished{server, outcome == Outcome::ok});
}

void Client::malformed(Ctx& ctx, const Message& reply, std::string_view expected) const {
  ctx.expect(kSpeaksTheProtocol, false, [&] {
    return fmt::format("{} has answered {} with {}. Expected: {}", reply.src, asked, clipped(reply.body), expected);
  });
}

}  // namespace sim::maelstrom
