#include "tools/host/os/outputs.hpp"

#include <fmt/format.h>
#include <filesystem>
#include <system_error>

#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

bool accepted(const std::string& path, const std::string& why_not) {
  if (!why_not.empty()) complain(fmt::format("{}: cannot write it: {}", path, why_not));
  return why_not.empty();
}

}  // namespace

bool all_writable(std::initializer_list<std::string> paths) {
  bool all = true;
  for (const std::string& path : paths)
    all = accepted(path, note_planned_output(path)) && accepted(path, why_unwritable(path)) && all;
  return all;
}

bool make_folder(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (!error && std::filesystem::is_directory(path, error))
    return accepted(path, why_unwritable((std::filesystem::path(path) / ".probe").string()));
  complain(fmt::format("{}: cannot make this folder: {}", path, error ? error.message() : "a file of that name is in the way"));
  return false;
}

}  // namespace sim::cli
