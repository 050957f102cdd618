#include "tools/images/stream.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

namespace sim::images {

Extent Extent::of(File file) {
  const off_t size = checked(::lseek(file.fd(), 0, SEEK_END), "seek in", "a file");
  return {.file = std::make_shared<File>(std::move(file)), .size = static_cast<std::uint64_t>(size)};
}

Extent Extent::open(const std::string& path) {
  struct stat status {};
  checked(::stat(path.c_str(), &status), "read", path);
  if (!S_ISREG(status.st_mode)) fail("{} is not a regular file", path);
  return of(File(checked(::open(path.c_str(), O_RDONLY | O_CLOEXEC), "read", path)));
}

Stream Extent::stream() const {
  static constexpr std::uint64_t kChunk = std::uint64_t{128} << 10U;
  return [rest = *this, buffer = std::string()]() mutable -> std::string_view {
    buffer.resize(std::min(rest.size, kChunk));
    const ssize_t count = ::pread(rest.file->fd(), buffer.data(), buffer.size(), static_cast<off_t>(rest.offset));
    buffer.resize(static_cast<std::size_t>(checked(count, "read", "the file")));
    if (buffer.empty() && rest.size > 0) fail("the file is truncated");
    rest.offset += buffer.size();
    rest.size -= buffer.size();
    return buffer;
  };
}

std::string Extent::text() const {
  std::string out;
  const Stream next = stream();
  while (out.size() < size) out += next();
  return out;
}

File create_file(const std::string& path) {
  return File(checked(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600), "create", path));
}

void write_at(const File& file, std::uint64_t offset, std::string_view bytes) {
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t count = ::pwrite(file.fd(), bytes.data() + done, bytes.size() - done, static_cast<off_t>(offset + done));
    done += static_cast<std::size_t>(checked(count, "write to", "the image cache"));
  }
}

void drain(const Stream& stream) {
  while (!stream().empty()) {
  }
}

bool is_digest(std::string_view text) {
  constexpr std::string_view kPrefix = "sha256:";
  return text.starts_with(kPrefix) && text.size() == kPrefix.size() + 64 &&
         text.find_first_not_of("0123456789abcdef", kPrefix.size()) == std::string_view::npos;
}

std::string hex_of(const std::string& digest) {
  if (!is_digest(digest)) fail("found the digest \"{:.200}\", expected sha256: and 64 hexadecimal digits", digest);
  return digest.substr(digest.find(':') + 1);
}

}  // namespace sim::images
