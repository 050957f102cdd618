#include "protocols/messaging/queue/spec.hpp"

#include "protocols/messaging/queue/claims.hpp"
#include "protocols/messaging/queue/consumer_claims.hpp"
#include "protocols/messaging/queue/measures.hpp"
#include "protocols/messaging/queue/producer.hpp"
#include "protocols/messaging/queue/sketch.hpp"
#include "protocols/parts/log/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::queue {

namespace {

using sim::check::at_nodes;
using sim::check::Spec;
using sim::check::when_told;

std::string_view role_of(const Node& node) { return node.log.leads ? "leader" : "follower"; }
std::uint64_t epoch_of(const Node& node) { return node.log.epoch; }
std::string_view role_of_consumer(const Consumer& consumer) {
  return consumer.phase == Phase::working ? "working" : consumer.phase == Phase::deleting ? "deleting" : "waiting";
}

void add_claims(Spec<Node>& s) {
  s.conformance("long-polls-end-well", "a long poll gets no error if too many messages are in flight");
  s.always("servers-agree", "the same happens to each message at every server, in the same order", ServersAgree{},
           when_told<News>());
  s.always("names-leader", "a server that does not lead sends clients to the leader, as far as it knows one",
           log::names_leader<Node, Answer>, when_told<Answer>());
  s.always("one-fate", "each message is delayed, visible, leased, deleted, dead-lettered or expired, and the sum is what was sent",
           OneFate{}, when_told<News>());
  s.always("leases-last",
           "nobody receives a message while the visibility timeout of another consumer runs, and no consumer is told a longer one",
           LeasesLast{}, at_nodes<Node>() | when_told<Got>());
  s.conformance("receives-bounded", "no message is received more than max_receive_count times", ReceivesBounded{},
                when_told<News>());
  s.always("owner-deletes", "a message is deleted only if the consumer that received it last asks for it", OwnerDeletes{},
           when_told<News, Deleting>());
  s.always("confirmed-is-kept", "a message that a producer was told about is in the queue, with the same content",
           ConfirmedIsKept{}, when_told<News, Confirmed>());
  s.always("groups-in-order", "FIFO: a group's messages are received in order, by one consumer at a time", GroupsInOrder{},
           when_told<News>());
  s.always("no-duplicates", "FIFO: a message that is sent again within the deduplication interval is stored once", NoDuplicates{},
           when_told<News>());
  s.always("nobody-waits-in-vain",
           "no consumer waits at the leader while there is a message for it, or at a server that no longer leads",
           NobodyWaitsInVain{}, at_nodes<Node>());
  s.always("one-request-waits", "a request that its consumer has given up gets no message", one_request_waits, at_nodes<Node>());
  s.conformance("long-polls-last", "a consumer is told that there is no message only when it has waited as long as it wants to",
                LongPollsLast{}, at_nodes<Consumer>());
  s.conformance("on-time", "delays, visibility timeouts and retention periods end on time, also if nothing else happens", OnTime{});
  s.always("consumers-told-true", "a consumer is told the content, the age and the number of receives of a message as they are",
           ConsumersToldTrue{}, when_told<News, Got>());
  s.conformance("limits-hold", "a consumer gets no more messages than it wants, and no more than max_in_flight are in flight");
  s.always("owner-extends", "only the consumer that received a message last changes its visibility timeout, to what it asked for",
           OwnerExtends{}, when_told<News, Changing>());
  s.always("each-is-changed",
           "each message of a request gets its new visibility timeout, also if its consumer has lost another one", EachIsChanged{},
           when_told<News>());
  s.always("removed-is-gone", "a message whose consumer was told that it is deleted is no longer in the queue", RemovedIsGone{},
           when_told<News, Removed, NotRemoved>());
  s.eventually("everybody-catches-up", "every server that can reach the leader has all messages that others had",
               EverybodyCatchesUp{}, sim::check::patiently(5_s));
  s.watches_all();
  s.sometimes("timed-out", "the visibility timeout ends before the consumer deletes the message");
  s.sometimes("old-receipt", "a consumer wants to delete a message that it has no longer");
  s.sometimes("released", "a consumer makes a message visible again, because its work failed");
  s.sometimes("extended", "a consumer extends its visibility timeout");
  s.sometimes("delayed", "a message becomes visible some time after it was sent");
  s.sometimes("dead-lettered", "a message was received too often, and becomes a dead letter");
  s.sometimes("redriven", "a dead letter goes back to the queue");
  s.sometimes("expired", "a message is older than the retention period");
  s.sometimes("duplicate-recognised", "a producer sends a message twice, and the queue stores it once");
  s.sometimes("long-poll-served", "a consumer that waits at the leader gets a message");
  s.sometimes("limit-reached", "a consumer gets nothing, because too many messages are in flight");
}

// All its state is in the replicated log, which repairs itself.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t nodes, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.add({sim::check::FaultClass::disk_damage});
  tolerance.needs_only_majority(nodes);
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("queue", "A work queue with leases, dead letters and FIFO groups, as Amazon SQS, kept by a replicated log");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"fifo", "a FIFO queue: order in each group, no duplicates; otherwise a standard queue"},
      {"visibility_timeout", "how long nobody else sees a message that was received; 0s to 12h"},
      {"message_retention_period", "a message that is older than this is removed; at most 14 days"},
      {"delay", "how long a new message stays invisible; at most 15min"},
      {"max_receive_count", "after this number of receives a message becomes a dead letter; 0: never"},
      {"max_in_flight", "how many messages may be leased at the same time; 0: 120,000, as in SQS"},
      {"deduplication_interval", "how long a FIFO queue recognises a message that is sent again"},
  }));
  s.clients<Producer>("send", "send one message after the other; keys is the number of message groups");
  s.role<&role_of>({"follower", "leader"});
  s.epoch<&epoch_of>("term");
  add_claims(s);
  s.mutants<Mutant>();
  s.observe("messages", "what became of all messages", Tally(Tally::Figure::fates));
  s.observe("deliveries", "how often a message was received", Tally(Tally::Figure::deliveries));
  s.observe("timeouts", "deliveries whose visibility timeout ended before the message was deleted", Tally(Tally::Figure::timeouts));
  s.observe("timeout-share", "the same as a share of all deliveries that are that old", Tally(Tally::Figure::repeated));
  s.observe("visible", "messages that wait for a consumer, over time", Lag(Lag::Figure::visible));
  s.observe("in-flight", "messages that consumers work on, over time", Lag(Lag::Figure::leased));
  s.observe("oldest", "age of the oldest message in seconds, over time", Lag(Lag::Figure::oldest));
  s.sketch<&draw_state>();
  return s;
}

Spec<Consumer> consumer_spec() {
  Spec<Consumer> s("queue-consumer", "A consumer of a queue: receives messages, works on them, and deletes them");
  s.config<ConsumerConfig, ConsumerMutant>({
      {"queue", "the system that it gets messages from (protocol queue)"},
      {"max_number_of_messages", "how many messages it takes at a time; 1 to 10"},
      {"wait_time", "how long a request may wait for a message; at most 20s; 0s: no waiting (a short poll)"},
      {"pause", "the pause after a short poll that found nothing"},
      {"service_time", "how long the work for a message takes: the mean; for log-normal the median; for pareto the least"},
      {"service_distribution", "how this time varies"},
      {"sigma", "for log-normal: sigma of the underlying normal distribution; for pareto: alpha"},
      {"deletes", "when it deletes a message: after the work (at least once), or before it (at most once)"},
      {"extends", "extends the visibility timeout while it works"},
      {"releases", "makes a message visible at once if the work fails; otherwise its visibility timeout must end"},
      {"failures", "share of messages whose work fails by chance"},
      {"poison", "share of messages whose work fails at every consumer, each time"},
      {"repaired_at", "from this time on poison does no harm, and dead letters go back to the queue; 0s: never"},
      {"retry_after", "ask again after this time without an answer"},
  });
  s.role<&role_of_consumer>({"waiting", "working", "deleting"});
  s.always("at-most-once", "if consumers of a FIFO queue delete before they work, no message is done twice", AtMostOnce{});
  s.always("done-in-order",
           "if consumers of a FIFO queue delete after the work, each group is done in order (without dead letters)", DoneInOrder{});
  s.conformance("nothing-is-dropped", "a consumer that releases messages does or releases all that it has before it asks for more",
                NothingIsDropped{});
  s.conformance("extends-in-time",
                "a consumer that extends its visibility timeout does so before it ends, however long the work takes",
                ExtendsInTime{});
  s.eventually("everybody-is-served", "every consumer works, gets answers, or waits for a message (if its wait_time is at most 1s)",
               EverybodyIsServed{}, sim::check::patiently(5_s));
  s.sometimes("late", "the work takes longer than the visibility timeout");
  s.sometimes("failed", "the work for a message fails");
  s.mutants<ConsumerMutant>();
  s.observe("done", "messages whose work was done", Work(Work::Figure::done));
  s.observe("done-again", "those that were done before by a consumer of this system", Work(Work::Figure::again));
  s.observe("time-to-done", "from sending a message to the end of its work", Work(Work::Figure::latency));
  return s;
}

}  // namespace protocols::queue
