// The draw lists of a frame, in every version of Dear ImGui.
#pragma once

#include <span>

#include "imgui.h"

namespace viz {

inline std::span<ImDrawList* const> draw_lists(const ImDrawData& frame) {
#if IMGUI_VERSION_NUM >= 18980
  return {frame.CmdLists.Data, static_cast<std::size_t>(frame.CmdLists.Size)};  // 1.92.9 leaves CmdListsCount at 0
#else
  return {frame.CmdLists, static_cast<std::size_t>(frame.CmdListsCount)};
#endif
}

}  // namespace viz
