// Repository: a lab's folder under Git.
#pragma once

#include <filesystem>
#include <string>

namespace sim::cli::lab {

/// Writes a .gitignore for what the commands of `lab` make, unless the folder has one: that is the student's. Returns the error, or
/// an empty text.
std::string add_gitignore(const std::filesystem::path& folder);

/// Whether the folder is empty, apart from what a new repository has: .git, .github and .gitignore.
bool is_empty_repository(const std::filesystem::path& folder);

}  // namespace sim::cli::lab
