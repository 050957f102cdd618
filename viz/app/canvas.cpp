#include "viz/app/canvas.hpp"

#include "viz/panels/panels.hpp"

namespace viz {

namespace {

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
  ui.fonts = make_fonts(*ui.door, ui.font_scale, glyphs_);
  font_coverage();
  apply(*ui.theme, ui.font_scale);
}

Canvas::~Canvas() { ImGui::DestroyContext(); }

void Canvas::frame() {
  // Each further round has more glyphs, so the rounds end.
  while (true) {
    ImGui::NewFrame();
    draw(ui_);
    ImGui::Render();
    if (!request_missing(glyphs_)) return;
    ui_.fonts = make_fonts(*ui_.door, ui_.fonts.scale, glyphs_);
  }
}

Image Canvas::image() const { return rasterise(*ImGui::GetDrawData(), font_coverage(), ui_.theme->background); }

}  // namespace viz
