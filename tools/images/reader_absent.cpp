// In place of reader.cpp, in a build without libarchive or OpenSSL. Nothing can be constructed, so no other member is called.
#include "tools/images/stream.hpp"

namespace sim::images {

namespace {

[[noreturn]] void refuse_images() {
  fail(
      "images cannot be unpacked, since this program was built without libarchive or OpenSSL 3. Install them (libarchive-dev and "
      "libssl-dev, or libarchive-devel and openssl-devel) and build again");
}

}  // namespace

Sha256::Sha256() { refuse_images(); }
void Sha256::add(std::string_view /*bytes*/) { refuse_images(); }
std::string Sha256::finish() { refuse_images(); }

// NOLINTNEXTLINE(performance-unnecessary-value-param): the real reader keeps it
Reader::Reader(Stream /*input*/, Format /*format*/) { refuse_images(); }
Reader::Reader(const File& /*file*/) { refuse_images(); }
std::optional<Reader::Entry> Reader::next_entry() { refuse_images(); }
Reader::Block Reader::next_block() { refuse_images(); }
std::uint64_t Reader::position() const { refuse_images(); }
bool Reader::is_compressed() const { refuse_images(); }

}  // namespace sim::images
