// Journal: the messages, log lines and faults of a run as the rows of one table, and its story.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/trace/timeline.hpp"
#include "viz/model/focus.hpp"

namespace viz {

class Branch;

/// The story of a finished branch, with the numbers of its timeline's events.
sim::Timeline::Story story_of(const Branch& branch);

class Journal {
 public:
  enum class Rows : std::uint8_t { all, logs };

  /// The timeline must outlive this object.
  explicit Journal(const sim::Timeline& timeline);
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;
  ~Journal();

  /// Keeps the rows that the filter finds. It is cheap if nothing has changed. Returns whether something has.
  bool choose(Rows rows, const Filter& filter);

  std::size_t size() const;
  /// Its `event` is a number of the timeline.
  sim::Timeline::Story::Line line(std::size_t row) const;
  /// The first row that does not precede the event.
  std::size_t row_of(std::uint32_t event) const;

 private:
  struct State;  // the headers of sim/explain are not installed
  std::unique_ptr<State> state_;
};

}  // namespace viz
