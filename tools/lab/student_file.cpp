#include "tools/lab/student_file.hpp"

#include "tools/host/os/files.hpp"

namespace sim::cli::lab {

bool is_plain_file(const std::filesystem::path& path) {
  std::error_code none;
  return std::filesystem::is_regular_file(std::filesystem::symlink_status(path, none));
}

std::string text_of_student(const std::filesystem::path& file) {
  std::error_code none;
  if (!is_plain_file(file) || std::filesystem::file_size(file, none) > kMaxFileBytes) return {};
  const auto text = read_bytes(file.string());
  return text ? *text : "";
}

}  // namespace sim::cli::lab
