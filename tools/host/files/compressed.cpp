#include "tools/host/files/compressed.hpp"

#define ZLIB_CONST
#include <fmt/format.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <memory>
#include <new>
#include <vector>

namespace sim::cli {

namespace {

constexpr std::size_t kInflatedPiece = std::size_t{256} << 10U;

bool begins_as_gzip(std::string_view bytes) { return bytes.starts_with("\x1F\x8B"); }

bool begins_as_zstd(std::string_view bytes) {
  // pzstd begins with a skippable frame, whose first byte is 0x50 to 0x5F (RFC 8878, 3.1.2).
  const bool skippable = bytes.size() >= 4 && bytes[0] >= '\x50' && bytes[0] <= '\x5F' && bytes.substr(1, 3) == "\x2A\x4D\x18";
  return skippable || bytes.starts_with("\x28\xB5\x2F\xFD");
}

Error beyond_limit(std::size_t limit) { return {"", fmt::format("it holds more than {} MiB when decompressed", limit >> 20U)}; }

Result<std::string> from_gzip(std::string_view bytes, std::size_t limit) {
  constexpr int kGzipWrapper = 16;
  z_stream stream{};
  if (inflateInit2(&stream, MAX_WBITS + kGzipWrapper) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> ender(&stream, inflateEnd);
  std::vector<char> piece(kInflatedPiece);
  std::string out;
  for (;;) {
    const std::size_t offered = std::min(bytes.size(), kInflatedPiece);
    stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
    stream.avail_in = static_cast<uInt>(offered);
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = static_cast<uInt>(piece.size());
    const int status = inflate(&stream, Z_NO_FLUSH);
    bytes.remove_prefix(offered - stream.avail_in);
    out.append(piece.data(), piece.size() - stream.avail_out);
    if (out.size() > limit) return beyond_limit(limit);
    if (status == Z_OK) continue;
    if (status == Z_BUF_ERROR) return Error{"", "the gzip data ends early"};
    if (status != Z_STREAM_END)
      return Error{"", fmt::format("the gzip data is damaged: {}", stream.msg != nullptr ? stream.msg : "")};
    if (bytes.find_first_not_of('\0') == std::string_view::npos) return out;  // gzip itself allows padding
    inflateReset(&stream);
  }
}

Result<std::string> from_zstd(std::string_view bytes, std::size_t limit) {
  const std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> stream(ZSTD_createDStream(), ZSTD_freeDStream);
  if (!stream) throw std::bad_alloc();
  ZSTD_inBuffer from{bytes.data(), bytes.size(), 0};
  std::vector<char> piece(kInflatedPiece);
  std::string out;
  for (;;) {
    ZSTD_outBuffer to{piece.data(), piece.size(), 0};
    const std::size_t left = ZSTD_decompressStream(stream.get(), &to, &from);
    if (ZSTD_isError(left) != 0) return Error{"", fmt::format("the zstd data is damaged: {}", ZSTD_getErrorName(left))};
    out.append(piece.data(), to.pos);
    if (out.size() > limit) return beyond_limit(limit);
    if (from.pos < from.size) continue;
    if (left == 0) return out;
    if (to.pos < to.size) return Error{"", "the zstd data ends early"};
  }
}

}  // namespace

bool is_compressed(std::string_view bytes) { return begins_as_gzip(bytes) || begins_as_zstd(bytes); }

Result<std::string> decompressed(std::string_view bytes, std::size_t limit) {
  return begins_as_gzip(bytes) ? from_gzip(bytes, limit) : from_zstd(bytes, limit);
}

}  // namespace sim::cli
