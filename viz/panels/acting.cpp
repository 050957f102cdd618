#include "viz/panels/acting.hpp"

#include <algorithm>
#include <cassert>

#include "sim/core/tree.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"

namespace viz {

namespace {

constexpr const char* kStillRunning = "the last action is still running";

/// The status line is too short for a reason or a command, so the panel has it too.
void tell_in_panel(Ui& ui, const std::string& message) {
  ui.hand.message = message;
  ui.hand.refused = false;
  ui.tab = Tab::hand;
  say(ui, message);
}

void refuse_action(Ui& ui, const std::string& action, const sim::Error& error) {
  const std::string member = error.where.substr(error.where.rfind('/') + 1);
  tell_in_panel(ui, "cannot " + action + ": " + (member.empty() ? "" : member + ": ") + error.what);
  ui.hand.refused = true;
  ui.notice_bad = true;
}

/// Forgets all that refers to the events or nodes of a branch's earlier run.
void forget_run(Ui& ui, std::size_t branch) {
  ui.views.resize(ui.session->size());
  const float scroll = ui.views[branch].scroll;
  ui.views[branch] = View();
  ui.views[branch].scroll = scroll;
  std::erase_if(ui.bookmarks, [&](const Bookmark& bookmark) { return bookmark.branch == branch; });
  ui.trail.clear();
  ui.inspection.reset();
  ui.node.reset();
  ui.log_node = kNone;
  ui.found.fresh = false;
  ui.request = 0;
  ui.hand.zooms = true;
}

/// An earlier file may hold other work.
std::string free_bundle_path(const Door& door, const Wish& wish) {
  std::string stem = wish.scenario->name + "-seed" + std::to_string(wish.seed);
  std::ranges::replace_if(
      stem, [](char c) { return c == '/' || c == ' '; }, '-');
  std::string path = stem + ".json";
  for (int n = 2; door.read && door.read(path); ++n) path = stem + "-" + std::to_string(n) + ".json";
  return path;
}

/// Returns a message for the user.
sim::Result<std::string> write_by_hand(const Door& door, const Branch& branch) {
  const sim::Error nowhere{"", "there is nowhere to save to"};
  const Wish& wish = branch.wish();
  if (wish.decisions.empty()) {
    if (!door.save_scenario) return nowhere;
    return door.save_scenario(wish.scenario->name, sim::tree::pretty(sim::reading::with_nemesis_by_name(*wish.scenario)),
                              wish.seed);
  }
  if (!door.save) return nowhere;
  const std::string path = free_bundle_path(door, wish);
  if (std::string error = door.save(branch, path); !error.empty()) return sim::Error{"", std::move(error)};
  return "Saved as the bundle " + path;
}

}  // namespace

bool is_acting(const Ui& ui) {
  if (ui.tab != Tab::hand || ui.branch() == nullptr || ui.active >= ui.views.size()) return false;
  return ui.views[ui.active].actor.empty() && why_not_by_hand(*ui.branch()).empty();
}

std::optional<std::uint32_t> last_event_by_hand(const Ui& ui) {
  if (!is_acting(ui)) return std::nullopt;
  return event_acted_on(ui);
}

std::uint32_t event_acted_on(const Ui& ui) { return acting_event(*ui.timeline(), hand_event(ui)); }

bool hides_verdict(const Ui& ui) {
  const std::optional<sim::Time> horizon = horizon_of(ui);
  if (!horizon) return false;
  const sim::Timeline::Claim* violated = ui.timeline()->violation();
  return ui.timeline()->last_until(*horizon) < (violated != nullptr ? violated->event : ui.timeline()->events.size());
}

std::uint32_t hand_event(const Ui& ui) {
  if (ui.focus.event() != 0) return ui.focus.event();
  const sim::Timeline& timeline = *ui.timeline();
  return std::max(timeline.last_until(Axis{ui.scale, ui.range, 1}.time_at(timeline, ui.range.begin)), 1U);
}

void act(Ui& ui, const HandAction& action) {
  if (ui.hand.rerun) return refuse_action(ui, action.text, {"", kStillRunning});
  ui.play.on = false;
  auto rerun = rerun_with(*ui.session, ui.active, hand_event(ui), action);
  if (!rerun) return refuse_action(ui, action.text, rerun.error());
  ui.hand.rerun = *std::move(rerun);
  ui.hand.message.clear();
  say(ui, "running: " + action.text);
}

void undo(Ui& ui) {
  if (ui.hand.rerun) return refuse_action(ui, "undo", {"", kStillRunning});
  const Branch* branch = ui.branch();
  if (branch == nullptr || branch->edits.empty()) return say(ui, "nothing was done by hand in this run");
  ui.play.on = false;
  ui.hand.message.clear();
  say(ui, "undone: " + branch->edits.back().text);
  if (branch->edits.size() > 1) {
    ui.hand.rerun = rerun_without_last(*ui.session, ui.active);
    return;
  }
  const std::size_t parent = branch->parent;
  const std::uint32_t selected = branch->edits.back().selected;
  discard_branch(ui, ui.active);
  select(ui, parent, selected);
}

std::optional<Landing> advance_rerun(Ui& ui, std::uint64_t events) {
  if (!ui.hand.rerun) return std::nullopt;
  ui.hand.rerun->branch->advance(events);
  if (!ui.hand.rerun->branch->finished()) return std::nullopt;
  Rerun rerun = *std::move(ui.hand.rerun);
  ui.hand.rerun.reset();
  const HandEdit last = rerun.branch->edits.back();
  const bool is_longer = last.scenario->duration > ui.session->branch(rerun.of).wish().scenario->duration;
  if (!rerun.undoes) say(ui, "at " + to_text(last.at) + ": " + last.text);
  const auto landing = adopt(*ui.session, std::move(rerun));
  if (!landing) {
    refuse_action(ui, last.text, landing.error());
    return std::nullopt;
  }
  if (is_longer)
    tell_in_panel(ui, "The run now lasts " + to_text(last.scenario->duration) + ", and faults stop at " +
                          to_text(last.scenario->faults_stop) + ".");
  forget_run(ui, landing->branch);
  return *landing;
}

void next_instant(Ui& ui) {
  ui.play.on = false;
  const std::uint32_t event = *last_event_by_hand(ui);
  if (event == ui.timeline()->events.size()) return say(ui, "the run ends here");
  select(ui, ui.active, event + 1);
}

void previous_instant(Ui& ui) {
  ui.play.on = false;
  const std::uint32_t event = instant_before(*ui.timeline(), hand_event(ui));
  if (event == 0) return say(ui, "the run begins here");
  select(ui, ui.active, event);
}

bool save_by_hand(Ui& ui, std::size_t branch) {
  Branch& edited = ui.session->branch(branch);
  assert(!edited.edits.empty());
  const sim::Result<std::string> saved = ui.hand.rerun ? sim::Error{"", kStillRunning} : write_by_hand(*ui.door, edited);
  if (!saved) {
    refuse_action(ui, "save", saved.error());
    return false;
  }
  edited.edits.back().saved = true;
  tell_in_panel(ui, *saved);
  return true;
}

}  // namespace viz
