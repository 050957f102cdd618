// LazyNotes: more notes than an event should hold in memory.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace sim {

/// For Ctx::tell. A trace gets the lines as from Ctx::note. Without a trace they are never made.
struct LazyNotes {
  using Writer = std::function<void(std::string_view line)>;
  std::uint64_t bytes = 0;  ///< about as many as the lines have
  std::function<void(const Writer&)> write_to;

  static constexpr std::string_view type_name() { return "LazyNotes"; }
  static constexpr std::string_view field_list() { return "bytes"; }
  template <class Visitor>
  void fields(Visitor&& visitor) const {
    visitor(bytes);
  }
  friend bool operator==(const LazyNotes& a, const LazyNotes& b) { return a.bytes == b.bytes; }
};

}  // namespace sim
