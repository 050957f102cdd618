#include "tools/programs/linux/real_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>

namespace sim::kernel::real_files {

namespace {

/// So much is read at once. To search a shorter range for holes would take longer: tmpfs looks at all pages up to the next one.
constexpr off_t kPieceBytes = 32 * kPageBytes;

std::string_view without_final_zeros(std::string_view page) {
  static constexpr std::array<char, 64> kZeros{};
  while (page.ends_with({kZeros.data(), kZeros.size()})) page.remove_suffix(kZeros.size());
  return page.substr(0, page.find_last_not_of('\0') + 1);
}

/// Calls visit(page, content) for those pages that are not all zeros, in order.
template <class Visit>
void for_each_page(const Fd& file, ByteRange range, const Visit& visit) {
  std::array<char, kPieceBytes> piece;  // pread fills it
  for (const ByteRange data : data_in(file, range)) {
    for (off_t start = data.from; start < data.to; start += kPieceBytes) {
      const off_t wanted = std::min(kPieceBytes, (data.to - start + kPageBytes - 1) / kPageBytes * kPageBytes);
      const ssize_t size = pread(file.get(), piece.data(), static_cast<std::size_t>(wanted), start);
      must_succeed(size >= 0, "pread");
      const std::string_view bytes(piece.data(), static_cast<std::size_t>(size));
      for (off_t offset = 0; offset < size; offset += kPageBytes) {
        const std::string_view content = without_final_zeros(bytes.substr(static_cast<std::size_t>(offset), kPageBytes));
        if (!content.empty()) visit(start + offset, content);
      }
    }
  }
}

}  // namespace

void must_succeed(bool done, const char* what) {
  if (!done) throw std::system_error(errno, std::generic_category(), std::string("its disk failed in ") + what);
}

std::optional<struct stat> status_of(const std::string& path) {
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 ? std::optional(status) : std::nullopt;
}

struct stat status_of(const Fd& file) {
  struct stat status {};
  must_succeed(fstat(file.get(), &status) == 0, "fstat");
  return status;
}

std::vector<std::string> paths_in(const std::string& folder) {
  namespace fs = std::filesystem;
  std::vector<std::string> paths;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, fs::directory_options::skip_permission_denied))
    paths.push_back(entry.path());
  std::ranges::sort(paths);
  return paths;
}

Fd reopen(const Fd& file, int flags) {
  Fd again(open(file.proc_path().c_str(), flags | O_CLOEXEC));
  must_succeed(static_cast<bool>(again), "open");
  return again;
}

std::string read_page(const Fd& file, off_t page) {
  std::array<char, kPageBytes> content{};
  must_succeed(pread(file.get(), content.data(), content.size(), page) >= 0, "pread");
  return std::string(without_final_zeros({content.data(), content.size()}));
}

std::vector<ByteRange> data_in(const Fd& file, ByteRange range) {
  range.from = range.from / kPageBytes * kPageBytes;
  if (range.to - range.from <= kPieceBytes) return {range};
  std::vector<ByteRange> parts;
  for (off_t data = lseek(file.get(), range.from, SEEK_DATA); data >= 0 && data < range.to;) {
    const off_t hole = lseek(file.get(), data, SEEK_HOLE);
    parts.push_back({data / kPageBytes * kPageBytes, std::min(hole, range.to)});
    data = lseek(file.get(), hole, SEEK_DATA);
  }
  return parts;
}

std::map<off_t, std::string> read_pages(const Fd& file) {
  std::map<off_t, std::string> pages;
  for_each_page(file, kWholeFile, [&](off_t page, std::string_view content) { pages.emplace_hint(pages.end(), page, content); });
  return pages;
}

std::map<off_t, std::string> update_pages(std::map<off_t, std::string>& pages, const Fd& file, ByteRange range) {
  std::map<off_t, std::string> before;
  auto known = pages.lower_bound(range.from / kPageBytes * kPageBytes);
  const auto note_zeros_up_to = [&](off_t end) {
    while (known != pages.end() && known->first < end) before.insert(pages.extract(known++));
  };
  for_each_page(file, range, [&](off_t page, std::string_view content) {
    note_zeros_up_to(page);
    if (known == pages.end() || known->first != page) known = pages.emplace_hint(known, page, "");
    if (known->second != content) {
      before[page] = std::move(known->second);
      known->second = content;
    }
    ++known;
  });
  note_zeros_up_to(range.to);
  return before;
}

void restore(const Fd& file, off_t page, std::string content, ByteRange range) {
  if (range.from >= range.to) return;
  content.resize(kPageBytes);
  const off_t size = range.to - range.from;
  must_succeed(pwrite(file.get(), content.data() + (range.from - page), static_cast<std::size_t>(size), range.from) == size,
               "pwrite");
}

Fd make_copy(const Fd& original, const std::string& path) {
  const struct stat status = status_of(original);
  if (S_ISLNK(status.st_mode)) {
    must_succeed(symlink(read_link(original).c_str(), path.c_str()) == 0, "symlink");
  } else {
    must_succeed(mknod(path.c_str(), status.st_mode, 0) == 0 && chmod(path.c_str(), status.st_mode) == 0, "mknod");
  }
  Fd copy(open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!S_ISREG(status.st_mode)) return copy;
  const Fd writer = reopen(copy, O_WRONLY);
  must_succeed(ftruncate(writer.get(), status.st_size) == 0, "ftruncate");
  for (const auto& [page, content] : read_pages(reopen(original, O_RDONLY)))
    restore(writer, page, content, {page, page + std::ssize(content)});
  return copy;
}

}  // namespace sim::kernel::real_files
