#include "viz/panels/overlay.hpp"

namespace viz {

Overlay::Overlay(const Ui& ui, const char* name) {
  const ImVec2 room = ImGui::GetIO().DisplaySize;
  ImGui::SetNextWindowPos(ImVec2(0, 0));
  ImGui::SetNextWindowSize(room);
  ImGui::PushStyleColor(ImGuiCol_WindowBg, faded(ui.theme->plot, 0.72F));
  constexpr ImGuiWindowFlags bare = ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings;
  ImGui::Begin("veil", nullptr, bare | ImGuiWindowFlags_NoNav);
  veil_clicked_ = ImGui::IsWindowHovered() && ImGui::IsMouseClicked(ImGuiMouseButton_Left);
  ImGui::End();
  ImGui::PopStyleColor();
  ImGui::SetNextWindowPos(ImVec2(room.x / 2, room.y / 2), ImGuiCond_Always, ImVec2(0.5F, 0.5F));
  ImGui::PushStyleColor(ImGuiCol_WindowBg, ui.theme->panel);
  ImGui::PushStyleColor(ImGuiCol_Border, ui.theme->border);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowBorderSize, 1);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowRounding, ui.em(8));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(ui.em(26), ui.em(16)));
  ImGui::SetNextWindowFocus();
  ImGui::Begin(name, nullptr, bare | ImGuiWindowFlags_AlwaysAutoResize);
}

Overlay::~Overlay() {
  ImGui::End();
  ImGui::PopStyleVar(3);
  ImGui::PopStyleColor(2);
}

}  // namespace viz
