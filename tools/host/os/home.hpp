// Home: the files that belong to this program, and the build that makes those that are missing.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace sim::cli {

/// The folder that has bin, lib and share: an installation, or a build tree.
std::filesystem::path home_folder();
/// Whether it is a build tree, which can make what is missing.
bool home_is_build_tree();

/// Whether a file was made from the same headers as this program. The file is only read, never run.
enum class Stamp { same, other, none };
Stamp stamp_of(const std::filesystem::path& file);

/// Makes sure that `file` belongs to this program. If not, a build tree builds `target`, and says so on stderr with the words
/// `what`. Returns the reason why the file is still missing or stale, or an empty text.
std::string provide(const std::filesystem::path& file, const std::string& target, std::string_view what);

/// A process with this variable has limits that are too tight for a compiler. Its provide() only names the target, in its reason.
inline constexpr const char* kParentBuilds = "FAULTLINE_PARENT_BUILDS";
/// The target that such a child has named on its stderr. Empty: none.
std::string wanted_target(std::string_view errors);
bool build_for_child(const std::string& target);

}  // namespace sim::cli
