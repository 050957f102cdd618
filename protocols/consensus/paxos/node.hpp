// A server of Multi-Paxos, after Lamport's "Paxos Made Simple" (PMS, 2001) and van Renesse and Altinbuken's "Paxos Made
// Moderately Complex" (PMMC, 2015). The additions that an implementation needs follow Chandra, Griesemer and Redstone's "Paxos
// Made Live" (PML, 2007).
//
// The idea. Commands stand in numbered slots. Each slot is decided by its own run of Paxos (PMS section 3; the protocol of one
// slot is in protocols/consensus/synod). A leader runs phase 1 once, for all slots from some slot on. After that each command
// needs only phase 2: one round trip. Servers apply the commands of the slots in order, to copies of one deterministic state
// machine. Every server is an acceptor and a replica, and may become the leader.
//
// Why it is safe. (1) A ballot belongs to one server, which uses it once and proposes one command per slot in it. (2) An acceptor
// that has promised a ballot accepts nothing below it. It remembers promises and votes on its disk. (3) A new leader hears from a
// quorum which commands were accepted. In each slot it proposes the command of the highest ballot that it heard of. A quorum of
// phase 1 meets every quorum of phase 2. So the leader hears of every command that was chosen in a lower ballot, and by induction
// on the ballots nothing else was proposed since (PMS, P2c). (4) Hence at most one command is chosen in a slot. No rule connects
// neighbouring slots: unlike in Raft, a server with holes in its log may win, and then the leader learns.
//
// A gap is a slot in which nobody of the quorum voted, below a slot in which somebody did. Commands behind it cannot be applied.
// The leader proposes a no-op there and waits until that is chosen, like any command: another server may hold a vote for the
// slot.
//
// The disk. ctx.send() holds a message until everything written before is durable, so promises and votes use it. The leader's 2a
// promises nothing about its own disk and goes at once. The leader counts its own vote when Persisted arrives, a message to
// itself: then the vote is durable. An acceptor's log holds votes in the order in which they were made, not in the order of
// slots. The node keeps the newest vote of each slot that its snapshot does not cover.
//
// What a crash leaves. Promise, snapshot and log each keep their durable part and some prefix of the later writes.
//   * The log may hold a vote above the saved promise. Then the vote's ballot is the promise, because accepting implies it.
//   * Each record names the last slot up to which its server knew all slots to be chosen. Every vote for those slots stands
//     before the record, so a restart need not learn them again. A server that enters a ballot tells the leader this slot, so it
//     first writes such a record, without a vote.
//   * A snapshot replaces votes only once it is durable. It holds chosen commands, whatever their ballot.
//
// A rotten disk. An acceptor that lost votes must not promise: the new leader would miss the forgotten votes (PML 5.1). It still
// accepts. It asks the leader of its ballot for the last slot in use. It promises again when every slot up to there is known to
// be chosen, or has its vote in that ballot. That is enough. Take a vote that it lost in a lower ballot. Either that leader heard
// of the command in phase 1, from a quorum without this acceptor, so the command stands in the slots up to there. Or the command
// is not chosen, and never will be. The promise itself survives, because disks keep it twice.
//
// Reads. read-index and lease work as in Raft, with one difference: a new leader need not first get a no-op chosen. Its phase 1
// has shown all slots that may be chosen. Once these are chosen, it knows the newest state.
//
// Quorums. q1 and q2 set the sizes of the quorums of phase 1 and 2 (Howard, Malkhi, Spiegelman, "Flexible Paxos", 2016). A quorum
// of one phase must meet every quorum of the other: q1 + q2 > n. Two quorums of the same phase need not meet.
//
// Half a connection. A server that does not hear its leader would preempt one leader after the other, if the others hear it. So
// it first asks the others whether they would promise it a ballot, and servers that hear from a leader say no. A leader steps
// down if no quorum answers it. Both rules are Raft's (Ongaro's dissertation, 9.6 and 6.2).
//
// Deliberately left out: reconfiguration, snapshots in chunks, and Fast Paxos. (PMS section 3 limits the slots in flight because
// of reconfiguration; here max_in_flight is only for flow control.)
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/consensus/paxos/config.hpp"
#include "protocols/consensus/paxos/messages.hpp"
#include "protocols/parts/kv/log_server.hpp"
#include "sim/node/node.hpp"

namespace protocols::paxos {

/// A server's role, besides that of an acceptor.
enum class Role : std::uint8_t { follower, candidate, leader };
SIM_DESCRIBE_ENUM(Role, follower, candidate, leader)

/// The leader's knowledge about one server, itself included.
struct Progress {
  sim::NodeId node{};
  std::uint64_t match = 0;  ///< every slot up to here is known to it as chosen, or has its durable vote in the leader's ballot
  std::vector<std::uint64_t> beyond;  ///< further slots with a vote in the leader's ballot, in order
  std::uint64_t next = 1;             ///< the next slot to send
  std::uint64_t floor = 0;            ///< where sending was resumed: only later slots count as in flight
  std::uint64_t acked_round = 0;      ///< the newest round of reads that it has answered
  bool heard = false;                 ///< it has answered in the leader's ballot
  bool filled = false;                ///< gaps were filled since the last heartbeat
  sim::Time resend{};                 ///< when to send a snapshot again
  bool rewound = false;               ///< lost slots were sent again since the last heartbeat
  SIM_DESCRIBE(Progress, node, match, beyond, next, floor, acked_round, heard, filled, resend, rewound)
};

/// A read that waits until the leader has confirmed that it still leads.
struct PendingRead {
  kv::Session session;
  std::uint64_t sequence = 0;
  std::uint32_t key = 0;
  std::uint64_t round = 0;  ///< the round that must be confirmed; 0: a round that has not begun
  SIM_DESCRIBE(PendingRead, session, sequence, key, round)
};

/// State that only candidates and leaders have.
struct Leadership {
  // For a candidate: the servers that promised, and the votes that they reported.
  std::vector<sim::NodeId> promisers;
  std::uint64_t from = 1;       ///< the first slot of phase 1
  std::vector<Vote> adopted;    ///< from that slot on, for each slot: the vote of the highest ballot heard of (PMMC: pmax)
  std::uint64_t recovered = 0;  ///< the last slot of those; reads wait until it is chosen

  // For a leader.
  std::vector<Progress> progress;     ///< in the order of ctx.peers()
  std::vector<sim::Payload> backlog;  ///< requests that wait for a slot
  std::uint64_t read_round = 0;       ///< the newest round of reads
  std::uint64_t quorum_round = 0;     ///< the round that a quorum must have answered at the next check
  std::uint64_t disk_round = 0;       ///< all writes before this round began are durable on its own disk
  bool reading = false;               ///< read_round is not confirmed yet
  std::vector<PendingRead> reads;
  std::uint64_t lease_round = 0;  ///< the newest round that a quorum answered
  std::uint64_t lapsed = 0;       ///< the newest round that no longer supports a lease
  SIM_DESCRIBE(Leadership, promisers, from, adopted, recovered, progress, backlog, read_round, quorum_round, disk_round, reading,
               reads, lease_round, lapsed)
};

/// One server. Its base applies what is chosen, takes snapshots, and lets an idle log rest.
struct Node : kv::LogServer<Node, ElectionTimeout, HeartbeatTimeout, Snapshot> {
  explicit Node(const Config& config, Mutant mutant = Mutant::none);

  // The acceptor.
  Ballot promised;          ///< saved as Promised before any message in that ballot
  std::vector<Vote> votes;  ///< one for each slot after base_index; also in the log on the disk
  bool granted = false;     ///< has told its leader that it promises nobody else for a while
  std::uint64_t held = 0;   ///< for every slot up to here it has a vote in `promised`, or knows the chosen command
  Repair repair;            ///< after a loss of votes
  bool opening = false;     ///< the loss is being saved; until then the log is not changed
  std::optional<std::uint64_t> repair_until;  ///< promises again when `held` reaches this; empty: not known yet

  // The replica.
  std::uint64_t commit_index = 0;  ///< every slot up to here is chosen, and its command is known here
  std::uint64_t applied_index = 0;
  std::uint64_t base_index = 0;    ///< the last slot that the snapshot covers
  std::uint64_t saving_index = 0;  ///< last slot of the snapshot that is being written to the disk; 0: none
  kv::Machine machine;             ///< the state after applied_index, unless an applier has it
  log::Applier applier;            ///< another node of this process that applies the log, if there is one

  // The proposer.
  Role role = Role::follower;
  std::optional<sim::NodeId> leader;   ///< the owner of the promised ballot, if it is known to lead
  sim::Time heard_leader{};            ///< when it last heard from the leader, by its own clock
  std::vector<sim::NodeId> pre_votes;  ///< servers that would promise its next ballot, itself included. Empty: not asked
  std::uint64_t attempts = 0;          ///< campaigns since the start
  sim::Duration election_timeout{};    ///< drawn again for every ballot
  Leadership own;

  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Node, promised, votes, granted, held, repair, opening, repair_until, commit_index, applied_index, base_index,
               saving_index, machine, applier, role, leader, heard_leader, pre_votes, attempts, election_timeout, own, config,
               mutant)

  using Inbox =
      sim::Accepts<Accept, Accepted, kv::Request, Persisted, HeartbeatTimeout, ElectionTimeout, RequestPreVote, PreVote, Prepare,
                   Promise, Reject, GrantOver, LeaseOver, InstallSnapshot, SnapshotSaved, RepairQuery, RepairAnswer, LossSaved,
                   LossMended, log::Attach, log::Propose, log::Snapshot, log::Rest, log::MayRest, log::Wake, log::Lead, log::Close>;
  using LogServer::on;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const kv::Request& request);

  // election.cpp: phase 1
  void on(sim::Ctx& ctx, const ElectionTimeout&);
  void on(sim::Ctx& ctx, sim::NodeId from, const RequestPreVote& ask);
  void on(sim::Ctx& ctx, sim::NodeId from, const PreVote& vote);
  void on(sim::Ctx& ctx, sim::NodeId from, const Prepare& prepare);
  void on(sim::Ctx& ctx, sim::NodeId from, const Promise& promise);
  void on(sim::Ctx& ctx, sim::NodeId from, const Reject& reject);

  // leader.cpp and acceptor.cpp: phase 2
  void on(sim::Ctx& ctx, const HeartbeatTimeout&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Accept& accept);
  void on(sim::Ctx& ctx, sim::NodeId from, const Accepted& accepted);
  void on(sim::Ctx& ctx, sim::NodeId from, const Persisted& persisted);

  // reads.cpp
  void on(sim::Ctx& ctx, const GrantOver&);
  void on(sim::Ctx& ctx, const LeaseOver& over);

  // snapshot.cpp
  void on(sim::Ctx& ctx, sim::NodeId from, const InstallSnapshot& install);
  void on(sim::Ctx& ctx, sim::NodeId from, const SnapshotSaved& saved);

  // applier.cpp: another node of this process applies the log (protocols/parts/log), and decides who should lead it
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Propose& proposal);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Rest& rest);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Lead&);
  void on(sim::Ctx& ctx, sim::NodeId from, const log::Close&);

  // repair.cpp
  void on(sim::Ctx& ctx, sim::NodeId from, const RepairQuery& query);
  void on(sim::Ctx& ctx, sim::NodeId from, const RepairAnswer& answer);
  void on(sim::Ctx& ctx, sim::NodeId from, const LossSaved&);
  void on(sim::Ctx& ctx, sim::NodeId from, const LossMended& mended);

  /// The acceptor's log of the node that ctx belongs to.
  using Log = sim::DurableLog<Record>;
  static Log log(sim::Ctx& ctx) { return ctx.log<Record>(kLog); }
  static constexpr std::string_view kLog = "votes";

  /// The last slot for which this server has, or had, a vote.
  std::uint64_t last() const { return base_index + votes.size(); }
  /// Its vote in a slot after base_index. Without a ballot: it has none.
  const Vote& vote(std::uint64_t slot) const;
  /// The number of promises and the number of votes that are needed in a system of `nodes` servers.
  synod::Quorums quorums(std::size_t nodes) const;
  /// Whether it may answer reads alone, because enough servers still refuse all other leaders.
  bool leased() const { return role == Role::leader && own.lease_round > own.lapsed; }

 private:
  friend LogServer;

  /// The last message made, shared by the followers that need the same one.
  struct Batch {
    std::uint64_t first = 0;
    std::uint64_t count = 0;
    sim::Payload message;
  };

  const sim::Payload& command_at(sim::Ctx&, std::uint64_t slot) const { return vote(slot).command; }

  // The acceptor.
  void promise(sim::Ctx& ctx, const Ballot& ballot);
  bool accept(sim::Ctx& ctx, std::uint64_t slot, const Ballot& ballot, const sim::Payload& command);
  void follow(sim::Ctx& ctx, const Ballot& ballot);
  void count_held(sim::Ctx& ctx);
  void extend_held();
  std::vector<SlotVote> votes_from(std::uint64_t slot) const;
  void open_log(sim::Ctx& ctx);
  void replay(sim::Ctx& ctx);
  void find_damage(sim::Ctx& ctx);
  void repaired(sim::Ctx& ctx) const;

  // The proposer.
  void draw_election_timeout(sim::Ctx& ctx);
  std::uint64_t epoch(const sim::Ctx& ctx) const;  ///< of the log, for the machine that applies it
  void step_down(sim::Ctx& ctx, std::string_view why = "leader-preempted");
  bool hears_leader(const sim::Ctx& ctx) const;
  void ask_for_pre_votes(sim::Ctx& ctx);
  void campaign(sim::Ctx& ctx);
  void check_quorum(sim::Ctx& ctx);
  void adopt(const SlotVote& theirs);
  void lead(sim::Ctx& ctx);
  bool rests(sim::Ctx& ctx);
  void recover(sim::Ctx& ctx);
  void propose(sim::Ctx& ctx, const sim::Payload& command);
  void enqueue(sim::Ctx& ctx, sim::Payload command);
  void replicate(sim::Ctx& ctx, bool heartbeat);
  bool send_next(sim::Ctx& ctx, std::size_t peer, bool heartbeat, Batch& batch);
  void send_slots(sim::Ctx& ctx, std::size_t peer, std::uint64_t first, std::uint64_t count, Batch& batch) const;
  void fill_gaps(sim::Ctx& ctx, std::size_t peer, std::uint64_t end);
  bool note_votes(Progress& p, const Accepted& accepted) const;
  bool chosen(sim::Ctx& ctx, std::uint64_t slot) const;
  void advance_commit(sim::Ctx& ctx);
  void propose_backlog(sim::Ctx& ctx);

  // The replica.
  void learned(sim::Ctx& ctx);

  // Snapshots.
  static void save_snapshot(sim::Ctx& ctx, std::uint64_t index, sim::Payload state);
  void adopt_snapshot(sim::Ctx& ctx, const Snapshot& snapshot);
  void forget_until(sim::Ctx& ctx, std::uint64_t slot);
  void cut_log(sim::Ctx& ctx) const;

  // Reads.
  void read(sim::Ctx& ctx, const kv::Request& request);
  bool knows_newest() const;
  void next_round(sim::Ctx& ctx);
  void renew_lease(sim::Ctx& ctx);
  std::size_t confirming(sim::Ctx& ctx) const;
  bool bound() const { return granted || leased(); }
  void begin_reads(sim::Ctx& ctx);
  void finish_reads(sim::Ctx& ctx);
  void drop_requests(sim::Ctx& ctx);
};

}  // namespace protocols::paxos
