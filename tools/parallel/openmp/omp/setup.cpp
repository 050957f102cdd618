#include "tools/parallel/openmp/omp/setup.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <set>
#include <sstream>

#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"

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
  std::istringstream sizes(std::string(threads) + ",");
  for (std::string size; std::getline(sizes >> std::ws, size, ',');) {
    const std::uint32_t number = number_in(size.substr(0, size.find_last_not_of(' ') + 1), 1024).value_or(0);
    if (number == 0)
      return refuse("OMP_NUM_THREADS", threads, "a number from 1 to 1024, or one for each level of nesting, such as 2,3");
    if (into.threads == 0) into.threads = number;
  }
  return true;
}

}  // namespace

std::optional<omp::Setup> omp_setup(const OmpOptions& options, const omp::Binary& binary) {
  omp::Setup out;
  out.arguments = options.arguments;
  out.threads = options.threads;
  out.llvm = options.runtime == "llvm";
  out.states = !options.trace.empty();
  out.chunks = options.chunks;
  out.first_race = options.first_race;
  out.suppressions = options.suppress;
  if (std::find(options.suppress.begin(), options.suppress.end(), "") != options.suppress.end()) {
    refuse("--suppress", "", "the name of a variable, or a line such as sum.c:7");
    return std::nullopt;
  }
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

}  // namespace sim::cli
