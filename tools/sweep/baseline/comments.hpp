// The comments of a baseline's text, by the entry that each is about. The JSON parser drops them. `drill` uses this too.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sim::cli {

/// Each with its marks: "// why", "# why" or "/* why */".
using Comments = std::vector<std::string>;

struct EntryComments {
  Comments above;      ///< also those inside the entry
  std::string beside;  ///< it follows the entry on the same line; empty: none

  /// There is room for one. Others go above.
  void put_beside(std::string comment);
  /// For two entries that become one.
  void add(const EntryComments& others);
  Comments all() const;
};

/// The comments that are about no entry.
struct FileComments {
  Comments head;         ///< before the list
  Comments end_of_list;  ///< after its last entry
  Comments tail;         ///< after the list
};

struct ScannedComments {
  FileComments of_file;
  std::vector<EntryComments> of_entries;  ///< in the order of the entries
};

/// `text` is in UTF-8, and is lenient JSON: an object with one list, whose items are objects.
ScannedComments scan_comments(std::string_view text);

struct CommentedEntry {
  std::string json;
  EntryComments comments;
};

/// The reverse, with a line for each entry. `opening` is the text of the object up to the bracket of its list.
std::string commented_list(std::string_view opening, const std::vector<CommentedEntry>& entries, const FileComments& comments);

}  // namespace sim::cli
