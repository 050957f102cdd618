#include "tools/parallel/openmp/omp/execution.hpp"

#include <fmt/format.h>

#include <array>
#include <csignal>
#include <fstream>
#include <sstream>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/os/child.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::programs::openmp {

namespace {

/// By turns, so that any ten seeds in a row try them all. Some races need more threads than a loop has pairs of iterations.
constexpr std::array<std::uint32_t, 10> kTeams{256, 4, 2, 8, 3, 16, 5, 7, 64, 12};

std::string settings_text(const Setup& setup) {
  std::string out =
      fmt::format("{} {} {} {} {} {} {}", setup.llvm ? 1 : 0, setup.access_cost.ns, setup.block_cost.ns, setup.chunk_cost.ns,
                  setup.states ? kMostStates : 0, setup.chunks ? kMostChunks : 0, setup.speeds.size());
  for (const auto& [thread, speed] : setup.speeds) out += fmt::format(" {} {}", thread, speed.billionths / 1000);
  return out;
}

std::string mode_text(const Setup& setup) {
  return fmt::format("{} {} {}", setup.first_race ? "" : "past-races", setup.suppressions.empty() ? "" : "every-place",
                     setup.counted_clock ? "counted-clock" : "");
}

const char* failure_kind(const cli::lab::Ended& ended) {
  if (ended.too_long || ended.signal == SIGXFSZ) return "endless";
  return ended.signal != 0 ? "crash" : "exit";
}

Value record_of(cli::lab::Ended ended, const std::string& log_path) {
  std::ifstream log(log_path);
  std::string line;
  if (!std::getline(log, line) || line != "faultline-omp 1")
    return Value::Map{{"error", fmt::format("it {} before it reached this Faultline's runtime. Build it again\n{}", ended.words(),
                                            ended.errors)}};
  std::ostringstream rest;
  rest << log.rdbuf();
  Value out;
  tree::put(out, "log", rest.str());
  if (!ended.ok()) tree::put(out, "failure", Value::Map{{"kind", failure_kind(ended)}, {"text", "the program " + ended.words()}});
  tree::put(out, "output", std::move(ended.out));
  tree::put(out, "errors", std::move(ended.errors));
  return out;
}

Value execute(const Value& order, std::uint64_t number) {
  const cli::lab::TemporaryFolder folder;
  if (folder.path().empty()) return Value::Map{{"error", "there is no room for temporary files"}};
  const std::string log_path = (folder.path() / "log").string();
  const std::uint64_t seed = cli::number_at(order, "first_seed") + number;
  const std::int64_t threads = tree::integer(order, "threads");
  const std::int64_t team = threads != 0 ? threads : kTeams[seed % kTeams.size()];
  std::error_code none;
  std::vector<std::string> command = cli::texts_at(order, "arguments");
  command.insert(command.begin(), std::filesystem::absolute(tree::text(order, "program"), none).string());
  // Limits add a second. Most of the address space is for the stacks of threads.
  const cli::lab::Limits limits{
      .seconds = static_cast<double>(tree::integer(order, "cpu_limit") - 1) / 1e9,
      .memory = 16'000'000'000,
      .file_size = 256'000'000,
      .variables = {fmt::format("FAULTLINE_OMP={} {} {} {}", seed, team, tree::text(order, "settings"), log_path),
                    "FAULTLINE_OMP_MODE=" + tree::text(order, "mode"),
                    "GFORTRAN_UNBUFFERED_PRECONNECTED=y"},  // so that the runtime sees where each statement prints
      .fixed_addresses = tree::flag(order, "fixed_addresses")};
  Value out = record_of(cli::lab::run_child(command, ".", tree::text(order, "input"), limits), log_path);
  tree::put(out, "seed", cli::number_value(seed));
  tree::put(out, "team", team);
  return out;
}

}  // namespace

Value execution_order(const std::string& program, const Setup& setup, std::uint64_t first_seed) {
  return Value::Map{{"program", program},
                    {"arguments", cli::texts_value(setup.arguments)},
                    {"input", setup.input},
                    {"first_seed", cli::number_value(first_seed)},
                    {"threads", std::int64_t{setup.threads}},
                    {"cpu_limit", setup.cpu_limit.ns},
                    {"fixed_addresses", setup.fixed_addresses},
                    {"settings", settings_text(setup)},
                    {"mode", mode_text(setup)}};
}

cli::Task execution_task(const Value& order) {
  const auto control = [&order] {
    Value record = execute(order, 0);
    tree::erase(record, "log");  // it has the addresses and paths of this machine
    tree::erase(record, "errors");
    return digest_of_text(record.to_json());
  };
  return {.run = [&order](const cli::Ticket& ticket) { return execute(order, ticket.number); }, .control = control};
}

}  // namespace sim::programs::openmp
