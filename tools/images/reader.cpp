// The classes of stream.hpp that need libarchive and OpenSSL.
#include <archive.h>
#include <archive_entry.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <array>

#include "tools/images/stream.hpp"

namespace sim::images {

Sha256::Sha256() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  // The package's OpenSSL would look for its configuration where it was built.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
  if (!context_ || EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) != 1) fail("OpenSSL has no SHA-256");
}

void Sha256::add(std::string_view bytes) { EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()); }

std::string Sha256::finish() {
  std::array<unsigned char, 32> sum{};
  EVP_DigestFinal_ex(context_.get(), sum.data(), nullptr);
  std::string out = "sha256:";
  for (const unsigned byte : sum) out += fmt::format("{:02x}", byte);
  return out;
}

Reader::Reader(Stream input, Format format) : input_(std::move(input)), archive_(archive_read_new(), archive_read_free) {
  archive_read_support_format_empty(archive_.get());
  if (format == Format::tar) {
    archive_read_support_format_tar(archive_.get());
  } else {
    archive_read_support_format_raw(archive_.get());
    archive_read_support_filter_gzip(archive_.get());
    archive_read_support_filter_zstd(archive_.get());
    archive_read_support_filter_xz(archive_.get());
    archive_read_support_filter_bzip2(archive_.get());
  }
  const auto on_read = [](archive*, void* self, const void** data) -> la_ssize_t {
    auto& reader = *static_cast<Reader*>(self);
    try {
      const std::string_view bytes = reader.next_input();
      *data = bytes.data();
      return static_cast<la_ssize_t>(bytes.size());
    } catch (...) {
      reader.input_failure_ = std::current_exception();
      return ARCHIVE_FATAL;
    }
  };
  check(archive_read_open(archive_.get(), this, nullptr, on_read, nullptr));
  if (format == Format::tar) return;
  next_entry();
  data_end_ = 0;
}

Reader::Reader(const File& file) : archive_(archive_read_new(), archive_read_free) {
  constexpr std::size_t kBlock = 4096;
  checked(::lseek(file.fd(), 0, SEEK_SET), "seek in", "the archive");
  archive_read_support_format_tar(archive_.get());
  if (archive_read_open_fd(archive_.get(), file.fd(), kBlock) != ARCHIVE_OK)
    fail("this is not a tar archive; expected the output of `docker save`, an OCI archive or an OCI layout");
}

// Go's archive/tar, and so each engine, reads a tar that ends without the padding of its last file. libarchive needs it.
std::string_view Reader::next_input() {
  static constexpr std::array<char, 512> kZeroBlock{};
  const std::uint64_t padded_end = (data_end_ + kZeroBlock.size() - 1) / kZeroBlock.size() * kZeroBlock.size();
  std::string_view bytes = input_();
  if (bytes.empty() && input_bytes_ >= data_end_ && input_bytes_ < padded_end)
    bytes = {kZeroBlock.data(), padded_end - input_bytes_};
  input_bytes_ += bytes.size();
  return bytes;
}

void Reader::check(int status) const {
  if (input_failure_) std::rethrow_exception(input_failure_);
  if (status == ARCHIVE_OK || status == ARCHIVE_EOF) return;
  const char* message = archive_error_string(archive_.get());
  const std::string_view why = message == nullptr ? "truncated input" : message;
  // A name outside the C locale keeps its bytes, which is what Linux wants.
  if (status == ARCHIVE_WARN && why.find("can't be converted") != std::string_view::npos) return;
  fail("the archive is damaged: {}", why);
}

std::optional<Reader::Entry> Reader::next_entry() {
  archive_entry* entry = nullptr;
  const int status = archive_read_next_header(archive_.get(), &entry);
  check(status);
  in_entry_ = status != ARCHIVE_EOF;
  if (!in_entry_) return std::nullopt;
  if (archive_entry_pathname(entry) == nullptr) fail("an entry has no name");
  data_end_ = position() + static_cast<std::uint64_t>(archive_entry_size(entry));
  return Entry{.path = archive_entry_pathname(entry),
               .hardlink = archive_entry_hardlink(entry),
               .symlink = archive_entry_symlink(entry),
               .mode = archive_entry_mode(entry),
               .uid = archive_entry_uid(entry),
               .gid = archive_entry_gid(entry),
               .mtime = archive_entry_mtime(entry),
               .size = static_cast<std::uint64_t>(archive_entry_size(entry))};
}

Reader::Block Reader::next_block() {
  while (in_entry_) {
    const void* data = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    const int status = archive_read_data_block(archive_.get(), &data, &size, &offset);
    check(status);
    in_entry_ = status != ARCHIVE_EOF;
    if (size > 0) return {.offset = static_cast<std::uint64_t>(offset), .bytes = {static_cast<const char*>(data), size}};
  }
  return {};
}

std::uint64_t Reader::position() const { return static_cast<std::uint64_t>(archive_filter_bytes(archive_.get(), 0)); }

bool Reader::is_compressed() const { return archive_filter_code(archive_.get(), 0) != ARCHIVE_FILTER_NONE; }

}  // namespace sim::images
