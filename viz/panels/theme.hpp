// Theme: colours and fonts. Every colour has one meaning. Colour-blind people can also distinguish it from its neighbours.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "imgui.h"
#include "sim/trace/timeline.hpp"

namespace viz {

/// The size in pixels at which a font was added. Since Dear ImGui 1.92 a font has no size of its own.
inline float size_of(const ImFont* font) {
#if IMGUI_VERSION_NUM >= 19200
  return font->LegacySize;
#else
  return font->FontSize;
#endif
}

/// Uses a font at this size, until ImGui::PopFont().
inline void push_font(ImFont* font) {
#if IMGUI_VERSION_NUM >= 19200
  ImGui::PushFont(font, size_of(font));
#else
  ImGui::PushFont(font);
#endif
}

/// The fonts of one size. Several may be the same font.
struct Fonts {
  ImFont* text = nullptr;
  ImFont* bold = nullptr;
  ImFont* small = nullptr;
  ImFont* mono = nullptr;
  bool rich = false;        ///< it has arrows and similar signs; the built-in font has only letters
  float scale = 1;          ///< of all sizes: 1 is 16 pixels for text
  ImFont* large = nullptr;  ///< for captions
};

/// The hues of messages, from the palette of Okabe and Ito. They also differ in lightness, so that everyone can distinguish them
/// (tests/viz/picture_test.cpp measures this). Its vermillion is reserved for errors.
inline constexpr std::size_t kHues = 7;

struct Theme {
  bool light = false;
  ImU32 background{};  ///< behind everything
  ImU32 panel{};       ///< the panels on the right
  ImU32 raised{};      ///< buttons and fields
  ImU32 hovered{};
  ImU32 border{};
  ImU32 text{};
  ImU32 dim{};    ///< less important text
  ImU32 faint{};  ///< lines, and disabled parts
  ImU32 accent{};
  ImU32 on_accent{};  ///< text on it
  ImU32 plot{};
  ImU32 stripe{};  ///< every second lane
  ImU32 grid{};
  ImU32 past{};    ///< causes of the focus
  ImU32 future{};  ///< effects of the focus
  ImU32 self{};    ///< the focus
  ImU32 bad{};     ///< violated, lost
  ImU32 good{};
  ImU32 unsure{};
  ImU32 changed{};  ///< behind a value that changed at the event
  ImU32 bar{};      ///< a client's operation
  ImU32 rate{};     ///< a histogram of events
  std::array<ImU32, kHues> hues{};
  ImU32 other{};  ///< types beyond the hues
  std::array<ImU32, 4> roles{};
  ImU32 usual_role{};  ///< the role that nodes have most of the time
  ImU32 on_role{};
  ImU32 down{};  ///< a crash
  ImU32 paused{};
  ImU32 cut{};     ///< a partition
  ImU32 ailing{};  ///< any other fault
};

const Theme& dark_theme();
const Theme& light_theme();
/// Sets Dear ImGui's own colours and sizes.
void apply(const Theme& theme, float scale);
/// The colour with another opacity, from 0 to 1, times its own.
ImU32 faded(ImU32 colour, float opacity);
/// A mixture: 0 gives a, 1 gives b.
ImU32 mixed(ImU32 a, ImU32 b, float share);

/// The heads of arrows. They tell types of messages apart without colour.
enum class Head : std::uint8_t { triangle, open, diamond, hollow, two_open, barb, bar };
inline constexpr std::size_t kHeads = 7;

/// The looks of types of messages and of roles. A colour follows from the name alone (sim/trace/palette.hpp). A head does too,
/// unless a more frequent type of the session has that head.
class Colours {
 public:
  /// Adds the types and roles of a timeline: types by their number of messages, roles by their total duration.
  void learn(const sim::Timeline& timeline);
  ImU32 type(const Theme& theme, std::string_view name) const;
  ImU32 role(const Theme& theme, std::string_view name) const;
  Head head(std::string_view type) const;
  /// The names, the most frequent first.
  const std::vector<std::string>& types() const { return types_; }
  const std::vector<std::string>& roles() const { return roles_; }
  /// Whether a node has sent a message of this type to another node.
  bool has_arrows(std::string_view type) const { return heads_.contains(type); }

 private:
  void choose_head(const std::string& type);

  std::vector<std::string> types_;
  std::vector<std::string> roles_;
  std::map<std::string, Head, std::less<>> heads_;
};

/// The colour of a fault by its kind.
ImU32 fault_colour(const Theme& theme, std::optional<sim::FaultKind> kind);
ImU32 fault_colour(const Theme& theme, std::string_view kind);

}  // namespace viz
