#include "tools/host/files/host_facts.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "sim/core/tree.hpp"
#include "tools/host/os/cpu_traps.hpp"

namespace sim::cli {

namespace {

/// Raise it with each release in which a corrected system call can change a run.
constexpr std::int64_t kRevisionOfCalls = 2;
/// No node may open more, so a higher limit makes no difference.
constexpr rlim_t kMaxOpenFiles = 16384;

struct Fact {
  const char* member;
  const char* name;
  const char* effect;
};

constexpr std::array<Fact, 7> kFacts{{
    {"cpu", "the CPU", "programs choose their code by its features"},
    {"cpuid_traps", "whether cpuid traps", "where it does not, programs find rdrand, which no seed controls"},
    {"rdtsc_traps", "whether rdtsc traps", "where it does not, programs read the real time"},
    {"breakpoints_trap", "whether breakpoints trap", "where they do not, a thread that spins never gives way"},
    {"single_steps_trap", "whether single steps trap", "where they do not, no thread is preempted between calls"},
    {"kernel", "the kernel", "it carries out the system calls that are not simulated"},
    {"open_files", "the hard limit of open files", "a node cannot open more"},
}};

std::string cpu_info(std::string_view key) {
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line);) {
    const std::size_t colon = line.find(": ");
    if (line.starts_with(key) && colon != std::string::npos) return line.substr(colon + 2);
  }
  return {};
}

}  // namespace

Value this_host() {
  utsname system{};
  uname(&system);
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return Value::Map{{"calls", kRevisionOfCalls},
                    {"cpu", cpu_info("model name")},
                    {"cpuid_traps", cpu_traps().cpuid},
                    {"rdtsc_traps", cpu_traps().rdtsc},
                    {"breakpoints_trap", cpu_traps().breakpoint},
                    {"single_steps_trap", cpu_traps().single_step},
                    {"kernel", std::string(system.release)},
                    {"open_files", static_cast<std::int64_t>(std::min(files.rlim_max, kMaxOpenFiles))}};
}

std::vector<std::string> changes_of_host(const Value& stored, const Value& current) {
  std::vector<std::string> out;
  if (tree::at(stored, "calls") != tree::at(current, "calls"))
    out.emplace_back(
        "system calls were corrected between the two versions of Faultline, which can change the run of the same program");
  if (stored.is_nil()) return out;
  for (const Fact& fact : kFacts) {
    const Value& then = tree::at(stored, fact.member);
    const Value& now = tree::at(current, fact.member);
    if (!then.is_nil() && then != now)
      out.push_back(fmt::format("{} differs: {} then, {} now; {}", fact.name, then.to_json(), now.to_json(), fact.effect));
  }
  const auto traps = [](const Value& host) { return tree::flag(host, "cpuid_traps"); };
  if (!traps(stored) && !traps(current))
    out.emplace_back("cpuid does not trap on this machine, so a program may use rdrand, which no seed controls");
  if (!tree::flag(current, "rdtsc_traps", true) && !tree::flag(stored, "rdtsc_traps"))
    out.emplace_back("rdtsc does not trap on this machine, so a program may read the real time");
  return out;
}

}  // namespace sim::cli
