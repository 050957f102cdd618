// Widgets: the small parts that all panels use.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/numerals.hpp"
#include "viz/panels/ui.hpp"

namespace viz {

/// They are drawn from triangles and lines, so that no font needs them.
enum class Icon : std::uint8_t {
  open,
  back,
  play,
  pause,
  forward,
  slower,
  faster,
  out,
  in,
  fit,
  save,
  moon,
  sun,
  help,
  close,
  star,
  cross,
  check,
  ring
};

/// Draws an icon into a square.
void draw_icon(ImDrawList& list, Icon icon, ImVec2 centre, float size, ImU32 colour);
/// A square button. `tip` is shown on hover. `name` identifies it in tests.
bool icon_button(Ui& ui, const char* name, Icon icon, const char* tip, bool on = false);
/// A button with a text. If it is disabled, it is pale and does not react.
bool button(Ui& ui, const char* name, const char* label, const char* tip = nullptr, bool enabled = true, bool strong = false);
/// A text that can be clicked.
bool link(Ui& ui, const char* name, std::string_view text);
/// A small coloured label with rounded corners. It can be clicked.
bool badge(Ui& ui, const char* name, std::string_view text, ImU32 colour);
/// A switch that looks like a label. It is filled when it is on.
bool chip(Ui& ui, const char* name, std::string_view text, bool on, ImU32 colour);
/// The title of a part of a panel. It is underlined over `width` pixels; 0: over the whole free width.
void heading(const Ui& ui, const char* text, float width = 0);
/// A name with its value, aligned with the other fields of the panel. A long value is wrapped. It is copyable.
void field(const Ui& ui, const char* name, std::string_view value);
/// Only the name. The next item is drawn beside it.
void field_name(const Ui& ui, const char* name);
void text(ImU32 colour, std::string_view text);
void wrapped(ImU32 colour, std::string_view text);
/// One line. If it is too long, it is cut with "...", and the whole text is shown on hover.
void line(const Ui& ui, ImU32 colour, std::string_view text, float width = 0);
/// Gives the keyboard to the text field that is drawn next.
void focus_next_field();
/// A text field. Dear ImGui's own version for std::string is not available everywhere.
bool input(Ui& ui, const char* name, std::string& text, const char* hint, float width);
bool input_lines(Ui& ui, const char* name, std::string& text, ImVec2 size);
/// Adds a full stop, and a capital letter at the beginning unless the name of a node comes first.
std::string sentence(const sim::Timeline& timeline, std::string words);
/// An instant with a suitable number of digits: "12.3456s".
std::string clock_text(sim::Time at);
/// The width of a column of such instants, up to `end`.
float clock_width(sim::Time end);
/// Draws text. If it is wider than the room, it is cut with "...".
void draw_text(ImDrawList& list, ImFont* font, ImVec2 at, ImU32 colour, std::string_view text, float room);
float text_width(ImFont* font, std::string_view text);
/// The whole characters at the start of a text that fit into the room.
std::string_view fitting_part(ImFont* font, std::string_view text, float room);

/// A right click on the item that was drawn last copies this. Of a value it copies all: a string as it is, anything else as JSON.
void copyable(const Ui& ui, std::string_view text);
void copyable_value(const Ui& ui, const sim::Value& value);
/// The start of a text, with at most this many bytes and only whole characters, and "..." if there is more.
std::string abbreviated(std::string_view text, std::size_t most);

/// A tooltip for the item that was drawn last.
void tip(const char* text);

}  // namespace viz
