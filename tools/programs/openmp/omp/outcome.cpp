#include "tools/programs/openmp/omp/outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <fstream>

#include "tools/host/os/child.hpp"
#include "tools/programs/openmp/omp/log_reader.hpp"

namespace sim::programs::openmp {

namespace {

/// By turns, so that any ten seeds in a row try them all. Some races need more threads than a loop has pairs of iterations.
constexpr std::array<std::uint32_t, 10> kTeams{256, 4, 2, 8, 3, 16, 5, 7, 64, 12};

std::string settings_text(const Setup& setup, const Outcome& of, const std::string& log) {
  std::string out =
      fmt::format("{} {} {} {} {} {} {} {} {}", of.seed, of.team, setup.llvm ? 1 : 0, setup.access_cost.ns, setup.block_cost.ns,
                  setup.chunk_cost.ns, setup.states ? kMostStates : 0, setup.chunks ? kMostChunks : 0, setup.speeds.size());
  for (const auto& [thread, speed] : setup.speeds) out += fmt::format(" {} {}", thread, speed.billionths / 1000);
  return out + " " + log;
}

std::string mode_text(const Setup& setup) {
  return fmt::format("{} {} {}", setup.first_race ? "" : "past-races", setup.suppressions.empty() ? "" : "every-place",
                     setup.counted_clock ? "counted-clock" : "");
}

/// One race for each pair of lines and each variable. One without a name is left out if its lines also race on a variable, as
/// those do that append to a string: its characters are on the heap.
std::vector<Finding> distinct(std::vector<Finding> all) {
  using Lines = std::set<std::pair<std::string, std::string>>;
  const auto lines_of = [](const Finding& race) {
    Lines out;
    for (const Finding::Party& it : race.parties) out.emplace(it.place.path, it.place.text());
    return out;
  };
  std::set<std::pair<Lines, std::string>> seen;
  for (const Finding& it : all) {
    if (it.kind == "data-race" && !it.variable.empty()) seen.emplace(lines_of(it), "");
  }
  std::vector<Finding> out;
  for (Finding& it : all) {
    if (it.kind != "data-race" || (it.parties.size() == 2 && seen.emplace(lines_of(it), it.variable).second))
      out.push_back(std::move(it));
  }
  return out;
}

bool suppresses(const std::string& suppression, const Finding& finding) {
  const auto is_at = [&](const Finding::Party& it) {
    return it.place.line != 0 && fmt::format("/{}:{}", it.place.path, it.place.line).ends_with("/" + suppression);
  };
  return finding.kind == "data-race" &&
         (suppression == finding.variable || std::any_of(finding.parties.begin(), finding.parties.end(), is_at));
}

void add_unless_suppressed(Finding finding, const Setup& setup, Outcome& out) {
  bool hidden = false;
  for (const std::string& it : setup.suppressions) {
    if (!suppresses(it, finding)) continue;
    hidden = true;
    out.suppressions.insert(it);
    out.caveats.add_not_checked(
        {.what = fmt::format("the data race {} at {}", finding.variable.empty() ? "of two accesses" : "on " + finding.variable,
                             std::min(finding.parties[0].place.text(), finding.parties[1].place.text())),
         .why = "--suppress " + it});
  }
  if (!hidden) out.add(std::move(finding));
}

}  // namespace

void Outcome::add(Finding found) {
  if (!finding) finding = found;
  findings.push_back(std::move(found));
}

bool Outcome::has(std::string_view kind) const {
  return std::any_of(findings.begin(), findings.end(), [&](const Finding& it) { return it.kind == kind; });
}

Outcome::Thread Outcome::all() const {
  Thread sum;
  for (const Thread& it : threads)
    sum = {sum.work + it.work, sum.busy + it.busy, sum.overhead + it.overhead, sum.waited + it.waited, sum.chunks + it.chunks};
  return sum;
}

Result<Outcome> run(Binary& binary, const Setup& setup, std::uint64_t seed) {
  const cli::lab::TemporaryFolder folder;
  if (folder.path().empty()) return Error{"", "there is no room for temporary files"};
  Outcome out;
  out.seed = seed;
  out.team = setup.threads != 0 ? setup.threads : kTeams[seed % kTeams.size()];
  const std::string log_path = (folder.path() / "log").string();
  setenv("FAULTLINE_OMP", settings_text(setup, out, log_path).c_str(), 1);
  setenv("FAULTLINE_OMP_MODE", mode_text(setup).c_str(), 1);
  std::vector<std::string> command{binary.path()};
  command.insert(command.end(), setup.arguments.begin(), setup.arguments.end());
  // Limits add a second. Most of the address space is for the stacks of threads.
  const cli::lab::Limits limits{
      .seconds = static_cast<double>(setup.cpu_limit.ns - 1) / 1e9, .memory = 16'000'000'000, .file_size = 256'000'000};
  cli::lab::Ended ended = cli::lab::run_child(command, ".", setup.input, limits);
  unsetenv("FAULTLINE_OMP");
  unsetenv("FAULTLINE_OMP_MODE");
  std::ifstream log(log_path);
  std::string line;
  if (!std::getline(log, line) || line != "faultline-omp 1")
    return Error{"",
                 fmt::format("it {} before it reached this Faultline's runtime. Build it again\n{}", ended.words(), ended.errors)};
  std::vector<Finding> found = distinct(read_log(log, binary, setup, out));
  const bool stopped = !found.empty() && (found.back().kind != "data-race" || setup.first_race);
  for (Finding& it : found) add_unless_suppressed(std::move(it), setup, out);
  if (!stopped && !ended.ok())
    out.add({.kind = ended.too_long || ended.signal == SIGXFSZ ? "endless"
                     : ended.signal != 0                       ? "crash"
                                                               : "exit",
             .text = "the program " + ended.words()});
  out.output = std::move(ended.out);
  out.errors = std::move(ended.errors);
  return out;
}

}  // namespace sim::programs::openmp
