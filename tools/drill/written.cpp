#include "tools/drill/written.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/host/os/files.hpp"
#include "tools/manifests/convert.hpp"

namespace sim::drill {

namespace {

constexpr std::size_t kMostPlacedObjects = 1'000'000;

std::string qualified_name(const std::string& kind, const std::string& name, const Value& manifest) {
  const std::string space = tree::text(manifest, "metadata/namespace");
  return kind + " " + (space.empty() || space == "default" ? "" : space + "/") + name;
}

/// In the order of their first objects.
std::vector<std::string> files_with_objects(const cli::Converted& converted) {
  std::vector<std::string> out;
  for (std::size_t object = 0; converted.place_of && object < kMostPlacedObjects; ++object) {
    const std::string place = converted.place_of(object, "");
    if (place.empty()) break;
    const FilePlace at = split_place(place);
    if (at.line != 0 && std::find(out.begin(), out.end(), at.file) == out.end()) out.push_back(at.file);
  }
  return out;
}

}  // namespace

FilePlace split_place(const std::string& place) {
  const std::size_t colon = place.rfind(':');
  if (colon == std::string::npos) return {.file = place};
  std::uint32_t line = 0;
  const char* end = place.data() + place.size();
  const auto [rest, error] = std::from_chars(place.data() + colon + 1, end, line);
  if (error != std::errc() || rest != end) return {.file = place};
  return {.file = place.substr(0, colon), .line = line};
}

std::string object_name(const DrilledObject& object) { return qualified_name(object.kind, object.name, object.written); }

std::string object_name(const Value& manifest) {
  const std::string name = tree::text(manifest, "metadata/name", tree::text(manifest, "metadata/generateName"));
  return qualified_name(tree::text(manifest, "kind"), name, manifest);
}

std::vector<yaml::Document> written_documents(const cli::Converted& converted, const cli::TextFile& first) {
  std::vector<cli::TextFile> files;
  for (const std::string& path : files_with_objects(converted)) {
    std::error_code none;
    if (path == first.path) {
      files.push_back(first);
    } else if (path == "-") {
      files.push_back({path, cli::standard_input_text()});
    } else if (std::filesystem::is_regular_file(path, none)) {
      if (auto text = cli::read_file(path)) files.push_back({path, *std::move(text)});
    }
  }
  std::vector<yaml::Document> out;
  std::vector<Error> changed_meanwhile;
  manifests::add_documents(out, files, changed_meanwhile);
  return out;
}

const Value* manifest_of(const DrilledObject& object, const std::vector<yaml::Document>& documents) {
  const std::string name = object_name(object);
  const std::string api = tree::text(object.written, "apiVersion");
  const auto same = [&](const yaml::Document& it) {
    return object_name(it.value) == name && (api.empty() || tree::text(it.value, "apiVersion") == api);
  };
  // Of an object that is written twice, the later one counts.
  const auto found = std::find_if(documents.rbegin(), documents.rend(), same);
  return found == documents.rend() ? nullptr : &found->value;
}

}  // namespace sim::drill
