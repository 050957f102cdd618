#include "protocols/services/service/spec.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/parts/resilience/breaker_log.hpp"
#include "protocols/services/service/breaker_claims.hpp"
#include "protocols/services/service/claims.hpp"
#include "protocols/services/service/client.hpp"
#include "protocols/services/service/key_claims.hpp"
#include "protocols/services/service/sketch.hpp"
#include "protocols/services/service/tail_claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::services {

namespace {

using sim::check::Spec;
using sim::check::when_started;
using sim::check::when_told;

/// A series over the seconds of the run, summed over all nodes. Empty if all values are 0.
template <std::uint64_t Traffic::*Field>
class EachSecond {
 public:
  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Traffic& t : cluster.told<Traffic>()) {
      const auto second = static_cast<std::size_t>(cluster.now().ns / 1'000'000'000);
      if (second >= sums_.size()) sums_.resize(second + 1);
      sums_[second] += t.*Field;
    }
  }
  sim::Value value() const {
    if (std::all_of(sums_.begin(), sums_.end(), [](std::uint64_t sum) { return sum == 0; })) return {};
    sim::Value::List out;
    for (const std::uint64_t sum : sums_) out.emplace_back(static_cast<std::int64_t>(sum));
    return sim::Value(std::move(out));
  }

 private:
  std::vector<std::uint64_t> sums_;
};

void add_settings(Spec<Node>& s) {
  s.config<Config, Mutant>({
      {"workers", "jobs at the same time; a worker is busy until its job is answered, with all its calls"},
      {"queue", "how many jobs may wait for a worker; a request that finds the queue full is refused (unavailable)"},
      {"queue_order", "the job that a free worker takes: the oldest (fifo) or the newest (lifo)"},
      {"service_time", "how long the work takes, without calls: the mean (for log-normal: the median)"},
      {"service_distribution", "how the time of the work varies"},
      {"sigma", "for log-normal: sigma of the underlying normal distribution"},
      {"slow_share", "share of jobs that take slow_time instead of service_time"},
      {"slow_time", "how long slow jobs take"},
      {"failures", "share of jobs that fail (status 500)"},
      {"refusals", "share of jobs that the business rules refuse (status 4xx)"},
      {"brownout_at", "when all work becomes slower by brownout_factor, without any fault; by the service's own clock"},
      {"brownout_for", "how long the work stays slow; 0s: it is never slow"},
      {"brownout_factor", "how many times longer the work takes then"},
      {"limiter", "the method that limits how many requests are let in"},
      {"limit_count", "requests that are let in during each limit_per"},
      {"limit_per", "the length of a window, or the time in which limit_count new tokens arrive"},
      {"limit_burst", "for token-bucket and gcra: requests that may pass at the same moment"},
      {"concurrency", "how to find out how many requests may be at the service at once; others are refused"},
      {"effects", "each successful job writes a record to the log \"effects\", and its answer is the receipt"},
      {"idempotency", "each request needs a key, and the work for each key is done once"},
      {"key_retention", "how long a key is remembered after its work is done"},
      {"calls", "the systems that each job calls, separated by commas; empty: none"},
      {"fan_out", "how many calls a job makes to each of these systems"},
      {"calls_in_turn", "make the calls one after another, until one fails; otherwise all at the same time"},
      {"timeout", "how long a call may take, for each attempt"},
      {"deadlines", "give each call only the time that is left for its job, and refuse jobs that come too late"},
      {"attempts", "how often a call is tried, including the first time; 1: no retries"},
      {"backoff", "how to wait before a retry; full, equal, decorrelated and randomized wait for a random time that may grow"},
      {"backoff_base", "the first wait before a retry"},
      {"backoff_cap", "the longest wait before a retry"},
      {"backoff_factor", "the factor by which the waits grow; at least 1"},
      {"budget", "limit retries by a budget"},
      {"budget_share", "retries that each request of the window allows"},
      {"budget_min_per_second", "retries per second that are always allowed, on average over the window"},
      {"budget_window", "the time over which the budget counts requests and retries"},
      {"breaker", "use a circuit breaker for each system that is called"},
      {"breaker_window", "what the breaker looks at: the last calls (count), or the calls of the last seconds (time)"},
      {"breaker_window_size", "the size of the window, in calls or in seconds"},
      {"breaker_minimum_calls", "calls that the window must hold before the breaker judges"},
      {"breaker_failure_rate", "share of failed calls at which the breaker opens"},
      {"breaker_slow_rate", "share of slow calls at which the breaker opens"},
      {"breaker_slow_call", "a call that takes longer than this is slow"},
      {"breaker_open_for", "how long the breaker stays open"},
      {"breaker_half_open_calls", "calls that a half-open breaker lets through, to test the other service"},
      {"breaker_half_open_for", "the longest time to stay half-open; 0s: until these calls have ended"},
      {"bulkhead", "how many calls may wait for one system at the same time; 0: any number"},
      {"throttle", "make fewer calls if many are refused (adaptive throttling, Google SRE book, ch. 21)"},
      {"hedge_after", "send a second copy of a call to another server after this time; the first good reply wins; 0s: never"},
      {"hedge_share", "hedges that each call of the last budget_window allows"},
      {"cancellation", "tell the server when a call is given up; it drops the job, and cancels its own calls"},
      {"endpoints",
       "kinds of requests, each with name, share, time, spread, failures, priority, calls, variant, after and failures_after; "
       "a call has to, endpoint, times, step, in_turn, fallback and wait"},
      {"shedding", "the request that a full queue refuses: the one that arrives (newest), or the least important one (priority)"},
      {"pick", "the server that gets a call: by the hash of the request's key, or the next one"},
      {"registry",
       "the system (service-registry) at which it registers and finds the servers it calls; empty: it knows all members"},
      {"heartbeat", "how often it renews its lease at the registry"},
      {"refresh", "how often it fetches the lists of servers from the registry"},
      {"memory_base", "bytes that the process uses when it is idle; above limits.memory it is killed"},
      {"memory_per_job", "further bytes for each job that is queued or worked on"},
  });
}

struct BreakerStates : resilience::BreakerLog {
  void operator()(const Cluster& cluster, sim::NodeId changed) {
    for (const Dependency& to : cluster.node(changed).dependencies) see(cluster.name(changed), to.name, to.breaker, cluster.now());
  }
};

void add_breaker_claims(Spec<Node>& s) {
  const sim::check::Occasion deeds = when_told<Deed>();
  s.always("open-means-no-calls", "while a breaker is open no call is sent, and it stays open for breaker_open_for",
           OpenMeansNoCalls{}, deeds);
  s.conformance("probes-bounded", "a half-open breaker lets through at most breaker_half_open_calls", ProbesBounded{}, deeds);
  s.always("permits-returned", "a call takes a place in its breaker, and gives it back exactly once", PermitsReturned{}, deeds);
  s.always("allowed-transitions", "a breaker goes from closed to open, to half-open, and then to open or closed",
           AllowedTransitions{}, deeds);
  s.conformance("window-exact", "the window of a breaker holds exactly the results since its last change of state", WindowExact{},
                deeds);
  s.conformance("judged-by-window", "a breaker opens and closes if its window holds enough calls and they say so, and only then",
                JudgedByWindow{}, deeds);
  s.conformance("refused-for-reason",
                "a call is refused only if its breaker is open or has no place for a test, or its bulkhead is full",
                RefusedForReason{}, deeds);
  s.sometimes("breaker-opened", "a breaker opens");
  s.sometimes("breaker-half-open", "an open breaker lets a call through to test the other service");
  s.sometimes("breaker-closed-again", "the test calls succeed, and the breaker closes");
  s.sometimes("breaker-reopened", "the test calls fail, and the breaker opens again");
  s.sometimes("call-refused-by-breaker", "an open breaker refuses a call");
  s.sometimes("late-result-ignored", "a call ends after its breaker has changed its state, and does not count");
  s.sometimes("probe-ignored", "a test call ends in a way that says nothing about the health of the other service");
}

void add_other_claims(Spec<Node>& s) {
  const sim::check::Occasion deeds = when_told<Deed>();
  const sim::check::Occasion writes = sim::check::after<sim::check::written>();
  s.conformance("no-work-after-deadline", "no worker begins a job after its deadline, or refuses one before it");
  s.conformance("deadlines-shrink", "the deadline of a call is not later than the deadline of its job");
  s.conformance("calls-time-out", "a call waits for its answer for at most \"timeout\"");
  s.always("calls-are-new", "a service that restarts gives its calls new numbers, so that no late answer belongs to them",
           CallsAreNew{}, deeds);
  s.always("calls-spread", "the calls to a system are spread over its members", CallsSpread{}, deeds);
  s.conformance("answers-understood", "a caller takes an answer as its status says: ok, refused by the business rules, or failed",
                answers_understood, deeds);
  s.conformance("bulkhead-holds", "at most \"bulkhead\" calls wait for one system at the same time");
  s.conformance("retries-within-budget", "there are no more retries than the budget allows", RetriesWithinBudget{}, deeds);
  s.conformance("only-failures-retried", "a call is repeated only after it failed, and at most as often as \"attempts\" allows",
                OnlyFailuresRetried{}, deeds);
  s.conformance("failures-retried", "a failed call is repeated if the attempts, the deadline and the budget allow it",
                FailuresRetried{}, deeds);
  s.conformance("retries-wait", "a retry waits for the time that \"backoff\" says", RetriesWait{}, deeds);
  s.always("ok-needs-calls", "a job is answered ok only if all its calls have succeeded", OkNeedsCalls{}, deeds);
  s.conformance("calls-in-turn", "with calls_in_turn, a job makes a call only after all calls before it have succeeded");
  s.conformance("throttle-holds", "with throttle, a service makes fewer calls to a system that accepts few of them, and only then",
                ThrottleHolds{}, deeds);
  s.conformance("work-lasts",
                "with a fixed service_time, no job is done in less time, and in a brownout it takes brownout_factor times as long",
                WorkLasts{}, deeds);
  s.conformance("jobs-in-order", "a free worker takes the oldest job or the newest, as queue_order says");
  s.conformance("jobs-bounded", "workers and queue take no more jobs than the settings and the limit of concurrency say");
  s.conformance("limiter-bound", "in any time t, at most burst + rate * t requests are let in; or at most the limit in each window",
                LimiterBound{}, deeds);
  s.conformance("sliding-bound", "a limiter with a sliding window lets no request in beyond its limit", SlidingBound{}, deeds);
  s.conformance("limited-for-reason", "the rate limiter refuses a request only if its limit is reached", LimitedForReason{}, deeds);
  s.always("key-refused-for-reason",
           "a key is refused only if a request with it is in progress, or if it belongs to another payload", KeyRefusedForReason{},
           deeds | writes);
  s.always("servers-share-work", "calls to another service are spread over all its servers", ServersShareWork{}, deeds);
  s.conformance("calls-carry-request", "a call to another service carries the client, the key and the payload of its request");
  s.always("one-effect-per-key",
           "the work for each key is done once, even if messages are lost or come twice, or the service crashes", OneEffectPerKey{},
           writes);
  s.always("replies-identical", "all successful answers for a key are the same", RepliesIdentical{}, deeds | when_started());
  s.always("replay-matches-request", "a successful answer belongs to the payload of its request", ReplayMatchesRequest{},
           deeds | when_started());
  s.always("answered-is-done", "a successful answer holds the receipt of the work for this request", AnsweredIsDone{},
           deeds | writes);
  s.always("receipts-last", "if a client has got a receipt, the work for it is there after every crash", ReceiptsLast{},
           when_started());
  s.sometimes("late-work-refused", "the deadline of a job passes while it waits for a worker");
  s.sometimes("queue-full", "a request finds the queue full");
  s.sometimes("over-limit", "a request is refused because too many are at the service");
  s.sometimes("bulkhead-full", "a call finds the bulkhead full");
  s.sometimes("retried", "a failed call is made again");
  s.sometimes("budget-spent", "a failed call is not made again, because the budget is spent");
  s.sometimes("limited", "a request is refused by the rate limiter");
  s.sometimes("throttled", "a call is not made because too many were refused lately");
  s.sometimes("key-replayed", "a repeated request gets the first answer again");
  s.sometimes("key-conflict", "a request comes while the work for its key is not finished");
  s.sometimes("key-mismatch", "a request uses a key that belongs to another payload");
  s.eventually(
      "goodput-recovers",
      "each server answers at least 80 % of its requests successfully and in time; refusals by rules or limiters do not count",
      GoodputRecovers{}, sim::check::patiently(5_s));
  s.eventually("half-open-ends", "no breaker stays half-open because calls that ended keep all its places", half_open_ends,
               sim::check::patiently(5_s));
}

void add_tail_claims(Spec<Node>& s) {
  const sim::check::Occasion told = when_told<Deed>();
  s.conformance("endpoints-exist", "a call names an endpoint that its server has");
  s.always("ok-needs-steps", "an endpoint answers ok only if all its calls without a fallback have succeeded", OkNeedsSteps{},
           told);
  s.always("first-good-reply-wins", "a hedged call fails only if both copies have failed", first_good_reply_wins, told);
  s.always("cancelled-by-own-caller", "only the caller of a request cancels it", cancelled_by_own_caller, told);
  s.always("sheds-least-important", "with shedding by priority, no request is shed while a less important one is queued",
           sheds_least_important, told);
  s.sometimes("hedged", "a call is sent to a second server");
  s.sometimes("hedge-won", "the second copy of a call is answered first");
  s.sometimes("hedge-budget-spent", "a slow call is not hedged, because the budget is spent");
  s.sometimes("cancelled", "a job is dropped because its caller waits no longer");
  s.sometimes("displaced", "a queued request makes room for a more important one");
  s.sometimes("fell-back", "a call with a fallback fails, and its request goes on");
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  using sim::check::FaultClass;
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.idempotency) tolerance.faults.remove({FaultClass::clock_jump});  // keys expire by the wall clock
  if (config.effects && !config.idempotency) tolerance.faults.remove({FaultClass::duplication});
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("service",
               "A service that calls other services, with a queue, workers and guards: retries, circuit breaker, rate limiter");
  s.tolerates(adjust_tolerance);
  add_settings(s);
  s.clients<Client>("calls", "sends requests with an idempotency key each, and repeats a request with the same key");
  add_breaker_claims(s);
  add_other_claims(s);
  add_tail_claims(s);
  s.mutants<Mutant>();
  s.observe("arrived", "requests that arrived, for each second", EachSecond<&Traffic::arrived>{});
  s.observe("goodput", "requests that were answered successfully and in time, for each second", EachSecond<&Traffic::good>{});
  s.observe("calls", "calls to other services, with retries, for each second", EachSecond<&Traffic::calls>{});
  s.observe("shed", "requests that the full queue has shed, by priority", ShedByPriority{});
  s.observe("extra-calls", "with hedging: retries and hedges, in percent of the first attempts", ExtraCalls{});
  s.observe("breakers", "when each circuit breaker opened, probed (half-open) and closed", BreakerStates{});
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::services
