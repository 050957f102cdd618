// Which calls a job makes, in which order, and whom it asks: endpoints and discovery.
#include <algorithm>
#include <cassert>
#include <utility>

#include "protocols/services/service/node.hpp"

namespace protocols::services {

// ---- endpoints ------------------------------------------------------------------------------------------------------

// The endpoint of a request, by its name or by chance. Empty: this service has no endpoints, or not this one.
std::optional<std::uint32_t> Node::endpoint_for(sim::Ctx& ctx, const std::string& name) const {
  const std::vector<Endpoint>& all = config.endpoints;
  const auto weight = [&](const Endpoint& e) -> std::uint64_t {
    if (name.empty()) return e.share.billionths;
    return e.name == name ? e.variant.billionths : 0;
  };
  std::uint64_t weights = 0;
  for (const Endpoint& e : all) weights += weight(e);
  if (weights == 0) {
    const auto named = std::find_if(all.begin(), all.end(), [&](const Endpoint& e) { return e.name == name; });
    if (named == all.end()) return std::nullopt;
    return static_cast<std::uint32_t>(named - all.begin());
  }
  std::uint64_t lot = ctx.choose("endpoint", weights);
  std::uint32_t drawn = 0;
  for (; lot >= weight(all[drawn]); ++drawn) lot -= weight(all[drawn]);
  return drawn;
}

std::uint32_t Node::dependency_named(const std::string& name) const {
  const auto at = std::find_if(dependencies.begin(), dependencies.end(), [&](const Dependency& d) { return d.name == name; });
  return static_cast<std::uint32_t>(at - dependencies.begin());
}

void Node::plan_calls(sim::Ctx& ctx, std::uint64_t id) {
  Job& job = jobs.at(id);
  for (const Downstream& line : lines_of(job)) {
    const bool one_more = ctx.stream("times").chance(sim::Ratio{line.times.billionths % sim::Ratio::kOne});
    job.left.push_back(static_cast<std::uint32_t>(line.times.billionths / sim::Ratio::kOne) + (one_more ? 1 : 0));
  }
  next_step(ctx, id);
}

// No call of the job is open: it begins the lowest step that has calls left, or it is over.
void Node::next_step(sim::Ctx& ctx, std::uint64_t id) {
  Job& job = jobs.at(id);
  const std::vector<Downstream>& lines = lines_of(job);
  std::optional<std::uint32_t> step;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (job.left[i] > 0) step = std::min(step.value_or(lines[i].step), lines[i].step);
  }
  if (job.status != Status::ok) return finish(ctx, id);
  if (!step) return calls_ended(ctx, id);
  job.open = 1;  // a call that a guard refuses ends at once, and must not end the step
  for (std::uint32_t i = 0; i < lines.size(); ++i) {
    if (lines[i].step != *step) continue;
    for (std::uint32_t n = lines[i].in_turn ? 1 : job.left[i]; n > 0 && job.left[i] > 0; --n) begin_line(ctx, id, i);
  }
  if (--job.open == 0) next_step(ctx, id);
}

void Node::calls_ended(sim::Ctx& ctx, std::uint64_t id) {
  Job& job = jobs.at(id);
  job.called = true;
  if (job.work_after == sim::Duration{}) return conclude(ctx, id);
  ctx.work(job.work_after);
  ctx.send_at_once(ctx.self(), Worked{id});
}

void Node::conclude(sim::Ctx& ctx, std::uint64_t id) {
  Job& job = jobs.at(id);
  const sim::Ratio failures = config.endpoints[job.endpoint].failures_after;
  if (failures > sim::Ratio{} && ctx.stream("luck-after").chance(failures)) job.status = Status::failed;
  finish(ctx, id);
}

void Node::begin_line(sim::Ctx& ctx, std::uint64_t id, std::uint32_t line) {
  Job& job = jobs.at(id);
  const Downstream& call = lines_of(job)[line];
  --job.left[line];
  const std::uint32_t dependency = dependency_named(call.to);
  if (call.wait) {
    ++job.open;
    return begin_call(ctx, id, dependency, line);
  }
  Dependency& d = dependencies[dependency];
  const auto members = servers_of(ctx, d);
  if (members.empty()) return ctx.mark("nobody-to-call");
  Request request = job.call.body;
  request.left = sim::Duration::longest();
  const sim::CallId number{calls.life, calls.next++};
  ctx.send(members[turn_of(d, request) % members.size()], sim::Call<Invoke>{number, {request, call.endpoint, job.priority}});
  ctx.tell(Traffic{.calls = 1});
  ctx.tell(sim::SpanEvent{.phase = Phase::sent, .job = job.span, .call = number, .name = call.endpoint, .peer = d.name});
}

void Node::line_ended(sim::Ctx& ctx, const Attempt& attempt, Status status) {
  Job& job = jobs.at(attempt.job);
  const std::vector<Downstream>& lines = lines_of(job);
  bool optional = lines[attempt.line].fallback;
  BUG(fallback_for_all) optional = std::any_of(lines.begin(), lines.end(), [](const Downstream& d) { return d.fallback; });
  if (optional && outcome_of(status) == Outcome::failure) {
    ctx.mark("fell-back");
    if (status == Status::unavailable) job.left[attempt.line] = 0;  // it refuses, so the repetitions are given up too
  } else if (job.status == Status::ok) {
    job.status = status;
  }
  if (job.status == Status::ok && lines[attempt.line].in_turn && job.left[attempt.line] > 0)
    begin_line(ctx, attempt.job, attempt.line);
  assert(job.open > 0);
  if (--job.open == 0) next_step(ctx, attempt.job);
}

// ---- discovery ------------------------------------------------------------------------------------------------------

// Until the registry has named an instance, a service knows the members, as from a configuration file.
std::span<const sim::NodeId> Node::servers_of(const sim::Ctx& ctx, const Dependency& d) {
  return d.listed.empty() ? ctx.members(d.name) : std::span<const sim::NodeId>(d.listed);
}

std::uint64_t Node::turn_of(Dependency& d, const Request& request) const {
  if (request.key.empty() || config.pick == Pick::round_robin) return d.next++;
  // With the name, because all keys that come to one server have the same hash, divided by the number of servers.
  return sim::mix(sim::digest_of_text(request.key), sim::digest_of_text(d.name));
}

void Node::on(sim::Ctx& ctx, const Renew&) {
  for (const sim::NodeId registry : ctx.members(config.registry)) ctx.send_at_once(registry, Heartbeat{ctx.group()});
  ctx.set_timer(Renew{}, config.heartbeat);
}

void Node::on(sim::Ctx& ctx, const Refresh&) {
  ctx.set_timer(Refresh{}, config.refresh);
  const auto registries = ctx.members(config.registry);
  if (registries.empty()) return;
  const sim::NodeId registry = registries[ctx.choose("registry", registries.size())];
  for (const Dependency& d : dependencies) ctx.send_at_once(registry, Lookup{d.name});
}

// A registry that has just restarted knows nobody. A stale list is better than that.
void Node::on(sim::Ctx&, sim::NodeId, const Listing& listing) {
  const std::uint32_t at = dependency_named(listing.system);
  if (at < dependencies.size() && !listing.instances.empty()) dependencies[at].listed = listing.instances;
}

}  // namespace protocols::services
