// Raft's claims by themselves: hand-made states that they must accept or refuse, and their messages.
#include <array>
#include <vector>

#include "protocols/consensus/raft/claims.hpp"
#include "protocols/consensus/raft/electorate.hpp"
#include "protocols/consensus/raft/leadership.hpp"
#include "tests/unit/catch.hpp"

using namespace protocols::raft;
using sim::NodeId;

namespace {

// Three servers and their disks in an observer's view. The test can change them freely.
class Stage final : public sim::View {
 public:
  Stage() {
    directory_.systems[directory_.find_or_add("store")].members = {NodeId{0}, NodeId{1}, NodeId{2}};
    for (int i = 0; i < 3; ++i) {
      directory_.node_names.push_back("n" + std::to_string(i + 1));
      directory_.system_of.push_back(0);
    }
  }
  sim::Time now() const override { return now_; }
  const sim::AnyNode& node(NodeId id) const override { return *boxes_[index(id)]; }
  const sim::Disk& disk(NodeId id) const override { return disks_[index(id)]; }
  bool up(NodeId id) const override { return !down_[index(id)]; }
  sim::Time since(NodeId) const override { return {}; }
  bool in_touch(NodeId a, NodeId b) const override { return up(a) && up(b) && !cut_off_[index(a)] && !cut_off_[index(b)]; }
  std::uint32_t incarnation(NodeId id) const override { return lives_[index(id)]; }
  const sim::Directory& directory() const override { return directory_; }

  std::span<const sim::Payload> told() const override { return told_; }

  // The three are founders, so their logs say who votes.
  void found() { directory_.systems[0].founders = directory_.systems[0].members; }
  void retire(std::uint32_t i) { std::erase(directory_.systems[0].members, NodeId{i}); }
  void append_members(std::uint32_t i, std::uint64_t term, const Members& members) {
    disks_[i].log<Entry>(Node::kLog).append({term, sim::Payload::of(*pool_, members)});
  }
  template <class T>
  void tells(T what) {
    told_ = {sim::Payload::of(*pool_, what)};
  }
  sim::Disk& disk_of(std::uint32_t i) { return disks_[i]; }
  sim::Payload wrap(Snapshot snapshot) { return sim::Payload::of(*pool_, std::move(snapshot)); }
  sim::Payload command(std::uint64_t n) { return sim::Payload::of(*pool_, HardState{n, {}}); }
  void append(std::uint32_t i, std::uint64_t term, std::uint64_t command_number = 0) {
    disks_[i].log<Entry>(Node::kLog).append({term, command(command_number)});
  }
  void set(std::uint32_t i, const Node& node) { boxes_[i] = sim::NodeBox(node); }
  void stop(std::uint32_t i) { down_[i] = true; }
  void restart(std::uint32_t i) { ++lives_[i]; }
  void cut_off(std::uint32_t i, bool cut) { cut_off_[i] = cut; }
  void advance(sim::Duration by) { now_ = now_ + by; }

 private:
  sim::Time now_{};
  std::array<bool, 3> down_{};
  std::array<std::uint32_t, 3> lives_{};
  std::array<bool, 3> cut_off_{};
  sim::PoolRef pool_;
  std::vector<sim::Payload> told_;
  sim::Directory directory_;
  std::vector<sim::Disk> disks_ = std::vector<sim::Disk>(3);
  std::vector<sim::NodeBox> boxes_ = std::vector<sim::NodeBox>(3, sim::NodeBox(Node(Config{})));
};

// A stage, the servers' states, and one claim that looks at it.
template <class Claim>
struct Watch {
  Stage stage;
  std::vector<Node> nodes = std::vector<Node>(3, Node(Config{}));
  Claim claim;

  // The claim's message after an event at that server.
  std::string look(std::uint32_t i) {
    stage.set(i, nodes[i]);
    const Cluster cluster(stage, stage.directory().systems[0].members);
    return claim(cluster, NodeId{i}).value_or("");
  }
  void leads(std::uint32_t i, std::uint64_t term) {
    nodes[i].role = Role::leader;
    nodes[i].term = term;
  }
};

}  // namespace

TEST_CASE("raft claim: election safety", "[raft]") {
  Watch<ElectionSafety> w;
  w.leads(0, 3);
  CHECK(w.look(0).empty());
  w.leads(1, 4);
  CHECK(w.look(1).empty());
  CHECK(w.look(0).empty());  // two leaders at once, but in two terms
  w.leads(2, 3);
  CHECK(w.look(2) == "n1 and n3 were both elected leader of term 3");
}

TEST_CASE("raft claim: one vote per term, as candidates count them", "[raft]") {
  Watch<OneVotePerTerm> w;
  for (const std::uint32_t i : {0U, 1U}) {
    w.nodes[i].role = Role::candidate;
    w.nodes[i].term = 5;
    w.nodes[i].votes = {NodeId{i}};
    CHECK(w.look(i).empty());
  }
  w.nodes[0].votes.push_back(NodeId{2});
  CHECK(w.look(0).empty());
  w.nodes[1].votes.push_back(NodeId{2});
  CHECK(w.look(1) == "n1 and n2 both count the vote of n3 in term 5");
}

TEST_CASE("raft claim: one vote per term, as voters remember it", "[raft]") {
  Watch<OneVotePerTerm> w;
  const auto vote = [&](std::uint64_t term, std::optional<NodeId> whom, bool durable) {
    w.nodes[0].term = term;
    w.nodes[0].voted_for = whom;
    w.stage.disk_of(0).save("HardState", w.stage.command(term));
    if (durable) w.stage.disk_of(0).sync(w.stage.disk_of(0).written());
    return w.look(0);
  };
  CHECK(vote(1, NodeId{1}, false).empty());
  CHECK(vote(0, {}, false).empty());  // a crash took back its first vote
  CHECK(vote(1, NodeId{1}, false).empty());
  CHECK(vote(1, {}, false).empty());  // a crash took it back, and nobody had heard of it
  CHECK(vote(1, NodeId{2}, true).empty());
  CHECK(vote(2, NodeId{1}, false).empty());
  SECTION("back in the old term with the old vote") { CHECK(vote(1, NodeId{2}, false).empty()); }
  SECTION("back in the old term without it") {
    CHECK(vote(1, {}, false) == "n1 voted for n3 in term 1, and now, in the same term, has forgotten it");
  }
  SECTION("back in the old term with another") {
    CHECK(vote(1, NodeId{1}, false) == "n1 voted for n3 in term 1, and now, in the same term, for n2");
  }
}

TEST_CASE("raft claim: a leader only appends", "[raft]") {
  Watch<LeaderAppendOnly> w;
  w.stage.append(0, 1);
  w.leads(0, 2);
  w.stage.append(0, 2);
  CHECK(w.look(0).empty());
  w.stage.append(0, 2);
  CHECK(w.look(0).empty());
  auto log = w.stage.disk_of(0).log<Entry>(Node::kLog);
  SECTION("it cuts its log") {
    log.truncate(3);
    CHECK(w.look(0) == "n1, leader of term 2, cut its log from entry 3 back to 2");
  }
  SECTION("it overwrites an entry") {
    log.truncate(3);
    w.stage.append(0, 2, 77);
    w.stage.append(0, 2);
    CHECK(w.look(0) == "n1, leader of term 2, overwrote its entry 3");
  }
  SECTION("a follower may do both") {
    w.nodes[0].role = Role::follower;
    log.truncate(2);
    CHECK(w.look(0).empty());
  }
}

TEST_CASE("raft claim: log matching", "[raft]") {
  Watch<LogMatching> w;
  for (const std::uint64_t term : {1U, 1U, 3U}) w.stage.append(0, term);
  CHECK(w.look(0).empty());
  SECTION("equal logs, and logs that differ in their terms, match") {
    for (const std::uint64_t term : {1U, 1U, 3U}) w.stage.append(1, term);
    for (const std::uint64_t term : {1U, 2U, 2U, 2U}) w.stage.append(2, term);
    CHECK(w.look(1).empty());
    CHECK(w.look(2).empty());
  }
  SECTION("one entry, two commands") {
    w.stage.append(1, 1, 9);
    CHECK(w.look(1) == "n1 and n2 both have entry 1 of term 1, but their logs differ at or below it");
  }
  SECTION("one entry, two predecessors") {
    for (const std::uint64_t term : {1U, 2U}) w.stage.append(1, term);
    CHECK(w.look(1).empty());
    w.stage.append(1, 3);
    CHECK(w.look(1) == "n1 and n2 both have entry 3 of term 3, but their logs differ at or below it");
  }
  SECTION("what follows a snapshot must follow its last entry") {
    for (const std::uint64_t term : {1U, 2U, 2U}) w.stage.append(1, term);
    CHECK(w.look(1).empty());
    w.nodes[1].base_index = 2;
    w.nodes[1].base_term = 1;  // a snapshot of the other history, while entry 3 of term 2 stays
    w.stage.disk_of(1).log<Entry>(Node::kLog).compact(3);
    CHECK(w.look(1) == "the log of n2 below its entry 3 of term 2 is not what it was");
  }
}

TEST_CASE("raft claim: leader completeness", "[raft]") {
  Watch<LeaderCompleteness> w;
  for (const std::uint64_t term : {1U, 2U}) w.stage.append(0, term);
  w.leads(0, 2);
  w.nodes[0].commit_index = 2;
  CHECK(w.look(0).empty());
  w.stage.append(1, 1);
  SECTION("a leader of a later term without the entry") {
    w.leads(1, 3);
    CHECK(w.look(1) == "n2 leads term 3 without entry 2 of term 2, which was committed in term 2");
  }
  SECTION("a leader of an earlier term need not have it") {
    w.leads(1, 1);
    CHECK(w.look(1).empty());
  }
  SECTION("a leader that has it, in its log or in its snapshot") {
    w.stage.append(1, 2);
    w.leads(1, 3);
    CHECK(w.look(1).empty());
    w.nodes[2].base_index = 2;
    w.nodes[2].base_term = 2;
    w.stage.disk_of(2).log<Entry>(Node::kLog).reset(3);
    w.leads(2, 4);
    CHECK(w.look(2).empty());
  }
  SECTION("a deposed leader commits what its successor lacks") {
    w.stage.append(1, 2);
    w.leads(1, 3);
    CHECK(w.look(1).empty());
    w.stage.append(0, 2);
    w.nodes[0].commit_index = 3;
    CHECK(w.look(0) == "n2 leads term 3 without entry 3 of term 2, which was committed in term 2");
  }
}

TEST_CASE("raft claim: what is committed stays with a majority", "[raft]") {
  Watch<CommittedStays> w;
  for (const std::uint32_t i : {0U, 1U, 2U}) {
    for (const std::uint64_t term : {1U, 1U}) w.stage.append(i, term);
    CHECK(w.look(i).empty());
  }
  w.leads(0, 1);
  w.nodes[0].commit_index = 2;
  CHECK(w.look(0).empty());
  w.stage.append(0, 1);
  w.nodes[0].commit_index = 3;
  SECTION("a leader that commits alone") {
    CHECK(w.look(0) == "n1 takes entry 3 of term 1 for committed, but only 1 of 3 servers hold it");
    return;
  }
  w.nodes[0].commit_index = 2;
  w.stage.disk_of(1).log<Entry>(Node::kLog).truncate(2);
  CHECK(w.look(1).empty());  // two of three still hold it
  w.stage.disk_of(2).log<Entry>(Node::kLog).truncate(2);
  CHECK(w.look(2) == "entry 2 of term 1 was committed in term 1, but now that n3 lost it only 1 of 3 servers hold it");
}

TEST_CASE("raft claim: state machine safety", "[raft]") {
  Watch<StateMachineSafety> w;
  w.stage.append(0, 1, 7);
  w.stage.append(1, 1, 7);
  w.stage.append(2, 1, 8);
  w.nodes[0].applied_index = w.nodes[1].applied_index = w.nodes[2].applied_index = 1;
  CHECK(w.look(0).empty());
  CHECK(w.look(1).empty());
  SECTION("different entries at one index") {
    CHECK(w.look(2) == "n1 applied an entry of term 1 at index 1, and n3 another one of term 1");
  }
  SECTION("a server that restarts applies the same again") {
    w.stage.restart(1);
    w.nodes[1].applied_index = 0;
    CHECK(w.look(1).empty());
    w.nodes[1].applied_index = 1;
    CHECK(w.look(1).empty());
  }
  SECTION("different snapshots of one index") {
    for (const std::uint32_t i : {0U, 1U}) {
      w.nodes[i].base_index = 1;
      w.nodes[i].base_term = 1;
      w.stage.disk_of(i).save("Snapshot", w.stage.wrap({1, 1, w.stage.command(i)}));
    }
    CHECK(w.look(0).empty());
    CHECK(w.look(1) == "n1 and n2 have different snapshots of index 1");
  }
}

TEST_CASE("raft claim: the commit index of a running server only rises", "[raft]") {
  Watch<CommitMonotone> w;
  w.nodes[0].commit_index = 5;
  CHECK(w.look(0).empty());
  SECTION("it goes back") {
    w.nodes[0].commit_index = 4;
    CHECK(w.look(0) == "the commit index of n1 went back from 5 to 4");
  }
  SECTION("it begins again after a restart") {
    w.stage.restart(0);
    w.nodes[0].commit_index = 0;
    CHECK(w.look(0).empty());
  }
}

TEST_CASE("raft claim: a server that nothing keeps from its leader keeps up with it", "[raft]") {
  Watch<protocols::KeepsUp<Node, standing>> w;
  w.leads(0, 1);
  for (const std::uint32_t i : {0U, 1U}) w.nodes[i].commit_index = w.nodes[i].applied_index = 5;
  for (const std::uint32_t i : {0U, 1U, 2U}) w.stage.set(i, w.nodes[i]);
  const auto pass = [&](std::int64_t tenths) {
    std::string said;
    for (; tenths > 0 && said.empty(); --tenths) {
      w.stage.advance(sim::Duration{100'000'000});
      said = w.look(0);
    }
    return said;
  };
  CHECK(pass(30).empty());
  SECTION("it never catches up") {
    CHECK(pass(5) == "n3 has applied entries up to 0 only, though 5 was committed 3.1s ago and nothing kept it from its leader n1");
  }
  SECTION("it catches up, and lags by a little all the time") {
    for (std::uint64_t i = 5; i < 50; ++i) {
      w.nodes[2].applied_index = i;
      w.stage.set(2, w.nodes[2]);
      w.nodes[0].commit_index = w.nodes[0].applied_index = i + 1;
      w.nodes[1].applied_index = i + 1;
      w.stage.set(1, w.nodes[1]);
      CHECK(pass(1).empty());
    }
  }
  SECTION("it is cut off, and the time begins anew when that is over") {
    w.stage.cut_off(2, true);
    CHECK(pass(50).empty());
    w.stage.cut_off(2, false);
    CHECK(pass(30).empty());
    CHECK_FALSE(pass(5).empty());
  }
  SECTION("another leads, and the time begins anew") {
    w.nodes[0].role = Role::follower;
    w.leads(1, 2);
    w.stage.set(1, w.nodes[1]);
    CHECK(pass(30).empty());
    CHECK_FALSE(pass(5).empty());
  }
  SECTION("nobody leads, or no majority hears who does") {
    SECTION("nobody") { w.nodes[0].role = Role::follower; }
    SECTION("no majority") { w.stage.cut_off(0, true); }
    CHECK(pass(50).empty());
  }
}

TEST_CASE("raft claim: a leader exists once a majority is in its term", "[raft]") {
  Stage stage;
  const Cluster cluster(stage, stage.directory().systems[0].members);
  CHECK(leader_exists(cluster, NodeId{0}) == "no server leads a term that a majority is in");
  Node leader{Config{}};
  leader.role = Role::leader;
  leader.term = 2;
  stage.set(0, leader);
  CHECK(leader_exists(cluster, NodeId{0}));
  Node follower{Config{}};
  follower.term = 2;
  stage.set(1, follower);
  CHECK_FALSE(leader_exists(cluster, NodeId{0}));
}

TEST_CASE("raft claim: a server votes again only when it has got its lost entries back", "[raft]") {
  Watch<RepairIsComplete> w;
  for (int i = 0; i < 3; ++i) w.stage.append(0, 1);
  w.nodes[0].repair_until = 4;
  CHECK(w.look(0).empty());
  w.nodes[0].repair_until = 0;
  CHECK(w.look(0) == "n1 votes again, but its log ends with entry 3, and it had lost entries up to 4");
  w.nodes[0].repair_until = 4;
  CHECK(w.look(0).empty());
  w.stage.append(0, 1);
  w.nodes[0].repair_until = 0;
  CHECK(w.look(0).empty());
}

TEST_CASE("raft claim: a leader that a majority no longer answers steps down", "[raft]") {
  Watch<protocols::LeaderIsAnswered<Node, answers_to>> w;
  w.leads(0, 2);
  for (std::uint32_t i = 0; i < 3; ++i) w.nodes[0].progress.push_back({.node = NodeId{i}});
  const auto passes = [&](int steps, bool answered) {  // 1.4 s are 4 timeouts and 200 ms
    std::string found;
    for (int i = 0; i < steps && found.empty(); ++i) {
      w.stage.advance(sim::Duration{100'000'000});
      if (answered) ++w.nodes[0].progress[2].acked_round;
      found = w.look(0);
    }
    return found;
  };
  CHECK(passes(30, true).empty());  // one follower is enough
  CHECK(passes(14, false).empty());
  CHECK(passes(1, false) == "n1 still leads, though fewer than 2 servers, itself included, have answered it for 1.5s");
  w.leads(0, 3);
  CHECK(passes(14, false).empty());  // the time starts again with each term
  w.nodes[0].role = Role::follower;
  CHECK(passes(30, false).empty());
}

TEST_CASE("raft claim: a leader waits before it sends a snapshot again", "[raft]") {
  Watch<protocols::SnapshotsAreSpaced<Node, sent_snapshots>> w;
  w.leads(0, 2);
  for (std::uint32_t i = 0; i < 3; ++i) w.nodes[0].progress.push_back({.node = NodeId{i}});
  Progress& p = w.nodes[0].progress[1];
  const auto sent = [&](std::int64_t ms) {
    p.feed = Feed::snapshot;
    p.resend = sim::Time{ms * 1'000'000};
    return w.look(0);
  };
  CHECK(sent(1000).empty());
  CHECK(sent(1300).empty());
  CHECK(sent(1350).empty());  // once or twice, there may have been an answer between two looks
  CHECK(sent(1400).empty());
  p.match = 7;  // an answer
  CHECK(sent(1450).empty());
  CHECK(sent(1500).empty());
  CHECK(sent(1550).empty());
  CHECK(sent(1600) == "n1 has sent a snapshot to n2 again after 50ms, though there was no answer");
}

TEST_CASE("raft claim: a learner is not elected (4.2.1)", "[raft]") {
  Watch<OnlyVotersLead> w;
  w.stage.found();
  for (Node& node : w.nodes) node.config.learners = 1;
  w.leads(0, 1);
  CHECK(w.look(0).empty());
  w.leads(2, 2);
  CHECK(w.look(2).starts_with("n3 was elected leader of term 2"));
  // Its promotion counts from the moment it is in the log, but not if it has appended that itself.
  w.stage.append_members(2, 3, {.index = 1, .voters = {NodeId{0}, NodeId{1}, NodeId{2}}});
  w.leads(2, 3);
  CHECK_FALSE(w.look(2).empty());
  w.leads(2, 4);
  CHECK(w.look(2).empty());
}

TEST_CASE("raft claim: a removed server leads only until its removal is committed (4.2.2)", "[raft]") {
  Watch<OnlyVotersLead> w;
  w.stage.found();
  w.nodes[0].members = {.index = 1, .voters = {NodeId{1}, NodeId{2}}};
  w.stage.append_members(0, 1, w.nodes[0].members);
  w.leads(0, 2);
  w.stage.tells(Heartbeat{2});
  for (int i = 0; i < 10; ++i) CHECK(w.look(0).empty());
  w.nodes[0].commit_index = 1;
  CHECK(w.look(0).empty());
  CHECK(w.look(0).empty());
  CHECK(w.look(0).starts_with("n1 still leads term 2, though it has committed"));
  w.leads(0, 3);
  CHECK(w.look(0).starts_with("n1 was elected leader of term 3, but is no voter"));
}

TEST_CASE("raft claim: a transfer ends (3.10)", "[raft]") {
  Watch<TransferEnds> w;
  w.leads(0, 1);
  w.nodes[0].successor = NodeId{1};
  const auto asked = [&] {
    w.stage.tells(TransferAsked{});
    CHECK(w.look(0).empty());
  };
  const auto heartbeat_after = [&](sim::Duration time) {
    w.stage.advance(time);
    w.stage.tells(Heartbeat{1});
    return w.look(0);
  };
  asked();
  CHECK(heartbeat_after(600_ms).empty());
  CHECK(heartbeat_after(10_s).empty());  // it may have been paused, and its timeout may fire next
  asked();                               // the time starts again with each request
  CHECK(heartbeat_after(600_ms).empty());
  CHECK(heartbeat_after(50_ms).empty());
  CHECK(heartbeat_after(50_ms) == "n1 has been handing over to n2 for 700ms and refuses writes, but should give up after 300ms");
  w.nodes[0].successor.reset();
  CHECK(heartbeat_after(50_ms).empty());
}

TEST_CASE("raft claim: a leader is due if the voters can elect one", "[raft]") {
  Watch<protocols::LeaderInTime<Node, standing, may_vote, Electorate>> w;
  w.stage.found();
  const auto is_due = [&](const Members& members) {
    for (std::uint32_t i = 0; i < 3; ++i) {
      w.nodes[i].members = members;
      w.stage.set(i, w.nodes[i]);
    }
    for (int step = 0; step < 70; ++step) {  // 20 election timeouts are 6 s
      w.stage.advance(100_ms);
      if (!w.look(0).empty()) return true;
    }
    return false;
  };
  const Members all{.voters = {NodeId{0}, NodeId{1}, NodeId{2}}};
  const Members with_learner{.voters = {NodeId{0}, NodeId{1}}, .learners = {NodeId{2}}};
  SECTION("a learner is no excuse") { CHECK(is_due(with_learner)); }
  SECTION("a learner does not make a majority") {
    w.stage.stop(1);
    CHECK_FALSE(is_due(with_learner));
  }
  SECTION("a server that repairs its log is no excuse") {
    w.nodes[1].repair_until = 5;
    CHECK(is_due(all));
  }
  SECTION("a retired server votes until it is removed") {
    w.stage.retire(2);
    w.stage.stop(1);
    CHECK(is_due(all));
    w.stage.cut_off(2, true);
    CHECK_FALSE(is_due(all));
  }
}

TEST_CASE("raft claim: a transfer excuses the clients' wait for a fixed time", "[raft]") {
  struct NeverServed {
    Violation operator()(const Cluster&, NodeId) const { return "no answer"; }
  };
  Watch<DespiteOperator<NeverServed>> w;
  w.leads(0, 1);
  CHECK(w.look(0) == "no answer");
  w.nodes[0].successor = NodeId{1};
  CHECK(w.look(0).empty());
  w.stage.advance(3900_ms);
  CHECK(w.look(0).empty());
  w.stage.advance(100_ms);
  CHECK(w.look(0) == "no answer");
}
