#include "protocols/eventual/dynamo/promise_claims.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/eventual/dynamo/clients.hpp"

namespace protocols::dynamo {

namespace {

std::string named(std::uint32_t key) { return "key " + std::to_string(key); }

/// Whether a row has this version, or one that has replaced it.
bool has(const Row& row, const Version& version, Conflicts conflicts) {
  if (conflicts == Conflicts::siblings) return covers(row.seen, version.dot);
  return !row.versions.empty() && !wins(version, row.versions.front());
}

/// The same for all that a host keeps of a key, also for others.
bool host_has(const Node& node, std::uint32_t key, const Version& version) {
  const Conflicts conflicts = node.config.conflicts;
  if (const auto row = node.rows.find(key); row != node.rows.end() && has(*row->second.row, version, conflicts)) return true;
  if (node.hints.empty()) return false;
  const auto owners = node.replicas(key);
  return std::any_of(owners.begin(), owners.end(), [&](sim::NodeId owner) {
    const auto hint = node.hints.find(Hint{owner, key});
    return hint != node.hints.end() && has(*hint->second.row, version, conflicts);
  });
}

/// Whether the replica for which a hint is kept has got it. A host that starts in this instant has not read its disk yet.
bool owner_has(const Cluster& cluster, const Hint& hint, const Row& row) {
  const Node& owner = cluster.node(hint.owner);
  if (owner.placement->length == 0) return true;
  const auto own = owner.rows.find(hint.key);
  return own != owner.rows.end() && knows(*own->second.row, row, owner.config.conflicts);
}

}  // namespace

Violation answer_fits_row(const Cluster& cluster, sim::NodeId changed) {
  for (const Told& told : cluster.told<Told>()) {
    if (!told.reply) continue;
    if (told.reply->slot != told.session.slot || told.reply->sequence != told.sequence)
      return cluster.name(changed) + " answers another request than the one that it was asked";
    if (!told.read) {
      if (told.row->versions.size() == 1) continue;
      return cluster.name(changed) + " keeps " + std::to_string(told.row->versions.size()) + " versions of " + named(told.key) +
             " after a write that replaces them all";
    }
    const Version* expected = nullptr;
    for (const Version& v : told.row->versions) {
      if (!v.deleted && (expected == nullptr || wins(v, *expected))) expected = &v;
    }
    const std::string value = expected == nullptr ? "" : expected->value;
    if (told.reply->found == (expected != nullptr) && told.reply->value == value) continue;
    return cluster.name(changed) + " tells a client that " + named(told.key) + " has " +
           (told.reply->found ? '"' + told.reply->value + '"' : "no value") + ", but the read found " +
           (expected == nullptr ? "none" : '"' + value + '"');
  }
  return {};
}

// ---- quorums --------------------------------------------------------------------------------------------------------

// A host that was down a moment ago may have confirmed the write before that.
Violation QuorumsAreWhole::write(const Cluster& cluster, sim::NodeId changed, const Told& told) const {
  const Config& config = cluster.node(changed).config;
  const auto count = std::count_if(cluster.members().begin(), cluster.members().end(), [&](sim::NodeId id) {
    const Delivered* delivered = delivered_.find(index(id), told.key);
    return cluster.now() - cluster.since(id) <= config.request_timeout || host_has(cluster.node(id), told.key, told.version) ||
           (delivered != nullptr && has(*delivered->row, told.version, config.conflicts));
  });
  if (static_cast<std::uint32_t>(count) >= config.w) return {};
  return cluster.name(changed) + " confirms the write of \"" + told.version.value + "\" to " + named(told.key) + ", but only " +
         std::to_string(count) + " hosts have it, not " + std::to_string(config.w);
}

// What the hosts of the preference list had when a read began. A host that has started since then may have lost what was not on
// its disk.
void QuorumsAreWhole::begin(const Cluster& cluster, sim::NodeId changed, const Began& began) {
  const Node& node = cluster.node(changed);
  while (!expiring_.empty() && cluster.now() - expiring_.front().first > node.config.request_timeout) {
    asked_.erase(expiring_.front().second);
    expiring_.pop_front();
  }
  Asked asked{cluster.now(), {}};
  const auto owners = node.replicas(began.key);
  const auto hosts = node.placement->hosts(began.key);
  asked.rows.reserve(hosts.size());
  const SharedRow nothing;
  for (const sim::NodeId id : hosts) {
    if (!cluster.up(id)) continue;
    SharedRow row = nothing;
    const Node& host = cluster.node(id);
    if (const auto own = host.rows.find(began.key); own != host.rows.end()) row = own->second.row;
    for (std::size_t i = 0; i < owners.size() && !host.hints.empty(); ++i) {
      const auto hint = host.hints.find(Hint{owners[i], began.key});
      if (hint != host.hints.end()) row = merged(row, hint->second.row, node.config.conflicts);
    }
    asked.rows.emplace_back(id, row);
  }
  expiring_.emplace_back(cluster.now(), began.operation);
  asked_[began.operation] = std::move(asked);
}

const SharedRow* QuorumsAreWhole::had(const Cluster& cluster, std::uint64_t operation, std::uint32_t key, sim::NodeId host) const {
  const auto asked = asked_.find(operation);
  if (asked == asked_.end() || cluster.since(host) > asked->second.at) return nullptr;
  const Delivered* delivered = delivered_.find(index(host), key);
  if (delivered != nullptr && delivered->last >= asked->second.at) return nullptr;  // it was a hint, and is gone
  for (const auto& [id, row] : asked->second.rows) {
    if (id == host) return &row;
  }
  return nullptr;
}

// Answers that come while a read repairs others are not part of its result.
Violation QuorumsAreWhole::read(const Cluster& cluster, sim::NodeId changed, const Told& told) const {
  const Config& config = cluster.node(changed).config;
  const std::set<sim::NodeId> hosts(told.hosts.begin(), told.hosts.end());
  const auto count = std::count_if(hosts.begin(), hosts.end(), [&](sim::NodeId host) {
    const SharedRow* row = had(cluster, told.operation, told.key, host);
    return row == nullptr || (*row)->deleted() || knows(*told.row, **row, config.conflicts);
  });
  if (static_cast<std::size_t>(count) >= std::min<std::size_t>(config.r, cluster.members().size())) return {};
  return cluster.name(changed) + " answers a read of " + named(told.key) + " with what " + std::to_string(count) +
         " hosts had when it began, not " + std::to_string(config.r);
}

Violation QuorumsAreWhole::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Conflicts conflicts = cluster.node(changed).config.conflicts;
  for (const Hinted& hint : cluster.told<Hinted>()) {
    if (!hint.gone) continue;
    Delivered& delivered = delivered_(index(changed), hint.key);
    delivered.row = merged(delivered.row, hint.row, conflicts);
    delivered.last = cluster.now();
  }
  for (const Began& began : cluster.told<Began>()) begin(cluster, changed, began);
  for (const Told& told : cluster.told<Told>()) {
    if (Violation found = told.read ? read(cluster, changed, told) : write(cluster, changed, told)) return found;
  }
  for (const Repairs& repairs : cluster.told<Repairs>()) {
    if (cluster.node(changed).config.read_repair == ReadRepair::none)
      return cluster.name(changed) + " repairs " + named(repairs.key) + " at " + cluster.name(repairs.host) +
             " after a read, and read_repair is none";
    const SharedRow* row = had(cluster, repairs.operation, repairs.key, repairs.host);
    if (row == nullptr || (*row)->deleted() || cluster.node(changed).config.digests || !knows(**row, *repairs.row, conflicts))
      continue;
    return cluster.name(changed) + " repairs " + named(repairs.key) + " at " + cluster.name(repairs.host) +
           ", which had all of it before the read began";
  }
  return {};
}

// ---- disks and hints ------------------------------------------------------------------------------------------------

// Tombstones may be gone. So may a hint that the owner has: a host that stops because its disk is full cannot say that it has
// dropped it.
Violation DiskKeeps::lacks(const Cluster& cluster, sim::NodeId id, const Hint& what, const Row& row) {
  const Node& node = cluster.node(id);
  if (row.deleted() || owner_has(cluster, what, row)) return {};
  if (const auto hint = node.hints.find(what); hint != node.hints.end() && knows(*hint->second.row, row, node.config.conflicts))
    return {};
  return cluster.name(id) + " has started again and lacks a row of " + named(what.key) +
         (what.owner == id ? "" : ", a hint for " + cluster.name(what.owner) + ",") + " that was on its disk";
}

Violation DiskKeeps::operator()(const Cluster& cluster, sim::NodeId changed) {
  Host& host = hosts_[changed];
  const std::uint64_t synced = cluster.disk(changed).synced();
  const bool restarted = restarts_.noticed(cluster, changed);
  if (restarted) host.open.clear();
  if (std::exchange(host.synced, synced) > synced) host.safe.clear();  // it has a new disk
  if (restarted) {
    for (const auto& [what, row] : host.safe) {
      if (Violation found = lacks(cluster, changed, what, *row)) return found;
    }
  }
  std::size_t done = 0;
  while (done < host.open.size() && host.open[done].number <= synced) {
    const Change& change = host.open[done++];
    host.safe[change.what] = change.row;
  }
  host.open.erase(host.open.begin(), host.open.begin() + static_cast<std::ptrdiff_t>(done));
  const std::uint64_t number = cluster.disk(changed).written();
  for (const Stored& stored : cluster.told<Stored>()) host.open.push_back({number, {changed, stored.key}, stored.row});
  for (const Hinted& hint : cluster.told<Hinted>()) {
    const Hint what{hint.owner, hint.key};
    if (!hint.gone) {
      host.open.push_back({number, what, hint.row});
      continue;
    }
    // A crash may bring it back or not.
    host.safe.erase(what);
    std::erase_if(host.open, [&](const Change& change) { return change.what == what; });
  }
  return {};
}

Violation handed_over(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  for (const Hinted& hint : cluster.told<Hinted>()) {
    if (!hint.gone || hint.row->deleted()) continue;  // a tombstone may be gone
    if (owner_has(cluster, {hint.owner, hint.key}, *hint.row)) continue;
    if (cluster.clock(changed).ns / 1000 - hint.row->newest()->at >= config.gc_grace.ns / 1000) continue;
    return cluster.name(changed) + " drops its hint of " + named(hint.key) + " for " + cluster.name(hint.owner) +
           ", which has not got it";
  }
  return {};
}

void NewDisksFill::see(const Cluster& cluster, sim::NodeId changed) {
  const std::uint64_t synced = cluster.disk(changed).synced();
  if (std::exchange(synced_[changed], synced) > synced) fresh_.insert(changed);
}

// A row that is only a moment old may still be on its way.
Violation NewDisksFill::operator()(const Cluster& cluster, sim::NodeId) {
  constexpr std::int64_t kMoment = 3'000'000;  // microseconds
  for (const sim::NodeId fresh : fresh_) {
    if (!cluster.up(fresh)) continue;
    const auto& rows = cluster.node(fresh).rows;
    for (const sim::NodeId id : cluster.members()) {
      if (!cluster.up(id)) continue;
      for (const auto& [key, record] : cluster.node(id).rows) {
        if (record.row->deleted() || rows.contains(key) || cluster.now().ns / 1000 - record.row->newest()->at < kMoment) continue;
        const auto replicas = cluster.node(id).replicas(key);
        if (std::find(replicas.begin(), replicas.end(), fresh) == replicas.end()) continue;
        return cluster.name(fresh) + " has a new disk, and still lacks " + named(key) + ", which " + cluster.name(id) + " has";
      }
    }
  }
  return {};
}

Violation TreesAreRight::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr sim::Duration kMoment{2'000'000'000};
  for (const Stored& stored : cluster.told<Stored>()) stored_(0, stored.key) = cluster.now();
  const Node& node = cluster.node(changed);
  if (restarts_.noticed(cluster, changed)) started_ = cluster.now();
  for (const Differs& differs : cluster.told<Differs>()) {
    const Node& other = cluster.node(differs.other);
    std::set<std::uint32_t> equal(differs.leaves.begin(), differs.leaves.end());
    const auto look = [&](const Node& a, const Node& b) {
      for (const auto& [key, record] : a.rows) {
        const auto at = b.rows.find(key);
        const sim::Time* last = stored_.find(0, key);
        const bool same = at != b.rows.end() && at->second.row == record.row && !record.row->deleted();
        if (!same || last == nullptr || cluster.now() - *last < kMoment)
          equal.erase(Tree::leaf_of(position_of(key), node.config.merkle_depth));
      }
    };
    look(node, other);
    look(other, node);
    if (equal.empty() || cluster.now() - started_ < kMoment) continue;
    return cluster.name(changed) + " finds a difference to " + cluster.name(differs.other) + " where all rows are equal";
  }
  for (const SentBack& sent : cluster.told<SentBack>()) {
    const Node& other = cluster.node(sent.to);
    for (const auto& [key, row] : sent.rows) {
      const auto at = other.rows.find(key);
      const sim::Time* last = stored_.find(0, key);
      if (at == other.rows.end() || at->second.row != row || last == nullptr) continue;
      if (cluster.now() - *last < kMoment || cluster.now() - started_ < kMoment) continue;
      return cluster.name(changed) + " sends its row of " + named(key) + " to " + cluster.name(sent.to) +
             ", which has had the same one for long";
    }
  }
  return {};
}

// The shares of hosts differ by about 1 / sqrt(num_tokens) of the mean. Six times as much does not happen by chance.
Violation RingIsEven::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::uint32_t kKeys = 100;  // for each host
  constexpr std::uint64_t kSlack = 6;
  const Node& node = cluster.node(changed);
  if (cluster.view().told().empty()) return {};  // the same event, whether or not the claim is also asked at a start
  if (node.placement->length == 0 || std::exchange(looked_, true)) return {};
  std::map<sim::NodeId, std::uint64_t> keys;
  const auto all = static_cast<std::uint32_t>(cluster.members().size()) * kKeys;
  for (std::uint32_t key = 0; key < all; ++key) ++keys[node.replicas(key).front()];
  for (const auto& [host, has] : keys) {
    const std::uint64_t more = has > kKeys ? has - kKeys : 0;
    if (more * more * node.config.num_tokens <= kSlack * kSlack * kKeys * kKeys) continue;
    return cluster.name(host) + " is the first replica of " + std::to_string(has) + " of " + std::to_string(all) +
           " keys, and its share is " + std::to_string(kKeys);
  }
  return {};
}

Violation CommitsGo::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.told<Compacts>().empty()) return {};
  const Node& node = cluster.node(changed);
  const auto& log = cluster.log<Commit>(changed, "commits");
  Seen& seen = seen_.of(cluster, changed);
  if (log.last() > node.flushed && log.last() - node.flushed >= std::max<std::uint64_t>(1, node.config.flush_after))
    return cluster.name(changed) + " has compacted its data, and " + std::to_string(log.last() - node.flushed) +
           " commits are not in its tables; flush_after is " + std::to_string(node.config.flush_after);
  const bool kept = seen.before > 0 && log.first() <= seen.before && cluster.in_touch(changed, changed);
  seen.kept = kept ? seen.kept + 1 : 0;
  seen.before = std::exchange(seen.last, node.flushed);
  if (seen.kept < kMany) return {};
  return cluster.name(changed) + " keeps commits from number " + std::to_string(log.first()) +
         " on, but its tables have all up to " + std::to_string(node.flushed);
}

Violation ComparesWithAll::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const ComparesWith& told : cluster.told<ComparesWith>()) {
    Host& host = hosts_.of(cluster, changed);
    host.last[told.other] = ++host.turn;
    // Turns count only while the two can talk.
    for (const sim::NodeId id : cluster.members()) {
      if (id != changed && id != told.other && !cluster.in_touch(changed, id)) ++host.last[id];
    }
    const std::uint64_t most = kRounds * cluster.members().size();
    if (host.turn < most) continue;
    const Node& node = cluster.node(changed);
    for (const sim::NodeId id : cluster.members()) {
      if (id == changed || host.turn - host.last[id] < most || !cluster.in_touch(changed, id)) continue;
      const bool shares = std::any_of(node.rows.begin(), node.rows.end(), [&](const auto& row) {
        const auto replicas = node.replicas(row.first);
        return std::find(replicas.begin(), replicas.end(), id) != replicas.end();
      });
      if (!shares) continue;
      return cluster.name(changed) + " has compared its data " + std::to_string(most) + " times, and never with " +
             cluster.name(id);
    }
  }
  return {};
}

void RequestsEnd::see(const Cluster& cluster, sim::NodeId changed) {
  const auto& operations = cluster.node(changed).operations;
  const std::uint64_t first = operations.empty() ? 0 : operations.begin()->first;
  Oldest& oldest = oldest_[changed];
  if (oldest.operation != first) oldest = {first, cluster.now()};
}

Violation RequestsEnd::operator()(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId id : cluster.members()) {
    const Oldest& oldest = oldest_[id];
    if (!cluster.up(id) || oldest.operation == 0) continue;
    if (cluster.now() - oldest.since <= cluster.node(id).config.request_timeout + 1_s || !cluster.in_touch(id, id)) continue;
    return cluster.name(id) + " has kept a request for " + to_text(cluster.now() - oldest.since);
  }
  return {};
}

Violation tombstones_rest(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  for (const Stored& stored : cluster.told<Stored>()) {
    if (!stored.row->deleted()) continue;
    const sim::Duration age{cluster.now().ns - stored.row->newest()->at * 1000};
    if (age <= config.gc_grace + config.compaction_interval * 2 + 1_s) continue;
    return cluster.name(changed) + " gets a tombstone of " + named(stored.key) + " that is " + to_text(age) +
           " old, and should be gone everywhere";
  }
  return {};
}

Violation DigestsSave::operator()(const Cluster& cluster, sim::NodeId) {
  for (const Reads& reads : cluster.told<Reads>()) {
    const bool second = std::exchange(last_, reads.operation) == reads.operation;
    if (reads.digest) rows_ = 0;
    if (!reads.digest && second) ++rows_;
  }
  if (rows_ < kMany) return {};
  return std::to_string(rows_) + " times in a row, a second host has sent its whole row to a reader, and none has sent a hash";
}

Violation SilenceNoticed::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Waits& waits = waits_.of(cluster, changed);
  for (const Issued& issued : cluster.told<Issued>()) {
    for (const sim::NodeId replica : node.replicas(issued.key)) {
      if (cluster.up(replica) || node.down.contains(replica)) {
        waits.since.erase(replica);
        continue;
      }
      sim::Time& since = waits.since.try_emplace(replica, cluster.now()).first->second;
      if (since < cluster.since(replica)) since = cluster.now();
      // An answer from before the crash can still be under way.
      if (cluster.now() - since <= node.config.unresponsive_after * 4 + 1_s) continue;
      return cluster.name(changed) + " still waits for " + cluster.name(replica) + ", which is down since " +
             to_text(cluster.since(replica));
    }
  }
  return {};
}

// A host that has sent nothing for a second may send twice as much in the next one, and its last row may be too much. It hears
// later that the hints have arrived, so those of one more second may come on top.
Violation HintsThrottled::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Hinted& hint : cluster.told<Hinted>()) {
    if (!hint.gone) continue;
    Replica& replica = replicas_[hint.owner];
    const std::uint64_t bytes = hint.row->bytes();
    replica.last.push_back({cluster.now(), bytes});
    replica.bytes += bytes;
    replica.largest = std::max(replica.largest, bytes);
    while (cluster.now() - replica.last.front().at > 1_s * kSeconds) {
      replica.bytes -= replica.last.front().bytes;
      replica.last.pop_front();
    }
    const std::uint64_t throttle = cluster.node(changed).config.hinted_handoff_throttle;
    if (replica.bytes <= throttle * (kSeconds + 2) + replica.largest * 2 * cluster.members().size()) continue;
    return cluster.name(hint.owner) + " gets " + std::to_string(replica.bytes) + " bytes of hints in " + std::to_string(kSeconds) +
           " s, but hinted_handoff_throttle allows " + std::to_string(throttle) + " bytes a second";
  }
  return {};
}

Violation StampsRise::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Last& last = last_.of(cluster, changed);
  for (const Issued& issued : cluster.told<Issued>()) {
    if (!issued.plain || node.config.conflicts == Conflicts::siblings) continue;
    if (std::exchange(last.at, issued.version.at) < issued.version.at) continue;
    return cluster.name(changed) + " gives a write a time stamp that is not later than the one before";
  }
  return {};
}

Violation sessions_move_on(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.conflicts == Conflicts::siblings) return {};
  for (const Told& told : cluster.told<Told>()) {
    const auto* visitor = told.read || told.reply ? nullptr : cluster.other<Visitor>(told.session.client);
    if (visitor == nullptr || !visitor->caller.waits) continue;
    if (visitor->caller.loop.sequence != told.sequence) continue;  // a late copy
    const auto loses = [&](const Mark& mark) { return mark.newest && !wins(told.version, *mark.newest); };
    const bool wrote = config.monotonic_writes && loses(visitor->wrote);
    if (!wrote && !(config.writes_follow_reads && loses(visitor->read))) continue;
    const Version& before = *(wrote ? visitor->wrote : visitor->read).newest;
    return cluster.name(told.session.client) + " is told that it has written \"" + told.version.value + "\" to " + named(told.key) +
           ", but \"" + before.value + "\", which it had " + (wrote ? "written" : "read") + " before, has a later time stamp";
  }
  return {};
}

// ---- places ---------------------------------------------------------------------------------------------------------

Violation Placed::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto look = [&](std::uint32_t key) -> Violation {
    if (std::exchange(seen_(index(changed), key), true)) return {};
    const auto own = cluster.node(changed).replicas(key);
    std::vector<sim::NodeId> hosts(own.begin(), own.end());
    const auto first = cluster.node(cluster.members().front()).replicas(key);
    if (!std::equal(own.begin(), own.end(), first.begin(), first.end()))
      return cluster.name(changed) + " and " + cluster.name(cluster.members().front()) + " look for " + named(key) +
             " at different hosts";
    std::sort(hosts.begin(), hosts.end());
    hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
    const std::size_t wanted = std::min<std::size_t>(cluster.node(changed).config.n, cluster.members().size());
    if (hosts.size() == wanted) return {};
    return named(key) + " has " + std::to_string(hosts.size()) + " replicas, not " + std::to_string(wanted);
  };
  for (const Issued& issued : cluster.told<Issued>()) {
    if (Violation found = look(issued.key)) return found;
  }
  for (const Stored& stored : cluster.told<Stored>()) {
    const auto hosts = cluster.node(changed).replicas(stored.key);
    if (std::find(hosts.begin(), hosts.end(), changed) == hosts.end())
      return cluster.name(changed) + " keeps " + named(stored.key) + " as its own, but is no replica of it";
  }
  return {};
}

Violation refused_for_a_reason(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  for (const Refused& refused : cluster.told<Refused>()) {
    const bool sloppy = node.config.quorum == Quorum::sloppy;
    const auto replicas = node.replicas(refused.key);
    const std::span<const sim::NodeId> hosts = sloppy ? cluster.members() : replicas;
    const auto there = std::count_if(hosts.begin(), hosts.end(), [&](sim::NodeId id) { return !node.down.contains(id); });
    const std::uint32_t needed = refused.read ? node.config.r : node.config.w;
    if (there < std::int64_t{needed}) continue;
    return cluster.name(changed) + " refuses a request, though it needs only " + std::to_string(needed) + " hosts and " +
           std::to_string(there) + " are there";
  }
  return {};
}

// ---- what a client knew ---------------------------------------------------------------------------------------------

Violation siblings_unseen(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.conflicts != Conflicts::siblings || !config.monotonic_writes || !config.writes_follow_reads) return {};
  for (const Told& told : cluster.told<Told>()) {
    if (told.read || told.reply) continue;
    const auto* visitor = cluster.other<Visitor>(told.session.client);
    const auto* shopper = cluster.other<Shopper>(told.session.client);
    if (visitor == nullptr && shopper == nullptr) continue;
    const Caller& caller = visitor != nullptr ? visitor->caller : shopper->caller;
    if (!caller.waits || caller.ask.request.sequence != told.sequence) continue;
    for (const Version& v : told.row->versions) {
      if (v.dot == told.version.dot || !(covers(caller.ask.read.seen, v.dot) || covers(caller.ask.wrote.seen, v.dot))) continue;
      return cluster.name(told.session.client) + " had seen \"" + v.value + "\" of " + named(told.key) + " when it wrote \"" +
             told.version.value + "\", but " + cluster.name(changed) + " keeps both";
    }
  }
  return {};
}

}  // namespace protocols::dynamo
