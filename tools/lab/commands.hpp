// simulate lab.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli::lab {

/// The arguments of `lab` and its commands.
struct Arguments {
  std::string labs;         ///< another folder of labs; empty: those of this program
  std::string name;         ///< start: the lab
  std::string folder;       ///< start: where to write it; empty: a folder with the lab's name
  std::string language;     ///< start: empty means C++
  std::string stage;        ///< check, hint, answer: its number or name; empty: the first one that is not solved
  std::uint64_t event = 0;  ///< answer
  std::uint64_t rule = 0;   ///< answer
  std::string from{};       ///< start: the folder with the work that the lab continues; empty: it is looked for
};

/// The arguments of `lab grade`.
struct GradeArguments {
  std::string labs;
  std::vector<std::string> submissions;  ///< folders
  std::string lab;                       ///< the lab; empty: each folder's progress.json tells it
  bool allow_programs = false;           ///< submissions in a language of their lab may run
  std::string key;                       ///< for the secret seeds
  std::string json;                      ///< files for the results; empty: none
  std::string junit;
  std::string gradescope;
  std::string time_limit = "60s";   ///< for each stage
  std::uint64_t memory_mib = 2048;  ///< for each program
  unsigned jobs = 0;                ///< number of submissions at the same time; 0: one per processor
  std::string key_file{};           ///< has the key; "-": standard input; empty: none
  bool scale_time_limit = false;    ///< `time_limit` is that of `check`, and grows with a key and for programs
  bool strict = false;              ///< hunts: an answer that was accepted is judged as a new one, even with `edition`
  std::uint64_t edition = 0;        ///< of the lab, for all folders; 0: that with which each began
};

/// The arguments of `lab hand-out`.
struct HandOutArguments {
  std::string labs;
  std::string folder;
  std::vector<std::string> names;  ///< of the labs; empty: all
  std::uint64_t hints = 1;         ///< each stage keeps at most this many
};

extern "C" Exit lab_list(const Arguments& arguments);
extern "C" Exit lab_start(const Arguments& arguments);
extern "C" Exit lab_check(const Arguments& arguments, const Registry& registry);
extern "C" Exit lab_hint(const Arguments& arguments);
extern "C" Exit lab_answer(const Arguments& arguments, const Registry& registry);
extern "C" Exit lab_grade(const GradeArguments& arguments, const Registry& registry);
extern "C" Exit lab_hand_out(const HandOutArguments& arguments);
/// Runs the trials of a stage, in the child process of the other commands (judge.hpp).
extern "C" Exit lab_judge(const Registry& registry);

}  // namespace sim::cli::lab
