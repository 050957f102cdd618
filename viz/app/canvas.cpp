#include "viz/app/canvas.hpp"

#include <cstring>

#include "viz/panels/panels.hpp"

namespace viz {

namespace {

constexpr float kText = 16;
constexpr float kSmall = 13;
constexpr float kMono = 14;

// Latin, Greek, punctuation, arrows, mathematics and shapes, for names and texts of scenarios.
constexpr ImWchar kGlyphs[] = {0x0020, 0x024F, 0x0370, 0x03FF, 0x2000, 0x206F, 0x2190, 0x21FF, 0x2200, 0x22FF, 0x25A0, 0x25FF, 0};

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  const std::size_t at = text.rfind(from);
  return at == std::string::npos ? std::string() : text.replace(at, from.size(), to);
}

/// Makes a font of one size from a file. nullptr: there is no such file.
ImFont* add_font(const Door& door, const std::string& path, float size) {
  if (path.empty() || !door.read) return nullptr;
  const auto contents = door.read(path);
  if (!contents || contents->size() < 16) return nullptr;
  void* copy = ImGui::MemAlloc(contents->size());
  std::memcpy(copy, contents->data(), contents->size());
  ImFontConfig config;
  config.OversampleH = 2;
  config.OversampleV = 1;
  config.PixelSnapH = false;
  return ImGui::GetIO().Fonts->AddFontFromMemoryTTF(copy, static_cast<int>(contents->size()), size, &config, kGlyphs);
}

ImFont* built_in(float size) {
  ImFontConfig config;
  config.SizePixels = size;
  return ImGui::GetIO().Fonts->AddFontDefault(&config);
}

Coverage font_coverage() {
  ImFontAtlas& atlas = *ImGui::GetIO().Fonts;
#if IMGUI_VERSION_NUM >= 19200
  return {atlas.TexData->Pixels, atlas.TexData->Width, atlas.TexData->Height};
#else
  Coverage out;
  unsigned char* texels = nullptr;
  atlas.GetTexDataAsAlpha8(&texels, &out.width, &out.height);
  out.texels = texels;
  return out;
#endif
}

}  // namespace

Fonts make_fonts(const Door& door, float scale) {
  Fonts out;
  out.scale = scale;
  ImFontAtlas& atlas = *ImGui::GetIO().Fonts;
  atlas.Clear();
  for (const std::string& path : door.fonts) {
    out.text = add_font(door, path, kText * scale);
    if (out.text == nullptr) continue;
    out.rich = true;
    out.small = add_font(door, path, kSmall * scale);
    out.large = add_font(door, path, 21 * scale);
    // The other faces of the family are in the same folder, if they have the usual names.
    out.bold = add_font(door, replaced(path, ".ttf", "-Bold.ttf"), kText * scale);
    out.mono = add_font(door, replaced(path, "Sans", "SansMono"), kMono * scale);
    break;
  }
  if (out.text == nullptr) out.text = built_in(13 * scale);
  if (out.small == nullptr) out.small = out.text;
  if (out.large == nullptr) out.large = out.text;
  if (out.bold == nullptr) out.bold = out.text;
  if (out.mono == nullptr) out.mono = out.text;
#if IMGUI_VERSION_NUM < 19200  // later, an atlas grows by itself
  atlas.Build();
#endif
  return out;
}

Canvas::Canvas(Ui& ui, int width, int height) : ui_(ui) {
  ImGui::CreateContext();
  ImGuiIO& io = ImGui::GetIO();
  io.IniFilename = nullptr;
  io.LogFilename = nullptr;
  io.DisplaySize = ImVec2(static_cast<float>(width), static_cast<float>(height));
  io.DeltaTime = 1.0F / 60;
  io.BackendFlags |= ImGuiBackendFlags_RendererHasVtxOffset;
#if IMGUI_VERSION_NUM >= 19200
  io.BackendFlags |= ImGuiBackendFlags_RendererHasTextures;
  io.Fonts->TexDesiredFormat = ImTextureFormat_Alpha8;
  // An atlas that grows within a frame leaves that frame with two textures, and the rasteriser knows one.
  io.Fonts->TexMinWidth = io.Fonts->TexMinHeight = 2048;
#endif
  ui.fonts = make_fonts(*ui.door, ui.font_scale);
  font_coverage();
  apply(*ui.theme, ui.font_scale);
}

Canvas::~Canvas() { ImGui::DestroyContext(); }

void Canvas::frame() {
  ImGui::NewFrame();
  draw(ui_);
  ImGui::Render();
}

Image Canvas::image() const { return rasterise(*ImGui::GetDrawData(), font_coverage(), ui_.theme->background); }

}  // namespace viz
