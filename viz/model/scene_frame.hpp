// Frame: the common data of the parts of compose(). Only they include this file.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "viz/model/scene.hpp"

namespace viz {

/// Objects that are closer to each other than this many pixels are folded.
constexpr double kFold = 3;
/// About the width of a letter, for deciding whether a label has room.
constexpr float kLetter = 7;

/// A shown lane, even if it is scrolled out of the view.
struct FrameRow {
  std::uint32_t node = 0;
  bool client = false;
  bool seen = false;  // some of it is within the plot
  float y = 0;
  float middle = 0;
  const Lane* lane = nullptr;
  float x0 = 0;  // as in LaneRow; only if some of it is within the plot
  float x1 = 0;
  const SceneIndex::NodeIndex* index = nullptr;  // of all nodes that are drawn in it; only if some of it is within the plot
};

/// The position of a node without a lane.
constexpr float kNowhere = -1e9F;

/// The state of a running compose().
struct Frame {
  const SceneInput& in;
  const sim::Timeline& timeline;
  const SceneIndex& index;
  Scene& out;
  // The visible range of places (nanoseconds or numbers of events), both ends included.
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::vector<FrameRow> rows;
  std::vector<std::int32_t> row_of;              // by node: its row; -1: it is hidden
  std::vector<float> center_of;                  // by node: the position of its lane, also if that is hidden; or kNowhere
  std::vector<std::vector<std::uint32_t>> akin;  // by row: the numbers of its events that are related to the focus, ascending
  float right = 0;                               // the right edge of the plot, or the horizon if that comes first

  bool by_time() const { return in.axis.scale == Scale::time; }
  float width() const { return in.axis.width; }
  /// The number of scale units in this many pixels.
  double units(double pixels) const { return pixels * in.axis.range.length() / in.axis.width; }
  float x(std::int64_t place) const { return in.axis.x(static_cast<double>(place)); }
  float x_cut(std::int64_t place) const { return std::clamp(x(place), 0.0F, right); }
  /// The place of an event by its number.
  std::int64_t place(std::uint32_t number) const { return by_time() ? timeline.event(number).at.ns : number; }
  /// The kind of a fault, with both ends if it hits one link: "partition n1 <-> n2", "link n1 -> n2".
  std::string fault_label(const sim::Timeline::Fault& fault) const {
    if (fault.nodes.size() != 1 || fault.others.empty()) return fault.kind;
    const std::string& other = timeline.nodes[fault.others[0]].name;
    const auto at_other = [&](std::uint32_t node) { return timeline.nodes[node].name.starts_with(other + "/"); };  // its processes
    if (!std::all_of(fault.others.begin() + 1, fault.others.end(), at_other)) return fault.kind;
    return fault.kind + " " + timeline.nodes[fault.nodes[0]].name + (fault.both_ways ? " <-> " : " -> ") + other;
  }
  Kin kin(std::uint32_t event) const { return in.focus != nullptr ? in.focus->kin(event) : Kin::none; }
  /// The label, if it fits into this many pixels; else empty.
  static std::string fitting(std::string label, float room) {
    return static_cast<float>(label.size()) * kLetter + 8 <= room ? std::move(label) : std::string();
  }
};

/// The first place after the cell that contains `place`. Cells are counted from 0 and not from the visible range. So folded
/// objects stay folded while the view moves.
inline std::int64_t behind_cell(std::int64_t place, double cell) {
  const double next = static_cast<double>(floor_of(static_cast<double>(place) / cell) + 1) * cell;
  return std::max(place + 1, ceil_of(next));
}

/// The first index from `begin` on for which `behind` is true. `behind` must then be true for all later ones. It looks near
/// `begin` first.
template <class Behind>
std::size_t gallop(std::size_t begin, std::size_t end, const Behind& behind) {
  std::size_t low = begin;
  std::size_t step = 1;
  while (low < end && !behind(low)) {
    begin = low + 1;
    if (end - low <= step) {
      low = end;
      break;
    }
    low += step;
    step *= 2;
  }
  // Not behind before `begin`, behind from `low` on.
  while (begin < low) {
    const std::size_t middle = begin + (low - begin) / 2;
    if (behind(middle)) {
      low = middle;
    } else {
      begin = middle + 1;
    }
  }
  return begin;
}

void add_leaders(Frame& frame, const LaneGroup& group, float y);  ///< of a shard, beside the title of its group
void add_lanes(Frame& frame);                                     ///< shades, ribbons and bars; stretches and dots, or rates
void add_messages(Frame& frame);                                  ///< arrows and bundles
void add_flags(Frame& frame);
void add_cuts(Frame& frame);
void add_notes(Frame& frame);
/// Multiplies all positions and lengths.
void enlarge(Scene& scene, float factor);

}  // namespace viz
