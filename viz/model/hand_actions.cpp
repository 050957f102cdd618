#include "viz/model/hand_actions.hpp"

#include <cassert>

#include "sim/core/tree.hpp"
#include "sim/scenario/added_names.hpp"

namespace viz {

namespace {

const std::string& shown_name(const Branch& branch, std::uint32_t node) { return branch.timeline().nodes[node].name; }

/// A scenario knows most nodes that begin during the run only by their numbers.
std::string target_name(const Branch& branch, std::uint32_t node) {
  const sim::Scenario& scenario = *branch.wish().scenario;
  const auto added = sim::reading::parse_added(scenario, shown_name(branch, node));
  if (added && !sim::reading::why_never_added(scenario, *added, true)) return shown_name(branch, node);
  return scenario.name_of(sim::NodeId{node});
}

sim::Value target_of(const Branch& branch, const std::vector<std::uint32_t>& nodes) {
  if (nodes.size() == 1) return target_name(branch, nodes.front());
  sim::Value::List out;
  for (const std::uint32_t node : nodes) out.emplace_back(target_name(branch, node));
  return out;
}

HandAction with_one_fault(std::string text, sim::Value::Map fault, std::uint32_t skip = 0) {
  if (skip > 0) fault.emplace_back("skip", std::int64_t{skip});
  HandAction out{.text = std::move(text)};
  out.faults.emplace_back(std::move(fault));
  return out;
}

HandAction message_action(const std::string& verb, const Branch& branch, const PendingEvent& message) {
  return with_one_fault(
      verb + " " + message.type + " from " + shown_name(branch, message.from) + " to " + shown_name(branch, message.node),
      {{verb, target_name(branch, message.node)}, {"from", target_name(branch, message.from)}, {"message", message.type}},
      message.skip);
}

}  // namespace

HandAction request_action(const RequestForm& form, const std::string& to) {
  HandAction out{.text = "send " + form.label, .step = step_of(form, to), .group = form.group};
  for (const auto& [name, value] : sim::tree::members(out.step)) {
    if (name != "f" && name != "to") out.text.append(" ").append(name).append("=").append(value.to_json());
  }
  if (!to.empty()) out.text += " to " + to;
  return out;
}

HandAction fire_action(const Branch& branch, const PendingEvent& timer) {
  return with_one_fault("fire " + timer.type + " at " + shown_name(branch, timer.node),
                        {{"fire", target_name(branch, timer.node)}, {"timer", timer.type}}, timer.skip);
}

HandAction deliver_action(const Branch& branch, const PendingEvent& message) { return message_action("deliver", branch, message); }

HandAction drop_action(const Branch& branch, const PendingEvent& message) { return message_action("drop", branch, message); }

HandAction crash_action(const Branch& branch, std::uint32_t node) {
  return with_one_fault("crash " + shown_name(branch, node), {{"crash", target_name(branch, node)}});
}

HandAction restart_action(const Branch& branch, std::uint32_t node) {
  return with_one_fault("restart " + shown_name(branch, node), {{"restart", target_name(branch, node)}});
}

HandAction heal_action() { return with_one_fault("heal the network", {{"heal", "all"}}); }

HandAction split_action(const Branch& branch, const Pending& pending, const std::vector<std::vector<std::uint32_t>>& groups) {
  assert(groups.size() >= 2);
  HandAction out{.text = "split"};
  if (pending.links_disturbed) out.faults = heal_action().faults;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (i > 0) out.text += " |";
    for (const std::uint32_t node : groups[i]) out.text.append(" ").append(shown_name(branch, node));
    std::vector<std::uint32_t> later;
    for (std::size_t j = i + 1; j < groups.size(); ++j) later.insert(later.end(), groups[j].begin(), groups[j].end());
    if (later.empty()) continue;
    out.faults.emplace_back(sim::Value::Map{{"partition", target_of(branch, groups[i])}, {"against", target_of(branch, later)}});
  }
  return out;
}

}  // namespace viz
