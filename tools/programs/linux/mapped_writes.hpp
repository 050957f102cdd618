// MappedWrites: where a file may have changed through its mappings. That spares Volume a comparison of the whole file.
//
// The answer may be too wide, and is never too narrow, so no run depends on it. It is the whole file where the kernel tracks no
// pages, and whenever the mappings are no longer those that were tracked.
#pragma once

#include <map>
#include <optional>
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
  /// From now on its process can be tracked. The thread stands at a call, which may count as made afterwards.
  void admit(Thread& thread);
  /// Since the last call for that file.
  std::vector<ByteRange> take(const Fd& file);

  /// It may be gone again before the next take().
  void note_mapping(ino_t file) { watches_.erase(file); }
  /// Its files may change in a way that its page tables do not show: through a child, or by MADV_REMOVE.
  void distrust(const Process& process);

  /// Its memory is gone.
  void forget(const Process& process);
  void clear();

 private:
  /// A shared mapping of the file.
  struct View {
    long process = 0;
    Mapping mapping;
    friend bool operator==(const View&, const View&) = default;
  };
  struct Watch {
    std::vector<long> processes;  // that have views
    std::vector<View> views;
  };

  std::vector<View> views_in(const std::vector<long>& processes, FileId file);
  const PageTracking* tracking_of(const View& view) const;
  void begin_watch(const Fd& file, const struct stat& status);
  std::optional<std::vector<ByteRange>> take_watched(const Fd& file, const struct stat& status);
  std::optional<std::vector<ByteRange>> take_from(const View& view, const Fd& file, off_t size) const;

  Processes& processes_;
  std::map<long, std::optional<PageTracking>> admitted_;  // by process
  std::map<ino_t, Watch> watches_;
};

}  // namespace sim::kernel
