#include "protocols/replication/isr/spec.hpp"

#include "protocols/parts/kv/client.hpp"
#include "protocols/replication/isr/claims.hpp"
#include "protocols/replication/isr/sketch.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::isr {
namespace {

using sim::check::after;
using sim::check::after_nested;
using sim::check::every;
using sim::check::Periodic;
using sim::check::Spec;
using sim::check::when_told;
using sim::check::written;

std::string_view role_of(const Node& node) {
  const Partition* p = node.copy();
  if (p == nullptr) return "idle";
  if (p->state.leader == node.broker.self) return "leader";
  return has(p->state.isr, node.broker.self) ? "follower" : "lagging";
}
std::uint64_t epoch_of(const Node& node) { return node.copy() == nullptr ? 0 : node.copy()->state.leader_epoch; }

template <sim::Duration Config::*Setting>
sim::Duration interval(const Node& node) {
  return node.broker.config.*Setting;
}

std::optional<std::uint64_t> high_watermark_of(const Node& node) {
  const Partition* p = node.copy();
  return p == nullptr ? std::nullopt : std::optional(p->high_watermark);
}

std::optional<std::uint64_t> led_epoch(const sim::Sight& at) {
  const Partition* p = at.node->as<Node>()->copy();
  return p == nullptr || p->state.leader != at.id ? std::nullopt : std::optional(p->state.leader_epoch);
}

void add_claims(Spec<Node>& s) {
  const auto decided = after_nested<&Node::broker, &Broker::metadata, &Metadata::applied>();
  s.always("logs-agree", "an offset below the high watermark stands for the same record at every broker, forever", LogsAgree{},
           after<high_watermark_of>());
  s.always("leaders-complete", "each broker that may become the leader has all committed records", LeadersComplete{},
           decided | after<high_watermark_of, written>() | after_nested<&Node::broker, &Broker::epoch>());
  s.always("one-leader-per-epoch", "a leader epoch has at most one leader", OneLeaderPerEpoch{}, after<led_epoch>());
  s.always("watermark-rises", "the high watermark of a leader never falls in its epoch", WatermarkRises{},
           after<led_epoch, high_watermark_of>());
  s.always("acknowledged-survives", "what a client was told to be done is in the log of every later leader", AcknowledgedSurvives{},
           after<led_epoch>() | when_told<Acknowledged>());
  s.always("enough-copies", "with acks=all, min_insync_replicas brokers have a record on disk before its client is told",
           EnoughCopies{}, after<written>() | when_told<Acknowledged>());
  s.always("stores-agree", "brokers that have applied the same records have the same store", StoresAgree{});
  s.always("fenced-stay-out", "a broker that the controller has fenced does not join the ISR",
           Decisions(Decisions::Rule::fenced_stay_out), decided);
  s.always("first-replica-leads", "of all replicas that may lead, the first one in their order becomes the leader",
           Decisions(Decisions::Rule::first_replica_leads), decided);
  s.always("eligible-kept", "below min_insync_replicas, whoever has all committed records stays in the ISR or eligible",
           Decisions(Decisions::Rule::eligible_kept), decided);
  s.always("clients-served", "while all servers can work with each other, each client gets its answers before it gives up",
           ClientsServed<Node>{}, every(CalmServers::kInterval));
  s.always("in-sync-stays", "brokers that can all work with each other stay in the ISR", InSyncStays{},
           decided | every(CalmServers::kInterval));
  s.conformance("lag-is-awaited", "a new leader removes nobody whom it found in the ISR before replica_lag_time_max has passed",
                LagIsAwaited{}, after<&LagIsAwaited::looks_at>());
  s.always("commits-go-on",
           "a replica that lags for longer than replica_lag_time_max leaves the ISR, so that records are committed", CommitsGoOn{},
           every(50_ms));
  s.conformance(
      "heartbeats-in-time", "a broker sends a heartbeat every broker_heartbeat_interval",
      Periodic<Node, Beats, interval<&Config::broker_heartbeat_interval>>("sends heartbeats", "broker_heartbeat_interval"),
      when_told<Beats>());
  s.conformance("checkpoints-in-time", "a broker saves its high watermarks every high_watermark_checkpoint",
                Periodic<Node, Checkpoints, interval<&Config::high_watermark_checkpoint>>("saves its high watermarks",
                                                                                          "high_watermark_checkpoint"),
                when_told<Checkpoints>());
  s.conformance("fetches-wait", "a leader without new records lets its followers wait for replica_fetch_wait_max",
                Periodic<Node, FetchedNothing, interval<&Config::replica_fetch_wait_max>>(
                    "gets no records", "replica_fetch_wait_max", sim::check::Pace::at_most),
                when_told<FetchedNothing>());
  s.conformance("fetches-are-small", "a follower gets at most replica_fetch_max_records records at a time");
  s.history("linearizable-kv");
  s.sometimes("isr-shrinks", "a leader removes a follower that lags from the ISR");
  s.sometimes("isr-grows", "a follower has caught up, and its leader adds it to the ISR");
  s.sometimes("log-cut", "a follower cuts records that its leader does not have");
  s.sometimes("leader-deposed", "a leader learns that the controller has chosen another one");
  s.sometimes("fetch-refused", "a follower asks a broker that does not lead in this epoch");
  s.sometimes("not-enough-replicas", "a leader refuses a write because the ISR is below min_insync_replicas");
  s.eventually("everybody-in-sync",
               "each replica that can reach its leader and the controller is in the ISR, and has applied the committed records",
               EverybodyInSync{}, sim::check::patiently(15_s));
  s.eventually("isr-alive", "nobody who is down or cut off from the leader stays in the ISR", isr_is_alive,
               sim::check::patiently(15_s));
  s.observe("isr-size", "the number of replicas in sync, every 100 ms", Series{isr_size});
  s.observe("lag", "the records that the slowest running replica lacks, every 100 ms", Series{largest_lag});
  s.observe("lost-writes", "acknowledged records that the last leader does not have", AcknowledgedSurvives{});
  s.measure("unclean-elections", "elections of a leader that may lack committed records", unclean_elections);
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (!config.flush) tolerance.faults.remove({sim::check::FaultClass::power_loss});  // it can hit all replicas at once
  const bool failover_is_safe = config.acks == Acks::all && !config.unclean_election && config.reads == Reads::record;
  if (!failover_is_safe) {
    tolerance.faults.remove(sim::check::kRestarts);
    tolerance.faults.remove(sim::check::kBreaksSynchrony);
  }
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("isr", "Kafka's replication: a leader, followers that fetch, and a set of replicas in sync");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"broker_heartbeat_interval", "how often a broker tells the controller that it lives"},
      {"broker_session_timeout", "the controller fences a broker that it has not heard for this time: it leads nothing any more"},
      {"replicas", "how many brokers have a copy of the partition, beginning with the first; 0: all"},
      {"min_insync_replicas", "the number of replicas in sync that acks=all needs"},
      {"unclean_election", "if no broker with all committed records is alive, any other replica may lead: writes are lost"},
      {"eligible_leader_replicas", "brokers that leave the ISR when it falls below min_insync_replicas may still lead (KIP-966)"},
      {"replica_lag_time_max", "a follower that has not caught up for this time leaves the ISR; leaders check every half of it"},
      {"replica_fetch_wait_max", "how long a leader keeps the question of a follower that has everything"},
      {"replica_fetch_backoff",
       "how long a follower waits after a refusal; without an answer it also waits replica_fetch_wait_max"},
      {"replica_fetch_max_records", "the maximum number of records in one answer; Kafka counts bytes"},
      {"high_watermark_checkpoint", "how often a broker saves its high watermarks"},
      {"flush", "a copy counts when it is on disk; false: as soon as the broker has it, which is Kafka's default"},
      {"acks", "whom a write waits for; all: the ISR; 1: the leader; 0: nobody"},
      {"reads", "record: a read is a record of the log; leader: the leader answers alone, perhaps with an old value"},
  }));
  s.clients<kv::Client>();
  s.role<&role_of>({"idle", "leader", "follower", "lagging"});
  s.epoch<&epoch_of>("leader epoch");
  add_claims(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::isr
