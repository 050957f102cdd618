#include "tools/host/symbols/queries.hpp"

#include <gelf.h>
#include <unistd.h>

#include <algorithm>

#include "tools/host/symbols/function_starts.hpp"

namespace sim::cli {

namespace {

using processor::Decoded;

constexpr std::size_t kMaxInstructionBytes = 15;
/// No function is longer.
constexpr std::uint64_t kMaxDistance = std::uint64_t{1} << 20U;

std::string bytes_in(const ElfFile& file, std::uint64_t offset, std::uint64_t size) {
  std::string bytes(size, '\0');
  const ssize_t count = pread(file.descriptor(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  bytes.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
  return bytes;
}

/// In pieces that stay in the processor's cache.
Result<std::vector<processor::Patch>> patches_by_bytes(const ElfFile& file, const GElf_Phdr& segment) {
  constexpr std::uint64_t kPiece = 64 << 10U;
  std::vector<processor::Patch> patches;
  for (std::uint64_t done = 0; done < segment.p_filesz; done += kPiece) {
    const std::uint64_t offset = segment.p_offset + done;
    const std::string code = bytes_in(file, offset, std::min(kPiece + processor::kInstructionBytes, segment.p_filesz - done));
    if (code.empty()) break;
    for (processor::Patch& patch : processor::patches_by_bytes(code)) {
      if (patch.offset >= kPiece) continue;
      patch.offset += offset;
      patches.push_back(std::move(patch));
    }
    if (patches.size() > kMaxQueriesByBytes) return Error{"", "it has more than 100,000 places that look like a query"};
  }
  return patches;
}

Decoded decode(const ElfFile& file, std::uint64_t from, std::uint64_t offset) {
  return processor::decode_until(bytes_in(file, from, offset - from + kMaxInstructionBytes), offset - from);
}

/// A decoder that begins within an instruction soon finds its way. In data, it soon meets what is no instruction.
bool looks_like_code(const ElfFile& file, const GElf_Phdr& segment, std::uint64_t offset) {
  constexpr std::uint64_t kRunUp = 1024;
  const std::uint64_t first = offset - std::min(kRunUp, offset - segment.p_offset);
  for (std::uint64_t from = first; from <= std::min(offset, first + kMaxInstructionBytes); ++from) {
    const Decoded decoded = decode(file, from, offset);
    if (decoded != Decoded::unknown) return decoded == Decoded::boundary;
  }
  return false;
}

}  // namespace

Result<std::vector<QueryInFile>> queries_in(const std::string& binary) {
  const Result<ElfFile> file = ElfFile::open(binary);
  if (!file) return file.error();
  FunctionStarts starts(*file);
  std::vector<QueryInFile> queries;
  GElf_Phdr segment{};
  for (int i = 0; gelf_getphdr(file->get(), i, &segment) != nullptr; ++i) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    Result<std::vector<processor::Patch>> patches = patches_by_bytes(*file, segment);
    if (!patches) return Error{binary, patches.error().what};
    for (processor::Patch& patch : *patches) {
      const std::uint64_t in_segment = patch.offset - segment.p_offset;
      const std::optional<std::uint64_t> distance = starts.distance_to(segment.p_vaddr + in_segment);
      const bool has_start = distance && *distance <= std::min(in_segment, kMaxDistance);
      const Decoded decoded = has_start ? decode(*file, patch.offset - *distance, patch.offset) : Decoded::unknown;
      if (decoded == Decoded::inside) continue;
      if (decoded == Decoded::unknown && !looks_like_code(*file, segment, patch.offset)) continue;
      queries.push_back({.patch = std::move(patch), .is_certain = decoded == Decoded::boundary});
    }
  }
  return queries;
}

}  // namespace sim::cli
