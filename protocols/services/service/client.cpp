#include "protocols/services/service/client.hpp"

#include <algorithm>

#include "sim/check/steps.hpp"
#include "sim/core/tree.hpp"

namespace protocols::services {

namespace {

sim::CallId ask_for_step(sim::Ctx& ctx, sim::Calls& calls, const sim::check::ClientStep& step, std::span<const sim::NodeId> servers,
                         const Request& request, const sim::CallOptions& options) {
  // Each instance knows only its own idempotency keys.
  const sim::NodeId server = step.to.value_or(servers[sim::digest_of(request.key) % servers.size()]);
  const std::string endpoint = sim::tree::text(step.arguments, "endpoint");
  if (endpoint.empty()) return calls.ask(ctx, server, request, options);
  return calls.ask(ctx, server, Invoke{.request = request, .endpoint = endpoint}, options);
}

}  // namespace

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
  if (workload.has_steps()) return begin_step(ctx);
  Caller& c = callers[caller];
  c.payload = ++issued;
  const bool reuses = ctx.maybe("reuse-key") && !last_key.empty();
  c.key = reuses ? last_key : std::to_string(calls.life) + "." + std::to_string(issued);
  last_key = c.key;
  c.began = ctx.steady_now();
  ctx.observe(sim::check::Invoked{process(ctx, caller), sim::check::Function::call, 0, c.key, {}});
  ask(ctx, caller);
}

void Client::step_grammar(const sim::check::Workload&, const sim::Value& config, sim::check::StepGrammar& out) {
  using sim::check::StepType;
  sim::check::StepFunction call{.name = "call", .doc = "sends a request"};
  call.result = {StepType::string, "the status of the answer", sim::enum_names<Status>()};
  std::erase(call.result->choices, sim::enum_name(Status::conflict));  // the client asks again
  call.arguments.push_back({.name = "key",
                            .type = StepType::string,
                            .doc = "its idempotency key; empty: a fresh one",
                            .example = "",
                            .required = false});
  call.arguments.push_back({.name = "payload",
                            .type = StepType::integer,
                            .doc = "stands for its content",
                            .example = std::int64_t{0},
                            .required = false});
  sim::check::StepArgument endpoint{.name = "endpoint",
                                    .type = StepType::string,
                                    .doc = "empty: a random one, by their shares",
                                    .example = "",
                                    .required = false};
  for (const sim::Value& entry : sim::tree::items(config, "endpoints")) endpoint.choices.push_back(sim::tree::text(entry, "name"));
  if (!endpoint.choices.empty()) call.arguments.push_back(std::move(endpoint));
  out.functions.push_back(std::move(call));
}

// Steps do not overlap, so there is one caller.
void Client::begin_step(sim::Ctx& ctx) {
  const sim::check::ClientStep& step = current_step(workload);
  Caller& c = callers[0];
  ++issued;
  c.payload = static_cast<std::uint64_t>(step.integer("payload"));
  c.key = step.string("key");
  if (c.key.empty()) c.key = "step#" + std::to_string(workload.arrivals.place);
  c.began = ctx.steady_now();
  ctx.observe(sim::check::Invoked{process(ctx, 0), sim::check::Function::call, 0, c.key, {}});
  ctx.observe(step_began(workload));
  ask(ctx, 0);
}

void Client::ask(sim::Ctx& ctx, std::uint32_t caller) {
  Caller& c = callers[caller];
  const auto servers = ctx.members(workload.target);
  const sim::Duration left = c.began + workload.give_up_after - ctx.steady_now();
  const sim::CallOptions options{.timeout = std::min(workload.retry_after, left), .at_once = true};
  if (workload.has_steps()) {
    c.call = ask_for_step(ctx, calls, current_step(workload), servers, Request{left, c.key, c.payload, ctx.self()}, options);
  } else {
    const std::uint64_t turn = (c.payload + index(ctx.self())) % servers.size();
    c.call = calls.ask(ctx, servers[turn], Request{left, c.key, c.payload, ctx.self()}, options);
  }
  ctx.tell(sim::SpanEvent{.phase = Phase::asked, .call = *c.call, .peer = workload.target});
}

void Client::on(sim::Ctx& ctx, const sim::Wake& timer) {
  if (!calls.given_up(ctx, timer)) return;
  ctx.tell(span_end(Phase::heard, Status::late, 0, timer.id));
  const std::uint32_t caller = caller_of(timer.id);
  if (ctx.steady_now() >= callers[caller].began + workload.give_up_after) {
    if (workload.has_steps()) ctx.observe(step_ended(workload, sim::check::Outcome::info, {}));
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
  const sim::check::Outcome outcome = reply.status == Status::ok ? sim::check::Outcome::ok : sim::check::Outcome::fail;
  if (workload.has_steps()) ctx.observe(step_ended(workload, outcome, sim::to_json(sim::enum_name(reply.status))));
  finish(ctx, caller_of(answer.id), outcome, reply.body);
}

void Client::finish(sim::Ctx& ctx, std::uint32_t caller, sim::check::Outcome outcome, const std::string& body) {
  Caller& c = callers[caller];
  c.call.reset();
  ctx.observe(sim::check::Returned{process(ctx, caller), outcome, outcome == sim::check::Outcome::ok, body});
  if (outcome == sim::check::Outcome::info) ++c.generation;
  ended(ctx, caller);
}

}  // namespace protocols::services
