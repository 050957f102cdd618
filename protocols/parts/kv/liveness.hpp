// Claims that all replicated logs share: no server is left behind, and a healthy leader stays.
//
// Progress of the whole system says little about a single server. If a leader never sends one follower its missing entries,
// nobody notices until that follower is needed for a majority. Raft promises more: the leader sends entries "until all followers
// eventually store all log entries" (Ongaro's dissertation, §3.5). So does Multi-Paxos: a replica that lags is sent the chosen
// commands. Both also need a steady leader: an election that only the protocol itself causes costs every client time (§3.9).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/log/applier.hpp"
#include "protocols/parts/log/messages.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols {

/// The progress of one server of a replicated log.
struct Standing {
  bool leads = false;
  std::uint64_t epoch = 0;      ///< its term or ballot round
  std::uint64_t committed = 0;  ///< it knows that everything up to here is committed
  std::uint64_t applied = 0;    ///< it has applied everything up to here
  std::size_t quorum = 0;       ///< number of servers, itself included, that a leader needs to commit
  bool asks_first = true;       ///< it starts an election only if a majority hears no leader either (pre-vote)
  bool invited = false;         ///< its predecessor asked it to stand
  bool leaving = false;         ///< it leads, but an operator wants another leader
  bool rests = false;           ///< its log is idle or closed, so it sends no heartbeats and expects none
  std::size_t electors = 0;     ///< number of votes that it needs to lead, if a majority may be too few
};

/// Who takes part in a log whose servers are the members of its system, and all vote. A protocol that keeps its configuration in
/// the log gives the claims another class with these functions. So they go on judging while the members change.
template <class N>
struct AllVote {
  using Cluster = sim::check::Cluster<N>;

  /// The servers that may lead or vote.
  static std::span<const sim::NodeId> servers(const Cluster& cluster) { return cluster.members(); }
  /// Whether a leader (the first id) owes its entries to a member (the second).
  static bool feeds(const Cluster&, sim::NodeId, sim::NodeId) { return true; }
  /// Whether the servers for which `counts` is true are a quorum for that leader.
  template <class Counts>
  static bool is_quorum(const Cluster& cluster, sim::NodeId, const Counts& counts) {
    std::size_t missing = cluster.members().size() / 2 + 1;
    for (const sim::NodeId id : cluster.members()) {
      if (counts(id)) --missing;
      if (missing == 0) return true;
    }
    return false;
  }
  /// Whether these servers can elect one of them.
  static bool can_elect(const Cluster& cluster, const std::vector<sim::NodeId>& electors) {
    return electors.size() > cluster.members().size() / 2;
  }
};

/// The leader of the newest epoch that had one. A leader of an earlier epoch need not know of later ones.
template <class N, Standing (*standing_of)(const N&, std::size_t), class Electorate = AllVote<N>>
class NewestLeader {
 public:
  using Cluster = sim::check::Cluster<N>;

  /// Empty if this leader is not in touch with enough servers to commit.
  std::optional<sim::NodeId> find(const Cluster& cluster) {
    const auto servers = Electorate::servers(cluster);
    const auto standing = [&](sim::NodeId id) { return standing_of(cluster.node(id), servers.size()); };
    std::optional<sim::NodeId> leader;
    for (const sim::NodeId id : servers) {
      const Standing s = standing(id);
      if (!s.leads || s.epoch < epoch_) continue;
      epoch_ = s.epoch;
      leader = id;
    }
    if (!leader || !cluster.up(*leader)) return {};
    const auto reached = [&](sim::NodeId id) { return id == *leader || cluster.in_touch(id, *leader); };
    if (!Electorate::is_quorum(cluster, *leader, reached)) return {};
    const std::size_t needed = standing(*leader).quorum;
    const bool needs_more = needed > servers.size() / 2 + 1;  // flexible quorums
    if (needs_more && static_cast<std::size_t>(std::ranges::count_if(servers, reached)) < needed) return {};
    return leader;
  }
  /// The newest epoch that somebody led.
  std::uint64_t epoch() const { return epoch_; }

 private:
  std::uint64_t epoch_ = 0;
};

/// Some server leads soon, while all members that run can work with each other, and those that vote are a quorum (§9.3).
template <class N, Standing (*standing_of)(const N&, std::size_t), bool (*votes)(const N&), class Electorate = AllVote<N>>
class LeaderInTime {
 public:
  static constexpr std::int64_t kTimeouts = 20;  // the longest election timeouts without a leader, because votes can be split...
  static constexpr sim::Duration kLeast{5'000'000'000};  // ...but at least this time, because messages take time too

  // It looks every 50 ms. Time without any event counts little: all servers may have been down.
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    constexpr sim::Duration kStep{50'000'000};
    const sim::Duration passed = cluster.now() - looked_;
    if (passed < kStep) return {};
    looked_ = cluster.now();
    const auto servers = Electorate::servers(cluster);
    const bool led = std::any_of(servers.begin(), servers.end(), [&](sim::NodeId id) {
      return cluster.up(id) && standing_of(cluster.node(id), servers.size()).leads;
    });
    if (led) led_ = looked_;
    // well() looks at each pair. In a large system that is worth it only when the usual election is long overdue.
    const bool too_early = servers.size() > kManyServers && looked_ - led_ < kLeast;
    waited_ = led || too_early || !well(cluster, servers) ? sim::Duration{} : waited_ + std::min(passed, kStep * 5);
    if (!cluster.overdue(waited_, std::max(kLeast, cluster.node(changed).config.election_timeout_max * kTimeouts))) return {};
    return "nobody has led for " + to_text(waited_) + ", though all servers that run can work with each other";
  }

 private:
  static constexpr std::size_t kManyServers = 50;

  static bool well(const sim::check::Cluster<N>& cluster, std::span<const sim::NodeId> servers) {
    std::vector<sim::NodeId> running;
    const auto fits = [&](sim::NodeId id) {
      const auto in_touch = [&](sim::NodeId other) { return cluster.in_touch(id, other); };
      return in_touch(id) && std::ranges::all_of(running, in_touch);
    };
    for (const sim::NodeId id : cluster.members()) {
      if (!cluster.up(id)) continue;
      if (!fits(id)) return false;
      running.push_back(id);
    }
    // A retired server may stay cut off for good. That costs its vote, and excuses nothing else.
    for (const sim::NodeId id : servers) {
      if (std::ranges::find(running, id) == running.end() && fits(id)) running.push_back(id);
    }
    std::erase_if(running, [&](sim::NodeId id) { return !votes(cluster.node(id)); });
    if (running.empty() || running.size() < standing_of(cluster.node(running.front()), servers.size()).electors) return false;
    return Electorate::can_elect(cluster, running);
  }

  sim::Time looked_{};
  sim::Time led_{};         // when somebody last led
  sim::Duration waited_{};  // without a leader, though there could be one
};

/// A server that can work with its leader usually applies committed entries within kKeepsUpWithin. The time counts while there is a
/// leader that can commit. It starts again with every new leader, which must first find out what each server has. It also starts
/// again whenever the server is out of touch with the leader. `standing_of` is a function of a server's state and
/// of the number of servers.
inline constexpr sim::Duration kKeepsUpWithin{3'000'000'000};

template <class N, Standing (*standing_of)(const N&, std::size_t), class Electorate = AllVote<N>>
class KeepsUp {
 public:
  using Cluster = sim::check::Cluster<N>;

  /// Looks every 100 ms, independently of the events between.
  sim::check::Violation operator()(const Cluster& cluster, sim::NodeId) {
    constexpr sim::Duration kStep{100'000'000};
    const sim::Duration passed = cluster.now() - looked_;
    if (passed < kStep) return {};
    looked_ = cluster.now();
    for (const sim::NodeId id : cluster.members()) committed_ = std::max(committed_, standing(cluster, id).committed);
    const std::optional<sim::NodeId> leader = leader_.find(cluster);
    cluster.report_backlog([&] { return late_entries(cluster); });
    for (const sim::NodeId id : cluster.members()) {
      if (auto violation = look_at(cluster, id, leader, std::min(passed, kStep * 2))) return violation;
    }
    return {};
  }
  /// True if a server that was behind for a while, and was in touch with its leader, has caught up.
  bool caught_up() const { return caught_up_; }

 private:
  struct Debt {
    std::uint64_t up_to = 0;  // the last committed entry when it had last applied everything
    sim::Duration waited{};   // time that counted since then
    std::uint64_t led = 0;    // the epoch of the leader at the last look
    bool restarted = false;   // since the last look with a leader
  };

  static Standing standing(const Cluster& cluster, sim::NodeId id) {
    return standing_of(cluster.node(id), cluster.members().size());
  }

  std::uint64_t late_entries(const Cluster& cluster) {
    std::uint64_t out = 0;
    for (const sim::NodeId id : cluster.members()) {
      const Debt& debt = debts_[id];
      if (debt.waited > kKeepsUpWithin) out += debt.up_to - std::min(debt.up_to, standing(cluster, id).applied);
    }
    return out;
  }

  sim::check::Violation look_at(const Cluster& cluster, sim::NodeId id, const std::optional<sim::NodeId>& leader,
                                sim::Duration passed) {
    Debt& debt = debts_[id];
    debt.restarted = restarts_.noticed(cluster, id) || debt.restarted;
    const std::uint64_t applied = standing(cluster, id).applied;
    if (cluster.up(id) && applied >= debt.up_to) {
      caught_up_ = caught_up_ || debt.waited >= sim::Duration{300'000'000};
      debt = {.up_to = committed_, .led = leader_.epoch()};
      return {};
    }
    if (!leader) return {};
    const bool fed = cluster.in_touch(id, *leader) && Electorate::feeds(cluster, *leader, id);
    const bool disturbed = std::exchange(debt.restarted, false) || !fed || debt.led != leader_.epoch();
    debt.waited = disturbed ? sim::Duration{} : debt.waited + passed;
    debt.led = leader_.epoch();
    if (!cluster.overdue(debt.waited, kKeepsUpWithin)) return {};
    return cluster.name(id) + " has applied entries up to " + std::to_string(applied) + " only, though " +
           std::to_string(debt.up_to) + " was committed " + to_text(sim::check::in_whole_ms(debt.waited)) +
           " ago and nothing kept it from its leader " + cluster.name(*leader);
  }

  sim::Time looked_{};
  std::uint64_t committed_ = 0;
  NewestLeader<N, standing_of, Electorate> leader_;
  sim::check::PerNode<Debt> debts_;
  sim::check::Restarts restarts_;
  bool caught_up_ = false;
};

/// A server knows its leader. It names the leader to clients, and may stand in the way of others as long as it does not follow. The
/// time counts while the server is in touch with a leader that can commit, and starts again with every new one.
template <class N, Standing (*standing_of)(const N&, std::size_t), class Electorate = AllVote<N>>
class KnowsLeader {
 public:
  static constexpr sim::Duration kWithin{1'000'000'000};

  /// Looks every 50 ms, independently of the events between. If the last look is long ago, all servers were paused or down.
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    // A host that takes the leader's host for dead makes its server forget the leader after each heartbeat, perhaps between two
    // looks. Only a change counts, so that the answer does not depend on how often the claim is asked.
    const std::optional<sim::NodeId>& named = cluster.node(changed).leader;
    if (named != named_[changed]) {
      named_[changed] = named;
      if (named && named == known_) since_.of(cluster, changed).time = cluster.now();
    }
    if (cluster.now() - looked_ < sim::Duration{50'000'000}) return {};
    const bool slept = cluster.now() - looked_ > sim::Duration{500'000'000};
    looked_ = cluster.now();
    const std::optional<sim::NodeId> leader = leader_.find(cluster);
    known_ = leader;
    for (const sim::NodeId id : cluster.members()) {
      const auto at_rest = [&](sim::NodeId server) { return standing_of(cluster.node(server), cluster.members().size()).rests; };
      const bool rests = leader && (at_rest(*leader) || at_rest(id));
      const auto [since, restarted] = since_.enter(cluster, id);
      const bool same = !slept && since.epoch == leader_.epoch() && !restarted;
      const bool ignorant = same && leader && !rests && cluster.node(id).leader != leader;
      if (ignorant && cluster.in_touch(id, *leader) && Electorate::feeds(cluster, *leader, id)) {
        if (!cluster.overdue(looked_ - since.time, kWithin)) continue;
        return cluster.name(id) + " has not known its leader " + cluster.name(*leader) + " for " +
               to_text(sim::check::in_whole_ms(looked_ - since.time)) + ", though no fault keeps them apart";
      }
      since = {looked_, leader_.epoch()};
    }
    return {};
  }

 private:
  struct Since {
    sim::Time time{};         // when it last knew the leader, or could not know it
    std::uint64_t epoch = 0;  // of the leader
  };
  sim::Time looked_{};
  NewestLeader<N, standing_of, Electorate> leader_;
  std::optional<sim::NodeId> known_;  // the leader at the last look
  sim::check::PerLife<Since> since_;
  sim::check::PerNode<std::optional<sim::NodeId>> named_;  // whom each server took for its leader after its last event
};

/// The reads of a leader that wait for a confirmation.
template <class Read>
struct WaitingReads {
  std::uint64_t epoch = 0;  ///< in which this server leads; 0: it does not
  std::uint64_t round = 0;  ///< the newest round of messages that asks for confirmations
  bool asks = false;        ///< this round is for reads, and not confirmed yet
  bool may_ask = false;     ///< the leader knows the newest state, so that a round for reads may begin
  const std::vector<Read>* reads = nullptr;
};

/// A read is confirmed by a round of messages that began after the read had come (§6.4), and it waits for nothing else.
template <class N, class Read, WaitingReads<Read> (*waiting_in)(const N&)>
class ReadsAreAsked {
 public:
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    const WaitingReads<Read> now = waiting_in(cluster.node(changed));
    Seen& seen = seen_[changed];
    if (now.epoch == 0 || now.reads->empty()) {
      seen.keep(now);
      return {};
    }
    const bool new_round = seen.epoch != now.epoch || seen.round != now.round;
    for (const Read& read : *now.reads) {
      const auto who = [&] { return cluster.name(changed) + " lets a read of " + cluster.name(read.session.client) + " wait "; };
      if (read.round == 0 && !now.asks && now.may_ask) return who() + "and asks nobody to confirm it";
      if (read.round == 0 || new_round || std::find(seen.reads.begin(), seen.reads.end(), read) != seen.reads.end()) continue;
      return who() + "for round " + std::to_string(read.round) + ", which began before the read came";
    }
    seen.keep(now);
    return {};
  }

 private:
  struct Seen {
    std::uint64_t epoch = 0;
    std::uint64_t round = 0;
    std::vector<Read> reads;

    // In place, so that the vector keeps its memory.
    void keep(const WaitingReads<Read>& now) {
      epoch = now.epoch;
      round = now.round;
      reads.clear();
      if (now.epoch != 0) reads = *now.reads;
    }
  };
  sim::check::PerNode<Seen> seen_;
};

/// What a server's log still has.
struct KeptLog {
  std::uint64_t first = 0;    ///< its first entry: a cut changes this
  std::uint64_t applied = 0;  ///< number of its entries that are applied, and so could be in a snapshot
};

/// Logs do not grow without end (dissertation, §5). More than twice `snapshot_after` applied entries are too many, if the log grows
/// for a while and is not cut. Saving a snapshot takes time, and a server that is cut off has no reason to take another one.
template <class N, KeptLog (*kept_by)(const sim::check::Cluster<N>&, sim::NodeId)>
class LogIsCut {
 public:
  static constexpr sim::Duration kWithin{3'000'000'000};
  static constexpr sim::Duration kRest{500'000'000};  // without a new entry for so long, the log does not grow

  /// Looks every 100 ms, independently of the events between.
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId) {
    if (cluster.now() - looked_ < sim::Duration{100'000'000}) return {};
    looked_ = cluster.now();
    for (const sim::NodeId id : cluster.members()) {
      if (auto violation = look_at(cluster, id)) return violation;
    }
    return {};
  }

 private:
  struct Since {
    sim::Time time{};  // when the log was last cut, short enough or at rest, or a fault affected the server
    sim::Time grew{};  // when it last got an entry, or `time` if that is later
    KeptLog log{};
  };

  sim::check::Violation look_at(const sim::check::Cluster<N>& cluster, sim::NodeId id) {
    const auto [since, restarted] = since_.enter(cluster, id);
    const std::uint64_t wanted = cluster.node(id).config.snapshot_after;
    const KeptLog log = wanted == 0 ? KeptLog() : kept_by(cluster, id);
    const bool rests = looked_ - since.grew > kRest;
    const bool cut = log.first != since.log.first || log.applied < since.log.applied;
    if (log.applied <= wanted * 2 || rests || cut || !cluster.in_touch(id, id) || restarted)
      since = {.time = looked_, .grew = looked_, .log = log};
    if (log.applied > since.log.applied) since.grew = looked_;
    since.log = log;
    if (!cluster.overdue(looked_ - since.time, kWithin)) return {};
    return cluster.name(id) + " has kept " + std::to_string(log.applied) + " applied entries in its log for " +
           to_text(sim::check::in_whole_ms(looked_ - since.time)) + ", but should take a snapshot after " + std::to_string(wanted);
  }

  sim::Time looked_{};
  sim::check::PerLife<Since> since_;
};

/// Reached when a server was behind for a while, and caught up. So KeepsUp had something to judge.
template <class N, Standing (*standing_of)(const N&, std::size_t)>
class CatchesUp {
 public:
  bool operator()(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    watch_(cluster, changed);
    return watch_.caught_up();
  }

 private:
  KeepsUp<N, standing_of> watch_;
};

/// A leader that a majority can work with stays. Lost messages sometimes depose one. A timer that is not reset does so several
/// times per second. So does a server that is half cut off: it hears no leader, but the others hear it. Pre-vote prevents that
/// (§9.6).
template <class N, Standing (*standing_of)(const N&, std::size_t), class Electorate = AllVote<N>>
class SteadyLeader {
 public:
  static constexpr std::size_t kMostLeaders = 5;          // in kKeepsUpWithin
  static constexpr std::size_t kMostWithoutAsking = 10;   // used if one server that misses a few heartbeats deposes its leader
  static constexpr sim::Duration kElection{500'000'000};  // an election may be the answer to a fault that is over by now

  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    const auto servers = Electorate::servers(cluster);
    if (std::find(servers.begin(), servers.end(), changed) == servers.end()) return {};
    if (cluster.now() - looked_ >= sim::Duration{20'000'000}) {
      looked_ = cluster.now();
      if (!served(cluster)) troubled_ = looked_;
    }
    const Standing s = standing_of(cluster.node(changed), servers.size());
    if (!s.leads || s.epoch <= led_) return {};
    led_ = s.epoch;
    const bool troubled = cluster.now() - troubled_ < kElection;
    const bool held_up = cluster.held_back(kElection).longest * 2 >= cluster.node(changed).config.election_timeout_min;
    if (troubled || held_up || s.invited || !served(cluster)) changes_.clear();
    leader_ = changed;
    elected_.of(cluster, changed) = true;
    std::erase_if(changes_, [&](sim::Time at) { return cluster.now() - at > kKeepsUpWithin; });
    changes_.push_back(cluster.now());
    if (changes_.size() <= (s.asks_first ? kMostLeaders : kMostWithoutAsking)) return {};
    return cluster.name(changed) + " is the leader number " + std::to_string(changes_.size()) + " within " +
           to_text(changes_.back() - changes_.front()) + ", though a majority could work with each of them";
  }

 private:
  // Whether there was no reason to replace a leader: it has not crashed since, is not asked to go, and a quorum can work with it.
  bool served(const sim::check::Cluster<N>& cluster) {
    if (!leader_ || !cluster.up(*leader_) || !elected_.of(cluster, *leader_)) return false;
    if (standing_of(cluster.node(*leader_), cluster.members().size()).leaving) return false;
    const auto reached = [&](sim::NodeId id) { return id == *leader_ || cluster.in_touch(id, *leader_); };
    return Electorate::is_quorum(cluster, *leader_, reached);
  }

  sim::Time looked_{};
  sim::Time troubled_{};  // last time at which the leader had no majority to work with
  std::uint64_t led_ = 0;
  std::optional<sim::NodeId> leader_;
  sim::check::PerLife<bool> elected_;
  std::vector<sim::Time> changes_;
};

/// A snapshot that a leader has sent to a server.
struct SentSnapshot {
  std::uint64_t match = 0;  ///< the entries that this server has, as far as the leader knows
  sim::Time resend{};       ///< when it may be sent again, by the leader's clock
};
struct SentSnapshots {
  std::uint64_t epoch = 0;                ///< in which this server leads; 0: it does not
  std::vector<SentSnapshot> to_server{};  ///< by place among the servers
  std::vector<sim::NodeId> servers{};     ///< empty: the members
};

/// A leader sends a snapshot again only after snapshot_resend. A snapshot is large: otherwise it fills a slow network. An answer
/// between two looks can be a reason to send it sooner, so this counts only if it happens several times in a row.
template <class N, SentSnapshots (*sent_by)(const N&)>
class SnapshotsAreSpaced {
 public:
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId) {
    for (const sim::NodeId id : cluster.members()) {
      SentSnapshots now = sent_by(cluster.node(id));
      SentSnapshots& before = seen_[id];
      if (now.epoch == 0 && before.epoch == 0) continue;
      sim::check::Violation violation = compare(cluster, id, before, now);
      before = std::move(now);
      if (violation) return violation;
    }
    return {};
  }

 private:
  static constexpr std::uint32_t kMost = 3;

  sim::check::Violation compare(const sim::check::Cluster<N>& cluster, sim::NodeId id, const SentSnapshots& before,
                                const SentSnapshots& now) {
    std::vector<std::uint32_t>& early = early_[id];
    if (now.epoch == 0 || now.epoch != before.epoch || now.servers != before.servers) {
      early.assign(now.to_server.size(), 0);
      return {};
    }
    for (std::size_t i = 0; i < now.to_server.size(); ++i) {
      const SentSnapshot& last = before.to_server[i];
      const sim::Duration apart = now.to_server[i].resend - last.resend;
      if (apart == sim::Duration{}) continue;
      const bool again = last.resend != sim::Time{} && now.to_server[i].match == last.match;
      early[i] = again && apart < cluster.node(id).config.snapshot_resend ? early[i] + 1 : 0;
      if (early[i] < kMost) continue;
      const sim::NodeId to = now.servers.empty() ? cluster.members()[i] : now.servers[i];
      return cluster.name(id) + " has sent a snapshot to " + cluster.name(to) + " again after " + to_text(apart) +
             ", though there was no answer";
    }
    return {};
  }

  sim::check::PerNode<SentSnapshots> seen_;
  sim::check::PerNode<std::vector<std::uint32_t>> early_;  // by place among the servers: how often in a row it was too early
};

/// The answers that a leader has got.
struct Answers {
  std::uint64_t epoch = 0;            ///< in which this server leads; 0: it does not, or it need not step down
  std::size_t quorum = 0;             ///< number of servers, itself included, that must answer it
  sim::Duration timeout{};            ///< the longest time between two looks at the answers
  std::vector<std::uint64_t> rounds;  ///< by place among the voters: the newest round of messages that each has answered
  std::vector<sim::NodeId> voters{};  ///< empty: the members
};

/// A leader steps down soon after a majority has stopped answering it (§6.2). Otherwise its clients wait for it in vain. The time
/// counts while no fault affects the leader itself.
template <class N, Answers (*answers_to)(const N&, std::size_t), class Electorate = AllVote<N>>
class LeaderIsAnswered {
 public:
  /// Looks every 50 ms, independently of the events between.
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId) {
    if (cluster.now() - looked_ < sim::Duration{50'000'000}) return {};
    const bool slept = cluster.now() - looked_ > sim::Duration{500'000'000};
    looked_ = cluster.now();
    for (const sim::NodeId id : Electorate::servers(cluster)) {
      Answers now = answers_to(cluster.node(id), cluster.members().size());
      Seen& seen = seen_[id];
      if (now.epoch == 0 && seen.answers.epoch == 0) continue;
      const bool same = now.epoch == seen.answers.epoch && now.voters == seen.answers.voters;
      if (slept || now.epoch == 0 || !same || !cluster.in_touch(id, id)) {
        seen.heard.assign(now.rounds.size(), looked_);
        seen.answers = std::move(now);
        continue;
      }
      for (std::size_t i = 0; i < now.rounds.size(); ++i) {
        const sim::NodeId voter = now.voters.empty() ? cluster.members()[i] : now.voters[i];
        if (now.rounds[i] != seen.answers.rounds[i] || voter == id) seen.heard[i] = looked_;
      }
      const sim::Duration most = now.timeout * kTimeouts + sim::Duration{200'000'000};
      const auto recent = std::ranges::count_if(seen.heard, [&](sim::Time heard) { return looked_ - heard <= most; });
      if (static_cast<std::size_t>(recent) < now.quorum) {
        std::vector<sim::Time> newest = seen.heard;
        std::sort(newest.begin(), newest.end(), std::greater<>());
        const sim::Duration silent = looked_ - newest[now.quorum - 1];
        return cluster.name(id) + " still leads, though fewer than " + std::to_string(now.quorum) +
               " servers, itself included, have answered it for " + to_text(silent);
      }
      seen.answers = std::move(now);
    }
    return {};
  }

 private:
  // It looks once in each timeout, and asks for a new answer after each look. An answer for a read may be older by one look.
  static constexpr std::int64_t kTimeouts = 4;
  struct Seen {
    Answers answers;
    std::vector<sim::Time> heard;  // by place: when the last new answer was seen
  };
  sim::Time looked_{};
  sim::check::PerNode<Seen> seen_;
};

}  // namespace protocols
