#include "protocols/services/service/node.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace protocols::services {

resilience::BreakerConfig Config::breaker_config() const {
  resilience::BreakerConfig c;
  c.window = breaker_window;
  c.window_size = breaker_window_size;
  c.minimum_calls = breaker_minimum_calls;
  c.failure_rate = breaker_failure_rate;
  c.slow_rate = breaker_slow_rate;
  c.slow_call = breaker_slow_call;
  c.open_for = breaker_open_for;
  c.half_open_calls = breaker_half_open_calls;
  c.half_open_for = breaker_half_open_for;
  return c;
}

resilience::RetryConfig Config::retry_config() const { return {attempts, backoff, backoff_base, backoff_cap, backoff_factor}; }

resilience::BudgetConfig Config::budget_config() const { return {budget_window, budget_min_per_second, budget_share}; }

Node::Node(const Config& c, Mutant m) : limiter(c.limiter, c.quota(), m), concurrency(c.concurrency), config(c), mutant(m) {
  keys.retention = config.key_retention;
  keys.mutant = mutant;
  for (std::string& name : config.callees()) {
    Dependency d;
    d.name = std::move(name);
    d.breaker = resilience::CircuitBreaker(config.breaker_config(), mutant);
    d.budget = resilience::RetryBudget(config.budget_config(), mutant);
    d.hedges = resilience::RetryBudget({config.budget_window, 0, config.hedge_share});
    d.bulkhead = resilience::Bulkhead({config.bulkhead, {}});
    if (!config.breaker) d.breaker.force(BreakerState::disabled, {});
    dependencies.push_back(std::move(d));
  }
}

void Node::start(sim::Ctx& ctx) {
  if (!dependencies.empty()) {
    calls.life = ctx.saved<Lives>().count;
    UNLESS_BUG(calls_renumbered) ctx.save(Lives{calls.life + 1});
  }
  if (config.memory_base > 0) ctx.use_memory(config.memory_base);
  if (!config.registry.empty()) {
    on(ctx, Renew{});
    ctx.set_timer(Refresh{}, ctx.jitter(config.refresh / 2, config.refresh));
  }
  BUG(keys_in_memory) return;
  if (!config.idempotency) return;
  const Effects log = effects(ctx);
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
    const Effect& e = log.at(i);
    earlier.places.emplace_back(sim::digest_of(scoped(e.tenant, e.key)), i);
  }
  std::sort(earlier.places.begin(), earlier.places.end());
}

// Brings the newest effect of a key from an earlier life into the store.
void Node::recall(sim::Ctx& ctx, const resilience::ScopedKey& key) {
  if (earlier.places.empty() || key.key.empty()) return;
  earlier.latest = std::max(earlier.latest.value_or(ctx.now()), ctx.now());
  const std::uint64_t digest = sim::digest_of(key);
  auto at = std::partition_point(earlier.places.begin(), earlier.places.end(), [&](const auto& p) { return p.first <= digest; });
  while (at != earlier.places.begin() && (--at)->first == digest) {
    const Effects log = effects(ctx);
    const Effect& e = log.at(at->second);
    if (scoped(e.tenant, e.key) != key) continue;
    if (*earlier.latest - e.at <= config.key_retention) keys.complete(key, e.payload, e.receipt, e.at);
    return;
  }
}

// ---- requests -------------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Request>& call) { arrive(ctx, from, call, {}, 0); }

void Node::on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Invoke>& call) {
  arrive(ctx, from, {call.id, call.body.request}, call.body.endpoint, call.body.priority);
}

void Node::arrive(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Request>& call, const std::string& name,
                  std::uint32_t priority) {
  const std::optional<std::uint32_t> endpoint = endpoint_for(ctx, name);
  const bool found = endpoint || config.endpoints.empty();
  ctx.expect("endpoints-exist", found, [&] {
    return ctx.name() + (name.empty() ? " has no endpoint with a \"share\"" : " has no endpoint " + sim::to_json(name));
  });
  Job job;
  job.call = call;
  job.from = from;
  job.arrived = ctx.steady_now();
  if (call.body.left < sim::Duration::longest()) job.deadline = resilience::Deadline::after(ctx.steady_now(), call.body.left);
  job.span = ++spans;
  job.endpoint = endpoint.value_or(0);
  job.priority = std::max(priority, endpoint ? config.endpoints[*endpoint].priority : 0);
  ctx.tell(Traffic{.arrived = 1});
  ctx.tell(sim::SpanEvent{.phase = Phase::arrived,
                          .job = job.span,
                          .caller = from,
                          .call = call.id,
                          .name = endpoint ? config.endpoints[*endpoint].name : name,
                          .workers = config.workers});
  if (!found) return answer(ctx, job, job.deadline.at, Status::failed, {});
  if (let_in(ctx, job)) enqueue(ctx, std::move(job));
}

void Node::enqueue(sim::Ctx& ctx, Job job) {
  job.under_way = static_cast<std::uint32_t>(jobs.size() + queue.size() + 1);
  const bool fits = !concurrency.size() || job.under_way <= *concurrency.size();
  bool over = !fits;
  BUG(concurrency_ignored) over = false;
  bool full = jobs.size() >= config.workers && queue.size() >= config.queue;
  BUG(queue_never_full) full = false;
  if (full && !over && config.shedding == Shedding::priority) full = !displace(ctx, job.priority);
  if (over || full) {
    ctx.mark(over ? "over-limit" : "queue-full");
    return refuse(ctx, job, Status::unavailable);
  }
  queue.emplace(next_job++, std::move(job));
  pump(ctx);
  ctx.expect("jobs-bounded", fits && jobs.size() <= config.workers && queue.size() <= config.queue);
}

// Makes room in the full queue: it sheds the newest of the least important requests, unless the arriving one is no more important.
bool Node::displace(sim::Ctx& ctx, std::uint32_t priority) {
  const auto by_priority = [](const auto& a, const auto& b) { return a.second.priority < b.second.priority; };
  auto least = std::max_element(queue.rbegin(), queue.rend(), by_priority);
  BUG(sheds_last_in_line) least = queue.rbegin();
  const bool room = least != queue.rend() && least->second.priority > priority;
  ctx.tell(Deed{.did = Did::shed, .at = ctx.steady_now(), .priority = room ? least->second.priority : priority});
  if (!room) return false;
  ctx.mark("displaced");
  refuse(ctx, least->second, Status::unavailable);
  queue.erase(std::prev(least.base()));
  return true;
}

bool Node::let_in(sim::Ctx& ctx, const Job& job) {
  const Request& request = job.call.body;
  const auto no = [&](Status status) {
    ctx.tell(Deed{
        .did = Did::turned_away, .at = ctx.steady_now(), .key = name_of(request), .payload = request.payload, .status = status});
    answer(ctx, job, ctx.steady_now(), status, {});
    return false;
  };
  if (!limiter.admits(ctx.steady_now())) {
    ctx.mark("limited");
    return no(Status::limited);
  }
  ctx.tell(Deed{.did = Did::admitted, .at = ctx.steady_now(), .key = request.key});
  if (!config.idempotency) return true;
  recall(ctx, scoped(request));
  switch (keys.begin(scoped(request), request.payload, ctx.now())) {
    case resilience::Verdict::proceed: return true;
    case resilience::Verdict::missing: return no(Status::missing_key);
    case resilience::Verdict::conflict: ctx.mark("key-conflict"); return no(Status::conflict);
    case resilience::Verdict::mismatch: ctx.mark("key-mismatch"); return no(Status::mismatch);
    case resilience::Verdict::replay: break;
  }
  ctx.mark("key-replayed");
  answer(ctx, job, ctx.steady_now() + request.left, Status::ok, *keys.find(scoped(request)));
  return false;
}

// Gives queued jobs to idle workers.
void Node::pump(sim::Ctx& ctx) {
  while (jobs.size() < config.workers && !queue.empty()) {
    const bool fifo = config.queue_order == QueueOrder::fifo;
    auto next = fifo ? queue.begin() : std::prev(queue.end());
    BUG(always_newest) next = std::prev(queue.end());
    const std::uint64_t id = next->first;
    Job job = std::move(next->second);
    queue.erase(next);
    ctx.expect("jobs-in-order", queue.empty() || (fifo ? id < queue.begin()->first : id > queue.rbegin()->first));
    begin(ctx, id, std::move(job));
  }
  if (config.memory_per_job > 0) ctx.use_memory(config.memory_base + config.memory_per_job * (jobs.size() + queue.size()));
}

void Node::begin(sim::Ctx& ctx, std::uint64_t id, Job job) {
  bool late = config.deadlines && job.deadline.passed(ctx.steady_now());
  BUG(works_past_deadline) late = false;
  ctx.expect("no-work-after-deadline", late == (config.deadlines && ctx.steady_now() >= job.deadline.at));
  if (late) {
    ctx.mark("late-work-refused");
    learn(ctx, job, Status::late);
    refuse(ctx, job, Status::late);
    return;
  }
  sim::Duration takes = work_time(ctx, job);
  ctx.tell(Deed{.did = Did::started, .at = ctx.steady_now(), .job = id, .until = ctx.steady_now() + takes});
  ctx.tell(sim::SpanEvent{.phase = Phase::started, .job = job.span});
  if (!config.endpoints.empty()) job.work_after = share_of(takes, config.endpoints[job.endpoint].after);
  takes = takes - job.work_after;
  jobs.emplace(id, std::move(job));
  if (takes > sim::Duration{}) {
    ctx.work(takes);
    ctx.send_at_once(ctx.self(), Worked{id});
  } else {
    worked(ctx, id);
  }
}

sim::Duration Node::work_time(sim::Ctx& ctx, const Job& job) const {
  sim::Rng& rng = ctx.stream("service");
  const Endpoint* endpoint = config.endpoints.empty() ? nullptr : &config.endpoints[job.endpoint];
  sim::Duration takes = endpoint == nullptr || endpoint->time == Endpoint::kOfService ? config.service_time : endpoint->time;
  if (config.slow_share > sim::Ratio{} && rng.chance(config.slow_share)) {
    takes = config.slow_time;
  } else if (endpoint != nullptr && !endpoint->spread.empty()) {
    takes = spread_time(rng, takes, endpoint->spread);
  } else if (config.service_distribution == ServiceTime::exponential) {
    takes = sim::exponential(rng, takes);
  } else if (config.service_distribution == ServiceTime::log_normal) {
    takes = sim::log_normal(rng, takes, config.sigma);
  }
  BUG(brownout_ignored) return takes;
  const sim::Time from = sim::Time{} + config.brownout_at;
  const bool browned = ctx.steady_now() >= from && ctx.steady_now() < from + config.brownout_for;
  return browned ? takes * config.brownout_factor : takes;
}

void Node::on(sim::Ctx& ctx, const Worked& timer) {
  if (!jobs.contains(timer.job)) return;  // it was cancelled
  worked(ctx, timer.job);
  pump(ctx);
}

// A worker has finished its own part: the job fails, needs calls, or is done.
void Node::worked(sim::Ctx& ctx, std::uint64_t id) {
  Job& job = jobs.at(id);
  if (job.called) return conclude(ctx, id);
  sim::Rng& luck = ctx.stream("luck");
  if (luck.chance(config.failures) || (!config.endpoints.empty() && luck.chance(config.endpoints[job.endpoint].failures))) {
    job.status = Status::failed;
  } else if (luck.chance(config.refusals)) {
    job.status = Status::rejected;
  }
  if (job.status != Status::ok || dependencies.empty()) {
    finish(ctx, id);
    return;
  }
  if (!config.endpoints.empty()) return plan_calls(ctx, id);
  const std::uint32_t at_once = config.calls_in_turn ? 1 : calls_of_a_job();
  job.open = at_once;
  for (std::uint32_t i = 0; i < at_once; ++i) begin_next_call(ctx, id);  // the last one may end the job
}

// The next call that a job without an endpoint needs.
void Node::begin_next_call(sim::Ctx& ctx, std::uint64_t id) {
  begin_call(ctx, id, jobs.at(id).begun % static_cast<std::uint32_t>(dependencies.size()), 0);
}

void Node::begin_call(sim::Ctx& ctx, std::uint64_t id, std::uint32_t dependency, std::uint32_t line) {
  Attempt first;
  first.job = id;
  first.call = jobs.at(id).begun++;
  first.dependency = dependency;
  first.line = line;
  if (config.hedge_after > sim::Duration{}) dependencies[dependency].hedges.request(ctx.steady_now());
  if (config.budget) dependencies[first.dependency].budget.request(ctx.steady_now());
  ctx.tell(Deed{.did = Did::requested, .at = ctx.steady_now(), .job = id, .dependency = dependency, .line = line});
  call(ctx, first);
}

// The job is over: its effect happens, its caller gets the answer, its worker is free.
void Node::finish(sim::Ctx& ctx, std::uint64_t id) {
  const Job job = std::move(jobs.at(id));
  jobs.erase(id);
  ctx.tell(Deed{.did = Did::ended, .at = ctx.steady_now(), .job = id, .status = job.status, .endpoint = job.endpoint});
  learn(ctx, job, job.status);
  if (job.status != Status::ok) {
    refuse(ctx, job, job.status);
    return;
  }
  std::string receipt;
  if (config.effects) {
    const Request& request = job.call.body;
    Effects log = effects(ctx);
    receipt = "receipt " + std::to_string(log.last() + 1);
    log.append({request.tenant, request.key, request.payload, receipt, ctx.now()});
    if (config.idempotency) keys.complete(scoped(request), request.payload, receipt, ctx.now());
  }
  answer(ctx, job, job.deadline.at, Status::ok, std::move(receipt));
}

// The end of a request tells the limit of concurrency whether there is room for more.
void Node::learn(sim::Ctx& ctx, const Job& job, Status status) {
  if (!concurrency.size()) return;
  const bool dropped = status == Status::late || status == Status::unavailable;
  const sim::Time now = ctx.steady_now();
  concurrency.ended(now, {.took = now - job.arrived, .under_way = job.under_way, .dropped = dropped}, ctx.stream("concurrency"));
}

// Answers a request that had no effect. Its key is free again.
void Node::refuse(sim::Ctx& ctx, const Job& job, Status status) {
  if (config.idempotency) {
    UNLESS_BUG(key_kept) keys.give_back(scoped(job.call.body));
  }
  answer(ctx, job, job.deadline.at, status, {});
}

void Node::answer(sim::Ctx& ctx, const Job& job, sim::Time deadline, Status status, std::string body) {
  const Request& request = job.call.body;
  ctx.tell(span_end(Phase::served, status, job.span, {}));
  ctx.tell(status == Status::ok && ctx.steady_now() <= deadline ? Traffic{.good = 1} : Traffic{.other = 1});
  if (status == Status::ok && config.effects) {
    ctx.tell(Deed{.did = Did::answered, .at = ctx.now(), .key = name_of(request), .payload = request.payload, .receipt = body});
    UNLESS_BUG(told_before_saved)
      return sim::answer(ctx, job.from, job.call, {status, std::move(body)});  // sent when the effect is durable
  }
  sim::answer_at_once(ctx, job.from, job.call, {status, std::move(body)});
}

}  // namespace protocols::services
