// The options of `simulate omp`.
#include "tools/parallel/openmp/omp/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_omp(CLI::App& app, const std::string& program, Action& chosen) {
  auto options = std::make_shared<OmpOptions>();
  options->simulate = program;
  CLI::App* command = app.add_subcommand("omp", "Run an OpenMP program under a seed, and find its races and deadlocks");
  const auto text = [&](const char* name, std::string& into, const char* type, const char* help) {
    return command->add_option(name, into, help)->type_name(type)->capture_default_str();
  };
  command->add_option("PROGRAM", options->program, "A program built with `simulate cc -fopenmp` or `simulate c++ -fopenmp`")
      ->required();
  command->add_option("ARGUMENTS", options->arguments, "Its arguments. Put -- before them if one begins with -");
  command->add_option("--threads", options->threads, "The size of a team. Default: OMP_NUM_THREADS, or else the seed chooses")
      ->check(CLI::Range(1U, 1024U))
      ->type_name("N");
  CLI::Option* seed = command->add_option("--seed", options->seed, "The seed. Default: 1")
                          ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
                          ->type_name("N");
  CLI::Option* seeds = text("--seeds", options->seeds, "A..B", "Run these seeds, and group what they find")->excludes(seed);
  command->add_option("--jobs,-j", options->jobs, "How many seeds run at a time, on each rank under mpirun. Default: 1")
      ->check(CLI::Range(1U, 1024U))
      ->type_name("N")
      ->needs(seeds);
  text("--runtime", options->runtime, "NAME", "Whose rules make the chunks of a loop")->check(CLI::IsMember({"libgomp", "llvm"}));
  text("--schedule", options->schedule, "KIND[,CHUNK]", "For loops with schedule(runtime). Default: OMP_SCHEDULE");
  command
      ->add_option("--slow", options->slow,
                   "The core of this thread has this speed, for example 2=50%.\nYou can repeat this option")
      ->type_name("THREAD=SPEED")
      ->allow_extra_args(false);
  text("--access-cost", options->access_cost, "DURATION", "The time of a memory access of up to 8 bytes");
  text("--block-cost", options->block_cost, "DURATION", "The time of a basic block, which stands for work in registers");
  text("--chunk-cost", options->chunk_cost, "DURATION", "The time for getting a chunk, a section or a task");
  text("--cpu-limit", options->cpu_limit, "DURATION", "End a run after this much real CPU time");
  text("--trace", options->trace, "FILE", "Write the run for `view` and `export`, with a lane for each thread")->excludes(seeds);
  command->add_flag("--chunks", options->chunks, "List the chunks of the loops that the runtime schedules")->excludes(seeds);
  CLI::Option* suppress =
      command
          ->add_option("--suppress", options->suppress,
                       "Ignore the races on this variable, or with an access at this line.\nYou can repeat this option")
          ->type_name("VARIABLE|FILE:LINE")
          ->allow_extra_args(false);
  command->add_flag("--first-race", options->first_race, "End a run at its first race")->excludes(suppress);
  command->add_flag("--outputs-may-differ", options->outputs_may_differ,
                    "Seeds with the same number of threads may print different results");
  command->add_flag("--json", options->json, "Print the report, with the program's output, as one JSON object");
  command->footer(
      "\nExit codes:\n  0  nothing was found\n"
      "  1  a data race, a deadlock, a misused lock, a crash, an endless loop, an exit code other than 0, or outputs that differ "
      "by seed\n"
      "  2  bad input, or the program uses what is not supported, such as `target`\n"
      "  3  undecided: a library ran a parallel region without instrumentation\n\nExample:\n"
      "  simulate cc -fopenmp sum.c -o sum\n  simulate omp ./sum --threads 4\n  simulate omp ./sum --seeds 1..20");
  command->callback([&chosen, options] { chosen = [options] { return run_openmp(*options); }; });
}

}  // namespace sim::cli
