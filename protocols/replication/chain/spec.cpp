#include "protocols/replication/chain/spec.hpp"

#include "protocols/parts/kv/client.hpp"
#include "protocols/replication/chain/claims.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::chain {

namespace {

using sim::check::after;
using sim::check::every;
using sim::check::when_told;
using sim::check::written;

std::string_view role_of(const Node& node) {
  switch (node.role) {
    case Role::head: return "head";
    case Role::middle: return "middle";
    case Role::tail: return "tail";
    case Role::spare: break;
  }
  return "spare";
}
std::uint64_t epoch_of(const Node& node) { return node.entered; }

// What Newest reads at a server that runs.
std::uint64_t known_chain(const Node& node) { return node.master.chain.epoch * 2 + (node.master.chain.joining ? 0 : 1); }

void add_claims(sim::check::Spec<Node>& s) {
  const auto new_chain = sim::check::and_after_stops(after<known_chain>());
  s.always("update-propagation", "each member has all updates of the member behind it, in the same order", UpdatePropagation{},
           new_chain | after<written>());
  s.always("in-process", "an update that was acknowledged to one member is in the history of every member", InProcess{},
           new_chain | after<written, &InProcess::done_at>());
  s.always("acknowledged-stays", "if a client was told that its update is done, every member has it from then on",
           AcknowledgedStays{}, new_chain | after<written>() | when_told<Acknowledged>());
  s.always("same-data", "servers with the same number of applied updates have the same data", SameData{},
           after<&Node::committed>());
  s.conformance("enough-members", "the master keeps min_length members with all updates, even if one of them is dead",
                EnoughMembers{}, new_chain);
  s.always("members-stay", "the master never removes a member that can work with all others", MembersStay{},
           new_chain | every(CalmServers::kInterval));
  s.conformance("dead-members-go", "a member that is down leaves the chain soon after dead_after", DeadMembersGo{},
                every(sim::Duration{100'000'000}));
  s.always("saved-first", "a member forgets updates only when its disk has the data with them", SavedFirst{},
           new_chain | after<written>());
  s.always("clients-served", "while all servers can work with each other, each client gets its answers before it gives up",
           ClientsServed<Node>{}, every(CalmServers::kInterval));
  s.conformance("pings-in-time", "a server tells the others what it has every ping_interval",
                sim::check::Periodic<Node, Pings, &Config::ping_interval>("pings", "ping_interval"), when_told<Pings>());
  s.history("linearizable-kv");
  s.eventually("whole", "no member is down, and the chain has its full length, if enough servers are healthy", ChainWhole{},
               sim::check::patiently(5_s));
  s.eventually("nobody-left-behind", "each healthy server knows the newest chain, and each healthy member gets all updates",
               NobodyLeftBehind{}, sim::check::patiently(5_s));
  s.eventually("updates-forgotten", "a server keeps no updates that its saved data has", updates_are_forgotten,
               sim::check::patiently(5_s));
  s.sometimes("head-removed", "the head is removed, and its successor takes over");
  s.sometimes("middle-removed", "a server between two others is removed, and those two go on together");
  s.sometimes("tail-removed", "the tail is removed, and the server before it answers in its place");
  s.sometimes("server-joined", "a server joins the chain, and has all updates");
  s.sometimes("data-copied", "a server lacks so many updates that it copies the whole data");
  s.sometimes("update-forgotten", "a server has saved its data, and forgets the updates before", has_forgotten, after<written>());
  s.sometimes("update-resent", "an update was lost on its way, and is sent again");
  s.sometimes("retry-recognised", "an update is in the history twice, because the client repeated it, and takes effect once");
  s.sometimes("old-epoch-refused", "a member that does not know the newest chain sends updates, and is ignored");
  s.sometimes("member-unreachable", "two members cannot reach each other, and one of them is removed");
  s.sometimes("asked-the-tail", "with craq: a server learns from the tail that an update is done, and answers a read with it");
  s.sometimes("word-kept", "with lease: a server hears of a new chain, and first keeps its word to the old one");
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.lease > sim::Duration{}) tolerance.max_drift = config.clock_drift;
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("chain", "Chain replication: updates enter at the head, reads are answered by the tail");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"length", "how many servers form the chain; the others take over when members fail. 0: all"},
      {"min_length", "never remove so many members that fewer than this have all updates. 0: a majority, but at most length"},
      {"topology", "the way of an update; primary-backup is there to compare the costs, and never replaces a member"},
      {"reads",
       "who answers reads: the tail, every member (craq), or every member without asking anybody (weak, not linearizable)"},
      {"lease", "how long a member may answer reads after the others have confirmed the chain; 0s: it asks for each read"},
      {"clock_drift", "with lease: how much faster or slower than true time a clock can run"},
      {"ping_interval", "how often a server reports to the master and to its neighbour"},
      {"dead_after", "the master removes a member that was silent for this time"},
      {"query_cost", "CPU time of a read"},
      {"update_cost", "CPU time of an update at the head"},
      {"difference_cost", "CPU time of an update at each other member"},
  }));
  s.clients<kv::Client>();
  s.role<&role_of>();  // not listed: a scenario written for another store may aim at its leader
  s.epoch<&epoch_of>("epoch");
  add_claims(s);
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::chain
