#include "protocols/messaging/broker/consumer_claims.hpp"
#include "protocols/messaging/broker/spec.hpp"
#include "sim/check/periodic.hpp"

namespace protocols::broker {

namespace {

std::string_view role_of(const Consumer& consumer) {
  if (consumer.step == Step::working) return "worker";
  if (consumer.in_transaction) return "writer";
  return consumer.positions.empty() ? "idle" : "member";
}

}  // namespace

sim::check::Spec<Consumer> consumer_spec() {
  sim::check::Spec<Consumer> s("consumer", "A member of a consumer group: turns records of one topic of a broker into another's");
  s.config<ConsumerConfig, ConsumerMutant>({
      {"brokers", "the system that has the topics (protocol broker)"},
      {"group", "the name of the consumer group"},
      {"reads", "the topic that it reads"},
      {"writes", "the topic that gets the results"},
      {"delivery",
       "when offsets are committed; at-least-once: after the results; at-most-once: before the work; auto-commit: at regular "
       "times; "
       "exactly-once: in one transaction with the results"},
      {"partition_assignment_strategy", "who reads which partition; cooperative-sticky does not stop the whole group"},
      {"static_membership",
       "a member that restarts within its session gets its partitions back; only the end of its session removes it"},
      {"auto_offset_reset", "where it begins if its group has committed no offset: at the newest record or at the first"},
      {"session_timeout", "a member that was silent for this time is removed from the group"},
      {"heartbeat_interval", "how often a member tells its coordinator that it lives"},
      {"max_poll_interval",
       "a member that does not ask for records for this time leaves the group, or is silent if it is static; a rebalance waits as "
       "long"},
      {"auto_commit_interval", "with auto-commit: how often offsets are committed"},
      {"transaction_timeout", "with exactly-once: a transaction that is open for this time is aborted"},
      {"request_timeout", "how long it waits for an answer before it asks again"},
      {"fetch_wait", "if there are no new records, it asks again after this time"},
      {"work", "how long it works on one record"},
  });
  s.role<&role_of>({"idle", "member", "worker", "writer"});
  s.always("no-effect-twice", "no record has two results", NoEffectTwice{});
  s.eventually("nothing-lost", "every record has a result, from where the group began to read", NothingLost{},
               sim::check::patiently(10_s));
  s.conformance(
      "heartbeats-in-time", "a member of a group sends heartbeats every heartbeat_interval",
      sim::check::Periodic<Consumer, Beats, &ConsumerConfig::heartbeat_interval>("sends heartbeats", "heartbeat_interval"),
      sim::check::when_told());
  s.conformance("commits-in-time", "with auto-commit, a member of a group commits its offsets every auto_commit_interval",
                sim::check::Periodic<Consumer, AutoCommits, &ConsumerConfig::auto_commit_interval>("commits its offsets",
                                                                                                   "auto_commit_interval"),
                sim::check::when_told());
  s.conformance("polls-patiently", "if there are no new records, a consumer waits for fetch_wait before it asks again",
                PollsPatiently{}, sim::check::when_told());
  s.watches_all();
  s.sometimes("poll-too-late", "a member works for longer than max_poll_interval, and leaves the group, or is silent");
  s.observe("work", "records that each member has done, for each 100 ms", Work{});
  s.observe("stopped-ms", "for how long members had lost their partitions and got no others yet, all together", Stopped{});
  s.measure("repeated", "records that have more than one result", repeated);
  s.measure("missing", "records without a result at the end", missing);
  s.mutants<ConsumerMutant>();
  return s;
}

}  // namespace protocols::broker
