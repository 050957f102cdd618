// A Raft server, after Diego Ongaro's dissertation "Consensus: Bridging Theory and Practice" (2014). § refers to its sections.
//
// The idea. Servers agree on a log of commands. Each server applies the log, in order, to its copy of a deterministic state
// machine. Time is cut into terms. A term has at most one leader, elected by a majority. Only the leader appends, and it makes
// the followers' logs equal to its own. An entry that a majority holds is committed: it can never be lost.
//
// Why it is safe. (1) A server votes once per term, and remembers its vote on its disk. Two majorities of one term would share a
// voter, so a term has at most one leader. (2) A follower takes entries only if the entry before them agrees. So if two logs have
// an entry with the same index and term, they are equal up to there. (3) A voter refuses a candidate whose log is less up to date
// than its own. A leader counts replicas only of entries of its own term. So every later leader has every committed entry: a
// majority holds the entry, a majority elected the leader, and a server in both would have refused. (4) Hence servers apply the
// same commands at the same indices.
//
// The disk. A server promises nothing that a crash could take back. ctx.send() holds a message until everything written before is
// durable, so votes and acknowledgements use it. The leader's AppendEntries promise nothing about its own disk. They go at once,
// while the disk writes (§10.2.1). The leader counts itself only when Persisted arrives, a message to itself sent by ctx.send():
// then its own copy is durable. The log on the disk is the only log; the node keeps no other.
//
// What a crash leaves. HardState, snapshot and log each keep their durable part and some prefix of the later writes,
// independently of each other. So:
//   * The log may hold entries of a later term than the saved one. The server then takes the log's term. It gave no vote in that
//     term, because a vote is durable before it is sent.
//   * A truncation may survive although its term did not. The entries were in conflict with an elected leader's log, so they were
//     not committed. They never will be: a majority has left their term behind.
//   * A log must never begin after the end of its snapshot. So the log is cut only after SnapshotSaved, when the snapshot is
//     durable. A snapshot from the leader, too, changes nothing in memory before that, and is not acknowledged.
//   * The snapshot may reach beyond the log, or contradict it. Then the log's entries are in the snapshot or were never
//     committed, and start() drops them. If the log has the snapshot's last entry, the entries after it are kept.
//
// Beyond Figure 3.1: a no-op at the start of a term (§6.4), snapshots (§5), sessions that apply a command once (§6.3), and
// linearizable reads without the log (§6.4). Also pipelining with a limit on messages in flight (§10.2.1), and a follower's hint
// how far to go back (§3.5, in etcd's form).
//
// Half a connection. A server that no longer hears its leader, but is heard by others, would depose leader after leader. So it
// first asks the others whether they would vote for it, and servers that hear from a leader say no (pre-vote, §9.6). Then a
// leader that hears nobody could stay forever, because its heartbeats still arrive. So a leader steps down if no majority answers
// it (§6.2). It counts itself only if its own disk answers: a leader whose disk hangs may be heard by a majority and still commit
// nothing.
//
// Changing members (§4). The log also says who the servers are, and "a majority" is one of the newest configuration in a server's
// own log. Majorities of two configurations in a row always share a server: they differ by one voter, or the second is joint and
// needs a majority of both the old and the new voters.
//
// Deliberately left out: snapshots in chunks (§5.3).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/consensus/raft/config.hpp"
#include "protocols/consensus/raft/members.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "protocols/parts/kv/log_server.hpp"
#include "sim/node/node.hpp"

namespace protocols::raft {

/// A server's role in its term.
enum class Role : std::uint8_t { follower, candidate, leader };
SIM_DESCRIBE_ENUM(Role, follower, candidate, leader)

/// How the leader feeds a follower (etcd's names).
enum class Feed : std::uint8_t {
  probe,      ///< the place where the logs differ is not known: one message, then wait for its answer or the next heartbeat
  replicate,  ///< the logs agree: entries go as they come, several messages in flight
  snapshot,   ///< a snapshot is on its way
};
SIM_DESCRIBE_ENUM(Feed, probe, replicate, snapshot)

/// The leader's knowledge about one server, itself included.
struct Progress {
  sim::NodeId node{};
  std::uint64_t next = 1;         ///< the next entry to send (nextIndex); ahead of the acknowledged entries while replicating
  std::uint64_t match = 0;        ///< its log equals the leader's up to here, durably (matchIndex)
  std::uint64_t acked_round = 0;  ///< the newest round of reads in which it confirmed the leader
  std::uint32_t in_flight = 0;    ///< messages with entries that it has not answered
  Feed feed = Feed::probe;
  bool waiting = false;      ///< probe: an answer is still missing
  sim::Time resend{};        ///< snapshot: time to send it again
  bool voter = true;         ///< it is among Members::voters...
  bool outgoing = false;     ///< ...and among Members::outgoing
  std::uint32_t rounds = 0;  ///< a learner that is to vote: its rounds of catching up, and the goal and the end of the last one
  std::uint64_t round_until = 0;
  sim::Time round_ends{};
  SIM_DESCRIBE(Progress, node, next, match, acked_round, in_flight, feed, waiting, resend, voter, outgoing, rounds, round_until,
               round_ends)
};

/// What a follower remembers of messages that have overtaken those before them.
struct EarlyAppends {
  std::uint64_t term = 0;                         ///< of their leader
  std::map<std::uint64_t, AppendEntries> kept{};  ///< by prev_index
  std::uint64_t refused_index = 0;                ///< prev_index of the last one that it has refused
  sim::Time refused_at{};                         ///< by its own clock
  SIM_DESCRIBE(EarlyAppends, term, kept, refused_index, refused_at)
};

/// A read that waits until the leader has confirmed that it still leads.
struct PendingRead {
  kv::Session session;
  std::uint64_t sequence = 0;
  std::uint32_t key = 0;
  std::uint64_t round = 0;  ///< the round that must be confirmed; 0: a round that has not begun
  std::uint64_t index = 0;  ///< entries up to here must be applied first
  SIM_DESCRIBE(PendingRead, session, sequence, key, round, index)
};

/// One server. Its base applies what is committed, takes snapshots, and lets an idle log rest.
struct Node : kv::LogServer<Node, ElectionTimeout, HeartbeatTimeout, Snapshot> {
  explicit Node(const Config& config, Mutant mutant = Mutant::none);

  // Saved as HardState before any message of the term (Figure 3.1).
  std::uint64_t term = 0;
  std::optional<sim::NodeId> voted_for;

  // For every server, in memory.
  Role role = Role::follower;
  std::optional<sim::NodeId> leader;  ///< of this term, if known
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::uint64_t base_index = 0;  ///< the last entry that the snapshot replaced; the log begins after it
  std::uint64_t base_term = 0;
  std::uint64_t saving_index = 0;    ///< last entry of the snapshot that is being written to the disk; 0: none
  kv::Machine machine;               ///< the state after applied_index, unless an applier has it
  log::Applier applier;              ///< another node of this process that applies the log, if there is one
  std::uint64_t repair_until = 0;    ///< its disk lost entries up to here that it may have acknowledged; 0: none
  bool opening = false;              ///< the loss is being saved; until then the log is not changed
  sim::Duration election_timeout{};  ///< drawn again for every election
  sim::Time heard_leader{};          ///< when it last heard from the leader, by its own clock
  Members members;                   ///< the newest configuration in its log
  Members base_members;              ///< that of its snapshot; index 0: it has none
  bool invited = false;              ///< its last election began with a TimeoutNow

  // For servers that would like an election: the servers that would vote for them in the next term, themselves included. Empty:
  // not asked.
  std::vector<sim::NodeId> pre_votes;

  // For candidates and leaders: the servers that voted for them.
  std::vector<sim::NodeId> votes;

  // For leaders.
  std::vector<Progress> progress;  ///< in the order of the addresses
  std::uint64_t noop_index = 0;    ///< the first entry of its term
  std::uint64_t read_round = 0;    ///< the newest round of reads
  std::uint64_t quorum_round = 0;  ///< the round that a majority must have answered at the next check of the quorum
  std::uint64_t disk_round = 0;    ///< all writes before this round began are durable on its own disk
  bool reading = false;            ///< read_round is not confirmed yet
  std::vector<PendingRead> reads;
  sim::Time round_began{};               ///< with leases: when read_round began...
  sim::Time lease_ends{};                ///< ...and until when it reads without one
  std::optional<sim::NodeId> successor;  ///< it is handing the leadership over to this server
  bool handed_over = false;              ///< it has sent a TimeoutNow in this term

  EarlyAppends early;  ///< for followers

  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Node, term, voted_for, role, leader, commit_index, applied_index, base_index, base_term, saving_index, machine,
               applier, repair_until, opening, election_timeout, heard_leader, members, base_members, invited, pre_votes, votes,
               progress, noop_index, read_round, quorum_round, disk_round, reading, reads, round_began, lease_ends, successor,
               handed_over, early, config, mutant)

  using Inbox = sim::Accepts<AppendEntries, AppendReply, kv::Request, Persisted, HeartbeatTimeout, ElectionTimeout, RequestVote,
                             Vote, RequestPreVote, PreVote, InstallSnapshot, SnapshotSaved, LossSaved, LossMended, log::Attach,
                             log::Propose, log::Snapshot, log::Rest, log::MayRest, log::Wake, log::Lead, log::Close,
                             sim::admin::HandOver, sim::admin::HandOverTo, TimeoutNow, RequestVoteNow, TransferTimeout>;
  using LogServer::on;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const kv::Request& request);
  void on(sim::Ctx& ctx, sim::NodeId from, const LossSaved&);
  void on(sim::Ctx& ctx, sim::NodeId from, const LossMended& mended);

  // election.cpp
  void on(sim::Ctx& ctx, const ElectionTimeout&);
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestVote& ask);
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestVoteNow& now);
  void on(sim::Ctx& ctx, sim::NodeId from, const Vote& vote);
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestPreVote& ask);
  void on(sim::Ctx& ctx, sim::NodeId from, const PreVote& vote);

  // replication.cpp: the leader; follower.cpp
  void on(sim::Ctx& ctx, const HeartbeatTimeout&);
  void on(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append);
  void on(sim::Ctx& ctx, sim::NodeId from, const AppendReply& reply);
  void on(sim::Ctx& ctx, sim::NodeId from, const Persisted& own);

  // transfer.cpp
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::admin::HandOver&);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::admin::HandOverTo& request);
  void on(sim::Ctx& ctx, sim::NodeId from, const TimeoutNow& now);
  void on(sim::Ctx& ctx, const TransferTimeout&);

  // snapshot.cpp
  void on(sim::Ctx& ctx, sim::NodeId from, const InstallSnapshot& install);
  void on(sim::Ctx& ctx, sim::NodeId from, const SnapshotSaved& saved);

  // applier.cpp: another node of this process applies the log (protocols/parts/log), and decides who should lead it
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Propose& proposal);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Rest& rest);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Lead&);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Close&);

  /// The log of the node that ctx belongs to.
  using Log = sim::DurableLog<Entry>;
  // Inlined, the name of the log is compared as a constant.
  [[gnu::flatten]] static Log log(sim::Ctx& ctx) { return ctx.log<Entry>(kLog); }
  static constexpr std::string_view kLog = "log";

 private:
  friend LogServer;

  /// The last message made, shared by the followers that need the same one.
  struct Batch {
    std::uint64_t next = 0;
    std::uint64_t count = 0;
    sim::Payload message;
  };

  std::uint64_t epoch(const sim::Ctx&) const { return term; }
  static const sim::Payload& command_at(sim::Ctx& ctx, std::uint64_t i) { return log(ctx).at(i).command; }
  /// The term of the entry at `i`, from base_index to the log's last.
  std::uint64_t term_at(const Log& log, std::uint64_t i) const { return i == base_index ? base_term : log.at(i).term; }

  // Terms and roles.
  void restore_hard_state(sim::Ctx& ctx);
  void persist(sim::Ctx& ctx) const;
  void open_log(sim::Ctx& ctx);
  void repaired(sim::Ctx& ctx, std::uint64_t up_to) const;
  void draw_election_timeout(sim::Ctx& ctx);
  void step_down(sim::Ctx& ctx, std::uint64_t to_term);
  void follow(sim::Ctx& ctx, std::uint64_t of_term, sim::NodeId whom);
  bool would_vote(sim::Ctx& ctx, sim::NodeId candidate, const RequestVote& ask) const;
  bool up_to_date(const RequestVote& ask, const Log& mine) const;
  bool hears_leader(const sim::Ctx& ctx) const;
  void ask_for_pre_votes(sim::Ctx& ctx);
  void stand(sim::Ctx& ctx, bool on_invitation = false);
  bool shields_leader(const sim::Ctx& ctx, sim::NodeId candidate) const;
  void resign(sim::Ctx& ctx);
  void check_quorum(sim::Ctx& ctx);
  void lead(sim::Ctx& ctx);
  bool rests(sim::Ctx& ctx);

  // Members. A group that nodes join has no founders: its members are its peers, and the log says nothing about them.
  static bool fixed(const sim::Ctx& ctx) { return ctx.founders().empty(); }
  Members members_at(sim::Ctx& ctx, std::uint64_t index) const;
  void read_members(sim::Ctx& ctx);
  bool may_stand(sim::Ctx& ctx) const;
  bool elect(const sim::Ctx& ctx, const std::vector<sim::NodeId>& ayes) const;
  std::vector<sim::NodeId> other_voters(const sim::Ctx& ctx) const;
  void track_members(sim::Ctx& ctx);
  /// The place of a server in `progress`, or its size.
  std::size_t line_of(sim::NodeId id) const;
  bool has_caught_up(sim::Ctx& ctx, Progress& p) const;
  Members next_members(sim::Ctx& ctx, const Members& wish);
  void change_members(sim::Ctx& ctx);
  /// Whether a leader has a quorum in the servers for which `holds(const Progress&)` is true.
  template <class Holds>
  bool quorum(const sim::Ctx& ctx, const Holds& holds) const {
    std::size_t voters = 0;
    std::size_t outgoing = 0;
    for (const Progress& p : progress) {
      if (!holds(p)) continue;
      voters += p.voter ? 1 : 0;
      outgoing += p.outgoing ? 1 : 0;
    }
    return members.voters.empty() ? voters >= ctx.majority() : members.is_quorum(voters, outgoing);
  }

  // Leadership transfer.
  std::optional<sim::NodeId> best_successor(const sim::Ctx& ctx) const;
  void invite(sim::Ctx& ctx);
  void leave(sim::Ctx& ctx);

  // The leader's side of replication.
  void propose(sim::Ctx& ctx, sim::Payload command);
  void replicate(sim::Ctx& ctx, bool heartbeat);
  enum class Reason : std::uint8_t { entries, heartbeat, reads };
  void send_to_all(sim::Ctx& ctx, Reason reason);
  bool send_next(sim::Ctx& ctx, std::size_t peer, Reason reason, Batch& batch);
  void accepted(sim::Ctx& ctx, std::size_t peer, std::uint64_t index);
  void refused(sim::Ctx& ctx, std::size_t peer, const AppendReply& reply);
  void advance_commit(sim::Ctx& ctx);

  // The follower's side.
  void receive_append(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append);
  bool keep_early(sim::Ctx& ctx, const AppendEntries& append);
  void refuse_append(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append, const Log& mine) const;
  std::uint64_t merge(sim::Ctx& ctx, const AppendEntries& append);
  void apply(sim::Ctx& ctx);

  // Snapshots.
  void restore_snapshot(sim::Ctx& ctx);
  void restore_state(sim::Ctx& ctx, const Snapshot& snapshot);
  void save_snapshot(sim::Ctx& ctx, std::uint64_t index, sim::Payload state) const;
  void adopt_snapshot(sim::Ctx& ctx, const Snapshot& snapshot);
  void resend_snapshot(sim::Ctx& ctx, std::size_t peer);
  void send_snapshot(sim::Ctx& ctx, std::size_t peer);
  sim::Time resend_clock(const sim::Ctx& ctx) const;

  // Reads.
  void read(sim::Ctx& ctx, const kv::Request& request);
  bool has_lease(const sim::Ctx& ctx) const;
  void answer_read(sim::Ctx& ctx, const kv::Session& session, std::uint64_t sequence, std::uint32_t key) const;
  void begin_reads(sim::Ctx& ctx);
  void finish_reads(sim::Ctx& ctx);
  void drop_reads(sim::Ctx& ctx);
};

}  // namespace protocols::raft
