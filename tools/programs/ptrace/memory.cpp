#include "tools/programs/ptrace/memory.hpp"

#include <sys/ptrace.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>

namespace sim::kernel {

namespace {

/// MAX_RW_COUNT of Linux.
constexpr std::size_t kMaxTransfer = 0x7ffff000;

iovec in_process(Ptr<char> start, std::size_t size) {
  return {reinterpret_cast<void*>(start.address), size};  // NOLINT(performance-no-int-to-ptr): an address of another process
}

}  // namespace

void fail_with(int error) { throw SyscallError{error}; }

void Memory::require(bool is_mapped) {
  if (!is_mapped) fail_with(EFAULT);
}

bool Memory::try_read(Ptr<char> from, void* to, std::size_t size) const {
  const iovec here{to, size};
  const iovec there = in_process(from, size);
  return size == 0 || process_vm_readv(tid_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

bool Memory::try_write(Ptr<char> to, const void* from, std::size_t size) const {
  const iovec here{const_cast<void*>(from), size};
  const iovec there = in_process(to, size);
  return size == 0 || process_vm_writev(tid_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

// A call ends before the first word that is not mapped.
std::vector<std::optional<std::uint32_t>> Memory::try_read_words(std::span<const Ptr<std::uint32_t>> addresses) const {
  std::vector<std::optional<std::uint32_t>> words;
  while (words.size() < addresses.size()) {
    std::vector<std::uint32_t> values(std::min<std::size_t>(IOV_MAX, addresses.size() - words.size()));
    std::vector<iovec> there;
    for (const Ptr<std::uint32_t> address : addresses.subspan(words.size(), values.size()))
      there.push_back(in_process(address.as<char>(), sizeof(std::uint32_t)));
    const iovec here{values.data(), values.size() * sizeof(std::uint32_t)};
    const ssize_t bytes = process_vm_readv(tid_, &here, 1, there.data(), there.size(), 0);
    if (bytes < 0 && errno != EFAULT) break;
    values.resize(static_cast<std::size_t>(std::max<ssize_t>(bytes, 0)) / sizeof(std::uint32_t));
    words.insert(words.end(), values.begin(), values.end());
    if (values.size() < there.size()) words.emplace_back();
  }
  words.resize(addresses.size());
  return words;
}

std::string Memory::read_code(std::uint64_t address, std::size_t size) const {
  std::string code(size, '\0');
  try_read({address}, code.data(), size);
  return code;
}

// ptrace writes whole words, and aligned ones never reach into a page that is missing.
bool Memory::try_write_code(std::uint64_t address, std::string_view bytes) const {
  while (!bytes.empty()) {
    const std::size_t offset = address % sizeof(long);
    errno = 0;
    long word = ptrace(PTRACE_PEEKTEXT, tid_, address - offset, nullptr);
    if (errno != 0) return false;
    const std::size_t copied = bytes.copy(reinterpret_cast<char*>(&word) + offset, sizeof word - offset);
    if (ptrace(PTRACE_POKETEXT, tid_, address - offset, word) != 0) return false;
    address += copied;
    bytes.remove_prefix(copied);
  }
  return true;
}

std::string Memory::read_bytes(Ptr<char> from, std::size_t size) const {
  std::string bytes(size, '\0');
  require(try_read(from, bytes.data(), size));
  return bytes;
}

std::string Memory::read_path(Ptr<char> from) const {
  constexpr std::size_t kPiece = 256;  // divides a page, so that no read crosses into one that is missing
  std::string path;
  while (path.size() < PATH_MAX) {
    const Ptr<char> next = from + path.size();
    const std::string piece = read_bytes(next, kPiece - next.address % kPiece);
    const std::size_t length = strnlen(piece.data(), piece.size());
    path.append(piece, 0, length);
    if (length < piece.size()) break;
  }
  if (path.size() >= PATH_MAX) fail_with(ENAMETOOLONG);
  return path;
}

Buffers::Buffers(Memory memory, Ptr<char> buffer, std::size_t size) : memory_(memory) { add({buffer, size}); }

Buffers::Buffers(Memory memory, Ptr<iovec> parts, std::size_t count) : memory_(memory) {
  if (count > IOV_MAX) fail_with(EINVAL);
  for (const iovec& part : memory.read_array(parts, count)) add({remote<char>(part.iov_base), part.iov_len});
}

void Buffers::add(Part part) {
  if (part.size > SSIZE_MAX) fail_with(EINVAL);
  part.size = std::min(part.size, kMaxTransfer - size_);
  size_ += part.size;
  parts_.push_back(part);
}

std::vector<Buffers::Part> Buffers::slice(std::size_t offset, std::size_t size) const {
  std::vector<Part> pieces;
  for (const Part& part : parts_) {
    const std::size_t skipped = std::min(offset, part.size);
    const std::size_t taken = std::min(size, part.size - skipped);
    if (taken > 0) pieces.push_back({part.start + skipped, taken});
    offset -= skipped;
    size -= taken;
  }
  return pieces;
}

std::string Buffers::gather(std::size_t offset, std::size_t size) const {
  std::string bytes;
  for (const Part& piece : slice(offset, size)) bytes += memory_.read_bytes(piece.start, piece.size);
  return bytes;
}

std::size_t Buffers::scatter(std::size_t offset, std::string_view bytes) const {
  std::size_t written = 0;
  for (const Part& piece : slice(offset, bytes.size())) {
    memory_.write_bytes(piece.start, bytes.substr(written, piece.size));
    written += piece.size;
  }
  return written;
}

}  // namespace sim::kernel
