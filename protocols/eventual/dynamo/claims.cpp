#include "protocols/eventual/dynamo/claims.hpp"

#include <algorithm>

namespace protocols::dynamo {

namespace {

std::string shown(const Row& row) {
  if (row.versions.empty()) return "nothing";
  std::string out;
  for (const Version& v : row.versions) out += (out.empty() ? "" : " and ") + (v.deleted ? "a deletion" : '"' + v.value + '"');
  return out;
}

std::string key_text(std::uint32_t key) { return "key " + std::to_string(key); }

const SharedRow* row_of(const Cluster& cluster, sim::NodeId host, std::uint32_t key) {
  const auto& rows = cluster.node(host).rows;
  const auto at = rows.find(key);
  return at == rows.end() ? nullptr : &at->second.row;
}

std::span<const sim::NodeId> replicas_of(const Cluster& cluster, std::uint32_t key) {
  return cluster.node(cluster.members().front()).replicas(key);
}

Conflicts rule(const Cluster& cluster) { return cluster.node(cluster.members().front()).config.conflicts; }

bool all_up(const Cluster& cluster) {
  return std::all_of(cluster.members().begin(), cluster.members().end(), [&](sim::NodeId id) { return cluster.up(id); });
}

/// How often a replica lacks a row that another one has.
std::uint64_t rows_behind(const Cluster& cluster) {
  std::uint64_t out = 0;
  for (const sim::NodeId holder : cluster.members()) {
    for (const auto& [key, record] : cluster.node(holder).rows) {
      for (const sim::NodeId id : replicas_of(cluster, key)) {
        const SharedRow* row = row_of(cluster, id, key);
        if (row == nullptr || !knows(**row, *record.row, rule(cluster))) ++out;
      }
    }
  }
  return out;
}

}  // namespace

// ---- at the end -----------------------------------------------------------------------------------------------------

void ReplicasAgree::see(const Cluster& cluster, sim::NodeId) {
  for (const Stored& stored : cluster.told<Stored>()) {
    if (!std::exchange(waits_(0, stored.key), true)) open_.push_back({cluster.now(), stored.key, stored.row});
  }
}

// A crash can destroy a row that no other host has got.
Violation ReplicasAgree::lacks(const Cluster& cluster, const Open& open) {
  const Conflicts conflicts = rule(cluster);
  const auto has = [&](sim::NodeId id) {
    const SharedRow* row = row_of(cluster, id, open.key);
    return row == nullptr ? open.row->deleted() : knows(**row, *open.row, conflicts);
  };
  const auto replicas = replicas_of(cluster, open.key);
  for (auto behind = replicas.rbegin(); behind != replicas.rend(); ++behind) {
    if (!cluster.up(*behind) || has(*behind)) continue;
    for (auto ahead = replicas.rbegin(); ahead != replicas.rend(); ++ahead) {
      if (!cluster.up(*ahead) || !has(*ahead) || !cluster.in_touch(*ahead, *behind)) continue;
      return cluster.name(*behind) + " lacks " + shown(*open.row) + " of " + key_text(open.key) + ", which " +
             cluster.name(*ahead) + (cluster.at_rest() ? " has" : " has had for more than a second");
    }
  }
  return {};
}

// The key that lacked at the last look comes first, because most events change nothing about it.
Violation ReplicasAgree::lacks_any(const Cluster& cluster) {
  const auto lacks_of = [&](std::uint32_t key) -> Violation {
    for (const sim::NodeId id : replicas_of(cluster, key)) {
      const SharedRow* row = cluster.up(id) ? row_of(cluster, id, key) : nullptr;
      if (row == nullptr) continue;
      if (auto wrong = lacks(cluster, {.key = key, .row = *row})) return wrong;
    }
    return {};
  };
  if (auto wrong = lacks_of(lacking_)) return wrong;
  for (const sim::NodeId id : cluster.members()) {
    for (const auto& [key, record] : cluster.node(id).rows) {
      lacking_ = key;
      if (auto wrong = lacks_of(key)) return wrong;
    }
  }
  return {};
}

Violation ReplicasAgree::operator()(const Cluster& cluster, sim::NodeId) {
  cluster.report_backlog([&] { return rows_behind(cluster); });
  if (cluster.at_rest()) return lacks_any(cluster);
  while (!open_.empty() && cluster.now() - open_.front().since >= kSoon) {
    if (auto wrong = lacks(cluster, open_.front())) return wrong;
    const Open done = open_.front();
    open_.pop_front();
    SharedRow newest = done.row;
    for (const sim::NodeId id : replicas_of(cluster, done.key)) {
      if (const SharedRow* row = row_of(cluster, id, done.key)) newest = merged(newest, *row, rule(cluster));
    }
    if (newest == done.row) {
      waits_(0, done.key) = false;
    } else {
      open_.push_back({cluster.now(), done.key, newest});
    }
  }
  return {};
}

// A write that a full disk has hidden from claims may have replaced others. What its writer knew is unknown, but its row has seen
// it.
void NothingLost::restarted(const Cluster& cluster, sim::NodeId host) {
  const auto look = [&](std::uint32_t number, const Row& row) {
    Key& key = keys_(0, number);
    const bool hidden = std::any_of(row.versions.begin(), row.versions.end(),
                                    [&](const Version& v) { return v.dot.by.host == host && !covers(key.issued, v.dot); });
    if (hidden) join(key.known, row.seen);
  };
  for (const auto& [key, record] : cluster.node(host).rows) look(key, *record.row);
  for (const auto& [hint, record] : cluster.node(host).hints) look(hint.key, *record.row);
}

void NothingLost::see(const Cluster& cluster, sim::NodeId changed) {
  if (restarts_.noticed(cluster, changed) && rule(cluster) == Conflicts::siblings) restarted(cluster, changed);
  for (const Issued& issued : cluster.told<Issued>()) {
    Key& key = keys_(0, issued.key);
    join(key.known, issued.context);
    if (rule(cluster) == Conflicts::siblings) join(key.issued, {issued.version.dot});
    if (issued.version.deleted) key.deleted = std::max(key.deleted, issued.version.at);
  }
  for (const Told& told : cluster.told<Told>()) {
    if (told.read) continue;
    Key& key = keys_(0, told.key);
    if (rule(cluster) == Conflicts::siblings) {
      std::erase_if(key.done, [&](const Version& v) { return covers(key.known, v.dot); });
    } else if (!key.done.empty()) {
      if (!wins(told.version, key.done.front())) continue;
      key.done.clear();
    }
    key.done.push_back(told.version);
    if (!std::exchange(key.open, true)) open_.insert(told.key);
  }
}

// Whether a replica has every write that nobody has replaced.
bool NothingLost::there(const Cluster& cluster, std::uint32_t number, Key& key) const {
  const bool siblings = rule(cluster) == Conflicts::siblings;
  if (siblings) std::erase_if(key.done, [&](const Version& v) { return covers(key.known, v.dot); });
  const auto replicas = replicas_of(cluster, number);
  return std::all_of(key.done.begin(), key.done.end(), [&](const Version& done) {
    if (done.deleted) return true;  // its tombstone may be gone
    return std::any_of(replicas.begin(), replicas.end(), [&](sim::NodeId id) {
      if (!cluster.up(id)) return false;
      const SharedRow* row = row_of(cluster, id, number);
      if (row == nullptr) return !siblings && key.deleted >= done.at;
      const std::vector<Version>& all = (*row)->versions;
      if (!siblings) return !wins(done, all.front());
      return std::any_of(all.begin(), all.end(), [&](const Version& v) { return v.value == done.value && !v.deleted; });
    });
  });
}

// A write that was there may be lost later, for example by a compaction. So all keys are looked at again now and then.
Violation NothingLost::operator()(const Cluster& cluster, sim::NodeId) {
  if (open_.empty() && (cluster.at_rest() || cluster.now() - looked_ >= 1_s)) {
    looked_ = cluster.now();
    keys_.for_each([&](std::uint32_t, std::uint32_t number, const Key& key) {
      if (!key.done.empty()) open_.insert(number);
    });
  }
  while (!open_.empty()) {
    const std::uint32_t number = *open_.begin();
    Key& key = keys_(0, number);
    if (!there(cluster, number, key)) {
      if (!all_up(cluster)) return {};  // a host that is down may have it
      return "no replica has " + shown({{}, key.done}) + " of " + key_text(number) + ", though a client knows that it was written";
    }
    key.open = false;
    open_.erase(open_.begin());
  }
  return {};
}

void HintsDelivered::see(const Cluster& cluster, sim::NodeId changed) {
  if (!cluster.node(changed).hints.empty()) {
    hosts_.insert(changed);
  } else if (!hosts_.empty()) {
    hosts_.erase(changed);
  }
}

bool HintsDelivered::waits(const Cluster& cluster, const Watched& it) {
  if (!cluster.up(it.host) || !cluster.in_touch(it.host, it.hint.owner)) return false;
  const auto& hints = cluster.node(it.host).hints;
  const auto at = hints.find(it.hint);
  return at != hints.end() && at->second.row == it.row;
}

// While clients write, new hints come, and replace those that are stuck. At rest, none may be left.
Violation HintsDelivered::operator()(const Cluster& cluster, sim::NodeId) {
  const auto answer = [&]() -> Violation {
    if (!cluster.at_rest() && cluster.now() - watched_->since < kSoon) return {};
    return cluster.name(watched_->host) + " still has a hint of " + key_text(watched_->hint.key) + " for " +
           cluster.name(watched_->hint.owner);
  };
  if (watched_ && waits(cluster, *watched_)) return answer();
  watched_.reset();
  for (const sim::NodeId id : hosts_) {
    if (!cluster.up(id)) continue;
    for (const auto& [hint, record] : cluster.node(id).hints) {
      const Watched next{id, hint, record.row, cluster.now()};
      if (!waits(cluster, next)) continue;
      watched_ = next;
      return answer();
    }
  }
  return {};
}

// ---- always ---------------------------------------------------------------------------------------------------------

namespace {

// Whether `now` has a version that `before` had replaced.
bool goes_back(const Row& before, const Row& now, Conflicts conflicts) {
  if (conflicts == Conflicts::last_writer_wins)
    return !now.versions.empty() && !before.versions.empty() && wins(before.versions.front(), now.versions.front());
  return std::any_of(now.versions.begin(), now.versions.end(), [&](const Version& v) {
    const bool had = std::any_of(before.versions.begin(), before.versions.end(), [&](const Version& b) { return b.dot == v.dot; });
    return !v.deleted && !had && covers(before.seen, v.dot);
  });
}

}  // namespace

// Moves what is on disk into `safe`. After a crash, only what is there counts.
void NeverBack::settle(const Cluster& cluster, sim::NodeId id, Host& host) {
  if (restarts_.noticed(cluster, id)) {
    host.open.clear();
    if (cluster.node(id).rows.empty()) host.safe.clear();  // it has a new disk
    std::erase_if(host.safe, [&](const auto& entry) {
      const SharedRow* row = row_of(cluster, id, entry.first);
      return row == nullptr ? !deletions_ : goes_back(*entry.second, **row, rule(cluster));
    });
  }
  if (host.open.empty()) return;
  const std::uint64_t synced = cluster.disk(id).synced();
  std::size_t done = 0;
  while (done < host.open.size() && host.open[done].number <= synced) {
    const Open& open = host.open[done++];
    if (open.row->deleted() == deletions_) {
      host.safe[open.key] = open.row;
    } else {
      host.safe.erase(open.key);
    }
  }
  host.open.erase(host.open.begin(), host.open.begin() + static_cast<std::ptrdiff_t>(done));
}

Violation NeverBack::operator()(const Cluster& cluster, sim::NodeId changed) {
  Host& host = hosts_[changed];
  settle(cluster, changed, host);
  for (const Stored& stored : cluster.told<Stored>()) {
    const auto before = host.safe.find(stored.key);
    if (before != host.safe.end() && goes_back(*before->second, *stored.row, rule(cluster)))
      return cluster.name(changed) + " had " + shown(*before->second) + " of " + key_text(stored.key) + ", and goes back to " +
             shown(*stored.row);
    // Most rows are of no interest to the instance for deletions.
    const bool known = before != host.safe.end() || stored.row->deleted() == deletions_ ||
                       std::any_of(host.open.begin(), host.open.end(), [&](const Open& o) { return o.key == stored.key; });
    if (known) host.open.push_back({cluster.disk(changed).written(), stored.key, stored.row});
  }
  return {};
}

std::optional<OpenReads::Open> OpenReads::end(std::uint64_t operation) {
  constexpr std::uint64_t kOld = 1000;
  std::erase_if(open_, [&](const Open& o) { return o.operation + kOld < operation; });  // they were given up
  const auto at = std::find_if(open_.begin(), open_.end(), [&](const Open& o) { return o.operation == operation; });
  if (at == open_.end()) return std::nullopt;
  std::optional<Open> out = std::move(*at);
  open_.erase(at);
  return out;
}

namespace {

// Siblings: whether all that a row lacks are tombstones that hosts may drop.
bool lacks_old_tombstones(const Cluster& cluster, const Row& row, const Row& before) {
  if (rule(cluster) != Conflicts::siblings) return false;
  const std::int64_t grace = cluster.node(cluster.members().front()).config.gc_grace.ns;
  return std::all_of(before.versions.begin(), before.versions.end(), [&](const Version& v) {
    return covers(row.seen, v.dot) || (v.deleted && v.at + grace / 1000 <= cluster.now().ns / 1000);
  });
}

}  // namespace

Violation ReadsMeetWrites::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (!config.reads_meet_writes()) return {};
  for (const Began& began : cluster.told<Began>()) open_[changed].begin({began.operation, told_[began.key], {}});
  for (const Told& told : cluster.told<Told>()) {
    SharedRow& known = told_[told.key];
    if (told.read) {
      const SharedRow before = open_[changed].end(told.operation).value_or(OpenReads::Open{}).known;
      const bool gone = told.row->versions.empty() && before->deleted();
      if (!gone && !knows(*told.row, *before, config.conflicts) && !lacks_old_tombstones(cluster, *told.row, *before))
        return cluster.name(changed) + " returns " + shown(*told.row) + " for " + key_text(told.key) +
               ", though a client had been told of " + shown(*before) + " before this read began";
      if (config.read_repair != ReadRepair::blocking || 2 * config.r <= config.n) continue;
    }
    known = merged(known, told.row, config.conflicts);
  }
  return {};
}

void OnlyWritten::add(std::uint32_t key, const Version* version) {
  if (version == nullptr) return;
  std::int64_t& newest = newest_(0, key).at;
  newest = std::max(newest, version->at);
}

bool OnlyWritten::written(std::uint32_t key, const Row& row) const {
  const Version* newest = row.newest();
  if (newest == nullptr) return true;
  const Newest* written = newest_.find(0, key);
  return written != nullptr && newest->at <= written->at;
}

// A host stops if its disk is full. The disk may have a part of its last writes, of which claims were never told.
Violation OnlyWritten::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (restarts_.noticed(cluster, changed)) {
    for (const auto& [key, record] : cluster.node(changed).rows) add(key, record.row->newest());
    for (const auto& [hint, record] : cluster.node(changed).hints) add(hint.key, record.row->newest());
  }
  for (const Issued& issued : cluster.told<Issued>()) add(issued.key, &issued.version);
  if (rule(cluster) == Conflicts::siblings) return {};  // the coordinator stores a version before it says so
  const auto wrong = [&](const char* does, std::uint32_t key, const Row& row) {
    return cluster.name(changed) + does + shown(row) + " as the newest version of " + key_text(key) +
           ", but no client has written it at that time";
  };
  for (const Stored& stored : cluster.told<Stored>()) {
    if (!written(stored.key, *stored.row)) return wrong(" has ", stored.key, *stored.row);
  }
  for (const Told& told : cluster.told<Told>()) {
    if (!written(told.key, *told.row)) return wrong(" returns ", told.key, *told.row);
  }
  return {};
}

Violation SiblingsAreConcurrent::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (rule(cluster) != Conflicts::siblings) return {};
  for (const Issued& issued : cluster.told<Issued>()) contexts_[{issued.key, issued.version.dot}] = issued.context;
  for (const Stored& stored : cluster.told<Stored>()) {
    const std::vector<Version>& all = stored.row->versions;
    if (all.size() == 1) continue;
    for (const Version& a : all) {
      const auto known = contexts_.find({stored.key, a.dot});
      if (known == contexts_.end()) continue;
      for (const Version& b : all) {
        if (a.dot != b.dot && covers(known->second, b.dot))
          return cluster.name(changed) + " has " + shown(*stored.row) + " of " + key_text(stored.key) +
                 " side by side, but the writer of \"" + a.value + "\" knew the other one";
      }
    }
  }
  return {};
}

// A crash may destroy a write before anybody else has got it. Then its dot is free again.
Violation DotsAreUnique::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (rule(cluster) != Conflicts::siblings) return {};
  for (const Issued& issued : cluster.told<Issued>()) {
    const auto first = values_.find({issued.key, issued.version.dot});
    if (first != values_.end() && first->second != issued.version.value)
      return cluster.name(changed) + " gives \"" + issued.version.value + "\" of " + key_text(issued.key) + " the same dot as \"" +
             first->second + '"';
  }
  for (const Stored& stored : cluster.told<Stored>()) {
    for (const Version& v : stored.row->versions) {
      if (v.dot.by.host != changed) values_.try_emplace({stored.key, v.dot}, v.value);
    }
  }
  return {};
}

}  // namespace protocols::dynamo
