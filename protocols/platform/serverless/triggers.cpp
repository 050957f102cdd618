// Triggers: the platform polls a queue or a topic, and invokes a function with each batch. Only after a success does it delete the
// messages or commit the offset. A queue gives a failed batch out again by itself; a partition waits until its batch succeeds.
#include <algorithm>

#include "protocols/platform/serverless/front.hpp"

namespace protocols::serverless {

namespace {

constexpr sim::Duration kLongPoll = 2_s;
constexpr sim::Duration kAnswerWithin = 500_ms;
constexpr sim::Duration kIdlePause = 100_ms;
constexpr sim::Duration kFailurePause = 1_s;
constexpr std::uint32_t kAddedEachSecond = 5;  // Lambda adds up to 300 a minute

broker::Membership group_of(const sim::Ctx& ctx, const Trigger& trigger) { return {.group = ctx.group() + "-" + trigger.function}; }

}  // namespace

void Front::start_triggers(sim::Ctx& ctx) {
  for (const Trigger& trigger : plan->triggers) {
    const auto n = static_cast<std::uint32_t>(pollers.size());
    Poller& poller = pollers.emplace_back();
    poller.sequence = last_number + (std::uint64_t{n} << 34U);  // no two pollers share the number of a request
    poller.connection = {.brokers = trigger.broker, .request_timeout = kAnswerWithin, .last = poller.sequence};
    if (trigger.broker.empty()) {
      receive(ctx, n);
    } else {
      poller.connection.ask(ctx, broker::kAnyBroker, broker::Describe{.group = group_of(ctx, trigger).group});
    }
  }
}

void Front::on(sim::Ctx& ctx, const Poll& timer) {
  Poller& poller = pollers[timer.trigger];
  if (plan->triggers[timer.trigger].broker.empty()) {
    if (poller.receives) ++poller.leader.place;  // no answer, or no leader
    poller.asked.hops = 0;
    return receive(ctx, timer.trigger);
  }
  Poller::Partition& partition = poller.partitions.at(timer.partition);
  partition.request = poller.connection.ask(ctx, timer.partition, broker::Consume{.offset = partition.position});
}

void Front::invoke_batch(sim::Ctx& ctx, Source source, std::uint64_t id, std::vector<EventId> batch) {
  const std::uint32_t function = function_named(plan->triggers[batch.front().trigger - 1].function);
  ctx.mark("triggered");
  ctx.tell(Progress{Step::taken, batch, function});
  BUG(commit_before_run)
    if (source == Source::broker) commit(ctx, batch);
  invoke(ctx, {.source = source, .id = id, .events = std::move(batch), .function = function}, {});
}

// ---- a queue --------------------------------------------------------------------------------------------------------

// While all pollers of a queue are busy, Lambda adds more. An empty answer or a failed batch takes one away.
void Front::add_pollers(sim::Ctx& ctx) {
  for (std::uint32_t n = 0; n < pollers.size(); ++n) {
    Poller& poller = pollers[n];
    const Trigger& trigger = plan->triggers[n];
    const std::uint32_t limit = trigger.concurrency + poller.added;
    if (poller.batches.size() < limit || limit >= trigger.max_concurrency) continue;
    ctx.mark("pollers-added");
    poller.added += std::min(kAddedEachSecond, trigger.max_concurrency - limit);
    if (!poller.receives) receive(ctx, n);
  }
}

void Front::receive(sim::Ctx& ctx, std::uint32_t n) {
  Poller& poller = pollers[n];
  const Trigger& trigger = plan->triggers[n];
  const auto servers = ctx.members(trigger.queue);
  poller.receives = poller.batches.size() < trigger.concurrency + poller.added && !servers.empty();
  if (!poller.receives) return ctx.cancel_timer(Poll{n});
  poller.asked.place = poller.leader.place %= static_cast<std::uint32_t>(servers.size());
  queue::Command command;
  command.client = ctx.self();
  command.sequence = ++poller.sequence;
  command.action = queue::Action::receive;
  command.most = trigger.batch_size;
  command.wait = kLongPoll;
  ctx.send(servers[poller.asked.place], std::move(command));
  ctx.set_timer(Poll{n}, kLongPoll + kAnswerWithin);
}

void Front::on(sim::Ctx& ctx, sim::NodeId from, const queue::Answer& answer) {
  const auto waits = [&](const Poller& p) { return p.receives && p.sequence == answer.sequence; };
  const auto n = static_cast<std::uint32_t>(std::find_if(pollers.begin(), pollers.end(), waits) - pollers.begin());
  if (n == pollers.size()) return;
  Poller& poller = pollers[n];
  const std::string& name = plan->triggers[n].queue;
  if (answer.status == queue::Status::not_leader) {
    const auto then = poller.leader.refused(ctx.members(name), from, answer.leader, poller.asked);
    return then == clients::Leader::Then::ask ? receive(ctx, n) : ctx.set_timer(Poll{n}, kIdlePause);
  }
  poller.receives = false;
  poller.asked.hops = 0;
  if (answer.deliveries.empty() && poller.added > 0) --poller.added;
  if (answer.deliveries.empty()) return ctx.set_timer(Poll{n}, answer.status == queue::Status::ok ? 0_s : kIdlePause);
  ctx.tell(queue::Got{name, answer.deliveries});
  std::vector<EventId> batch;
  for (const queue::Delivery& delivery : answer.deliveries) {
    poller.batches[answer.sequence].push_back(delivery.receipt);
    batch.push_back({.trigger = n + 1, .number = delivery.receipt.message});
  }
  ctx.set_timer(Poll{n}, 0_s);  // a batch that is refused at once moves this timer
  invoke_batch(ctx, Source::queue, answer.sequence, std::move(batch));
}

// Nobody waits for the answer to a deletion: if it is lost, the messages run again.
void Front::queue_batch_ended(sim::Ctx& ctx, const Request& request, Status status) {
  const std::uint32_t n = request.events.front().trigger - 1;
  Poller& poller = pollers[n];
  const std::string& name = plan->triggers[n].queue;
  queue::Command command;
  command.client = ctx.self();
  command.action = queue::Action::remove;
  command.receipts = std::move(poller.batches.extract(request.id).mapped());
  if (status != Status::ok && poller.added > 0) --poller.added;
  if (!poller.receives) ctx.set_timer(Poll{n}, status == Status::ok ? 0_s : kFailurePause);
  BUG(failed_batch_deleted) status = Status::ok;
  const auto servers = ctx.members(name);
  if (status != Status::ok || servers.empty()) return;
  for (const queue::Receipt& receipt : command.receipts) ctx.tell(queue::Deleting{name, receipt});
  ctx.tell(Progress{Step::finished, request.events, request.function});
  ctx.send(servers[poller.leader.place % servers.size()], std::move(command));
}

// ---- a topic --------------------------------------------------------------------------------------------------------

void Front::on(sim::Ctx& ctx, const broker::AskAgain& timer) {
  for (Poller& poller : pollers) poller.connection.on(ctx, timer);
}

void Front::on(sim::Ctx& ctx, sim::NodeId from, const broker::Answer& answer) {
  for (std::uint32_t n = 0; n < pollers.size(); ++n) {
    if (pollers[n].connection.answered(ctx, from, answer)) return answered(ctx, n, answer);
  }
}

void Front::answered(sim::Ctx& ctx, std::uint32_t n, const broker::Answer& answer) {
  Poller& poller = pollers[n];
  const Trigger& trigger = plan->triggers[n];
  if (const auto* described = answer.result.as<broker::Described>()) {
    const auto topic = described->topics.find(trigger.topic);
    ctx.expect("topics-exist", topic != described->topics.end(),
               [&] { return trigger.broker + " has no topic \"" + trigger.topic + "\""; });
    if (topic == described->topics.end()) return;
    broker::OffsetFetch question{.who = group_of(ctx, trigger)};
    for (std::uint32_t p = 0; p < topic->second; ++p) question.partitions.push_back(described->number({trigger.topic, p}));
    for (const std::uint32_t partition : question.partitions) poller.partitions[partition] = {};
    poller.coordinator = described->group_coordinator;
    poller.connection.ask(ctx, poller.coordinator, std::move(question));
  } else if (const auto* committed = answer.result.as<broker::OffsetsFetched>()) {
    for (const auto& [partition, offset] : committed->offsets) poller.partitions[partition].position = offset;
    for (const auto& [partition, unused] : poller.partitions) on(ctx, Poll{n, partition});
  } else if (const auto* consumed = answer.result.as<broker::Consumed>()) {
    for (const auto& [partition, state] : poller.partitions) {
      if (state.request == answer.id) return fetched(ctx, n, partition, *consumed);
    }
  }
}

void Front::fetched(sim::Ctx& ctx, std::uint32_t n, std::uint32_t number, const broker::Consumed& result) {
  Poller::Partition& partition = pollers[n].partitions.at(number);
  std::vector<EventId> batch;
  for (const sim::Payload& payload : result.batches) {
    const broker::Batch& stored = *payload.as<broker::Batch>();
    for (const broker::Record& record : stored.records.as<broker::Records>()->all) {
      const std::uint64_t offset = stored.base_offset + record.delta;
      if (offset >= partition.position && batch.size() < plan->triggers[n].batch_size) batch.push_back({n + 1, number, offset});
    }
  }
  if (!batch.empty()) return invoke_batch(ctx, Source::broker, 0, std::move(batch));
  partition.position = std::max(partition.position, result.next);  // past markers, and past records that have expired
  ctx.set_timer(Poll{n, number}, kIdlePause);
}

void Front::commit(sim::Ctx& ctx, const std::vector<EventId>& batch) {
  const EventId& last = batch.back();
  Poller& poller = pollers[last.trigger - 1];
  const Trigger& trigger = plan->triggers[last.trigger - 1];
  poller.partitions.at(last.partition).position = last.number + 1;
  ctx.tell(Progress{Step::finished, batch, function_named(trigger.function)});
  poller.connection.ask(ctx, poller.coordinator,
                        broker::OffsetCommit{.who = group_of(ctx, trigger), .offsets = {{last.partition, last.number + 1}}});
}

void Front::broker_batch_ended(sim::Ctx& ctx, const Request& request, Status status) {
  if (status == Status::ok) commit(ctx, request.events);
  ctx.set_timer(Poll{request.events.front().trigger - 1, request.events.front().partition},
                status == Status::ok ? 0_s : kFailurePause);
}

}  // namespace protocols::serverless
