// Streams of bytes: parts of files, their digests, and libarchive's readers.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "tools/images/failure.hpp"

struct archive;
struct evp_md_ctx_st;

namespace sim::images {

/// Owns a descriptor.
class File {
 public:
  explicit File(int fd = -1) : fd_(fd) {}
  File(File&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  File& operator=(File&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~File() {
    if (fd_ >= 0) ::close(fd_);
  }

  int fd() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }

 private:
  int fd_;
};

/// Returns the next bytes, which are valid until the next call. Empty: the end.
using Stream = std::function<std::string_view()>;

/// A part of a regular file.
struct Extent {
  std::shared_ptr<File> file{};
  std::uint64_t offset = 0;
  std::uint64_t size = 0;

  static Extent of(File file);
  static Extent open(const std::string& path);
  Stream stream() const;
  std::string text() const;
};

File create_file(const std::string& path);
void write_at(const File& file, std::uint64_t offset, std::string_view bytes);
void drain(const Stream& stream);

/// Whether it is "sha256:" and 64 hexadecimal digits.
bool is_digest(std::string_view text);
std::string hex_of(const std::string& digest);

/// OpenSSL's, which uses the processor's SHA instructions.
class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  std::string finish();

 private:
  std::shared_ptr<evp_md_ctx_st> context_;
};

class Reader {
 public:
  enum class Format : std::uint8_t {
    tar,         ///< not compressed
    compressed,  ///< one entry: the bytes after decompression, or unchanged if they are not compressed
  };
  /// Its strings are valid until the next entry.
  struct Entry {
    const char* path = nullptr;
    const char* hardlink = nullptr;  ///< these two are null unless it is such a link
    const char* symlink = nullptr;
    mode_t mode = 0;
    std::int64_t uid = 0;
    std::int64_t gid = 0;
    time_t mtime = 0;
    std::uint64_t size = 0;
  };
  struct Block {
    std::uint64_t offset = 0;  ///< a sparse file has gaps
    std::string_view bytes{};  ///< empty: the end of the entry
  };

  Reader(Stream input, Format format);
  /// Of a tar file. It seeks over the data that is not read.
  explicit Reader(const File& file);
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  /// Nothing: the end.
  std::optional<Entry> next_entry();
  Block next_block();
  /// After next_entry(): where the entry's data begins.
  std::uint64_t position() const;
  bool is_compressed() const;

 private:
  void check(int status) const;
  std::string_view next_input();

  Stream input_;
  std::exception_ptr input_failure_;  ///< it must not pass through libarchive's frames
  std::shared_ptr<archive> archive_;
  bool in_entry_ = false;
  std::uint64_t input_bytes_ = 0;
  std::uint64_t data_end_ = 0;  ///< of the current entry of a tar, in the input
};

}  // namespace sim::images
