#include "protocols/replication/quorum/spec.hpp"

#include <algorithm>

#include "protocols/parts/kv/client.hpp"
#include "protocols/replication/quorum/claims.hpp"
#include "protocols/replication/quorum/sketch.hpp"

namespace protocols::quorum {

namespace {

using sim::check::when_told;

std::string_view role_of(const Node& node) {
  const bool busy =
      std::any_of(node.operations.begin(), node.operations.end(), [](const auto& op) { return op.second.phase != Phase::done; });
  return busy ? "coordinator" : "replica";
}

/// The stock client, which only reads and writes here. So the scenario of another store also runs with this one.
sim::NodeBox client(const sim::check::Workload& asked) {
  sim::check::Workload own = asked;
  own.puts = asked.puts || asked.cas || asked.appends || asked.deletes;
  own.cas = own.appends = own.deletes = false;
  return sim::NodeBox(kv::Client(own));
}

void add_claims(sim::check::Spec<Node>& s) {
  s.always("tags-rise", "a server never goes back to an older version of a key, also not in a crash", TagsRise{});
  s.always("one-value-per-tag", "two servers that have the same version of a key have the same value", OneValuePerTag{},
           when_told<Took>());
  s.always("one-tag-per-write", "a write becomes one version, also if its client repeats it", OneTagPerWrite{}, when_told<Took>());
  s.always("answered-is-stored", "what a client is told is on the disks of W servers", AnsweredIsStored{});
  s.always("never-back", "no request gets an older version than one that a client was told before it began", NeverBack{},
           when_told<Began, Answered>());
  s.always("everyone-takes-part", "a server that others can reach takes part in their writes", EveryoneTakesPart{},
           when_told<Took, Answered>());
  s.conformance("quorums-as-set", "a request goes on as soon as r servers have said their version, or w have stored one",
                quorums_as_set);
  s.conformance(
      "repeats-end",
      "a server repeats its messages at most `repeats` times, after repeat_after, and only to servers that have not answered",
      RepeatsEnd{}, sim::check::after<&Node::messages>());
  s.always("clients-served", "while all servers can work with each other, each client gets its answers before it gives up",
           ClientsServed<Node>{}, sim::check::every(CalmServers::kInterval));
  s.sometimes("versions-differ", "a read finds different versions, and writes the newest back");
  s.sometimes("write-claimed-by-another", "a client repeats a write at another server, which leaves it to the first one");
  s.measure("messages-per-request", "messages between servers for each request, also those to itself; 4 for each server",
            messages_per_request);
}

}  // namespace

sim::check::SystemInfo spec() {
  sim::check::Spec<Node> s("quorum", "Atomic registers on quorums, without a leader (ABD): reads and writes of keys");
  s.config<Config, Mutant>({
      {"r", "how many servers must say which version they have; 0: a majority, or the smallest number that fits w"},
      {"w", "how many servers must store a version; 0: a majority, or the smallest number that fits r"},
      {"fast_reads", "a read does not write back if w servers already have its version"},
      {"repeat_after", "a coordinator sends its messages again to servers that have not answered after this time"},
      {"repeats", "how often it does so, before it waits for the client to ask again"},
  });
  s.role<&role_of>();
  s.clients<kv::Client>();
  s.history("linearizable-kv");
  add_claims(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  sim::check::SystemInfo info = s.info();
  std::erase_if(info.workloads, [](const auto& w) { return w.kind == sim::check::WorkloadKind::cas_register; });
  for (sim::check::WorkloadInfo& w : info.workloads) {
    w.make = client;
    w.step_grammar = kv::put_get_steps;
  }
  info.workloads.front().doc = "read and write on keys; a scenario's other operations become writes";
  return info;
}

}  // namespace protocols::quorum
