// A service: it takes requests, works on them with a pool of workers behind a bounded queue, calls its dependencies, and answers.
// Services of one scenario that name each other in `calls` form a chain or a graph. A service that only calls is a gateway.
//
// The idea. A system of services fails in the calls between them. A dependency that is slow, not dead, occupies its callers'
// workers. Callers that retry multiply the load at the worst time. Queues fill with work for which nobody waits any more. The
// system stays down though its trigger is gone (Bronson et al., "Metastable Failures in Distributed Systems", HotOS 2021). Guards
// help. Each is small, has its own place, and is a plain value of protocols/parts/resilience:
//
//   a request comes in    rate limiter -> idempotency key -> limit of concurrency -> queue -> deadline -> a worker
//   a call goes out       deadline -> throttle -> breaker -> bulkhead -> the wire, with a timeout
//   a call fails          attempts left? -> deadline -> retry budget -> backoff -> a call
//
// A worker is busy until its job is answered, calls included (one thread per request, as in most servers). Its own work comes
// first, then its calls, all at once or in turn. A call that the caller's own guards refuse was never sent. So it counts neither
// for the breaker nor as a retry. Refusals by business rules are answers, and show that the dependency is healthy.
//
// Why effects happen once. See protocols/parts/resilience/idempotency.hpp. The key is taken before the work, and given back if
// the work had no effect. Otherwise it is recorded with the effect in one log record. The answer leaves when that record is
// durable.
//
// Endpoints and discovery are in steps.cpp, hedged requests and cancellation in hedges.cpp.
//
// Deliberately left out: balancing beyond round robin and the hash of a key, a store of keys that several servers share, streaming.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/resilience/deadline.hpp"
#include "protocols/parts/resilience/idempotency.hpp"
#include "protocols/parts/resilience/throttle.hpp"
#include "protocols/services/service/config.hpp"
#include "protocols/services/service/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::services {

using resilience::BreakerState;
using resilience::Outcome;

/// A request that is queued or worked on.
struct Job {
  sim::Call<Request> call;
  sim::NodeId from{};
  resilience::Deadline deadline;
  sim::Time arrived{};
  std::uint32_t under_way = 0;  ///< requests at the service then, this one included
  std::uint32_t open = 0;       ///< calls that have not ended
  std::uint32_t begun = 0;      ///< calls that were begun
  Status status = Status::ok;   ///< the first status that was not ok
  std::uint64_t span = 0;
  std::uint32_t endpoint = 0;  ///< if the service has endpoints
  std::uint32_t priority = 0;
  std::vector<std::uint32_t> left;  ///< for each line of its endpoint's `calls`: how many calls are still to begin
  sim::Duration work_after{};       ///< its own work that follows its calls
  bool called = false;              ///< its calls are over
  SIM_DESCRIBE(Job, call, from, deadline, arrived, under_way, open, begun, status, span, endpoint, priority, left, work_after,
               called)
};

/// One attempt at a call: on the wire, or waiting for its retry.
struct Attempt {
  std::uint64_t job = 0;
  std::uint32_t call = 0;  ///< its index among the job's calls
  std::uint32_t dependency = 0;
  std::uint32_t number = 0;  ///< from 0
  sim::Duration waited{};    ///< the wait before this one
  resilience::Permit permit;
  sim::Time sent{};
  sim::Time until{};                 ///< its timeout
  std::uint32_t line = 0;            ///< in its endpoint's `calls`
  std::optional<sim::CallId> hedge;  ///< its second copy
  SIM_DESCRIBE(Attempt, job, call, dependency, number, waited, permit, sent, until, line, hedge)
};

/// A system that this service calls, and the guards of those calls.
struct Dependency {
  std::string name;
  resilience::CircuitBreaker breaker;
  resilience::RetryBudget budget;
  resilience::Bulkhead bulkhead;
  resilience::AdaptiveThrottle throttle;
  std::uint32_t next = 0;  ///< index of the next member to call
  resilience::RetryBudget hedges;
  std::vector<sim::NodeId> listed;  ///< its instances, as the registry last named them
  SIM_DESCRIBE(Dependency, name, breaker, budget, bulkhead, throttle, next, hedges, listed)
};

/// An action that a service reports to observers (ctx.tell).
enum class Did : std::uint8_t {
  admitted,     ///< a request passed the limiter; `key` is its key without the tenant
  started,      ///< a worker began a job; on a free core of the usual speed, its work lasts `until` then
  requested,    ///< a call is needed; retries do not count
  retried,      ///< a retry was granted; it is made at `until`
  called,       ///< an attempt went out
  refused,      ///< the breaker or the bulkhead refused a call: nothing went out
  throttled,    ///< the throttle refused a call: nothing went out
  settled,      ///< an attempt ended; `until` is its job's deadline
  answered,     ///< answered ok, with a receipt
  ended,        ///< a job was answered; `status` is the answer
  turned_away,  ///< the limiter or the store of keys refused a request; `status` says why
  abandoned,    ///< one copy of a hedged attempt is given up, because the other one has ended
  cancelled,    ///< a job is dropped after a Cancel; `to` is its caller
  shed,         ///< with shedding by priority: the full queue has refused or dropped a request
};
SIM_DESCRIBE_ENUM(Did, admitted, started, requested, retried, called, refused, throttled, settled, answered, ended, turned_away,
                  abandoned, cancelled, shed)

/// The visible state of a breaker.
struct Sight {
  BreakerState state{};
  std::uint64_t generation = 0;
  std::uint32_t out = 0;
  std::uint32_t probes = 0;
  resilience::Tally window;
  SIM_DESCRIBE(Sight, state, generation, out, probes, window)
};

struct Deed {
  Did did{};
  sim::Time at{};          ///< by the service's own clock, as if nobody had set it; answered: as it is
  std::uint64_t job = 0;   ///< started, retried, called, settled, ended
  std::uint32_t call = 0;  ///< retried, called, settled: its index among the job's calls
  std::uint32_t dependency = 0;
  sim::Time until = sim::Time::max();
  std::uint64_t permit = 0;  ///< called, settled: the generation of its permit
  Outcome outcome{};         ///< settled
  bool slow = false;         ///< settled
  Sight before{};            ///< called, refused, settled: the breaker
  Sight after{};
  std::string key{};           ///< answered, turned away, called
  std::uint64_t payload = 0;   ///< answered, turned away
  std::string receipt{};       ///< answered
  Status status{};             ///< settled, ended, turned away
  sim::NodeId to{};            ///< called
  std::uint32_t line = 0;      ///< requested, settled
  std::uint32_t endpoint = 0;  ///< ended
  std::uint32_t priority = 0;  ///< shed
  SIM_DESCRIBE(Deed, did, at, job, call, dependency, until, permit, outcome, slow, before, after, key, payload, receipt, status, to,
               line, endpoint, priority)
};

/// A service's message to observers about its traffic, in numbers. Observers add them up.
struct Traffic {
  std::uint64_t arrived = 0;
  std::uint64_t good = 0;   ///< answered ok while the caller was waiting
  std::uint64_t other = 0;  ///< answered with another status, or too late
  std::uint64_t calls = 0;  ///< attempts that went out
  SIM_DESCRIBE(Traffic, arrived, good, other, calls)

  Traffic& operator+=(const Traffic& t) {
    arrived += t.arrived;
    good += t.good;
    other += t.other;
    calls += t.calls;
    return *this;
  }
};

/// The keys of earlier lives. They stay in the log until a request needs them, so a restart builds only this index.
struct EarlierKeys {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> places;  ///< sorted: the digest of a key, and the place of its effect
  std::optional<sim::Time> latest;  ///< of all requests. A key that had expired then stays so, also if the clock is set back
  SIM_DESCRIBE(EarlierKeys, places, latest)
};

struct Node {
  explicit Node(const Config& config, Mutant mutant = Mutant::none);

  std::map<std::uint64_t, Job> queue;  ///< by arrival
  std::map<std::uint64_t, Job> jobs;   ///< those with a worker
  sim::Calls calls;
  std::map<sim::CallId, Attempt> out;         ///< on the wire: the open calls
  std::map<sim::CallId, Attempt> resting;     ///< before a retry
  std::map<sim::CallId, sim::CallId> hedges;  ///< the attempt of each open hedge
  std::vector<Dependency> dependencies;
  resilience::RateLimiter limiter;
  resilience::ConcurrencyLimit concurrency;
  resilience::IdempotencyStore keys;
  EarlierKeys earlier;
  std::uint64_t next_job = 0;
  std::uint64_t spans = 0;
  bool numbered = false;  ///< an answer has come in this life, so the number of this life is on the disk

  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Node, queue, jobs, calls, out, resting, hedges, dependencies, limiter, concurrency, keys, earlier, next_job, spans,
               numbered, config, mutant)

  using Inbox = sim::Accepts<sim::Call<Request>, sim::Answer, Worked, sim::Wake, Again, sim::Call<Invoke>, Hedge, Cancel, Renew,
                             Refresh, Listing>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Request>& call);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Invoke>& call);
  void on(sim::Ctx& ctx, const Worked& timer);

  // calls.cpp
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const sim::Wake& timer);
  void on(sim::Ctx& ctx, const Again& timer);

  // hedges.cpp
  void on(sim::Ctx& ctx, const Hedge& timer);
  void on(sim::Ctx& ctx, sim::NodeId from, const Cancel& cancel);

  // steps.cpp
  void on(sim::Ctx& ctx, const Renew&);
  void on(sim::Ctx& ctx, const Refresh&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Listing& listing);

  static constexpr std::string_view kEffects = "effects";
  using Effects = sim::DurableLog<Effect>;
  static Effects effects(sim::Ctx& ctx) { return ctx.log<Effect>(kEffects); }
  resilience::ScopedKey scoped(sim::NodeId tenant, const std::string& key) const {
    BUG(key_without_tenant) return {0, 0, key};
    return {sim::index(tenant), 0, key};
  }
  resilience::ScopedKey scoped(const Request& r) const { return scoped(r.tenant, r.key); }

 private:
  static Sight look(const Dependency& d);

  // Requests.
  void arrive(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Request>& call, const std::string& name, std::uint32_t priority);
  bool let_in(sim::Ctx& ctx, const Job& job);
  void enqueue(sim::Ctx& ctx, Job job);
  bool displace(sim::Ctx& ctx, std::uint32_t priority);
  void recall(sim::Ctx& ctx, const resilience::ScopedKey& key);
  void pump(sim::Ctx& ctx);
  void begin(sim::Ctx& ctx, std::uint64_t id, Job job);
  void worked(sim::Ctx& ctx, std::uint64_t id);
  std::uint32_t calls_of_a_job() const {
    BUG(fan_out_ignored) return static_cast<std::uint32_t>(dependencies.size());
    return static_cast<std::uint32_t>(dependencies.size()) * config.fan_out;
  }
  void begin_call(sim::Ctx& ctx, std::uint64_t id, std::uint32_t dependency, std::uint32_t line);
  void begin_next_call(sim::Ctx& ctx, std::uint64_t id);
  void finish(sim::Ctx& ctx, std::uint64_t id);
  void refuse(sim::Ctx& ctx, const Job& job, Status status);
  void learn(sim::Ctx& ctx, const Job& job, Status status);
  void answer(sim::Ctx& ctx, const Job& job, sim::Time deadline, Status status, std::string body);
  sim::Duration work_time(sim::Ctx& ctx, const Job& job) const;

  // Calls.
  void call(sim::Ctx& ctx, Attempt attempt);
  void send(sim::Ctx& ctx, Attempt attempt, const Sight& before);
  sim::CallId ask(sim::Ctx& ctx, sim::NodeId to, const Attempt& attempt, const Request& request);
  void settle(sim::Ctx& ctx, sim::CallId id, Status status);
  void ended(sim::Ctx& ctx, const Attempt& attempt, Status status);
  static Outcome outcome_of(Status status);

  // Hedges and cancellation.
  void heard(sim::Ctx& ctx, sim::CallId copy, Status status);
  void abandon(sim::Ctx& ctx, sim::CallId copy, bool cancels);
  void stop(sim::Ctx& ctx, std::uint64_t id);

  // Endpoints and discovery.
  std::optional<std::uint32_t> endpoint_for(sim::Ctx& ctx, const std::string& name) const;
  const std::vector<Downstream>& lines_of(const Job& job) const { return config.endpoints[job.endpoint].calls; }
  std::uint32_t dependency_named(const std::string& name) const;
  void plan_calls(sim::Ctx& ctx, std::uint64_t id);
  void next_step(sim::Ctx& ctx, std::uint64_t id);
  void calls_ended(sim::Ctx& ctx, std::uint64_t id);
  void conclude(sim::Ctx& ctx, std::uint64_t id);
  void begin_line(sim::Ctx& ctx, std::uint64_t id, std::uint32_t line);
  void line_ended(sim::Ctx& ctx, const Attempt& attempt, Status status);
  static std::span<const sim::NodeId> servers_of(const sim::Ctx& ctx, const Dependency& d);
  std::uint64_t turn_of(Dependency& d, const Request& request) const;
};

}  // namespace protocols::services
