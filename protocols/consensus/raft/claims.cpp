#include "protocols/consensus/raft/claims.hpp"

#include <algorithm>
#include <string>

namespace protocols::raft {
namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

// Inlined, the name of the log is compared as a constant.
[[gnu::flatten]] const sim::CowLog<Entry>& log_of(const Cluster& cluster, sim::NodeId id) {
  return cluster.log<Entry>(id, Node::kLog);
}

// The term of the entry at i. The entry is in the log, or is the snapshot's last.
std::uint64_t term_at(const Node& node, const sim::CowLog<Entry>& log, std::uint64_t i) {
  return i < log.first() || i > log.last() ? node.base_term : log.at(i).term;
}

// The configuration of a server. In a group that nodes join, it is the members.
Members members_of(const Cluster& cluster, const Node& node) {
  return node.members.voters.empty() ? Members::of(cluster.members(), 0) : node.members;
}

}  // namespace

bool DiskWatch::changed(const Cluster& cluster, sim::NodeId id) {
  const auto [seen, restarted] = written_.enter(cluster, id);
  const std::uint64_t written = cluster.disk(id).written();
  return std::exchange(seen, written) != written || restarted;
}

// ---- elections ------------------------------------------------------------------------------------------------------

Violation ElectionSafety::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.role != Role::leader || led_[changed] == node.term) return {};
  led_[changed] = node.term;
  const auto at =
      std::lower_bound(leaders_.begin(), leaders_.end(), node.term, [](const auto& l, std::uint64_t t) { return l.first < t; });
  if (at == leaders_.end() || at->first != node.term) {
    leaders_.insert(at, {node.term, changed});
    return {};
  }
  if (at->second == changed) return {};
  return cluster.name(at->second) + " and " + cluster.name(changed) + " were both elected leader of term " + text(node.term);
}

Violation OneVotePerTerm::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (auto violation = look_at_voter(cluster, changed)) return violation;
  return cluster.node(changed).role == Role::follower ? Violation() : look_at_candidate(cluster, changed);
}

Violation OneVotePerTerm::look_at_voter(const Cluster& cluster, sim::NodeId id) {
  const Node& node = cluster.node(id);
  Promise& promise = promises_[id];
  const bool news = promise.term != node.term || promise.vote != node.voted_for;
  if (!news && promise.told) return {};
  if (news) {
    promise.term = node.term;
    promise.vote = node.voted_for;
    promise.written = cluster.disk(id).written();
    promise.told = !node.voted_for;  // no vote to tell
    // Nobody votes in term 0. But a server that loses its first vote in a crash is back in it.
    const bool has_told = promise.told_term > 0;
    if (has_told && promise.told_term == node.term && node.voted_for != promise.told_vote) {
      return cluster.name(id) + " voted for " + cluster.name(promise.told_vote) + " in term " + text(node.term) +
             ", and now, in the same term, " + (node.voted_for ? "for " + cluster.name(*node.voted_for) : "has forgotten it");
    }
  }
  // A server that went down in this very event has told nobody.
  if (node.voted_for && cluster.up(id) && cluster.disk(id).synced() >= promise.written) {
    promise.told = true;
    promise.told_term = node.term;
    promise.told_vote = *node.voted_for;
  }
  return {};
}

Violation OneVotePerTerm::look_at_candidate(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Count& seen = counted_[changed];
  if (seen.term == node.term && seen.votes == node.votes.size()) return {};
  if (seen.term != node.term) {
    seen = {node.term, 0};
    std::uint64_t lowest = node.term;
    for (const sim::NodeId id : cluster.members()) lowest = std::min(lowest, cluster.node(id).term);
    cast_.erase(cast_.begin(), cast_.lower_bound(lowest));
  }
  std::vector<Cast>& cast = cast_[node.term];
  for (; seen.votes < node.votes.size(); ++seen.votes) {
    const sim::NodeId voter = node.votes[seen.votes];
    const Promise& promise = promises_[voter];
    const bool saved = cluster.disk(voter).synced() >= promise.written;
    if (cluster.up(voter) && promise.term == node.term && promise.vote == changed && !promise.told && !saved) {
      return cluster.name(changed) + " counts the vote of " + cluster.name(voter) + " in term " + text(node.term) +
             ", which a crash could still make it forget";
    }
    const auto at = std::find_if(cast.begin(), cast.end(), [&](const Cast& c) { return c.voter == voter; });
    if (at == cast.end()) {
      cast.push_back({voter, changed});
    } else if (at->candidate != changed) {
      return cluster.name(at->candidate) + " and " + cluster.name(changed) + " both count the vote of " + cluster.name(voter) +
             " in term " + text(node.term);
    }
  }
  return {};
}

Violation TermStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::uint64_t term = cluster.node(changed).term;
  const sim::Disk& disk = cluster.disk(changed);
  Seen& seen = seen_[changed];
  if (seen.term != term) {
    seen.term = term;
    seen.written = disk.written();
    if (term < seen.told) return cluster.name(changed) + " was in term " + text(seen.told) + ", and is now in term " + text(term);
  }
  // A server that went down in this very event has told nobody.
  if (seen.told < term && cluster.up(changed) && disk.synced() >= seen.written) seen.told = term;
  return {};
}

Violation pre_votes_are_votes(const Cluster& cluster, sim::NodeId changed) {
  for (const PreVoted& it : cluster.told<PreVoted>()) {
    const auto& log = log_of(cluster, changed);
    const std::uint64_t last_term = term_at(cluster.node(changed), log, log.last());
    if (it.last_term > last_term || (it.last_term == last_term && it.last_index >= log.last())) continue;
    return cluster.name(changed) + " would vote for a server whose log ends with entry " + text(it.last_index) + " of term " +
           text(it.last_term) + ", but its own log ends with entry " + text(log.last()) + " of term " + text(last_term);
  }
  return {};
}

Violation ProtectionEnds::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  sim::Time& heard = heard_[changed];
  const auto refusals = cluster.told<LeaderProtected>();
  const bool refuses = refusals.begin() != refusals.end();
  if (!refuses) {
    if (node.leader && cluster.happening().from == *node.leader) heard = cluster.now();
    return {};
  }
  const bool rests = node.applier.pulse != log::Pulse::steady;
  if (node.role == Role::leader || rests || !cluster.in_touch(changed, changed)) return {};
  const sim::Duration passed = cluster.now() - heard;
  if (passed <= node.config.election_timeout_min * 5 / 4) return {};  // clocks differ a little
  return cluster.name(changed) + " refuses a vote because it hears from its leader, but it has not heard from it for " +
         to_text(passed);
}

bool may_vote(const Node& node) { return node.repair_until == 0 && node.applier.runs(); }

Violation NamesElected::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const auto at =
      std::lower_bound(leaders_.begin(), leaders_.end(), node.term, [](const auto& l, std::uint64_t t) { return l.first < t; });
  const bool known = at != leaders_.end() && at->first == node.term;
  if (node.role == Role::leader && !known) leaders_.insert(at, {node.term, changed});
  if (!node.leader || node.role == Role::leader || node.applier.pulse == log::Pulse::closed) return {};
  if (known && at->second == *node.leader && *node.leader != changed) return {};
  return cluster.name(changed) + " names " + cluster.name(*node.leader) + " as the leader of term " + text(node.term) +
         (*node.leader == changed ? ", but does not lead" : ", which was not elected in it");
}

// A round that only checks the quorum, and not for reads, is the quorum's own.
Violation ReadsAreConfirmed::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::pair now{node.term, node.read_round};
  const bool begins = std::exchange(begun_[changed], now) != now;
  if (node.role != Role::leader) return {};
  const auto early = [&](const Progress& p) { return p.acked_round >= node.read_round && node.read_round > 0; };
  const auto found = begins ? std::find_if(node.progress.begin(), node.progress.end(), early) : node.progress.end();
  if (found != node.progress.end()) {
    return cluster.name(changed) + " takes round " + text(found->acked_round) + " as confirmed by " + cluster.name(found->node) +
           ", but only now begins round " + text(node.read_round) + " of term " + text(node.term);
  }
  if (node.reading || node.read_round <= node.quorum_round || std::exchange(confirmed_[changed], now) == now) return {};
  const auto confirmed = [&](const Progress& p) { return p.node == changed || p.acked_round >= node.read_round; };
  const auto servers = std::count_if(node.progress.begin(), node.progress.end(), confirmed);
  const auto confirms = [&](sim::NodeId id) {
    return std::any_of(node.progress.begin(), node.progress.end(), [&](const Progress& p) { return p.node == id && confirmed(p); });
  };
  if (node.members.voters.empty() ? static_cast<std::size_t>(servers) > node.progress.size() / 2 : node.members.is_quorum(confirms))
    return {};
  return cluster.name(changed) + " answers reads after round " + text(node.read_round) + ", but only " +
         text(static_cast<std::uint64_t>(servers)) + " servers have confirmed it";
}

WaitingReads<PendingRead> waiting_reads(const Node& node) {
  return {.epoch = node.role == Role::leader ? node.term : 0,
          .round = node.read_round,
          .asks = node.reading,
          .may_ask = node.commit_index >= node.noop_index,
          .reads = &node.reads};
}

// ---- logs -----------------------------------------------------------------------------------------------------------

Violation LeaderAppendOnly::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Seen& seen = seen_[changed];
  if (node.role != Role::leader) {
    seen.term = 0;
    return {};
  }
  if (!disks_.changed(cluster, changed) && seen.term == node.term) return {};
  const auto& log = log_of(cluster, changed);
  if (seen.term == node.term) {
    if (log.last() < seen.last) {
      return cluster.name(changed) + ", leader of term " + text(node.term) + ", cut its log from entry " + text(seen.last) +
             " back to " + text(log.last());
    }
    if (log.last() == seen.last) return {};
    if (seen.last >= log.first() &&
        (log.at(seen.last).term != seen.last_term || log.at(seen.last).command.digest() != seen.last_digest)) {
      return cluster.name(changed) + ", leader of term " + text(node.term) + ", overwrote its entry " + text(seen.last);
    }
  }
  const bool empty = log.empty();
  seen = {node.term, log.last(), empty ? 0 : log.at(log.last()).term, empty ? 0 : log.at(log.last()).command.digest()};
  return {};
}

const LogMatching::Known* LogMatching::find(std::uint64_t i, std::uint64_t term) const {
  if (i >= main_.first() && i <= main_.last() && main_.at(i).term == term) return &main_.at(i);
  const auto at = rest_.find({i, term});
  return at == rest_.end() ? nullptr : &at->second;
}

Violation LogMatching::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!disks_.changed(cluster, changed)) return {};
  const Node& node = cluster.node(changed);
  const auto& log = log_of(cluster, changed);
  Seen& seen = seen_[changed];
  const std::uint64_t last_term = term_at(node, log, log.last());
  if (log.last() == seen.last && last_term == seen.last_term && log.first() == seen.first) return {};
  // If the last known entry is still there, so are all before it. Otherwise it is unknown which entries are new, and all are
  // checked.
  const bool extended = seen.last >= log.first() && seen.last <= log.last() && log.at(seen.last).term == seen.last_term;
  const bool cut_before = log.first() != seen.first;
  const std::uint64_t from = extended ? seen.last + 1 : log.first();
  seen = {log.first(), log.last(), last_term};
  if (cut_before) forget(cluster);
  if (cut_before && extended) {  // does the rest of the log follow its snapshot?
    if (auto violation = look_at(cluster, changed, log, log.first())) return violation;
  }
  for (std::uint64_t i = from; i <= log.last(); ++i) {
    if (auto violation = look_at(cluster, changed, log, i)) return violation;
  }
  return {};
}

Violation LogMatching::look_at(const Cluster& cluster, sim::NodeId id, const sim::CowLog<Entry>& log, std::uint64_t i) {
  if (i < main_.first()) return {};
  sim::Digest digest;
  if (i > 1) {
    const Known* before = find(i - 1, term_at(cluster.node(id), log, i - 1));
    if (before == nullptr) return {};  // older than the remembered entries
    digest.add(before->digest);
  }
  const Entry& entry = log.at(i);
  digest.add(entry.term, entry.command.digest());
  if (const Known* known = find(i, entry.term); known == nullptr) {
    const Known fresh{entry.term, digest.value(), id};
    if (i == main_.last() + 1) {
      main_.append(fresh);
    } else {
      rest_.emplace(std::pair{i, entry.term}, fresh);
    }
  } else if (known->digest != digest.value()) {
    const std::string entry_text = "entry " + text(i) + " of term " + text(entry.term);
    if (known->by == id) return "the log of " + cluster.name(id) + " below its " + entry_text + " is not what it was";
    return cluster.name(known->by) + " and " + cluster.name(id) + " both have " + entry_text +
           ", but their logs differ at or below it";
  }
  return {};
}

void LogMatching::forget(const Cluster& cluster) {
  const std::uint64_t keep = std::min(log::lowest_base(cluster), main_.last() + 1);
  main_.compact(keep);
  rest_.erase(rest_.begin(), rest_.lower_bound({keep, 0}));
}

Violation MatchIsReplicated::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& leader = cluster.node(changed);
  if (leader.role != Role::leader) return {};
  Seen& seen = seen_[changed];
  if (seen.term != leader.term) seen = {leader.term, {}};
  seen.match.resize(leader.progress.size());
  for (std::size_t place = 0; place < seen.match.size(); ++place) {
    const std::uint64_t match = leader.progress[place].match;
    if (std::exchange(seen.match[place], match) >= match || match <= leader.base_index) continue;
    const sim::NodeId id = leader.progress[place].node;
    if (!cluster.up(id) && !has(cluster.members(), id)) continue;  // its disk may be gone with it
    const Node& server = cluster.node(id);
    const auto& log = log_of(cluster, id);
    if (server.term > leader.term || server.repair_until >= match || match <= server.base_index || match < log.first()) continue;
    const std::uint64_t term = term_at(leader, log_of(cluster, changed), match);
    if (match <= log.last() && log.at(match).term == term) continue;
    return cluster.name(changed) + ", leader of term " + text(leader.term) + ", counts entry " + text(match) + " of term " +
           text(term) + " as replicated on " + cluster.name(id) + ", which " +
           (match > log.last() ? "does not have it" : "has one of term " + text(log.at(match).term) + " there");
  }
  return {};
}

// ---- what is committed ----------------------------------------------------------------------------------------------

bool Committed::look(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.base_index != base_[changed]) {
    base_[changed] = node.base_index;
    terms_.compact(std::min(log::lowest_base(cluster), terms_.last() + 1));
  }
  if (node.role != Role::leader || node.commit_index <= terms_.last()) return false;
  const auto& log = log_of(cluster, changed);
  while (terms_.last() < node.commit_index) terms_.append(term_at(node, log, terms_.last() + 1));
  auto at = std::lower_bound(marks_.begin(), marks_.end(), node.term, [](const Mark& m, std::uint64_t t) { return m.in_term < t; });
  if (at == marks_.end() || at->in_term != node.term) at = marks_.insert(at, {node.term, 0});
  at->up_to = terms_.last();
  return true;
}

std::uint64_t Committed::before(std::uint64_t term) const {
  const auto at =
      std::lower_bound(marks_.begin(), marks_.end(), term, [](const Mark& m, std::uint64_t t) { return m.in_term < t; });
  return at == marks_.begin() ? 0 : (at - 1)->up_to;
}

std::uint64_t Committed::committed_in(std::uint64_t i) const {
  const auto at = std::find_if(marks_.begin(), marks_.end(), [&](const Mark& m) { return i <= m.up_to; });
  return at == marks_.end() ? 0 : at->in_term;
}

bool Committed::held(const Cluster& cluster, sim::NodeId id, std::uint64_t i) const {
  const Node& node = cluster.node(id);
  const auto& log = log_of(cluster, id);
  if (i <= node.base_index || i < log.first() || i < terms_.first()) return true;
  return i <= log.last() && log.at(i).term == terms_.at(i);
}

Violation LeaderCompleteness::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (committed_.look(cluster, changed)) {
    // A deposed leader that does not know it yet may have committed late. Every leader of a later term must have that entry too.
    for (const sim::NodeId id : cluster.members()) {
      if (id == changed || cluster.node(id).role != Role::leader) continue;
      if (auto violation = lacks(cluster, id)) return violation;
    }
  }
  const Node& node = cluster.node(changed);
  if (node.role != Role::leader || led_[changed] == node.term) return {};
  led_[changed] = node.term;
  return lacks(cluster, changed);
}

Violation LeaderCompleteness::lacks(const Cluster& cluster, sim::NodeId id) const {
  const std::uint64_t i = committed_.before(cluster.node(id).term);
  if (i == 0 || committed_.held(cluster, id, i)) return {};
  return cluster.name(id) + " leads term " + text(cluster.node(id).term) + " without entry " + text(i) + " of term " +
         text(committed_.term_of(i)) + ", which was committed in term " + text(committed_.committed_in(i));
}

Violation CommittedStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (committed_.look(cluster, changed)) {
    const Node& leader = cluster.node(changed);
    if (members_ != leader.members) members_ = leader.members;
    if (const std::string few = too_few(cluster, committed_.index()); !few.empty()) {
      return cluster.name(changed) + " takes entry " + text(committed_.index()) + " of term " + text(committed_.term()) +
             " for committed, but " + few;
    }
  }
  if (!disks_.changed(cluster, changed)) return {};
  const auto& log = log_of(cluster, changed);
  Seen& seen = seen_[changed];
  const std::uint64_t last_term = term_at(cluster.node(changed), log, log.last());
  const bool grew = log.last() > seen.last || (log.last() == seen.last && last_term == seen.last_term);
  const bool replaced = grew && log.last() > seen.last && seen.last >= log.first() && log.at(seen.last).term != seen.last_term;
  seen = {log.last(), last_term};
  if ((grew && !replaced) || committed_.index() == 0) return {};
  const std::uint64_t i = committed_.index();
  const std::string few = too_few(cluster, i);
  if (few.empty()) return {};
  return "entry " + text(i) + " of term " + text(committed_.term()) + " was committed in term " + text(committed_.committed_in(i)) +
         ", but now that " + cluster.name(changed) + " lost it " + few;
}

// A server that knows its loss counts as a holder: it lets no leader be elected without the entry. After a restart, before it has
// started, that knowledge is on its disk.
std::string CommittedStays::too_few(const Cluster& cluster, std::uint64_t i) const {
  const auto guards = [&](sim::NodeId id) {
    return cluster.node(id).repair_until >= i || (!cluster.up(id) && cluster.saved<Repair>(id).until >= i);
  };
  const auto has_left = [&](sim::NodeId id) { return !cluster.up(id) && !has(cluster.members(), id); };
  const auto holds = [&](sim::NodeId id) { return committed_.held(cluster, id, i) || guards(id) || has_left(id); };
  const std::span<const sim::NodeId> voters = members_.voters.empty() ? cluster.members() : members_.voters;
  for (const std::span<const sim::NodeId> half : {voters, std::span<const sim::NodeId>(members_.outgoing)}) {
    const auto holders = static_cast<std::size_t>(std::count_if(half.begin(), half.end(), holds));
    if (!half.empty() && holders <= half.size() / 2)
      return "only " + text(holders) + " of " + text(half.size()) + " servers hold it";
  }
  return {};
}

// ---- what is applied ------------------------------------------------------------------------------------------------

std::optional<log::AppliedEntry> AppliedEntries::at(const Cluster& cluster, sim::NodeId id, std::uint64_t i) {
  const auto& log = log_of(cluster, id);
  if (i < log.first() || i > log.last()) return {};
  const Entry& entry = log.at(i);
  return {{.term = entry.term, .command = entry.command.digest(), .by = id}};
}

std::string AppliedEntries::conflict(const Cluster& cluster, std::uint64_t i, const log::AppliedEntry& first,
                                     const log::AppliedEntry& second) {
  return cluster.name(first.by) + " applied an entry of term " + text(first.term) + " at index " + text(i) + ", and " +
         cluster.name(second.by) + (first.term == second.term ? " another one" : " one") + " of term " + text(second.term);
}

KeptLog kept_log(const Cluster& cluster, sim::NodeId id) {
  const std::uint64_t first = log_of(cluster, id).first();
  const std::uint64_t applied = cluster.node(id).applied_index;
  return {first, applied - std::min(first - 1, applied)};
}

Standing standing(const Node& node, std::size_t nodes) {
  return {.leads = node.role == Role::leader,
          .epoch = node.term,
          .committed = node.commit_index,
          .applied = node.applied_index,
          .quorum = nodes / 2 + 1,
          .asks_first = node.config.pre_vote,
          .invited = node.invited,
          .leaving = node.successor.has_value(),
          .rests = !node.applier.runs()};
}

Answers answers_to(const Node& node, std::size_t nodes) {
  if (node.role != Role::leader || !node.config.check_quorum || !node.applier.runs()) return {};
  Answers out{.epoch = node.term, .quorum = nodes / 2 + 1, .timeout = node.config.election_timeout_max, .rounds = {}};
  // Joint consensus needs a majority of the old voters as well. To ask only for the new ones is never wrong.
  out.voters = node.members.voters;
  out.rounds.reserve(node.progress.size());
  if (!out.voters.empty()) out.quorum = out.voters.size() / 2 + 1;
  for (const Progress& p : node.progress) {
    // A log that often rests begins no rounds, because each waking restarts its timer. There, only `match` shows an answer.
    if (out.voters.empty() || std::ranges::binary_search(out.voters, p.node)) out.rounds.push_back(p.acked_round + p.match);
  }
  return out;
}

// A server that has answered gets entries again, and may soon need another snapshot.
SentSnapshots sent_snapshots(const Node& node) {
  if (node.role != Role::leader) return {};
  SentSnapshots out{.epoch = node.term};
  out.to_server.reserve(node.progress.size());
  out.servers.reserve(node.progress.size());
  for (const Progress& p : node.progress) {
    out.to_server.push_back({p.match, p.feed == Feed::snapshot ? p.resend : sim::Time{}});
    out.servers.push_back(p.node);
  }
  return out;
}

Violation RepairIsComplete::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::uint64_t lost = std::exchange(lost_[changed], node.repair_until);
  const std::uint64_t last = std::max(log_of(cluster, changed).last(), node.base_index);
  if (node.repair_until != 0 || last >= lost) return {};
  return cluster.name(changed) + " votes again, but its log ends with entry " + text(last) + ", and it had lost entries up to " +
         text(lost);
}

Violation flow_is_limited(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (node.role != Role::leader) continue;
    const std::uint64_t most = std::uint64_t{node.config.max_in_flight} * node.config.max_entries_per_append;
    for (const Progress& p : node.progress) {
      if (p.node == id || p.feed != Feed::replicate || p.next <= p.match + 1 + most) continue;
      return cluster.name(id) + " has sent " + text(p.next - 1 - p.match) + " entries to " + cluster.name(p.node) +
             " that are not answered, but at most " + text(most) + " are allowed";
    }
  }
  return {};
}

namespace {

// Whether a quorum of this server's voters, none of which has lost entries, can work with it and with each other.
bool has_working_quorum(const Cluster& cluster, sim::NodeId id) {
  const Members own = members_of(cluster, cluster.node(id));
  std::vector<sim::NodeId> group{id};
  for (const sim::NodeId other : own.everyone()) {
    if (other == id || !own.votes(other) || cluster.node(other).repair_until != 0) continue;
    if (std::ranges::all_of(group, [&](sim::NodeId one) { return cluster.in_touch(one, other); })) group.push_back(other);
  }
  return own.is_quorum([&](sim::NodeId one) { return has(group, one); });
}

// The core and the atlas leave a majority of all servers in working order. With learners among them, it may have too few votes.
bool majority_needs_learners(const Cluster& cluster) {
  const auto members = cluster.members();
  if (members.empty() || cluster.node(members.front()).config.learners == 0) return false;
  const auto up = [&](sim::NodeId id) { return cluster.up(id); };
  if (static_cast<std::size_t>(std::ranges::count_if(members, up)) <= members.size() / 2) return false;
  return std::ranges::none_of(
      members, [&](sim::NodeId id) { return up(id) && cluster.node(id).repair_until == 0 && has_working_quorum(cluster, id); });
}

}  // namespace

Violation leader_exists(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (node.applier.pulse == log::Pulse::closed) return {};  // this log is over
    if (!cluster.up(id) || node.role != Role::leader) continue;
    const auto follows = [&](sim::NodeId other) { return cluster.up(other) && cluster.node(other).term == node.term; };
    const Members& own = node.members;
    if (own.voters.empty()) {  // all members vote
      if (static_cast<std::size_t>(std::ranges::count_if(cluster.members(), follows)) > cluster.members().size() / 2) return {};
      continue;
    }
    if (!own.is_quorum(follows)) continue;
    const bool all_vote = own.outgoing.empty() && own.learners.empty() && std::ranges::equal(own.voters, cluster.members());
    if (all_vote && node.config.learners == 0) return {};
    const auto waits = [&](sim::NodeId other) { return !own.votes(other) && cluster.in_touch(id, other); };
    const Members wish = Members::of(cluster.members(), node.config.learners);
    const bool changed = own.everyone() == wish.everyone() && std::none_of(wish.voters.begin(), wish.voters.end(), waits);
    if (changed && own.outgoing.empty()) return {};
    return "the leader " + cluster.name(id) + " has not made the operator's changes: its members are " + cluster.text(own);
  }
  if (majority_needs_learners(cluster)) return {};
  return "no server leads a term that a majority is in";
}

}  // namespace protocols::raft
