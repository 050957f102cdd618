// Type maps, and the packing of buffers.
#include "tools/parallel/mpi/runtime/types.hpp"

namespace faultline::mpi {

namespace {

/// A polynomial hash of a sequence. It does not depend on how the sequence was put together.
struct Sequence {
  std::uint64_t hash = 0;
  std::uint64_t shift = 1;
  std::uint64_t length = 0;

  static Sequence of(const Basic& basic) { return {sim::digest_of_text(basic.name) | 1U, 0x9E3779B97F4A7C15U, 1}; }
  Sequence then(const Sequence& next) const { return {hash * next.shift + next.hash, shift * next.shift, length + next.length}; }
  Sequence times(MPI_Aint count) const {
    Sequence out;
    for (Sequence power = *this; count > 0; count /= 2, power = power.then(power)) {
      if (count % 2 == 1) out = out.then(power);
    }
    return out;
  }
};

/// Calls f(address, bytes) for the parts of a buffer that hold its first `bytes`.
template <class F>
void each_part(const Buffer& buffer, MPI_Aint bytes, F f) {
  const Type& type = *buffer.type;
  bytes = std::min(bytes, buffer.bytes());
  if (bytes > 0 && type.dense()) return f(buffer.base + type.blocks[0].offset, bytes);
  for (char* element = buffer.base; bytes > 0; element += type.extent()) {
    for (auto block = type.blocks.begin(); block != type.blocks.end() && bytes > 0; ++block) {
      f(element + block->offset, std::min(block->bytes, bytes));
      bytes -= block->bytes;
    }
  }
}

/// Each step of a digest waits for the one before. The processor runs those of four digests side by side.
void add_in_lanes(sim::Digest& digest, std::string_view bytes) {
  constexpr std::size_t kLanes = 4;
  constexpr std::size_t kRow = kLanes * sizeof(std::uint64_t);
  if (bytes.size() >= 4 * kRow) {
    std::array<sim::Digest, kLanes> lanes;
    for (; bytes.size() >= kRow; bytes.remove_prefix(kRow)) {
#pragma GCC unroll 4
      for (std::size_t lane = 0; lane < kLanes; ++lane) {
        std::uint64_t word = 0;
        std::memcpy(&word, bytes.data() + lane * sizeof word, sizeof word);
        lanes[lane].add(word);
      }
    }
    for (const sim::Digest& lane : lanes) digest.add(lane.value());
  }
  digest.add(bytes);
}

}  // namespace

void Type::append(const Type& part, MPI_Aint offset, MPI_Aint count) {
  if (count == 0 || (part.size == 0 && !part.resized)) return;
  const MPI_Aint low = offset + std::min<MPI_Aint>((count - 1) * part.extent(), 0);
  const MPI_Aint high = offset + std::max<MPI_Aint>((count - 1) * part.extent(), 0);
  if (part.resized || !resized) {
    const bool first = !resized && (size == 0 || part.resized);
    lb = first ? low + part.lb : std::min(lb, low + part.lb);
    ub = first ? high + part.ub : std::max(ub, high + part.ub);
    resized = part.resized;
  }
  if (part.size == 0) return;
  true_lb = size == 0 ? low + part.true_lb : std::min(true_lb, low + part.true_lb);
  true_ub = size == 0 ? high + part.true_ub : std::max(true_ub, high + part.true_ub);
  only = size == 0 || only == part.only ? part.only : nullptr;
  alignment = std::max(alignment, part.alignment);
  size += count * part.size;
  const auto add_block = [&](MPI_Aint at, MPI_Aint bytes) {
    if (blocks.empty() || blocks.back().offset + blocks.back().bytes != at) blocks.push_back({at, 0});
    blocks.back().bytes += bytes;
  };
  for (MPI_Aint i = 0; i < (part.dense() ? 1 : count); ++i) {
    for (const Block& block : part.blocks)
      add_block(offset + i * part.extent() + block.offset, block.bytes * (part.dense() ? count : 1));
  }
  const bool single = part.runs.size() == 1;
  for (MPI_Aint i = 0; i < (single ? 1 : count); ++i) {
    for (const Run& one : part.runs) {
      if (runs.empty() || runs.back().basic != one.basic) runs.push_back({one.basic, 0});
      runs.back().count += one.count * (single ? count : 1);
    }
  }
}

Signature Type::signature(MPI_Aint bytes) const {
  if (bytes == 0 || size == 0) return {.hash = 1};
  Sequence whole;
  Sequence rest;
  MPI_Aint left = bytes % size;
  for (const Run& one : runs) {
    const Sequence value = Sequence::of(*one.basic);
    whole = whole.then(value.times(one.count));
    if (left > 0) rest = rest.then(value.times(std::min(one.count, left / one.basic->size)));
    left -= one.count * one.basic->size;
  }
  const Sequence all = whole.times(bytes / size).then(rest);
  const std::string_view basic = runs.size() == 1 ? runs[0].basic->name : "";
  Signature out{.hash = basic == "MPI_PACKED" ? 0 : all.hash | 1U, .bytes = static_cast<std::uint64_t>(bytes), .items = all.length};
  basic.copy(out.basic.data(), out.basic.size() - 1);
  return out;
}

Buffer::Buffer(const void* address, MPI_Aint elements, MPI_Datatype datatype, MPI_Aint offset, bool in_bytes)
    : base(static_cast<char*>(const_cast<void*>(address))), count(elements), type(types()[datatype]) {
  constexpr MPI_Aint kFirstAddress = 4096;  // a type of absolute addresses has MPI_BOTTOM for its buffer
  if (count < 0) wrong(MPI_ERR_COUNT, "count", count, "it must not be negative");
  if (!type->committed) throw Mistake{MPI_ERR_TYPE, "with a datatype that is not committed"};
  if (address == MPI_IN_PLACE) throw Mistake{MPI_ERR_BUFFER, "with MPI_IN_PLACE where it is not allowed"};
  base += in_bytes ? offset : offset * type->extent();
  if (address == nullptr && bytes() > 0 && type->true_lb < kFirstAddress)
    throw Mistake{MPI_ERR_BUFFER, "with a null pointer for a buffer"};
}

std::string Buffer::pack() const {
  std::string out;
  out.reserve(bytes());
  each_part(*this, bytes(), [&](const char* part, MPI_Aint size) { out.append(part, size); });
  return out;
}

void Buffer::unpack(std::string_view data) const {
  each_part(*this, static_cast<MPI_Aint>(data.size()),
            [&](char* part, MPI_Aint size) { data.remove_prefix(data.copy(part, size)); });
}

std::uint64_t Buffer::checksum() const {
  sim::Digest digest;
  each_part(*this, bytes(), [&](const char* part, MPI_Aint size) { add_in_lanes(digest, std::string_view(part, size)); });
  return digest.value();
}

Ranges Buffer::parts(MPI_Aint first_bytes) const {
  Ranges out;
  each_part(*this, first_bytes, [&](const char* part, MPI_Aint size) {
    const auto begin = reinterpret_cast<MPI_Aint>(part);
    out.push_back({begin, begin + size});
  });
  return out;
}

Range Buffer::bounds() const {
  if (bytes() == 0) return {};
  const auto begin = reinterpret_cast<MPI_Aint>(base);
  const MPI_Aint span = (count - 1) * type->extent();
  return {begin + type->true_lb + std::min<MPI_Aint>(span, 0), begin + type->true_ub + std::max<MPI_Aint>(span, 0)};
}

}  // namespace faultline::mpi
