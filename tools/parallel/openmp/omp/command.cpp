// simulate omp: runs an OpenMP program for one seed or for many.
#include "tools/parallel/openmp/omp/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "sim/core/digest.hpp"
#include "sim/core/numerals.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/words.hpp"
#include "tools/parallel/openmp/omp/execution.hpp"
#include "tools/parallel/openmp/omp/outputs.hpp"
#include "tools/parallel/openmp/omp/race_rules.hpp"
#include "tools/parallel/openmp/omp/report.hpp"
#include "tools/parallel/openmp/omp/setup.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/in_order.hpp"
#include "tools/sweep/roles.hpp"

namespace sim::cli {

namespace {

namespace omp = programs::openmp;

constexpr std::size_t kMostShown = 20;  // findings, and names in one line

std::string command_of(const OmpOptions& options, const omp::Outcome& run) {
  const OmpOptions usual;
  std::string out = fmt::format("{} omp {} --threads {} --seed {}", shell_quoted(options.simulate), shell_path(options.program),
                                run.team, run.seed);
  const auto add = [&](const char* name, const std::string OmpOptions::*member) {
    if (options.*member != usual.*member) out += fmt::format(" {} {}", name, shell_quoted(options.*member));
  };
  add("--runtime", &OmpOptions::runtime);
  add("--schedule", &OmpOptions::schedule);
  add("--access-cost", &OmpOptions::access_cost);
  add("--block-cost", &OmpOptions::block_cost);
  add("--chunk-cost", &OmpOptions::chunk_cost);
  add("--cpu-limit", &OmpOptions::cpu_limit);
  for (const std::string& slow : options.slow) out += " --slow " + shell_quoted(slow);
  for (const std::string& it : options.suppress) out += " --suppress " + shell_quoted(it);
  if (options.first_race) out += " --first-race";
  if (!options.arguments.empty()) out += " --";
  for (const std::string& argument : options.arguments) out += " " + shell_quoted(argument);
  return out;
}

/// Empty: the program cannot run here (reported on stderr).
std::optional<omp::Outcome> if_supported(const OmpOptions& options, Result<omp::Outcome> run) {
  if (run && !(run->finding && run->finding->kind == "unsupported")) return *std::move(run);
  complain(fmt::format("{}: {}", options.program, run ? run->finding->text : run.error().what));
  return std::nullopt;
}

void print_output(const omp::Outcome& run) {
  constexpr std::size_t kEnough = 2000;  // of a program that prints in an endless loop
  const auto shown = [&](std::string_view text) {
    if (run.has("endless") && text.size() > kEnough)
      return fmt::format("{}\n(and {} more bytes)\n", text.substr(0, kEnough), grouped(text.size() - kEnough));
    return fmt::format("{}{}", text, text.empty() || text.ends_with('\n') ? "" : "\n");
  };
  print(shown(run.output));
  fmt::print(stderr, "{}", visible(shown(run.errors)));
}

void note_unused_cores(const omp::Setup& setup, std::size_t threads) {
  if (!setup.speeds.empty() && setup.speeds.rbegin()->first >= threads)
    complain(fmt::format("--slow: there was no thread {}; they count from 0", setup.speeds.rbegin()->first));
}

template <class Names>
std::string some_of(const Names& names) {
  std::string out;
  std::size_t count = 0;
  for (const std::string& name : names) {
    if (++count <= kMostShown) out += (out.empty() ? "" : ", ") + name;
  }
  return count > kMostShown ? fmt::format("{} and {} more", out, count - kMostShown) : out;
}

/// What the runs of one command have left out.
class Unchecked {
 public:
  void add(const omp::Outcome& run) {
    omp::add_seed_caveats(others_, run.caveats);
    calls_.insert(run.unchecked_calls.begin(), run.unchecked_calls.end());
  }

  check::Caveats caveats(const omp::Binary& binary) const {
    const std::string files = some_of(binary.uninstrumented());
    check::Caveats out;
    out.add_not_checked({.what = files.empty() ? "code that `simulate cc` has not compiled"
                                               : "code that `simulate cc -fopenmp` has not compiled, such as " + files,
                         .why = "its accesses to memory are not seen"});
    out.add_not_checked({.what = "structs that a call takes or returns by value", .why = "gcc hides them"});
    if (!calls_.empty()) out.add_not_checked({.what = "calls of libraries from parallel regions", .why = some_of(calls_)});
    out.add(others_);
    return out;
  }

  void note_unused_suppressions(const OmpOptions& options) const { omp::note_unused_suppressions(options.suppress, others_); }

 private:
  check::Caveats others_;
  std::set<std::string> calls_;
};

std::string omp_json(const OmpOptions& options, const check::Caveats& caveats, Value::List runs) {
  return json_report(caveats.added_to({{"program", options.program}, {"runs", std::move(runs)}})) + "\n";
}

/// The end of a report without findings.
std::string passed_text(const check::Caveats& caveats, const char* runs) {
  const check::Caveat* open = caveats.undecided();
  return caveats_text(caveats) +
         fmt::format("result     {}\n", open != nullptr ? "undecided: not checked were " + open->what
                                                        : green(fmt::format("no data race and no deadlock in {}", runs)));
}

std::string more_findings_text(std::size_t count) {
  return count > kMostShown ? fmt::format("           and {} more, which --json has\n", count - kMostShown) : "";
}

Exit run_one(const OmpOptions& options, omp::Binary& binary, const omp::Setup& setup) {
  const auto run = [&] {
    const Waiting waiting("running " + options.program);
    return if_supported(options, omp::run(binary, setup, options.seed));
  }();
  if (!run) return Exit::usage;
  note_unused_cores(setup, run->threads.size());
  Unchecked unchecked;
  unchecked.add(*run);
  unchecked.note_unused_suppressions(options);
  const check::Caveats caveats = unchecked.caveats(binary);
  Exit exit = exit_with(caveats, run->finding ? Exit::violated : Exit::ok);
  if (!options.trace.empty()) {
    if (run->states_cut) complain(fmt::format("{}: it has only the first {} events", options.trace, grouped(omp::kMostStates)));
    const std::string trace = omp::trace_text(*run, binary, std::filesystem::path(options.program).filename().string());
    if (!write_output(options.trace, trace)) exit = Exit::usage;
  }
  if (options.json) {
    print(omp_json(options, caveats, {omp::run_json(*run, binary)}));
    return exit;
  }
  print_output(*run);
  const std::size_t threads = run->threads.empty() ? run->team : run->threads.size();
  std::string text = fmt::format("program    {}, seed {}, {}", options.program, run->seed, plural(threads, "thread"));
  text += threads == run->team ? "\n" : fmt::format(" (it was offered {})\n", run->team);
  if (options.chunks) text += omp::chunks_text(*run, binary);
  if (run->finding) {
    for (std::size_t i = 0; i < std::min(run->findings.size(), kMostShown); ++i) text += omp::finding_text(run->findings[i]);
    text += more_findings_text(run->findings.size()) + fmt::format("reproduce  {}\n", command_of(options, *run));
  } else {
    text += omp::figures_text(*run) + passed_text(caveats, "this run");
  }
  if (!options.trace.empty())
    text += fmt::format("see it     {} view {}\n", shell_quoted(options.simulate), shell_path(options.trace));
  print(text);
  return exit;
}

/// The runs of a sweep, by what they found.
class Tally {
 public:
  void add(const OmpOptions& options, const omp::Outcome& run) {
    ++runs_;
    threads_ = std::max(threads_, run.threads.size());
    if (!run.finding) {
      outputs_.insert(digest_of_text(run.output));
      speed_ups_[run.threads.size()].insert(omp::speed_up(run));
      if (!first_) first_ = run;
      return;
    }
    ++failed_;
    for (const omp::Finding& finding : run.findings) {
      const std::string cause = omp::cause_of(finding);
      auto same = std::find_if(causes_.begin(), causes_.end(), [&](const Cause& it) { return it.cause == cause; });
      if (same == causes_.end())
        same = causes_.insert(same, {cause, omp::finding_text(finding), command_of(options, run), run.seed});
      ++same->seeds;
    }
  }

  void print_all(const OmpOptions& options, const check::Caveats& caveats) const {
    if (first_) print_output(*first_);
    std::string text = fmt::format("program    {}, {}\n", options.program, plural(runs_, "seed"));
    if (outputs_.size() > 1)
      text += fmt::format("output     {} different ones; above is that of seed {}\n", outputs_.size(), first_->seed);
    std::string_view label = "speed-up";
    for (const auto& [team, all] : speed_ups_) {
      const std::string least = fmt::format("{:.2f}", *all.begin());
      const std::string most = fmt::format("{:.2f}", *all.rbegin());
      text += fmt::format("{:<11}{}{} on {}\n", std::exchange(label, ""), least, least == most ? "" : " to " + most,
                          plural(team, "thread"));
    }
    for (std::size_t i = 0; i < std::min(causes_.size(), kMostShown); ++i) {
      const Cause& it = causes_[i];
      text += fmt::format("{}found in   {} of {} seeds, first in seed {}\nreproduce  {}\n", it.text, it.seeds, runs_, it.first,
                          it.command);
    }
    text += more_findings_text(causes_.size());
    print(text + (failed_ == 0 ? passed_text(caveats, "these runs")
                               : fmt::format("result     {}\n", red(fmt::format("{} of {} seeds fail", failed_, runs_)))));
  }

  bool failed() const { return failed_ > 0; }
  std::size_t threads() const { return threads_; }

 private:
  struct Cause {
    std::string cause;
    std::string text;
    std::string command;
    std::uint64_t first = 0;
    std::uint64_t seeds = 0;
  };
  std::uint64_t runs_ = 0;
  std::uint64_t failed_ = 0;
  std::size_t threads_ = 0;
  std::vector<Cause> causes_;
  std::optional<omp::Outcome> first_;  // without a finding
  std::set<std::uint64_t> outputs_;
  std::map<std::size_t, std::set<double>> speed_ups_;
};

Exit run_many(const OmpOptions& options, omp::Binary& binary, const omp::Setup& setup, const explore::SeedRange& seeds,
              Ranks& ranks) {
  Tally tally;
  Unchecked unchecked;
  omp::Outputs outputs(binary, setup);
  Value::List runs;
  bool supported = true;
  std::optional<Progress> progress(std::in_place);
  const auto read = [&](std::uint64_t number, const Value& record) {
    auto run = if_supported(options, omp::outcome_of_record(binary, setup, record));
    supported = run.has_value();
    if (!supported) return false;
    if (!options.outputs_may_differ) outputs.judge(*run);
    unchecked.add(*run);
    tally.add(options, *run);
    if (options.json) runs.push_back(omp::run_json(*run, binary));
    progress->show(static_cast<double>(number + 1), static_cast<double>(seeds.size()), number + 1, "seeds");
    return !run->has("endless");  // each further seed might take as long
  };
  const bool one_at_a_time = options.jobs == 0 && binary.opens_files();
  if (one_at_a_time) warn_of_idle_workers(ranks);
  const Value order = omp::execution_order(options.program, setup, seeds.first);
  const Job job{.task = omp::execution_task(order), .describe = [&] { return Value(order); }};
  run_in_order(job, seeds.size(), std::max(options.jobs, 1U), one_at_a_time ? nullptr : &ranks, read);
  progress.reset();
  if (!supported) return Exit::usage;
  note_unused_cores(setup, tally.threads());
  unchecked.note_unused_suppressions(options);
  const check::Caveats caveats = unchecked.caveats(binary);
  if (options.json) {
    print(omp_json(options, caveats, std::move(runs)));
  } else {
    tally.print_all(options, caveats);
  }
  return exit_with(caveats, tally.failed() ? Exit::violated : Exit::ok);
}

Exit lead_openmp(const OmpOptions& options, Ranks& ranks) {
  const auto seeds = options.seeds.empty() ? explore::SeedRange{} : seeds_in("--seeds", options.seeds);
  if (!seeds || !all_writable({options.trace})) return Exit::usage;
  if (options.trace == "-") {
    complain("--trace: standard output has the report; name a file");
    return Exit::usage;
  }
  auto opened = omp::Binary::open(options.program);
  if (!opened) {
    complain(fmt::format("{}: {}", options.program, opened.error().what));
    return Exit::usage;
  }
  omp::Binary binary = *std::move(opened);
  allow_program(options.program);
  const auto setup = omp_setup(options, binary);
  if (!setup) return Exit::usage;
  return options.seeds.empty() ? run_one(options, binary, *setup) : run_many(options, binary, *setup, *seeds, ranks);
}

}  // namespace

Exit run_openmp(const OmpOptions& options) {
  return play_role({.lead = [&](Ranks& ranks) { return lead_openmp(options, ranks); },
                    .make_task = omp::execution_task,
                    .threads = std::max(options.jobs, 1U),
                    .sweeps = !options.seeds.empty(),
                    .alone_in_scripts = true});
}

}  // namespace sim::cli
