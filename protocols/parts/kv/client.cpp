#include "protocols/parts/kv/client.hpp"

#include <algorithm>
#include <array>
#include <cassert>

#include "sim/check/steps.hpp"

namespace protocols::kv {

using sim::check::Invoked;
using sim::check::Outcome;
using sim::check::Returned;
using sim::check::WorkloadKind;

namespace {

constexpr std::uint64_t kProcessesPerLife = 1'000'000;
constexpr std::uint64_t kFewValues = 5;          // used if values are not unique
constexpr sim::Duration kSoon{20'000'000};       // delay of a repeated request: half of them within this...
constexpr sim::Duration kLatest{1'000'000'000};  // ...the others within this

// The functions of all operations that are not reads. Each gets an equal share.
std::pair<std::array<Function, 4>, std::size_t> changes_of(const sim::check::Workload& w) {
  std::pair<std::array<Function, 4>, std::size_t> out{};
  const auto add = [&](bool wanted, Function f) {
    if (wanted) out.first[out.second++] = f;
  };
  add(w.puts, Function::write);
  add(w.cas && w.kind != WorkloadKind::reg, Function::cas);
  add(w.appends && w.kind == WorkloadKind::kv, Function::append);
  add(w.deletes && w.kind == WorkloadKind::kv, Function::erase);
  return out;
}

std::uint32_t any_server(sim::Ctx& ctx, const sim::check::Workload& workload) {
  return static_cast<std::uint32_t>(ctx.choose("server", ctx.members(workload.target).size()));
}

}  // namespace

KeyChoice::KeyChoice(std::uint32_t keys, sim::Ratio skew) : keys_(std::max(keys, 1U)), skew_(skew) {
  if (skew.billionths > 0) zipf_ = sim::Rc<sim::Zipf>::make(keys_, skew);
}

std::uint32_t KeyChoice::draw(sim::Rng& rng) const {
  if (zipf_) return zipf_->draw(rng);
  return static_cast<std::uint32_t>(rng.below(keys_));
}

Client::Client(const sim::check::Workload& w) : workload(w), choice(w.keys, w.skew), sessions(slots_for(w)) {}

std::uint64_t Client::process(const sim::Ctx& ctx, std::uint32_t slot) const {
  return process_of(ctx, slot, sessions[slot].generation);
}

void Client::start(sim::Ctx& ctx) {
  const std::uint64_t lives = ctx.saved<Lives>().count;
  values = lives * kProcessesPerLife;
  for (ClientSession& s : sessions) {
    s.generation = lives * kProcessesPerLife;
    s.sequence = lives << 32U;
  }
  workload.arrivals.skip_to(ctx.steady_now());
  ctx.save(Lives{lives + 1});
  ctx.send(ctx.self(), Begin{});
}

void Client::on(sim::Ctx& ctx, sim::NodeId, const Begin&) {
  if (const auto servers = ctx.members(workload.target); !servers.empty()) {
    leader.place = index(ctx.self()) % static_cast<std::uint32_t>(servers.size());
    arm_next(ctx);
  }
}

// ---- requests -------------------------------------------------------------------------------------------------------

void Client::begin(sim::Ctx& ctx, std::uint32_t slot) {
  ClientSession& s = sessions[slot];
  s.busy = true;
  ++s.sequence;
  ++issued;
  s.began = ctx.steady_now();
  s.asked.hops = 0;
  if (workload.has_steps()) return begin_step(ctx);
  s.command = draw(ctx);
  const Command& c = s.command;
  ctx.observe(Invoked{process(ctx, slot), c.function, c.key, c.value, c.expected});
  if (ctx.maybe("asks-two")) ask(ctx, slot, any_server(ctx, workload));
  ask(ctx, slot, first_choice(ctx, c.function));
  wait(ctx, slot, workload.retry_after);
}

std::uint32_t Client::first_choice(sim::Ctx& ctx, Function function) const {
  if (!directions) return leader.place;
  const std::optional<sim::NodeId> to = function == Function::read ? directions->reads : directions->updates;
  if (!to) return any_server(ctx, workload);
  const auto servers = ctx.members(workload.target);
  const auto at = std::find(servers.begin(), servers.end(), *to);
  return at == servers.end() ? leader.place : static_cast<std::uint32_t>(at - servers.begin());
}

Function Client::draw_function(sim::Rng& rng) const {
  if (rng.chance(workload.reads)) return Function::read;
  const auto [functions, count] = changes_of(workload);
  if (count == 0) return Function::read;
  return functions[count == 1 ? 0 : rng.below(count)];
}

Command Client::draw(sim::Ctx& ctx) {
  sim::Rng& rng = ctx.stream("workload");
  Command c;
  c.function = draw_function(rng);
  const std::uint32_t rank = workload.kind == WorkloadKind::kv ? choice.draw(rng) : 0;
  c.key = workload.key_offset + epoch * workload.keys + rank;
  if (c.function == Function::read || c.function == Function::erase) return c;
  const auto few = [&rng] { return std::to_string(rng.below(kFewValues)); };
  c.value = workload.unique_values ? ctx.name() + "." + std::to_string(++values) : few();
  if (c.function == Function::write && workload.kind == WorkloadKind::kv && ctx.maybe("writes-nothing")) c.value.clear();
  if (c.function == Function::cas) {
    c.expected = workload.unique_values ? last_seen(c.key) : few();
    if (c.expected.empty() && !ctx.maybe("creates-by-cas")) c.expected = "nothing";
  }
  if (workload.writes_per_key > 0 && ++writes >= std::uint64_t{workload.writes_per_key} * workload.keys) move_on();
  return c;
}

void Client::move_on() {
  writes = 0;
  ++epoch;
  seen.clear();
}

std::string& Client::last_seen(std::uint32_t key) {
  auto at = std::lower_bound(seen.begin(), seen.end(), key, [](const auto& s, std::uint32_t k) { return s.first < k; });
  if (at == seen.end() || at->first != key) at = seen.insert(at, {key, {}});
  return at->second;
}

void Client::ask(sim::Ctx& ctx, std::uint32_t slot, std::uint32_t server) {
  ClientSession& s = sessions[slot];
  const auto servers = ctx.members(workload.target);
  s.asked.place = server;
  ctx.send(servers[server % servers.size()],  // there may be fewer by now
           Request{{ctx.self(), slot}, s.sequence, s.command});
}

void Client::wait(sim::Ctx& ctx, std::uint32_t slot, sim::Duration at_most) {
  const sim::Time over = sessions[slot].began + workload.give_up_after;
  ctx.set_timer(Retry{slot}, std::clamp(over - ctx.steady_now(), sim::Duration{}, at_most));
}

void Client::on(sim::Ctx& ctx, const Retry& timer) {
  ClientSession& s = sessions[timer.slot];
  if (!s.busy) return;
  if (ctx.steady_now() >= s.began + workload.give_up_after) {
    finish(ctx, timer.slot, {process(ctx, timer.slot), Outcome::info, false, {}});
    return;
  }
  if (directions && step_names_server()) return ask_for_step(ctx);
  directions.reset();
  leader.silent(ctx, workload, s.began, s.asked);
  ask(ctx, timer.slot, leader.place);
  wait(ctx, timer.slot, workload.retry_after);
}

// The store must recognise it, after any delay. It has taken effect, or never may.
void Client::repeat_later(sim::Ctx& ctx, std::uint32_t slot) {
  ClientSession& s = sessions[slot];
  if (s.late || !ctx.maybe("repeats-late")) return;
  s.late = Request{{ctx.self(), slot}, s.sequence, s.command};
  ctx.set_timer(Repeat{slot}, ctx.jitter({}, ctx.choose("soon", 2) == 0 ? kSoon : kLatest));
}

void Client::on(sim::Ctx& ctx, const Repeat& timer) {
  ClientSession& s = sessions[timer.slot];
  if (!s.late) return;
  ctx.send(ctx.members(workload.target)[any_server(ctx, workload)], *std::move(s.late));
  s.late.reset();
}

// ---- replies --------------------------------------------------------------------------------------------------------

void Client::on(sim::Ctx& ctx, sim::NodeId from, const Reply& reply) {
  ClientSession& s = sessions[reply.slot];
  if (!s.busy || s.sequence != reply.sequence) return;  // the answer to a completed request
  if (reply.status == Status::not_leader) {
    refused(ctx, from, reply);
    return;
  }
  const auto servers = ctx.members(workload.target);
  leader.place = static_cast<std::uint32_t>(std::find(servers.begin(), servers.end(), from) - servers.begin()) %
                 static_cast<std::uint32_t>(servers.size());
  finish(ctx, reply.slot, {process(ctx, reply.slot), Outcome::ok, reply.found, reply.value});
}

void Client::on(sim::Ctx&, sim::NodeId, const Directions& news) {
  if (!step_names_server()) directions = news;
}

// It waits for only a part of the usual time, so that it does not overload servers that are busy with an election.
void Client::refused(sim::Ctx& ctx, sim::NodeId from, const Reply& reply) {
  using Then = clients::Leader::Then;
  const Then then = leader.refused(ctx.members(workload.target), from, reply.leader, sessions[reply.slot].asked);
  if (then != Then::ignore && step_names_server()) directions.reset();
  if (then == Then::ask) ask(ctx, reply.slot, leader.place);
  if (then != Then::ignore) wait(ctx, reply.slot, then == Then::ask ? workload.retry_after : workload.retry_after / 8);
}

void Client::finish(sim::Ctx& ctx, std::uint32_t slot, Returned returned) {
  ClientSession& s = sessions[slot];
  s.busy = false;
  if (workload.has_steps()) return finish_step(ctx, returned);
  repeat_later(ctx, slot);
  const bool writes_value = s.command.function == Function::write || s.command.function == Function::cas;
  if (returned.outcome == Outcome::info) {
    ++s.generation;
  } else if (workload.unique_values && workload.kind != WorkloadKind::reg) {
    if (s.command.function == Function::read) last_seen(s.command.key) = returned.value;
    if (writes_value && returned.found) last_seen(s.command.key) = s.command.value;
  }
  ctx.observe(std::move(returned));
  ended(ctx, slot);
}

// ---- steps: they all use session 0 ----------------------------------------------------------------------------------

void Client::step_grammar(const sim::check::Workload& w, const sim::Value&, sim::check::StepGrammar& out) {
  out.functions = sim::check::keyed_functions(w.kind);
}

void put_get_delete_steps(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out) {
  Client::step_grammar(workload, config, out);
  std::erase_if(out.functions, [](const sim::check::StepFunction& f) { return f.name == "cas" || f.name == "append"; });
}

void put_get_steps(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out) {
  put_get_delete_steps(workload, config, out);
  std::erase_if(out.functions, [](const sim::check::StepFunction& f) { return f.name == "delete"; });
}

bool Client::step_names_server() const { return workload.has_steps() && busy(0) && current_step(workload).to; }

void Client::begin_step(sim::Ctx& ctx) {
  const sim::check::ClientStep& step = current_step(workload);
  const Invoked invoked = keyed_operation(step, process(ctx, 0));
  sessions[0].command = {.function = invoked.function, .key = invoked.key, .value = invoked.value, .expected = invoked.expected};
  ctx.observe(invoked);
  ctx.observe(step_began(workload));
  if (step.to) directions = Directions{.updates = *step.to, .reads = step.to};
  ask_for_step(ctx);
}

// The step's server is asked even if it has left its system.
void Client::ask_for_step(sim::Ctx& ctx) {
  ClientSession& s = sessions[0];
  const auto servers = ctx.members(workload.target);
  s.asked.place = first_choice(ctx, s.command.function);
  const sim::NodeId server = current_step(workload).to.value_or(servers[s.asked.place % servers.size()]);
  ctx.send(server, Request{{ctx.self(), 0}, s.sequence, s.command});
  wait(ctx, 0, workload.retry_after);
}

void Client::finish_step(sim::Ctx& ctx, const Returned& returned) {
  if (returned.outcome == Outcome::info) ++sessions[0].generation;
  if (current_step(workload).to) directions.reset();
  ctx.cancel_timer(Retry{0});
  ctx.observe(returned);
  ctx.observe(step_ended(workload, returned.outcome, keyed_result(sessions[0].command.function, returned)));
  ended(ctx, 0);
}

}  // namespace protocols::kv
