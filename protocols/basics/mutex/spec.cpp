#include "protocols/basics/mutex/spec.hpp"

#include "protocols/basics/mutex/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::mutex {

namespace {

using sim::check::after;
using sim::check::Spec;
using sim::check::when_told;

std::string_view role_of(const Node& node) {
  if (node.phase == Phase::inside) return "inside";
  return node.phase == Phase::waiting ? "waiting" : "outside";
}

/// A figure of the tally.
struct Figure {
  sim::Value (*take)(const Tally& tally);
  Tally tally{};

  void operator()(const Cluster& cluster, sim::NodeId changed) { tally.add(cluster, changed); }
  sim::Value value() const { return take(tally); }
};

void add_claims(Spec<Node>& s) {
  s.always("one-inside", "at most one process is inside", OneInside{}, after<&Node::phase>());
  s.always("in-order", "Lamport, Ricart-Agrawala: processes enter in the order of the logical times of their requests", InOrder{},
           when_told<Entered>());
  s.always("few-messages",
           "requests cost no more messages than the paper says: 3(n - 1) for Lamport, 2(n - 1) for Ricart-Agrawala, n for "
           "Suzuki-Kasami, 6(K - 1) for Maekawa with quorums of K",
           FewMessages{}, when_told<Sent>() | after<&Node::requests>());
  s.conformance("wants-as-set", "only contenders enter, and each as often as entries says");
  s.conformance("stays-inside", "a process stays inside for as long as the setting says", StaysInside{},
                sim::check::after<&Node::phase>());
  s.always("first-come-first-served", "Raymond: a process passes the token to its neighbours in the order in which they have asked",
           FirstComeFirstServed{});
  s.always("later-than-known", "Maekawa: a request has a later time than all requests that its process has heard of",
           LaterThanKnown{});
  s.always("found-in-time", "token ring: if one token is lost, it is replaced within n + 1 hops of the other token", FoundInTime{},
           when_told<Passed>());
  s.always("token-moves-on", "token ring: a process that does not want to enter passes the token on", token_moves_on);
  s.always("lost-is-lost", "token ring: a token is replaced only if it is lost", LostIsLost{}, when_told<Passed>());
  s.eventually("everybody-enters", "every process that waits enters in the end", EverybodyEnters{}, sim::check::patiently(5_s));

  s.sometimes("same-time", "two processes request at the same logical time, and their ids decide");
  s.sometimes("permission-reused", "Carvalho-Roucairol: a process need not ask some others, because it still has their permission");
  s.sometimes("permission-lost", "Carvalho-Roucairol: a process that waits gives a permission away, and asks for it again");
  s.sometimes("vote-returned", "Maekawa: a process that cannot enter yet returns a vote for an older request");
  s.sometimes("overtaken", "Maekawa: an older request comes while a vote is already asked back for another one");
  s.sometimes("token-kept", "Suzuki-Kasami: a process still has the token, and enters without a message");
  s.sometimes("tokens-met", "token ring: one token passes the other at a process that uses it");
  s.sometimes("ping-lost", "token ring: the token is lost, and a process makes a new one");
  s.sometimes("pong-lost", "token ring: the second token is lost, and a process makes a new one");
}

void add_measures(Spec<Node>& s) {
  s.observe("entries", "how often a process has entered",
            Figure{[](const Tally& t) { return sim::Value(static_cast<std::int64_t>(t.entries)); }});
  s.observe("messages", "messages between the processes, without those that channels repeat or add",
            Figure{[](const Tally& t) { return sim::Value(static_cast<std::int64_t>(t.messages)); }});
  s.observe("messages-per-entry", "messages divided by entries", Figure{[](const Tally& t) {
              const std::uint64_t hundredths = t.entries == 0 ? 0 : t.messages * 100 / t.entries;
              return sim::Value(static_cast<double>(hundredths) / 100);
            }});
  s.observe("longest-wait", "the longest time from a request to the entry",
            Figure{[](const Tally& t) { return sim::Value(to_text(t.longest)); }});
}

// None of the algorithms recovers from a crash, and all assume reliable channels.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  tolerance.faults.remove(config.links == Links::raw ? sim::check::kBreaksChannels : sim::check::kRestarts);
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("mutex", "Mutual exclusion by messages: seven algorithms under the same load");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"algorithm", "who may enter, and when"},
      {"links", "reliable: each message arrives once and in order; raw: as the network has it"},
      {"quorums", "Maekawa: whom a process asks. grid: its row and its column; plane: a line of a projective plane"},
      {"outside", "the mean time from leaving to the next request; it is random, up to twice as long"},
      {"inside", "how long a process stays inside"},
      {"entries", "how often each process enters; 0: without limit"},
      {"contenders", "how many processes want to enter, beginning with the first; 0: all. The others only answer"},
  });
  s.role<&role_of>({"outside", "waiting", "inside"});
  add_claims(s);
  add_measures(s);
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::mutex
