// Picture: the layout of a judged history as a diagram, with one lane per process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"

namespace sim::check {

/// The role of an operation in the picture.
enum class Emphasis : std::uint8_t {
  context,  ///< shown for orientation
  core,     ///< part of the operations that cannot be explained
  failing,  ///< its completion cannot be explained
  ordered,  ///< it has a place in the order that explains the history
};

/// An operation as a bar.
struct Bar {
  std::size_t operation = 0;  ///< index in the history
  std::size_t lane = 0;
  int left = 0;  ///< in pixels, as all lengths here
  int right = 0;
  bool open = false;  ///< its end is unknown: it may take effect later, or never
  Emphasis emphasis = Emphasis::context;
  std::string label;     ///< short: "write 3"
  std::string hover;     ///< all known facts about it
  std::string position;  ///< its place in the order, "12", or empty
};

/// A fault in the system, as a line across all lanes.
struct FaultLine {
  int x = 0;
  std::string label;
  std::string hover;
};

/// The reason why one operation must come before another, as an arrow between bars.
struct Arrow {
  std::size_t from = 0;  ///< index in Picture::bars
  std::size_t to = 0;
  std::string label;
  std::string hover;
};

/// The layout of a history. Earlier events are further left, but distances have no scale. Every label has room.
struct Picture {
  std::string title;    ///< "invalid: strict-serializable list-append"
  std::string caption;  ///< the sentence that explains it
  std::vector<std::string> lanes;
  std::vector<Bar> bars;
  std::vector<FaultLine> faults;
  std::vector<Arrow> arrows;
  std::string notice;  ///< a sentence about omitted operations, or empty
  int width = 0;       ///< width of the part to the right of the lanes' names
};

/// The maximum number of operations in a picture. The notice tells how many are missing.
inline constexpr std::size_t kMostBars = 400;

/// Draws a judgement of a history. For an invalid history, it shows the core, and the cycle of the first finding. For a valid
/// one, it shows the operations in their order, as many as fit.
Picture lay_out(const History& history, const Judgement& judgement, std::string title);

/// The picture as an SVG document.
std::string to_svg(const Picture& picture);

/// The same without title and caption.
std::string diagram(const Picture& picture);

/// All known facts about an operation, in one line: "process 3, write of 5 to key x, 1.2s to 1.5s, lines 7 and 9".
std::string describe_operation(const History& history, std::size_t index);
/// The same in few characters: "write x 5", "read x = 3".
std::string brief_operation(const Operation& operation, std::size_t most = 60);
/// "partition n1 | n2 at 3s, line 3"
std::string describe_fault(const FaultNote& fault);

/// A value in a readable form: texts without quotes, lists with spaces, nil.
std::string plain_value(const Value& value);
/// The accesses of a transaction: "append x 1; r y [1 2]".
std::string plain_accesses(const Value& value);
/// The text, cut after at most `most` bytes, but never within a character.
std::string shortened(std::string text, std::size_t most);

}  // namespace sim::check
