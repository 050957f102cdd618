// The judge of the labs in a browser. `simulate lab` starts it as a child, to be safe from a student's code. Hunts and experiments
// have no such code, so here it is called directly, and there are no static variables to watch.
#include <cassert>
#include <iostream>
#include <sstream>

#include "tools/host/modules/loader.hpp"
#include "tools/host/os/child.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/static_watch.hpp"

namespace sim::cli::lab {

// The limits do not apply: the judge bounds the events of a run, and the page can end the worker.
Ended run_child(const std::vector<std::string>& command, const std::string& /*folder*/, const std::string& input,
                const Limits& /*limits*/) {
  if (command.back() != "judge") return {.errors = "a browser cannot start " + command.front()};
  Registry registry;
  registry.fall_back_on(stock_shelf());
  const std::istringstream question(input);
  const std::ostringstream verdicts;
  std::streambuf* const own_input = std::cin.rdbuf(question.rdbuf());
  std::streambuf* const own_output = std::cout.rdbuf(verdicts.rdbuf());
  const Exit exit = lab_judge(registry);
  std::cin.rdbuf(own_input);
  std::cout.rdbuf(own_output);
  return {.code = static_cast<int>(exit), .out = verdicts.str()};
}

std::string Ended::words() const { return code < 0 ? "could not be started" : "stopped with exit code " + std::to_string(code); }

// Only a build is tried in a copy, so none is ever made here.
TemporaryFolder::TemporaryFolder() = default;
TemporaryFolder::~TemporaryFolder() = default;

Result<std::vector<Static>> statics_of(const Lab& lab, const std::filesystem::path& /*folder*/) {
  return Error{lab.name(), "this lab needs a compiler, which a browser does not have"};
}

StaticWatch::StaticWatch(std::vector<Static> statics) { assert(statics.empty()); }
StaticWatch::~StaticWatch() = default;
const Static* StaticWatch::changed() { return nullptr; }
const Static* StaticWatch::changed_in_event() { return nullptr; }

}  // namespace sim::cli::lab
