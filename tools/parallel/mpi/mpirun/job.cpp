#include "tools/parallel/mpi/mpirun/job.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "sim/core/base64.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/parallel/mpi/binary.hpp"

namespace sim::cli::mpi {

namespace {

using Sets = std::vector<std::string>;

// A send occupies its sender as long as the message travels, as in the model of Hockney that the formulas use.
constexpr std::string_view kJob = R"({"name": "mpirun", "systems": [{"name": "mpi", "protocol": "mpi", "nodes": 1,
  "config": {"send_time": "10us", "send_bandwidth": 1000000000}}],
  "network": {"latency": "10us", "bandwidth": 1000000000}, "duration": "3650d", "quiet": "0s"})";

std::string setting(std::string_view name, const Value& value) {
  return fmt::format("systems.0.config.{}={}", name, value.to_json());
}

Value list_of(const std::vector<std::string>& texts) { return Value::List(texts.begin(), texts.end()); }

/// "1GB/s", "100Mbit/s" or "1000000", as bytes per second.
std::optional<std::int64_t> rate_in(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
  if (unit.ends_with("/s")) unit.remove_suffix(2);
  if (const std::size_t prefix = unit.empty() ? std::string_view::npos : std::string_view("kMGT").find(unit[0]); prefix < 4) {
    number *= std::array{1e3, 1e6, 1e9, 1e12}[prefix];
    unit.remove_prefix(1);
  }
  if (unit == "bit") number /= 8;
  const bool known = error == std::errc() && (unit.empty() || unit == "B" || unit == "bit");
  return known && (number == 0 || (number >= 1 && number <= 1e18)) ? std::optional(static_cast<std::int64_t>(number + 0.5))
                                                                   : std::nullopt;
}

bool add_network(const MpirunOptions& options, Sets& sets) {
  if (!options.latency.empty()) {
    const auto latency = parse_duration(options.latency);
    if (!latency || *latency > 3600_s) {
      complain(fmt::format(R"(--latency: found "{}", expected a time up to an hour, as "10us")", options.latency));
      return false;
    }
    sets.insert(sets.end(), {"network.latency=" + to_text(*latency), setting("send_time", to_text(*latency)),
                             setting("wildcard_delay", to_text(*latency * 20))});
  }
  if (options.bandwidth.empty()) return true;
  const auto rate = rate_in(options.bandwidth);
  if (!rate)
    complain(fmt::format(R"(--bandwidth: found "{}", expected a rate as "1GB/s" or "100Mbit/s", or 0)", options.bandwidth));
  if (rate) sets.insert(sets.end(), {fmt::format("network.bandwidth={}", *rate), setting("send_bandwidth", *rate)});
  return rate.has_value();
}

bool add_algorithms(const MpirunOptions& options, Sets& sets) {
  const std::vector<std::string> known{"allgather", "allreduce", "alltoall", "bcast", "reduce"};
  for (const std::string& choice : options.algorithms) {
    const std::string collective = choice.substr(0, choice.find('='));
    if (collective == choice || std::find(known.begin(), known.end(), collective) == known.end()) {
      complain(fmt::format(R"(--algorithm: found "{}", expected COLLECTIVE=NAME, as allreduce=ring, for one of: {})", choice,
                           fmt::join(known, ", ")));
      return false;
    }
    sets.push_back(setting(collective, choice.substr(collective.size() + 1)));
  }
  return true;
}

bool add_checks(const MpirunOptions& options, const check::SystemInfo& protocol, Sets& sets) {
  const std::vector<std::string> optional{"buffers-untouched", "messages-received", kOutputClaim,
                                          "race-free",         "requests-complete", "types-match"};
  for (const std::string& name : options.ignored) {
    if (std::find(optional.begin(), optional.end(), name) != optional.end()) continue;
    complain(fmt::format(R"(--ignore: found "{}", {})", name, expected_one_of(name, optional)));
    return false;
  }
  std::vector<std::string> checks;
  bool ignores = false;
  for (const check::ClaimInfo& claim : protocol.claims) {
    const bool ignored = std::find(options.ignored.begin(), options.ignored.end(), claim.name) != options.ignored.end();
    // A job without a scenario has no quiet time, and the launcher itself sees whether the ranks finish.
    const bool judged = claim.kind != check::ClaimKind::eventually || !options.scenario.empty();
    if (!ignored && judged) checks.push_back("mpi." + claim.name);
    ignores = ignores || ignored;
  }
  if (ignores) sets.push_back("checks=" + list_of(checks).to_json());
  return true;
}

bool is_utf8(const std::string& bytes) { return exports::valid(bytes) == bytes; }

/// Sets `name` or its twin in base64. The other one is emptied if the user's scenario may have it.
void add_plain_or_base64(const MpirunOptions& options, const std::string& name, bool plain, const Value& value, Sets& sets) {
  const std::string twin = name + "_base64";
  sets.push_back(setting(plain ? name : twin, value));
  if (!options.scenario.empty()) sets.push_back(setting(plain ? twin : name, value.list() != nullptr ? list_of({}) : Value("")));
}

void add_arguments(const MpirunOptions& options, Sets& sets) {
  std::vector<std::string> words = options.arguments;
  if (words.empty()) return;
  const bool plain = std::all_of(words.begin(), words.end(), is_utf8);
  if (!plain) std::transform(words.begin(), words.end(), words.begin(), to_base64);
  add_plain_or_base64(options, "arguments", plain, list_of(words), sets);
}

/// A program can also read its input in ways that its symbols do not show, such as read(0, ...).
void remark_on_unread_input() {
  note_input("-");
  int waiting = 0;
  if (isatty(STDIN_FILENO) != 0 || ioctl(STDIN_FILENO, FIONREAD, &waiting) != 0 || waiting == 0) return;
  complain("the program names no stdin, scanf, getchar or std::cin, so it gets no input; --stdin - passes the standard input on");
}

// The input is read beforehand, because every seed and every repetition needs all of it.
bool add_input(const MpirunOptions& options, Sets& sets) {
  const std::string path = options.input.empty() ? "-" : options.input;
  if (path == "-" && isatty(STDIN_FILENO) != 0)
    complain("type all the input of rank 0 now, and end it with Ctrl-D; its prompts come afterwards");
  const auto bytes = read_bytes(path);
  if (!bytes) return complain(fmt::format("{}: cannot read it: {}", path, bytes.error().what)), false;
  if (bytes->empty()) return true;
  // In JSON, most control characters take six bytes, and any other character of a text at most two.
  const bool plain = is_utf8(*bytes) && Value(*bytes).to_json().size() <= 2 * bytes->size() + 2;
  add_plain_or_base64(options, "input", plain, plain ? *bytes : to_base64(*bytes), sets);
  return true;
}

/// Allows it, if it can run as a rank.
std::optional<Binary> usable(const std::string& program) {
  const Binary binary = examine(program);
  if (!binary.refusal.empty()) return complain(fmt::format("{}: {}", program, binary.refusal)), std::nullopt;
  if (!is_utf8(program))
    return complain(program + ": a scenario can name only a path in UTF-8; rename the program, or link to it"), std::nullopt;
  allow_program(program);
  return binary;
}

bool usable_surroundings(std::vector<std::string> words, const std::vector<std::string>& environment,
                         const std::string& directory) {
  words.insert(words.end(), environment.begin(), environment.end());
  words.push_back(directory);
  if (!std::all_of(words.begin(), words.end(), is_utf8))
    return complain("variables, folders, and the arguments after a colon must be text in UTF-8"), false;
  std::error_code missing;
  if (!directory.empty() && !std::filesystem::is_directory(directory, missing))
    return complain(directory + ": this is no folder"), false;
  return true;
}

std::uint32_t first_ranks(const MpirunOptions& options) {
  return options.ranks > 0 ? options.ranks : options.parts.empty() ? 4 : 1;
}

bool add_parts(const MpirunOptions& options, Sets& sets) {
  if (!usable_surroundings({}, options.environment, options.directory)) return false;
  if (!options.environment.empty()) sets.push_back(setting("environment", list_of(options.environment)));
  if (!options.directory.empty()) sets.push_back(setting("directory", options.directory));
  std::vector<std::string> parts;
  std::int64_t first_rank = first_ranks(options);
  for (const MpirunPart& part : options.parts) {
    if (!usable(part.program) || !usable_surroundings(part.arguments, part.environment, part.directory)) return false;
    parts.insert(parts.end(), {fmt::format("first_rank={}", first_rank), "program=" + part.program});
    for (const std::string& argument : part.arguments) parts.push_back("argument=" + argument);
    for (const std::string& variable : part.environment) parts.push_back("variable=" + variable);
    if (!part.directory.empty()) parts.push_back("directory=" + part.directory);
    first_rank += part.ranks;
  }
  if (!parts.empty()) sets.push_back(setting("parts", list_of(parts)));
  return true;
}

bool add_program(const MpirunOptions& options, Sets& sets) {
  const std::optional<Binary> binary = usable(options.program);
  if (!binary || !add_parts(options, sets)) return false;
  if (options.compute_time) sets.push_back(setting("compute_time", true));
  if (!options.suppress.empty()) sets.push_back(setting("suppress", list_of(options.suppress)));
  sets.push_back(setting("program", options.program));
  add_arguments(options, sets);
  if (!options.input.empty()) return add_input(options, sets);
  if (options.scenario == "-") return true;
  if (binary->reads_input) return add_input(options, sets);
  remark_on_unread_input();
  return true;
}

}  // namespace

std::optional<Scenario> scenario_of(const MpirunOptions& options, const Registry& registry) {
  const check::SystemInfo* protocol = registry.find("mpi");
  if (protocol == nullptr) return complain("this program does not have the protocol mpi"), std::nullopt;
  const bool own = !options.scenario.empty();
  Sets sets;
  if (options.ranks > 0 || !options.parts.empty() || !own) {
    std::vector<std::string> names(first_ranks(options));
    for (const MpirunPart& part : options.parts) names.resize(names.size() + part.ranks);
    for (std::size_t rank = 0; rank < names.size(); ++rank) names[rank] = fmt::format("r{}", rank);
    sets.push_back("systems.0.nodes=" + list_of(names).to_json());
  }
  if (!own && options.sets.empty()) sets.push_back(setting("resend_after", "0s"));
  if (!add_network(options, sets) || !add_algorithms(options, sets) || !add_checks(options, *protocol, sets) ||
      !add_program(options, sets))
    return std::nullopt;
  for (const auto& [name, value] : options.settings) sets.push_back(fmt::format("systems.0.config.{}={}", name, value));
  sets.insert(sets.end(), options.sets.begin(), options.sets.end());
  auto scenario = own ? open_scenario(options.scenario, sets, registry) : open_scenario("mpirun", kJob, sets, registry);
  if (scenario && scenario->systems.front().protocol != protocol)
    return complain("the first system must have the protocol mpi"), std::nullopt;
  return scenario;
}

std::optional<Scenario> with_counted_clock(const Scenario& scenario, const Registry& registry) {
  return open_scenario("mpirun", scenario.source.to_json(), {setting("counted_clock", true)}, registry);
}

std::optional<Scenario> past_violation(const Scenario& scenario, const Report& report, const Registry& registry) {
  std::vector<std::string> checks;
  for (const ClaimReport& claim : report.claims) {
    if (claim.kind == "always" && &claim != report.violation()) checks.push_back(claim.name);
  }
  return open_scenario("mpirun", scenario.source.to_json(), {"checks=" + list_of(checks).to_json()}, registry);
}

bool counts_computing(const Scenario& scenario) {
  const Value* config = scenario.source.find("systems")->list()->front().find("config");
  const Value* counts = config == nullptr ? nullptr : config->find("compute_time");
  return counts != nullptr && *counts == Value(true);
}

}  // namespace sim::cli::mpi
