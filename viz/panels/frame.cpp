// The frame: the places of all panels.
#include <algorithm>

#include <cmath>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/hand_view.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/unsaved.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kToolbar = 46;
constexpr float kStatus = 24;
constexpr float kMinimap = 44;
constexpr float kLegend = 48;
constexpr float kCurveMenu = 84;
constexpr float kSplitter = 6;
constexpr float kLeastSide = 300;
constexpr float kLeastPlot = 420;
constexpr float kStageShare = 0.39F;  // of the height, for the picture above the lanes

constexpr ImGuiWindowFlags kFixed = ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings |
                                    ImGuiWindowFlags_NoBringToFrontOnFocus | ImGuiWindowFlags_NoNav;

/// A window at a fixed place, while this object exists.
class Pane {
 public:
  Pane(const char* name, ImVec2 from, ImVec2 to, ImU32 colour, ImVec2 padding, bool scrolls = false) {
    ImGui::SetNextWindowPos(from);
    ImGui::SetNextWindowSize(ImVec2(std::max(to.x - from.x, 1.0F), std::max(to.y - from.y, 1.0F)));
    ImGui::PushStyleColor(ImGuiCol_WindowBg, colour);
    ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, padding);
    ImGui::PushStyleVar(ImGuiStyleVar_WindowMinSize, ImVec2(1, 1));
    ImGui::Begin(name, nullptr, scrolls ? kFixed & ~ImGuiWindowFlags_NoScrollbar : kFixed | ImGuiWindowFlags_NoScrollWithMouse);
    ImGui::PopStyleVar(2);
    ImGui::PopStyleColor();
  }
  Pane(const Pane&) = delete;
  Pane& operator=(const Pane&) = delete;
  ~Pane() { ImGui::End(); }
};

void draw_tabs(Ui& ui) {
  const float all = ImGui::GetContentRegionAvail().x;
  const auto letters = [](ImFont* font) {
    float sum = 0;
    for (const char* name : kTabNames) sum += text_width(font, name);
    return sum;
  };
  const bool roomy = letters(ui.fonts.text) + ui.em(8) * kTabs <= all;
  ImFont* plain = roomy ? ui.fonts.text : ui.fonts.small;
  const float padding = (all - letters(plain)) / static_cast<float>(kTabs);
  const float height = ui.em(34);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (std::size_t i = 0; i < kTabs; ++i) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float width = std::max(text_width(plain, kTabNames[i]) + padding, 1.0F);
    const std::string name = std::string("tab/") + kTabNames[i];
    if (ImGui::InvisibleButton(name.c_str(), ImVec2(width, height))) show_tab(ui, static_cast<Tab>(i));
    ui.mark(name);
    const bool on = ui.tab == static_cast<Tab>(i);
    if (!on && ImGui::IsItemHovered()) list.AddRectFilled(at, ImVec2(at.x + width, at.y + height), ui.theme->raised);
    ImFont* font = on && roomy ? ui.fonts.bold : plain;
    const float room = text_width(font, kTabNames[i]);
    list.AddText(font, size_of(font), ImVec2(at.x + (width - room) / 2, at.y + (height - size_of(font)) / 2),
                 on ? ui.theme->text : ui.theme->dim, kTabNames[i]);
    if (on) list.AddRectFilled(ImVec2(at.x, at.y + height - ui.em(2)), ImVec2(at.x + width, at.y + height), ui.theme->accent);
    ImGui::SameLine(0, 0);
  }
  ImGui::NewLine();
}

void draw_tab(Ui& ui) {
  switch (ui.tab) {
    case Tab::event: return draw_event(ui);
    case Tab::state: return draw_state(ui);
    case Tab::history: return draw_history(ui);
    case Tab::claims: return draw_claims(ui);
    case Tab::find: return draw_find(ui);
    case Tab::log: return draw_notes(ui);
    case Tab::cluster: return draw_cluster(ui);
    case Tab::hand: return draw_by_hand(ui);
  }
}

void draw_side(Ui& ui, ImVec2 from, ImVec2 to) {
  const float tabs = ui.em(34);
  {
    const Pane pane("tabs", from, ImVec2(to.x, from.y + tabs), ui.theme->background, ImVec2(0, 0));
    draw_tabs(ui);
  }
  const char* name = kTabNames[static_cast<std::size_t>(ui.tab)];
  const Pane pane(name, ImVec2(from.x, from.y + tabs), to, ui.theme->panel, ImVec2(ui.em(12), ui.em(10)), true);
  draw_tab(ui);
}

/// A narrow window leaves less than Ui::side, but only while it is narrow.
float width_of_side(const Ui& ui) {
  const float room = ImGui::GetIO().DisplaySize.x / ui.fonts.scale - kLeastPlot;
  return std::max(std::min(ui.side, room), kLeastSide);
}

void draw_splitter(Ui& ui, ImVec2 from, ImVec2 to) {
  const Pane pane("splitter", from, to, ui.theme->background, ImVec2(0, 0));
  ImGui::InvisibleButton("splitter", ImVec2(to.x - from.x, to.y - from.y));
  ui.mark("splitter");
  if (ImGui::IsItemHovered() || ImGui::IsItemActive()) {
    ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeEW);
    const float x = (from.x + to.x) / 2;
    ImGui::GetWindowDrawList()->AddLine(ImVec2(x, from.y), ImVec2(x, to.y), ui.theme->accent, ui.em(2));
  }
  if (ImGui::IsItemActive()) ui.side = width_of_side(ui) - ImGui::GetIO().MouseDelta.x / ui.fonts.scale;
}

/// Takes the lower part of the rectangle, and returns the height at which it begins.
float draw_table_pane(Ui& ui, ImVec2 from, ImVec2 to) {
  const float height = std::max(to.y - from.y, 1.0F);
  const float top = to.y - std::round(height * ui.table.share);
  {
    const Pane pane("table-splitter", ImVec2(from.x, top), ImVec2(to.x, top + ui.em(kSplitter)), ui.theme->background,
                    ImVec2(0, 0));
    ImGui::InvisibleButton("table/splitter", ImVec2(to.x - from.x, ui.em(kSplitter)));
    ui.mark("table/splitter");
    if (ImGui::IsItemHovered() || ImGui::IsItemActive()) ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeNS);
    if (ImGui::IsItemActive()) ui.table.share = std::clamp(ui.table.share - ImGui::GetIO().MouseDelta.y / height, 0.15F, 0.7F);
  }
  const Pane pane("table", ImVec2(from.x, top + ui.em(kSplitter)), to, ui.theme->panel, ImVec2(ui.em(12), ui.em(6)));
  draw_table(ui);
  return top;
}

void draw_whole_run(Ui& ui, ImVec2 from, ImVec2 to) {
  const Pane pane("timeline", from, to, ui.theme->background, ImVec2(0, 0));
  from.y = draw_caption_offer(ui, from, to.x);
  const float legend = to.y - ui.em(kLegend);
  const float map = legend - ui.em(kMinimap);
  float bottom = map - ui.em(6);
  if (ui.request == 0) {
    bottom = draw_curves(ui, from, ImVec2(to.x, bottom));
    bottom = draw_lifelines(ui, from, ImVec2(to.x, bottom));
  }
  draw_timeline(ui, from, ImVec2(to.x, bottom));
  draw_minimap(ui, ImVec2(from.x, map), ImVec2(to.x, legend));
  draw_legend(ui, ImVec2(from.x, legend), ImVec2(to.x - ui.em(kCurveMenu), to.y));
  ImGui::SetCursorScreenPos(ImVec2(to.x - ui.em(kCurveMenu - 6), legend + ui.em(12)));
  draw_curve_menu(ui);
  ImGui::Dummy({});  // there may be no menu, and Dear ImGui 1.92 complains of a cursor that was set for nothing
}

/// Curves, lifelines and the minimap would tell what lies ahead. The cluster's picture gets their room.
void draw_run_so_far(Ui& ui, ImVec2 from, ImVec2 to) {
  const float lanes = from.y + std::round((to.y - from.y) * kStageShare);
  {
    const Pane pane("stage", from, ImVec2(to.x, lanes), ui.theme->panel, ImVec2(ui.em(12), ui.em(4)));
    draw_hand_stage(ui);
  }
  const Pane pane("timeline", ImVec2(from.x, lanes), to, ui.theme->background, ImVec2(0, 0));
  const float legend = to.y - ui.em(kLegend);
  draw_timeline(ui, ImVec2(from.x, lanes), ImVec2(to.x, legend));
  draw_legend(ui, ImVec2(from.x, legend), to);
  ImGui::Dummy({});  // as in draw_whole_run()
}

void draw_main(Ui& ui, ImVec2 from, ImVec2 to) {
  if (ui.table.is_open && ui.request == 0) to.y = draw_table_pane(ui, from, to);
  if (ui.request != 0) {
    const float top = to.y - std::min(request_height(ui), (to.y - from.y) / 2);
    const Pane pane("request", ImVec2(from.x, top), to, ui.theme->panel, ImVec2(ui.em(12), ui.em(6)), true);
    draw_request(ui);
    to.y = top;
  }
  const float split = to.x - ui.em(width_of_side(ui));
  const ImVec2 corner(split - ui.em(kSplitter), to.y);
  if (is_acting(ui)) {
    draw_run_so_far(ui, from, corner);
  } else {
    draw_whole_run(ui, from, corner);
  }
  draw_splitter(ui, ImVec2(split - ui.em(kSplitter), from.y), ImVec2(split, to.y));
  draw_side(ui, ImVec2(split, from.y), to);
}

/// The diagram has the whole room. The panels come back when an event is selected.
void draw_slide(Ui& ui, ImVec2 from, ImVec2 to) {
  const float split = ui.focus.event() == 0 ? to.x : to.x - ui.em(width_of_side(ui));
  {
    const Pane pane("timeline", from, ImVec2(split, to.y), ui.theme->background, ImVec2(0, 0));
    draw_diagram(ui, from, ImVec2(split, to.y));
  }
  if (split < to.x) draw_side(ui, ImVec2(split, from.y), to);
}

}  // namespace

void draw(Ui& ui) {
  take_strokes(ui);
  if (!ui.wanted_actor.empty()) follow_actor(ui, std::exchange(ui.wanted_actor, {}));
  follow_hand(ui);
  push_font(ui.fonts.text);
  const ImVec2 size = ImGui::GetIO().DisplaySize;
  if (ui.diagram_only) {
    const Pane pane("timeline", ImVec2(0, 0), size, ui.theme->background, ImVec2(0, 0));
    draw_diagram(ui, ImVec2(0, 0), size);
    return ImGui::PopFont();
  }
  end_captions_if_left(ui);
  const float top = ui.em(kToolbar);
  const float bottom = size.y - ui.em(kStatus);
  {
    const Pane pane("toolbar", ImVec2(0, 0), ImVec2(size.x, top), ui.theme->background, ImVec2(ui.em(10), ui.em(9)));
    draw_toolbar(ui);
  }
  if (ui.session == nullptr || ui.picker.open) {
    const Pane pane("picker", ImVec2(0, top), ImVec2(size.x, bottom), ui.theme->panel, ImVec2(ui.em(24), ui.em(18)));
    draw_picker(ui);
  } else if (ui.slide) {
    draw_slide(ui, ImVec2(0, top), ImVec2(size.x, bottom));
  } else {
    draw_main(ui, ImVec2(0, top), ImVec2(size.x, bottom));
  }
  {
    const Pane pane("status", ImVec2(0, bottom), size, ui.theme->background, ImVec2(0, 0));
    draw_status(ui);
  }
  if (ui.question) {
    draw_question(ui);
  } else if (ui.help) {
    draw_help(ui);
  }
  ImGui::PopFont();
}

}  // namespace viz
