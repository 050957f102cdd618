// A replica of a replicated data type. It makes its user's edits at once, asks nobody, and tells the others when it can.
//
// The idea. In a conflict-free replicated data type, the order in which replicas hear of edits does not matter. (Shapiro,
// Preguica, Baquero, Zawirski: A comprehensive study of Convergent and Commutative Replicated Data Types, INRIA RR-7506, 2011.)
// Two replicas that have heard of the same edits are equal, even if messages were lost, late, duplicated or cut off (strong
// eventual consistency). There is no leader, no quorum and no conflict. Instead, each type has a rule for concurrent edits, which
// did not know of each other.
//
// One node serves all types (any.hpp) and three styles. Every edit has a dot, (replica, number). Every replica keeps `known`, the
// version vector of the edits that it has. In each style, edits travel differently:
//
//   state  GossipTimer sends the whole state to a random peer, which merges it. A lost message only costs time.
//   op     An edit is sent to everybody as an operation, with the edits that its source knew. A receiver waits until it knows
//          those too, and drops operations that it has already. So each is applied once, in causal order. GossipTimer asks a peer
//          for lost operations (Have). If a source loses its disk, an operation may wait for a lost one. It is dropped when the
//          source speaks under its new id. An operation that every peer is known to have (it is causally stable) is forgotten. A
//          peer that still lacks one gets the state.
//   delta  An edit is a numbered delta, sent to everybody as the interval (n - 1, n]. A receiver joins an interval only if it has
//          joined all earlier deltas of that sender. Otherwise it answers with its last number. Then the sender's GossipTimer
//          sends everything after that as one interval, or the whole state (Almeida, Shoker, Baquero: Delta state replicated data
//          types, 2018, Algorithm 2; its causal delta-merging condition).
//
// Why it is safe. In state and delta style, the state only moves up in a semilattice. `known` names exactly the edits in it,
// because intervals without a gap carry everything that the sender knew. In op style, concurrent operations commute and dependent
// ones come in order. A message leaves only when its content is on the disk. So an edit that others know survives a crash of its
// source, and an edit that a crash destroys was never told.
//
// Ids. A replica whose disk is empty takes a new random incarnation. The old id's counter is gone, and its next edit would get
// the id of a lost one. A replica also takes a new id if others know more of its own edits than it does: then its disk was set
// back to an older state. Between the restart and that message it may already have reused an id. The protocol does not tolerate a
// disk that forgets synced data.
//
// Deliberately left out: members that come and go for good (a version vector never forgets an incarnation), garbage collection of
// text tombstones after causal stability, and compression of messages.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/eventual/crdt/config.hpp"
#include "protocols/eventual/crdt/messages.hpp"
#include "protocols/eventual/crdt/user.hpp"
#include "sim/node/node.hpp"

namespace protocols::crdt {

/// An edit as this replica's user asked for it, for the claims.
struct Made {
  std::uint64_t number = 0;  ///< number of the edit since the last start
  Any edit;
  sim::Time at{};  ///< by this replica's clock
  SIM_DESCRIBE(Made, number, edit, at)
};

/// A delta-based replica's knowledge about a peer.
struct DeltaPeer {
  ReplicaId id;
  bool heard = false;
  std::uint64_t acknowledged = 0;  ///< it has joined this replica's deltas up to this number
  SIM_DESCRIBE(DeltaPeer, id, heard, acknowledged)
};

/// For claims: a replica has sent another one what that one seems to lack.
struct Repaired {
  sim::NodeId to{};
  bool whole = false;  ///< its whole state, and not single changes
  SIM_DESCRIBE(Repaired, to, whole)
};

struct Replica {
  Replica(AnyCrdt empty, const Config& config, Mutant mutant = Mutant::none);

  // Saved together, before any of it is sent.
  ReplicaId id;
  VersionVector known;  ///< the edits in `state`
  AnyCrdt state;
  std::uint64_t sequence = 0;
  std::map<ReplicaId, std::uint64_t> joined;
  VersionVector base;
  std::vector<LoggedOp> ops;

  // In memory.
  std::optional<Made> last;   ///< the user's last edit
  std::uint64_t changes = 0;  ///< number of changes of `state`
  User user;
  // delta: the newest deltas, up to `sequence`; and the progress of each peer.
  std::vector<Any> deltas;
  std::map<sim::NodeId, DeltaPeer> peers;
  // op: operations that wait for others; and the edits that each peer said it knows.
  std::vector<LoggedOp> waiting;
  std::map<sim::NodeId, VersionVector> heard;

  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Replica, id, known, state, sequence, joined, base, ops, last, changes, user, deltas, peers, waiting, heard, config,
               mutant)

  using Inbox = sim::Accepts<EditTimer, GossipTimer, StateMessage, Ops, Have, Interval, Joined, EditRequest, ReadRequest>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const EditTimer&);
  void on(sim::Ctx& ctx, const GossipTimer&);
  void on(sim::Ctx& ctx, sim::NodeId from, const StateMessage& message);
  void on(sim::Ctx& ctx, sim::NodeId from, const Ops& message);
  void on(sim::Ctx& ctx, sim::NodeId from, const Have& have);
  void on(sim::Ctx& ctx, sim::NodeId from, const Interval& interval);
  void on(sim::Ctx& ctx, sim::NodeId from, const Joined& ack);
  void on(sim::Ctx& ctx, sim::NodeId from, const EditRequest& request);
  void on(sim::Ctx& ctx, sim::NodeId from, const ReadRequest& request);

  /// Makes an edit at once, and tells the others in the way of the style.
  void edit(sim::Ctx& ctx, const Any& edit);

 private:
  void persist(sim::Ctx& ctx) const;
  void take_new_id(sim::Ctx& ctx);
  void notice_own_loss(sim::Ctx& ctx, const VersionVector& elsewhere);
  void note_concurrency(sim::Ctx& ctx, const VersionVector& elsewhere) const;
  void start_user(sim::Ctx& ctx) const;
  void arm_edit_timer(sim::Ctx& ctx) const;

  // op
  void deliver_waiting(sim::Ctx& ctx);
  void drop_orphans(const ReplicaId& sender);
  void forget_stable(const sim::Ctx& ctx);
  void drop_covered();
  void drop_known_waiting();
  void send_state(sim::Ctx& ctx, sim::NodeId to) const;

  // delta
  void keep_delta(sim::Ctx& ctx, Any delta);
  DeltaPeer& peer(sim::NodeId node, const ReplicaId& id);
  void send_interval(sim::Ctx& ctx, sim::NodeId to);
  void forget_acknowledged(const sim::Ctx& ctx);
};

}  // namespace protocols::crdt
