// Input: a key in the form that panels use, from a window or from a test.
#pragma once

#include <cstdint>

namespace viz {

/// Keys without a character. Other keys are given by their character, so that every keyboard layout works.
enum class Key : std::uint8_t { character, left, right, up, down, home, end, enter, escape, page_up, page_down };

/// A key was pressed, or repeats because it is held.
struct Stroke {
  Key key{};
  char32_t character = 0;  ///< of Key::character
  bool shift = false;      ///< these three of all but characters, where the layout has used them already
  bool ctrl = false;
  bool alt = false;
};

}  // namespace viz
