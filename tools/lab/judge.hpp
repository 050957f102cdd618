// Judge: runs the trials of a stage. It works in a child process, because a student's code may crash, run forever or print
// anything. The parent sends a Question and gets a Verdict.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "sim/scenario/registry.hpp"
#include "tools/host/os/child.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/statics.hpp"

namespace sim::cli::lab {

/// One trial, complete: its scenario and its seeds.
struct Case {
  std::string file{};  ///< the scenario's file, for messages
  Value document;      ///< the scenario
  std::vector<std::uint64_t> seeds{};
  bool fails = false;  ///< as in Trial
  std::string about{};
};

struct Question {
  std::vector<Case> cases;
  std::vector<Goal> goals;
  std::vector<Static> statics{};  ///< none of them may change
  bool story = true;              ///< whether to look for the smallest failing run, which takes some seconds
  std::string keep{};             ///< file for it, as a bundle; empty: none
  bool excerpts = false;          ///< tell that run in Failure::excerpts, in place of Failure::story
  bool some_seeds = false;        ///< other seeds of the cases run elsewhere: a required claim that is not reached is no failure
};

/// The reason why a stage is not solved yet.
struct Failure {
  std::string file{};  ///< the scenario
  std::uint64_t seed = 0;
  std::string promise{};                ///< what should be true
  std::string happened{};               ///< what is true instead
  std::string claim{};                  ///< the claim that is violated; empty: none
  std::string node{};                   ///< where; empty: not at a single node
  std::string at{};                     ///< when; empty: at no single time
  std::string story{};                  ///< the smallest run that shows it, in about 20 lines; empty: there is none
  bool kept = false;                    ///< whether that run was kept in a file
  bool missing = false;                 ///< something that should happen has not happened
  bool crashed = false;                 ///< the program has crashed. If a run was kept, only that one repeats it
  std::vector<std::string> excerpts{};  ///< the best line of the story, its best two lines, and so on
  std::uint64_t story_lines = 0;        ///< the number of lines that they are chosen from
  SIM_DESCRIBE(Failure, file, seed, promise, happened, claim, node, at, story, kept, missing, crashed, excerpts, story_lines)
};

struct Verdict {
  bool solved = false;
  std::uint64_t runs = 0;
  Failure failure;           ///< if it is not solved
  std::uint64_t states = 0;  ///< that searches have seen
  check::Caveats caveats{};  ///< what these could not follow, such as a clock
  std::vector<std::string>
      unreached{};       ///< with Question::some_seeds: the required claims that are not reached, as "NAME\nPROMISE"
  bool aborted = false;  ///< the judge or a node's process has ended early or has not started, as on a machine in trouble
};

/// A stage is not solved.
Verdict wrong(const std::string& file, std::string promise, std::string happened);
/// No seed of a case has reached the required claim with that promise.
Failure never_reached(const Case& it, std::string promise);
/// Nodes have state outside of their structs, in this variable.
Failure shared_state(const Static& variable);

/// Asks `program`, which is this program or one that a student has written. `folder` is its working directory. The same program
/// and question always give the same verdict, if the limits are not reached.
Verdict ask(const std::string& program, const std::string& folder, const Question& question, const Limits& limits);

}  // namespace sim::cli::lab
