// Seed by seed: a question whose runs are slow, answered on all processors. Each seed gets a judge of its own.
#pragma once

#include <string>

#include "tools/lab/judge.hpp"

namespace sim::cli::lab {

/// Gives the verdict that ask() gives: of all failures the first one, by case and seed. No seed after a known failure begins.
/// `limits` hold for each seed. The progress appears on the terminal, behind `task`.
Verdict ask_seed_by_seed(const std::string& program, const std::string& folder, const Question& question, const Limits& limits,
                         const std::string& task);

}  // namespace sim::cli::lab
