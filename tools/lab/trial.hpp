// Tries a student's work, stage by stage. `check` and `grade` both use it.
#pragma once

#include <filesystem>
#include <string>

#include "tools/lab/judge.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// A student's work on a lab.
struct Work {
  const Lab& lab;
  std::filesystem::path folder;  ///< with the student's files
  std::string program;           ///< that runs the scenarios: this program, or the student's
  const Registry& registry;      ///< for hunts
};

/// The seeds of a trial: the fixed ones, and as many secret ones if there is a key.
std::vector<std::uint64_t> seeds_of(const Lab& lab, const FullStage& stage, const Trial& trial, const std::string& key);

/// Whether the stage is solved. `story` and `keep` are as in Question.
Verdict try_stage(const Work& work, const FullStage& stage, const std::string& key, bool story, const std::string& keep,
                  const Limits& limits);

/// The same for a student who waits for it: with the fixed seeds, the progress on the terminal, and Failure::excerpts in place of
/// a story. If the nodes are programs, it uses all processors.
Verdict check_stage(const Work& work, const FullStage& stage, const std::string& keep);

}  // namespace sim::cli::lab
