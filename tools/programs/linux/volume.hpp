// Volume: what a power loss does to files that really are in memory. It is told of each change, and keeps what undoes it until the
// change is durable. Programs see nothing of that: it holds no file open for writing, and gives none a further name.
//
// The content of a file follows the rules of sim/disk/file.hpp: a sector that was overwritten has its old or its new content. What
// was appended survives up to some sector. Changes of directories form one journal, of which a beginning survives, as in ext4 and
// XFS; with follow_posix(), a sync takes only the changes of its own directory out of it. Whatever is older than 30 s has been
// written back.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/linux/unsynced_files.hpp"
#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/ptrace/time.hpp"

namespace sim::kernel {

struct ByteRange {
  off_t from = 0;
  off_t to = 0;
};

inline constexpr ByteRange kWholeFile{0, std::numeric_limits<off_t>::max()};

class Volume {
 public:
  static constexpr std::int64_t kWriteBack = 30 * kSecond;  // Linux: dirty_expire_centisecs

  /// A change of a directory. Its paths are absolute, and have no links in their folders.
  struct Entry {
    enum class Kind : std::uint8_t { created, removed, renamed, exchanged };
    Kind kind{};
    std::string path{};
    std::string from{};              ///< renamed, exchanged: the other name
    Fd kept{};                       ///< what the name had before, if that was no directory
    ino_t inode = 0;                 ///< of what the name had before. `kept` may be a copy
    std::optional<mode_t> folder{};  ///< what the name had before: an empty directory with this mode
    ino_t parent = 0;                ///< the folders of `path` and `from`. A sync of either makes it durable
    ino_t parent_of_from = 0;
    ino_t named = 0;  ///< what `path` has now. Unless POSIX is followed, so does a sync of this
    std::int64_t at = 0;
    std::uint64_t number = 0;
  };
  /// What one sync covers: no change after its beginning.
  struct Flush {
    std::optional<ino_t> file{};  ///< empty: all
    std::optional<ByteRange> range{};
    std::uint64_t up_to = 0;
  };
  /// The files that a power loss has brought back as copies: the new inode, by the old one.
  using Copies = std::map<ino_t, ino_t>;

  /// `undo_dir` is an empty folder of the same file system.
  explicit Volume(std::string undo_dir) : undo_dir_(std::move(undo_dir)) {}

  /// Where that file may have changed through a mapping, since the last call.
  std::function<std::vector<ByteRange>(const Fd& file)> take_mapped_writes = [](const Fd&) { return std::vector{kWholeFile}; };

  /// From now on the sync of a file does not make its own name durable. POSIX allows that; ext4, XFS and Btrfs are kinder.
  void follow_posix() { posix_ = true; }
  /// The time never decreases. Call it before any change.
  void advance(std::int64_t now);

  /// `file` is any descriptor of it, and `status` is current.
  void before_write(const Fd& file, const struct stat& status, ByteRange range);
  /// It directly follows a before_write() from `size` to the old size.
  void note_resize(ino_t file, off_t size);
  /// From now on it may change without a call. Such changes are found by comparing.
  void before_mapping(const Fd& file, const struct stat& status);
  /// Whether a file that this covers has been mapped, and passes the test.
  bool has_mapped(const Flush& flush, bool (*test)(const struct stat&)) const;
  /// inotify reports the deletion of a file only when nobody holds it any more. So a copy is kept of this one.
  void note_watch(ino_t file) { watched_.insert(file); }
  /// No process is left.
  void end_mappings();
  /// Around a change of a directory: prepare(), the change, and then record() if it has succeeded.
  Entry prepare(Entry::Kind kind, std::string path, std::string from = {});
  void record(Entry entry);

  Flush begin_flush(std::optional<ino_t> file, std::optional<ByteRange> range = {});
  void finish(const Flush& flush);
  /// The disk fails to write the dirty pages of that file. They count as clean, as on Linux: reads find them in the cache, and no
  /// sync writes them unless they change again (Rebello et al., ATC 2020). False: it has none.
  bool fail_writes(ino_t file);
  /// Such pages leave the cache.
  void evict_unwritten();
  Copies lose_power(Rng& rng);
  /// What these two have taken since the last call, one phrase for each file or name.
  std::vector<std::string> take_losses() { return std::exchange(losses_, {}); }

  /// The files whose content a power loss could change now, by their paths.
  std::vector<UnsyncedFile> unsynced() const;

  /// The room of deleted files that only this object keeps.
  off_t hidden_bytes() const;

 private:
  /// By offset, without zeros at their ends.
  using Pages = std::map<off_t, std::string>;
  /// Undoes the writes between the beginnings of two syncs.
  struct Undo {
    std::uint64_t number = 0;
    std::int64_t since = 0;
    off_t size = 0;        // before them
    off_t least_size = 0;  // less than that if the file was cut
    Pages pages{};         // the content before them
    bool sealed = false;
  };
  struct Tracked {
    Fd file;                      // for reading
    std::deque<Undo> undos;       // the oldest first
    std::optional<Pages> mapped;  // the content at `compared_at`
    std::int64_t compared_at = 0;
    std::vector<ByteRange> written;  // by calls since then
    Pages unwritten;                 // what the disk has of the pages whose writes have failed
    ByteRange unwritten_end;         // what those writes have appended

    bool is_durable() const { return undos.empty() && !mapped && unwritten.empty(); }
  };

  Tracked& track(const Fd& file, ino_t inode);
  Undo& open_undo(Tracked& tracked, off_t size, std::int64_t since);
  void compare_mapped(Tracked& tracked);
  void write_back();
  Fd keep_unnamed(const std::string& path, const struct stat& status) const;
  void commit_entries(std::size_t count);
  void finish_entries(const Flush& flush);
  static void finish_content(Tracked& tracked, const Flush& flush);
  static Undo merge_undos(Tracked& tracked);
  void damage(Tracked& tracked, Rng& rng);
  void roll_back(const Tracked& tracked, const Pages& old_pages, const std::vector<ByteRange>& ranges, off_t size);
  ino_t note_parent(const std::string& path);
  bool relocate(std::string& path, ino_t parent) const;
  void undo(Entry& entry, std::map<ino_t, Fd>& copies);
  Copies lose_entries(Rng& rng);

  std::string undo_dir_;
  bool posix_ = false;
  std::int64_t now_ = 0;
  std::int64_t next_write_back_ = 0;  // no file is due before
  std::uint64_t changes_ = 0;
  std::map<ino_t, Tracked> tracked_;
  std::set<ino_t> watched_;
  std::deque<Entry> journal_;
  std::map<ino_t, Fd> parents_;  // with POSIX: those of the journal, since a later rename may move one for good
  std::vector<std::string> losses_;
};

}  // namespace sim::kernel
