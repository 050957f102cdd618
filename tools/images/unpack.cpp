#include "tools/images/unpack.hpp"

#include <filesystem>
#include <vector>

#include "tools/host/os/terminal.hpp"
#include "tools/images/cache.hpp"
#include "tools/images/limits.hpp"

namespace sim::images {

namespace {

/// Counts decompressed bytes, for the limit and for the user.
class Meter {
 public:
  void begin(std::string task) { task_ = std::move(task); }
  void add(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ > kMaxBytes) fail("it has more than {} GiB after decompression", kMaxBytes >> 30U);
    progress_.say(fmt::format("{}: {} MB", task_, bytes_ / 1'000'000));
  }

 private:
  cli::Progress progress_;
  std::string task_;
  std::uint64_t bytes_ = 0;
};

void verify_blob(const Extent& blob, const std::string& expected) {
  if (blob.size > kMaxBytes) fail("it has more than {} GiB", kMaxBytes >> 30U);
  Sha256 hash;
  const Stream next = blob.stream();
  for (std::string_view bytes = next(); !bytes.empty(); bytes = next()) hash.add(bytes);
  if (const std::string digest = hash.finish(); digest != expected) fail("its digest is {}, expected {}", digest, expected);
}

void unpack_layer(const Extent& blob, const std::string& diff_id, FileTree& files, Meter& meter) {
  Reader decompressor(blob.stream(), Reader::Format::compressed);
  Sha256 hash;
  const Stream plain = [&] {
    const std::string_view bytes = decompressor.next_block().bytes;
    hash.add(bytes);
    meter.add(bytes.size());
    return bytes;
  };
  Reader tar(plain, Reader::Format::tar);
  files.apply_layer(tar);
  drain(plain);  // the digest covers the padding too
  if (const std::string digest = hash.finish(); digest != diff_id)
    fail("its content has the digest {}, but the configuration has the diff_id {}", digest, diff_id);
}

enum class Count : std::uint8_t { one, any };
using Images = std::vector<const Image*>;

Images unpack_members(const Members& members, const std::string& source, Count count) {
  Images images;
  for (const Manifest& manifest : count == Count::one ? std::vector{read_manifest(members)} : read_manifests(members))
    images.push_back(&add_to_cache(manifest, source, [&](FileTree& files) { apply_layers(members, manifest, source, files); }));
  return images;
}

/// It changes whenever the file does.
std::string identity_of(const File& file) {
  struct stat status {};
  checked(::fstat(file.fd(), &status), "read", "the archive");
  return fmt::format("file {} {} {} {}.{}", status.st_dev, status.st_ino, status.st_size, status.st_ctim.tv_sec,
                     status.st_ctim.tv_nsec);
}

Extent decompress_into(File file, Reader& decompressor, const std::string& source) {
  Meter meter;
  meter.begin("decompressing " + source);
  for (Reader::Block block = decompressor.next_block(); !block.bytes.empty(); block = decompressor.next_block()) {
    meter.add(block.bytes.size());
    write_at(file, block.offset, block.bytes);
  }
  return Extent::of(std::move(file));
}

Images unpack_path(const std::string& path, const std::string& source, Count count) {
  if (std::error_code none; std::filesystem::is_directory(path, none)) return unpack_members(Members(path), source, count);
  const Extent file = Extent::open(path);
  Reader decompressor(file.stream(), Reader::Format::compressed);
  if (!decompressor.is_compressed()) return unpack_members(Members(file), source, count);

  // The manifest may come last, and the layers in any order.
  const std::string identity = identity_of(*file.file);
  if (const Image* image = find_by_alias(identity)) return {image};
  const Scratch scratch;
  const Extent tar = decompress_into(create_file(scratch.path() + "/image.tar"), decompressor, source);
  Images images = unpack_members(Members(tar), source, count);
  if (images.size() == 1) add_alias(identity, *images.front());
  return images;
}

}  // namespace

void apply_layers(const Members& members, const Manifest& manifest, const std::string& source, FileTree& files) {
  assert(manifest.layers.size() == manifest.diff_ids.size());
  Meter meter;
  for (std::size_t i = 0; i < manifest.layers.size(); ++i) {
    const Blob& layer = manifest.layers[i];
    const std::string place = fmt::format("layer {} of {}", i + 1, manifest.layers.size());
    meter.begin(fmt::format("unpacking {}, {}", source, place));
    try {
      const Extent blob = members.open(layer.name);
      if (!layer.digest.empty()) verify_blob(blob, layer.digest);
      unpack_layer(blob, manifest.diff_ids[i], files, meter);
    } catch (const std::runtime_error& failure) {
      fail("{}: {}", place, failure.what());
    }
  }
}

const Image& unpack(const std::string& path, const std::string& source) { return *unpack_path(path, source, Count::one).front(); }

Result<std::vector<Image>> load_images(const std::string& path) {
  return result_of(path, [&] {
    std::vector<Image> images;
    for (const Image* image : unpack_path(path, path, Count::any)) images.push_back(*image);
    return images;
  });
}

Result<Image> load_image(const std::string& path) {
  return result_of(path, [&]() -> Image { return unpack(path, path); });
}

Result<const Image*> cached_image(const std::string& id) {
  return result_of("", [&] {
    const Image* image = find_cached(id);
    if (image == nullptr) fail("the image {} is not in the cache; add its archive with `simulate images FILE`", id);
    return image;
  });
}

}  // namespace sim::images
