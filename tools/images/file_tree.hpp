// FileTree: the layers of an image, flattened as "Image Layer Filesystem Changeset" of the OCI image specification says.
//
// Paths, links and whiteouts are resolved in memory, and contents wait in numbered files. The kernel only ever gets single names to
// create in new folders, so nothing in a layer can reach outside. Devices and extended attributes are left out: the result is the
// lower layer of an overlay, which would take some of them for its own whiteouts and redirects.
#pragma once

#include <sys/stat.h>

#include <map>
#include <string>
#include <vector>

#include "tools/images/image.hpp"
#include "tools/images/stream.hpp"

namespace sim::images {

class FileTree {
 public:
  /// `spool` is an empty folder on the file system of the result.
  explicit FileTree(std::string spool) : spool_(std::move(spool)) {}

  void apply_layer(Reader& tar);

  struct Written {
    std::vector<Ownership> owners{};
    std::uint64_t bytes = 0;
  };
  /// Creates that folder.
  Written write(const std::string& rootfs) const;

 private:
  /// The defaults are those of a folder that has no entry.
  struct Inode {
    mode_t mode = S_IFDIR | 0755;
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    time_t mtime = 0;
    std::string target{};     ///< of a symbolic link
    std::size_t content = 0;  ///< of a regular file: its number in the spool, which hard links share
    std::uint64_t size = 0;   ///< 0 in a hard link, so that a content counts once
  };
  struct Node {
    Inode inode{};
    std::size_t layer = 0;      ///< the last that has an entry at or below it
    std::size_t opaque_in = 0;  ///< the last layer that has removed all of lower ones from it
    std::map<std::string, std::unique_ptr<Node>> children{};
  };
  enum class Missing : std::uint8_t { create, give_up };

  void apply_entry(Reader& tar, const Reader::Entry& entry, const std::string& path);
  void apply_whiteout(Node& folder, const std::string& name);
  void remove_lower_children(Node& folder);
  Inode read_inode(Reader& tar, const Reader::Entry& entry);
  Inode linked_inode(const std::string& path);
  Node* resolve_folder(const std::vector<std::string>& names, Missing missing);
  void count_entry();
  void count_name_bytes(std::size_t bytes);
  std::string content_path(const Inode& inode) const;
  void write_node(int parent, const char* name, const Node& node) const;
  static void summarize(const Node& node, const Inode& parent, const std::string& path, Written& out);

  std::string spool_;
  Node root_;
  std::size_t layer_ = 0;
  std::size_t entries_ = 0;
  std::size_t name_bytes_ = 0;
  std::uint64_t content_bytes_ = 0;
};

}  // namespace sim::images
