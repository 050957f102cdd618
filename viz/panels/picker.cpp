// The picker: the list of scenarios with their lessons, and the settings for a run.
#include <algorithm>
#include <string>

#include "viz/model/offers.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

std::vector<std::size_t> listed(const Ui& ui) { return matching_offers(ui.door->offers, ui.picker.filter); }

std::string group_of(const Offer& offer) {
  if (offer.to_play) return "clusters to play with";
  if (offer.directed) return "short stories, step by step";
  return offer.expect.empty() ? offer.system : offer.system + ": bugs planted on purpose";
}

void group_title(const Ui& ui, const Offer& offer) {
  ImGui::Dummy(ImVec2(0, ui.em(2)));
  push_font(ui.fonts.small);
  text(ui.theme->dim, group_of(offer));
  ImGui::PopFont();
}

void draw_offer(Ui& ui, std::size_t i) {
  const Offer& offer = ui.door->offers[i];
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  const float height = size_of(ui.fonts.text) + size_of(ui.fonts.small) + ui.em(13);
  const std::string name = "offer/" + offer.name;
  const bool pressed = ImGui::InvisibleButton((name + std::to_string(i)).c_str(), ImVec2(width, height));
  ui.mark(name);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool chosen = ui.picker.chosen == i;
  if (chosen && std::exchange(ui.picker.reveal, false)) ImGui::SetScrollHereY();
  const ImVec2 to(at.x + width, at.y + height);
  if (chosen) list.AddRectFilled(at, to, faded(ui.theme->accent, 0.25F), ui.em(4));
  if (!chosen && ImGui::IsItemHovered()) list.AddRectFilled(at, to, ui.theme->raised, ui.em(4));
  draw_text(list, ui.fonts.text, ImVec2(at.x + ui.em(8), at.y + ui.em(4)), ui.theme->text, offer.name, width - ui.em(16));
  draw_text(list, ui.fonts.small, ImVec2(at.x + ui.em(8), at.y + ui.em(7) + size_of(ui.fonts.text)), ui.theme->dim,
            offer.description, width - ui.em(16));
  if (pressed) ui.picker.chosen = i;
  if (pressed && ImGui::IsMouseDoubleClicked(ImGuiMouseButton_Left)) run_chosen(ui);
}

void draw_offers(Ui& ui, float width, const std::vector<std::size_t>& all) {
  ImGui::BeginGroup();
  const bool keyboard_is_free = !ImGui::IsAnyItemActive() && !ImGui::IsAnyMouseDown() && !ui.help && !ui.question;
  if (keyboard_is_free) focus_next_field();
  const bool typed = input(ui, "picker/filter", ui.picker.filter, "filter: a system, or a word of what it teaches", width);
  if (typed) {
    const std::vector<std::size_t> now = listed(ui);
    if (!now.empty()) ui.picker.chosen = now.front();
  }
  ImGui::BeginChild("offers", ImVec2(width, 0));
  if (typed) ImGui::SetScrollY(0);
  const Offer* before = nullptr;
  for (const std::size_t i : all) {
    const Offer& offer = ui.door->offers[i];
    if (before == nullptr || group_of(*before) != group_of(offer)) group_title(ui, offer);
    before = &offer;
    draw_offer(ui, i);
  }
  if (all.empty()) wrapped(ui.theme->dim, "No scenario has all of that in its name, system or description.");
  ImGui::EndChild();
  ImGui::EndGroup();
}

void draw_chosen(Ui& ui) {
  Picker& picker = ui.picker;
  ImGui::BeginChild("chosen", ImVec2(0, 0));
  if (picker.chosen < ui.door->offers.size()) {
    const Offer& offer = ui.door->offers[picker.chosen];
    push_font(ui.fonts.bold);
    wrapped(ui.theme->text, offer.name);
    ImGui::PopFont();
    wrapped(ui.theme->text, offer.description);
    ImGui::Dummy(ImVec2(0, ui.em(4)));
    field(ui, "system", offer.system);
    field(ui, "file", offer.path);
    if (!offer.expect.empty()) {
      field_name(ui, "breaks");
      wrapped(ui.theme->bad, offer.expect);
    }
    ImGui::Dummy(ImVec2(0, ui.em(6)));
    ImGui::AlignTextToFramePadding();
    field_name(ui, "seed");
    input(ui, "picker/seed", picker.seed, "1", ui.em(140));
    field_name(ui, "changes");
    input_lines(ui, "picker/sets", picker.sets, ImVec2(ImGui::GetContentRegionAvail().x, ui.em(76)));
    picker.in_lines = ImGui::IsItemActive();
    field_name(ui, "");
    push_font(ui.fonts.small);
    wrapped(ui.theme->dim, "One PATH=VALUE a line, as systems.0.nodes=7 or network.loss=5%");
    ImGui::PopFont();
    ImGui::Dummy(ImVec2(0, ui.em(6)));
    field_name(ui, "");
    if (button(ui, "picker/run", "Run it", "Enter", true, true)) run_chosen(ui);
    if (!picker.error.empty()) {
      ImGui::Dummy(ImVec2(0, ui.em(4)));
      wrapped(ui.theme->bad, picker.error);
    }
  }
  ImGui::EndChild();
}

}  // namespace

void choose_offer(Ui& ui, int by) {
  const std::vector<std::size_t> all = listed(ui);
  if (all.empty()) return;
  const auto found = std::find(all.begin(), all.end(), ui.picker.chosen);
  const auto place = found == all.end() ? 0 : static_cast<int>(found - all.begin()) + by;
  ui.picker.reveal = true;
  ui.picker.chosen = all[static_cast<std::size_t>(std::clamp(place, 0, static_cast<int>(all.size()) - 1))];
}

void draw_picker(Ui& ui) {
  push_font(ui.fonts.bold);
  text(ui.theme->text, "Choose a scenario");
  ImGui::PopFont();
  ImGui::SameLine(0, ui.em(12));
  text(ui.theme->dim, sim::grouped(ui.door->offers.size()) + " in all; type to filter, up and down choose, Enter runs, " +
                          (ui.session != nullptr ? "Esc goes back" : "Esc quits"));
  ImGui::Dummy(ImVec2(0, ui.em(2)));
  const std::vector<std::size_t> all = listed(ui);
  if (!all.empty() && std::find(all.begin(), all.end(), ui.picker.chosen) == all.end()) ui.picker.chosen = all.front();
  const float width = ImGui::GetContentRegionAvail().x;
  draw_offers(ui, width * 0.5F, all);
  if (all.empty()) return;
  ImGui::SameLine(0, ui.em(24));
  draw_chosen(ui);
}

}  // namespace viz
