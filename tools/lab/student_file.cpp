#include "tools/lab/student_file.hpp"

#include "tools/host/os/files.hpp"
#include "tools/lab/plain_text.hpp"

namespace sim::cli::lab {

bool is_plain_file(const std::filesystem::path& path) {
  std::error_code none;
  return std::filesystem::is_regular_file(std::filesystem::symlink_status(path, none));
}

Result<std::string> read_plain_text(const std::filesystem::path& file) {
  const auto bytes = read_bytes(file.string());
  if (!bytes) return bytes.error();
  return plain_text(*bytes);
}

std::string text_of_student(const std::filesystem::path& file) {
  std::error_code none;
  if (!is_plain_file(file) || std::filesystem::file_size(file, none) > kMaxFileBytes) return {};
  const auto text = read_plain_text(file);
  return text ? *text : "";
}

}  // namespace sim::cli::lab
