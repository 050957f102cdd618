#include "protocols/messaging/broker/claims.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocols/messaging/broker/consumer.hpp"
#include "protocols/messaging/broker/loader.hpp"
#include "protocols/messaging/broker/table.hpp"
#include "protocols/messaging/broker/transactor.hpp"

namespace protocols::broker {

namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

template <class Asker>
const Connection* connection_of(const Cluster& cluster, sim::NodeId id) {
  const auto* asker = cluster.other<Asker>(id);
  return asker == nullptr ? nullptr : &asker->connection;
}

// The connection of a client of this broker. nullptr: it is a client of another one, or none at all.
const Connection* connection_to_us(const Cluster& cluster, sim::NodeId id) {
  const Connection* c = connection_of<Client>(cluster, id);
  if (c == nullptr) c = connection_of<Transactor>(cluster, id);
  if (c == nullptr) c = connection_of<Consumer>(cluster, id);
  if (c == nullptr) c = connection_of<Loader>(cluster, id);
  if (c == nullptr) c = connection_of<Table>(cluster, id);
  if (c == nullptr) return nullptr;
  const auto brokers = cluster.members(c->brokers);
  return !brokers.empty() && brokers.front() == cluster.members().front() ? c : nullptr;
}
std::string range(const Batch& batch) {
  return "offset " + text(batch.base_offset) + (batch.count == 1 ? "" : " to " + text(batch.end() - 1));
}

}  // namespace

bool asks_us(const Cluster& cluster, sim::NodeId id) { return connection_to_us(cluster, id) != nullptr; }

// ---- records --------------------------------------------------------------------------------------------------------

Violation NothingSkipped::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const Received& told : cluster.told<Received>()) {
    if (!asks_us(cluster, changed)) return {};
    if (auto violation = judge(cluster, changed, told)) return violation;
  }
  return {};
}

// Who begins at the end gets all that is written later. Records of an open transaction are written when it is committed.
Violation NothingSkipped::judge_end(const Cluster& cluster, sim::NodeId client, const Received& told) {
  const Ledger::Entries& entries = ledger_.of(told.partition);
  const std::uint64_t end = entries.empty() ? 0 : entries.back().get().end();
  const std::string who = cluster.name(client) + " asked for the end of partition " + text(told.partition) +
                          ", and shall begin at " + text(told.result.next) + ", but ";
  if (told.result.next > end) return who + "only " + text(end) + " records are committed";
  for (std::size_t i = 0; told.read_committed && i < ledger_.place(told.partition, told.result.next); ++i) {
    if (entries[i].fate == Ledger::Fate::open) return who + "the transaction at " + range(entries[i].get()) + " is open";
  }
  return {};
}

Violation NothingSkipped::judge(const Cluster& cluster, sim::NodeId client, const Received& told) {
  if (told.asked == Consume::kLatest) return judge_end(cluster, client, told);
  const Ledger::Entries& entries = ledger_.of(told.partition);
  const auto who = [&] {
    return cluster.name(client) + " polled partition " + text(told.partition) + " from offset " + text(told.asked) + " on, ";
  };
  const Config& config = cluster.node(cluster.members().front()).config;
  const bool compacts = config.cleanup_policy == Cleanup::compact;
  if (told.result.next < told.asked) return who() + "and was sent back to offset " + text(told.result.next);
  std::uint64_t records = 0;
  for (const sim::Payload& payload : told.result.batches) {
    if (records >= config.max_partition_fetch_records) return who() + "and got more records than max_partition_fetch_records";
    records += payload.as<Batch>()->count;
  }
  if (config.max_poll_records != 0 && records > config.max_poll_records && told.result.batches.size() > 1)
    return who() + "and got more records than max_poll_records";
  auto got = told.result.batches.begin();
  for (std::size_t i = ledger_.place(told.partition, told.asked); i < entries.size(); ++i) {
    const Batch& batch = entries[i].get();
    if (batch.base_offset >= told.result.next) break;
    if (entries[i].fate == Ledger::Fate::marker) continue;
    if (told.read_committed && entries[i].fate == Ledger::Fate::aborted) continue;
    if (told.read_committed && entries[i].fate == Ledger::Fate::open) {
      return who() + "and was told to go on after " + range(batch) + ", although that transaction is open";
    }
    if (got == told.result.batches.end()) return who() + "and did not get " + range(batch) + ", although it shall go on after it";
    const Batch& next = *got->as<Batch>();
    if (next.base_offset != batch.base_offset) return who() + "and was given " + range(next) + " instead of " + range(batch);
    if (!compacts && next.records != batch.records)
      return who() + "and was given a record at " + range(next) + " that is not committed";
    ++got;
  }
  if (got == told.result.batches.end()) return {};
  return who() + "and was given " + range(*got->as<Batch>()) + ", which is not committed, or was aborted";
}

Violation StoredStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const Stored& told : cluster.told<Stored>()) {
    if (!asks_us(cluster, changed)) return {};
    const Ledger::Entries& entries = ledger_.of(told.partition);
    const std::size_t place = ledger_.place(told.partition, told.offset);
    if (place < entries.size() && entries[place].get().records == told.records) continue;
    return cluster.name(changed) + " was told that its records are stored at offset " + text(told.offset) + " of partition " +
           text(told.partition) + ", but " + (place < entries.size() ? "others are committed there" : "nothing is committed there");
  }
  return {};
}

Violation begins_at_oldest(const Cluster& cluster, sim::NodeId changed) {
  for (const BeginsLater& told : cluster.told<BeginsLater>()) {
    const auto& log = cluster.log<isr::Record>(changed, isr::log_name(told.partition));
    const std::uint64_t oldest = offset_at(log, log.first() - 1);
    if (told.next == oldest) continue;
    return cluster.name(changed) + " has deleted offset " + text(told.asked) + " of partition " + text(told.partition) +
           ", and lets the consumer go on at " + text(told.next) + ", but it still has all from " + text(oldest) + " on";
  }
  return {};
}

Violation RecordsStay::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const ExpiredLog& told : cluster.told<ExpiredLog>()) {
    const Config& config = cluster.node(changed).config;
    const auto& log = cluster.log<isr::Record>(changed, isr::log_name(told.partition));
    for (std::uint64_t p = told.first; p < told.end; ++p) {
      const auto what = [&] {
        return cluster.name(changed) + " deletes batch " + text(p) + " of partition " + text(told.partition);
      };
      if (p >= ledger_.of(told.partition).size()) return what() + ", which is not committed";
      const Batch& batch = ledger_.of(told.partition)[p].get();
      const sim::Duration age = cluster.clock(changed) - batch.timestamp;
      const std::uint64_t after = end_offset(log) - batch.end();
      if (age >= config.retention || (config.retention_records != 0 && after >= config.retention_records)) continue;
      return what() + ", which is " + to_text(age) + " old and has " + text(after) + " records after it";
    }
  }
  return {};
}

Violation TimeoutsLast::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const Touched& touched : cluster.told<Touched>()) {
    if (touched.partition < kTransactionTopic) continue;
    const Ledger::Entries& entries = ledger_.of(touched.partition);
    for (std::size_t& place = seen_[touched.partition]; place < entries.size(); ++place) {
      const auto* record = entries[place].get().records.as<TransactionMetadata>();
      if (record == nullptr || record->now.state != TransactionState::ongoing) continue;
      Open& open = open_[record->transactional_id];
      if (open.producer == record->now.producer) continue;
      open = {.producer = record->now.producer, .since = cluster.now(), .timeout = record->now.timeout};
    }
  }
  for (const TimedOut& told : cluster.told<TimedOut>()) {
    const Open& open = open_[told.transactional_id];
    if (open.producer != told.producer) continue;  // an old coordinator aborts what ended long ago. Its record is never committed
    const sim::Duration age = cluster.now() - open.since;
    if (age >= open.timeout - open.timeout / 20) continue;  // clocks are never exact
    return "the transaction of " + told.transactional_id + " is aborted after " + to_text(age) + ", and its timeout is " +
           to_text(open.timeout);
  }
  return {};
}

Violation TimeoutsEnd::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr sim::Duration pace = 20_ms;
  constexpr sim::Duration again = 500_ms;  // a change that is being written is not interrupted
  const Node* node = cluster.other<Node>(changed);
  if (node == nullptr || node->transactions.empty()) return {};
  Coordinator& coordinator = coordinators_[changed];
  const sim::Duration since = cluster.now() - coordinator.looked;
  if (since < pace) return {};
  coordinator.looked = cluster.now();
  std::map<std::string, Open> still;
  for (const auto& [partition, all] : node->transactions) {
    const auto led = node->led.find(partition);
    if (!all.ready || led == node->led.end()) continue;
    for (const auto& [id, entry] : all.transactions) {
      if (entry.now.state != TransactionState::ongoing || entry.changing) continue;
      Open now{.epoch = led->second.leader_epoch, .producer = entry.now.producer};
      const auto before = coordinator.open.find(id);
      if (before != coordinator.open.end() && before->second.epoch == now.epoch && before->second.producer == now.producer)
        now.waited = before->second.waited + std::min(since, entry.now.timeout / 10);  // it may have been paused
      if (now.waited > entry.now.timeout * 5 / 4 + again) {
        return "the transaction of " + id + " is open for " + to_text(now.waited) + ", and its timeout is " +
               to_text(entry.now.timeout);
      }
      still.emplace(id, now);
    }
  }
  coordinator.open = std::move(still);
  return {};
}

Violation BatchesInOrder::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Touched& touched : cluster.told<Touched>()) {
    const auto look = [&](const Batch& batch) { return judge(touched.partition, batch); };
    if (auto violation = for_news(cluster, changed, touched.partition, seen_[touched.partition], look)) return violation;
  }
  return {};
}

Violation BatchesInOrder::judge(std::uint32_t partition, const Batch& batch) {
  if (batch.producer_id == kNoProducer) return {};
  const auto [at, first] = last_.try_emplace(std::pair(partition, batch.producer_id));
  Last& last = at->second;
  const auto who = [&] {
    return "partition " + text(partition) + " has a batch of producer " + std::to_string(batch.producer_id) + " at " + range(batch);
  };
  if (!first && batch.producer_epoch < last.epoch) {
    return who() + " from epoch " + std::to_string(batch.producer_epoch) + ", although epoch " + std::to_string(last.epoch) +
           " has begun";
  }
  if (first || batch.producer_epoch != last.epoch) last = {.epoch = batch.producer_epoch, .next = 0};
  if (batch.base_sequence == kNoSequence) return {};
  if (batch.base_sequence != last.next) {
    return who() + " with the number " + std::to_string(batch.base_sequence) + ", but number " + std::to_string(last.next) +
           " is next";
  }
  last.next = sequence_after(batch.base_sequence, batch.count);
  return {};
}

Violation NewEpochs::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto look = [&](const Batch& batch) -> Violation {
    const auto* record = batch.records.as<TransactionMetadata>();
    if (record == nullptr) return {};
    const ProducerId now = record->now.producer;
    const ProducerId before = std::exchange(last_[record->transactional_id], now);
    if (record->now.state != TransactionState::empty || now != before) return {};
    return record->transactional_id + " starts again with epoch " + std::to_string(now.epoch) +
           ", which its last process has too: nobody can refuse that one";
  };
  for (const Touched& touched : cluster.told<Touched>()) {
    if (touched.partition < kTransactionTopic) continue;
    if (auto violation = for_news(cluster, changed, touched.partition, seen_[touched.partition], look)) return violation;
  }
  return {};
}

Violation OneEnd::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const Touched& touched : cluster.told<Touched>()) {
    const Ledger::Entries& entries = ledger_.of(touched.partition);
    for (std::size_t& place = seen_[touched.partition]; place < entries.size(); ++place) {
      const Batch& batch = entries[place].get();
      if (const auto* decision = batch.records.as<TransactionMetadata>(); decision != nullptr && decision->now.ends()) {
        const ProducerId& of = decision->now.producer;
        decided_.emplace(std::pair(of.producer_id, of.epoch), decision->now.state == TransactionState::prepare_commit);
      }
      if (batch.marker == Marker::none) continue;
      const bool commits = batch.marker == Marker::commit;
      const auto decided = decided_.find({batch.producer_id, batch.producer_epoch});
      if (decided != decided_.end() && decided->second == commits) continue;
      return "a transaction of producer " + std::to_string(batch.producer_id) + " was " + (commits ? "committed" : "aborted") +
             " in partition " + text(touched.partition) + ", but its coordinator had " +
             (decided == decided_.end() ? "not decided yet" : "decided otherwise");
    }
  }
  return {};
}

Violation LastValuesStay::operator()(const Cluster& cluster, sim::NodeId changed) {
  ledger_.look(cluster, changed);
  for (const CleanedLog& told : cluster.told<CleanedLog>()) {
    if (auto violation = judge(cluster, changed, told.partition)) return violation;
  }
  return {};
}

Violation LastValuesStay::judge(const Cluster& cluster, sim::NodeId broker, std::uint32_t partition) {
  const Node& node = cluster.node(broker);
  const auto& batches = node.cleaned.at(partition).batches;
  std::map<std::uint32_t, std::pair<std::uint64_t, bool>> last;  // by key: offset, and whether it is a tombstone
  std::map<std::uint64_t, std::uint32_t> left;                   // by offset: the key
  for (std::size_t i = 0; i < batches.size(); ++i) {
    const Ledger::Entry& entry = ledger_.of(partition)[i];
    if (entry.fate != Ledger::Fate::counts) continue;
    for (const Record& r : entry.get().records.as<Records>()->all) last[r.key] = {entry.get().base_offset + r.delta, !r.value};
    const Batch& now = *batches[i].as<Batch>();
    for (const Record& r : now.records.as<Records>()->all) left.emplace(now.base_offset + r.delta, r.key);
  }
  const std::string who = cluster.name(broker) + " has cleaned partition " + text(partition) + ", and ";
  for (const auto& [offset, key] : left) {
    if (last[key].first == offset) continue;
    return who + "offset " + text(offset) + " still has an old value of key " + text(key);
  }
  std::map<Place, sim::Time>& met_here = kept_.of(cluster, broker);
  for (const auto& [key, record] : last) {
    const auto& [offset, tombstone] = record;
    const sim::Time first = tombstone ? met_.emplace(std::pair(partition, offset), cluster.now()).first->second : sim::Time{};
    if (tombstone && left.count(offset) != 0) {
      const sim::Time since = met_here.emplace(std::pair(partition, offset), cluster.clock(broker)).first->second;
      if (cluster.clock(broker) < since + node.config.delete_retention) continue;
      return who + "the tombstone of key " + text(key) + " is still there, " + to_text(cluster.clock(broker) - since) +
             " after the first cleaning that met it";
    }
    const auto kept = met_here.find(std::pair(partition, offset));  // a clock may have jumped ahead, and back since then
    const bool late = kept != met_here.end() && cluster.clock(broker) >= kept->second + node.config.delete_retention;
    if (tombstone && (late || cluster.now() >= first + node.config.delete_retention)) gone_.emplace(partition, offset);
    if (left.count(offset) != 0 || gone_.count(std::pair(partition, offset)) != 0) continue;
    return who + "the last " +
           (tombstone ? "record of key " + text(key) + ", a tombstone, is gone too early"
                      : "value of key " + text(key) + " is gone") +
           ": it was at offset " + text(offset);
  }
  return {};
}

// ---- liveness -------------------------------------------------------------------------------------------------------

Violation TransactionsEnd::operator()(const Cluster&, sim::NodeId) {
  if (!open_) open_ = ledger_.oldest_open();
  for (const auto& [partition, place] : *open_) {
    const Ledger::Entry& entry = ledger_.of(partition)[place];
    if (entry.fate != Ledger::Fate::open) continue;
    return "a transaction in partition " + text(partition) + " is open since " + to_text(entry.get().timestamp) +
           ": nobody can read beyond offset " + text(entry.get().base_offset);
  }
  return {};
}

Violation RequestsEnd::operator()(const Cluster& cluster, sim::NodeId) {
  constexpr sim::Duration kLongestTimeout{1'000'000'000};  // five attempts within the claim's bound
  const Config& config = cluster.node(cluster.members().front()).config;
  std::set<std::pair<sim::NodeId, std::uint64_t>> now;
  for (const sim::NodeId id : cluster.members("clients")) {
    const auto is_its = [&](const auto& request) { return request.first == id; };
    if (open_ && std::none_of(open_->begin(), open_->end(), is_its)) continue;
    const Connection* connection = connection_to_us(cluster, id);
    // A fault may have swallowed a request. Then only its repetitions can reach a broker.
    if (connection == nullptr || connection->request_timeout > kLongestTimeout) continue;
    for (const Connection::Open& request : connection->open) {
      const bool exists = request.partition < config.topics * config.partitions || request.partition >= kOffsetsTopic;
      if (exists) now.emplace(id, request.id);
    }
  }
  if (!open_) open_ = now;
  std::erase_if(*open_, [&](const auto& request) { return now.count(request) == 0; });
  if (open_->empty()) return {};
  return cluster.name(open_->begin()->first) + " still has no answer to its request " + text(open_->begin()->second);
}

namespace {

// With erase: the age of the oldest record that may go, and of all that are left after it.
Violation keeps_old(const Cluster& cluster, sim::NodeId id, std::uint32_t partition, std::uint64_t high_watermark) {
  const Config& config = cluster.node(id).config;
  const auto& log = cluster.log<isr::Record>(id, isr::log_name(partition));
  if (log.first() + 1 >= high_watermark) return {};
  // A record that has had too many others after it at two looks.
  const std::uint64_t surplus = position_of(log, batch_at(log, log.first() - 1).end() + config.retention_records);
  if (config.retention_records != 0 && surplus < high_watermark) {
    const sim::Duration since = cluster.clock(id) - batch_at(log, surplus).timestamp;
    if (since > config.retention_check_interval * 2)
      return cluster.name(id) + " has had more than " + text(config.retention_records) + " records of partition " +
             text(partition) + " for " + to_text(since);
  }
  const sim::Duration age = cluster.clock(id) - batch_at(log, log.first() - 1).timestamp;
  if (age <= config.retention + config.retention_check_interval * 2) return {};
  return cluster.name(id) + " has records of partition " + text(partition) + " that are " + to_text(age) + " old";
}

// With compact: the share of records that were not cleaned yet.
Violation keeps_dirty(const Cluster& cluster, sim::NodeId id, std::uint32_t partition, const Led& own) {
  const Node& node = cluster.node(id);
  const auto& log = cluster.log<isr::Record>(id, isr::log_name(partition));
  const auto clean = node.cleaned.find(partition);
  const std::uint64_t cleaned =
      clean == node.cleaned.end() || clean->second.batches.empty() ? 0 : clean->second.batches.back().as<Batch>()->end();
  const std::uint64_t dirty = own.high_watermark - std::min(own.high_watermark, cleaned);
  const std::uint64_t records = clean == node.cleaned.end() ? 0 : clean->second.records;
  if (log.last() < 3 || dirty * sim::Ratio::kOne <= node.config.min_cleanable_dirty_ratio.billionths * (dirty + records) + 2)
    return {};
  return cluster.name(id) + " has not cleaned " + text(dirty) + " records of partition " + text(partition) + ", and has " +
         text(records) + " others";
}

}  // namespace

// Brokers look for old records only now and then. If that is too seldom for the end of this run, nothing can be said.
Violation OldRecordsGo::operator()(const Cluster& cluster, sim::NodeId) {
  const Config& config = cluster.node(cluster.members().front()).config;
  const bool compacts = config.cleanup_policy == Cleanup::compact;
  if ((compacts ? config.cleaner_backoff : config.retention_check_interval) > sim::Duration{1'000'000'000}) return {};
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    const Node& node = cluster.node(id);
    for (const auto& [partition, copy] : node.copies.partitions) {
      if (partition >= kOffsetsTopic || clean_.count({id, partition}) != 0) continue;
      const auto own = node.led.find(partition);
      Violation violation;
      if (!compacts) violation = keeps_old(cluster, id, partition, copy.high_watermark);
      if (compacts && own != node.led.end()) violation = keeps_dirty(cluster, id, partition, own->second);
      if (violation) return violation;
      clean_.emplace(id, partition);
    }
  }
  clean_.clear();  // each must be clean again and again
  return {};
}

Violation LeadersAreSpread::operator()(const Cluster& cluster, sim::NodeId) {
  if (looked_) return {};
  const Node& any = cluster.node(cluster.members().front());
  const std::size_t all = std::size_t{any.config.topics} * any.config.partitions;
  std::map<sim::NodeId, std::size_t> first;
  std::size_t known = 0;
  for (const auto& [partition, state] : any.copies.metadata.partitions) {
    if (partition >= kOffsetsTopic) break;
    ++first[state.replicas.front()];
    ++known;
  }
  if (known < all) return {};
  looked_ = true;
  const std::size_t share = (all + cluster.members().size() - 1) / cluster.members().size();
  for (const auto& [broker, count] : first) {
    if (count <= share) continue;
    return cluster.name(broker) + " is the first replica of " + std::to_string(count) + " of " + std::to_string(all) +
           " partitions, and its share is " + std::to_string(share);
  }
  return {};
}

Violation everybody_in_sync(const Cluster& cluster, sim::NodeId) {
  const isr::Metadata* newest = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const isr::Metadata& known = cluster.node(id).copies.metadata;
    if (newest == nullptr || known.applied > newest->applied) newest = &known;
  }
  if (newest->partitions.empty()) return "there are no partitions yet";
  for (const auto& [partition, state] : newest->partitions) {
    if (!state.leader || !cluster.up(*state.leader)) return "partition " + text(partition) + " has no leader";
    const std::optional<sim::NodeId> controller = cluster.node(*state.leader).copies.log.leader;
    for (const sim::NodeId id : state.replicas) {
      if (isr::has(state.isr, id) || !cluster.up(id) || !cluster.in_touch(id, *state.leader)) continue;
      if (controller && id != *controller && !cluster.in_touch(id, *controller)) continue;  // the controller fences it
      return cluster.name(id) + " is not in sync for partition " + text(partition) + ", though it can reach its leader";
    }
  }
  return {};
}

Violation leader_exists(const Cluster& cluster, sim::NodeId) {
  const auto members = cluster.members();
  for (const sim::NodeId id : members) {
    const log::Handle& own = cluster.node(id).copies.log;
    if (!cluster.up(id) || !own.leads) continue;
    const auto follows = [&](sim::NodeId other) { return cluster.up(other) && cluster.node(other).copies.log.epoch == own.epoch; };
    if (static_cast<std::size_t>(std::count_if(members.begin(), members.end(), follows)) > members.size() / 2) return {};
  }
  return "no broker leads a majority";
}

}  // namespace protocols::broker
