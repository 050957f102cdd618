#include "protocols/basics/election/spec.hpp"

#include "protocols/basics/election/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::election {

namespace {

void add_claims(sim::check::Spec<Node>& s) {
  s.always("one-leader", "no two processes are elected leader of one epoch, or named as such (not for bully, which has no epochs)",
           OneLeader{});
  s.always("largest-wins", "bully: no process becomes the leader while a larger one is alive", largest_wins);
  s.always("asks-larger", "bully: a process asks only larger ones whether they live", asks_larger, sim::check::when_told());
  s.always("one-holder", "lease, stored-lease: no leader works after the leader of a later epoch has worked", OneHolder{});
  s.always("epochs-rise", "stored-lease: who knows the leader of an epoch never hears of an earlier one", EpochsRise{});
  s.always("few-messages",
           "ring: an election takes at most n(n+1)/2 messages (chang-roberts), or 4n in its first phase (hirschberg-sinclair)",
           FewMessages{});
  s.always("one-at-a-time", "bully: a process does not begin an election again before the others can have answered", OneAtATime{},
           sim::check::after<&Node::phase>() | sim::check::when_told());
  s.always("few-candidates", "hirschberg-sinclair: a process goes on to a distance of 2^k only as the largest within 2^(k-1)",
           FewCandidates{}, sim::check::when_told());
  s.always("epoch-stays", "a running process never goes back to an earlier epoch", EpochStays{}, sim::check::after<&Node::epoch>());
  s.always("works-as-elected", "lease, stored-lease: a leader works only in the epoch in which it was elected", WorksAsElected{});
  s.conformance("few-renewals", "lease, stored-lease: a leader asks for its lease at most six times in the length of one lease",
                FewRenewals{});
  s.conformance("starts-as-set", "bully, ring: as many processes hold an election when they start as starters says");
  s.conformance("ids-as-set", "ring: the numbers of the processes rise or fall along the ring if ids says so", ids_as_set,
                sim::check::after<&id_of>());
  s.conformance("works-in-time", "bully, lease, stored-lease: a leader works every heartbeat_interval", WorksInTime{},
                sim::check::when_told());
  s.always("lease-goes-on", "lease, stored-lease: if a leader has gone, there is another one soon after its lease", LeaseGoesOn{});
  s.eventually("leader-exists", "all live processes follow one live leader; with bully it is the largest of them", LeaderExists{},
               sim::check::patiently(10_s));
  s.eventually_always("leader-stays", "a leader is not replaced without need: there is no new one for the length of three leases",
                      LeaderStays{}, sim::check::patiently(10_s))
      .stays_for(3_s, 100_ms);
  s.eventually("election-ends", "ring: once everybody knows the leader, nobody sends anything any more", ElectionEnds{},
               sim::check::patiently(10_s));
  s.sometimes("leader-replaced", "another process than before becomes the leader", LeaderReplaced{});
  s.sometimes("elected-nobody", "bully: a larger process answers, but crashes before it leads");
  s.sometimes("lease-ran-out", "lease, stored-lease: a leader stops, because its lease was not renewed in time");
  s.sometimes("claim-too-late", "stored-lease: two processes want to write a lease, and the log refuses the second one");
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.algorithm == Algorithm::bully) tolerance.faults.remove(sim::check::kBreaksSynchrony);
  // A candidate takes any two replies for one from each side.
  if (config.algorithm == Algorithm::hirschberg_sinclair) tolerance.faults.remove({sim::check::FaultClass::duplication});
  if (!config.has_lease()) return;
  // During one lease, a slow clock and a fast one must not part by more than the margin.
  const std::int64_t per_million = config.margin.ns / 2 / (config.lease.ns / 1'000'000 + 1);
  tolerance.max_drift = std::min(tolerance.max_drift, sim::Ratio::per_million(static_cast<std::uint64_t>(per_million)));
}

}  // namespace

std::string_view role_of(const Node& node) {
  if (node.leads) return "leader";
  return node.phase == Phase::idle ? "follower" : "candidate";
}

std::uint64_t epoch_of(const Node& node) { return node.epoch; }

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s(
      "election", "Five ways to elect a leader: bully, two on a ring, a lease from a majority, and a lease in a replicated log");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"algorithm", "how the leader is elected"},
      {"starters",
       "bully, ring: how many processes hold an election when they start, the first in the list; 0: all. With bully, "
       "so does each that restarts"},
      {"delay", "the longest time that a message takes. bully: if one takes longer, two processes may lead"},
      {"processing", "bully: the longest time that a machine needs for a message"},
      {"heartbeat_interval",
       "bully: the time between two heartbeats of the leader; lease, stored-lease: between two pieces of work"},
      {"ids", "ring: the numbers of the processes, in the order of the ring"},
      {"lease", "lease, stored-lease: for how long a process leads, unless it renews its lease"},
      {"margin",
       "lease, stored-lease: how much earlier the holder stops. It must cover how differently two clocks run during a lease"},
      {"log", "stored-lease: the protocol that replicates the log. Its timeouts follow from delay"},
  });
  s.role<&role_of>({"leader", "candidate", "follower"});
  s.epoch<&epoch_of>("epoch");
  add_claims(s);
  s.observe("election-messages", "questions: ELECTION, numbers on a ring, or requests for a lease", Count(Kind::election));
  s.observe("answers", "answers to them", Count(Kind::answer));
  s.observe("announcements", "messages that tell who leads", Count(Kind::announcement));
  s.observe("elections", "how often a process has become the leader", Elections{});
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::election
