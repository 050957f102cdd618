// How the broker answers its clients. node.cpp has the rest.
#include <algorithm>
#include <utility>

#include "protocols/messaging/broker/node.hpp"
#include "protocols/messaging/broker/reading.hpp"

namespace protocols::broker {

std::uint32_t Described::number(const TopicPartition& p) const {
  std::uint32_t first = 0;
  for (const auto& [topic, partitions] : topics) {
    if (topic == p.topic) break;
    first += partitions;
  }
  return first + p.partition;
}

// ---- whom to ask ----------------------------------------------------------------------------------------------------

void Node::refuse(sim::Ctx& ctx, std::uint32_t partition, const Asker& from) const {
  // The client may ask for ever, and no claim about progress can hold that against the brokers.
  if (partition < kOffsetsTopic && partition >= config.topics * config.partitions) ctx.mark("request-cannot-be-served");
  const auto at = copies.metadata.partitions.find(partition);
  std::optional<sim::NodeId> leader = at == copies.metadata.partitions.end() ? std::nullopt : at->second.leader;
  if (leader == ctx.self()) leader.reset();
  ctx.send_at_once(from.client, Answer{.id = from.request, .error = Error::not_leader_or_follower, .leader = leader, .result = {}});
}

Led* Node::leading(sim::Ctx& ctx, std::uint32_t partition, const Asker& from) {
  const auto at = led.find(partition);
  if (at != led.end()) return &at->second;
  refuse(ctx, partition, from);
  return nullptr;
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Describe& request) {
  const auto part = [](const std::string& name, std::uint32_t partitions) {
    return (static_cast<std::uint32_t>(java_hash(name)) & 0x7FFFFFFFU) % partitions;
  };
  Described out;
  for (std::uint32_t t = 0; t < config.topics; ++t) out.topics["t" + std::to_string(t)] = config.partitions;
  out.group_coordinator = kOffsetsTopic + part(request.group, config.offsets_topic_partitions);
  out.transaction_coordinator = kTransactionTopic + part(request.transactional_id, config.transaction_log_partitions);
  ctx.send_at_once(from, Answer{.id = request.header.id, .error = Error::none, .leader = {}, .result = ctx.share(std::move(out))});
}

Desk Node::desk(sim::Ctx& ctx, std::uint32_t partition) {
  // A broker's epoch is unique, so the ids that it gives out are. Kafka's controller gives blocks of 1000 ids (KIP-730).
  const auto id = static_cast<std::int64_t>((copies.epoch << 32U) + producer_ids);
  return {.ctx = ctx, .partition = partition, .metadata = copies.metadata, .next_producer_id = id};
}

// What the coordinator has written goes into its log. A commit of offsets in a transaction may come too late.
void Node::finish(sim::Ctx& ctx, Desk& desk) {
  std::vector<Desk::Write> writes = std::move(desk.writes);
  if (!writes.empty()) ++producer_ids;
  for (Desk::Write& w : writes) {
    const auto own = led.find(desk.partition);
    if (own == led.end()) return;
    const Error error = own->second.producers.check(w.batch);
    if (error == Error::none) {
      append(ctx, desk.partition, std::move(w.batch), w.from, std::move(w.result));
    } else if (w.from) {
      desk.answer(*w.from, error);
    }
  }
}

// ---- producers ------------------------------------------------------------------------------------------------------

void Node::await(sim::Ctx& ctx, Led& own, std::uint64_t end, sim::NodeId to, sim::Payload answer) const {
  if (end <= own.high_watermark) return ctx.send_at_once(to, std::move(answer));
  const bool produced = answer.as<Answer>() != nullptr && answer.as<Answer>()->result.as<Produced>() != nullptr;
  ctx.expect("waits-as-set", !produced || config.acks == isr::Acks::all);
  own.waiting.push_back({.end = end, .to = to, .answer = std::move(answer)});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Produce& request) {
  const Asker asker{from, request.header.id};
  const std::uint32_t partition = request.header.partition;
  Led* own = leading(ctx, partition, asker);
  if (own == nullptr) return;
  const auto answer_of = [&](Error error, sim::Payload result) {
    return ctx.share(Answer{.id = asker.request, .error = error, .leader = {}, .result = std::move(result)});
  };
  const auto answer = [&](Error error, sim::Payload result) { ctx.send(from, answer_of(error, std::move(result))); };
  const isr::PartitionState& state = copies.partitions.at(partition).state;
  bool all = config.acks == isr::Acks::all;
  BUG(acks_leader) all = false;
  BUG(acks_ignored) all = true;
  if (all && state.isr.size() < state.least_isr()) {
    ctx.mark("not-enough-replicas");
    return answer(Error::not_enough_replicas, {});
  }
  if (const auto offset = own->producers.duplicate(request.batch)) {
    ctx.mark("retry-recognised");
    sim::Payload result = ctx.share(Produced{*offset});
    if (!all) return answer(Error::none, std::move(result));
    return await(ctx, *own, *offset + request.batch.count, from, answer_of(Error::none, std::move(result)));
  }
  if (const Error error = own->producers.check(request.batch); error != Error::none) {
    if (error == Error::invalid_producer_epoch) ctx.mark("old-epoch-refused");
    return answer(error, {});
  }
  sim::Payload result = ctx.share(Produced{own->end});
  if (all) return append(ctx, partition, request.batch, asker, std::move(result));
  append(ctx, partition, request.batch, std::nullopt, {});
  answer(Error::none, std::move(result));
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const InitProducerId& request) {
  if (!request.transactional_id.empty()) return ask(ctx, transactions, {from, request.header.id}, request);
  if (copies.epoch == 0) return refuse(ctx, kAnyBroker, {from, request.header.id});  // it has no number of its own yet
  const ProducerId result{.producer_id = desk(ctx, kAnyBroker).next_producer_id, .epoch = 0};
  ++producer_ids;
  ctx.send_at_once(from, Answer{.id = request.header.id, .error = Error::none, .leader = {}, .result = ctx.share(result)});
}

// ---- transactions ---------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId from, const AddPartitions& request) {
  ask(ctx, transactions, {from, request.header.id}, request);
}
void Node::on(sim::Ctx& ctx, sim::NodeId from, const EndTransaction& request) {
  ask(ctx, transactions, {from, request.header.id}, request);
}

// The coordinator repeats a marker until it has an answer. So the marker may be there already.
void Node::on(sim::Ctx& ctx, sim::NodeId from, const WriteMarker& marker) {
  const auto at = led.find(marker.partition);
  if (at == led.end()) return;
  Led& own = at->second;
  const auto known = own.producers.producers.find(marker.producer.producer_id);
  bool newer = known == own.producers.producers.end() || known->second.epoch < marker.producer.epoch;
  BUG(epoch_kept) newer = newer || known->second.transaction.has_value();
  if (newer) {
    append(ctx, marker.partition,
           {.producer_id = marker.producer.producer_id,
            .producer_epoch = marker.producer.epoch,
            .transactional = true,
            .marker = marker.marker},
           std::nullopt, {});
  }
  const MarkerWritten answer{.partition = marker.partition,
                             .coordinator = marker.coordinator,
                             .transactional_id = marker.transactional_id,
                             .producer = marker.producer};
  await(ctx, at->second, at->second.end, from, ctx.share(answer));
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const MarkerWritten& answer) {
  const auto at = transactions.find(answer.coordinator);
  if (at == transactions.end() || !at->second.ready) return;
  Desk own = desk(ctx, answer.coordinator);
  at->second.on(own, answer);
  finish(ctx, own);
}

// ---- consumers ------------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Consume& request) {
  const Asker asker{from, request.header.id};
  const std::uint32_t partition = request.header.partition;
  const Led* own = leading(ctx, partition, asker);
  if (own == nullptr) return;
  std::uint64_t limit = own->high_watermark;
  BUG(beyond_high_watermark) limit = own->end;
  if (request.read_committed) limit = own->producers.last_stable(limit);
  const isr::Log log = log_of(ctx, partition);
  Answer out{.id = request.header.id, .error = Error::none, .leader = {}, .result = {}};
  if (request.offset == Consume::kLatest) {
    BUG(end_not_committed) limit = own->end;
    out.result = ctx.share(Consumed{.next = limit, .batches = {}});
  } else if (!log.empty() && request.offset < batch_at(log, log.first() - 1).base_offset) {
    Consumed result{.next = batch_at(log, log.first() - 1).base_offset, .batches = {}};
    BUG(gone_to_end) result.next = limit;
    ctx.mark("consumer-too-late");
    ctx.tell(BeginsLater{partition, request.offset, result.next});
    out.error = Error::offset_out_of_range;
    out.result = ctx.share(result);
  } else {
    if (request.offset > limit) ctx.mark("server-behind");
    out.result = ctx.share(read(ctx, partition, request, limit));
  }
  ctx.send_at_once(from, std::move(out));
}

// Whole batches up to the limit. Kafka gives a list of aborted transactions too, and its consumers skip their records. Here the
// broker leaves them out.
Consumed Node::read(sim::Ctx& ctx, std::uint32_t partition, const Consume& request, std::uint64_t limit) const {
  const isr::Log log = log_of(ctx, partition);
  const auto clean = cleaned.find(partition);
  const ProducerState& producers = led.at(partition).producers;
  Consumed out{.next = request.offset, .batches = {}};
  std::uint64_t records = 0;
  std::uint64_t most = config.max_partition_fetch_records;
  if (config.max_poll_records != 0) most = std::min<std::uint64_t>(most, config.max_poll_records);
  std::uint64_t position = position_of(log, request.offset);
  BUG(latest_first) position = position_of(log, std::max(request.offset + most, limit) - most);
  for (; position < log.last(); ++position) {
    const bool replaced = clean != cleaned.end() && position < clean->second.batches.size();
    const sim::Payload& payload = replaced ? clean->second.batches[position] : log.at(position + 1).value;
    const Batch& batch = *payload.as<Batch>();
    if (batch.base_offset >= limit) break;
    // The first batch always comes, or the consumer would never get past a large one.
    const bool too_many = config.max_poll_records != 0 && records != 0 && records + batch.count > config.max_poll_records;
    if (records >= most || too_many) {
      ctx.mark("poll-full");
      break;
    }
    out.next = batch.end();
    if (batch.marker != Marker::none || (request.read_committed && producers.was_aborted(batch))) continue;
    out.batches.push_back(payload);
    records += batch.count;
  }
  return out;
}

}  // namespace protocols::broker
