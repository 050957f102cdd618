#include "tools/host/os/outputs.hpp"

#include <fmt/format.h>
#include <filesystem>
#include <system_error>

#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

bool check_write(const std::string& path, const std::string& why_not) {
  if (!why_not.empty()) complain(fmt::format("{}: cannot write it: {}", path, why_not));
  return why_not.empty();
}

bool write_output(const std::string& path, std::string_view text) { return check_write(path, write_file(path, text)); }

bool all_writable(std::initializer_list<std::string> paths) {
  bool all = true;
  for (const std::string& path : paths)
    all = check_write(path, note_planned_output(path)) && check_write(path, why_unwritable(path)) && all;
  return all;
}

bool make_folder(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (!error && std::filesystem::is_directory(path, error))
    return check_write(path, why_unwritable((std::filesystem::path(path) / ".probe").string()));
  complain(fmt::format("{}: cannot make this folder: {}", path, error ? error.message() : "a file of that name is in the way"));
  return false;
}

}  // namespace sim::cli
