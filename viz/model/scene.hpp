// Scene: the visible part of a timeline, culled and folded for drawing. It has positions in pixels, but no colours and no fonts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/trace/timeline.hpp"
#include "viz/model/axis.hpp"
#include "viz/model/focus.hpp"
#include "viz/model/lanes.hpp"
#include "viz/model/scene_index.hpp"

namespace viz {

/// The levels of detail for messages, from near to far.
enum class Detail : std::uint8_t {
  arrows,   ///< each message is an arrow
  bundles,  ///< messages between two lanes in the same interval are one arrow with their number
  rates,    ///< each lane has a histogram of its events and lost messages
};

/// The heights of a lane, in pixels.
struct Metrics {
  float lane = 44;   ///< one lane, all in all
  float ribbon = 5;  ///< role and epoch, at the lane's upper edge
  float group = 22;  ///< the title of a group
  float axis = 24;   ///< height above all lanes: the ticks, and above them the risk
  float risk = 0;    ///< height of the risk; 0 if no risk is known
};

/// All inputs of a scene except the timeline.
struct SceneInput {
  const sim::Timeline* timeline = nullptr;
  const Lanes* lanes = nullptr;
  Axis axis;
  Metrics metrics{};
  const Focus* focus = nullptr;
  const Filter* filter = nullptr;
  SceneIndex* index = nullptr;         ///< index of the timeline, kept between frames; nullptr: a new one is built, which is slow
  float top = 0;                       ///< pixels that the view is scrolled down
  float height = 1;                    ///< height of the visible part
  std::optional<Detail> detail;        ///< default: the closest level that the limits allow and that shows something
  std::optional<sim::Time> horizon{};  ///< what happens after it is left out
  float scale = 1;                     ///< of letters and marks. What has room is decided as if all were so much smaller
  static constexpr std::size_t kMostArrows = 3000;     ///< messages in sight that are drawn as arrows
  static constexpr double kMostArrowsAPixel = 1.25;    ///< of the plot's width: more would cover each other
  static constexpr std::size_t kMostBundled = 60'000;  ///< and as bundles; of more only rates are shown
};

// In the structs below, x is to the right of the plot's left edge and y is below its upper edge. Both are in pixels, after
// scrolling.

/// Areas are cut at the edges of the plot. Lines end at most this many pixels beyond them, so that the heads of longer arrows are
/// not visible.
constexpr float kOverhang = 64;

/// A visible lane.
struct LaneRow {
  std::uint32_t node = 0;
  bool client = false;
  float y = 0;       ///< the upper edge
  float middle = 0;  ///< the height at which events are drawn
  float x0 = 0;      ///< the place where the node begins...
  float x1 = 0;      ///< ...and where it ends; at the plot's edges if that is not visible
};
/// The title of a visible group.
struct GroupRow {
  std::string title;
  float y = 0;
};
/// A fault affects a node. The shade covers its lane from `x0` to `x1`.
struct Shade {
  float x0 = 0, x1 = 0, y0 = 0, y1 = 0;
  std::uint32_t fault = 0;
  std::string label;  ///< the kind, if there is room for it; else empty
};
/// A fault that hits only some messages of a node, or fires one of its timers (x0 == x1). The node itself is well, so it is a line
/// along the lane's lower edge, and no shade.
struct FaultLine {
  float x0 = 0, x1 = 0, y = 0;
  std::uint32_t fault = 0;
  std::string label;  ///< "lose each AppendEntries", "fire ElectionTimeout"
};
/// A period in which a node has a role.
struct Ribbon {
  float x0 = 0, x1 = 0, y0 = 0, y1 = 0;
  std::uint16_t role = 0;
  std::uint64_t epoch = 0;
  std::string label;        ///< "leader, term 3", if there is room for it; else empty
  std::uint32_t count = 1;  ///< more than 1: number of short periods that are folded
  /// Not a role, but how many logs a folded host leads, as a share of the most that one host leads; or 1 for the leader of a shard.
  std::optional<float> led{};
  /// Not a role, but a phase of the followed subject.
  std::optional<sim::check::Sketch::Health> health{};
};
/// The end of a node's replicated log, where it has changed. It hangs below the ribbon.
struct LogCells {
  float x = 0, y = 0;
  float room = 0;  ///< until the next change
  std::vector<std::uint64_t> terms;
  bool truncated = false;  ///< the log has other entries too
};
/// A message.
struct ArrowLine {
  float x0 = 0, y0 = 0, x1 = 0, y1 = 0;
  std::uint32_t message = 0;
  std::uint16_t type = 0;
  sim::MessageFate fate{};
  bool again = false;
  bool late = false;
  Kin kin{};
  bool inside = true;  ///< both ends are at visible lanes; otherwise the end at a hidden lane, or the horizon, cuts it
};
/// Messages from one lane to another that were sent in the same interval, at the place of one of them. Messages of a node to itself
/// are not included.
struct BundleLine {
  float x0 = 0, y0 = 0, x1 = 0, y1 = 0;
  std::uint16_t type = 0;  ///< the type of most of them, if there is one
  std::uint32_t count = 0;
  std::uint32_t disturbed = 0;  ///< lost, doubled, held or late
  bool lost = false;            ///< all of them are. Lost and delivered messages are never in one bundle
  bool late = false;            ///< some of them are
};
/// The number of events of a lane in an interval.
struct RateColumn {
  float x0 = 0, x1 = 0, base = 0, height = 0;  ///< the column stands on `base` and is at most a lane high
  float lost_height = 0;                       ///< for lost messages to this node; drawn above it in another colour
  std::uint32_t count = 0;
  std::uint32_t lost = 0;
};
/// Events in a lane: one, or several that are too close to distinguish.
struct Dot {
  float x0 = 0, x1 = 0, y = 0;  ///< of the first and the last event
  std::uint32_t event = 0;      ///< the first
  std::uint32_t count = 1;
  sim::RecordKind kind{};  ///< of several: deliver
  std::uint16_t type = 0;
  Kin kin{};  ///< if there are several: of the first related one; the focused event always has its own dot
};
/// An activity with a duration at a node: a timer from setting to firing, or a sync. It is only shown at Detail::arrows, and only
/// if the events do not cover each other.
struct Stretch {
  float x0 = 0, x1 = 0, y = 0;
  std::uint32_t event = 0;
  sim::RecordKind kind{};  ///< timer or sync
  Kin kin{};
};
/// A client's operation.
struct OperationBar {
  float x0 = 0, x1 = 0, y0 = 0, y1 = 0;
  std::uint32_t operation = 0;
  std::uint32_t count = 1;  ///< more than 1: number of short operations that are folded
  std::string label;        ///< "read key 3 = 7", if there is room for it or the run is short; else empty
  bool open = false;        ///< it was never answered
  float label_end = 0;      ///< the label of a short bar may go on beside it, up to here
  bool pending = false;     ///< it ends beyond the horizon, so its outcome is not told
};
/// A line through the lanes. In each of them, it separates what was before from what came after.
struct CutLine {
  struct Place {
    float x = 0, y0 = 0, y1 = 0;  ///< within a lane, from its upper edge to its lower one
  };
  std::vector<Place> places;  ///< at least one, from the top lane to the lowest
  std::string label;          ///< the protocol's note, if there is room for it; else empty
  bool past = false;          ///< it is not of a note: the whole past of the focused event ends here
};
/// A note of a node, or the first of several that are too close to distinguish. It stands on the lane's lower edge.
struct NoteTick {
  float x = 0, y = 0;
  std::uint32_t aside = 0;
  float room = 0;  ///< for its text, in pixels
};
/// The risk of the violation between two moments at which it is known.
struct RiskStep {
  float x0 = 0, x1 = 0;
  std::uint32_t percent = 0;
};
/// The moment of a claim, a mark or a fault, at the axis. Or a decisive event, in the area of the risk.
struct Flag {
  float x = 0;
  enum class Kind : std::uint8_t { violated, reached, fault_begins, fault_ends, mark, decisive } kind{};
  std::uint32_t event = 0;
  std::uint32_t index = 0;  ///< in claims, faults, asides or decisive events
  std::string label;
};

/// All visible parts of a run.
struct Scene {
  Detail detail{};
  float axis_height = 0;     ///< of what stands above the lanes
  float risk_height = 0;     ///< of the risk, at its top
  float content_height = 0;  ///< of all lanes, for scrolling
  std::vector<Tick> ticks;
  std::vector<GroupRow> groups;
  std::vector<LaneRow> lanes;
  std::vector<Shade> shades;
  std::vector<Ribbon> ribbons;
  std::vector<OperationBar> bars;
  std::vector<Stretch> stretches;
  std::vector<ArrowLine> arrows;  ///< at bundles and rates: only arrows that are related to the focus
  std::vector<BundleLine> bundles;
  std::vector<RateColumn> rates;
  std::vector<Dot> dots;      ///< at rates: only events that are related to the focus
  std::vector<CutLine> cuts;  ///< if the whole past is shown, its end is the last one
  std::vector<NoteTick> notes;
  std::vector<RiskStep> risk;
  std::vector<Flag> flags;
  float focus_x = -1;         ///< position of the focused event; negative: not visible
  std::size_t messages = 0;   ///< visible messages, drawn or folded; if they are too many to count by lane, those of all lanes
  std::size_t unbundled = 0;  ///< at bundles: messages whose bundles had no room
  std::size_t events = 0;     ///< number of events at visible lanes, drawn or folded
  std::vector<FaultLine> fault_lines{};
  std::vector<LogCells> logs{};
  std::optional<float> horizon_x{};  ///< set if the horizon is before the right edge
};

/// Computes the scene. The cost depends on the visible part and not on the length of the run: a few milliseconds for millions of
/// events.
Scene compose(const SceneInput& input);

/// The object under the pointer, the nearest within 6 pixels. Events come before messages, operations and faults. Above the lanes
/// it is a flag.
struct Hit {
  enum class Kind : std::uint8_t {
    nothing,
    event,
    message,
    operation,
    fault,
    folded,  ///< several events
    flag,
    bundle,
    rate,
    risk,
  } kind{};
  std::uint32_t index = 0;  ///< an event's number, of several the first; a message, operation or fault of the timeline; a flag,
                            ///< bundle, rate or step of the risk of the scene
  std::uint32_t count = 0;  ///< how many they are
};
Hit hit(const Scene& scene, float x, float y);

/// The same for a strip with the whole run: the numbers of events and lost messages in equal parts of the range.
struct Minimap {
  std::vector<std::uint32_t> events;
  std::vector<std::uint32_t> lost;
};
Minimap minimap(const sim::Timeline& timeline, Scale scale, std::size_t parts);

}  // namespace viz
