// YAML: reads documents as Values that know their lines. Scalars have the meaning that Kubernetes gives them, which is that of
// YAML 1.1 without sexagesimal numbers and timestamps: `yes` is true, and `010` is 8.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::yaml {

inline constexpr std::size_t kDeepest = 100;
/// What the aliases of one file may add to it.
inline constexpr std::size_t kMostAliasedValues = 200'000;
inline constexpr std::size_t kMostAliasedBytes = std::size_t{16} << 20U;

/// Where a value stands. `inner` has an entry for each of its items or members.
struct Place {
  std::uint32_t line = 0;
  std::string written;  ///< of a scalar that is no text
  std::string tag;      ///< if it is not one of YAML's own
  std::vector<Place> inner;
};

/// A pointer is a path such as "/spec/containers/0/image".
struct Document {
  std::string file;
  Value value;
  Place place;

  /// The line of that member, or of the nearest one above it that exists.
  std::uint32_t line_of(std::string_view pointer) const;
  /// A scalar as it was typed: "no", "1.10".
  std::string written(std::string_view pointer) const;
  /// "!reset", for example. Empty for most values.
  std::string tag_of(std::string_view pointer) const;
  /// An error at "app.yaml: line 12: spec.containers[0].image".
  Error mistake(std::string_view pointer, std::string what) const;
  /// "app.yaml:12"
  std::string place_of(std::string_view pointer) const;
  /// That member as a document of its own.
  Document part(std::string_view pointer) const;
};

/// A value that has no lines of its own.
Document document_of(const Value& value, const std::string& file);

/// The documents that are not empty, with aliases and merge keys resolved. An error begins with `file`, and never repeats a value,
/// which may be a secret.
Result<std::vector<Document>> read(std::string_view text, const std::string& file);

}  // namespace sim::yaml
