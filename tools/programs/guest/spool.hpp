// Spool: a list of records that only grows, and takes little memory however long it is.
//
// All but the newest records lie in a file without a name in $TMPDIR, or in /var/tmp, since /tmp is often memory. If that file
// cannot be written, they stay in memory. A copy is cheap, is independent of its original, and may be used by another thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

namespace sim::guest {

/// What is said of a program whose spool could not be read.
inline constexpr const char* kSpoolIsUnreadable =
    "has records in a temporary file that cannot be read: set TMPDIR to another folder";

class Spool {
 public:
  using Reader = std::function<void(std::string_view record)>;

  void append(std::string_view record);
  /// In bytes. It is the position of the next record.
  std::uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  /// The records between two positions, the oldest first. False: the file could not be read, and some are missing.
  bool read(std::uint64_t begin, std::uint64_t end, const Reader& reader) const;
  bool read(const Reader& reader) const { return read(0, size_, reader); }

 private:
  class Branch;

  std::shared_ptr<Branch> branch_;
  std::uint64_t size_ = 0;
};

}  // namespace sim::guest
