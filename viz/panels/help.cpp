// Help: an overlay with all keys.
#include "viz/panels/acting.hpp"
#include "viz/panels/overlay.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kColumn = 400;  // pixels

void draw_group(const Ui& ui, const KeyGroup& group) {
  heading(ui, group.title, ui.em(kColumn));
  for (const KeyHelp& key : group.keys) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    draw_text(*ImGui::GetWindowDrawList(), ui.fonts.text, at, ui.theme->accent, key.keys, ui.em(128));
    ImGui::SetCursorPosX(ImGui::GetCursorPosX() + ui.em(132));
    text(ui.theme->text, key.what);
  }
}

}  // namespace

void draw_help(Ui& ui) {
  const Overlay overlay(ui, "keys");
  if (overlay.veil_clicked()) ui.help = false;
  const auto& groups = is_acting(ui) && !ui.picker.open ? hand_key_groups() : key_groups();
  const std::size_t half = groups.size() / 2;
  for (std::size_t column = 0; column < 2; ++column) {
    if (column > 0) ImGui::SameLine(0, ui.em(36));
    ImGui::BeginGroup();
    for (std::size_t i = column * half; i < (column == 0 ? half : groups.size()); ++i) draw_group(ui, groups[i]);
    ImGui::Dummy(ImVec2(ui.em(kColumn), 0));
    ImGui::EndGroup();
  }
}

}  // namespace viz
