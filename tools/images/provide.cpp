// The image that a scenario or a bundle asks for.
#include "tools/host/files/image_files.hpp"
#include "tools/images/cache.hpp"
#include "tools/images/engine.hpp"

namespace sim::images {

namespace {

Result<Image> named_image(const cli::WantedImage& wanted) {
  if (wanted.name.empty()) return Error{"", "it is not in the cache"};
  if (wanted.is_path) return load_image(wanted.name);
  auto lookup = stored_image(wanted.name, Pull::never);
  if (!lookup) return lookup.error();
  if (!lookup->image) return Error{"", "it is no image archive or layout, and " + lookup->why_absent};
  return *std::move(lookup->image);
}

std::string provided_id(const cli::WantedImage& wanted) {
  if (!wanted.id.empty() && find_cached(wanted.id) != nullptr) return wanted.id;
  const Result<Image> image = named_image(wanted);
  if (image && (wanted.id.empty() || image->id == wanted.id)) return image->id;
  if (wanted.id.empty()) fail("{}", image.error().what);
  if (!wanted.is_path) {
    // The name may have moved on, while the store still has the image.
    const auto by_id = stored_image_by_id(wanted.id, wanted.name);
    if (by_id && by_id->image && by_id->image->id == wanted.id) return wanted.id;
  }
  constexpr std::string_view kAdvice =
      "Save that image where it exists (`docker save`), and add it here with `simulate images FILE`";
  if (image)
    fail("the image has changed: it is {}, but the run needs {}. {}. Or give `replay` the option --current-images", image->id,
         wanted.id, kAdvice);
  fail("the image {} is missing: {}. {}", wanted.id, image.error().what, kAdvice);
}

}  // namespace

}  // namespace sim::images

void sim::cli::faultline_provide_image(const WantedImage& wanted, Result<std::string>& id) {
  id = images::result_of(wanted.name.empty() ? "image_id" : wanted.name, [&] { return images::provided_id(wanted); });
}
