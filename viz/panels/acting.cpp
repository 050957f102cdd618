#include "viz/panels/acting.hpp"

#include <algorithm>
#include <cassert>

#include "sim/core/tree.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "viz/panels/actions.hpp"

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
}

}  // namespace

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
  close_branch(ui, ui.active);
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

void save_by_hand(Ui& ui) {
  assert(!ui.branch()->edits.empty());
  if (ui.hand.rerun) return refuse_action(ui, "save", {"", kStillRunning});
  if (!ui.door->save_scenario) return refuse_action(ui, "save", {"", "there is nowhere to save to"});
  const Wish& wish = ui.branch()->wish();
  const auto saved =
      ui.door->save_scenario(wish.scenario->name, sim::tree::pretty(sim::reading::with_nemesis_by_name(*wish.scenario)), wish.seed);
  if (!saved) return refuse_action(ui, "save", saved.error());
  tell_in_panel(ui, *saved);
}

}  // namespace viz
