#include "tools/parallel/mpi/mpirun/launchers.hpp"

#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "tools/host/os/terminal.hpp"

namespace sim::cli::mpi {

namespace {

enum class Treatment : unsigned char {
  holds,      // it asks for what is so anyway
  no_effect,  // it is about real machines, and a remark names it
  placement,  // likewise, but without -n it would decide the number of ranks
  variable,
  folder,
  search_path,
  refused,
};

struct FlagGroup {
  std::string_view names;  // without their dashes, of which both launchers take one or two
  std::size_t values = 0;
  Treatment treatment = Treatment::refused;
  std::string_view why{};
};

// From `man mpirun` of Open MPI 4.1 and `mpiexec --help` of MPICH 4.0.
constexpr std::array<FlagGroup, 17> kFlagGroups{{
    {"oversubscribe allow-run-as-root genvall envall q quiet noprefix disable-x disable-recovery", 0, Treatment::holds},
    {"v use-hwthread-cpus nooversubscribe nolocal bycore byslot bynode bind-to-core bind-to-socket bind-to-none report-bindings "
     "display-map display-allocation enable-x print-all-exitcodes disable-hostname-propagation s preload-binary get-stack-traces "
     "report-state-on-timeout",
     0, Treatment::no_effect},
    {"bind-to binding rank-by membind cpu-set cpu-list cpus-per-proc cpus-per-rank launcher launcher-exec bootstrap rmk iface "
     "demux topolib localhost prefix timeout am tune",
     1, Treatment::no_effect},
    {"mca gmca omca prtemca pmixmca", 2, Treatment::no_effect},
    {"pernode", 0, Treatment::placement},
    {"H host hosts f hostfile machinefile default-hostfile rf rankfile map-by N npernode npersocket ppn perhost ppr", 1,
     Treatment::placement},
    {"x genv env", 1, Treatment::variable},
    {"wd wdir", 1, Treatment::folder},
    {"path", 1, Treatment::search_path},
    {"app configfile", 0, Treatment::refused, "name the programs on the command line, with a colon between them"},
    {"genvnone envnone genvlist envlist", 0, Treatment::refused, "the ranks get the whole environment. `env -i` can empty it"},
    {"output output-filename outfile-pattern errfile-pattern prepend-pattern timestamp-output xml xml-file", 0, Treatment::refused,
     "--tag-output puts the rank before each line, and --json gives the output of each rank"},
    {"merge-stderr-to-stdout", 0, Treatment::refused, "let the shell do it, with 2>&1"},
    {"debug debugger tv xterm gdb", 0, Treatment::refused,
     "the ranks run under no debugger. --bundle keeps a run for `simulate view`"},
    {"enable-recovery disable-auto-cleanup continuous max-restarts with-ft", 0, Treatment::refused,
     "a job ends when one of its ranks fails"},
    {"usize nameserver ompi-server", 0, Treatment::refused, "a job cannot start or join other processes"},
    {"soft arch file", 0, Treatment::refused, "-n gives the number of ranks, and all hosts are alike"},
}};

const FlagGroup* group_of(std::string_view flag) {
  const std::string name = fmt::format(" {} ", flag.substr(flag.starts_with("--") ? 2 : 1));
  const auto has_it = [&](const FlagGroup& it) { return fmt::format(" {} ", it.names).find(name) != std::string::npos; };
  const auto* const found = std::find_if(kFlagGroups.begin(), kFlagGroups.end(), has_it);
  return found == kFlagGroups.end() ? nullptr : found;
}

bool is_file(const std::string& path) {
  std::error_code missing;
  return std::filesystem::is_regular_file(path, missing);
}

/// It is looked for in the ranks' `directory` and in the current one, and a name without a slash then in `folders`.
std::string found_program(const std::string& name, const std::string& directory, const std::string& folders) {
  if (std::string there = (std::filesystem::path(directory) / name).string(); is_file(there)) return there;
  if (name.find('/') != std::string::npos || is_file(name)) return name;
  std::istringstream stream(folders);
  for (std::string folder; std::getline(stream, folder, ':');) {
    std::string path = (std::filesystem::path(folder) / name).string();
    if (is_file(path) && access(path.c_str(), X_OK) == 0) return path;
  }
  return name;
}

}  // namespace

const char* own_spelling(std::string_view word) {
  if (word == "-np" || word == "-c" || word == "--n") return "-n";
  if (word == "-tag-output" || word == "-prepend-rank" || word == "--prepend-rank" || word == "-l") return "--tag-output";
  if (word == "-V" || word == "-version" || word == "-info" || word == "--info") return "--version";
  if (word == "-stdin") return "--stdin";
  if (word == "-verbose") return "--verbose";
  if (word == "-help") return "--help";
  return nullptr;
}

std::size_t LauncherFlags::take(std::span<char* const> words) {
  const std::string_view word = words.front();
  const std::string_view flag = word.substr(0, word.find('='));
  const FlagGroup* group = group_of(flag);
  if (group == nullptr) return 0;
  std::vector<std::string> values(words.begin() + 1, words.end());
  const bool joined = flag != word;
  if (joined) values.emplace(values.begin(), word.substr(flag.size() + 1));
  if (values.size() < group->values) {
    refusal_ = fmt::format("{} needs {}", flag, group->values == 1 ? "a value" : "two values");
    return words.size();
  }
  std::size_t used = group->values;
  switch (group->treatment) {
    case Treatment::holds: break;
    case Treatment::placement: implies_ranks_ = flag; [[fallthrough]];
    case Treatment::no_effect:
      if (std::find(without_effect_.begin(), without_effect_.end(), flag) == without_effect_.end())
        without_effect_.emplace_back(flag);
      break;
    case Treatment::variable: used = take_variable(flag, values); break;
    case Treatment::folder: parts_.back().directory = values.front(); break;
    case Treatment::search_path: search_path_ = values.front(); break;
    case Treatment::refused: refusal_ = fmt::format("{} is not supported: {}", flag, group->why); return words.size();
  }
  return joined ? std::max<std::size_t>(used, 1) : used + 1;
}

/// NAME=VALUE; or NAME VALUE for Hydra; or NAME alone for Open MPI, which passes on what the ranks inherit here anyway.
std::size_t LauncherFlags::take_variable(std::string_view flag, std::span<const std::string> values) {
  std::vector<std::string>& environment = flag.ends_with("-genv") ? environment_ : parts_.back().environment;
  const std::string& first = values.front();
  if (first.empty() || first.starts_with('=')) refusal_ = fmt::format("{} needs the name of a variable", flag);
  if (first.find('=') != std::string::npos) {
    environment.push_back(first);
    return 1;
  }
  if (flag.ends_with("-x")) return 1;
  if (values.size() < 2) {
    refusal_ = fmt::format("{} needs a name and a value", flag);
    return 1;
  }
  environment.push_back(first + "=" + values[1]);
  return 2;
}

void LauncherFlags::take_part(std::span<char* const> words) {
  parts_.emplace_back();
  while (refusal_.empty() && !words.empty() && words.front()[0] == '-') {
    const char* own = own_spelling(words.front());
    const std::string_view flag = own != nullptr ? own : words.front();
    if (flag == "-n" || flag == "--np") {
      const std::string_view text = words.size() > 1 ? words[1] : "";
      std::uint32_t& ranks = parts_.back().ranks;
      const auto [end, error] = std::from_chars(text.begin(), text.end(), ranks);
      if (error != std::errc() || end != text.end() || ranks < 1 || ranks > kMostRanks)
        refusal_ = fmt::format(R"({}: found "{}", expected a number from 1 to {})", words.front(), text, kMostRanks);
      words = words.subspan(std::min<std::size_t>(2, words.size()));
    } else if (const std::size_t taken = take(words); taken > 0) {
      words = words.subspan(taken);
    } else {
      refusal_ = fmt::format("{} cannot follow a colon. Options for the whole job stand before the first program", words.front());
    }
  }
  if (!refusal_.empty()) return;
  if (words.empty()) {
    refusal_ = R"(a program must follow each colon. If ":" is an argument, put -- before the first program)";
    return;
  }
  parts_.back().program = words.front();
  parts_.back().arguments.assign(words.begin() + 1, words.end());
}

void LauncherFlags::take_parts(std::span<char* const> words, MpirunOptions& options) {
  auto colon = std::find(words.begin(), words.end(), std::string_view(":"));
  options.arguments.assign(words.begin(), colon);
  while (colon != words.end()) {
    const auto begin = colon + 1;
    colon = std::find(begin, words.end(), std::string_view(":"));
    take_part({begin, colon});
  }
}

/// A job has variables for all ranks, and more for each part after the first. So the others must replace those of the first.
bool LauncherFlags::check_first_variables() const {
  for (const std::string& variable : parts_.front().environment) {
    const std::string name = variable.substr(0, variable.find('='));
    const auto sets_it = [&](const MpirunPart& part) {
      return std::any_of(part.environment.begin(), part.environment.end(),
                         [&](const auto& it) { return it.starts_with(name + "="); });
    };
    if (std::all_of(parts_.begin(), parts_.end(), sets_it)) continue;
    complain(fmt::format("{} cannot be set for the first program alone. Set it after each colon too, or for all with -genv", name));
    return false;
  }
  return true;
}

bool LauncherFlags::apply(MpirunOptions& options) const {
  if (!implies_ranks_.empty() && options.ranks == 0) {
    complain(implies_ranks_ + " cannot give the number of ranks, because each rank has a simulated host of its own. Add -n");
    return false;
  }
  if (!check_first_variables()) return false;
  if (!without_effect_.empty())
    complain(
        fmt::format("no effect on a simulated job, where each rank has a host of its own: {}", fmt::join(without_effect_, ", ")));
  // Open MPI's --stdin names the rank that reads.
  if (options.input == "none" && !is_file("none")) options.input = "/dev/null";
  if (options.input == "0" && !is_file("0")) options.input = "-";
  const MpirunPart& first = parts_.front();
  options.environment = environment_;
  options.environment.insert(options.environment.end(), first.environment.begin(), first.environment.end());
  options.directory = first.directory;
  options.parts.assign(parts_.begin() + 1, parts_.end());
  const char* path = std::getenv("PATH");
  const std::string folders = fmt::format("{}:{}", search_path_, path == nullptr ? "" : path);
  options.program = found_program(options.program, first.directory, folders);
  for (MpirunPart& part : options.parts)
    part.program = found_program(part.program, part.directory.empty() ? first.directory : part.directory, folders);
  return true;
}

}  // namespace sim::cli::mpi
