#include "tools/lab/repository.hpp"

#include <string_view>

#include "tools/host/os/files.hpp"

namespace sim::cli::lab {

namespace {

constexpr std::string_view kGitignore = R"(# Made by `simulate lab`. Commit progress.json: it names the lab, and has your answers.
/build/
/failures/
/.lock
*.changed
*.changed.[0-9]*

# Made by Python and clangd.
__pycache__/
/.cache/
)";

}  // namespace

std::string add_gitignore(const std::filesystem::path& folder) {
  const std::filesystem::path file = folder / ".gitignore";
  if (std::error_code none; std::filesystem::exists(std::filesystem::symlink_status(file, none))) return {};
  return write_file(file.string(), kGitignore);
}

bool is_empty_repository(const std::filesystem::path& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    const std::filesystem::path name = entry->path().filename();
    if (name != ".git" && name != ".github" && name != ".gitignore") return false;
  }
  return !error;
}

}  // namespace sim::cli::lab
