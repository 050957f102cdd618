// Marks: the results of `lab grade`, and their formats.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// The result of one stage.
struct Mark {
  const FullStage* stage = nullptr;
  bool solved = false;
  std::string why;  ///< it is not solved because of this: one sentence
  std::string story;
  check::Caveats caveats{};
  std::uint64_t points() const { return solved ? stage->points : 0; }
};

/// The results of one submission.
struct Marks {
  std::string name;
  std::shared_ptr<const Lab> lab;  ///< the marks point at its stages. nullptr: it was not graded, and has no score
  std::string trouble;             ///< nothing could be tried because of this; empty: there was no such trouble
  std::vector<std::string> notes;  ///< what the grader has assumed about the submission
  std::vector<Mark> stages;
  double seconds = 0;

  std::uint64_t points() const {
    std::uint64_t out = 0;
    for (const Mark& mark : stages) out += mark.points();
    return out;
  }
};

std::string table_text(const std::vector<Marks>& all);
std::string json_text(const std::vector<Marks>& all);
std::string junit_text(const std::vector<Marks>& all);
/// The format of Gradescope's results.json, for one submission.
std::string gradescope_text(const Marks& marks);

}  // namespace sim::cli::lab
