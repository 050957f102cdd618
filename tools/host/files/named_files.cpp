#include "tools/host/files/named_files.hpp"

#include <filesystem>

#include "tools/host/files/arrivals.hpp"
#include "tools/host/files/latency_files.hpp"
#include "tools/host/files/program_files.hpp"
#include "tools/host/os/files.hpp"

namespace sim::cli {

std::string NamedFiles::path_of(const std::string& name) const {
  return (std::filesystem::path(folder.empty() && name == "-" ? "." : folder) / name).string();
}

Result<std::string> NamedFiles::read(const std::string& name) const {
  auto text = read_file(path_of(name));
  if (!text) return Error{path_of(name), "cannot read it: " + text.error().what};
  return text;
}

std::vector<Error> inline_named_files(Value& scenario, const NamedFiles& files) {
  std::vector<Error> errors;
  inline_arrivals(scenario, files, errors);
  inline_latency_files(scenario, files, errors);
  if (auto error = note_program_files(scenario)) errors.push_back(*std::move(error));
  return errors;
}

}  // namespace sim::cli
