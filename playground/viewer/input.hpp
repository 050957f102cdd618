// Input: the page's mouse and keys, for Dear ImGui and the panels. Emscripten's GLFW works only in the page's own thread, and takes
// the keys of the whole page.
#pragma once

namespace playground {

/// Call it once, after the context is made.
void map_keys();

}  // namespace playground
