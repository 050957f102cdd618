#include "viz/app/detail/fonts.hpp"

#include <algorithm>
#include <cstring>
#include <vector>

#include "viz/app/detail/draw_lists.hpp"

namespace viz {

namespace {

constexpr float kText = 16;
constexpr float kSmall = 13;
constexpr float kMono = 14;
constexpr float kLarge = 21;

constexpr ImWchar kBox = 0x25A1;  // stands for a character that no font has
// Latin-1, dashes and quotation marks, arrows, and the box: pairs of the first and the last.
constexpr ImWchar kPreloaded[] = {0x0020, 0x00FF, 0x2010, 0x2026, 0x2190, 0x2194, kBox, kBox};

/// The contents of a font's file; empty: there is none.
std::string read_font(const Door& door, const std::string& path) {
  if (path.empty() || !door.read) return {};
  std::string contents = door.read(path).value_or("");
  if (contents.size() < 16) contents.clear();
  return contents;
}

struct FontFile {
  std::string path;
  std::string contents;
};

FontFile first_font(const Door& door, const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    std::string contents = read_font(door, path);
    if (!contents.empty()) return {path, std::move(contents)};
  }
  return {};
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  const std::size_t at = text.rfind(from);
  return at == std::string::npos ? std::string() : text.replace(at, from.size(), to);
}

/// Makes a font of files. A glyph comes from the first that has it. nullptr: the first is empty.
ImFont* add_font(std::initializer_list<std::string_view> files, float size, const ImWchar* ranges) {
  if (files.begin()->empty()) return nullptr;
  ImFontConfig config;
  config.OversampleH = 2;
  config.OversampleV = 1;
  config.PixelSnapH = false;
  ImFont* font = nullptr;
  for (const std::string_view file : files) {
    if (file.empty()) continue;
    void* copy = ImGui::MemAlloc(file.size());  // the atlas frees it
    std::memcpy(copy, file.data(), file.size());
    config.MergeMode = font != nullptr;
    ImFont* added = ImGui::GetIO().Fonts->AddFontFromMemoryTTF(copy, static_cast<int>(file.size()), size, &config, ranges);
    if (font == nullptr) font = added;
  }
  if (font != nullptr) font->FallbackChar = kBox;
  return font;
}

ImFont* built_in(float size) {
  ImFontConfig config;
  config.SizePixels = size;
  return ImGui::GetIO().Fonts->AddFontDefault(&config);
}

Fonts fill_atlas(const Door& door, float scale, const Glyphs& glyphs) {
  std::vector<ImWchar> ranges(std::begin(kPreloaded), std::end(kPreloaded));
  for (const ImWchar character : glyphs.requested) ranges.insert(ranges.end(), {character, character});
  ranges.push_back(0);
  ImFontAtlas& atlas = *ImGui::GetIO().Fonts;
  atlas.Clear();
  const FontFile regular = first_font(door, door.fonts);
  // The other faces of the family are in the same folder, if they have the usual names. They have fewer letters.
  const std::string bold = read_font(door, replaced(regular.path, ".ttf", "-Bold.ttf"));
  const std::string mono = read_font(door, replaced(regular.path, "Sans", "SansMono"));
  const std::string fallback = glyphs.needs_fallback ? first_font(door, door.fallback_fonts).contents : std::string();
#if IMGUI_VERSION_NUM >= 19200
  const ImWchar* wanted = nullptr;  // the atlas loads glyphs by itself
#else
  const ImWchar* wanted = ranges.data();
#endif
  Fonts out;
  out.scale = scale;
  out.text = add_font({regular.contents, fallback}, kText * scale, wanted);
  out.small = add_font({regular.contents, fallback}, kSmall * scale, wanted);
  out.bold = add_font({bold, regular.contents, fallback}, kText * scale, wanted);
  out.mono = add_font({mono, regular.contents, fallback}, kMono * scale, wanted);
  out.large = add_font({regular.contents, fallback}, kLarge * scale, wanted);
  out.rich = out.text != nullptr;
  if (out.text == nullptr) out.text = built_in(13 * scale);
  if (out.small == nullptr) out.small = out.text;
  if (out.large == nullptr) out.large = out.text;
  if (out.bold == nullptr) out.bold = out.text;
  if (out.mono == nullptr) out.mono = out.text;
#if IMGUI_VERSION_NUM < 19200
  atlas.Build();
#endif
  return out;
}

}  // namespace

#if IMGUI_VERSION_NUM >= 19200

Fonts make_fonts(const Door& door, float scale, Glyphs& glyphs) { return fill_atlas(door, scale, glyphs); }

bool request_missing(Glyphs& glyphs) {
  if (glyphs.needs_fallback) return false;
  // A font loads its box when it first lacks a character.
  const auto has_drawn_box = [](ImFont* font) { return font->GetFontBaked(size_of(font))->FallbackGlyphIndex >= 0; };
  glyphs.needs_fallback = std::ranges::any_of(ImGui::GetIO().Fonts->Fonts, has_drawn_box);
  return glyphs.needs_fallback;
}

#else

// These versions do not tell which characters a frame has asked for. So each character without a glyph gets a placeholder: a
// quad without area, whose texture coordinate is the negative code point. The vertices of a frame then name what it lacks.
namespace {

constexpr int kCodePoints = 0xFFFE;  // a font has 16 bits for the index of a glyph, and reserves the last values

void add_placeholders(ImFont& font, const Glyphs& glyphs) {
  const auto box = static_cast<int>(font.FallbackGlyph - font.Glyphs.Data);
  std::vector<int> index(kCodePoints, -1);
  for (int c = 0; c < ' '; ++c) index[static_cast<std::size_t>(c)] = box;
  for (const ImWchar c : glyphs.requested) index[c] = box;
  for (int i = 0; i < font.Glyphs.Size; ++i) index[font.Glyphs[i].Codepoint] = i;
  ImFontGlyph placeholder = font.Glyphs[box];
  placeholder.X1 = placeholder.X0;
  font.Glyphs.reserve(kCodePoints);
  font.FallbackGlyph = &font.Glyphs[box];
  font.IndexLookup.resize(kCodePoints);
  for (int c = 0; c < kCodePoints; ++c) {
    int& glyph = index[static_cast<std::size_t>(c)];
    if (glyph < 0) {
      glyph = font.Glyphs.Size;
      placeholder.U0 = static_cast<float>(-c);
      placeholder.U1 = placeholder.U0;
      font.Glyphs.push_back(placeholder);
    }
    font.IndexLookup[c] = static_cast<ImU16>(glyph);
  }
}

}  // namespace

Fonts make_fonts(const Door& door, float scale, Glyphs& glyphs) {
  Fonts out = fill_atlas(door, scale, glyphs);
  if (!out.rich) return out;  // the built-in font has nothing more to load
  const auto is_absent = [&](ImWchar c) { return out.text->FindGlyphNoFallback(c) == nullptr; };
  if (!glyphs.needs_fallback && std::ranges::any_of(glyphs.requested, is_absent)) {
    glyphs.needs_fallback = true;
    out = fill_atlas(door, scale, glyphs);
  }
  for (ImFont* font : ImGui::GetIO().Fonts->Fonts) add_placeholders(*font, glyphs);
  return out;
}

bool request_missing(Glyphs& glyphs) {
  const std::size_t before = glyphs.requested.size();
  for (const ImDrawList* list : draw_lists(*ImGui::GetDrawData())) {
    for (const ImDrawVert& vertex : list->VtxBuffer) {
      if (vertex.uv.x <= -' ') glyphs.requested.insert(static_cast<ImWchar>(-vertex.uv.x));
    }
  }
  return glyphs.requested.size() > before;
}

#endif

}  // namespace viz
