#include "playground/viewer/input.hpp"

#include <emscripten.h>

#include <string_view>

#include "playground/viewer/viewer.hpp"

namespace playground {

namespace {

struct NamedKey {
  std::string_view name;  ///< KeyboardEvent.key
  ImGuiKey editing;       ///< for text fields
  viz::Key stroke = viz::Key::character;
};

constexpr NamedKey kKeys[] = {{"ArrowLeft", ImGuiKey_LeftArrow, viz::Key::left},
                              {"ArrowRight", ImGuiKey_RightArrow, viz::Key::right},
                              {"ArrowUp", ImGuiKey_UpArrow, viz::Key::up},
                              {"ArrowDown", ImGuiKey_DownArrow, viz::Key::down},
                              {"Home", ImGuiKey_Home, viz::Key::home},
                              {"End", ImGuiKey_End, viz::Key::end},
                              {"PageUp", ImGuiKey_PageUp, viz::Key::page_up},
                              {"PageDown", ImGuiKey_PageDown, viz::Key::page_down},
                              {"Enter", ImGuiKey_Enter, viz::Key::enter},
                              {"Escape", ImGuiKey_Escape, viz::Key::escape},
                              {"Backspace", ImGuiKey_Backspace},
                              {"Delete", ImGuiKey_Delete},
                              {"a", ImGuiKey_A}};

}  // namespace

void map_keys() {
#if IMGUI_VERSION_NUM < 18700
  for (const NamedKey& key : kKeys) ImGui::GetIO().KeyMap[key.editing] = key.editing;
#endif
}

extern "C" {

EMSCRIPTEN_KEEPALIVE void viewer_modifiers(bool shift, bool ctrl, bool alt) {
  ImGuiIO& io = ImGui::GetIO();
#if IMGUI_VERSION_NUM < 18900
  io.KeyShift = shift;
  io.KeyCtrl = ctrl;
  io.KeyAlt = alt;
#else
  io.AddKeyEvent(ImGuiMod_Shift, shift);
  io.AddKeyEvent(ImGuiMod_Ctrl, ctrl);
  io.AddKeyEvent(ImGuiMod_Alt, alt);
#endif
}

/// `buttons` has a bit for each, as in MouseEvent. `wheel` is in notches.
EMSCRIPTEN_KEEPALIVE void viewer_mouse(float x, float y, unsigned buttons, float wheel) {
  ImGuiIO& io = ImGui::GetIO();
#if IMGUI_VERSION_NUM < 18700
  io.MousePos = ImVec2(x, y);
  for (unsigned i = 0; i < 3; ++i) io.MouseDown[i] = ((buttons >> i) & 1U) != 0;
  io.MouseWheel += wheel;
#else
  io.AddMousePosEvent(x, y);
  for (unsigned i = 0; i < 3; ++i) io.AddMouseButtonEvent(static_cast<int>(i), ((buttons >> i) & 1U) != 0);
  io.AddMouseWheelEvent(0, wheel);
#endif
}

EMSCRIPTEN_KEEPALIVE void viewer_key(const char* name, bool down, bool shift, bool ctrl, bool alt) {
  for (const NamedKey& key : kKeys) {
    if (key.name != name) continue;
#if IMGUI_VERSION_NUM < 18700
    ImGui::GetIO().KeysDown[key.editing] = down;
#else
    ImGui::GetIO().AddKeyEvent(key.editing, down);
#endif
    if (down && key.stroke != viz::Key::character)
      the_ui().strokes.push_back({.key = key.stroke, .shift = shift, .ctrl = ctrl, .alt = alt});
  }
}

EMSCRIPTEN_KEEPALIVE void viewer_character(char32_t character) {
  ImGui::GetIO().AddInputCharacter(character);
  the_ui().strokes.push_back({.character = character});
}
}

}  // namespace playground
