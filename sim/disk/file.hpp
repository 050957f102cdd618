// File: raw bytes in pages. A crash may lose or tear unsynced writes.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/core/random.hpp"
#include "sim/core/rc.hpp"
#include "sim/disk/crash_draws.hpp"

namespace sim {

/// A file on one node's disk. Reads see every write at once (the page cache). A crash keeps only synced writes for certain. Of
/// each page that was written later, the old content, the new content or a mixture survives, at random. A mixture is torn between
/// two sectors. Copies of a file share pages until one of them writes.
class File {
 public:
  static constexpr std::uint64_t kPageBytes = 4096;
  static constexpr std::uint64_t kSectorBytes = 512;  ///< a disk writes a sector completely or not at all

  std::uint64_t size() const { return size_; }

  /// Up to `count` bytes from `offset`. Fewer at the end of the file, and none after it.
  std::string read(std::uint64_t offset, std::uint64_t count) const;

  /// Overwrites or extends the file; a gap reads as zeros. `number` orders this write among all writes of the disk.
  void write(std::uint64_t offset, std::string_view bytes, std::uint64_t number);

  /// Everything written up to that number is durable from now on.
  void sync(std::uint64_t up_to);

  /// Power loss. Each page with unsynced writes keeps the old or the new content, or is torn between two of its versions.
  void crash(CrashDraws draws);

  /// Flips one random bit in a durable page. False: there is no such page.
  bool rot(Rng& rng);
  /// Makes a durable sector unreadable until it is written again. Reads stop before it. False: there is no such sector.
  bool lose_sector(Rng& rng);
  /// The next page is written to the place of another page.
  void misdirect_write() { misdirect_ = true; }
  /// Reads of one page return another page from now on, until one of the two is written. False: there are fewer than two pages.
  bool misdirect_read(Rng& rng);

  friend void hash_into(Digest& d, const File& file);

 private:
  using Page = std::array<char, kPageBytes>;
  struct Undo {
    std::uint64_t number;
    std::uint64_t page;
    Rc<Page> before;
    std::uint64_t size_before;
  };

  Rc<Page>& page_for_writing(std::uint64_t page);
  void crash_page(std::uint64_t page, CrashDraws draws);

  std::vector<Rc<Page>> pages_;
  std::uint64_t size_ = 0;
  std::uint64_t readable_until(std::uint64_t offset, std::uint64_t end) const;
  void written(std::uint64_t page, std::uint64_t within, std::uint64_t part);
  std::uint64_t source_of(std::uint64_t page) const;

  std::vector<Undo> unsynced_;  // oldest first
  bool misdirect_ = false;
  std::vector<std::uint64_t> lost_sectors_;                       // numbers of the sectors in the file, in order
  std::vector<std::pair<std::uint64_t, std::uint64_t>> misread_;  // (page, the page that a read returns instead)
};

}  // namespace sim
