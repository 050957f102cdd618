#include "tools/host/files/named_files.hpp"

#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/host/files/arrivals.hpp"
#include "tools/host/files/bundle_inputs.hpp"
#include "tools/host/files/image_files.hpp"
#include "tools/host/files/latency_files.hpp"
#include "tools/host/files/program_files.hpp"
#include "tools/host/files/server_paths.hpp"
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

void inline_arrivals(Value& scenario, const NamedFiles& files, std::vector<Error>& errors) {
  for (std::size_t i = 0; i < tree::items(scenario, "clients").size(); ++i) {
    const std::string path = "clients/" + std::to_string(i) + "/arrivals";
    const Value& given = tree::at(scenario, path);
    const Value options = given.text() != nullptr ? Value(Value::Map{{"file", given}}) : given;
    if (tree::text(options, "file").empty() || tree::has(options, "times")) continue;
    faultline_inline_arrivals(scenario, path, options, files, errors);
  }
}

std::vector<Error> inline_named_files(Value& scenario, const NamedFiles& files) {
  std::vector<Error> errors;
  inline_arrivals(scenario, files, errors);
  inline_latency_files(scenario, files, errors);
  find_moved_inputs(scenario, files.folder);
  anchor_server_paths(scenario, files.folder, errors);
  resolve_images(scenario, files, errors);
  if (auto error = note_program_files(scenario)) errors.push_back(*std::move(error));
  return errors;
}

}  // namespace sim::cli
