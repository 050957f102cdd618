#include "protocols/services/service/client.hpp"

#include <algorithm>

namespace protocols::services {

Client::Client(const sim::check::Workload& w) : workload(w), callers(slots_for(w)) {}

std::uint32_t Client::caller_of(sim::CallId call) const {
  const auto at = std::find_if(callers.begin(), callers.end(), [&](const Caller& c) { return c.call == call; });
  return static_cast<std::uint32_t>(at - callers.begin());
}

std::uint64_t Client::process(const sim::Ctx& ctx, std::uint32_t caller) const {
  return process_of(ctx, caller, callers[caller].generation);
}

void Client::start(sim::Ctx& ctx) {
  calls.life = ctx.saved<Lives>().count;
  workload.arrivals.skip_to(ctx.steady_now());
  ctx.save(Lives{calls.life + 1});
  for (Caller& c : callers) c.generation = calls.life * 1'000'000;
  ctx.send(ctx.self(), Begin{});
}

void Client::on(sim::Ctx& ctx, sim::NodeId, const Begin&) {
  if (!ctx.members(workload.target).empty()) arm_next(ctx);
}

void Client::begin(sim::Ctx& ctx, std::uint32_t caller) {
  Caller& c = callers[caller];
  c.payload = ++issued;
  const bool reuses = ctx.maybe("reuse-key") && !last_key.empty();
  c.key = reuses ? last_key : std::to_string(calls.life) + "." + std::to_string(issued);
  last_key = c.key;
  c.began = ctx.steady_now();
  ctx.observe(sim::check::Invoked{process(ctx, caller), sim::check::Function::call, 0, c.key, {}});
  ask(ctx, caller);
}

void Client::ask(sim::Ctx& ctx, std::uint32_t caller) {
  Caller& c = callers[caller];
  const auto servers = ctx.members(workload.target);
  const std::uint64_t turn = (c.payload + index(ctx.self())) % servers.size();
  const sim::Duration left = c.began + workload.give_up_after - ctx.steady_now();
  c.call = calls.ask(ctx, servers[turn], Request{left, c.key, c.payload, ctx.self()},
                     {.timeout = std::min(workload.retry_after, left), .at_once = true});
  ctx.tell(sim::SpanEvent{.phase = Phase::asked, .call = *c.call, .peer = workload.target});
}

void Client::on(sim::Ctx& ctx, const sim::Wake& timer) {
  if (!calls.given_up(ctx, timer)) return;
  ctx.tell(span_end(Phase::heard, Status::late, 0, timer.id));
  const std::uint32_t caller = caller_of(timer.id);
  if (ctx.steady_now() >= callers[caller].began + workload.give_up_after) {
    finish(ctx, caller, sim::check::Outcome::info, {});
  } else {
    ask(ctx, caller);
  }
}

void Client::on(sim::Ctx& ctx, sim::NodeId from, const sim::Answer& answer) {
  const Reply& reply = *answer.body.as<Reply>();
  if (reply.status == Status::conflict) return;  // an earlier attempt is in progress: wait, and ask again
  if (!calls.answered(ctx, answer)) return;
  ctx.tell(span_end(Phase::heard, reply.status, 0, answer.id));
  if (reply.status == Status::ok && !reply.body.empty()) receipts[from] = reply.body;
  finish(ctx, caller_of(answer.id), reply.status == Status::ok ? sim::check::Outcome::ok : sim::check::Outcome::fail, reply.body);
}

void Client::finish(sim::Ctx& ctx, std::uint32_t caller, sim::check::Outcome outcome, const std::string& body) {
  Caller& c = callers[caller];
  c.call.reset();
  ctx.observe(sim::check::Returned{process(ctx, caller), outcome, outcome == sim::check::Outcome::ok, body});
  if (outcome == sim::check::Outcome::info) ++c.generation;
  ended(ctx, caller);
}

}  // namespace protocols::services
