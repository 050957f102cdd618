// Overview: the subject of the run, its result, and good places to begin.
#include <algorithm>
#include <string>

#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

void draw_reasons(Ui& ui, const sim::Timeline& timeline) {
  const bool looking = ui.views[ui.active].inquiry != nullptr;
  if (timeline.decisive.empty() && !looking) return;
  heading(ui, "Decisive events (W)");
  if (looking) wrapped(ui.theme->dim, "They are looked for: the run goes on from many of its moments with other random choices.");
  for (const sim::Timeline::Decisive& decisive : timeline.decisive) {
    const std::string name = "overview/decisive/" + std::to_string(decisive.event);
    if (link(ui, name.c_str(), sim::grouped(decisive.event) + "  " + timeline.describe(decisive.event))) {
      ui.trail.clear();
      select(ui, ui.active, decisive.event);
    }
    wrapped(ui.theme->dim, "Risk of the failure: " + decisive.text() + ".");
  }
}

void draw_outcome(Ui& ui, const sim::Timeline& timeline) {
  if (timeline.claims.empty()) return;
  heading(ui, "How it went");
  const sim::Timeline::Claim* violated = timeline.violation();
  const auto count = [&](std::string_view status) {
    return std::count_if(timeline.claims.begin(), timeline.claims.end(),
                         [&](const sim::Timeline::Claim& claim) { return claim.status == status; });
  };
  if (violated != nullptr) {
    wrapped(ui.theme->bad, violated->name + " is violated at " + clock_text(violated->at) + ".");
    wrapped(ui.theme->text, sentence(timeline, violated->headline()));
    if (button(ui, "overview/violation", "Go there", "The first violation (V)", true, true)) go_to_violation(ui);
    return;
  }
  const auto bad = count("violated");
  const auto holds = count("holds");
  if (bad > 0) wrapped(ui.theme->bad, std::to_string(bad) + (bad == 1 ? " claim is violated." : " claims are violated."));
  std::string counts = std::to_string(holds) + (holds == 1 ? " claim holds." : " claims hold.");
  if (const auto goals = count("reached") + count("not-reached"); goals > 0)
    counts += " The run meets " + std::to_string(count("reached")) + " of " + std::to_string(goals) + " coverage goals.";
  wrapped(ui.theme->text, counts);
  if (timeline.undecided) wrapped(ui.theme->unsure, "The verdict is undecided: something that was asked for was not checked.");
  if (!timeline.not_checked.empty() || !timeline.assumed.empty())
    wrapped(ui.theme->dim, "The panel Claims says what this run has not checked, and what it assumes.");
  if (link(ui, "overview/claims", "All claims")) ui.tab = Tab::claims;
}

void draw_faults(Ui& ui, const sim::Timeline& timeline) {
  heading(ui, "Faults");
  if (timeline.faults.empty()) return wrapped(ui.theme->dim, "None.");
  const float column = ImGui::GetCursorStartPos().x + ui.em(18) + clock_width(timeline.faults.back().begin) + ui.em(12);
  for (std::size_t i = 0; i < timeline.faults.size(); ++i) {
    const sim::Timeline::Fault& fault = timeline.faults[i];
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float size = ui.em(10);
    ImGui::GetWindowDrawList()->AddRectFilled(ImVec2(at.x, at.y + ui.em(4)), ImVec2(at.x + size, at.y + ui.em(4) + size),
                                              fault_colour(*ui.theme, fault.type()), ui.em(2));
    ImGui::SetCursorPosX(ImGui::GetCursorPosX() + ui.em(18));
    text(ui.theme->dim, clock_text(fault.begin));
    ui.mark("overview/when/" + std::to_string(i));
    ImGui::SameLine(column);
    if (link(ui, ("overview/fault/" + std::to_string(i)).c_str(), fault.text)) {
      ui.trail.clear();
      select(ui, ui.active, fault.begin_event);
    }
  }
}

}  // namespace

void draw_overview(Ui& ui) {
  const sim::Timeline& timeline = *ui.timeline();
  const Branch& branch = *ui.branch();
  push_font(ui.fonts.bold);
  wrapped(ui.theme->text, branch.title());
  ImGui::PopFont();
  if (!branch.notice.empty()) wrapped(ui.theme->bad, branch.notice);
  for (const sim::Intervention& it : branch.wish().decisions.interventions) {
    const auto after = static_cast<std::uint64_t>(it.after);
    if (after > timeline.events.size())
      wrapped(ui.theme->bad, "The run ended before its intervention after event " + sim::grouped(after) + ".");
  }
  if (branch.live()) wrapped(ui.theme->text, branch.wish().scenario->description);
  ImGui::Dummy(ImVec2(0, ui.em(2)));
  std::string size = sim::grouped(timeline.events.size()) + " events and " + sim::grouped(timeline.messages.size()) + " messages";
  if (!timeline.operations.empty()) size += ", " + sim::grouped(timeline.operations.size()) + " operations of clients";
  wrapped(ui.theme->dim, sim::to_text(timeline.end) + " of virtual time: " + size + ".");
  draw_subjects(ui);
  if (!ui.log.empty()) draw_logs(ui);
  draw_outcome(ui, timeline);
  draw_strikes(ui);
  draw_reasons(ui, timeline);
  draw_faults(ui, timeline);
  if (ui.log.empty()) draw_logs(ui);
  draw_actors(ui);
  draw_waterfall(ui);
  heading(ui, "Where to begin");
  wrapped(ui.theme->dim,
          "Turn the wheel over the timeline to zoom in, drag to pan, click an event or an arrow to see what it is, what led "
          "to it and what "
          "came of it. The arrow keys walk from event to event; ? shows all keys.");
}

}  // namespace viz
