#include "tools/images/command.hpp"

#include <set>

#include "sim/core/value.hpp"
#include "tools/host/report/table.hpp"
#include "tools/images/cache.hpp"

namespace sim::cli {

namespace {

using CacheEntries = std::vector<images::CacheEntry>;

Value::List entries_json(const CacheEntries& entries) {
  Value::List out;
  for (const images::CacheEntry& entry : entries)
    out.emplace_back(Value::Map{{"id", entry.id}, {"bytes", static_cast<std::int64_t>(entry.bytes)}, {"source", entry.source}});
  return out;
}

void print_entries(const std::string& heading, const CacheEntries& entries) {
  if (entries.empty()) return;
  Table table{.columns = {{"id"}, {"MB", TableColumn::Kind::number}, {"source"}}, .indent = 2};
  for (const images::CacheEntry& entry : entries) {
    const std::string megabytes = fmt::format("{:.1f}", static_cast<double>(entry.bytes) / 1e6);
    table.rows.push_back({.cells = {images::short_id(entry.id), megabytes, entry.source}});
  }
  print(heading + "\n" + table.text());
}

Exit run_images(const ImagesOptions& options) {
  std::set<std::string> added;
  for (const std::string& path : options.paths) {
    const auto loaded = images::load_images(path);
    if (!loaded) images::fail("{}: {}", path, loaded.error().what);
    for (const images::Image& image : *loaded) added.insert(image.id);
  }
  CacheEntries listed;
  CacheEntries removed;
  for (const images::CacheEntry& entry : images::cache_entries()) {
    if (options.clear && images::remove_from_cache(entry.id)) {
      removed.push_back(entry);
    } else if (added.empty() || added.contains(entry.id)) {
      listed.push_back(entry);
    }
  }
  if (options.clear) images::remove_leftovers();

  if (options.json) {
    const Value report = Value::Map{{"format", std::int64_t{1}},
                                    {"kind", "images"},
                                    {"folder", images::cache_folder()},
                                    {"images", entries_json(listed)},
                                    {"removed", entries_json(removed)}};
    print(report.to_json() + "\n");
    return Exit::ok;
  }
  print_entries("Removed:", removed);
  print_entries(options.clear ? "Kept, because a run is using them:" : "In " + images::cache_folder() + ":", listed);
  if (listed.empty()) print("The image cache is empty.\n");
  return Exit::ok;
}

}  // namespace

Exit manage_images(const ImagesOptions& options) {
  const Result<Exit> exit = images::result_of("", [&] { return run_images(options); });
  if (!exit) complain(exit.error().what);
  return exit ? *exit : Exit::usage;
}

}  // namespace sim::cli
