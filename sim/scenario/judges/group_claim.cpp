#include "sim/scenario/judges/group_claim.hpp"

#include <algorithm>
#include <cassert>
#include <string_view>

#include "sim/scenario/ailments.hpp"
#include "sim/scenario/early_timers.hpp"

namespace sim::verdicts {

namespace {

/// The first place of this name as a word of its own, or npos: "db-1" is not in "db-10".
std::size_t place_of_name(std::string_view text, std::string_view name) {
  const auto ends_word = [&](std::size_t at) {
    return at >= text.size() || std::string_view(" ,;:.'\"()[]").find(text[at]) != std::string_view::npos;
  };
  std::size_t at = text.find(name);
  while (at != std::string_view::npos && !((at == 0 || ends_word(at - 1)) && ends_word(at + name.size())))
    at = text.find(name, at + 1);
  return at;
}

/// Writes a finding into the report of its claim.
struct ReportWriter {
  ClaimReport& out;

  void write(ClaimStatus status, std::string message, Occurrence where = {}) const {
    out.status = status;
    out.message = std::move(message);
    out.at = where.at;
    out.event = where.event;
    out.node = std::move(where.node);
  }
  void operator()(Holds& holds) const {
    const ClaimStatus status = out.kind == "sometimes" ? ClaimStatus::reached : ClaimStatus::holds;
    write(status, std::move(holds.remark), std::move(holds.first));
  }
  void operator()(Slow& slow) const {
    write(ClaimStatus::holds, "slow: " + slow.why, std::move(slow.first));
    out.took = slow.took;
    out.why_slow = std::move(slow.why);
  }
  void operator()(NotReached&) const { write(ClaimStatus::not_reached, {}); }
  void operator()(NotJudged& not_judged) const { write(ClaimStatus::not_judged, std::move(not_judged.reason)); }
  void operator()(Undecided& undecided) const {
    assert(undecided.limit != Limit::none);
    write(ClaimStatus::undecided, std::move(undecided.reason), std::move(undecided.where));
    out.limit = undecided.limit;
  }
  void operator()(Failure& failure) const {
    failure.claim = out.name;
    write(ClaimStatus::violated, message_of(failure), failure.where);
    out.failure = std::make_shared<const Failure>(std::move(failure));
  }
};

}  // namespace

bool is_wanted(const Run& run, const std::string& claim) {
  if (!run.options().only.empty() && claim != run.options().only) return false;
  return run.scenario().looks_at(claim);
}

std::optional<GroupClaim> claim_of_group(const Run& run, std::uint32_t group, const check::ClaimInfo& info) {
  const std::string& only = run.options().only;
  if (!only.empty() && !only.ends_with(info.name)) return std::nullopt;  // a search makes thousands of such runs
  const Scenario& scenario = run.scenario();
  const check::SystemInfo& protocol = *run.protocols()[group];
  const bool is_planned = group < scenario.systems.size();
  std::string name = is_planned ? scenario.claim_name(scenario.systems[group], info.name) : protocol.name + "." + info.name;
  if (!is_wanted(run, name) || is_waived(scenario, protocol, info, name)) return std::nullopt;
  return GroupClaim{.memory = Cloned<check::AnyClaim>(info.claim.get()), .group = group, .info = &info, .name = std::move(name)};
}

Occurrence now_at(const World& world, NodeId node) {
  return {.at = world.now(), .event = world.last().event, .node = world.directory().node_names[index(node)]};
}

std::optional<NodeId> named_member(const World& world, const GroupClaim& claim, const Failure& failure) {
  std::optional<NodeId> out;
  std::size_t first = std::string_view::npos;
  for (const NodeId id : claim.members(world)) {
    const std::size_t at = place_of_name(failure.what, world.directory().node_names[index(id)]);
    if (at >= first) continue;
    first = at;
    out = id;
  }
  return out;
}

Failure located(Failure failure, const Run& run, const GroupClaim& claim, NodeId node) {
  const World& world = run.world();
  failure.where = now_at(world, node);
  failure.claim_doc = claim.info->doc;
  if (claim.group >= run.scenario().systems.size()) failure.group = world.directory().systems[claim.group].name;
  // An author's message has the nodes only by their names.
  for (const std::string& name : world.directory().node_names) {
    if (place_of_name(failure.what, name) != std::string_view::npos) failure.nodes.push_back(name);
  }
  for (const NodeId id : claim.members(world)) {
    if (world.version(id).empty()) continue;
    const std::string& name = world.directory().node_names[index(id)];
    if (id == node || std::ranges::count(failure.nodes, name) > 0)
      failure.circumstances.push_back(name + " runs " + std::string(world.version(id)));
  }
  return failure;
}

void add_ailments(Failure& failure, const World& world, const Scenario& scenario) {
  failure.circumstances.push_back(ailments_text(world, scenario));
  for (const NodeId id : ailing_nodes(world)) failure.nodes.push_back(world.directory().node_names[index(id)]);
}

void add_strictness(Failure& failure, const Scenario& scenario, const std::string& claim) {
  if (scenario.liveness == LivenessRule::strict && !scenario.stated_bound(claim))
    failure.circumstances.emplace_back("the run is strict, so the system may only be slow");
}

// A claim may ask for nodes only when it is in doubt, and one such moment says little. So its members must still be apart.
std::optional<std::string> lasting_excuse(const GroupClaim& claim, const Run& run, bool is_patient) {
  const check::Excuses& excuses = claim.excuses;
  const bool is_planned = claim.group < run.scenario().systems.size();  // an inner group may be asked before it is set up
  if (is_planned && excuses.own.only_excused()) return excuses.why;
  const World& world = run.world();
  const std::span<const NodeId> members = claim.members(world);
  const auto in_touch = [&](NodeId a, NodeId b) { return is_patient ? world.connected(a, b) : world.in_touch(a, b); };
  const auto works = [&](NodeId id) { return in_touch(id, id); };
  const auto has_partner = [&](NodeId id) {
    return std::ranges::any_of(members, [&](NodeId other) { return other != id && in_touch(id, other); });
  };
  const bool has_no_node = excuses.nodes.only_excused() && std::ranges::none_of(members, works);
  const bool has_no_pair = excuses.pairs.only_excused() && members.size() > 1 && std::ranges::none_of(members, has_partner);
  if (!has_no_node && !has_no_pair) return std::nullopt;
  return is_patient ? "its nodes could never work together" : "it needs nodes without faults, on links with less than 5 % of loss";
}

ClaimReport report_of(std::string name, std::string kind, Finding finding) {
  ClaimReport out{.name = std::move(name), .kind = std::move(kind), .message = {}, .node = {}};
  std::visit(ReportWriter{out}, static_cast<Finding::variant&>(finding));
  return out;
}

ClaimReport report_of(const GroupClaim& claim, Finding finding) {
  return report_of(claim.name, enum_name(claim.info->kind), std::move(finding));
}

}  // namespace sim::verdicts
