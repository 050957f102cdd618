#include "protocols/messaging/broker/group_coordinator.hpp"

#include <algorithm>
#include <utility>

namespace protocols::broker {

// ---- the log --------------------------------------------------------------------------------------------------------

void GroupCoordinator::apply(Desk& desk, const Batch& batch) {
  if (batch.marker != Marker::none) return end_transaction(batch);
  if (const auto* result = batch.records.as<GroupMetadata>()) apply(desk, *result, batch.base_offset);
  if (const auto* commit = batch.records.as<CommittedOffsets>()) {
    apply(*commit, batch);
    if (ready) desk.ctx.tell(CommitAccepted{commit->who, batch.base_offset, commit->request});
  }
  if (const auto* question = batch.records.as<OffsetsAsked>()) apply(desk, *question);
}

// While the coordinator works, the members in memory are newer than the record. It only says that the decision is safe.
void GroupCoordinator::apply(Desk& desk, const GroupMetadata& result, std::uint64_t offset) {
  Group& group = groups[result.group];
  if (!ready) {
    group.generation = result.generation;
    group.strategy = result.strategy;
    group.leader = result.leader;
    group.members = result.members;
    group.state = result.members.empty() ? GroupState::empty : GroupState::stable;
    return;
  }
  if (group.state != GroupState::completing_rebalance || group.generation != result.generation) return;
  group.state = GroupState::stable;
  desk.ctx.tell(Rebalanced{result, offset});
  for (auto& [id, member] : group.members) {
    const auto decided = result.members.find(id);
    if (decided != result.members.end()) member.assignment = decided->second.assignment;
    bool waits = member.syncing.has_value();
    BUG(followers_unanswered) waits = waits && id == group.leader;
    if (waits) desk.answer(*std::exchange(member.syncing, std::nullopt), SyncedGroup{member.assignment});
  }
}

// A client without a group must not set the offset back. For members, the generation prevents it.
void GroupCoordinator::apply(const CommittedOffsets& commit, const Batch& batch) {
  Group& group = groups[commit.who.group];
  std::uint64_t& last = group.commits[commit.who.member];
  last = std::max(last, commit.request);
  auto& offsets = batch.transactional ? group.unstable[batch.producer_id] : group.offsets;
  for (const auto& [partition, offset] : commit.offsets) {
    std::uint64_t& known = offsets[partition];
    bool highest = commit.who.generation < 0 && !batch.transactional;
    BUG(latest_commit_wins) highest = false;
    known = highest ? std::max(known, offset) : offset;
  }
}

void GroupCoordinator::end_transaction(const Batch& marker) {
  for (auto& [name, group] : groups) {
    const auto at = group.unstable.find(marker.producer_id);
    if (at == group.unstable.end()) continue;
    if (marker.marker == Marker::commit) {
      for (const auto& [partition, offset] : at->second) group.offsets[partition] = offset;
    }
    group.unstable.erase(at);
  }
}

// The offsets of an open transaction may become those of the group at any moment (KIP-447).
void GroupCoordinator::apply(Desk& desk, const OffsetsAsked& question) const {
  const auto at = groups.find(question.who.group);
  if (!ready) return;
  OffsetsFetched out;
  for (const std::uint32_t partition : question.partitions) {
    if (at == groups.end()) break;
    const auto open = [p = partition](const auto& t) { return t.second.count(p) != 0; };
    bool unstable = std::any_of(at->second.unstable.begin(), at->second.unstable.end(), open);
    BUG(unstable_offsets_served) unstable = false;
    if (unstable) {
      desk.ctx.mark("offsets-unstable");
      return desk.answer(question.from, Error::unstable_offset_commit);
    }
    const auto offset = at->second.offsets.find(partition);
    if (offset != at->second.offsets.end()) out.offsets.emplace_back(partition, offset->second);
  }
  desk.answer(question.from, std::move(out));
}

// Nobody knows when the members were last heard. So each gets a whole session.
void GroupCoordinator::begin(Desk& desk) {
  ready = true;
  for (const auto& [name, group] : groups) {
    if (!group.members.empty()) desk.ctx.mark("group-taken-over");
    BUG(sessions_not_taken_over) continue;
    for (const auto& [id, member] : group.members) heard(desk, name, id, member);
  }
}

void GroupCoordinator::resign(const Desk& desk) const {
  for (const auto& [name, group] : groups) {
    for (const auto& [id, member] : group.members) {
      if (member.joining) desk.answer(*member.joining, Error::not_leader_or_follower);
      if (member.syncing) desk.answer(*member.syncing, Error::not_leader_or_follower);
    }
  }
}

// ---- joining --------------------------------------------------------------------------------------------------------

// KIP-394: a new member first gets an id. So if the answer is lost, no dead member stays behind.
void GroupCoordinator::invite(Desk& desk, const Asker& from, const JoinGroup& request) {
  const std::string id = member_id(from.client, desk.ctx.choose("member", 1'000'000'000));
  groups[request.who.group].invited.insert(id);
  desk.ctx.set_timer(MemberSilent{desk.partition, request.who.group, id}, request.session_timeout);
  desk.answer(from, Error::member_id_required, desk.ctx.share(JoinedGroup{.member = id}));
}

// KIP-345: a static member is back within its session. It gets its old partitions, and nobody else notices. But if it had to give
// one up and join once more, its new process does not know this. Then the group needs a rebalance.
bool GroupCoordinator::replace(Desk& desk, const Asker& from, const JoinGroup& request) {
  Group& group = groups[request.who.group];
  const std::string old = group.of_instance(request.who.instance);
  if (old.empty()) return false;
  desk.ctx.mark("static-member-back");
  const std::string id = member_id(from.client, desk.ctx.choose("member", 1'000'000'000));
  auto node = group.members.extract(old);
  BUG(instance_twice) group.members.emplace(old, node.mapped());
  node.key() = id;
  node.mapped().subscription.member = id;
  node.mapped().join = request.header.id;
  node.mapped().joining.reset();
  node.mapped().syncing.reset();
  const Member& member = group.members.insert(std::move(node)).position->second;
  if (group.leader == old) group.leader = id;
  heard(desk, request.who.group, id, member);
  // The leader may be assigning partitions to the old id, and then nobody would read them.
  if (group.state == GroupState::completing_rebalance) rebalance(desk, request.who.group);
  if (group.state == GroupState::stable && !member.owes_partition()) {
    store(desk, request.who.group, group, nullptr);
    answer_join(desk, request.who.group, group, id, from);
  } else {
    desk.answer(from, Error::member_id_required, desk.ctx.share(JoinedGroup{.member = id}));
  }
  return true;
}

void GroupCoordinator::on(Desk& desk, const Asker& from, const JoinGroup& request) {
  Group& group = groups[request.who.group];
  if (request.who.member.empty()) {
    if (!replace(desk, from, request)) invite(desk, from, request);
    return;
  }
  Member* known = group.member(request.who.member);
  if (known == nullptr && group.invited.erase(request.who.member) == 0) return desk.answer(from, Error::unknown_member_id);
  bool old_copy = known != nullptr && request.header.id < known->join;
  BUG(old_join_accepted) old_copy = false;
  if (old_copy) return;
  const bool again = known != nullptr && request.header.id == known->join;
  if (again && group.state != GroupState::preparing_rebalance)
    return answer_join(desk, request.who.group, group, request.who.member, from);
  Member& member = group.members[request.who.member];
  const Subscription subscription{.member = request.who.member,
                                  .instance = request.who.instance,
                                  .topics = request.topics,
                                  .owned = request.owned,
                                  .generation = request.who.generation};
  const bool same = known != nullptr && member.subscription == subscription;
  member.subscription = subscription;
  member.session_timeout = request.session_timeout;
  member.rebalance_timeout = request.rebalance_timeout;
  member.join = request.header.id;
  heard(desk, request.who.group, request.who.member, member);
  if (same && group.state == GroupState::stable && group.leader != request.who.member) {
    return answer_join(desk, request.who.group, group, request.who.member, from);
  }
  member.joining = from;
  group.strategy = request.strategy;
  group.grows = group.grows || known == nullptr;
  if (group.state != GroupState::preparing_rebalance) rebalance(desk, request.who.group);
  if (!group.young && group.everybody_joined()) complete_join(desk, request.who.group);
}

void GroupCoordinator::answer_join(const Desk& desk, const std::string& name, const Group& group, const std::string& member,
                                   const Asker& to) const {
  JoinedGroup out{.generation = group.generation, .member = member, .leads = group.leader == member, .members = {}};
  if (out.leads) {
    for (const auto& [id, m] : group.members) out.members.push_back(m.subscription);
  }
  desk.ctx.tell(JoinAnswered{name, group.generation, out.leads});
  desk.answer(to, std::move(out));
}

void GroupCoordinator::heard(const Desk& desk, const std::string& name, const std::string& id, const Member& member) {
  desk.ctx.set_timer(MemberSilent{desk.partition, name, id}, member.session_timeout);
}

// ---- rebalancing ----------------------------------------------------------------------------------------------------

// Everybody must join again. Members learn it from the answers to their heartbeats.
void GroupCoordinator::rebalance(Desk& desk, const std::string& name) {
  Group& group = groups[name];
  for (auto& [id, member] : group.members) {
    if (member.syncing) desk.answer(*std::exchange(member.syncing, std::nullopt), Error::rebalance_in_progress);
  }
  group.young = group.state == GroupState::empty && initial_delay > sim::Duration{};
  BUG(first_not_awaited) group.young = false;
  group.grows = false;
  group.state = GroupState::preparing_rebalance;
  desk.ctx.tell(RebalanceBegun{name});
  desk.ctx.set_timer(JoinOver{desk.partition, name}, group.young ? initial_delay : group.rebalance_timeout());
}

void GroupCoordinator::on(Desk& desk, const JoinOver& timer) {
  Group& group = groups[timer.group];
  if (group.state != GroupState::preparing_rebalance) return;
  if (group.young && std::exchange(group.grows, false)) return desk.ctx.set_timer(timer, initial_delay);
  complete_join(desk, timer.group);
}

void GroupCoordinator::complete_join(Desk& desk, const std::string& name) {
  Group& group = groups[name];
  const std::size_t before = group.members.size();
  for (const auto& [id, member] : group.members) {
    if (!member.joining && member.subscription.instance.empty()) desk.ctx.tell(MemberDropped{name, id, true});
  }
  const std::string last_leader = group.leader;
  group.next_generation();
  BUG(absent_leads) group.leader = group.members.contains(last_leader) ? last_leader : group.leader;
  BUG(generation_kept) group.generation = std::max(group.generation - 1, 1);
  if (group.members.size() < before) desk.ctx.mark("member-too-late");
  if (group.members.empty()) return store(desk, name, group, nullptr);
  for (auto& [id, member] : group.members) {
    if (!member.joining) continue;
    answer_join(desk, name, group, id, *std::exchange(member.joining, std::nullopt));
    heard(desk, name, id, member);
  }
}

void GroupCoordinator::store(Desk& desk, const std::string& name, const Group& group, const Assignment* assignment) {
  GroupMetadata out{
      .group = name, .generation = group.generation, .strategy = group.strategy, .leader = group.leader, .members = {}};
  for (const auto& [id, member] : group.members) {
    Member& kept = out.members[id] = member;
    kept.joining.reset();
    kept.syncing.reset();
    if (assignment == nullptr) continue;
    const auto own = assignment->find(id);
    kept.assignment = own == assignment->end() ? TopicPartitions() : own->second;
  }
  desk.write(std::move(out));
}

void GroupCoordinator::on(Desk& desk, const Asker& from, const SyncGroup& request) {
  Group& group = groups[request.who.group];
  if (const Error error = group.check(request.who); error != Error::none) return desk.answer(from, error);
  Member& member = *group.member(request.who.member);
  heard(desk, request.who.group, request.who.member, member);
  switch (group.state) {
    case GroupState::empty: return desk.answer(from, Error::unknown_member_id);
    case GroupState::preparing_rebalance: return desk.answer(from, Error::rebalance_in_progress);
    case GroupState::stable: return desk.answer(from, SyncedGroup{member.assignment});
    case GroupState::completing_rebalance: break;
  }
  member.syncing = from;
  if (group.leader == request.who.member) store(desk, request.who.group, group, &request.assignment);
}

// ---- sessions -------------------------------------------------------------------------------------------------------

void GroupCoordinator::on(Desk& desk, const Asker& from, const GroupHeartbeat& request) {
  Group& group = groups[request.who.group];
  if (const Error error = group.check(request.who); error != Error::none) return desk.answer(from, error);
  UNLESS_BUG(heartbeats_not_counted) heard(desk, request.who.group, request.who.member, *group.member(request.who.member));
  bool prepares = group.state == GroupState::preparing_rebalance;
  BUG(rebalance_untold) prepares = false;
  desk.answer(from, prepares ? Error::rebalance_in_progress : Error::none);
}

void GroupCoordinator::on(Desk& desk, const Asker& from, const LeaveGroup& request) {
  desk.answer(from, Error::none);
  BUG(leaver_kept) return;
  if (groups[request.who.group].member(request.who.member) != nullptr) remove(desk, request.who.group, request.who.member);
}

// A member that waits for an answer cannot send heartbeats, so it is not dead.
void GroupCoordinator::on(Desk& desk, const MemberSilent& timer) {
  Group& group = groups[timer.group];
  if (group.invited.erase(timer.member) != 0 && group.state == GroupState::preparing_rebalance && !group.young &&
      group.everybody_joined()) {
    return complete_join(desk, timer.group);
  }
  const Member* member = group.member(timer.member);
  if (member == nullptr) return;
  if (member->joining || member->syncing) return heard(desk, timer.group, timer.member, *member);
  desk.ctx.mark("session-over");
  desk.ctx.tell(MemberDropped{timer.group, timer.member, false});
  remove(desk, timer.group, timer.member);
}

void GroupCoordinator::remove(Desk& desk, const std::string& name, const std::string& member) {
  Group& group = groups[name];
  group.members.erase(member);
  if (group.state != GroupState::preparing_rebalance) rebalance(desk, name);
  if (!group.young && group.everybody_joined()) complete_join(desk, name);
}

// ---- offsets --------------------------------------------------------------------------------------------------------

void GroupCoordinator::on(Desk& desk, const Asker& from, const OffsetCommit& request) {
  Group& group = groups[request.who.group];
  Error error = Error::none;
  if (request.who.generation < 0) {
    if (!group.members.empty()) error = Error::unknown_member_id;
  } else {
    error = group.check(request.who);
    if (error == Error::none && group.state == GroupState::completing_rebalance) error = Error::rebalance_in_progress;
    BUG(old_generation_commits) error = Error::none;
  }
  if (error != Error::none) {
    desk.ctx.mark("commit-refused");
    return desk.answer(from, error);
  }
  std::uint64_t& last = group.commits[request.who.member];
  if (request.who.generation >= 0 && request.header.id < last) return;  // an old copy
  last = std::max(last, request.header.id);
  if (Member* member = group.member(request.who.member)) heard(desk, request.who.group, request.who.member, *member);
  desk.write(CommittedOffsets{.who = request.who, .offsets = request.offsets, .request = request.header.id}, from, {},
             {.producer_id = request.producer_id, .epoch = request.producer_epoch});
}

// Kafka answers from memory. A coordinator that was replaced, and does not know it yet, would then answer with old offsets. So the
// question goes through the log here.
void GroupCoordinator::on(Desk& desk, const Asker& from, const OffsetFetch& request) {
  if (request.who.generation >= 0) {
    const Error error = groups[request.who.group].check(request.who);
    if (error != Error::none) return desk.answer(from, error);
  }
  desk.write(OffsetsAsked{.from = from, .who = request.who, .partitions = request.partitions});
}

}  // namespace protocols::broker
