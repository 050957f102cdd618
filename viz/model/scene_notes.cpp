// The notes of a lane, such as the log lines of a real server.
#include <cstdint>
#include <optional>
#include <vector>

#include "viz/model/scene_frame.hpp"

namespace viz {

namespace {

/// A text is written only where so many pixels of it fit. Notes that lie under it get a tick alone.
constexpr float kLeastText = 180;

void add_notes_of(Frame& frame, const FrameRow& row) {
  const std::vector<std::uint32_t>& notes = frame.index.notes_of(row.node);
  const auto place = [&](std::size_t i) { return frame.place(frame.timeline.asides[notes[i]].event); };
  std::vector<NoteTick>& out = frame.out.notes;
  std::optional<std::size_t> written;  // the last one with a text
  std::size_t i = gallop(0, notes.size(), [&](std::size_t at) { return place(at) >= frame.first; });
  while (i < notes.size() && place(i) <= frame.last) {
    NoteTick tick{.x = frame.x(place(i)), .y = row.y + frame.in.metrics.lane, .aside = notes[i]};
    if (!written || tick.x - out[*written].x >= kLeastText) {
      if (written) out[*written].room = tick.x - out[*written].x;
      tick.room = frame.width() - tick.x;
      written = out.size();
    }
    out.push_back(tick);
    const std::int64_t next = behind_cell(place(i), frame.units(kFold));
    i = gallop(i + 1, notes.size(), [&](std::size_t at) { return place(at) >= next; });
  }
}

}  // namespace

void add_notes(Frame& frame) {
  for (const FrameRow& row : frame.rows) {
    if (row.seen) add_notes_of(frame, row);
  }
}

}  // namespace viz
