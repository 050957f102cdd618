// Actors: follows one of them, in a view of its own below the run.
#include "viz/model/actors.hpp"

#include <algorithm>
#include <string>

#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

void follow_actor(Ui& ui, const std::string& name) {
  const sim::Time at = ui.focus.event() == 0 ? sim::Time{} : ui.timeline()->event(ui.focus.event()).at;
  const bool focused = ui.focus.event() != 0;
  if (ui.views[ui.active].actor.empty()) {
    // There is one such view. It may belong to another branch.
    for (std::size_t i = ui.views.size(); i-- > 0;) {
      if (!ui.views[i].actor.empty()) close_branch(ui, i);
    }
    const std::size_t run = ui.active;
    const std::size_t added = ui.session->add(actor_timeline(*ui.timeline()), "actors");
    ui.session->branch(added).compared = false;
    ui.views.resize(added + 1);
    ui.views[added].actor = name;
    ui.views[added].actors = ui.views[run].actors;
    advance(ui, 0);
    ui.active = added;
  }
  View& view = ui.views[ui.active];
  const sim::Timeline& actors = *ui.timeline();
  view.actor = name;
  view.lanes = lanes_around(actors, name);
  view.scroll = 0;
  // Its last step until the selected moment.
  std::uint32_t step = focused ? actors.last_until(at) : 0;
  while (step != 0 && actors.nodes[actors.event(step).node].system != name) --step;
  ui.node.reset();
  select(ui, ui.active, step, false);
  say(ui, "following " + name + "; G follows the actor of the selected event, X closes");
}

void follow_next_actor(Ui& ui) {
  const View& view = ui.views[ui.active];
  const sim::Timeline& timeline = *ui.timeline();
  const std::uint32_t event = ui.focus.event();
  std::string name;
  if (event != 0) name = view.actor.empty() ? actor_at(timeline, event) : timeline.nodes[timeline.event(event).node].system;
  if (name.empty() || name == view.actor) {
    const auto now = std::find(view.actors.begin(), view.actors.end(), view.actor);
    name = now == view.actors.end() || now + 1 == view.actors.end() ? view.actors.front() : *(now + 1);
  }
  follow_actor(ui, name);
}

void draw_actors(Ui& ui) {
  constexpr std::size_t kMostOffered = 40;
  const View& view = ui.views[ui.active];
  if (view.actors.empty()) return;
  heading(ui, "Actors (G)");
  const float right = ImGui::GetCursorScreenPos().x + ImGui::GetContentRegionAvail().x;
  for (std::size_t i = 0; i < std::min(view.actors.size(), kMostOffered); ++i) {
    const std::string& name = view.actors[i];
    if (i > 0 && ImGui::GetItemRectMax().x + text_width(ui.fonts.small, name) + ui.em(36) < right) ImGui::SameLine(0, ui.em(5));
    if (chip(ui, ("actors/" + name).c_str(), name, name == view.actor, ui.theme->accent)) ui.wanted_actor = name;
    tip("Show its steps, and the actors that it exchanges messages with");
  }
  if (view.actors.size() > kMostOffered)
    wrapped(ui.theme->dim,
            "and " + sim::grouped(view.actors.size() - kMostOffered) + " more: find one with F, and press G at its event");
}

}  // namespace viz
