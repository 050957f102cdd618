// simulate run --verify.
#include <fmt/format.h>

#include "sim/scenario/run.hpp"
#include "sim/script/replayer.hpp"
#include "tools/explain/pair.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"
#include "tools/run/command.hpp"

namespace sim::cli {

Exit verify_run(const Scenario& scenario, std::uint64_t seed) {
  Run run(scenario, seed);
  Run again(scenario, seed);
  Lockstep pair(run, again);
  finish(pair);
  if (const auto& divergence = pair.divergence()) {
    print(fmt::format("{} event {} at {}: {}\n", red("nondeterministic"), index(divergence->event), to_text(divergence->at),
                      divergence->what));
    return Exit::nondeterministic;
  }
  // A sim::Replayed undoes a step that does not repeat, so both runs may have ended alike.
  if (const check::Told<sim::detail::ReplayFailure> told(run.world().told()); !told.empty()) {
    const sim::detail::ReplayFailure& failure = *told.begin();
    print(fmt::format("{} event {} at {}: {}\n", failure.diverged ? red("nondeterministic") : yellow("undecided"),
                      index(run.world().last().event), to_text(run.world().now()), failure.message));
    return failure.diverged ? Exit::nondeterministic : Exit::undecided;
  }
  print(fmt::format("{} two runs of {} events, seed {}, were equal event by event (digest {})\n", green("deterministic"),
                    grouped(run.world().counters().events), seed, hex(run.world().trace_digest())));
  return Exit::ok;
}

}  // namespace sim::cli
