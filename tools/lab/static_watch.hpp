// StaticWatch: notices when a static variable of this program changes after its initialisation.
//
// `const` proves nothing: a constant can point to the heap, or have a mutable member. And a table that nobody writes needs no
// `const`. So the watch compares bytes: those of the variable, and those of the heap blocks that its initialiser has attached to
// it. Any other block can only be attached by changing these bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/lab/statics.hpp"

namespace sim::cli::lab {

/// With these options, the linker sends allocations and the initialisation of local statics through static_watch.cpp. Without them,
/// the watch sees no heap blocks.
inline constexpr std::string_view kWatchLinkOptions =
    "-Wl,--wrap=_Znwm,--wrap=_Znam,--wrap=_ZdlPv,--wrap=_ZdlPvm,--wrap=_ZdaPv,--wrap=_ZdaPvm,--wrap=malloc,--wrap=calloc,--wrap="
    "free,"
    "--wrap=__cxa_guard_acquire,--wrap=__cxa_guard_release";

/// There is at most one, in the main thread.
class StaticWatch {
 public:
  explicit StaticWatch(std::vector<Static> statics);
  StaticWatch(const StaticWatch&) = delete;
  StaticWatch& operator=(const StaticWatch&) = delete;
  ~StaticWatch();

  /// A variable that has changed, or nullptr.
  const Static* changed();
  /// The same, for a call after each event. It looks at large tables only now and then.
  const Static* changed_in_event();
  /// Copies the variables that have been initialised since the last call.
  void copy_new_ones();

 private:
  struct Copy {
    std::size_t variable = 0;
    const char* original = nullptr;
    std::string bytes;
    bool differs() const { return bytes != std::string_view(original, bytes.size()); }
  };
  void copy(std::size_t variable);

  std::vector<Static> statics_;
  std::uintptr_t loaded_at_ = 0;
  std::vector<std::size_t> waiting_;  // for their initialisation
  std::vector<Copy> copies_;          // a block comes after what points to it, so a freed one is never compared
  std::vector<std::size_t> small_;    // the copies that are compared after every event
  std::size_t cost_ = 0;              // of one comparison, in bytes
  std::size_t credit_ = 0;
};

}  // namespace sim::cli::lab
