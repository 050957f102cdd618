#include "viz/model/by_hand.hpp"

#include <algorithm>
#include <cassert>
#include <optional>

#include "sim/core/numerals.hpp"
#include "sim/core/tree.hpp"
#include "sim/fault/left_out.hpp"
#include "viz/model/kept_decisions.hpp"

namespace viz {

namespace {

constexpr std::string_view kByHandSuffix = "-by-hand";

sim::Value time_value(sim::Time at) { return to_text(at - sim::Time{}); }

sim::Value with_time(sim::Time at, const sim::Value& entry) {
  sim::Value::Map out = *entry.map();
  out.emplace(out.begin(), "at", time_value(at));
  return out;
}

/// Nothing else may come between the event and the action, not even a message that arrives at a node that is down.
sim::Time time_of_action(Branch& branch, std::uint32_t event) {
  const sim::Timeline& timeline = branch.timeline();
  const sim::Time now = timeline.event(event).at;
  sim::Time next = branch.wish().scenario->duration;
  const auto stay_before = [&](sim::Time other) {
    if (other > now) next = std::min(next, other);
  };
  stay_before(branch.wish().scenario->faults_stop);
  if (event < timeline.events.size()) stay_before(timeline.event(event + 1).at);
  for (const PendingEvent& timer : branch.pending(event).timers) stay_before(timer.due);
  for (const PendingEvent& message : branch.pending(event).messages) stay_before(message.due);
  return roundest_between(now, next);
}

/// What the original says about its own runs is not true of this one.
void retitle(sim::Value& document, const Wish& original) {
  std::string name = original.scenario->name;
  if (name.ends_with(kByHandSuffix)) name.resize(name.size() - kByHandSuffix.size());
  for (const char* key : {"name", "description", "expect", "requires", "captions"}) sim::tree::erase(document, key);
  sim::Value::Map& members = sim::tree::map_at(document);
  members.emplace(members.begin(), "description", "Directed by hand. The times fit seed " + std::to_string(original.seed) + ".");
  members.emplace(members.begin(), "name", name.append(kByHandSuffix));
}

bool lasts_until_faults_stop(const sim::PlannedFault& planned) {
  using enum sim::FaultKind;
  constexpr sim::FaultKind lasting[] = {crash, kill, pause, slow, partition, clog, link, clock};
  return !planned.lasts && !planned.forever && std::ranges::count(lasting, planned.fault.kind) > 0;
}

/// In a longer run, the nemesis and repeated faults end when they did.
void limit_repeated_faults(sim::Value& document, const sim::Scenario& scenario) {
  const auto limit = [&](const std::optional<sim::Time>& until) {
    return time_value(std::min(until.value_or(scenario.faults_stop), scenario.faults_stop));
  };
  if (sim::tree::has(document, "nemesis/mix")) sim::tree::put(document, "nemesis/until", limit(scenario.plan.nemesis.until));
  for (std::size_t i = 0; i < std::min(sim::tree::items(document, "faults").size(), scenario.plan.faults.size()); ++i) {
    const sim::PlannedFault& planned = scenario.plan.faults[i];
    if (planned.every > sim::Duration{}) sim::tree::put(sim::tree::list_at(document, "faults")[i], "until", limit(planned.until));
  }
}

/// No fault may begin in the quiet time, so that moves behind the old end of the run. The other faults keep their old limit where
/// the format can say so. Where it cannot, adopt() finds that the past has changed.
void postpone_quiet_time(sim::Value& document, const sim::Scenario& scenario) {
  const sim::Duration quiet = scenario.duration - scenario.faults_stop;
  sim::tree::put(document, "duration", time_value(scenario.duration + quiet));
  sim::tree::put(document, "quiet", to_text(quiet));
  limit_repeated_faults(document, scenario);
  sim::Value::List& entries = sim::tree::list_at(document, "faults");
  for (std::size_t i = 0; i < std::min(entries.size(), scenario.plan.faults.size()); ++i) {
    const sim::PlannedFault& planned = scenario.plan.faults[i];
    if (planned.every == sim::Duration{} && lasts_until_faults_stop(planned))
      sim::tree::put(entries[i], "for", to_text(scenario.faults_stop - planned.at));
  }
}

/// Whether a run would end before the effects of an action show. Shrinking cuts a run at its violation.
bool needs_more_time(const Branch& branch, sim::Time at) {
  const sim::Scenario& scenario = *branch.wish().scenario;
  if (scenario.faults_stop < scenario.duration) return false;
  const auto is_late = [&](sim::Time time) { return scenario.duration - time < (scenario.duration - sim::Time{}) / 4; };
  const sim::Timeline::Claim* violated = branch.timeline().violation();
  return is_late(at) || (violated != nullptr && is_late(violated->at));
}

/// Unless a nemesis would draw other faults for the longer run.
void double_duration(sim::Value& document, const Wish& wish) {
  const sim::Scenario& scenario = *wish.scenario;
  sim::Value longer = document;
  sim::tree::put(longer, "duration", to_text((scenario.duration - sim::Time{}) * 2));
  limit_repeated_faults(longer, scenario);
  const sim::Loaded loaded = sim::load_scenario(longer, *scenario.registry);
  if (loaded.scenario && plans_same_faults(scenario, *loaded.scenario, wish.seed)) document = std::move(longer);
}

/// The group that gets the step. A client takes one step at a time, so that is one with all its steps behind it, or else a new one.
std::size_t group_for_step(Branch& branch, std::uint32_t event, const sim::Value& entry) {
  const sim::Scenario& scenario = *branch.wish().scenario;
  for (std::size_t i = 0; i < scenario.clients.size(); ++i) {
    const sim::ClientPlan& group = scenario.clients[i];
    if (!group.workload.has_steps() || client_entry(scenario, group) != entry) continue;
    const std::uint32_t client = index(group.members.front());
    const std::vector<std::uint32_t>& own = branch.timeline().by_node[client];
    const bool acts_later = !own.empty() && own.back() >= event;
    const bool waits = std::ranges::count(branch.pending(event).timers, client, &PendingEvent::node) > 0;
    if (!acts_later && !waits) return i;
  }
  return scenario.clients.size();
}

std::unique_ptr<Branch> branch_by_hand(std::uint64_t seed, std::vector<HandEdit> edits) {
  const std::string title = "by hand, " + sim::plural(edits.size(), "action", sim::Digits::plain);
  auto out = std::make_unique<Branch>(Wish{edits.back().scenario, seed, edits.back().decisions}, title);
  out->edits = std::move(edits);
  return out;
}

/// The first event of `before` up to `last` that `after` does not repeat; 0: there is none. Nodes are compared by their names,
/// because a new client takes a number. Its start does not count.
std::uint32_t first_changed_event(const Branch& before, const Branch& after, std::uint32_t last) {
  const sim::Timeline& old_run = before.timeline();
  const sim::Timeline& new_run = after.timeline();
  const auto is_of_new_client = [&](std::uint32_t event) {
    const std::uint32_t node = new_run.event(event).node;
    return node >= before.wish().scenario->node_names.size() && node < after.wish().scenario->node_names.size();
  };
  std::uint32_t twin = 0;
  for (std::uint32_t event = 1; event <= last; ++event) {
    ++twin;
    while (twin <= new_run.events.size() && is_of_new_client(twin)) ++twin;
    if (twin > new_run.events.size()) return event;
    if (old_run.event(event).at != new_run.event(twin).at || old_run.describe(event) != new_run.describe(twin)) return event;
  }
  return 0;
}

std::string why_past_changed(const sim::Scenario& before, const sim::Scenario& after, std::uint32_t event) {
  const std::string changes = " would change the run from event " + std::to_string(event) + " on";
  if (after.faults_stop != before.faults_stop)
    return "faults stop at " + to_text(before.faults_stop) + ", and a later stop" + changes + ": act before that time";
  if (after.clients.size() != before.clients.size())
    return "a new client" + changes + ": send a request before that event, and its client can send the later ones";
  return "it" + changes;
}

/// The event that shows the last action: that of the client, the timer or the message, or else the last of its faults. 0: none.
std::uint32_t result_of_action(const Branch& branch) {
  const HandEdit& edit = branch.edits.back();
  const sim::Timeline& timeline = branch.timeline();
  std::uint32_t last_fault = 0;
  for (std::uint32_t event = timeline.last_until(edit.at - sim::Duration{1}) + 1; event <= timeline.last_until(edit.at); ++event) {
    if (edit.client) {
      if (timeline.event(event).node == *edit.client) return event;
    } else if (timeline.event(event).kind == sim::RecordKind::fault) {
      last_fault = event;
    } else if (last_fault != 0) {
      return event;
    }
  }
  return last_fault;
}

/// Why the seed leaves out a fault at that time, or "".
std::string why_left_out(const sim::Scenario& scenario, std::uint64_t seed, sim::Time at) {
  for (const sim::LeftOut& fault : sim::left_out(scenario.plan, seed, scenario.faults_stop, scenario.node_names)) {
    if (fault.at == at) return fault.reason + (scenario.plan.swarm ? ": open it with swarm.faults=false" : "");
  }
  return {};
}

}  // namespace

std::string why_not_by_hand(const Branch& branch) {
  if (!branch.live())
    return branch.origin.empty() ? "a trace has no scenario to run again: open its scenario"
                                 : "a stored run is not run again: --today opens today's run";
  if (!branch.wish().decisions.moves.empty()) return std::string(kCounterexampleEnds);
  return branch.timeline().events.empty() ? "this run has no events" : "";
}

std::uint32_t acting_event(const sim::Timeline& timeline, std::uint32_t selected) {
  assert(selected > 0 && selected <= timeline.events.size());
  return timeline.last_until(timeline.event(selected).at);
}

std::uint32_t instant_before(const sim::Timeline& timeline, std::uint32_t event) {
  return timeline.last_until(timeline.event(event).at - sim::Duration{1});
}

sim::Time roundest_between(sim::Time after, sim::Time before) {
  for (std::int64_t unit = 1'000'000'000; unit > 1; unit /= 10) {
    const sim::Time candidate{(after.ns / unit + 1) * unit};
    if (candidate < before) return candidate;
  }
  return sim::Time{after.ns + 1};
}

sim::Result<Rerun> rerun_with(Session& session, std::size_t of, std::uint32_t selected, const HandAction& action) {
  Branch& from = session.branch(of);
  assert(from.finished());
  if (std::string why = why_not_by_hand(from); !why.empty()) return sim::Error{"", std::move(why)};
  const sim::Scenario& scenario = *from.wish().scenario;
  const std::uint32_t event = acting_event(from.timeline(), selected);
  HandEdit edit{.text = action.text, .selected = selected, .at = time_of_action(from, event)};
  if (edit.at > from.timeline().end || edit.at >= scenario.duration)
    return sim::Error{"", "the run ends here: select an earlier event"};

  sim::Value document = scenario.source;
  if (from.edits.empty()) retitle(document, from.wish());
  if (!action.faults.empty() && edit.at >= scenario.faults_stop) postpone_quiet_time(document, scenario);
  if (needs_more_time(from, edit.at)) double_duration(document, from.wish());
  // The place of a fault in the list names its random stream, so a new one comes last.
  for (const sim::Value& fault : action.faults) sim::tree::append(document, "faults", with_time(edit.at, fault));
  std::optional<std::size_t> group;
  if (!action.step.is_nil()) {
    group = group_for_step(from, event, action.group);
    if (*group == scenario.clients.size()) sim::tree::append(document, "clients", action.group);
    sim::tree::append(sim::tree::list_at(document, "clients")[*group], "steps", with_time(edit.at, action.step));
  }

  sim::Loaded loaded = sim::load_scenario(document, *scenario.registry);
  if (!loaded.scenario) return loaded.errors.front();
  if (std::string why = why_left_out(*loaded.scenario, from.wish().seed, edit.at); !why.empty())
    return sim::Error{"", std::move(why)};
  if (group) edit.client = index(loaded.scenario->clients[*group].members.front());
  edit.decisions = renumbered(from.decisions_until(event), from, *loaded.scenario);
  edit.scenario = std::make_shared<const sim::Scenario>(*std::move(loaded.scenario));
  std::vector<HandEdit> edits = from.edits;
  edits.push_back(std::move(edit));
  return Rerun{.of = of, .branch = branch_by_hand(from.wish().seed, std::move(edits))};
}

Rerun rerun_without_last(const Session& session, std::size_t of) {
  const Branch& from = session.branch(of);
  assert(from.edits.size() >= 2);
  return {.of = of, .branch = branch_by_hand(from.wish().seed, {from.edits.begin(), from.edits.end() - 1}), .undoes = true};
}

sim::Result<Landing> adopt(Session& session, Rerun rerun) {
  const Branch& before = session.branch(rerun.of);
  const Branch& after = *rerun.branch;
  assert(after.finished());
  if (!rerun.undoes) {
    const std::uint32_t last = acting_event(before.timeline(), after.edits.back().selected);
    if (const std::uint32_t changed = first_changed_event(before, after, last); changed != 0)
      return sim::Error{"", why_past_changed(*before.wish().scenario, *after.wish().scenario, changed)};
  }
  const std::uint32_t event = rerun.undoes ? before.edits.back().selected : result_of_action(after);
  if (event == 0) return sim::Error{"", "it has no effect at " + to_text(after.edits.back().at)};
  return Landing{.branch = session.put_by_hand(rerun.of, std::move(rerun.branch)), .event = event};
}

}  // namespace viz
