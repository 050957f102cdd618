#include "tools/host/files/scenario_file.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <filesystem>
#include <system_error>

#include "sim/core/words.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

std::string stock_folder() { return (home_folder() / "share/faultline/scenarios").string(); }

std::vector<std::string> stock_scenarios() {
  const std::filesystem::path folder = stock_folder();
  std::vector<std::string> out;
  std::error_code none;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder, none)) {
    if (entry.path().extension() == ".json") out.push_back(entry.path().lexically_relative(folder).replace_extension().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::string located(const std::string& path) {
  std::error_code none;
  const bool plain =
      !path.empty() && path != "-" && path.front() != '/' && path.front() != '.' && path.find("..") == std::string::npos;
  if (!plain || std::filesystem::exists(std::filesystem::symlink_status(path, none))) return path;
  constexpr std::string_view checkout = "scenarios/";
  const std::string stock = stock_folder() + "/" + (path.starts_with(checkout) ? path.substr(checkout.size()) : path);
  for (const std::string& file : {stock + ".json", stock}) {
    if (std::filesystem::exists(file, none)) return file;
  }
  return path;
}

bool has_kind(const Value& document, std::string_view kind) {
  const Value* found = document.find("kind");
  return found != nullptr && found->text() != nullptr && *found->text() == kind;
}

void complain_all(const std::string& file, const std::vector<Error>& errors) {
  constexpr std::size_t most = 100;
  for (std::size_t i = 0; i < std::min(errors.size(), most); ++i)
    complain(fmt::format("{}: {}{}{}", file, errors[i].where, errors[i].where.empty() ? "" : ": ", errors[i].what));
  if (errors.size() > most) complain(fmt::format("{}: and {} mistakes more", file, grouped(errors.size() - most)));
}

std::optional<std::vector<std::string>> scenario_files(const std::vector<std::string>& paths) {
  std::vector<std::string> out;
  for (const std::string& given : paths) {
    const std::string path = located(given);
    std::error_code error;
    if (!std::filesystem::is_directory(path, error) || is_manifest_folder(path)) {
      out.push_back(path);
      continue;
    }
    std::vector<std::string> found;
    for (std::filesystem::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
      if (at->path().extension() == ".json") found.push_back(at->path().string());
    }
    if (error || found.empty()) {
      complain(fmt::format("{}: {}", path, error ? "cannot read it: " + error.message() : "found no .json file in this folder"));
      return std::nullopt;
    }
    std::sort(found.begin(), found.end());
    out.insert(out.end(), found.begin(), found.end());
  }
  return out;
}

std::optional<std::string> read_scenario_text(const std::string& path) {
  if (is_manifest_folder(located(path))) return "";
  if (std::error_code none; std::filesystem::is_directory(located(path), none)) {
    constexpr std::size_t most = 8;
    const auto files = scenario_files({path});
    std::string names;
    for (std::size_t i = 0; files && i < std::min(most, files->size()); ++i) names += (i == 0 ? "" : ", ") + (*files)[i];
    if (files && files->size() > most) names += fmt::format(" and {} more", files->size() - most);
    complain(path + (files ? ": this is a folder; name one of its scenarios: " + names : ": cannot read it: this is a folder"));
    return std::nullopt;
  }
  auto text = read_file(located(path));
  if (!text) {
    const std::string meant = located(path) == path ? nearest(path, stock_scenarios()) : "";
    complain(fmt::format("{}: cannot read it: {}{}", path, text.error().what,
                         meant.empty() ? "" : "; did you mean the stock scenario " + meant + "?"));
    return std::nullopt;
  }
  return *std::move(text);
}

std::optional<Scenario> open_scenario(const std::string& path, const std::vector<std::string>& sets, const Registry& registry) {
  const auto text = read_scenario_text(path);
  return text ? open_scenario(path, *text, sets, registry) : std::nullopt;
}

std::optional<Scenario> open_scenario(const std::string& path, std::string_view text, const std::vector<std::string>& sets,
                                      const Registry& registry) {
  const Converted document = scenario_document(path, text, sets, registry);
  complain_of_files(document.errors);
  if (!document.errors.empty()) return std::nullopt;
  Loaded loaded = load_scenario(document.scenario, registry);
  complain_all(path, loaded.errors);
  if (loaded.scenario) name_scenario(*loaded.scenario, path, sets);
  return std::move(loaded.scenario);
}

}  // namespace sim::cli
