#include "protocols/gossip/swim/spec.hpp"

#include <algorithm>

#include "protocols/gossip/swim/claims.hpp"
#include "protocols/gossip/swim/detection_claims.hpp"
#include "protocols/gossip/swim/sketch.hpp"
#include "sim/check/periodic.hpp"

namespace protocols::swim {

namespace {

// News reach all members in a time that grows only with the logarithm of their number (§4.1).
constexpr std::uint32_t kUsualMembers = 100;

using namespace sim::literals;  // NOLINT(google-build-using-namespace)
using sim::check::Spec;

std::uint64_t probing(const Node& node) { return node.probe.open ? 1 : 0; }

void add_claims(Spec<Node>& s) {
  s.always("incarnation-order",
           "a member replaces news only by newer news: a higher incarnation, or the same with alive < suspect < dead",
           IncarnationOrder{});
  s.always("incarnations-are-own", "nobody knows a higher incarnation of a member than the member itself has had",
           IncarnationsAreOwn{});
  s.conformance("transmit-limit", "each member sends an update at most retransmit_mult * ceil(log10(n + 1)) times");
  s.conformance("sent-often-enough", "a member sends an update as often as transmit-limit allows, unless newer news replaces it",
                SentOftenEnough{});
  s.conformance("packet-bound", "no packet is larger than packet_bytes");
  s.always("probe-convicts", "a member that probes a crashed member suspects it afterwards", ProbeConvicts{});
  s.always("rounds-are-complete", "round-robin: a member probes each of the n members at least once in 2n - 1 periods",
           RoundsAreComplete{});
  s.always("first-detection", "on average, a crash is noticed after e / (e - 1) = 1.6 periods, or a bit later", FirstDetection{});
  s.always("time-to-refute", "a suspected member is not declared dead before its time to refute is over", TimeToRefute{});
  s.conformance("deaths-in-time", "a suspicion ends in time, and the sooner the more members share it", DeathsInTime{});
  s.conformance("names-the-accuser", "a member that passes on a suspicion says whose probe has failed", NamesTheAccuser{});
  s.conformance("waits-longer", "Lifeguard: a member whose health is bad waits longer before it accuses anybody", WaitsLonger{});
  s.conformance("syncs-only-suspect", "a member that learns of a death by a sync only suspects the other, so that it can refute",
                syncs_only_suspect, sim::check::when_told());
  s.conformance("refuting-is-bad-health", "Lifeguard: a member that must refute a suspicion trusts its own health less",
                RefutingIsBadHealth{}, sim::check::after<&Node::health, probing>() | sim::check::when_told());
  s.conformance("dead-left-alone", "a member gossips to another that it holds dead only for gossip_to_dead");
  s.conformance("asks-directly-first", "a member asks others to probe a third one only after that one had probe_timeout to answer",
                AsksDirectlyFirst{}, sim::check::when_told());
  s.conformance("probes-are-spaced", "a member begins at most one probe in each probe_interval",
                sim::check::Periodic<Node, Probes, &Config::probe_interval>("probes", "probe_interval", sim::check::Pace::at_most),
                sim::check::when_told());
  s.conformance(
      "gossip-is-spaced", "a member gossips at most once in each gossip_interval",
      sim::check::Periodic<Node, Gossips, &Config::gossip_interval>("gossips", "gossip_interval", sim::check::Pace::at_most),
      sim::check::when_told());
  s.always("news-is-passed-on", "a member passes on the news that it learns, by its pings and by gossip", PassesNewsOn{});

  s.sometimes("news-by-ping", "a ping brings news of a member");
  s.sometimes("news-by-ack", "an ack brings news of a member");
  s.sometimes("news-by-gossip", "gossip between the probes brings news of a member");
  s.sometimes("news-by-sync", "a sync (an exchange of everything) brings news of a member");
  s.sometimes("suspect-told", "Lifeguard: a ping tells a member that it is suspected");
  s.sometimes("nack-counted", "Lifeguard: a member that pinged for another reports that no answer came");
  s.sometimes("refuted", "a live member hears that it is suspected or dead, and raises its incarnation");
  s.sometimes("indirect-probe-saved", "a member does not answer directly, but answers through another member");
  s.sometimes("suspicion-confirmed", "a second member suspects the same member, so the suspicion ends sooner");
  s.sometimes("lifeguard-slowed", "Lifeguard: a member doubts its own health and probes less often");
  s.sometimes("death-declared", "a suspicion is over without an answer, and the member is declared dead");
  s.sometimes("false-positive", "a member that is up is declared dead", false_positive);
  s.sometimes("dead-told", "a member hears from another that it holds dead, and tells it so");
  s.sometimes("dead-returned", "the others believe that a dead member is alive again, because its incarnation is higher");
  s.sometimes("gossip-to-dead", "a member gossips to another that it has held dead for a short time: it may be alive, and refute");
  s.sometimes("reconnected", "a member contacts another that it holds dead");
  s.sometimes("packet-full", "a packet is full of updates", [](const Cluster& cluster, sim::NodeId changed) {
    const Config& config = cluster.node(changed).config;
    for (const Tally& sent : cluster.told<Tally>()) {
      if (sent.packet_bytes + config.update_bytes > config.packet_bytes) return true;
    }
    return false;
  });

  s.eventually("completeness", "every live member knows of every crashed member that it is dead", EveryoneHolds(false),
               sim::check::patiently(60_s).up_to(kUsualMembers));
  s.converges("accuracy", "no live member is held dead by another live member, and no suspicion of one lasts", EveryoneHolds(true),
              sim::check::patiently(60_s).up_to(kUsualMembers))
      .stays_for(1_s, 250_ms);
  s.eventually("false-positives", "probes of live members fail only as often as lost messages explain: (1 - q^2) (1 - q^4)^k",
               FalsePositivesAreRare{}, sim::check::patiently(60_s).up_to(kUsualMembers));
  s.eventually("everyone-probes", "every live member probes in every period, has good health, and gets answers to its syncs",
               EveryoneProbes{}, sim::check::patiently(60_s).up_to(kUsualMembers));
}

/// Adds up one figure from the members' tallies, or keeps its greatest value.
template <class Figure>
class Sum {
 public:
  explicit Sum(Figure figure, bool greatest = false) : figure_(figure), greatest_(greatest) {}
  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Tally& tally : cluster.told<Tally>()) {
      const auto n = static_cast<std::int64_t>(tally.*figure_);
      sum_ = greatest_ ? std::max(sum_, n) : sum_ + n;
    }
  }
  sim::Value value() const { return sim::Value(sum_); }

 private:
  Figure figure_;
  bool greatest_;
  std::int64_t sum_ = 0;
};

void add_measures(Spec<Node>& s) {
  s.observe("probes", "probes begun", Sum(&Tally::probes));
  s.observe("failed-probes", "probes without any answer, direct or through others", Sum(&Tally::failed_probes));
  s.observe("deaths-declared", "suspicions that ended with a declared death", Sum(&Tally::deaths));
  s.observe("refutations", "times that a live member heard that it was suspected or dead, and refuted", Sum(&Tally::refutations));
  s.observe("updates-sent", "updates sent, in pings, answers and gossip", Sum(&Tally::updates_sent));
  s.observe("largest-packet", "bytes of the largest packet with updates", Sum(&Tally::packet_bytes, true));
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("swim", "SWIM with Lifeguard: a group whose members find out who is alive");
  s.config<Config, Mutant>({
      {"probe_interval", "the length of a period, in which each member probes one other"},
      {"probe_timeout", "how long a member waits for the answer to a ping"},
      {"indirect_checks", "how many others are asked to ping a member that does not answer (k)"},
      {"targets", "whom to probe. round-robin: everybody once in each round, in random order; random: any member"},
      {"stagger", "whether members begin their periods at random moments; false: all at the same time, as in the paper"},
      {"suspicion_mult", "shortest suspicion, in periods: this times max(1, log10 n); 0: a failed probe is a death"},
      {"suspicion_max_mult", "how many times longer a suspicion lasts if no other member shares it; 1: no longer (plain SWIM)"},
      {"health_max", "a member that doubts its own health probes up to this many times less often; 1: never (plain SWIM)"},
      {"buddy", "whether the next ping tells a suspected member that it is suspected; false: plain SWIM"},
      {"retransmit_mult", "each member sends an update this times ceil(log10(n + 1)) times"},
      {"gossip_interval", "how often a member sends news by gossip; 0s: never, only pings and answers carry news (plain SWIM)"},
      {"gossip_nodes", "how many random members get each gossip"},
      {"gossip_to_dead", "how long a member that is held dead still gets gossip"},
      {"sync_interval",
       "how often a member exchanges all it knows with another (less often above 32 members); 0s: never, even to join"},
      {"reconnect_interval", "how often a member tries to reach one that it holds dead (as Serf does); 0s: never"},
      {"packet_bytes", "largest allowed size of a packet, in bytes"},
      {"update_bytes", "size of one update in a packet, in bytes; the header takes 100 more"},
  });
  add_claims(s);
  add_measures(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::swim
