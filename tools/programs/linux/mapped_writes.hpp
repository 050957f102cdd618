// MappedWrites: where a file may have changed through its mappings. That spares Volume a comparison of the whole file.
//
// The answer may be too wide, and is never too narrow, so no run depends on it. The kernel tracks the pages of a mapping that
// stays. One that has come or gone counts as written all over. Where the kernel tracks nothing, the answer is the whole file.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/linux/page_tracking.hpp"
#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

class MappedWrites {
 public:
  explicit MappedWrites(Processes& processes) : processes_(processes) {}

  /// To compare a smaller file takes less time than to find its mappings.
  static bool is_worth_tracking(const struct stat& status);
  /// From now on its process can be tracked, and so can those that take() has missed. The thread stands at a call, which may count
  /// as made afterwards.
  void admit(Thread& thread);
  /// Since the last call for that file.
  std::vector<ByteRange> take(const Fd& file);

  // Each way in which a mapping comes must be noted, since it may be gone again before the next take().
  void note_mmap(const Process& process, ino_t file, ByteRange range);
  /// The thread stands before the call.
  void note_mremap(const Thread& thread);
  void note_fork(const Process& parent, const Process& child);
  /// MADV_REMOVE changes a file, and writes no page.
  void note_removal() { watches_.clear(); }

  /// Its memory is gone.
  void forget(const Process& process) { admitted_.erase(process.id); }
  void clear();

 private:
  /// A shared mapping of the file.
  struct View {
    long process = 0;
    Mapping mapping;

    bool begins_like(const View& other) const;
    ByteRange range() const;
  };
  struct Watch {
    std::set<long> processes{};  // that may have views
    std::vector<View> views{};   // at the last take()
    std::vector<ByteRange> noted{};
  };

  std::optional<std::vector<View>> views_in(const std::set<long>& processes, FileId file);
  const PageTracking* tracking_of(long process);
  /// Nothing: some view cannot be tracked.
  std::optional<std::vector<ByteRange>> renew(Watch& watch, const Fd& file, const struct stat& status);

  Processes& processes_;
  std::map<long, std::optional<PageTracking>> admitted_;  // by process
  std::set<long> missed_;                                 // processes that have a view, and were not admitted
  std::map<ino_t, Watch> watches_;
};

}  // namespace sim::kernel
