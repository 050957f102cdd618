// Teller: chooses what has led to the violation of a run, as much of it as there is room for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/explain/layout.hpp"
#include "sim/explain/relevance.hpp"

namespace sim::story {

struct Room {
  std::size_t rows = 24;  ///< with the heads of the columns, and with what is left out
  std::size_t columns = 80;
  /// It also takes what has no bearing, and shows each line whole. If all entries fit, it folds none.
  bool is_for_file = false;
};

class Teller {
 public:
  /// `decisive` has events that are known to matter, by their numbers in the run. The timeline must outlive this object.
  explicit Teller(const Timeline& timeline, std::span<const EventId> decisive = {});
  Teller(const Teller&) = delete;
  Teller& operator=(const Teller&) = delete;
  ~Teller() = default;

  Timeline::Story tell(const Room& room = {}) const;

  /// The number of lines in a story that leaves out nothing.
  std::size_t entries() const { return entries_.size(); }

 private:
  class Draft;

  const Timeline* timeline_;
  std::vector<Entry> entries_;
  Scene scene_;
  FieldWords field_words_;
  std::vector<Passage> passages_;
};

/// For the viewer and the web page, which are wider than a terminal.
Timeline::Story story_for_window(const Timeline& timeline);

}  // namespace sim::story
