// Common parts of the exporters: the selected part of a timeline, and functions that make texts safe. Internal to sim/trace.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/utf8.hpp"
#include "sim/export/export.hpp"
#include "sim/trace/palette.hpp"
#include "sim/trace/text_writer.hpp"

namespace sim::exports {

/// The part of a timeline that is written.
struct Selection {
  const Timeline* timeline = nullptr;
  Time from{};
  Time until{};
  std::vector<bool> shown;                ///< by node
  std::vector<std::uint32_t> events;      ///< their numbers, ascending
  std::vector<std::uint32_t> messages;    ///< indices of messages on their way in the range, from or to a shown node
  std::vector<std::uint32_t> faults;      ///< indices of faults that are active in the range
  std::vector<std::uint32_t> operations;  ///< indices of operations in the range, of shown nodes
  std::vector<std::uint32_t> asides;      ///< indices of asides of shown nodes
  std::string notice;                     ///< a sentence about requested parts that were omitted; or empty
  bool has(std::uint32_t event) const;
  /// Whether both the sender and the receiver of a message are shown.
  bool between_shown(const Timeline::Message& m) const { return shown[m.from] && shown[m.to]; }
  /// Whether an instant is in the range.
  bool covers(Time at) const { return at >= from && at <= until; }
  bool overlaps(Time begin, Time end) const { return begin <= until && end >= from; }
  Time clipped(Time at) const { return at < from ? from : at > until ? until : at; }

  static Selection of(const Timeline& timeline, const ExportOptions& options, std::uint64_t limit);
};

using Writer = TextWriter;

/// The text on one line, with spaces for line breaks and other control characters.
std::string one_line(std::string_view text);
/// At most `most` code points. A cut text ends with "..".
std::string shortened(std::string_view text, std::size_t most);
/// As a JSON string with its quotes.
std::string json(std::string_view text);
/// On one line, for XML: as content or within double quotes.
std::string xml(std::string_view text);

std::string number(std::int64_t n);
inline std::string number(std::uint64_t n) { return number(static_cast<std::int64_t>(n)); }
inline std::string number(std::uint32_t n) { return number(static_cast<std::int64_t>(n)); }
inline std::string number(int n) { return number(static_cast<std::int64_t>(n)); }
/// Seconds with six decimals, the rest cut off: "1.234567s".
std::string clock(Time at);

/// "n1".
const std::string& name_of(const Timeline& timeline, std::uint32_t node);
/// "AppendEntries from n1 to n2, sent 1.2s, arrived 1.21s".
std::string message_text(const Timeline& timeline, const Timeline::Message& message);
/// "read key 3 = 7, 1.2s to 1.3s: ok".
std::string operation_text(const Timeline& timeline, const Timeline::Operation& operation);
/// "read key 3 = 7".
std::string operation_label(const Timeline::Operation& operation);
/// "holds always raft.election-safety", with the message of a violation.
std::string claim_text(const Timeline::Claim& claim);
/// Whether a claim was violated or reached at a moment in the range. A history's violation shows at the run's end.
bool has_moment(const Selection& selection, const Timeline::Claim& claim);
Time moment_of(const Timeline& timeline, const Timeline::Claim& claim);
/// The systems in the order of their first nodes, each with its nodes.
std::vector<std::pair<std::string, std::vector<std::uint32_t>>> systems_of(const Selection& selection);
/// "raft-partition, seed 7, 0.000000s to 2.000000s".
std::string title_of(const Selection& selection);
/// Joins two notices.
std::string joined(const std::string& a, const std::string& b);

/// Assigns rows to spans that may overlap, in the order of their beginnings. Each gets the first free row. Spans that only touch
/// do not overlap.
class Rows {
 public:
  std::size_t place(Time begin, Time end);
  std::size_t count() const { return ends_.size(); }

 private:
  std::vector<Time> ends_;
};

/// An operation in one of its node's rows.
struct OperationBar {
  std::uint32_t index = 0;
  std::size_t row = 0;
  Time until{};  ///< if it was never answered: the beginning of the next operation in its row, or the end of the run
};
/// The operations of a selection, without overlaps within a row. An operation without an answer does not keep its row until the
/// end. Otherwise a client that gives up a hundred times would need a hundred rows.
std::vector<OperationBar> place_operations(const Selection& selection);

// One function per format. They return the selection's notice, with their own omissions added.
std::string write_perfetto(const Selection& selection, Writer& out);
std::string write_shiviz(const Selection& selection, Writer& out);
std::string write_mermaid(const Selection& selection, std::uint64_t most, Writer& out);
std::string write_svg(const Selection& selection, std::uint64_t most, Writer& out);
std::string write_html(const Selection& selection, std::uint64_t most, bool embed, Writer& out);
std::string write_csv(const Selection& selection, Writer& out);
std::string write_pcap(const Selection& selection, Writer& out);

/// The layout of a space-time diagram, for svg and html. Lengths are in pixels.
struct Diagram {
  struct Lane {
    std::uint32_t node = 0;
    int top = 0;
    int middle = 0;  ///< where events stand
    int height = 0;
  };
  struct Group {
    std::string title;
    int top = 0;
  };
  struct FaultBar {
    std::uint32_t index = 0;
    int row = 0;
  };
  const Selection* selection = nullptr;
  int width = 0;   ///< of the plot
  int height = 0;  ///< of the plot, with axis and faults
  int names = 0;   ///< width of the names of the lanes, left of the plot
  int risk = 0;    ///< height of the risk curve, at the top; 0: no risk is known in the range
  int axis = 0;    ///< position of the axis
  std::vector<Group> groups;
  std::vector<Lane> lanes;
  std::vector<std::uint32_t> lane_of;   ///< by node; kNone: not shown
  std::vector<std::uint32_t> messages;  ///< indices of drawn messages
  std::vector<FaultBar> faults;
  std::vector<OperationBar> operations;
  std::vector<int> colors;           ///< by text: see hue_of()
  std::vector<std::uint16_t> types;  ///< those of the legend, the most frequent first
  bool others = false;               ///< there are more types
  std::vector<int> role_colors;      ///< by text: see colour_of_role()
  bool labels = false;               ///< each message has a label, because there are few
  bool scripted = false;             ///< a script shows details and places labels: no <title>, and data-label for a text
  std::string notice;                ///< a sentence about omitted messages
  bool titles = true;                ///< with a <title> for hovering, unless it is scripted

  /// Draws at most `most` messages (0: no limit). The plot is at most `widest` pixels wide.
  static Diagram of(const Selection& selection, std::uint64_t most, int widest);
  /// The position of an instant, in tenths of a pixel from the plot's left edge.
  std::int64_t x10(Time at) const;
};
inline constexpr int kColors = static_cast<int>(kLightPalette.hues.size()) + 1;

/// The definitions of the colours that styles name as `var(--text)`: "--text:#1b2430;...".
std::string colour_variables(const Palette& palette);
/// A style with the colours themselves in the place of their variables.
std::string with_colours(std::string style, const Palette& palette);
/// The style rules of the drawing, and the heads of its arrows. Both are needed once per document.
std::string diagram_style();
std::string diagram_heads();
/// Draws the part left of the plot, in its own coordinates.
void draw_names(const Diagram& diagram, Writer& out);
/// Draws the content of the plot.
void draw_plot(const Diagram& diagram, Writer& out);
/// Draws the legend from (0, 0) on. Returns its height.
int draw_legend(const Diagram& diagram, int width, std::string& out);

}  // namespace sim::exports
