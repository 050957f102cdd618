// What the commands for students share: the lab in the current folder, and the form of their lines.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/lab/commands.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

/// The folders with labs in and below the current one, and the progress in each.
std::vector<std::pair<std::string, Standing>> begun_labs();

/// The newest edition of the lab of that name or number, in that language. Returns nothing if there is none (reported on stderr).
std::optional<Lab> find_lab(const std::string& name, const std::string& language, const Home& home);

/// The edition with which that folder has begun, in its language. Nothing: there is none (reported on stderr).
std::optional<Lab> find_edition(const std::filesystem::path& folder, const Standing& progress, const Home& home);

/// The lab in the current folder.
struct Here {
  Home home;
  Lab lab;
  Standing progress;
  std::filesystem::path folder;
  std::string options;               ///< for the commands that are suggested
  std::unique_ptr<FolderLock> lock;  ///< held since before the progress was read

  /// False: it cannot be written (reported).
  bool save() const;
};
/// Returns nothing if there is none (reported on stderr).
std::optional<Here> lab_here(const Arguments& arguments);

/// The option that lets a suggested command find the same labs, from any folder.
std::string labs_option(const Arguments& arguments);

/// The stage of that number or name; empty: the first one that is not solved, or the last. Returns nothing if there is none
/// (reported on stderr).
std::optional<std::size_t> find_stage(const Here& here, const std::string& wanted);

std::string stage_line(std::size_t number, const FullStage& stage, const std::string& state);
/// A line with a label, as in reports.
std::string labelled(std::string_view label, std::string_view text);
/// The same for a command, which a line break would spoil.
std::string suggested(std::string_view label, std::string_view command);

}  // namespace sim::cli::lab
