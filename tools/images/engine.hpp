// The container engine of the user, which stores and builds images: Docker, Podman or Buildah.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/images/image.hpp"

namespace sim::images {

enum class Pull : std::uint8_t { never, missing };

struct Secret {
  std::string file{};  ///< empty: it is `value`
  std::string value{};
};

/// Before the name of an image that serves as a build context.
inline constexpr std::string_view kImageContext = "docker-image://";
/// Whether a build context is a Git repository or a URL, which the builder downloads.
bool is_remote(std::string_view context);

struct Build {
  std::string context{};
  std::string dockerfile{};  ///< its path
  std::string target{};
  std::vector<std::string> args{};  ///< NAME=value
  std::string tag{};
  std::map<std::string, std::string> contexts{};  ///< the additional ones, by name, as --build-context takes them
  std::map<std::string, Secret> secrets{};        ///< by id
  std::string excluded{};                         ///< a folder that is left out if `context` has it
};

/// That an image is not at hand is no error, since a local program may replace it.
struct Lookup {
  std::optional<Image> image{};
  std::string why_absent{};  ///< a message that says what would help
};

/// Whether a tool works. If FAULTLINE_ENGINE has a mistake, it is false, and the next two report that.
bool has_engine();
/// FAULTLINE_ENGINE chooses the tool. An image is absent if there is no tool, or if its store lacks the image or a base image.
Result<Lookup> stored_image(const std::string& reference, Pull pull);
Result<Lookup> built_image(const Build& build, Pull pull);
/// What a build would have to download, as Lookup::why_absent says it. Empty: nothing.
Result<std::string> why_unbuildable(const Build& build);
/// The image with this Image::id, under whatever name. `former_name` says where to look first.
Result<Lookup> stored_image_by_id(const std::string& id, const std::string& former_name);

}  // namespace sim::images
