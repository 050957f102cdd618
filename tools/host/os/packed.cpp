#include "tools/host/os/packed.hpp"

#include <zstd.h>

#include <memory>
#include <new>

#include "sim/core/base64.hpp"

namespace sim::cli {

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
