#include "tools/host/os/packed.hpp"

#include <zstd.h>

#include <cstdint>
#include <memory>
#include <new>
#include <optional>

namespace sim::cli {

namespace {

constexpr std::string_view kBase64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

std::string to_base64(std::string_view bytes) {
  std::string out;
  std::uint32_t bits = 0;
  unsigned held = 0;
  for (const char byte : bytes) {
    bits = bits << 8U | static_cast<unsigned char>(byte);
    for (held += 8; held >= 6; held -= 6) out += kBase64[bits >> (held - 6) & 63U];
  }
  if (held > 0) out += kBase64[bits << (6 - held) & 63U];
  return out.append((4 - out.size() % 4) % 4, '=');
}

std::optional<std::string> from_base64(std::string_view text) {
  while (text.ends_with('=')) text.remove_suffix(1);
  std::string out;
  std::uint32_t bits = 0;
  unsigned held = 0;
  for (const char letter : text) {
    const std::size_t value = kBase64.find(letter);
    if (value == std::string_view::npos) return std::nullopt;
    bits = bits << 6U | static_cast<std::uint32_t>(value);
    held += 6;
    if (held < 8) continue;
    held -= 8;
    out += static_cast<char>(bits >> held & 255U);
  }
  return out;
}

}  // namespace

std::string packed_text(std::string_view text) {
  constexpr std::size_t small = std::size_t{256} << 10U;  // the best compression takes a tenth of a second for so much
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, text.size() <= small ? 19 : 5);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string bytes(ZSTD_compressBound(text.size()), '\0');
  const std::size_t size = ZSTD_compress2(context.get(), bytes.data(), bytes.size(), text.data(), text.size());
  if (ZSTD_isError(size) != 0) throw std::bad_alloc();  // with room for the bound, only memory can be lacking
  bytes.resize(size);
  return to_base64(bytes);
}

Result<std::string> unpacked_text(std::string_view packed, std::size_t most) {
  const auto bytes = from_base64(packed);
  if (!bytes) return Error{"", "it is not base64"};
  const unsigned long long size = ZSTD_getFrameContentSize(bytes->data(), bytes->size());
  if (size == ZSTD_CONTENTSIZE_ERROR || size == ZSTD_CONTENTSIZE_UNKNOWN)
    return Error{"", "it is no zstd frame that states its size"};
  if (size > most) return Error{"", "it holds more than " + std::to_string(most >> 20U) + " MiB"};
  std::string out(static_cast<std::size_t>(size), '\0');
  const std::size_t result = ZSTD_decompress(out.data(), out.size(), bytes->data(), bytes->size());
  if (ZSTD_isError(result) != 0) return Error{"", std::string("the zstd data is damaged: ") + ZSTD_getErrorName(result)};
  return out;
}

}  // namespace sim::cli
