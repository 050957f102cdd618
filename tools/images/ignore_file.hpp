// The patterns that keep files out of a build's context.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/images/engine.hpp"

namespace sim::images {

/// Podman and Buildah prefer .containerignore, which Docker does not read.
enum class IgnoreFiles : std::uint8_t { dockerignore, containerignore_first };

/// The build's own patterns, and one for Build::excluded. Nothing: its context does not have that folder.
std::optional<std::string> extended_ignore_file(const Build& build, IgnoreFiles files);

}  // namespace sim::images
