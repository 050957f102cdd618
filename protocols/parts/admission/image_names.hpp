// The names of container images: NAME[:TAG][@DIGEST], where NAME may begin with a registry and its port.
#pragma once

#include <string_view>

namespace protocols::admission {

/// "registry:5000/web:v1" without ":v1", and without a digest.
std::string_view without_tag(std::string_view image);

/// Whether a pattern means this image. It may leave out the tag, the digest or both, and have * at either end. Empty: all images.
bool matches_image(std::string_view pattern, std::string_view image);

}  // namespace protocols::admission
