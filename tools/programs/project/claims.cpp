#include "tools/programs/project/claims.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "tools/programs/project/client.hpp"

namespace sim::project {

namespace {

/// After this time without an answer, a node's last one says nothing about it.
constexpr Duration kLongSilence = 250_ms;

bool is_among(std::span<const NodeId> nodes, NodeId id) { return std::find(nodes.begin(), nodes.end(), id) != nodes.end(); }
bool is_member(const Group& group, NodeId id) { return is_among(group.members(), id); }

/// For each node: itself, and those that it is in touch with.
std::map<NodeId, std::set<NodeId>> reach_in(const Group& group) {
  std::map<NodeId, std::set<NodeId>> out;
  for (const NodeId a : group.members()) {
    for (const NodeId b : group.members()) {
      if (a == b || group.in_touch(a, b)) out[a].insert(b);
    }
  }
  return out;
}

bool is_followed(const Group& group, NodeId leader) {
  if (!group.up(leader) || !group.node(leader).leads) return false;
  std::size_t followers = 0;
  for (const NodeId id : group.members()) {
    if (id != leader && !group.in_touch(leader, id)) continue;
    const Node& node = group.node(id);
    if (node.leader != group.name(leader) || node.term != group.node(leader).term) return false;
    ++followers;
  }
  return followers > group.members().size() / 2;
}

std::string opinion_of(const Group& group, NodeId id) {
  const Node& node = group.node(id);
  if (!group.up(id)) return "down";
  if (node.silent_since && group.now() - *node.silent_since > kLongSilence)
    return "it has stopped answering the monitor at " + to_text(*node.silent_since);
  if (node.last_message.empty()) return "no other node has sent it anything";
  if (node.asked == node.questions.size()) return "no answer to status";
  return fmt::format("{} leads term {}", node.leader.empty() ? "nobody" : node.leader, node.term);
}

/// "at n3: down; at n1, n2: n1 leads term 3".
std::string opinions(const Group& group) {
  std::map<std::string, std::vector<std::string>> holders;
  for (const NodeId id : group.members()) holders[opinion_of(group, id)].push_back(group.name(id));
  if (holders.size() == 1) return "at each node: " + holders.begin()->first;
  std::vector<std::string> parts;
  parts.reserve(holders.size());
  for (const auto& [opinion, names] : holders) parts.push_back(fmt::format("at {}: {}", fmt::join(names, ", "), opinion));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string testimony(const Group& group, NodeId witness, const std::string& value) {
  return fmt::format("{} {} {}", group.name(witness), is_member(group, witness) ? "has committed" : "was told that it has", value);
}

}  // namespace

check::Violation OneLeader::operator()(const Group& group, NodeId changed) {
  if (!is_member(group, changed)) return {};
  for (const Named& named : group.told<Named>()) {
    Witness& first = by_term.try_emplace(named.term, Witness{named.leader, changed}).first->second;
    if (first.leader == named.leader) {
      if (first.trigger.empty()) first.trigger = named.trigger;
      continue;
    }
    return fmt::format("in term {}, {} has named {} as the leader, and {} names {}{}{}", named.term, group.name(first.node),
                       first.leader, group.name(changed), named.leader, how_elected(first.leader, first.trigger),
                       how_elected(named.leader, named.trigger));
  }
  return {};
}

check::Violation lacks_leader(const Group& group, NodeId) {
  const auto followed = [&](NodeId id) { return is_followed(group, id); };
  if (std::any_of(group.members().begin(), group.members().end(), followed)) return {};
  return opinions(group);
}

check::Violation LeaderInTime::operator()(const Group& group, NodeId changed) {
  const std::map<NodeId, std::set<NodeId>> before = std::exchange(reach, reach_in(group));
  const auto works_alone = [&](const auto& it) {
    const std::set<NodeId>& side = it.second;
    const auto reaches_the_same = [&](NodeId id) { return reach.at(id) == side; };
    return side.size() > group.members().size() / 2 && std::all_of(side.begin(), side.end(), reaches_the_same);
  };
  const check::Violation lack = lacks_leader(group, changed);
  bool excused = !lack || before != reach || std::none_of(reach.begin(), reach.end(), works_alone);
  // A node that a fault affects is in touch with nobody, but may still lead or disturb the others.
  for (const Received& received : group.told<Received>()) {
    const bool between_members = is_member(group, changed) && is_member(group, received.from);
    if (between_members && !reach.at(changed).contains(received.from)) excused = true;
  }
  if (excused) excused_until = group.now() + kRecovery;
  if (group.now() <= excused_until) return {};
  return fmt::format("there has been no leader for {}; {}", to_text(kRecovery), lack.value_or(""));
}

check::Violation KeepsLeader::operator()(const Group& group, NodeId changed) {
  if (faulted || !is_member(group, changed)) return {};
  const auto is_well = [&](const auto& it) {
    return it.second.size() == group.members().size() && group.incarnation(it.first) == 0;
  };
  const std::map<NodeId, std::set<NodeId>> reach = reach_in(group);
  const bool starting = group.now() == Time{};  // nodes are down until their first event
  faulted = !starting && !std::all_of(reach.begin(), reach.end(), is_well);
  if (faulted) return {};
  const Node& node = group.node(changed);
  if (!first && !lacks_leader(group, changed)) first = Named{node.term, node.leader};
  if (!first || first->term == node.term) return {};
  return fmt::format("all nodes had agreed on {} in term {}. Nothing has failed, but {} is in term {} now", first->leader,
                     first->term, group.name(changed), node.term);
}

check::Violation LogsAgree::operator()(const Group& group, NodeId changed) {
  for (const Proposed& it : group.told<Proposed>()) proposed.insert(it.value);
  for (const Committed& entry : group.told<Committed>()) {
    if (entry.value != "null" && !proposed.contains(entry.value)) {
      return fmt::format("at index {}, {}, which no client has proposed", entry.index,
                         testimony(group, changed, maelstrom::clipped(entry.value)));
    }
    const Witness& first = by_index.try_emplace(entry.index, Witness{entry.value, changed}).first->second;
    if (first.value == entry.value) continue;
    return fmt::format("at index {}, {}, and now {}", entry.index, testimony(group, first.node, first.value),
                       testimony(group, changed, entry.value));
  }
  return {};
}

void AllCatchUp::see(const Group& group, NodeId changed) {
  if (is_member(group, changed)) return;
  for (const Committed& entry : group.told<Committed>()) acknowledged = std::max(acknowledged, entry.index);
}

// Clients go on, so some follower always lacks the newest entry.
check::Violation AllCatchUp::operator()(const Group& group, NodeId) {
  if (!goal) goal = acknowledged;
  for (const NodeId id : group.members()) {
    const std::uint64_t has = group.node(id).committed;
    if (has < *goal)
      return fmt::format("a client was told the index {}, but {} has committed only {} entries", *goal, group.name(id), has);
  }
  return {};
}

check::Violation Traffic::operator()(const Group& group, NodeId changed) {
  if (!is_member(group, changed)) return {};
  for (const Received& received : group.told<Received>()) {
    if (is_among(group.members("clients"), received.from)) ++requests;
  }
  for (const maelstrom::Posted& posted : group.told<maelstrom::Posted>()) {
    if (is_among(group.members("clients"), posted.to)) continue;
    const Message& message = *posted.message.as<Message>();
    ++messages;
    ++by_type[std::string(message.shown_as())];
    bytes += message.body.size();
  }
  const Config& config = group.node(changed).config;
  const auto seconds = static_cast<std::uint64_t>((group.now() - Time{}).ns / (1_s).ns) + 1;
  const std::uint64_t followers = group.members().size() - 1;
  const std::uint64_t allowed = followers * (config.messages_per_second * seconds + config.messages_per_request * requests);
  const bool too_many = messages > allowed;
  const bool too_long = bytes > allowed * config.bytes_per_message;
  if (!too_many && !too_long) return {};
  const std::string basis = fmt::format("{} s{}", seconds, requests == 0 ? "" : fmt::format(" and {} requests", requests));
  if (!too_many)
    return fmt::format("the nodes have sent {} bytes. The budget for {} is {}", bytes, basis, allowed * config.bytes_per_message);
  const auto most =
      std::max_element(by_type.begin(), by_type.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  return fmt::format("the nodes have sent {} messages, {} of them {}. The budget for {} is {}", messages, most->second, most->first,
                     basis, allowed);
}

}  // namespace sim::project
