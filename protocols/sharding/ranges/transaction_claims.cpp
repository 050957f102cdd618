#include "protocols/sharding/ranges/transaction_claims.hpp"

#include <algorithm>
#include <utility>

namespace protocols::ranges {
namespace {

std::string name_of(const Cluster& cluster, const Txn& txn) {
  return "transaction " + std::to_string(txn.sequence) + " of " + cluster.name(txn.client);
}

std::string row_text(const Key& key) { return std::to_string(key.number) + " of table " + std::to_string(key.table); }

}  // namespace

Violation OneOutcome::compare(const Cluster& cluster, const Txn& txn, const Known& now) {
  const auto [known, first] = known_.try_emplace(txn, now);
  const Known& before = known->second;
  if (first || (before.committed == now.committed && (!now.committed || before.at == now.at))) return {};
  const auto text = [](const Known& it) {
    return std::string(it.by) + (it.committed ? " committed at " + std::to_string(it.at) : " aborted");
  };
  return name_of(cluster, txn) + " has two outcomes: " + text(before) + ", and " + text(now);
}

Violation OneOutcome::operator()(const Cluster& cluster, sim::NodeId) {
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (result.verdict != Verdict::done) continue;
    Violation found;
    if (step.deed == Deed::resolve) found = compare(cluster, step.txn, {step.commit, step.at, "a row says"});
    if (result.record && !result.record->open())
      found = compare(cluster, step.txn, {result.record->decision == Decision::committed, result.record->at, "its record says"});
    if (found) return found;
  }
  for (const Promised& told : cluster.told<Promised>()) {
    if (auto found = compare(cluster, told.txn, {told.committed, told.at, "its client was told"})) return found;
  }
  return {};
}

Violation ReadsStayTrue::operator()(const Cluster& cluster, sim::NodeId) {
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (result.verdict != Verdict::done) continue;
    const bool reads = step.deed == Deed::get || step.deed == Deed::refresh;
    const bool writes = step.deed == Deed::resolve && step.commit;
    if (!reads && !writes) continue;
    Watched& row = rows_[step.key];
    if (reads) {
      const Stamp at = step.deed == Deed::get ? step.at : step.limit;
      if (at < row.newest || (at == row.newest && step.txn == row.writer)) continue;  // no later write can come before it
      if (result.at < row.newest)
        return name_of(cluster, step.txn) + " reads row " + row_text(step.key) + " at " + std::to_string(at) +
               " and does not find the value of " + std::to_string(row.newest);
      row.reads.push_back({step.txn, at, result.at});
    } else if (step.at > row.newest) {  // otherwise a member repeats what has happened
      row.newest = step.at;
      row.writer = step.txn;
      for (const Seen& seen : row.reads) {
        if (seen.txn == step.txn || seen.at < step.at) continue;
        return name_of(cluster, step.txn) + " writes row " + row_text(step.key) + " at " + std::to_string(step.at) + ", but " +
               name_of(cluster, seen.txn) + " has read it at " + std::to_string(seen.at) + " and found the value of " +
               std::to_string(seen.found);
      }
      row.reads.clear();
    }
  }
  return {};
}

// Without observed times, the histories of clients show the same.
Violation ReadsFresh::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!cluster.node(changed).config.observed_times) return {};
  for (const Began& began : cluster.told<Began>()) began_.try_emplace(began.txn, cluster.now());
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (result.record && !result.record->writes.empty()) writes_[step.txn] = result.record->writes;
    if (step.deed != Deed::get || result.verdict != Verdict::done) continue;
    const auto began = began_.find(step.txn);
    const auto row = rows_.find(step.key);
    if (began == began_.end() || row == rows_.end()) continue;
    const std::vector<Write>& all = row->second;
    const auto last = std::find_if(all.rbegin(), all.rend(), [&](const Write& it) { return it.told < began->second; });
    if (last == all.rend() || last->at <= result.at) continue;
    return name_of(cluster, step.txn) + " began at " + to_text(began->second) + " and finds the value of " +
           std::to_string(result.at) + " in row " + row_text(step.key) + ", but a client was told at " + to_text(last->told) +
           " of the one of " + std::to_string(last->at);
  }
  for (const Promised& told : cluster.told<Promised>()) {
    const auto writes = writes_.find(told.txn);
    if (!told.committed || writes == writes_.end()) continue;
    for (const Key& key : writes->second) {
      std::vector<Write>& all = rows_[key];
      if (all.empty() || all.back().at < told.at) all.push_back({cluster.now(), told.at});
    }
    writes_.erase(writes);
  }
  return {};
}

Violation commits_wait(const Cluster& cluster, sim::NodeId changed) {
  for (const Promised& told : cluster.told<Promised>()) {
    const Config& config = cluster.node(changed).config;
    if (!told.committed || !config.commit_wait) continue;
    const sim::Time own = cluster.clock(changed);
    for (const sim::NodeId other : cluster.members()) {
      const sim::Time shown = cluster.clock(other);
      if (!cluster.up(other) || shown >= time_of(told.at) || own - shown > config.max_offset) continue;
      return name_of(cluster, told.txn) + " has committed at " + to_text(time_of(told.at)) + ", and its client is told so when " +
             cluster.name(other) + " has only " + to_text(shown);
    }
  }
  return {};
}

Violation DeadlocksEnd::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (step.deed != Deed::get && step.deed != Deed::put) continue;
    if (result.verdict != Verdict::blocked) {
      waits_.erase(step.key);
      continue;
    }
    if (cluster.now() - looked_ >= kStep) {
      looked_ = cluster.now();
      if (!calm(cluster)) waits_.clear();
    }
    Wait& wait = waits_.try_emplace(step.key, Wait{cluster.now(), cluster.now()}).first->second;
    const sim::Duration gap = cluster.now() - std::exchange(wait.last, cluster.now());
    if (gap > kGap + cluster.node(changed).config.intent_pause * 2) wait.since = cluster.now();
    const sim::Time since = wait.since;
    if (cluster.now() - since <= kLongest) continue;
    const auto members = cluster.members();
    const auto runs = [&](sim::NodeId id) { return cluster.up(id) && since - cluster.since(id) > kLongest; };
    if (calm(cluster) && std::all_of(members.begin(), members.end(), runs))
      return name_of(cluster, step.txn) + " waits for row " + row_text(step.key) + ", which has been blocked since " +
             to_text(since) + ", though all stores run";
    waits_.clear();
    return {};
  }
  return {};
}

Violation LivingGoOn::operator()(const Cluster& cluster, sim::NodeId) {
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (result.verdict != Verdict::done || (step.deed != Deed::heartbeat && !result.record)) continue;
    Last& last = last_[step.txn.client];
    if (step.txn.sequence > last.sequence) last = {.sequence = step.txn.sequence};
    if (step.txn.sequence < last.sequence || last.ended) continue;
    if (step.deed == Deed::heartbeat) {
      last.heard = std::max(last.heard, step.now);
      continue;
    }
    last.ended = !result.record->open();
    if (step.deed != Deed::push || step.force || step.limit <= last.pushed) continue;
    last.pushed = step.limit;
    if (last.heard < step.limit) continue;
    return cluster.name(step.asker) + " ends " + name_of(cluster, step.txn) +
           " as if its coordinator had gone, but that one was heard " + to_text(time_of(step.now) - time_of(last.heard)) +
           " ago, and five heartbeats take " + to_text(time_of(step.now) - time_of(step.limit));
  }
  return {};
}

Violation BooksStaySmall::operator()(const Cluster& cluster, sim::NodeId) const {
  for (const sim::NodeId store : cluster.members()) {
    const Store& node = cluster.node(store);
    const Stamp keep = stamp_of(node.config.keep_versions);
    for (const auto& [generation, copy] : node.copies) {
      const Books& books = *copy.state.versions.books;
      for (const auto& [key, row] : books.rows) {
        if (row.versions.size() < 2 || row.versions[1].at + keep > row.versions.back().at) continue;
        return cluster.name(store) + " keeps " + std::to_string(row.versions.size()) + " versions of row " + row_text(key) +
               ", though the second one is older than " + to_text(node.config.keep_versions);
      }
      std::uint64_t ended = 0;
      const Txn* last = nullptr;
      for (const auto& [txn, record] : books.records) {
        if (last != nullptr && last->client != txn.client) ended = 0;
        last = &txn;
        const auto forgotten = books.forgotten.find(txn.client);
        if (forgotten != books.forgotten.end() && txn.sequence <= forgotten->second) continue;
        ended += record.open() ? 0 : 1;
        if (ended <= kMost) continue;
        return cluster.name(store) + " keeps the records of " + std::to_string(ended) + " transactions of " +
               cluster.name(txn.client) + " that have ended";
      }
    }
  }
  return {};
}

Violation IdleForgotten::operator()(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId store : cluster.members()) {
    std::map<EffortId, Seen>& seen = seen_[store];
    const auto& efforts = cluster.node(store).efforts;
    if (efforts.empty() || !cluster.in_touch(store, store)) {
      seen.clear();
      continue;
    }
    std::erase_if(seen, [&](const auto& it) { return !efforts.contains(it.first); });
    for (const auto& [id, effort] : efforts) {
      const auto [at, fresh] = seen.try_emplace(id, Seen{effort.until, cluster.now()});
      if (!fresh && at->second.until != effort.until) at->second = {effort.until, cluster.now()};
      if (cluster.now() - at->second.since <= kWithin) continue;
      return cluster.name(store) + " still keeps " + name_of(cluster, id.txn) + ", in which nothing has happened since " +
             to_text(at->second.since);
    }
  }
  return {};
}

void RowsUnblocked::see(const Cluster& cluster, sim::NodeId) {
  for (const StepResult& result : cluster.told<StepResult>()) {
    const Step& step = *result.step.as<Step>();
    if (step.deed != Deed::get && step.deed != Deed::put) continue;
    if (result.verdict != Verdict::blocked) {
      waits_.erase(step.key);
    } else {
      waits_.try_emplace(step.key, Wait{cluster.now(), {}}).first->second.last = cluster.now();
    }
  }
}

Violation RowsUnblocked::operator()(const Cluster& cluster, sim::NodeId) const {
  constexpr sim::Duration kLongest{2'000'000'000};
  constexpr sim::Duration kRecent{500'000'000};
  for (const auto& [key, wait] : waits_) {
    if (wait.last - wait.first > kLongest && cluster.now() - wait.last < kRecent)
      return "an intent in row " + row_text(key) + " has been in the way since " + to_text(wait.first);
  }
  return {};
}

}  // namespace protocols::ranges
