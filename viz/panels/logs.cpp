// Logs: folds lanes, and follows one replicated log over all hosts that had a copy of it.
#include <algorithm>
#include <string>
#include <utility>

#include "viz/model/pools.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr std::size_t kMostListed = 200;

std::vector<Log>::const_iterator find(const std::vector<Log>& logs, const std::string& system) {
  return std::find_if(logs.begin(), logs.end(), [&](const Log& log) { return log.system == system; });
}

/// The followed log, then who led it and when.
void draw_leaders(Ui& ui, const LaneGroup& group) {
  heading(ui, ("Leaders of " + group.title).c_str());
  const std::size_t listed = std::min(group.leaders.size(), kMostListed);
  for (std::size_t i = 0; i < listed; ++i) {
    const Lead& lead = group.leaders[i];
    if (i == 0 && lead.count == 0) continue;  // it has not begun yet
    const std::string name = "logs/leader/" + std::to_string(i);
    const float left = ImGui::GetCursorPosX();
    text(ui.theme->dim, clock_text(lead.begin));
    ImGui::SameLine(left + clock_width(ui.timeline()->end) + ui.em(12));
    if (lead.count == 0) {
      text(ui.theme->dim, "none");
    } else if (link(ui, name.c_str(), lead.words)) {
      ui.trail.clear();
      select(ui, ui.active, lead.event);
      return;
    }
  }
  if (listed < group.leaders.size()) text(ui.theme->dim, "and " + sim::grouped(group.leaders.size() - listed) + " more changes");
}

}  // namespace

void pool_lanes(Ui& ui, Pool by) {
  if (!ui.log.empty()) follow_log(ui, "");
  for (std::size_t i = 0; i < ui.views.size(); ++i) {
    View& view = ui.views[i];
    if (!view.index || !view.actor.empty()) continue;
    const sim::Timeline& timeline = ui.session->branch(i).timeline();
    view.lanes = by == Pool::none ? Lanes::of(timeline) : pooled(timeline, by);
    view.arranged = true;
    view.scroll = 0;
  }
}

void next_pools(Ui& ui) {
  if (ui.timeline() == nullptr) return;
  if (!has_pods(ui.session->branch(0).timeline())) return say(ui, "this run has no pods");
  const Pool now = ui.views[0].lanes.pool;
  const Pool next = now == Pool::none ? Pool::workload : now == Pool::workload ? Pool::machine : Pool::none;
  pool_lanes(ui, next);
  say(ui, next == Pool::workload  ? "each workload has one lane"
          : next == Pool::machine ? "each machine has one lane"
                                  : "each process has a lane");
}

void toggle_folds(Ui& ui) {
  if (!ui.log.empty()) follow_log(ui, "");
  if (!ui.views.empty() && ui.views[0].lanes.pool != Pool::none) {
    pool_lanes(ui, Pool::none);
    return say(ui, "each process has a lane");
  }
  if (ui.active < ui.views.size() && !ui.views[ui.active].lanes.folded_systems.empty()) {
    for (std::size_t i = 0; i < ui.views.size(); ++i) {
      if (ui.views[i].index && ui.views[i].actor.empty())
        ui.views[i].lanes = Lanes::of(ui.session->branch(i).timeline(), std::set<std::string>());
    }
    return say(ui, "each host has one lane");
  }
  if (ui.active >= ui.views.size() || !ui.views[ui.active].lanes.foldable())
    return say(ui, "no host of this run has further processes");
  const bool fold = !ui.views[ui.active].lanes.folded();
  for (View& view : ui.views) view.lanes.fold(fold);
  say(ui, fold ? "each host has one lane" : "each process has a lane");
}

void follow_log(Ui& ui, const std::string& system) {
  ui.log = system;
  for (std::size_t i = 0; i < ui.views.size(); ++i) {
    View& view = ui.views[i];
    if (!view.index) continue;
    if (view.all_lanes) view.lanes = *std::exchange(view.all_lanes, std::nullopt);
    if (system.empty()) continue;
    const sim::Timeline& timeline = ui.session->branch(i).timeline();
    const auto log = find(view.logs, system);
    if (log == view.logs.end()) continue;
    view.all_lanes = std::exchange(view.lanes, Lanes::of(timeline, *log));
    view.scroll = 0;
  }
}

void follow_next_log(Ui& ui) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr) return;
  if (!ui.views[ui.active].actors.empty()) return follow_next_actor(ui);
  const std::vector<Log>& logs = ui.views[ui.active].logs;
  if (logs.empty() && has_subjects(ui)) return follow_next_subject(ui);
  if (logs.empty()) return say(ui, "no host of this run has further processes");
  auto next = logs.begin();
  if (!ui.log.empty()) {
    const auto now = find(logs, ui.log);
    next = now == logs.end() ? now : now + 1;
  } else if (ui.focus.event() != 0) {
    const std::uint32_t node = timeline->event(ui.focus.event()).node;
    const auto own = std::find_if(logs.begin(), logs.end(), [&](const Log& log) {
      return std::find(log.nodes.begin(), log.nodes.end(), node) != log.nodes.end();
    });
    if (own != logs.end()) next = own;
  }
  follow_log(ui, next == logs.end() ? std::string() : next->system);
  say(ui, next == logs.end() ? "all lanes are shown" : "only " + next->name + " is shown; Esc shows all lanes");
}

void draw_logs(Ui& ui) {
  const std::vector<Log>& logs = ui.views[ui.active].logs;
  if (logs.empty()) return;
  heading(ui, "Follow one group (G)");
  bool first = true;
  std::string chosen = ui.log;
  for (const Log& log : logs) {
    if (!std::exchange(first, false)) ImGui::SameLine(0, ui.em(5));
    const std::string label = log.name.starts_with("shard ") ? log.name.substr(6) : log.name;
    const bool on = log.system == ui.log;
    if (chip(ui, ("logs/" + log.system).c_str(), label, on, ui.theme->accent)) chosen = on ? std::string() : log.system;
    tip("Show only its lanes, and who led it");
  }
  if (chosen != ui.log) follow_log(ui, chosen);
  const std::vector<LaneGroup>& groups = ui.views[ui.active].lanes.groups;
  if (!ui.log.empty() && !groups.empty() && !groups.front().leaders.empty()) draw_leaders(ui, groups.front());
}

}  // namespace viz
