#include "protocols/platform/serverless/spec.hpp"

#include "protocols/platform/serverless/claims.hpp"
#include "protocols/platform/serverless/client.hpp"
#include "protocols/platform/serverless/measures.hpp"
#include "protocols/platform/serverless/sketch.hpp"

namespace protocols::serverless {

namespace {

using sim::check::Spec;

void add_settings(Spec<Node>& s) {
  s.config<Config, Mutant>({
      {"platform", "whose behaviour it has"},
      {"functions", "a line for each function: its name, then SETTING=VALUE for any setting from `route` on"},
      {"function_count", "without `functions`: there are this many, f1, f2 and so on. Recorded arrivals add those that they name"},
      {"triggers",
       "a line for each: queue=SYSTEM or broker=SYSTEM, and perhaps function=NAME, batch_size=10, topic=t0. On lambda, a queue has "
       "5 "
       "batches at once and adds 5 a second up to max_concurrency=1000; concurrency=N alone fixes their number"},
      {"account_concurrency", "lambda: the most requests at once, over all functions; a second may have ten times as many"},
      {"worker_timeout", "a worker that is silent for this long is lost, with its instances"},
      {"prices", "prices by the items of the bill; the others are examples"},
      {"route", "functions with the same route share its requests, as revisions or weighted aliases do; empty: its own name"},
      {"percent", "its share of the route's requests"},
      {"duration",
       "how long the handler takes, unless the arrival was recorded with its duration: the mean; log-normal: the median"},
      {"duration_distribution", "how durations vary"},
      {"sigma", "log-normal: the length of the tail"},
      {"cold_start", "the time to place an instance, fetch its code and start its runtime"},
      {"init",
       "the time of the function's own initialization; lambda bills it, and repeats it in the invocation if it exceeds 10s"},
      {"timeout",
       "the handler is ended after this time; 0s: 3s for lambda, 300s for knative, where it also limits the wait in the activator"},
      {"failures", "the share of invocations that end with an error"},
      {"init_failures", "the share of instances that crash at the end of their init"},
      {"memory", "of an instance, in MiB, for the bill; lambda: 128 to 10240"},
      {"retry_attempts", "how often an asynchronous event runs again after an error"},
      {"retry_delay", "the wait before the first retry; it doubles"},
      {"max_event_age", "an event that cannot run within this time becomes a dead letter"},
      {"keep_alive", "lambda: how long an idle instance stays"},
      {"reserved_concurrency",
       "lambda: this much of the account's concurrency is the function's own, and it gets no more; -1: none"},
      {"provisioned_concurrency", "lambda: instances that are started ahead, and stay"},
      {"scaling_rate", "lambda: the most new instances of a function in 10s"},
      {"millicores", "knative: what a pod requests, for the bill"},
      {"container_concurrency", "knative: the most requests that a pod runs at once; 0: any number"},
      {"metric", "knative: what the autoscaler follows"},
      {"target", "knative: the load that a pod can carry; 0: container_concurrency, or 100, or 200 rps"},
      {"target_utilization", "knative: the share of the target at which pods are kept"},
      {"target_burst_capacity", "knative: with less spare capacity, requests pass the activator; 0: only without pods; -1: always"},
      {"stable_window", "knative: the load is averaged over this time"},
      {"panic_window", "knative: the short window, as a share of the stable one"},
      {"panic_threshold", "knative: it panics if the short window asks for this multiple of the ready pods"},
      {"max_scale_up_rate", "knative: one decision multiplies the ready pods by at most this"},
      {"max_scale_down_rate", "knative: one decision divides them by at most this"},
      {"min_scale", "knative: the fewest pods"},
      {"max_scale", "knative: the most pods; 0: any number"},
      {"initial_scale", "knative: the pods at the start of the run"},
      {"activation_scale", "knative: the fewest pods while there is any load"},
      {"scale_down_delay", "knative: a smaller size must be wanted for this long"},
      {"enable_scale_to_zero", "knative: false keeps one pod"},
      {"scale_to_zero_grace_period", "knative: the last pod stays until the activator has been in the path for this long"},
      {"scale_to_zero_pod_retention_period", "knative: and for this long after the decision for zero"},
      {"route_delay", "knative: how late the ingress learns whether to use the activator"},
      {"overshoot_limit", "knative: the factor of the claim no-overshoot; 0: no limit"},
  });
}

void add_claims(Spec<Node>& s) {
  const sim::check::Occasion told = sim::check::when_told();
  s.always("concurrency-holds", "no instance runs more requests at once than its concurrency allows", concurrency_holds, told);
  s.always("no-request-lost", "between zero instances and one, every request finds a pod or the activator", NoRequestLost{}, told);
  s.always("events-run",
           "each event runs at least once: it is kept until it has succeeded, or has used up its attempts or its time", EventsRun{},
           told);
  s.eventually("events-are-tried", "no event waits beyond the time of its next attempt", events_are_tried,
               sim::check::patiently(2_s));
  s.always("panic-holds", "the autoscaler does not scale down in a panic", PanicHolds{}, told);
  s.always("pods-follow-load", "the autoscaler wants at least the pods for the smallest load of its window", PodsFollowLoad{},
           told);
  s.always("no-overshoot", "a function has at most overshoot_limit times the pods that the work of its busiest second needs",
           NoOvershoot{}, told);
  s.conformance("scale-is-bounded", "a function has no more pods than max_scale");
  s.conformance("topics-exist", "the topic of a trigger exists");
  s.watches_all();
  s.sometimes("cold-start", "a request waits for an instance to start");
  s.sometimes("throttled", "a request exceeds the reserved or the account's concurrency");
  s.sometimes("scaling-rate-reached", "a request is throttled because instances may not start faster");
  s.sometimes("request-rate-reached", "a request is throttled because its second has had ten for each unit of concurrency");
  s.sometimes("pollers-added", "a trigger takes more batches from its queue at once");
  s.sometimes("panic", "the autoscaler panics");
  s.sometimes("past-the-activator", "a request goes straight to a pod");
  s.sometimes("scaled-to-zero", "the last pod of a function stops");
  s.sometimes("init-failed", "an instance crashes in its init");
  s.sometimes("instances-lost", "a worker is lost with its instances");
  s.sometimes("adopted", "the front end takes over an instance that it did not know");
  s.sometimes("event-retried", "an event gets another attempt");
  s.sometimes("event-recovered", "an event comes back from the disk");
  s.sometimes("dead-letter", "an event is given up");
  s.sometimes("triggered", "a batch from a queue or a topic invokes a function");
}

std::string_view role_of(const Node& node) { return node.leads ? "front" : "worker"; }

template <Calls How>
sim::check::WorkloadInfo workload(const char* doc) {
  return {sim::enum_name(How), doc, sim::check::WorkloadKind::own,
          [](const sim::check::Workload& w) { return sim::NodeBox(Client(w, How)); }, sim::check::Replaying<Client>};
}

}  // namespace

sim::check::SystemInfo spec() {
  Spec<Node> s("serverless",
               "Functions on demand, as AWS Lambda or as Knative: cold starts, autoscaling, retries, triggers and cost");
  add_settings(s);
  add_claims(s);
  add_measures(s);
  s.mutants<Mutant>();
  s.role<&role_of>({"front", "worker"});
  s.sketch<&draw_state>();
  sim::check::SystemInfo info = s.info();
  info.workloads = {workload<Calls::invoke>("call a function and wait, without retries; keys and skew choose among the functions"),
                    workload<Calls::events>("send asynchronous events, and wait only until they are accepted"),
                    workload<Calls::load>("as invoke, but without a history, so that memory does not grow with the run")};
  return info;
}

}  // namespace protocols::serverless
