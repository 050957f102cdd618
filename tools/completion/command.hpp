// Completion: suggestions for the word that is being typed in a shell. The program itself computes them, from the tables for
// `--help`, its protocols, and the scenario on the same line. So the shell script never becomes outdated, and programs with their
// own protocols complete those too.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace CLI {
class App;
}

namespace sim::cli {

/// The possible completions for the last of `words`, which follow the program's name. A completion that ends with '/' or '=' can
/// continue.
std::vector<std::string> completions(const CLI::App& app, std::vector<std::string> words, const Registry& registry);

/// Prints the script that makes "bash", "zsh" or "fish" ask this program.
Exit print_completion(const std::string& shell, const std::string& program);

}  // namespace sim::cli
