// SceneIndex: tables for compose(). With them, the cost of a frame depends only on the visible part.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <vector>

#include "sim/trace/cuts.hpp"
#include "sim/trace/timeline.hpp"
#include "viz/model/axis.hpp"
#include "viz/model/focus.hpp"

namespace viz {

/// The events and messages of a timeline that pass a filter, by node and by place on both scales. It is built once. The timeline
/// must outlive it and must not change. The time is linear in the run's length (see tests/bench/viewer.cpp).
///
/// Places are integers that increase with the position on the scale. An event's place is its time in nanoseconds or its number. A
/// message's places are nanoseconds or half columns.
class SceneIndex {
 public:
  explicit SceneIndex(const sim::Timeline& timeline);
  SceneIndex(const SceneIndex&) = delete;
  SceneIndex& operator=(const SceneIndex&) = delete;
  SceneIndex(SceneIndex&&) = default;
  SceneIndex& operator=(SceneIndex&&) = default;
  ~SceneIndex() = default;

  /// Keeps only events and messages that pass a filter. If the filter has not changed, this costs nothing.
  void sift(const Filter& filter);

  const sim::Timeline& timeline() const { return *timeline_; }
  const Filter& filter() const { return filter_; }

  static constexpr std::size_t kBlock = 256;
  static constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

  /// Operations of one client in one row. Each begins after the one before it has ended, unless more than kMostRows run at once.
  /// An operation without an answer ends where the next one begins.
  struct OperationRow {
    std::vector<std::uint32_t> operations;
    std::vector<std::int64_t> ends_ns;       ///< the latest end so far
    std::vector<std::int64_t> ends_columns;  ///< the same on the scale of events
  };
  static constexpr std::size_t kMostRows = 4;

  /// The data of one node.
  struct NodeIndex {
    std::span<const std::uint32_t> events;     ///< indices of those that pass, ascending
    std::vector<std::uint32_t> first_causes;   ///< by block of `events`: the first event that set one of its timers or syncs
    std::vector<std::int64_t> lost_ns;         ///< when messages to this node were lost, ascending
    std::vector<std::int64_t> lost_columns;    ///< the events during which those were sent, ascending
    std::vector<OperationRow> operation_rows;  ///< whatever the filter says
   private:
    friend class SceneIndex;
    std::vector<std::uint32_t> own_;  // storage for `events` if the filter drops some
  };
  const NodeIndex& node(std::uint32_t n) const { return nodes_[n]; }
  /// The data of several nodes that are drawn in one lane, without operations. The first call for them takes longer.
  const NodeIndex& together(std::span<const std::uint32_t> nodes);

  /// The places on a scale where a message begins and ends.
  std::int64_t begin_of(const sim::Timeline::Message& message, Scale scale) const;
  std::int64_t end_of(const sim::Timeline::Message& message, Scale scale) const;
  /// Whether it is drawn up to the receiver's line. A message that a link lost ends just short of it.
  static bool reaches(const sim::Timeline::Message& message);
  /// For a message that a link lost: the part of the way from the receiver's line to the edge of its lane at which it ends.
  static constexpr double kPartWay = 0.4;

  /// The number of messages in the filter that begin at or before `last` and end at or after `first`.
  std::size_t count_messages(Scale scale, std::int64_t first, std::int64_t last) const;
  /// Calls `visit` with the index of each of these, in the order of their beginnings.
  template <class Visit>
  void each_message(Scale scale, std::int64_t first, std::int64_t last, const Visit& visit) const {
    const MessageIndex& index = of(scale);
    const std::size_t end = begun(scale, last);
    for (std::size_t block = 0; block * kBlock < end; ++block) {
      if (index.latest_ends[block] < first) continue;
      const std::size_t block_end = std::min(end, (block + 1) * kBlock);
      for (std::size_t i = block * kBlock; i < block_end; ++i) {
        const std::uint32_t m = index.order[i];
        if (end_of(timeline_->messages[m], scale) >= first) visit(m);
      }
    }
  }

  /// The columns in which an ailment (an index) begins and ends.
  struct Columns {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
  };
  Columns columns_of_ailment(std::size_t i) const { return ailments_[i]; }
  /// The asides that are marks, in order.
  const std::vector<std::uint32_t>& marks() const { return marks_; }
  /// The asides that are notes, in order: all, or those of a node.
  const std::vector<std::uint32_t>& notes() const { return notes_; }
  const std::vector<std::uint32_t>& notes_of(std::uint32_t node) const { return notes_by_node_[node]; }
  const std::vector<sim::Cut>& cuts() const { return cuts_; }

 private:
  /// The messages that pass the filter, for one scale.
  struct MessageIndex {
    std::vector<std::uint32_t> order;       // by beginning
    std::vector<std::int64_t> latest_ends;  // by block of `order`
    std::vector<std::int64_t> ends;         // all, ascending
  };
  const MessageIndex& of(Scale scale) const { return messages_[static_cast<std::size_t>(scale)]; }
  /// The number of messages that begin at or before a place.
  std::size_t begun(Scale scale, std::int64_t last) const;
  void index_operations();
  void index_ailments();
  void sift_events();
  void find_first_causes(NodeIndex& node) const;
  void sift_messages();
  void order_messages(Scale scale, const std::vector<std::uint32_t>& shown);

  const sim::Timeline* timeline_;
  Filter filter_;
  bool sifted_ = false;
  std::vector<NodeIndex> nodes_;
  std::map<std::vector<std::uint32_t>, NodeIndex> together_;
  MessageIndex messages_[2];
  std::vector<Columns> ailments_;
  std::vector<std::uint32_t> marks_;
  std::vector<std::uint32_t> notes_;
  std::vector<std::vector<std::uint32_t>> notes_by_node_;
  std::vector<sim::Cut> cuts_;
};

}  // namespace viz
