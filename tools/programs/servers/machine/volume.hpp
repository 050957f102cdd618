// Volume: what a power loss does to files that really are in memory. It is told of each change, and keeps what undoes it until the
// change is durable.
//
// The content of a file follows the rules of sim/disk/file.hpp: a sector that was overwritten has its old or its new content. What
// was appended survives up to some sector. Changes of directories form one journal, of which a beginning survives, as in ext4 and
// XFS. Whatever is older than 30 s has been written back.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/ptrace/plumbing.hpp"

namespace sim::servers {

class Volume {
 public:
  static constexpr std::int64_t kWriteBack = 30 * guest::kSecond;  // Linux: dirty_expire_centisecs

  /// A change of a directory. Its paths are absolute, and have no links in their folders.
  struct Entry {
    enum class Kind : std::uint8_t { created, removed, renamed, exchanged };
    Kind kind{};
    std::string path{};
    std::string from{};               ///< renamed, exchanged: the other name
    std::string kept{};               ///< what the name had before: its link in the attic, or empty
    std::optional<mode_t> folder{};   ///< what the name had before: an empty directory with this mode
    std::vector<ino_t> durable_by{};  ///< a sync of any of these makes it durable, with all earlier ones
    std::int64_t at = 0;
    std::uint64_t number = 0;
  };
  /// What one sync covers: no change after its beginning.
  struct Flush {
    std::optional<ino_t> file;  ///< empty: all
    std::uint64_t up_to = 0;
  };

  /// `attic` is an empty folder of the same file system.
  explicit Volume(std::string attic) : attic_(std::move(attic)) {}

  /// From now on the sync of a file does not make its own name durable. POSIX allows that; ext4, XFS and Btrfs are kinder.
  void follow_posix() { posix_ = true; }
  /// The time never decreases. Call it before any change.
  void advance(std::int64_t now);

  /// `file` is any descriptor of it, and `facts` are current.
  void before_write(int file, const struct stat& facts, off_t from, off_t to);
  void before_resize(int file, const struct stat& facts, off_t size);
  /// Around a change of a directory: prepare(), the change, and then record() or, if it failed, abandon().
  Entry prepare(Entry::Kind kind, std::string path, std::string from = {});
  void record(Entry entry);
  static void abandon(const Entry& entry);

  Flush begin_flush(std::optional<ino_t> file);
  void finish(const Flush& flush);
  void lose_power(Rng& luck);

  /// The time of the last change of a file or a directory; 0 if there was none.
  std::int64_t modified(ino_t file) const;
  void set_modified(ino_t file, std::int64_t time) { modified_[file] = time; }

 private:
  /// Undoes the writes between the beginnings of two syncs.
  struct Undo {
    std::uint64_t number = 0;
    std::int64_t since = 0;
    off_t size = 0;                        // before them
    off_t least_size = 0;                  // less than that if the file was cut
    std::map<off_t, std::string> pages{};  // by offset: the content before them, without zeros at its end
    bool sealed = false;
  };
  struct Dirty {
    guest::Fd file;
    std::deque<Undo> undos;  // the oldest first
  };

  Undo& save_pages(int file, const struct stat& facts, off_t from, off_t to);
  void commit_entries(std::size_t count);
  static void damage(Dirty& dirty, Rng& luck);
  static void undo(const Entry& entry);

  std::string attic_;
  bool posix_ = false;
  std::int64_t now_ = 0;
  std::int64_t next_write_back_ = 0;  // no file is due before
  std::uint64_t changes_ = 0;
  std::map<ino_t, Dirty> dirty_;
  std::deque<Entry> journal_;
  std::map<ino_t, std::int64_t> modified_;
};

}  // namespace sim::servers
