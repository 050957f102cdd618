// Images and file systems, after the OCI image specification (config.md and layer.md).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/platform/container/bugs.hpp"

namespace protocols::container {

struct Layer {
  std::string name;        ///< tells apart layers whose files are not listed
  std::uint64_t size = 0;  ///< bytes to download
  /// In the order of the tar: "etc/" is a directory, "etc/motd=hello" a file with its content, "etc/.wh.old" a whiteout.
  std::vector<std::string> files;
  // What the manifest and the config state; empty: the true ones. Without `files`, they stand for the content.
  std::string digest;
  std::string diff_id;
  SIM_DESCRIBE(Layer, name, size, files, digest, diff_id)

  /// Of the compressed bytes.
  std::string true_digest() const;
  /// Of the tar.
  std::string true_diff_id() const;
  /// What a download that breaks off leaves of it.
  Layer torn() const;
  std::string wrong() const;
};

struct Image {
  std::string name;
  std::vector<Layer> layers;  ///< the base first
  SIM_DESCRIBE(Image, name, layers)
};

/// The name of a layer together with all below it. `parent` is empty for the base.
std::string chain_id(const std::string& parent, const std::string& diff_id);

struct File {
  bool directory = false;
  std::string content;
  SIM_DESCRIBE(File, directory, content)
};

/// By path, without a slash at either end.
using Tree = std::map<std::string, File>;

inline constexpr std::string_view kWhiteout = ".wh.";
inline constexpr std::string_view kOpaque = ".wh..wh..opq";

/// One of Layer::files.
struct Entry {
  explicit Entry(std::string_view text);

  std::string path;
  std::string folder;  ///< empty, or with a slash at its end
  std::string name;
  File file;
};

/// Whether `path` is `top` or lies below it.
bool within(std::string_view path, std::string_view top);
/// Whether it is relative, and has no empty part, no "." and no "..".
bool plain_path(std::string_view path);

Tree unpack(Tree lower, const Layer& layer, Mutant mutant = Mutant::none);

/// The writable layer of one container.
struct Overlay {
  Tree upper;
  std::set<std::string> whiteouts;
  SIM_DESCRIBE(Overlay, upper, whiteouts)

  Tree view(const Tree& lower) const;
  /// Appends to a file, which is first copied up if only the image has it. False if it is a directory, or lies in none.
  bool append(const Tree& lower, const std::string& path, const std::string& text);
  /// With all below it. False if there is no such file.
  bool remove(const Tree& lower, const std::string& path);
};

}  // namespace protocols::container
