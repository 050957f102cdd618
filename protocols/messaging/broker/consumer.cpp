#include "protocols/messaging/broker/consumer.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace protocols::broker {

namespace {

/// On a consumer's disk: its number of starts, so that it never uses a request number twice.
struct Starts {
  std::uint64_t count = 0;
  SIM_DESCRIBE(Starts, count)
};

/// What happens to records that were read, in this order.
std::span<const Step> plan(Delivery delivery, ConsumerMutant mutant) {
  static constexpr Step kLeast[] = {Step::working, Step::writing, Step::committing};
  static constexpr Step kMost[] = {Step::committing, Step::working, Step::writing};
  static constexpr Step kAuto[] = {Step::working, Step::writing};
  static constexpr Step kOnce[] = {Step::working, Step::adding, Step::writing, Step::committing, Step::ending};
  BUG(commits_before_work) delivery = delivery == Delivery::at_least_once ? Delivery::at_most_once : delivery;
  switch (delivery) {
    case Delivery::at_least_once: return kLeast;
    case Delivery::at_most_once: return kMost;
    case Delivery::auto_commit: return kAuto;
    case Delivery::exactly_once: break;
  }
  BUG(offsets_outside) return kCommitsAfterEnd<Step>;
  return kOnce;
}

}  // namespace

std::string ConsumerConfig::wrong() const {
  if (heartbeat_interval <= sim::Duration{} || session_timeout <= heartbeat_interval) {
    return "session_timeout (" + to_text(session_timeout) + ") is not above heartbeat_interval (" + to_text(heartbeat_interval) +
           "): members that live would be removed";
  }
  if (request_timeout <= sim::Duration{} || fetch_wait <= sim::Duration{} || auto_commit_interval <= sim::Duration{}) {
    return "request_timeout, fetch_wait and auto_commit_interval are more than 0s";
  }
  return reads == writes ? "reads and writes name the same topic: it would read its own results" : "";
}

std::string ConsumerConfig::wrong_references(const sim::check::Surroundings& around) const {
  const sim::check::Neighbour* system = around.find(brokers);
  if (system == nullptr) return R"("brokers" names the unknown system ")" + brokers + "\"";
  if (const std::string wrong = wrong_topic(*system, reads); !wrong.empty()) return "\"reads\": " + wrong;
  const std::string wrong = wrong_topic(*system, writes);
  return wrong.empty() ? "" : "\"writes\": " + wrong;
}

Consumer::Consumer(const ConsumerConfig& c, ConsumerMutant m) : config(c), mutant(m) {
  connection.brokers = c.brokers;
  connection.request_timeout = c.request_timeout;
  who.group = c.group;
}

void Consumer::start(sim::Ctx& ctx) {
  const std::uint64_t starts = ctx.saved<Starts>().count + 1;
  ctx.save(Starts{starts});
  connection.last = starts << 32U;
  connection.next = index(ctx.self());
  if (config.static_membership) who.instance = ctx.name();
  ctx.set_timer(GroupHeartbeatDue{}, config.heartbeat_interval);
  if (config.delivery == Delivery::auto_commit) ctx.set_timer(AutoCommit{}, config.auto_commit_interval);
  ask(ctx, Step::looking, kAnyBroker, Describe{.group = config.group, .transactional_id = ctx.name()});
}

// ---- answers --------------------------------------------------------------------------------------------------------

void Consumer::on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer) {
  if (!connection.answered(ctx, from, answer)) return;
  if (answer.id != waits_for) {
    if (answer.id == rejoining.request) return rejoined(ctx, answer);
    if (answer.id == heartbeat && answer.error == Error::none) ctx.tell(Heard{from, who.member, ctx.steady_now() - heartbeat_sent});
    if (answer.id == leaving && answer.error == Error::none) ctx.tell(LeftGroup{from});
    if (answer.id == heartbeat && answer.error != Error::none) lose_membership(answer.error);
    if (rejoin && step == Step::waiting) go_on(ctx);
    return;
  }
  if (answer.error == Error::member_id_required) {
    who.member = answer.result.as<JoinedGroup>()->member;
    return join(ctx);
  }
  if (step == Step::polling) return polled(ctx, answer);
  if (answer.error != Error::none) return failed(ctx, answer.error);
  switch (step) {
    case Step::looking:
      known = *answer.result.as<Described>();
      // Without a topic for its results, it takes no work.
      return known.topics.contains(config.writes) ? identify(ctx) : ctx.mark("topic-unknown");
    case Step::identifying: producer.become(*answer.result.as<ProducerId>()); return go_on(ctx);
    case Step::joining: return joined(ctx, *answer.result.as<JoinedGroup>());
    case Step::syncing: take(ctx, answer.result.as<SyncedGroup>()->partitions); return go_on(ctx);
    case Step::positioning: return positioned(ctx, *answer.result.as<OffsetsFetched>());
    case Step::aborting: producer.become(*answer.result.as<ProducerId>()); return go_on(ctx);
    case Step::ending:
      producer.become(*answer.result.as<ProducerId>());
      in_transaction = false;
      return next_step(ctx);
    case Step::adding: in_transaction = true; return next_step(ctx);
    case Step::writing:
    case Step::committing: return next_step(ctx);
    case Step::polling:
    case Step::waiting:
    case Step::working: return;
  }
}

// The records of this round are not done. So it must read them again, or somebody else will.
void Consumer::failed(sim::Ctx& ctx, Error error) {
  lose_membership(error);
  round = {};
  if (in_transaction && step != Step::aborting) {
    in_transaction = false;
    return ask(ctx, Step::aborting, known.transaction_coordinator,
               EndTransaction{.transactional_id = ctx.name(), .producer = producer.id, .commit = false});
  }
  const bool fenced =
      error == Error::producer_fenced || error == Error::invalid_producer_epoch || error == Error::invalid_txn_state;
  if (!fenced) return rejoining.request == 0 ? go_on(ctx) : pause(ctx);
  for (auto& [partition, position] : positions) position.reset();
  identify(ctx);
}

void Consumer::lose_membership(Error error) {
  const bool late = error == Error::rebalance_in_progress || error == Error::illegal_generation;
  if (late && rejoining.request != 0) return;  // it joins already
  if (late) rejoin = true;
  if (error != Error::unknown_member_id && error != Error::fenced_instance_id && error != Error::illegal_generation) return;
  rejoin = true;
  rejoining = {};
  leaving = 0;
  if (error != Error::illegal_generation) who.member.clear();
  who.generation = -1;
  UNLESS_BUG(keeps_revoked) positions.clear();
}

// ---- the group ------------------------------------------------------------------------------------------------------

void Consumer::identify(sim::Ctx& ctx) {
  if (!transactional()) return ask(ctx, Step::identifying, kAnyBroker, InitProducerId{});
  ask(ctx, Step::identifying, known.transaction_coordinator,
      InitProducerId{.transactional_id = ctx.name(), .transaction_timeout = config.transaction_timeout});
}

void Consumer::go_on(sim::Ctx& ctx) {
  if (rejoining.partitions) take(ctx, *std::exchange(rejoining.partitions, std::nullopt));
  if (rejoin) {
    join(ctx);
    if (rejoining.request == 0) return;
  }
  OffsetFetch question{.who = who, .partitions = {}};
  for (const auto& [partition, position] : positions) {
    if (!position) question.partitions.push_back(partition);
  }
  if (question.partitions.empty()) return poll(ctx);
  ask(ctx, Step::positioning, known.group_coordinator, std::move(question));
}

// Eager: a member gives up everything before it joins. Cooperative: it goes on with its partitions until it is told to give one up.
void Consumer::join(sim::Ctx& ctx) {
  bool gives_up = !cooperative();
  BUG(keeps_revoked) gives_up = false;
  if (gives_up) {
    if (!positions.empty()) ctx.tell(Owns{who.generation, {}});
    positions.clear();
  }
  JoinGroup request{.who = who,
                    .strategy = config.partition_assignment_strategy,
                    .topics = {config.reads},
                    .owned = {},
                    .session_timeout = config.session_timeout,
                    .rebalance_timeout = config.max_poll_interval};
  for (const auto& [partition, position] : positions) {
    request.owned.push_back({config.reads, partition - known.number({config.reads, 0})});
  }
  rejoin = false;
  if (!cooperative() || positions.empty()) return ask(ctx, Step::joining, known.group_coordinator, std::move(request));
  heartbeat = 0;
  rejoining = {.request = connection.ask(ctx, known.group_coordinator, std::move(request))};
}

void Consumer::joined(sim::Ctx& ctx, const JoinedGroup& answer) {
  who.member = answer.member;
  who.generation = answer.generation;
  ask(ctx, Step::syncing, known.group_coordinator, decision(answer));
}

// The leader of the group decides who reads what. The others only ask.
SyncGroup Consumer::decision(const JoinedGroup& answer) const {
  SyncGroup out{.who = who, .assignment = {}};
  out.who.generation = answer.generation;
  Strategy strategy = config.partition_assignment_strategy;
  BUG(moves_at_once) strategy = cooperative() ? Strategy::sticky : strategy;
  if (answer.leads) out.assignment = assign(strategy, known.topics, answer.members);
  BUG(first_takes_all) give_all_to_first(out.assignment);
  return out;
}

// The new generation counts when the partitions are known. Until then, the broker refuses what this member commits in a
// transaction, because somebody else may have the partition.
void Consumer::rejoined(sim::Ctx& ctx, const Answer& answer) {
  rejoining.request = 0;
  if (answer.error != Error::none) {
    lose_membership(answer.error);
  } else if (const auto* joined = answer.result.as<JoinedGroup>()) {
    rejoining.generation = joined->generation;
    rejoining.request = connection.ask(ctx, known.group_coordinator, decision(*joined));
    return;
  } else {
    who.generation = rejoining.generation;
    rejoining.partitions = answer.result.as<SyncedGroup>()->partitions;
  }
  if (step == Step::waiting) go_on(ctx);
}

// A cooperative member has worked while it joined, and commits this now. If it must give up a partition, it joins once more. Then
// somebody else can get it.
void Consumer::take(sim::Ctx& ctx, const TopicPartitions& partitions) {
  std::map<std::uint32_t, std::optional<std::uint64_t>> next;
  Owns own{who.generation, {}};
  for (const TopicPartition& p : partitions) {
    const auto old = positions.find(known.number(p));
    next[known.number(p)] = old == positions.end() ? std::nullopt : old->second;
    own.partitions.push_back(known.number(p));
  }
  if (cooperative()) {
    if (!transactional()) commit_positions(ctx);
    rejoin = std::any_of(positions.begin(), positions.end(), [&](const auto& p) { return next.count(p.first) == 0; }) || rejoin;
  }
  BUG(keeps_revoked) next.insert(positions.begin(), positions.end());
  positions = std::move(next);
  ctx.tell(std::move(own));
}

void Consumer::positioned(sim::Ctx& ctx, const OffsetsFetched& answer) {
  for (auto& [partition, position] : positions) {
    if (position) continue;
    const auto at =
        std::find_if(answer.offsets.begin(), answer.offsets.end(), [p = partition](const auto& o) { return o.first == p; });
    position = at != answer.offsets.end() ? at->second : config.auto_offset_reset == Reset::earliest ? 0 : Consume::kLatest;
  }
  poll(ctx);
}

void Consumer::on(sim::Ctx& ctx, const GroupHeartbeatDue&) {
  sim::Duration interval = config.heartbeat_interval;
  BUG(heartbeats_too_often) interval = interval / 10;
  ctx.set_timer(GroupHeartbeatDue{}, interval);
  ctx.tell(Beats{});
  if (silent || who.generation < 0 || step == Step::joining || step == Step::syncing || rejoining.request != 0) return;
  std::erase_if(connection.open, [&](const auto& o) { return o.id == heartbeat; });
  heartbeat = connection.ask(ctx, known.group_coordinator, GroupHeartbeat{.who = who});
  heartbeat_sent = ctx.steady_now();
}

// The group must not wait for a member that does not come back to its records. A static member never leaves. It only is silent, and
// its session decides (KIP-345).
void Consumer::on(sim::Ctx& ctx, const PollOver&) {
  if (who.generation < 0 || step == Step::joining || step == Step::syncing) return;
  ctx.mark("poll-too-late");
  silent = config.static_membership;
  BUG(static_leaves) silent = false;
  if (silent) return;
  leaving = connection.ask(ctx, known.group_coordinator, LeaveGroup{.who = who});
}

// ---- the records ----------------------------------------------------------------------------------------------------

void Consumer::poll(sim::Ctx& ctx) {
  ctx.set_timer(PollOver{}, config.max_poll_interval);
  silent = false;
  if (positions.empty() || empty >= positions.size()) return pause(ctx);
  auto at = positions.upper_bound(last);
  if (at == positions.end()) at = positions.begin();
  BUG(first_partition_only) at = positions.begin();
  last = at->first;
  ask(ctx, Step::polling, at->first, Consume{.offset = *at->second, .read_committed = transactional()});
}

void Consumer::pause(sim::Ctx& ctx) {
  empty = 0;
  step = Step::waiting;
  sim::Duration wait = config.fetch_wait;
  BUG(polls_constantly) wait = wait / 10;
  ctx.set_timer(GoOn{}, wait);
}

void Consumer::polled(sim::Ctx& ctx, const Answer& answer) {
  const auto at = positions.find(last);
  if (at == positions.end()) return go_on(ctx);
  const Consumed& result = *answer.result.as<Consumed>();
  if (answer.error == Error::none) {
    ctx.tell(Received{.partition = last, .asked = *at->second, .read_committed = transactional(), .result = result});
  }
  round = {.partition = last, .next = result.next, .values = {}, .step = 0};
  for (const sim::Payload& payload : result.batches) {
    const Batch& batch = *payload.as<Batch>();
    for (const Record& r : batch.records.as<Records>()->all) {
      if (r.value && batch.base_offset + r.delta >= at->second) round.values.push_back(*r.value);
    }
  }
  if (round.values.empty() || config.delivery == Delivery::auto_commit) at->second = result.next;
  if (round.values.empty()) {
    ++empty;
    return go_on(ctx);
  }
  empty = 0;
  carry_out(ctx, plan(config.delivery, mutant)[0]);
}

void Consumer::next_step(sim::Ctx& ctx) {
  const auto steps = plan(config.delivery, mutant);
  if (++round.step < steps.size()) return carry_out(ctx, steps[round.step]);
  done += round.values.size();
  if (const auto at = positions.find(round.partition); at != positions.end()) at->second = round.next;
  go_on(ctx);
}

std::uint32_t Consumer::result_partition() const {
  const std::uint32_t count = known.topics.at(config.writes);
  return known.number({config.writes, round.partition % count});
}

void Consumer::carry_out(sim::Ctx& ctx, Step next) {
  step = next;
  const auto count = static_cast<std::uint32_t>(round.values.size());
  if (next == Step::working) return ctx.set_timer(GoOn{}, config.work * count);
  if (next == Step::committing) return commit(ctx);
  if (next == Step::ending) {
    return ask(ctx, next, known.transaction_coordinator,
               EndTransaction{.transactional_id = ctx.name(), .producer = producer.id, .commit = true});
  }
  if (next == Step::adding) {
    return ask(
        ctx, next, known.transaction_coordinator,
        AddPartitions{
            .transactional_id = ctx.name(), .producer = producer.id, .partitions = {result_partition(), known.group_coordinator}});
  }
  Records results;
  for (std::uint32_t i = 0; i < count; ++i) results.all.push_back({.delta = i, .key = round.partition, .value = round.values[i]});
  const std::uint32_t partition = result_partition();
  ask(ctx, next, partition, Produce{.batch = producer.batch(partition, ctx.share(std::move(results)), count, transactional())});
}

void Consumer::commit(sim::Ctx& ctx) {
  if (who.generation < 0) return failed(ctx, Error::unknown_member_id);  // it was removed during the work
  if (in_transaction) {
    const auto same = [&](const TopicPartition& p) { return known.number(p) == round.partition; };
    const auto& mine = rejoining.partitions;
    if (mine && std::none_of(mine->begin(), mine->end(), same)) return failed(ctx, Error::rebalance_in_progress);
  } else if (rejoining.request != 0) {          // Kafka's consumer does not commit while it joins
    if (round.step > 0) return next_step(ctx);  // the next commit covers this one
    round = {};
    return pause(ctx);
  }
  OffsetCommit request{.who = who, .offsets = {{round.partition, round.next}}};
  if (in_transaction) {
    request.producer_id = producer.id.producer_id;
    request.producer_epoch = producer.id.epoch;
  }
  ask(ctx, Step::committing, known.group_coordinator, std::move(request));
}

void Consumer::on(sim::Ctx& ctx, const GoOn&) {
  if (step == Step::working) return next_step(ctx);
  if (step == Step::waiting) go_on(ctx);
}

void Consumer::on(sim::Ctx& ctx, const AutoCommit&) {
  sim::Duration interval = config.auto_commit_interval;
  BUG(auto_commits_too_rarely) interval = interval * 10;
  ctx.set_timer(AutoCommit{}, interval);
  ctx.tell(AutoCommits{});
  if (who.generation >= 0 && rejoining.request == 0) commit_positions(ctx);
}

void Consumer::commit_positions(sim::Ctx& ctx) {
  OffsetCommit request{.who = who, .offsets = {}};
  for (const auto& [partition, position] : positions) {
    if (position && *position != Consume::kLatest) request.offsets.emplace_back(partition, *position);
  }
  if (!request.offsets.empty()) connection.ask(ctx, known.group_coordinator, std::move(request));
}

}  // namespace protocols::broker
