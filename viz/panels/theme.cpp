#include "viz/panels/theme.hpp"

#include <algorithm>
#include <set>

#include "sim/trace/palette.hpp"
#include "viz/model/sketches.hpp"

namespace viz {

namespace {

constexpr ImU32 rgb(unsigned hex) { return IM_COL32((hex >> 16U) & 255U, (hex >> 8U) & 255U, hex & 255U, 255); }

Theme theme_of(const sim::Palette& palette, bool light) {
  Theme out;
  out.light = light;
  out.background = rgb(palette.background);
  out.panel = rgb(palette.panel);
  out.raised = rgb(palette.raised);
  out.hovered = rgb(palette.hovered);
  out.border = rgb(palette.border);
  out.text = rgb(palette.text);
  out.dim = rgb(palette.dim);
  out.faint = rgb(palette.faint);
  out.accent = rgb(palette.accent);
  out.on_accent = rgb(palette.on_accent);
  out.plot = rgb(palette.plot);
  out.stripe = rgb(palette.stripe);
  out.grid = rgb(palette.grid);
  out.past = rgb(palette.past);
  out.future = rgb(palette.future);
  out.self = rgb(palette.self);
  out.bad = rgb(palette.bad);
  out.good = rgb(palette.good);
  out.unsure = rgb(palette.unsure);
  out.changed = rgb(palette.changed);
  out.bar = rgb(palette.bar);
  out.rate = rgb(palette.rate);
  out.other = rgb(palette.other);
  out.usual_role = rgb(palette.usual_role);
  out.on_role = rgb(palette.on_role);
  out.down = rgb(palette.down);
  out.paused = rgb(palette.paused);
  out.cut = rgb(palette.cut);
  out.ailing = rgb(palette.ailing);
  std::transform(palette.hues.begin(), palette.hues.end(), out.hues.begin(), rgb);
  std::transform(palette.roles.begin(), palette.roles.end(), out.roles.begin(), rgb);
  return out;
}

ImVec4 vec(ImU32 colour) { return ImGui::ColorConvertU32ToFloat4(colour); }

std::size_t place_of(const std::vector<std::string>& all, std::string_view name) {
  return static_cast<std::size_t>(std::find(all.begin(), all.end(), name) - all.begin());
}

/// Appends the new names, the greatest first.
void append_by_weight(std::vector<std::string>& out, const std::map<std::string, std::int64_t>& weights) {
  std::vector<std::pair<std::string, std::int64_t>> fresh;
  for (const auto& weight : weights) {
    if (!weight.first.empty() && place_of(out, weight.first) == out.size()) fresh.emplace_back(weight);
  }
  std::stable_sort(fresh.begin(), fresh.end(), [](const auto& a, const auto& b) { return a.second > b.second; });
  for (auto& each : fresh) out.push_back(std::move(each.first));
}

}  // namespace

const Theme& dark_theme() {
  static const Theme theme = theme_of(sim::kDarkPalette, false);
  return theme;
}

const Theme& light_theme() {
  static const Theme theme = theme_of(sim::kLightPalette, true);
  return theme;
}

ImU32 faded(ImU32 colour, float opacity) {
  const auto alpha = static_cast<ImU32>(static_cast<float>(colour >> IM_COL32_A_SHIFT) * std::clamp(opacity, 0.0F, 1.0F) + 0.5F);
  return (colour & ~IM_COL32_A_MASK) | (alpha << IM_COL32_A_SHIFT);
}

ImU32 mixed(ImU32 a, ImU32 b, float share) {
  ImU32 out = 0;
  for (unsigned shift = 0; shift < 32; shift += 8) {
    const float from = static_cast<float>((a >> shift) & 255U);
    const float to = static_cast<float>((b >> shift) & 255U);
    out |= static_cast<ImU32>(from + (to - from) * std::clamp(share, 0.0F, 1.0F) + 0.5F) << shift;
  }
  return out;
}

void apply(const Theme& theme, float scale) {
  ImGuiStyle& style = ImGui::GetStyle();
  style = ImGuiStyle();
  style.WindowRounding = 0;
  style.ChildRounding = 0;
  style.PopupRounding = 6;
  style.FrameRounding = 4;
  style.GrabRounding = 4;
  style.ScrollbarRounding = 6;
  style.TabRounding = 4;
  style.WindowBorderSize = 0;
  style.ChildBorderSize = 0;
  style.PopupBorderSize = 1;
  style.FrameBorderSize = 0;
  style.WindowPadding = ImVec2(12, 10);
  style.FramePadding = ImVec2(8, 4);
  style.ItemSpacing = ImVec2(8, 6);
  style.ItemInnerSpacing = ImVec2(6, 4);
  style.CellPadding = ImVec2(6, 3);
  style.IndentSpacing = 16;
  style.ScrollbarSize = 11;
  style.ScaleAllSizes(scale);
  ImVec4* c = style.Colors;
  c[ImGuiCol_Text] = vec(theme.text);
  c[ImGuiCol_TextDisabled] = vec(theme.dim);
  c[ImGuiCol_WindowBg] = vec(theme.background);
  c[ImGuiCol_ChildBg] = ImVec4(0, 0, 0, 0);
  c[ImGuiCol_PopupBg] = vec(mixed(theme.panel, theme.raised, theme.light ? 0.0F : 0.35F));
  c[ImGuiCol_Border] = vec(theme.border);
  c[ImGuiCol_FrameBg] = vec(theme.raised);
  c[ImGuiCol_FrameBgHovered] = vec(theme.hovered);
  c[ImGuiCol_FrameBgActive] = vec(theme.hovered);
  c[ImGuiCol_ScrollbarBg] = ImVec4(0, 0, 0, 0);
  c[ImGuiCol_ScrollbarGrab] = vec(theme.hovered);
  c[ImGuiCol_ScrollbarGrabHovered] = vec(theme.faint);
  c[ImGuiCol_ScrollbarGrabActive] = vec(theme.faint);
  c[ImGuiCol_CheckMark] = vec(theme.accent);
  c[ImGuiCol_SliderGrab] = vec(theme.accent);
  c[ImGuiCol_SliderGrabActive] = vec(theme.accent);
  c[ImGuiCol_Button] = vec(theme.raised);
  c[ImGuiCol_ButtonHovered] = vec(theme.hovered);
  c[ImGuiCol_ButtonActive] = vec(theme.faint);
  c[ImGuiCol_Header] = vec(faded(theme.accent, 0.28F));
  c[ImGuiCol_HeaderHovered] = vec(theme.hovered);
  c[ImGuiCol_HeaderActive] = vec(faded(theme.accent, 0.40F));
  c[ImGuiCol_Separator] = vec(theme.border);
  c[ImGuiCol_SeparatorHovered] = vec(theme.accent);
  c[ImGuiCol_SeparatorActive] = vec(theme.accent);
  c[ImGuiCol_TextSelectedBg] = vec(faded(theme.accent, 0.40F));
  c[ImGuiCol_TableRowBg] = ImVec4(0, 0, 0, 0);
  c[ImGuiCol_TableRowBgAlt] = vec(faded(theme.text, 0.03F));
  c[ImGuiCol_ModalWindowDimBg] = vec(faded(theme.plot, 0.6F));
}

void Colours::learn(const sim::Timeline& timeline) {
  std::vector<std::int64_t> sent(timeline.texts.size());
  std::set<std::string_view> between_nodes;
  for (const auto& message : timeline.messages) {
    ++sent[message.type];
    if (message.from != message.to) between_nodes.insert(timeline.text(message.type));
  }
  std::map<std::string, std::int64_t> counts;
  for (std::size_t type = 0; type < sent.size(); ++type) {
    if (sent[type] > 0) counts[timeline.texts[type]] += sent[type];
  }
  append_by_weight(types_, counts);
  for (const std::string& type : types_) {
    if (between_nodes.contains(type) && !has_arrows(type)) choose_head(type);
  }

  std::map<std::string, std::int64_t> played;
  for (std::size_t i = 0; i < timeline.roles.size(); ++i) {
    const auto& role = timeline.roles[i];
    const bool last = i + 1 == timeline.roles.size() || timeline.roles[i + 1].node != role.node;
    played[std::string(role_name(timeline.text(role.role)))] +=
        ((last ? timeline.end : timeline.roles[i + 1].begin) - role.begin).ns;
  }
  append_by_weight(roles_, played);
}

void Colours::choose_head(const std::string& type) {
  std::array<std::size_t, kHeads> users{};
  for (const auto& taken : heads_) ++users[static_cast<std::size_t>(taken.second)];
  const std::size_t fewest = *std::min_element(users.begin(), users.end());
  std::size_t head = sim::hue_of(type) % kHeads;
  while (users[head] > fewest) head = (head + 1) % kHeads;
  heads_.emplace(type, static_cast<Head>(head));
}

Head Colours::head(std::string_view type) const {
  const auto found = heads_.find(type);
  return found == heads_.end() ? Head::triangle : found->second;
}

ImU32 Colours::type(const Theme& theme, std::string_view name) const {
  return name.empty() ? theme.other : theme.hues[sim::hue_of(name)];
}

ImU32 Colours::role(const Theme& theme, std::string_view name) const {
  return rgb(sim::role_rgb(theme.light ? sim::kLightPalette : sim::kDarkPalette, sim::colour_of_role(role_name(name))));
}

ImU32 fault_colour(const Theme& theme, std::optional<sim::FaultKind> kind) {
  const auto colour = sim::colour_of_fault(kind);
  if (colour == &sim::Palette::down) return theme.down;
  if (colour == &sim::Palette::paused) return theme.paused;
  return colour == &sim::Palette::cut ? theme.cut : theme.ailing;
}

ImU32 fault_colour(const Theme& theme, std::string_view kind) { return fault_colour(theme, sim::fault_kind_named(kind)); }

}  // namespace viz
