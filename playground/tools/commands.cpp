#include "playground/tools/commands.hpp"

#include "playground/host/request.hpp"
#include "sim/core/tree.hpp"
#include "tools/check/command.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/lab/commands.hpp"
#include "tools/run/command.hpp"
#include "tools/shrink/command.hpp"
#include "tools/sweep/command.hpp"
#include "tools/sweep/options.hpp"

namespace playground {

using namespace sim::cli;

Exit playground_command(const sim::Value& request, const sim::Registry& registry) {
  const auto text = [&](std::string_view key) { return sim::tree::text(request, key); };
  const std::string command = text("command");
  const std::string program = "simulate";  // for the commands that reports suggest
  const std::string path = text("path");
  const std::vector<std::string> sets = texts_of(request, "sets");
  if (command == "run") {
    const RunCall call{.program = program, .path = path, .seed = number_of(request, "seed").value_or(1), .sets = sets};
    return run_scenario({call}, registry);
  }
  if (command == "sweep")
    return sweep_seeds({.program = program, .path = path, .seeds = text("seeds"), .sets = sets, .out = text("out")}, registry);
  if (command == "shrink")
    return shrink_bundle({.program = program, .path = path, .out = text("out"), .runs = sim::ShrinkOptions{}.runs}, registry);
  if (command == "check") return check_histories({.paths = {path}, .svg = text("out")});

  const lab::Arguments arguments{.name = text("lab"),
                                 .folder = ".",
                                 .stage = text("stage"),
                                 .event = number_of(request, "event").value_or(0),
                                 .rule = number_of(request, "rule").value_or(0)};
  if (command == "lab start") return lab::lab_start(arguments);
  if (command == "lab check") return lab::lab_check(arguments, registry);
  if (command == "lab hint") return lab::lab_hint(arguments);
  if (command == "lab answer") return lab::lab_answer(arguments, registry);
  complain("the playground has no command " + command);
  return Exit::usage;
}

}  // namespace playground
