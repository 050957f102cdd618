// simulate omp: runs an OpenMP program for one seed or for many.
#include "tools/programs/openmp/omp/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "sim/core/digest.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/openmp/omp/report.hpp"
#include "tools/sweep/bounds.hpp"

namespace sim::cli {

namespace {

namespace omp = programs::openmp;

bool refuse(std::string_view option, std::string_view found, std::string_view expected) {
  complain(fmt::format("{}: found \"{}\", expected {}", option, found, expected));
  return false;
}

bool read_duration(const char* option, const std::string& text, Duration least, Duration most, Duration& into) {
  const auto read = parse_duration(text);
  if (!read || *read < least || *read > most)
    return refuse(option, text, fmt::format("a time from {} to {}", to_text(least), to_text(most)));
  into = *read;
  return true;
}

/// Empty unless all of the text is a number up to `most`.
std::optional<std::uint32_t> number_in(std::string_view text, std::uint32_t most) {
  std::uint32_t out = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), out);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() && out <= most ? std::optional(out) : std::nullopt;
}

bool read_speed(const std::string& text, omp::Setup& into) {
  const std::size_t sign = std::min(text.find('='), text.size());
  const auto thread = number_in(std::string_view(text).substr(0, sign), 1023);
  const auto speed = parse_ratio(text.substr(std::min(sign + 1, text.size())));
  if (!thread || !speed || *speed < Ratio::per_million(1000) || *speed > Ratio::percent(1000))
    return refuse("--slow", text, "a thread and a speed from 0.1% to 1000%, for example 2=50%");
  into.speeds[*thread] = *speed;
  return true;
}

/// The runtime reads the variables that it knows.
bool read_environment(const OmpOptions& options, omp::Setup& into) {
  if (!options.schedule.empty()) setenv("OMP_SCHEDULE", options.schedule.c_str(), 1);
  const std::set<std::string_view> known{"OMP_NUM_THREADS", "OMP_SCHEDULE", "OMP_NESTED", "OMP_MAX_ACTIVE_LEVELS", "OMP_STACKSIZE"};
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view name = std::string_view(*variable).substr(0, std::string_view(*variable).find('='));
    if ((name.starts_with("OMP_") || name.starts_with("GOMP_")) && !known.contains(name))
      complain(fmt::format("{} has no effect here", name));
  }
  const char* threads = std::getenv("OMP_NUM_THREADS");
  if (into.threads != 0 || threads == nullptr) return true;
  into.threads = number_in(threads, 1024).value_or(0);
  return into.threads != 0 || refuse("OMP_NUM_THREADS", threads, "one number from 1 to 1024");
}

std::optional<omp::Setup> setup_of(const OmpOptions& options, const omp::Binary& binary) {
  omp::Setup out;
  out.arguments = options.arguments;
  out.threads = options.threads;
  out.llvm = options.runtime == "llvm";
  out.states = !options.trace.empty();
  out.chunks = options.chunks;
  const bool good =
      read_duration("--access-cost", options.access_cost, 1_ns, 1_us, out.access_cost) &&
      read_duration("--block-cost", options.block_cost, {}, 1_us, out.block_cost) &&
      read_duration("--chunk-cost", options.chunk_cost, {}, 1_s, out.chunk_cost) &&
      read_duration("--cpu-limit", options.cpu_limit, 1_s, 86'400_s, out.cpu_limit) &&
      std::all_of(options.slow.begin(), options.slow.end(), [&](const std::string& it) { return read_speed(it, out); }) &&
      read_environment(options, out);
  if (!good) return std::nullopt;
  if (!binary.reads_input()) return out;
  if (isatty(STDIN_FILENO) != 0) complain("the program may read its input: type all of it, and then Ctrl-D");
  auto input = read_file("-");  // every seed gets the same
  if (!input) {
    complain("cannot read standard input: " + input.error().what);
    return std::nullopt;
  }
  out.input = *std::move(input);
  return out;
}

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
  if (!options.arguments.empty()) out += " --";
  for (const std::string& argument : options.arguments) out += " " + shell_quoted(argument);
  return out;
}

/// Empty: the program cannot run here (reported on stderr).
std::optional<omp::Outcome> run_seed(const OmpOptions& options, omp::Binary& binary, const omp::Setup& setup, std::uint64_t seed) {
  auto run = omp::run(binary, setup, seed);
  if (run && !(run->finding && run->finding->kind == "unsupported")) return *std::move(run);
  complain(fmt::format("{}: {}", options.program, run ? run->finding->text : run.error().what));
  return std::nullopt;
}

void print_output(const omp::Outcome& run) {
  constexpr std::size_t kEnough = 2000;  // of a program that prints in an endless loop
  const auto shown = [&](std::string_view text) {
    if (run.finding && run.finding->kind == "endless" && text.size() > kEnough)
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

/// The runtime sees only the accesses that the compiler has instrumented.
check::Caveats omp_caveats() {
  return {.not_checked = {{.what = "code that `simulate cc` has not compiled", .why = "its accesses to memory are not seen"}}};
}

std::string omp_json(const OmpOptions& options, Value::List runs) {
  return json_report(omp_caveats().added_to({{"program", options.program}, {"runs", std::move(runs)}})) + "\n";
}

Exit run_one(const OmpOptions& options, omp::Binary& binary, const omp::Setup& setup) {
  const auto run = [&] {
    const Waiting waiting("running " + options.program);
    return run_seed(options, binary, setup, options.seed);
  }();
  if (!run) return Exit::usage;
  note_unused_cores(setup, run->threads.size());
  Exit exit = run->finding ? Exit::violated : Exit::ok;
  if (!options.trace.empty()) {
    if (run->states_cut) complain(fmt::format("{}: it has only the first {} events", options.trace, grouped(omp::kMostStates)));
    const std::string why =
        write_file(options.trace, omp::trace_text(*run, binary, std::filesystem::path(options.program).filename().string()));
    if (!why.empty()) complain(fmt::format("{}: cannot write it: {}", options.trace, why));
    if (!why.empty()) exit = Exit::usage;
  }
  if (options.json) {
    print(omp_json(options, {omp::run_json(*run, binary)}));
    return exit;
  }
  print_output(*run);
  const std::size_t threads = run->threads.empty() ? run->team : run->threads.size();
  std::string text =
      fmt::format("program    {}, seed {}, {} thread{}", options.program, run->seed, threads, threads == 1 ? "" : "s");
  text += threads == run->team ? "\n" : fmt::format(" (it was offered {})\n", run->team);
  if (options.chunks) text += omp::chunks_text(*run, binary);
  if (run->finding) {
    text += omp::finding_text(*run->finding) + fmt::format("reproduce  {}\n", command_of(options, *run));
  } else {
    text += omp::figures_text(*run) + caveats_text(omp_caveats());
    text += fmt::format("result     {}\n", green("no data race and no deadlock in this run"));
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
    const std::string cause = omp::cause_of(*run.finding);
    auto same = std::find_if(causes_.begin(), causes_.end(), [&](const Cause& it) { return it.cause == cause; });
    if (same == causes_.end())
      same = causes_.insert(same, {cause, omp::finding_text(*run.finding), command_of(options, run), run.seed});
    ++same->seeds;
  }

  void print_all(const OmpOptions& options) const {
    constexpr std::size_t kMostCauses = 5;
    if (first_) print_output(*first_);
    std::string text = fmt::format("program    {}, {} seed{}\n", options.program, grouped(runs_), runs_ == 1 ? "" : "s");
    if (outputs_.size() > 1)
      text += fmt::format("output     {} different ones; above is that of seed {}\n", outputs_.size(), first_->seed);
    std::string_view label = "speed-up";
    for (const auto& [team, all] : speed_ups_) {
      const std::string least = fmt::format("{:.2f}", *all.begin());
      const std::string most = fmt::format("{:.2f}", *all.rbegin());
      text += fmt::format("{:<11}{}{} on {} thread{}\n", std::exchange(label, ""), least, least == most ? "" : " to " + most, team,
                          team == 1 ? "" : "s");
    }
    for (std::size_t i = 0; i < std::min(causes_.size(), kMostCauses); ++i) {
      const Cause& it = causes_[i];
      text += fmt::format("{}found in   {} of {} seeds, first in seed {}\nreproduce  {}\n", it.text, it.seeds, runs_, it.first,
                          it.command);
    }
    if (causes_.size() > kMostCauses)
      text += fmt::format("           and {} more causes, which --json has\n", causes_.size() - kMostCauses);
    if (failed_ == 0) text += caveats_text(omp_caveats());
    print(text + fmt::format("result     {}\n", failed_ == 0 ? green("no data race and no deadlock in these runs")
                                                             : red(fmt::format("{} of {} seeds fail", failed_, runs_))));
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

Exit run_many(const OmpOptions& options, omp::Binary& binary, const omp::Setup& setup, const explore::SeedRange& seeds) {
  Tally tally;
  Value::List runs;
  {
    Progress progress;
    for (std::uint64_t done = 0; done < seeds.size(); ++done) {
      progress.show(static_cast<double>(done), static_cast<double>(seeds.size()), done, "seeds");
      const auto run = run_seed(options, binary, setup, seeds.first + done);
      if (!run) return Exit::usage;
      tally.add(options, *run);
      if (options.json) runs.push_back(omp::run_json(*run, binary));
      if (run->finding && run->finding->kind == "endless") break;  // each further seed might take as long
    }
  }
  note_unused_cores(setup, tally.threads());
  if (options.json) {
    print(omp_json(options, std::move(runs)));
  } else {
    tally.print_all(options);
  }
  return tally.failed() ? Exit::violated : Exit::ok;
}

}  // namespace

Exit run_openmp(const OmpOptions& options) {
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
  const auto setup = setup_of(options, binary);
  if (!setup) return Exit::usage;
  return options.seeds.empty() ? run_one(options, binary, *setup) : run_many(options, binary, *setup, *seeds);
}

}  // namespace sim::cli
