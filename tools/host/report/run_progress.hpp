// RunProgress: how far a long run has come. A terminal gets a bar, and any other stderr a line now and then.
#pragma once

#include <cstdint>

#include "sim/scenario/run.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

class RunProgress {
 public:
  enum class Lines : std::uint8_t { never, without_terminal };
  explicit RunProgress(Lines lines);

  /// Call it after each event.
  void see(const Run& run) {
    if (++events_ % kEventsPerLook == 0) show(run);
  }

 private:
  static constexpr std::uint64_t kEventsPerLook = 16;  // an event may take long with a hundred thousand nodes
  void show(const Run& run);

  Progress bar_;
  bool writes_lines_;
  double next_line_;
  std::uint64_t events_ = 0;
};

}  // namespace sim::cli
